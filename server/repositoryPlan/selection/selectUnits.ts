/**
 * Decides which apply units the input files belong to, and whether to plan all of each unit or only some of its
 * objects.
 */
import path from "node:path";
import { groupBy } from "../../../shared/util/collections.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import { findInnerUnits, type InnerUnit, type Workspace } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, createPlainFilesUnit, type NotCheckedReason } from "../../desiredState/deployers/public.ts";
import type { WorkspaceFiles } from "../../io/files/public.ts";
import {
  findUnrenderedSource,
  isJsonnetOfOtherUnit,
  isStaticPod,
  isUnlistedBelowKustomization,
  isUnusedInput,
} from "./unappliedInputs.ts";

export interface UnitSelection {
  readonly unit: ApplyUnit;
  /** The named files that are inputs of the unit. */
  readonly inputs: readonly InputFileText[];
  /**
   * Whether to plan the whole unit. False if only individual manifests or patches were given: the plan then covers the
   * objects that they set.
   */
  readonly isWhole: boolean;
  /** Set if the unit itself was asked for, rather than files that it uses. */
  readonly isRequested?: true;
  /**
   * Set for an overlay that others include. It is planned only if `confirmInnerOverlays` finds that it is a unit of its
   * own.
   */
  readonly inner?: InnerUnit;
  /** Set if no kustomization uses the inputs. Each then gets a note, and is not checked. */
  readonly isUnused?: true;
  /** See `PlanOptions.runsHere`. */
  readonly runsHere?: boolean;
  /** Tells the user why this unit was selected and others were not. */
  readonly note?: string;
  /** Set if the cluster may have a deployer of these files that could not be looked up. */
  readonly unknownDeployer?: NotCheckedReason;
}

interface SelectionOptions {
  /** If true, all plain manifests form one unit. If false, each folder's plain manifests form a separate unit. */
  readonly isSingleApply: boolean;
  /** The cluster is simulated from the base revision, so no live object can show that a manifest is applied. */
  readonly isSimulated: boolean;
}

/** Selects the units for the input files. */
export async function selectUnits(
  workspace: Workspace,
  inputs: readonly InputFileText[],
  { isSingleApply, isSimulated }: SelectionOptions,
): Promise<readonly UnitSelection[]> {
  // A helmfile is not applied itself, so select the releases that it lists.
  const listedUnitsPerInput = await Promise.all(
    inputs.map(({ name, path = name, text }) => workspace.catalog.findUnitsListedIn(path, text)),
  );
  const inputPaths = new Set(inputs.map((input) => input.path));
  const appliedInputs: InputFileText[] = [];
  const unusedInputs: InputFileText[] = [];
  const unrenderedUnits: ApplyUnit[] = [];
  for (const [index, input] of inputs.entries()) {
    if (listedUnitsPerInput[index]?.length !== 0 || isJsonnetOfOtherUnit(workspace, input, inputPaths)) continue;
    const unrenderedUnit = findUnrenderedSource(workspace, input, inputPaths);
    const looksUnapplied = (): boolean =>
      isUnlistedBelowKustomization(workspace, input, inputPaths) || isStaticPod(workspace, input);
    if (unrenderedUnit !== undefined) unrenderedUnits.push(unrenderedUnit);
    else if (isUnusedInput(workspace, input, inputPaths) || (isSimulated && looksUnapplied())) unusedInputs.push(input);
    else appliedInputs.push(input);
  }
  const selections = [
    ...selectUnitsForInputFiles(workspace, appliedInputs, isSingleApply),
    ...unusedInputs.map((input) => ({ ...selectPlainManifests(workspace.files, [input]), isUnused: true as const })),
  ];
  const selectedUnitIds = new Set(selections.map(({ unit }) => unit.id));
  const additionalUnits = [
    ...listedUnitsPerInput.flat(),
    ...unrenderedUnits,
    ...workspace.catalog.findUnindexedUnits(),
  ].filter(({ id }) => !selectedUnitIds.has(id));
  return [...selections, ...additionalUnits.map((unit) => ({ unit, inputs: [], isWhole: true }))];
}

function selectUnitsForInputFiles(
  { files, catalog }: Workspace,
  inputs: readonly InputFileText[],
  isSingleApply: boolean,
): readonly UnitSelection[] {
  const inputPaths = new Set(inputs.map((input) => input.path));
  const getRoleKind = (input: InputFileText): string =>
    input.path === undefined ? "manifest" : files.getRole(input.path).kind;
  const unitsPerInput = inputs.map((input) => {
    const isStandalone =
      input.path === undefined || ["savedLive", "rules", "misconfigured"].includes(getRoleKind(input));
    return { input, units: isStandalone ? [] : catalog.findUnitsUsing(input.path) };
  });
  const selectsWholeUnit = (input: InputFileText, unit: ApplyUnit): boolean =>
    unit.source.kind !== "kustomization" ||
    getRoleKind(input) === "kustomization" ||
    inputPaths.has(unit.declaredAt.file);
  const wholeUnitIds = new Set(
    unitsPerInput.flatMap(({ input, units }) =>
      units.filter((unit) => selectsWholeUnit(input, unit)).map(({ id }) => id),
    ),
  );

  /** Pairs each input with its units. A manifest that needs no rendering is grouped with the others in its folder. */
  const usages = unitsPerInput.flatMap(
    ({ input, units }): readonly { input: InputFileText; key: string; unit?: ApplyUnit }[] => {
      // A plain manifest needs no rendering, unless its only unit has a deployer, which affects the apply.
      const needsRendering = (unit: ApplyUnit): boolean =>
        wholeUnitIds.has(unit.id) ||
        getRoleKind(input) !== "manifest" ||
        (units.length === 1 && unit.deployer !== undefined);
      const rendered = units.filter(needsRendering).map((unit) => ({ input, key: unit.id, unit }));
      const folder = isSingleApply || input.path === undefined ? "" : path.dirname(input.path);
      return rendered.length > 0 ? rendered : [{ input, key: `folder:${folder}` }];
    },
  );
  const selections = [...groupBy(usages, ({ key }) => key).values()].map((group) => {
    const { unit } = group[0];
    const inputs = group.map(({ input }) => input);
    return unit ? { unit, inputs, isWhole: wholeUnitIds.has(unit.id) } : selectPlainManifests(files, inputs);
  });
  const innerUsages = unitsPerInput.flatMap(({ input, units }) =>
    findInnerUnits(files, input.path ?? "", units).map((inner) => ({ input, inner })),
  );
  const innerSelections = [...groupBy(innerUsages, ({ inner }) => inner.unit.id).values()].map((usages) => {
    const [{ inner }] = usages;
    const usedInputs = usages.map(({ input }) => input);
    return {
      unit: inner.unit,
      inner,
      inputs: usedInputs,
      isWhole: usedInputs.some((input) => selectsWholeUnit(input, inner.unit)),
    };
  });
  return [...selections, ...innerSelections];
}

function selectPlainManifests(files: WorkspaceFiles, inputs: readonly InputFileText[]): UnitSelection {
  const paths = inputs.map((input) => input.path ?? input.name);
  return { unit: createPlainFilesUnit(paths, files.getWorkspaceScope().repositoryRoots), inputs, isWhole: true };
}

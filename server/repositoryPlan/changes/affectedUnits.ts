/**
 * Finds the units that a change affects, by building those that it can reach in base and head. A unit is affected if
 * its deployer object or its rendering differs. If the rendering is only partly known, a changed input file is enough.
 * If even the set of inputs is only partly known, a change of any file that the unit could read is enough.
 *
 * This is the folder's main file. The service opens a second workspace on the base revision, so both sides are indexed
 * and rendered by the same code.
 *
 * Which units are built:
 * - `reach.ts` reads only the indexes, and errs towards "reached".
 * - `inputSets.ts` says whether a build's set of inputs is complete. For plugins, Jsonnet and templated paths it is
 *   not, and `openReaders.ts` finds their reach from the indexes and the texts.
 * - `unresolvedInputs.ts` gives a unit a gap if a ConfigMap or Secret that it takes values from changes, and no lookup
 *   finds it.
 *
 * What the two revisions add to a prediction, from the evidence in `buildRecords.ts`:
 * - `baseRows.ts` gives a row to each object that only the base deploys, before causes are located.
 * - `editTable.ts` gives an outcome to each object that the head renders.
 * - `accountForFiles.ts` then gives each changed file a status.
 *
 * `inputChanges.ts` shows the changed inputs of what was not rendered. Env files, helper templates and Jsonnet are read
 * only roughly, so an equal outline of them proves nothing.
 *
 * `namesakes.ts` pairs a deployer object with the base by its identity in the cluster. `unitUse.ts` alone says whether
 * anything applies a unit, and `competingDeclarations.ts` finds the copies of a declaration. A plan's `duplicateOf`
 * affects only the counts, so a copy hides no finding.
 */
import path from "node:path";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { createDeclaredUnit, listUnitAndAncestors } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, getSettingsObjectKeys, getToolProfile } from "../../desiredState/deployers/public.ts";
import { formatKindNamespaceName, toMountPath, toWorkingTreePath } from "../../io/files/public.ts";
import { type BuiltUnit, buildUnit, getOrAddSelection, traverseUnits, type UnitTree } from "../selection/unitTree.ts";
import { type BuildRecords, createBuildRecords } from "./buildRecords.ts";
import { createFileClosure, createTextLoader, hasChangedInput, type Sides } from "./changedInputs.ts";
import {
  getStableValue,
  haveOtherComments,
  haveOtherOutput,
  isPartlyKnown,
  listChangedReferences,
  listChangedVariables,
  usesVariable,
} from "./compareBuilds.ts";
import { findChangedDocumentation } from "./documentation.ts";
import { openInputSets } from "./inputSets.ts";
import { dropFilesListedOnOtherSide } from "./listedFiles.ts";
import { findFormerRelease, matchMovedUnits } from "./movedUnits.ts";
import { findRenamedSelfApplier, indexNamesakes } from "./namesakes.ts";
import { findReach, haveSameDeclaration, isReferenceable, listDifferingObjects } from "./reach.ts";
import { createReconfigurationTest } from "./reconfiguredUnits.ts";
import { createUnitUses, type UnitUses } from "./unitUse.ts";
import { type BaseGap, createUnreadableInputFinder } from "./unreadableInputs.ts";
import { findChangedInput, findUnresolvedInputs, type UnresolvedInputs } from "./unresolvedInputs.ts";
import { findUnusedValues } from "./unusedValues.ts";

export interface UnitChanges {
  readonly affectedIds: ReadonlySet<string>;
  /**
   * The units of the base that their parent no longer applies. Their files may still be there, and look like an
   * unaffected unit.
   */
  readonly droppedIds: ReadonlySet<string>;
  /** Returns the unit of the base that a unit of the head continues; undefined if the change adds it. */
  findFormerUnit(unit: ApplyUnit): ApplyUnit | undefined;
  /** Returns the unit of the base that declares the same deployer object in the same cluster as a unit of the head. */
  findNamesake(unit: ApplyUnit): ApplyUnit | undefined;
  /** Returns the unit of the head that continues one of the base; undefined if the change removes it. */
  findSuccessor(former: ApplyUnit): ApplyUnit | undefined;
  /**
   * Returns the head's unit that applies the deployer object of `unit`. Undefined if the change does not reach that
   * parent unit.
   */
  findParent(unit: ApplyUnit): ApplyUnit | undefined;
  /** Whether a unit of the head is a manually applied unit of the base that has moved to another folder. */
  isMoved(unit: ApplyUnit): boolean;
  /** Whether the unit's deployer object or its settings in `.field-ownership.yaml` differ from the base. */
  findChangedSetting(unit: ApplyUnit): "declaration" | "configuration" | undefined;
  /**
   * Returns the name of a ConfigMap or Secret that the unit refers to and the change edits, if the unit's builds could
   * not look that object up.
   */
  findUnresolvedChange(unit: ApplyUnit): string | undefined;
  /** Whether a Secret that the unit refers to changes, or a variable in its deployer object. */
  hasChangedValueSource(unit: ApplyUnit): boolean;
  readonly uses: UnitUses;
  readonly records: BuildRecords;
  /** The changed documentation files, such as a README. They count as inputs only if a build reads them. */
  readonly documentation: ReadonlySet<string>;
  /** Finds an input of a unit, of the base or the head, that cannot be read in the base. */
  findUnreadableInput(unit: ApplyUnit): Promise<BaseGap | undefined>;
}

interface UnitPair {
  readonly unit: ApplyUnit;
  readonly former: ApplyUnit | undefined;
  /**
   * Whether the two units have their deployer objects as a parent's build produces them. If false, the objects are as
   * written in their files, and a parent's build may still patch them.
   */
  readonly isAsBuilt: boolean;
  /** Set if, in the base revision, the unit's parent did not yet apply the unit's deployer object. */
  readonly isNewChild?: boolean;
}

interface Comparison {
  readonly isAffected: boolean;
  /** A unit that fails to build is not affected by a change of its AppProject, since it fails either way. */
  readonly failsToBuild: boolean;
  readonly children: readonly UnitPair[];
  /** The changed objects that other units may refer to. */
  readonly changedObjects: readonly Value[];
  readonly changedVariables: readonly string[];
  readonly unresolvedInputs: UnresolvedInputs | undefined;
}

export async function findAffectedUnits(sides: Sides): Promise<UnitChanges> {
  const { head, base, revision } = sides;
  await head.indexFiles(revision.changedFiles);
  await base.indexFiles(revision.changedFiles.map((file) => toMountPath(revision, file)));
  dropFilesListedOnOtherSide(sides);
  const loadTexts = createTextLoader(sides);
  const changed = createFileClosure(sides, loadTexts);
  await changed.add(revision.changedFiles);
  const documentation = await findChangedDocumentation(sides);
  const inputSets = await openInputSets(sides, loadTexts, documentation);
  const reach = await findReach(sides, changed, loadTexts, inputSets);
  await addUnitsWithoutInputs(sides);
  const changedInputs = documentation.size === 0 ? changed : createFileClosure(sides, loadTexts);
  await changedInputs.add(revision.changedFiles.filter((file) => !documentation.has(file)));

  const isReconfigured = createReconfigurationTest(sides);
  const pairsById = new Map<string, UnitPair>();
  const parentIdsById = new Map<string, string>();
  const droppedIds = new Set<string>();
  const findUnreadableInput = createUnreadableInputFinder(sides, loadTexts);
  const unreadableInputsById = new Map<string, BaseGap>();
  const unresolvedChangesById = new Map<string, string>();
  const findFormerKubectlUnit = createKubectlUnitMatcher(sides);
  const movedUnitsById = matchMovedUnits(sides, findFormerKubectlUnit);
  const namesakes = indexNamesakes(sides);
  const findFormerUnit = (unit: ApplyUnit): ApplyUnit | undefined =>
    pairsById.get(unit.id)?.former ??
    base.selections.get(unit.id)?.unit ??
    findFormerKubectlUnit(unit) ??
    movedUnitsById.get(unit.id) ??
    findFormerRelease(sides, unit) ??
    findFormerOfLiveUnit(base, unit) ??
    namesakes.findMoved(unit) ??
    findRenamedSelfApplier(sides, unit);
  const records = await createBuildRecords(sides);

  /**
   * Whether the change reaches an ancestor that is not selected. That ancestor is never compared, although its patches
   * may change the unit. A bootstrap ancestor (the manual install of a folder that applies itself) counts only as the
   * direct parent, since the unit that it declares builds the same folder for all descendants.
   */
  const hasReachedOuterParent = ({ parent }: ApplyUnit): boolean =>
    listUnitAndAncestors(parent).some(
      (ancestor) =>
        (ancestor === parent || !ancestor.isBootstrap) && !head.selections.has(ancestor.id) && reach.includes(ancestor),
    );
  const needsComparison = ({ unit, former }: UnitPair): boolean =>
    former === undefined ||
    isRedeclared(former, unit) ||
    isReconfigured(unit) ||
    reach.includes(unit) ||
    reach.includes(former) ||
    hasReachedOuterParent(unit) ||
    hasChangedProject(unit);

  /** Whether the unit's AppProject changed. That can forbid a sync without changing any rendering. */
  function hasChangedProject({ deployer }: ApplyUnit): boolean {
    const project = deployer && getSettingsObjectKeys({ ...deployer, namespace: "" }).project;
    return project !== undefined && reach.hasChanged(`${project.kind} ${project.name}`);
  }

  /**
   * Whether a Secret that the unit refers to changed. Its Helm values are masked or unread, so no rendering shows it.
   */
  const hasChangedSecret = ({ declaration }: ApplyUnit): boolean =>
    declaration?.references?.some((reference) => reference.startsWith("Secret ") && reach.hasChanged(reference)) ===
    true;

  function pairChildren(after: BuiltUnit, before: BuiltUnit | undefined): readonly UnitPair[] {
    const formerChildren = new Map(
      before?.children.flatMap((child) => [child.id, getIdentity(child)].map((key) => [key, child] as const)),
    );
    return after.children.map((unit) => {
      // A deployer object that moves to another file gets another ID.
      const formerChild = formerChildren.get(unit.id) ?? formerChildren.get(getIdentity(unit));
      const isNewChild =
        formerChild === undefined &&
        before !== undefined &&
        after.rendered !== undefined &&
        before.rendered !== undefined;
      const pair = { unit, former: formerChild ?? findFormerUnit(unit), isAsBuilt: true, isNewChild };
      pairsById.set(unit.id, pair);
      parentIdsById.set(unit.id, after.selection.unit.id);
      return pair;
    });
  }

  async function compare({ unit, former, isAsBuilt }: UnitPair): Promise<Comparison> {
    const buildFormer = (): Promise<BuiltUnit> | undefined =>
      former && buildUnit(base, getOrAddSelection(base, former));
    const isKnownToDiffer =
      isReconfigured(unit) || (former === undefined ? !standsForFiles(unit) : isAsBuilt && isRedeclared(former, unit));
    const [after, builtFormer] = await Promise.all([
      buildUnit(head, getOrAddSelection(head, unit)),
      isKnownToDiffer ? undefined : buildFormer(),
    ]);
    const listReferenceable = (built: BuiltUnit | undefined): readonly Value[] =>
      (built?.rendered?.rendering.objects ?? []).map(getStableValue).filter(isReferenceable);
    // If the unit is known to differ, build its base only to compare its children and the objects that others refer to.
    const before =
      builtFormer ?? (after.children.length + listReferenceable(after).length > 0 ? await buildFormer() : undefined);
    const children = pairChildren(after, before);
    const keptIds = new Set(children.map((child) => child.former?.id));
    const droppedChildren = before?.children.filter(({ id }) => !keptIds.has(id)) ?? [];
    if (after.rendered?.rendering.refusal === undefined) for (const { id } of droppedChildren) droppedIds.add(id);
    const was = before?.rendered;
    const is = after.rendered;
    const references = was && is ? listChangedReferences(was, is) : [];
    const changedVariables = listChangedVariables(references);
    const changedObjects = listDifferingObjects(listReferenceable(before), listReferenceable(after));

    async function differs(formerUnit: ApplyUnit): Promise<boolean> {
      if (droppedChildren.length > 0) return true;
      if (was === undefined || is === undefined)
        return was !== is || hasChangedInput(sides, changedInputs, unit, formerUnit);
      if (!isAsBuilt && isRedeclared(was.unit, is.unit)) return true;
      if (haveOtherOutput(was, is, revision) || haveOtherComments(was, is, revision)) return true;
      if (is.rendering.objects.some(({ value }) => usesVariable(value, changedVariables))) return true;
      if ((await findUnusedValues(is, was)).length > 0) return true;
      // Equal renderings are not enough if both the files and a referenced object changed: the controller may get the
      // new files while the referenced object is still the old one.
      if (!isPartlyKnown(is.rendering))
        return references.length > 0 && hasChangedInput(sides, changedInputs, is.unit, was.unit);
      return (
        references.length > 0 ||
        hasChangedSecret(is.unit) ||
        (!is.isPinned && hasChangedInput(sides, changedInputs, is.unit, was.unit))
      );
    }
    const unreadableInput = await findUnreadableInput(unit, former ?? unit, is?.rendering.files);
    if (unreadableInput !== undefined) unreadableInputsById.set(unit.id, unreadableInput);
    const unprovenChanges = await inputSets.listUnprovenChanges(after, before);
    const isAffected =
      isKnownToDiffer || unreadableInput !== undefined || unprovenChanges.length > 0 || (await differs(former ?? unit));
    records.add({ after, before, former, isAffected, unprovenChanges });
    const failsToBuild = is?.rendering.refusal?.failure !== undefined;
    return {
      isAffected,
      failsToBuild,
      children,
      changedObjects,
      changedVariables,
      unresolvedInputs: findUnresolvedInputs(was, is),
    };
  }

  const comparisonsById = new Map<string, Promise<Comparison>>();
  const affectedIds = new Set<string>();
  /** The units whose deployer object has a variable that changes. */
  const resubstitutedIds = new Set<string>();
  const changedObjects: Value[] = [];
  async function visit(pair: UnitPair): Promise<readonly UnitPair[]> {
    const { isAffected, children, changedVariables, unresolvedInputs, ...comparison } = await getOrCompute(
      comparisonsById,
      pair.unit.id,
      () => compare(pair),
    );
    const reference = unresolvedInputs && findChangedInput(unresolvedInputs, reach.listVersions);
    if (reference !== undefined) unresolvedChangesById.set(pair.unit.id, reference);
    if (isAffected || reference !== undefined || (hasChangedProject(pair.unit) && !comparison.failsToBuild))
      affectedIds.add(pair.unit.id);
    for (const { unit, isNewChild } of children) {
      if (usesVariable(unit.declaration?.value ?? null, changedVariables)) resubstitutedIds.add(unit.id);
      if (isNewChild || resubstitutedIds.has(unit.id)) affectedIds.add(unit.id);
    }
    changedObjects.push(...comparison.changedObjects);
    return children.filter((child) => affectedIds.has(child.unit.id) || needsComparison(child));
  }

  const indexLevel = (level: readonly UnitPair[]): Promise<unknown> =>
    Promise.all([head.index(level.map(({ unit }) => unit)), base.index(level.flatMap(({ former }) => former ?? []))]);
  const roots = [...head.selections.values()].map(({ unit }) => ({
    unit,
    former: findFormerUnit(unit),
    isAsBuilt: unit.parent === undefined,
  }));
  const uses = createUnitUses(sides, changed, findFormerUnit);
  // A build can change an object that no changed file holds. The units that refer to it are then visited in another
  // round.
  do {
    // Compare parents before their children, so that each child is compared with the deployer object that its parent
    // builds.
    const reachedRoots = roots.filter(
      (root) => needsComparison(root) && (root.former !== undefined || uses.get(root.unit) !== "abandoned"),
    );
    await traverseUnits(
      reachedRoots.filter(({ isAsBuilt }) => isAsBuilt),
      indexLevel,
      visit,
    );
    await traverseUnits(
      reachedRoots.map((pair) => pairsById.get(pair.unit.id) ?? pair).filter(needsComparison),
      indexLevel,
      visit,
    );
  } while (await reach.addChangedObjects(changedObjects.splice(0)));
  const successorsById = new Map(
    [...head.selections.values()].map(({ unit }) => [(findFormerUnit(unit) ?? unit).id, unit]),
  );
  return {
    affectedIds,
    droppedIds,
    findFormerUnit,
    findNamesake: namesakes.findInSameCluster,
    findSuccessor: ({ id }) => successorsById.get(id),
    findParent: ({ id }) => head.selections.get(parentIdsById.get(id) ?? "")?.unit,
    isMoved: (unit) => movedUnitsById.has(unit.id) || namesakes.isFromOtherFolder(unit),
    findChangedSetting(unit) {
      const { unit: built = unit, former = findFormerUnit(unit) } = pairsById.get(unit.id) ?? {};
      if (former !== undefined && isRedeclared(former, built)) return "declaration";
      return isReconfigured(unit) ? "configuration" : undefined;
    },
    findUnresolvedChange: ({ id }) => unresolvedChangesById.get(id),
    hasChangedValueSource: (unit) => resubstitutedIds.has(unit.id) || hasChangedSecret(unit),
    uses,
    records,
    documentation,
    findUnreadableInput: async (unit) => unreadableInputsById.get(unit.id) ?? findUnreadableInput(unit, unit),
  };
}

/**
 * Adds the units that are still declared, in a file or in the cluster, but that no input selects any more because the
 * change deletes their last file.
 */
async function addUnitsWithoutInputs({ head, base, revision }: Sides): Promise<void> {
  const changedFiles = new Set(revision.changedFiles.map((file) => toMountPath(revision, file)));
  for (const { unit, inputs } of base.selections.values()) {
    if (head.selections.has(unit.id) || !inputs.some(({ path: file = "" }) => changedFiles.has(file))) continue;
    const headUnit = head.catalog.findDeployedUnitsNamed(unit.name).find(({ id }) => id === unit.id);
    const { declaration } = unit;
    if (headUnit !== undefined) getOrAddSelection(head, headUnit);
    else if (declaration?.isLive && ![...head.selections.values()].some((other) => other.unit.name === unit.name)) {
      const { value, objectKey: key, range, file } = declaration;
      for (const headDeclaration of await head.files.index.readDeclarations(
        { value, key, range },
        toWorkingTreePath(revision, file),
      ))
        getOrAddSelection(head, createDeclaredUnit({ ...headDeclaration, isLive: true }, [revision.root]));
    }
  }
}

/**
 * A unit of plain manifests is named after its files, and gets another ID when one is added or a kustomization is put
 * beside them.
 */
function createKubectlUnitMatcher({ head, base, revision }: Sides): (unit: ApplyUnit) => ApplyUnit | undefined {
  const listPaths = ({ tool, source }: ApplyUnit): readonly string[] => {
    if (!getToolProfile({ tool }).isAssumed) return [];
    if (source.kind === "files") return [...source.files, ...source.files.map((file) => path.dirname(file))];
    return source.kind === "kustomization" ? [source.folder] : [];
  };
  const removedUnits = [...base.selections.values()].flatMap(({ unit }) => (head.selections.has(unit.id) ? [] : unit));
  const unitsByPath = new Map(
    removedUnits.flatMap((unit) => listPaths(unit).map((file) => [toWorkingTreePath(revision, file), unit])),
  );
  return (unit) => listPaths(unit).flatMap((file) => unitsByPath.get(file) ?? [])[0];
}

/** An Application that the change removes from its parent is still found in the cluster, under another ID. */
function findFormerOfLiveUnit({ selections }: UnitTree, { declaration, tool, name }: ApplyUnit): ApplyUnit | undefined {
  if (declaration?.isLive !== true) return undefined;
  return [...selections.values()].find(({ unit }) => unit.tool === tool && unit.name === name)?.unit;
}

/**
 * Whether a unit only groups files that nothing else uses. If the base lacks such a unit, its objects need not be new:
 * the change may only have removed the unit that used the files.
 */
function standsForFiles({ source, declaration }: ApplyUnit): boolean {
  return source.kind === "files" || (source.kind === "unavailable" && declaration === undefined);
}

function isRedeclared(former: ApplyUnit, unit: ApplyUnit): boolean {
  // A deployer object that was read from the cluster is not in Git, so the change cannot have edited it.
  return !unit.declaration?.isLive && !haveSameDeclaration(former, unit);
}

function getIdentity({ tool, name, declaration }: ApplyUnit): string {
  return [tool, name, formatKindNamespaceName(declaration?.value ?? null)].join(" ");
}

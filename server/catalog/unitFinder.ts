/** Finds units from the index alone. A deployer object that several overlays build is one unit for each of them. */
import path from "node:path";
import { memoize } from "../../shared/ownership/memoize.ts";
import { getOrCompute } from "../common/maps.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { findConfiguredUnits, findUnreleasedChart } from "../deployers/helm/discovery.ts";
import { type AppliedFolder, findChartDeclarations } from "../files/appliedFolders.ts";
import type { Declaration } from "../files/declarations.ts";
import type { Files } from "../files/files.ts";
import { isWithin } from "../files/findFiles.ts";
import { createDeclaredUnit, createKustomizationUnit, createUnusedValuesUnit, isSameDeclaration, withDeclaration } from "./units.ts";

export interface OverlayChoice {
  /** The folder of one kustomization that kubectl applies. Every file is taken to belong to it, whatever else lists the file. */
  readonly only?: string | undefined;
  /** The overlay that is meant where a file is part of several, whatever `.field-ownership.yaml` says. */
  readonly chosen?: string | undefined;
}

export interface UnitFinder {
  /** The releases that take the file, or else the folders that apply it; narrowed by the choice of overlay. */
  findUnitsUsing(file: string): readonly ApplyUnit[];
  /** Like `findUnitsUsing`, but not narrowed. */
  findAllUnitsUsing(file: string): readonly ApplyUnit[];
  findReleasesUsing(file: string): readonly ApplyUnit[];
  /** Returns one unit for each build of the declaring object. */
  findInstances(declaration: Declaration): readonly ApplyUnit[];
  /** Like `findInstances`, for a declaration in an unsaved text. */
  findEditedInstances(declaration: Declaration): readonly ApplyUnit[];
  /** The indexed declaration that a built or edited one comes from. */
  findWritten(declaration: Declaration): Declaration | undefined;
  /** The unit for an object in a parent's build, with the id that the index gives it. Undefined where it applies that parent. */
  adoptChild(built: Declaration, parent: ApplyUnit): ApplyUnit | undefined;
  /** Ties a declaration that is written nowhere to its one unit. */
  bind(declaration: Declaration, unit: ApplyUnit): void;
}

/** Deployer objects that apply each other multiply. */
const [maxInstances, maxDepth] = [5_000, 8];
const tooNested = {
  reason: "the objects that apply it are nested too deeply",
  nextStep: "Look for objects that apply each other's folders",
};

export function createUnitFinder(files: Files, { only, chosen }: OverlayChoice): UnitFinder {
  const bound = new WeakMap<Declaration, ApplyUnit>();
  const getCaches = memoize((_revision: object) => ({
    instances: new Map<Declaration, readonly ApplyUnit[]>(),
    users: new Map<string, readonly ApplyUnit[]>(),
    allUsers: new Map<string, readonly ApplyUnit[]>(),
  }));
  const roots = (): readonly string[] => files.getScope().repositoryRoots;
  const findWritten: UnitFinder["findWritten"] = (other) =>
    files.index.findDeclaredIn(other.file).find((one) => isSameDeclaration(one, other));
  const listUnits = ({ folder, declaration }: AppliedFolder): readonly ApplyUnit[] =>
    declaration === undefined ? [createKustomizationUnit(folder, roots())] : findInstances(declaration);

  function findReleasesUsing(file: string): readonly ApplyUnit[] {
    const configured = findConfiguredUnits(file, files);
    return configured.length > 0 ? configured : findChartDeclarations(file, files.index).flatMap(findInstances);
  }

  function findUsers(file: string, narrows: boolean): readonly ApplyUnit[] {
    const rules = narrows ? files.getRules(file) : undefined;
    const choice = narrows ? (chosen ?? (rules?.overlay && path.resolve(path.dirname(rules.file), rules.overlay))) : undefined;
    const releases = findReleasesUsing(file);
    const folders = releases.length > 0 ? [] : files.listAppliedFolders(file);
    if (narrows && only !== undefined && releases.length === 0) return [createKustomizationUnit(only, roots())];
    const all = [...releases, ...folders.flatMap(listUnits)];
    const preferred = choice ? all.filter((unit) => isChosen(unit, choice)) : [];
    // Where a deployer applies a file, kubectl does not.
    return [preferred, all.filter(({ tool }) => tool !== "kubectl")].find(({ length }) => length > 0) ?? all;
  }

  function findInstances(declaration: Declaration): readonly ApplyUnit[] {
    const { instances } = getCaches(files.revision());
    const boundUnit = bound.get(declaration);
    if (boundUnit !== undefined) return [boundUnit];
    return getOrCompute(instances, declaration, () => {
      // Ends the recursion where objects apply each other.
      instances.set(declaration, []);
      const appliesItself = files.listAppliedFolders(declaration.file).some((one) => one.declaration === declaration);
      const parents =
        declaration.isManifest && !appliesItself && files.isChanged(declaration.file) ? findUsers(declaration.file, true) : [];
      if (parents.length > maxInstances) return [createDeclaredUnit({ ...declaration, unavailable: tooNested }, roots())];
      if (parents.length === 0) return [createDeclaredUnit(declaration, roots())];
      return parents.map((parent) => createDeclaredUnit(declaration, roots(), parent, parents.length > 1));
    });
  }

  return {
    findUnitsUsing: (file) =>
      getOrCompute(getCaches(files.revision()).users, file, () => {
        const users = findUsers(file, true);
        const chart = users.length > 0 ? [] : findUnreleasedChart(file, files);
        // A kustomization that inflates a chart is indexed under its Chart.yaml.
        const inflating = chart.flatMap(({ declaredAt }) =>
          files.index.isFragment(declaredAt.file) ? findUsers(declaredAt.file, true) : [],
        );
        const isReleased = chart.some(({ declaredAt }) => findReleasesUsing(declaredAt.file).length > 0);
        return [users, inflating].find(({ length }) => length > 0) ?? (isReleased ? [createUnusedValuesUnit(file, roots())] : chart);
      }),
    findAllUnitsUsing: (file) => getOrCompute(getCaches(files.revision()).allUsers, file, () => findUsers(file, false)),
    findReleasesUsing,
    findInstances,
    findWritten,
    findEditedInstances: (edited) => findInstances(findWritten(edited) ?? edited).map((unit) => withDeclaration(unit, edited)),
    adoptChild(built, parent) {
      const ancestors = listAncestors(parent);
      if (ancestors.some(({ declaration }) => declaration !== undefined && isSameDeclaration(declaration, built))) return undefined;
      const written = findWritten(built);
      const [first, second] = written === undefined ? [] : findInstances(written);
      if (first !== undefined && first.parent === undefined) return first;
      const isShared = second !== undefined || first?.parent?.id !== parent.id;
      return createDeclaredUnit(ancestors.length > maxDepth ? { ...built, unavailable: tooNested } : built, roots(), parent, isShared);
    },
    bind: (declaration, unit) => void bound.set(declaration, unit),
  };
}

/** The unit itself comes first. */
export function listAncestors(unit: ApplyUnit | undefined): readonly ApplyUnit[] {
  return unit === undefined ? [] : [unit, ...listAncestors(unit.parent)];
}

/** A choice names the folder that a unit or a unit above it builds, or a path around the object that declares it. */
function isChosen(unit: ApplyUnit, choice: string): boolean {
  return listAncestors(unit).some(
    ({ source, declaration }) =>
      (source.kind === "kustomization" && source.folder === choice) || (declaration !== undefined && isWithin(declaration.file, choice)),
  );
}

/** Finds units from the index alone. A deployer object that several overlays build is one unit for each of them. */

import path from "node:path";
import { getOrCompute, groupBy, memoize } from "../../../shared/util/collections.ts";
import {
  type AppliedFolder,
  type ApplyDeclaration,
  findChartDeclarations,
  isWithin,
  selectReleasesUsingFile,
  type WorkspaceFiles,
} from "../../io/files/public.ts";
import { type ApplyUnit, findReleasePlace, type ReleaseRequest } from "../deployers/applyUnit.ts";
import { locateDeclaredRelease } from "../deployers/declaredRelease.ts";
import {
  createConfiguredUnit,
  createReleaseUnit,
  findChartFolder,
  findChartWithoutRelease,
} from "../deployers/helm/discovery.ts";
import { getToolProfile } from "../deployers/tools.ts";
import type { UnitCatalog } from "./model.ts";
import {
  createDeclaredUnit,
  createKustomizationUnit,
  createUnusedValuesUnit,
  isSameDeclaration,
  redeclaresItself,
  withDeclaration,
} from "./units.ts";

export interface OverlaySelection {
  /**
   * The folder of a kustomization that kubectl applies. If set, every file is treated as belonging to it, even if other
   * units use the file.
   */
  readonly only?: string | undefined;
}

export interface UnitFinder extends Pick<UnitCatalog, "findUnitsUsing" | "findAllUnitsUsing"> {
  findReleasesUsing(file: string): readonly ApplyUnit[];
  /** Whether the repository says how a Chart.yaml is deployed: by a release, or by a kustomization that inflates it. */
  hasDeclaredUnit(chartFile: string): boolean;
  /** Sets the releases that were found in the cluster for charts without a declared unit. */
  setDiscoveredReleases(releases: readonly ReleaseRequest[]): void;
  /** Returns one unit for each build of the declaring object. */
  findUnitsOfDeclaration(declaration: ApplyDeclaration): readonly ApplyUnit[];
  /** Like `findUnitsOfDeclaration`, for a declaration in an unsaved text. */
  findUnitsOfEditedDeclaration(declaration: ApplyDeclaration): readonly ApplyUnit[];
  /** Returns the indexed declaration, as written in its file, that a rendered or edited declaration comes from. */
  findIndexedDeclaration(declaration: ApplyDeclaration): ApplyDeclaration | undefined;
  /**
   * Returns the unit for a deployer object in a parent's rendering, with the ID that the index gives it. Undefined if
   * the object declares that parent or one of its ancestors.
   */
  resolveChildUnit(builtDeclaration: ApplyDeclaration, parent: ApplyUnit): ApplyUnit | undefined;
  /** Associates a declaration that is not written in any file with its single unit. */
  bindDeclarationToUnit(declaration: ApplyDeclaration, unit: ApplyUnit): void;
}

/** A release that was found only in the cluster, and so has no known values files. */
type DiscoveredRelease = ReleaseRequest & { readonly values: readonly never[] };

/** Limits on the number and nesting of units, which multiply when deployer objects apply each other. */
const maxUnitsPerDeclaration = 5_000;
const maxUnitNestingDepth = 8;
const nestingTooDeep = {
  cause: "too-large" as const,
  reason: "the objects that apply it are nested too deeply",
  nextStep: "Look for objects that apply each other's folders",
};

export function createUnitFinder(files: WorkspaceFiles, { only }: OverlaySelection): UnitFinder {
  const boundUnits = new WeakMap<ApplyDeclaration, ApplyUnit>();
  let discoveredReleases: readonly DiscoveredRelease[] = [];
  const getCaches = memoize((_revision: object) => ({
    instances: new Map<ApplyDeclaration, readonly ApplyUnit[]>(),
    users: new Map<string, readonly ApplyUnit[]>(),
    allUsers: new Map<string, readonly ApplyUnit[]>(),
  }));
  const groupDeclaredReleases = memoize((_revision: object) =>
    groupBy(files.index.listDeclarations().flatMap(locateDeclaredRelease), ({ name }) => name),
  );
  const getRepositoryRoots = (): readonly string[] => files.getWorkspaceScope().repositoryRoots;
  const findIndexedDeclaration: UnitFinder["findIndexedDeclaration"] = (declaration) =>
    files.index.findDeclaredIn(declaration.file).find((candidate) => isSameDeclaration(candidate, declaration));
  const listUnits = ({ folder, declaration }: AppliedFolder): readonly ApplyUnit[] =>
    declaration === undefined
      ? [createKustomizationUnit(folder, getRepositoryRoots())]
      : findUnitsOfDeclaration(declaration);

  function findReleasesUsing(file: string): readonly ApplyUnit[] {
    const declaredUnits = findDeclaredReleasesUsing(file);
    if (declaredUnits.length > 0 || discoveredReleases.length === 0) return declaredUnits;
    // A manifest that merely lies in the chart's folder is not part of the release.
    if (findChartFolder(file, files) === undefined) return [];
    return selectReleasesUsingFile(discoveredReleases, file).map((release) => ({
      ...createReleaseUnit(release, getRepositoryRoots()),
      place: findReleasePlace(release, discoveredReleases),
    }));
  }

  function findDeclaredReleasesUsing(file: string): readonly ApplyUnit[] {
    const configuredUnits = files.listConfiguredReleases(file).map((entry) => createConfiguredUnit(entry, files));
    return configuredUnits.length > 0
      ? configuredUnits
      : findChartDeclarations(file, files.index).flatMap(findUnitsOfDeclaration);
  }

  function computeUnitsUsing(file: string, narrowsToOverlay: boolean): readonly ApplyUnit[] {
    const rules = narrowsToOverlay ? files.getRules(file) : undefined;
    const chosenOverlay = rules?.overlay && path.resolve(path.dirname(rules.file), rules.overlay);
    const releases = findReleasesUsing(file);
    const folders = releases.length > 0 ? [] : files.listAppliedFolders(file);
    if (narrowsToOverlay && only !== undefined && releases.length === 0)
      return [createKustomizationUnit(only, getRepositoryRoots())];
    const allUnits = [...releases, ...folders.flatMap(listUnits)];
    const chosenUnits = chosenOverlay ? allUnits.filter((unit) => matchesOverlay(unit, chosenOverlay)) : [];
    // Prefer the chosen overlay, then units with a deployer: a file that a deployer applies is not also applied with
    // kubectl.
    if (chosenUnits.length > 0) return chosenUnits;
    const deployedUnits = allUnits.filter((unit) => !getToolProfile(unit).isAssumed);
    return deployedUnits.length > 0 ? deployedUnits : allUnits;
  }

  function findUnitsOfDeclaration(declaration: ApplyDeclaration): readonly ApplyUnit[] {
    const { instances } = getCaches(files.getRevisionToken());
    const boundUnit = boundUnits.get(declaration);
    if (boundUnit !== undefined) return [boundUnit];
    return getOrCompute(instances, declaration, () => {
      // Cache an empty result first, to end the recursion when deployer objects apply each other.
      instances.set(declaration, []);
      const appliesItself = files
        .listAppliedFolders(declaration.file)
        .some((appliedFolder) => appliedFolder.declaration === declaration);
      const parents =
        declaration.isManifest && !appliesItself && files.isTransformedBeforeApply(declaration.file)
          ? computeUnitsUsing(declaration.file, true)
          : [];
      if (parents.length > maxUnitsPerDeclaration)
        return [createDeclaredUnit({ ...declaration, renderBlocker: nestingTooDeep }, getRepositoryRoots())];
      const units =
        parents.length === 0
          ? [createDeclaredUnit(declaration, getRepositoryRoots())]
          : parents.map((parent) => createDeclaredUnit(declaration, getRepositoryRoots(), parent, parents.length > 1));
      const namesakes = groupDeclaredReleases(files.getRevisionToken()).get(declaration.name) ?? [];
      const [place] = locateDeclaredRelease(declaration).map((release) => findReleasePlace(release, namesakes));
      return place === undefined ? units : units.map((unit) => ({ ...unit, place }));
    });
  }

  return {
    findUnitsUsing: (file) =>
      getOrCompute(getCaches(files.getRevisionToken()).users, file, () => {
        const units = computeUnitsUsing(file, true);
        if (units.length > 0) return units;
        const unreleasedCharts = findChartWithoutRelease(file, files);
        // A kustomization that inflates a chart is indexed under its Chart.yaml.
        const inflatingUnits = unreleasedCharts.flatMap(({ declaredAt }) =>
          files.index.isFragment(declaredAt.file) ? computeUnitsUsing(declaredAt.file, true) : [],
        );
        const hasRelease = unreleasedCharts.some(({ declaredAt }) => findReleasesUsing(declaredAt.file).length > 0);
        if (inflatingUnits.length > 0) return inflatingUnits;
        return hasRelease ? [createUnusedValuesUnit(file, getRepositoryRoots())] : unreleasedCharts;
      }),
    findAllUnitsUsing: (file) =>
      getOrCompute(getCaches(files.getRevisionToken()).allUsers, file, () => computeUnitsUsing(file, false)),
    findReleasesUsing,
    hasDeclaredUnit: (chartFile) =>
      findDeclaredReleasesUsing(chartFile).length > 0 || files.index.isFragment(chartFile),
    setDiscoveredReleases(releases) {
      discoveredReleases = releases.map((release) => ({ ...release, values: [] }));
      const { users, allUsers } = getCaches(files.getRevisionToken());
      users.clear();
      allUsers.clear();
    },
    findUnitsOfDeclaration,
    findIndexedDeclaration,
    findUnitsOfEditedDeclaration: (editedDeclaration) =>
      findUnitsOfDeclaration(findIndexedDeclaration(editedDeclaration) ?? editedDeclaration).map((unit) =>
        withDeclaration(unit, editedDeclaration),
      ),
    resolveChildUnit(builtDeclaration, parent) {
      const ancestors = listUnitAndAncestors(parent);
      if (
        ancestors.some(
          ({ declaration }) => declaration !== undefined && isSameDeclaration(declaration, builtDeclaration),
        )
      )
        return undefined;
      const writtenDeclaration = findIndexedDeclaration(builtDeclaration);
      // The parent is rendered with this version of its object. A written object is a unit of its own in any case.
      if (!writtenDeclaration && parent.declaration && redeclaresItself(parent.declaration, builtDeclaration))
        return undefined;
      const [firstInstance, secondInstance] =
        writtenDeclaration === undefined ? [] : findUnitsOfDeclaration(writtenDeclaration);
      if (firstInstance !== undefined && firstInstance.parent === undefined) return firstInstance;
      const isShared = secondInstance !== undefined || firstInstance?.parent?.id !== parent.id;
      return createDeclaredUnit(
        ancestors.length > maxUnitNestingDepth
          ? { ...builtDeclaration, renderBlocker: nestingTooDeep }
          : builtDeclaration,
        getRepositoryRoots(),
        parent,
        isShared,
      );
    },
    bindDeclarationToUnit: (declaration, unit) => void boundUnits.set(declaration, unit),
  };
}

/** Returns the unit followed by its ancestors, nearest first. */
export function listUnitAndAncestors(unit: ApplyUnit | undefined): readonly ApplyUnit[] {
  return unit === undefined ? [] : [unit, ...listUnitAndAncestors(unit.parent)];
}

/**
 * Whether `overlayPath` selects the unit or one of its ancestors. It selects a unit if it is the folder that the unit
 * builds, or if it contains the unit's plain manifests or the file that declares the unit.
 */
export function matchesOverlay(unit: ApplyUnit, overlayPath: string): boolean {
  return listUnitAndAncestors(unit).some(
    ({ source, declaration, declaredAt }) =>
      (source.kind === "kustomization" && source.folder === overlayPath) ||
      ((declaration !== undefined || source.kind === "files") && isWithin(declaredAt.file, overlayPath)),
  );
}

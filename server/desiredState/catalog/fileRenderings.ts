/**
 * The editor's view of the catalog: for each open file, the apply unit that it belongs to, and the units that it
 * configures.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { listAt, stringAt } from "../../../shared/fieldpath/value.ts";
import { getOrCompute, groupBy, groupByEachKey, memoize } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { formatKindAndName, type WorkspaceFiles } from "../../io/files/public.ts";
import { type ApplyUnit, getRepositoryRelativeName, getUnitLabel } from "../deployers/applyUnit.ts";
import { createConfiguredUnit } from "../deployers/helm/discovery.ts";
import { isIgnoredByPosition } from "../deployers/ignoreEntries.ts";
import { findDeployer } from "../deployers/registry.ts";
import { getToolProfile } from "../deployers/tools.ts";
import type { RenderedObject } from "../render/model.ts";
import { listRenderedDeployerObjects } from "./builtObjects.ts";
import { findInnerUnits, judgeInnerUnit } from "./innerUnits.ts";
import { createKeptParents } from "./keptParents.ts";
import type { UnitCatalog, UnitReleaseReader } from "./model.ts";
import type { OpenFileUnitQueries, RenderedInnerUnit, RenderedUnit, UnitLookup } from "./renderings.ts";
import { listUnitAndAncestors, type UnitFinder } from "./unitFinder.ts";
import { createKustomizationUnit, uniqueById } from "./units.ts";

type TextsByPath = ReadonlyMap<string, string>;

/** If a file belongs to more units than this, none is rendered until the user chooses one. */
const maxCandidateUnits = 10;
/**
 * Opening a `.field-ownership.yaml` renders at most this many of the releases that it lists. The findings of the
 * remaining releases are shown in their values files.
 */
const maxListedReleases = 50;
const chooseOverlayHint = 'Choose one in the status bar, or set "overlay" in .field-ownership.yaml';

export function createOpenFileUnitQueries(
  files: WorkspaceFiles,
  finder: UnitFinder,
  catalog: UnitCatalog,
  readRelease: UnitReleaseReader,
): OpenFileUnitQueries {
  const parents = createKeptParents(files.index);
  /** The enclosing units that were too large, and are not rendered again only to find that out. */
  const largeUnitIds = new Set<string>();
  const getRenderCache = memoize((_openTexts: TextsByPath) => new Map<string, Promise<RenderedUnit>>());
  const render = (unit: ApplyUnit, openTexts: TextsByPath): Promise<RenderedUnit> =>
    getOrCompute(getRenderCache(openTexts), unit.id, () =>
      catalog.render(unit, {
        open: openTexts,
        parents,
        ...(getToolProfile(unit).charts.reusesStoredValues && {
          readLastRelease: (release) => readRelease(unit, release),
        }),
      }),
    );
  const getRelativeName = (target: string): string =>
    getRepositoryRelativeName(target, files.getWorkspaceScope().repositoryRoots);
  const isUnitInput: OpenFileUnitQueries["isUnitInput"] = (file, role) =>
    role === "overlayInput" ||
    role === "kustomization" ||
    finder.findReleasesUsing(file).length > 0 ||
    isInflatedChartFile(file, role);
  /** Whether a kustomization's `helmCharts` renders this file of a local chart. */
  const isInflatedChartFile: OpenFileUnitQueries["isUnitInput"] = (file, role) =>
    ["chart", "values", "template"].includes(role) &&
    finder.findUnitsUsing(file).some(({ source }) => source.kind === "kustomization");

  async function findUnitOfFile(file: string, openTexts: TextsByPath): Promise<UnitLookup | undefined> {
    const outerUnits = finder.findUnitsUsing(file).filter(({ source }) => source.kind !== "unavailable");
    const replacingUnits: ApplyUnit[] = [];
    const innerUnits: RenderedInnerUnit[] = [];
    const candidateInnerUnits = outerUnits.length > maxCandidateUnits ? [] : findInnerUnits(files, file, outerUnits);
    for (const inner of candidateInnerUnits.slice(-maxCandidateUnits)) {
      const verdict = await judgeInnerUnit(inner, async (unit) => (await render(unit, openTexts)).rendering);
      if (verdict === true) replacingUnits.push(inner.unit);
      if (typeof verdict === "boolean") continue;
      const renderedUnit = await render(inner.unit, openTexts);
      if (renderedUnit.rendering.refusal === undefined) innerUnits.push({ ...renderedUnit, isAppliedAlone: verdict });
    }
    const unitLookup = await chooseUnit(file, [...outerUnits, ...replacingUnits], openTexts);
    return unitLookup && innerUnits.length > 0 ? { ...unitLookup, innerUnits } : unitLookup;
  }

  async function chooseUnit(
    file: string,
    availableUnits: readonly ApplyUnit[],
    openTexts: TextsByPath,
  ): Promise<UnitLookup | undefined> {
    // If several releases in .field-ownership.yaml use the file, the last one wins.
    const units = availableUnits.every(({ source, declaration }) => source.kind === "chart" && !declaration)
      ? availableUnits.slice(-1)
      : availableUnits;
    if (units.length === 0) return undefined;
    const unitsUsingFile = finder.findAllUnitsUsing(file);
    const kubectlUnits = files
      .listAppliedFolders(file)
      .filter(({ declaration }) => declaration === undefined)
      .map(({ folder }) => createKustomizationUnit(folder, files.getWorkspaceScope().repositoryRoots));
    const allUnits = uniqueById([...unitsUsingFile, ...kubectlUnits]);
    const getOverlayPath = createOverlayPathLookup(allUnits);
    const folders = [...new Set(allUnits.flatMap((unit) => getOverlayPath(unit) ?? []))].sort();
    const unitsByName = groupBy(allUnits, getUnitLabel);
    const getDisplayName = (unit: ApplyUnit): string => {
      const overlayPath = (unitsByName.get(getUnitLabel(unit))?.length ?? 0) > 1 ? getOverlayPath(unit) : undefined;
      return overlayPath === undefined ? getUnitLabel(unit) : getRelativeName(overlayPath);
    };
    const renderedUnits = await Promise.all(
      (units.length > maxCandidateUnits ? [] : units).map(async (unit): Promise<RenderedUnit> => {
        const overlayPath = getOverlayPath(unit);
        const renderedUnit = await render(unit, openTexts);
        const findOtherUnits = (otherFile: string): readonly string[] =>
          otherFile === file
            ? unitsUsingFile.filter(({ id }) => id !== unit.id).map(getDisplayName)
            : renderedUnit.listOtherUnitNamesUsing(otherFile);
        return {
          ...renderedUnit,
          name: getDisplayName(unit),
          listOtherUnitNamesUsing: findOtherUnits,
          folders,
          ...(overlayPath && { chosen: overlayPath }),
        };
      }),
    );
    // A deployer may exclude a file of its folder.
    const unitsWithFile = renderedUnits.filter(
      ({ rendering, release }) => rendering.refusal !== undefined || release !== undefined || rendering.files.has(file),
    );
    const [firstUnit, secondUnit] = unitsWithFile;
    if (firstUnit === undefined && renderedUnits.length > 0)
      return {
        problem: `${renderedUnits.map(({ name }) => name).join(", ")} ${describeExclusion(renderedUnits)}`,
        folders,
      };
    if (firstUnit !== undefined && secondUnit === undefined)
      return firstUnit.rendering.refusal
        ? { problem: firstUnit.rendering.refusal.message, folders, candidates: [firstUnit] }
        : firstUnit;
    const problem =
      folders.length > 1
        ? `${folders.length} overlays use this file (${formatList(folders.map(getRelativeName))}). ${chooseOverlayHint}`
        : `it is part of ${units.map(getDisplayName).join(", ")}`;
    return { problem, folders, candidates: unitsWithFile };
  }

  /** Finds the units that a file declares or patches, or for which it supplies Helm values, a source or a version. */
  async function findUnitsConfiguredByFile(
    file: string,
    text: string,
    openTexts: TextsByPath,
  ): Promise<readonly ApplyUnit[]> {
    const units = [...(await catalog.findUnitsDeclaredIn(file, text)), ...catalog.findUnitsReferringTo(file)];
    const appliers =
      files.isTransformedBeforeApply(file) || files.getRole(file).kind === "kustomization"
        ? finder.findUnitsUsing(file)
        : [];
    for (const parent of appliers.length > maxCandidateUnits ? [] : appliers)
      units.push(...(await findReleasesConfiguredByFile(file, await render(parent, openTexts), catalog)));
    const setsFields = ({ declaration, source }: ApplyUnit): boolean =>
      declaration?.changes === "fields" || source.kind === "remote";
    // A unit with ignore rules must be rendered, to find out whether the rules match any of its objects.
    const hasIgnoreRules = ({ deployer: controller }: ApplyUnit): boolean => {
      const keys = findDeployer({ controller })?.ignoreList?.keys;
      return keys !== undefined && listAt(controller?.value, ...keys).length > 0;
    };
    // If several configured releases use the file, `chooseUnit` takes the last one as the file's own unit. The earlier
    // ones are returned here, so that they are checked too.
    const releases = finder.findReleasesUsing(file).filter(({ declaration }) => declaration === undefined);
    const listedReleases = files.listRemoteReleasesIn(file).slice(0, maxListedReleases);
    const listedUnits = listedReleases.map((entry) => createConfiguredUnit(entry, files));
    return uniqueById([
      ...units.filter((unit) => setsFields(unit) || hasIgnoreRules(unit)),
      ...releases.slice(-maxCandidateUnits, -1),
      ...listedUnits,
    ]);
  }

  return {
    isUnitInput,
    forgetRenderings: parents.clear,
    async findUnitsByFile(texts, paths = [...texts.keys()]) {
      const unitsByFile = new Map<string, UnitLookup>();
      for (const file of paths) {
        const unitLookup = await findUnitOfFile(file, texts);
        if (unitLookup !== undefined) unitsByFile.set(file, unitLookup);
      }
      return unitsByFile;
    },
    async findEnclosingUnits(texts, paths, maxObjects) {
      const unitsByFile = new Map<string, RenderedUnit>();
      for (const file of paths) {
        const [unit, otherUnit] = finder.findUnitsUsing(file);
        if (unit === undefined || otherUnit !== undefined || largeUnitIds.has(unit.id)) continue;
        const renderedUnit = await render(unit, texts);
        const { refusal, files: inputs, objects } = renderedUnit.rendering;
        const hasOtherFiles = objects.some(({ sources }) => sources.get("")?.file !== file);
        if (objects.length > maxObjects) largeUnitIds.add(unit.id);
        else if (refusal === undefined && inputs.has(file) && hasOtherFiles) unitsByFile.set(file, renderedUnit);
      }
      return unitsByFile;
    },
    async appliedBy({ file, name, value }, texts) {
      const units = uniqueById(
        [...files.index.findDeclaredIn(file), ...files.index.findDeclarationsRenderedFrom(file)].flatMap(
          finder.findUnitsOfDeclaration,
        ),
      );
      const matchingUnits = units.filter(
        (unit) => unit.name === name && stringAt(unit.deployer?.value, "kind") === stringAt(value, "kind"),
      );
      const renderedUnits = await Promise.all(
        (matchingUnits.length > maxCandidateUnits ? [] : matchingUnits).map((unit) => render(unit, texts)),
      );
      const [firstMatch, secondMatch] =
        renderedUnits.length === 1
          ? renderedUnits
          : renderedUnits.filter(({ deployer }) => deployer !== undefined && equalValues(deployer.value, value));
      if (firstMatch === undefined || secondMatch !== undefined) return undefined;
      const { refusal, leftOut, mayBeIncomplete } = firstMatch.rendering;
      return refusal === undefined && leftOut === undefined && mayBeIncomplete === undefined ? firstMatch : undefined;
    },
    async findUnitsConfiguredBy(texts) {
      const unitsByFile = new Map<string, RenderedUnit[]>();
      for (const [file, text] of texts) {
        for (const unit of await findUnitsConfiguredByFile(file, text, texts)) {
          const { rendering, ...renderedUnit } = await render(unit, texts);
          const { release, deployer: controller } = renderedUnit;
          const ignoreList = unit.declaredAt.file === file ? findDeployer({ controller })?.ignoreList : undefined;
          const objects = rendering.objects.filter(
            (object) =>
              release !== undefined ||
              hasContentFromFile(object, file) ||
              // Only the live object shows whether the rule still means its item.
              (ignoreList && controller && isIgnoredByPosition(ignoreList, controller, object.value)),
          );
          const omittedObjectCount = rendering.objects.length - objects.length;
          getOrCompute(unitsByFile, file, () => []).push({
            ...renderedUnit,
            omittedObjectCount,
            rendering: { ...rendering, objects },
          });
        }
      }
      return unitsByFile;
    },
  };
}

function describeExclusion(units: readonly RenderedUnit[]): string {
  return units.every(({ isPinned }) => isPinned)
    ? "applies a pinned revision, not this file"
    : "does not apply this file";
}

/**
 * Returns a function that gives, for a unit, the path to write in the `overlay` setting to select that unit. The
 * candidates are the unit's folder, the file that declares the unit, and the same two paths of each ancestor. A path
 * that selects no other unit is preferred.
 */
function createOverlayPathLookup(units: readonly ApplyUnit[]): (unit: ApplyUnit) => string | undefined {
  const unitsByPath = groupByEachKey(units, listOverlayPaths);
  return (unit) =>
    listOverlayPaths(unit).find((target) => unitsByPath.get(target)?.length === 1) ?? listOverlayPaths(unit)[0];
}

function listOverlayPaths(unit: ApplyUnit): readonly string[] {
  const paths: string[] = [];
  for (const { source, declaration } of listUnitAndAncestors(unit)) {
    if (source.kind === "kustomization") paths.push(source.folder);
    if (declaration !== undefined) paths.push(declaration.file);
  }
  return paths;
}

/**
 * Finds the Helm releases that `parent` declares and that `file` affects, by contributing to a release's deployer
 * object, its values or its source. `parent` must have been rendered with field tracing.
 */
export async function findReleasesConfiguredByFile(
  file: string,
  parent: RenderedUnit,
  catalog: Pick<UnitCatalog, "findChildUnits">,
): Promise<readonly ApplyUnit[]> {
  if (listRenderedDeployerObjects(parent.rendering).length === 0) return [];
  const editedObjectNames = new Set(
    parent.rendering.objects
      .filter((object) => hasContentFromFile(object, file))
      .map(({ value }) => formatKindAndName(value)),
  );
  const isEdited = ({ source, declaration }: ApplyUnit): boolean =>
    source.kind === "chart" &&
    [formatKindAndName(declaration?.value), ...(declaration?.references ?? [])].some((name) =>
      editedObjectNames.has(name),
    );
  return (await catalog.findChildUnits(parent)).filter(isEdited);
}

function hasContentFromFile({ sources }: RenderedObject, file: string): boolean {
  return [...sources].some(([field, source]) => source.file === file && field !== "" && !field.startsWith("/metadata"));
}

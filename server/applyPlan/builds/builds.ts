/**
 * Keeps the units of the open files rendered. `sourceLocations.ts` maps the findings of a build back to its source
 * files.
 */

import { parseDocumentTrees } from "../../../shared/manifest/documents.ts";
import { memoize } from "../../../shared/util/collections.ts";
import type { ObjectInCluster, RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { applyEditToRendering, hasFieldSetInFile, type RenderedObject } from "../../desiredState/render/public.ts";
import { isSameJson } from "../../io/caching/graph.ts";
import type { DeployerObject } from "../../io/files/public.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import {
  buildUriPrefix,
  createBuildFiles,
  isBuildFile,
  partialBuildUriPrefix,
  serializeRendering,
  showRendering,
} from "./buildFiles.ts";
import { compareWithCompetitor, selectOverlaysOfCluster } from "./clusterEvidence.ts";
import {
  areIdenticalUnits,
  areSameUnits,
  type BuildOpener,
  type FileUnit,
  isOwnUnit,
  keepObjects,
  listBuilds,
  maxObjectsForVerdict,
  toCandidates,
  toConfiguredUnits,
  toEnclosingUnits,
  toOwnUnits,
  type UnitBuild,
} from "./fileUnits.ts";

export type { UnitBuild };

export interface UnitBuilds {
  /**
   * Lists the units that use the file, starting with those that apply or may apply it. A plain manifest has no unit of
   * that first sort.
   */
  listUnits(file: OpenFile): readonly FileUnit[];
  /** Returns the build of the file's unit that has the relation `applies`. */
  getBuild(file: OpenFile): UnitBuild | undefined;
  /**
   * Returns the kustomization or deployer's folder that applies a plain manifest with others, unless it is too large.
   * `listUnits` omits it, since the manifest itself has the findings and fixes.
   */
  getEnclosingUnit(file: OpenFile): FileUnit | undefined;
  /** The values of the `overlay` setting that the user can choose from. */
  listOverlayPaths(file: OpenFile): RenderedUnit["folders"];
  /**
   * Lists every build that reads the file, including the builds that `listUnits` omits because the live objects rule
   * them out.
   */
  listAllBuilds(file: OpenFile): readonly UnitBuild[];
  /** Whether the file is a source of a unit, even one that fails to render. */
  isBuildSource(file: OpenFile): boolean;
  readonly findOpenFileUri: UnitBuild["findOpenFileUri"];
  /** The open source files of a build; empty for an ordinary file. */
  listSourceFiles(buildFile: OpenFile): readonly OpenFile[];
  /**
   * Opens a build for a unit that the caller has already rendered. The build has only the objects that `isWanted`
   * accepts, but `appliedBy` still returns all of them.
   */
  openPrerenderedBuild(rendered: RenderedUnit, isWanted: (object: RenderedObject) => boolean): OpenFile;
  /** Gives that build the text of another rendering, as by `OpenFile.reopen`. */
  reopenPrerenderedBuild(rendered: RenderedUnit, isWanted: (object: RenderedObject) => boolean): void;
  /**
   * Analyzes a rendering that no open file shows, for as long as `use` runs. Its live objects are read like those of
   * `sourceFile`'s own builds.
   */
  withTemporaryBuild<T>(
    rendered: RenderedUnit,
    sourceFile: OpenFile | undefined,
    use: (build: UnitBuild) => Promise<T>,
  ): Promise<T>;
  /** The build whose rendered text is in this file. */
  findBuild(buildFile: OpenFile): UnitBuild | undefined;
  /** Renders the changed units of the open files. Returns whether new builds were added. */
  refresh(): Promise<boolean>;
  /** Patches a file's new text into its last builds. */
  onEdit(file: OpenFile): void;
  /**
   * Like `OpenFileUnitQueries.appliedBy`, using the editor's texts. Returns `unfinished` while a line is half typed.
   */
  appliedBy(file: OpenFile, deployer: DeployerObject | undefined): Promise<RenderedUnit | "unfinished" | undefined>;
  /** Like `appliedBy`, but also gives a rendering that lacks the parts in its `leftOut`. */
  renderAvailableParts: UnitBuilds["appliedBy"];
  /**
   * Renders the kustomization that lists this manifest and leaves it unmodified. Undefined if there is no such
   * kustomization, or if it fails to render.
   */
  renderListing(file: OpenFile): Promise<RenderedUnit | undefined>;
  /**
   * Whether this outdated build is kept because a half-typed line breaks rendering. No edit, command or dry run may be
   * based on it.
   */
  isStaleBuildKeptWhileTyping(buildFile: OpenFile): boolean;
  /** Whether a build may hold only part of its unit. Such a build is not analyzed together with other files. */
  isPartial(buildFile: OpenFile): boolean;
  /** Returns documents in priority order: in a long build, those from open source files come first. */
  listDocumentsByPriority(file: OpenFile): readonly YamlDocument[];
}

/** `onBuildUpdated` is called when a build is added or changes. */
export function createBuilds(sources: SnapshotDependencies, onBuildUpdated: (file: OpenFile) => void): UnitBuilds {
  const { graph, openFiles, documentCache, live, placements, appliers } = sources;
  const { renderings } = sources.options;
  const buildFiles = createBuildFiles(graph, openFiles, onBuildUpdated);
  const renderedUnitsByPath = graph.createInputTable<readonly FileUnit[]>(areSameUnits);
  const overlayPathsByPath = graph.createInputTable<readonly string[]>(isSameJson);
  const declaredUnitsByUri = graph.createInputTable<readonly ApplyUnit[]>(isSameJson);
  const unindexedUnit = graph.input<ApplyUnit | undefined>(undefined, isSameJson);
  let prerenderedBuild: { readonly build: UnitBuild; readonly complete: RenderedUnit } | undefined;
  /** The texts of the open source files, cached until a file changes in the editor or on disk. */
  let openTextsByPath: ReadonlyMap<string, string> | undefined;
  let staleBuildFiles: ReadonlySet<OpenFile> = new Set();
  const temporaryBuilds = new Map<OpenFile, { readonly build: UnitBuild; readonly sourceFiles: readonly OpenFile[] }>();
  let temporaryBuildCount = 0;

  const isSourceFile = (file: OpenFile): boolean => file.path !== undefined && !isBuildFile(file);
  const isUnitInput = (file: OpenFile): boolean =>
    isSourceFile(file) && renderings?.isUnitInput(file.path ?? "", file.role.kind) === true;
  const listOpenSourceFiles = (): readonly OpenFile[] => openFiles.listAll().filter(isSourceFile);
  /** Returns the same map until a text changes, because queries that pass the same map share their renderings. */
  const getOpenTexts = (): ReadonlyMap<string, string> =>
    (openTextsByPath ??= new Map(listOpenSourceFiles().map(({ path = "", text }) => [path, text])));
  const findOpenFileUri = (path: string): string | undefined =>
    listOpenSourceFiles().find((file) => file.path === path)?.uri;

  const renderAvailableParts: UnitBuilds["appliedBy"] = async (file, deployer) => {
    const build = findBuild(file);
    const unit = prerenderedBuild?.complete ?? (build?.release === undefined ? undefined : build);
    if (unit !== undefined) return unit.rendering.mayBeIncomplete ? undefined : unit;
    if (deployer === undefined) return undefined;
    return (
      (await renderings?.appliedBy(deployer, getOpenTexts())) ??
      (listOpenSourceFiles().some(mayBeHalfTyped) ? "unfinished" : undefined)
    );
  };

  function listRenderedUnits(file: OpenFile): readonly FileUnit[] {
    // Read the table first to register the dependency: chart membership is not tracked in the graph.
    const units = (isSourceFile(file) && renderedUnitsByPath.get(file.path ?? "")) || [];
    return !units.some(isOwnUnit) || isUnitInput(file) ? units : units.filter((unit) => !isOwnUnit(unit));
  }
  const listAllBuilds = (file: OpenFile): readonly UnitBuild[] => listBuilds(listRenderedUnits(file));
  const listSourceFiles = (buildFile: OpenFile): readonly OpenFile[] =>
    temporaryBuilds.get(buildFile)?.sourceFiles ??
    (isBuildFile(buildFile)
      ? openFiles.listAll().filter((file) => listAllBuilds(file).some((build) => build.file === buildFile))
      : []);
  const findBuild = (buildFile: OpenFile): UnitBuild | undefined =>
    temporaryBuilds.get(buildFile)?.build ??
    [prerenderedBuild?.build, ...listSourceFiles(buildFile).flatMap(listAllBuilds)].find(
      (build) => build?.file === buildFile,
    );

  /** Lists the objects that tell how `sourceFile` is applied. */
  const listObjectsInCluster = (
    { file, rendering, release }: UnitBuild,
    { path = "" }: OpenFile,
    isWhole = release !== undefined,
  ): readonly ObjectInCluster[] =>
    documentCache.listSummaries(file.parts).flatMap(({ key }, index) => {
      const object = rendering.objects[index];
      const isEvidence = isWhole || hasFieldSetInFile(object, path);
      return isEvidence ? { live: live.answer(file.target, key), value: object?.value ?? null } : [];
    });

  /**
   * Derives the units that apply the file, using the live objects to narrow them down. The live objects show whether an
   * overlay that is included by another overlay is also applied by itself. They also rule out the candidate
   * overlays that this cluster does not run.
   */
  const deriveOwnUnits = memoize((file: OpenFile) =>
    graph.derived<readonly FileUnit[]>(() => {
      const ownUnits = listRenderedUnits(file).filter(isOwnUnit);
      const outerUnits = ownUnits.filter(({ isAppliedAlone }) => isAppliedAlone === undefined);
      const innerUnits = ownUnits.filter(
        ({ build, isAppliedAlone }) => build && isAppliedAlone?.(listObjectsInCluster(build, file)),
      );
      const units = innerUnits.length === 0 ? outerUnits : toCandidates([...innerUnits, ...outerUnits]);
      const candidateBuilds = listBuilds(units, "candidate");
      // A base's kustomization may set no field. All objects of its overlays are evidence then.
      const setsNoField = candidateBuilds.every((build) => listObjectsInCluster(build, file).length === 0);
      const candidates = candidateBuilds.map((build) => ({
        build,
        deployer: build.deployer,
        objects: setsNoField ? listObjectsInCluster(build, file, true) : listObjectsInCluster(build, file),
        isOtherCluster: placements.findOtherCluster(build.file) !== undefined,
      }));
      const remaining = selectOverlaysOfCluster(candidates);
      const [first, second] = remaining;
      if (first === undefined) return units;
      // The cluster cannot rule out an overlay that was not rendered.
      const unrenderedUnits = units.flatMap(({ unit, failed }): FileUnit | readonly never[] =>
        failed ? { relation: "candidate", unit, failed } : [],
      );
      if (second === undefined)
        return [{ relation: "applies", unit: first.build.unit, build: first.build }, ...unrenderedUnits];
      return units.flatMap((unit): FileUnit | readonly never[] => {
        const own = remaining.find(({ build }) => build === unit.build);
        if (own === undefined) return unit.build === undefined ? unit : [];
        const isRival = remaining.some((other) => other !== own && compareWithCompetitor(own, other) !== "apart");
        return { ...unit, isRival };
      });
    }, areIdenticalUnits),
  );

  /** Leaves out the units whose objects this cluster has from another one, unless that leaves none. */
  function dropOutrivaled(units: readonly FileUnit[]): readonly FileUnit[] {
    const kept = units.filter(
      ({ build }) => !build || placements.findOtherCluster(build.file)?.evidence !== "competitor",
    );
    return kept.length === 0 ? units : kept;
  }

  function listUnits(file: OpenFile): readonly FileUnit[] {
    const renderedUnits = listRenderedUnits(file);
    const units = [
      ...(renderedUnits.some(isOwnUnit) ? deriveOwnUnits(file).get() : []),
      ...dropOutrivaled(renderedUnits.filter(isConfigured)),
    ];
    for (const unit of declaredUnitsByUri.get(file.uri) ?? [])
      if (!units.some((other) => other.unit.id === unit.id)) units.push({ relation: "declares", unit });
    const unit = unindexedUnit.get();
    return unit === undefined ? units : [...units, { relation: "unindexed", unit }];
  }

  async function refresh(): Promise<boolean> {
    if (renderings === undefined) return false;
    unindexedUnit.set(renderings.findUnindexedUnits()[0]);
    for (const { uri, path = "", text, role } of listOpenSourceFiles()) {
      const units = role.kind === "savedLive" ? [] : await renderings.findUnitsDeclaredIn(path, text);
      if (units.length === 0) declaredUnitsByUri.delete(uri);
      else declaredUnitsByUri.set(uri, units);
    }
    const initiallyUnfinishedFiles = new Set(listOpenSourceFiles().filter(mayBeHalfTyped));
    openTextsByPath = undefined;
    const inputPaths = openFiles.listAll().flatMap((file) => (isUnitInput(file) && file.path) || []);
    const lookupsByPath = await renderings.findUnitsByFile(getOpenTexts(), inputPaths);
    const openSources = listOpenSourceFiles();
    const configuredUnits = await renderings.findUnitsConfiguredBy(getOpenTexts());
    const manifestPaths = openSources.flatMap(({ role, path = "" }) =>
      role.kind === "manifest" && !inputPaths.includes(path) ? path : [],
    );
    const enclosingUnits = await renderings.findEnclosingUnits(getOpenTexts(), manifestPaths, maxObjectsForVerdict);
    const previouslyOpenFiles = new Set(openFiles.listAll());
    const currentBuildsByUri = new Map<string, Pick<UnitBuild, "rendering" | "file">>();
    const openBuild: BuildOpener = (renderedUnit, partOfPath) => {
      const { release, unit } = renderedUnit;
      const uri =
        partOfPath === undefined ? `${buildUriPrefix}${unit.id}` : `${partialBuildUriPrefix}${unit.id}#${partOfPath}`;
      // The user may have typed while the unit was rendered.
      const rendering =
        currentBuildsByUri.get(uri)?.rendering ??
        openSources.reduce(
          (edited, { path = "", text }) => applyEditToRendering(edited, path, text),
          renderedUnit.rendering,
        );
      const file = currentBuildsByUri.get(uri)?.file ?? buildFiles.open(uri, { ...renderedUnit, rendering });
      currentBuildsByUri.set(uri, { rendering, file });
      const configPath = release?.remote && release.rules?.file;
      const isConfigShown = configuredUnits
        .get(configPath ?? "")
        ?.some((configuredUnit) => configuredUnit.unit.id === unit.id);
      return {
        ...renderedUnit,
        rendering,
        file,
        findOpenFileUri,
        unopenedProjectConfigPath: isConfigShown ? undefined : configPath,
      };
    };
    const unfinishedFiles = openSources.filter((file) => initiallyUnfinishedFiles.has(file) || mayBeHalfTyped(file));
    const keptBuildFiles = new Set<OpenFile>();
    /**
     * Keeps the previous units if a half-typed line breaks rendering, so that findings don't vanish while the user
     * types.
     */
    const keepWhileTyping = (
      previousUnits: readonly FileUnit[],
      nextUnits: readonly FileUnit[],
    ): readonly FileUnit[] => {
      const previousBuilds = listBuilds(previousUnits);
      const isBeingEdited = ({ rendering, file }: UnitBuild): boolean =>
        unfinishedFiles.some(({ path = "" }) => rendering.files.has(path)) && openFiles.get(file.uri) === file;
      if (listBuilds(nextUnits).length >= previousBuilds.length || !previousBuilds.some(isBeingEdited))
        return nextUnits;
      for (const { file } of previousBuilds) keptBuildFiles.add(file);
      return previousUnits;
    };
    for (const file of openSources) {
      const { path = "" } = file;
      const previousUnits = listRenderedUnits(file);
      const lookup = lookupsByPath.get(path);
      const units = [
        ...(lookup === undefined
          ? []
          : keepWhileTyping(previousUnits.filter(isOwnUnit), toOwnUnits(lookup, path, openBuild))),
        ...keepWhileTyping(
          previousUnits.filter(isConfigured),
          toConfiguredUnits(configuredUnits.get(path) ?? [], path, openBuild),
        ),
        ...keepWhileTyping(previousUnits.filter(isEnclosing), toEnclosingUnits(enclosingUnits.get(path), openBuild)),
      ];
      if (units.length === 0) renderedUnitsByPath.delete(path);
      else renderedUnitsByPath.set(path, units);
      if (lookup === undefined) overlayPathsByPath.delete(path);
      else overlayPathsByPath.set(path, lookup.folders);
    }
    staleBuildFiles = keptBuildFiles;
    for (const file of openFiles.listAll()) {
      if (
        !isBuildFile(file) ||
        currentBuildsByUri.has(file.uri) ||
        staleBuildFiles.has(file) ||
        temporaryBuilds.has(file)
      )
        continue;
      buildFiles.remove(file);
      appliers.removeApplierVote(file);
    }
    return openFiles.listAll().some((file) => isBuildFile(file) && !previouslyOpenFiles.has(file));
  }

  return {
    findOpenFileUri,
    listUnits,
    getBuild: (file) => listBuilds(listUnits(file), "applies")[0],
    getEnclosingUnit: (file) => listRenderedUnits(file).find(isEnclosing),
    listOverlayPaths: (file) => overlayPathsByPath.get(file.path ?? "") ?? noPaths,
    listAllBuilds,
    isBuildSource: (file) => listRenderedUnits(file).some((unit) => isOwnUnit(unit) || unit.build !== undefined),
    listSourceFiles,
    refresh,
    openPrerenderedBuild(completeUnit, isWanted) {
      const filteredUnit = keepObjects(completeUnit, isWanted);
      const file = buildFiles.open(`${buildUriPrefix}${completeUnit.unit.id}`, filteredUnit);
      prerenderedBuild = { complete: completeUnit, build: { ...filteredUnit, file, findOpenFileUri } };
      return file;
    },
    reopenPrerenderedBuild(completeUnit, isWanted) {
      if (prerenderedBuild === undefined) return;
      const { rendering } = keepObjects(completeUnit, isWanted);
      const text = serializeRendering(rendering);
      prerenderedBuild.build.file.reopen(text);
      showRendering(prerenderedBuild.build.file, rendering, text);
    },
    async withTemporaryBuild(rendered, sourceFile, use) {
      // Open it as a partial build, so that its objects are not reported as duplicates of the unit's real build.
      const file = buildFiles.open(
        `${partialBuildUriPrefix}${rendered.unit.id}#temporary-${++temporaryBuildCount}`,
        rendered,
      );
      const build = { ...rendered, file, findOpenFileUri };
      temporaryBuilds.set(file, { build, sourceFiles: sourceFile === undefined ? [] : [sourceFile] });
      try {
        return await use(build);
      } finally {
        temporaryBuilds.delete(file);
        buildFiles.remove(file);
        appliers.removeApplierVote(file);
      }
    },
    findBuild,
    listDocumentsByPriority(file) {
      const openOverlayInputs = listSourceFiles(file).filter(({ role }) => role.kind === "overlayInput");
      const build = openOverlayInputs.flatMap(listAllBuilds).find((candidate) => candidate.file === file);
      if (build === undefined) return file.parts;
      const { objects } = build.rendering;
      const isFromOpenInput = (index: number): boolean =>
        openOverlayInputs.some(({ path = "" }) => hasFieldSetInFile(objects[index], path));
      const priorityDocuments = new Set(file.parts.filter((_, index) => isFromOpenInput(index)));
      return [...priorityDocuments, ...file.parts.filter((document) => !priorityDocuments.has(document))];
    },
    onEdit(file) {
      openTextsByPath = undefined;
      for (const { rendering: oldRendering, file: buildFile } of listAllBuilds(file)) {
        const rendering = applyEditToRendering(oldRendering, file.path ?? "", file.text);
        showRendering(buildFile, rendering);
        const withRendering = (unit: FileUnit): FileUnit =>
          unit.build?.file === buildFile ? { ...unit, build: { ...unit.build, rendering } } : unit;
        for (const sourceFile of listSourceFiles(buildFile))
          renderedUnitsByPath.set(sourceFile.path ?? "", listRenderedUnits(sourceFile).map(withRendering));
      }
    },
    async appliedBy(file, deployer) {
      const unit = await renderAvailableParts(file, deployer);
      return typeof unit === "object" && !isRenderingComplete(unit) ? undefined : unit;
    },
    renderAvailableParts,
    async renderListing({ role }) {
      if (role.kind !== "manifest" || role.listedBy === undefined) return undefined;
      const lookup =
        renderings === undefined
          ? await sources.options.renderKustomization?.(role.listedBy)
          : (await renderings.findUnitsByFile(getOpenTexts(), [role.listedBy])).get(role.listedBy);
      return lookup === undefined || "problem" in lookup || lookup.rendering.refusal !== undefined ? undefined : lookup;
    },
    isStaleBuildKeptWhileTyping: (buildFile) => staleBuildFiles.has(buildFile),
    isPartial: ({ uri }) => uri.startsWith(partialBuildUriPrefix),
  };
}

const isConfigured = ({ relation }: FileUnit): boolean => relation === "configures";
const isEnclosing = ({ relation }: FileUnit): boolean => relation === "encloses";

const noPaths: readonly string[] = [];

/**
 * Whether a rendering has all objects that its deployer applies, apart from omissions that are limited to known kinds.
 */
function isRenderingComplete({ rendering: { leftOut = [] } }: RenderedUnit): boolean {
  return leftOut.every(({ kinds }) => kinds !== undefined);
}

/**
 * Whether a file may be half typed: it has unsaved changes, and either an edited document doesn't parse or it is a
 * template, which is never valid YAML.
 */
function mayBeHalfTyped(file: OpenFile): boolean {
  const isBroken = ({ isEdited, text }: YamlDocument): boolean =>
    isEdited && parseDocumentTrees(text).error !== undefined;
  return (file.role.kind === "template" || file.parts.some(isBroken)) && !file.isSaved;
}

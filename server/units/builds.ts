/**
 * Tracks the rendered output of apply units. Each build is a hidden open file that holds the rendered text, so the rules see what
 * is really applied. `sourceLocations.ts` maps its findings back to the source files.
 */

import { equalValues } from "../../shared/fieldpath/compare.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { parseDocumentTrees, splitDocuments } from "../../shared/manifest/documents.ts";
import { parseDirectiveComments } from "../../shared/manifest/parseDocument.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import type { LiveLookupResult } from "../../shared/ownership/snapshot.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import type { RenderedInnerUnit, RenderedUnit } from "../catalog/renderings.ts";
import { hasSameElements, type IncrementalGraph, isSameJson } from "../common/graph.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { OpenFile, YamlDocument } from "../documents/openFile.ts";
import type { FileApplyContext, OpenFiles } from "../documents/openFiles.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { SessionOptions } from "../model/session.ts";
import { hasFieldSetInFile, type RenderedObject, type Rendering } from "../render/model.ts";
import { applyEditToRendering } from "../render/typing.ts";
import { chooseOverlayByCluster } from "./chooseOverlay.ts";
import { collectRenderFacts } from "./renderFacts.ts";

export interface UnitBuilds {
  /**
   * Opens a build for a unit that the caller has already rendered. The build has only the objects that `isWanted` accepts, but `appliedBy`
   * still returns all of them.
   */
  openPrerenderedBuild(rendered: RenderedUnit, isWanted: (object: RenderedObject) => boolean): OpenFile;
  getPrerenderedBuild(file: OpenFile): UnitBuild | undefined;
  /** The units that a file declares, whether they are rendered or not. */
  listDeclaredUnits(file: OpenFile): readonly ApplyUnit[];
  /** The unit that stands for a path that the repository index left out. Any file may then belong to an unknown unit. */
  getUnindexedUnit(): ApplyUnit | undefined;
  /** Renders the changed units of the open files. Returns whether new builds were added. */
  refresh(): Promise<boolean>;
  /** Patches a file's new text into its last build. */
  onEdit(file: OpenFile): void;
  /** Whether the file is a source of a unit, even one that fails to render. */
  isBuildSource(file: OpenFile): boolean;
  /** The build that a file belongs to; undefined if it is applied directly or its unit is unknown. */
  getBuild(file: OpenFile): UnitBuild | undefined;
  /** The folders of the kustomizations that may include the file. */
  listFolders(file: OpenFile): RenderedUnit["folders"];
  /** Why the file's build is unavailable. */
  getProblem(file: OpenFile): string | undefined;
  /** The open source files of a build; empty for an ordinary file. */
  listSourceFiles(buildFile: OpenFile): readonly OpenFile[];
  /** The file's build under each candidate overlay, if the overlay is ambiguous. */
  listCandidateBuilds(file: OpenFile): readonly UnitBuild[];
  /** The file's builds under the overlays that others include, whether or not the cluster shows that they are applied alone. */
  listInnerBuilds(file: OpenFile): readonly UnitBuild[];
  /** Lists the builds whose fields are set by Flux or Argo CD objects in this file. */
  listBuildsConfiguredBy(file: OpenFile): readonly UnitBuild[];
  /** The units that the file configures and that have no build because all or a part of them could not be rendered. */
  listUnrenderedUnits(file: OpenFile): readonly RenderedUnit[];
  /** Like `OpenFileUnitQueries.appliedBy`, using the editor's texts. Returns `unfinished` while a line is half typed. */
  appliedBy(file: OpenFile, deployer: DeployerObject | undefined): Promise<RenderedUnit | "unfinished" | undefined>;
  /** Whether this outdated build is kept because a half-typed line breaks rendering. No edit, command or dry run may be based on it. */
  isStaleBuildKeptWhileTyping(buildFile: OpenFile): boolean;
  /** Whether a build holds only part of its unit. Such a build is not analyzed together with other files. */
  isPartial(buildFile: OpenFile): boolean;
  /** Returns documents in priority order: in a long build, those from open source files come first. */
  listDocumentsByPriority(file: OpenFile): readonly YamlDocument[];
}

export interface UnitBuild extends RenderedUnit {
  /** The hidden file that holds the rendered text. */
  readonly file: OpenFile;
  /** Returns the URI of the open file at a path. */
  readonly findOpenFileUri: (path: string) => string | undefined;
  /**
   * The path of the `.field-ownership.yaml` that sets the chart's version, if the editor does not show that file's findings. They are then
   * shown in the values files.
   */
  readonly unopenedProjectConfigPath?: string | undefined;
}

type InnerBuild = UnitBuild & Pick<RenderedInnerUnit, "isAppliedAlone">;
type CachedBuild = ({ readonly build: UnitBuild } | UnresolvedBuild) & { readonly innerBuilds?: readonly InnerBuild[] };

interface UnresolvedBuild {
  readonly problem?: string;
  readonly folders?: RenderedUnit["folders"];
  /** The file as rendered by each candidate overlay, without the overlays' other objects. */
  readonly candidates?: readonly UnitBuild[];
}

export interface UnitBuildsOptions {
  readonly renderings: SessionOptions["renderings"];
  /** Called when a build is added or changes. */
  readonly onBuildUpdated: (file: OpenFile) => void;
  /** Called when a build is removed. */
  readonly onBuildRemoved: (file: OpenFile) => void;
  /** Returns the cached live state of a file's objects. */
  readonly getLiveAnswers: (file: OpenFile) => readonly LiveLookupResult[];
  /** Whether the file's deployer targets a cluster other than the one that the file is compared with. */
  readonly deploysToOtherCluster: (file: OpenFile) => boolean;
}

export function createBuilds(
  graph: IncrementalGraph,
  openFiles: OpenFiles,
  { renderings, onBuildUpdated, onBuildRemoved, getLiveAnswers, deploysToOtherCluster }: UnitBuildsOptions,
): UnitBuilds {
  /** Build state, keyed by the open file's path. */
  const cachedBuilds = graph.createInputTable<CachedBuild>(isSameCachedBuild);
  const isUnitInput = ({ uri, role, path }: OpenFile): boolean =>
    path !== undefined && !uri.startsWith(buildUriPrefix) && renderings?.isUnitInput(path, role.kind) === true;
  const getCachedBuild = (file: OpenFile): CachedBuild => {
    // Read the table first to register the dependency: chart membership is not tracked in the graph.
    const cachedBuild = cachedBuilds.get(file.path ?? "");
    return cachedBuild !== undefined && isUnitInput(file) ? cachedBuild : {};
  };

  const configuredBuilds = graph.createInputTable<readonly UnitBuild[]>(areSameBuilds);
  const listConfiguredBuilds = ({ uri, path = "" }: OpenFile): readonly UnitBuild[] =>
    uri.startsWith(buildUriPrefix) ? [] : (configuredBuilds.get(path) ?? []);

  const declaredUnitsByUri = graph.createInputTable<readonly ApplyUnit[]>(isSameJson);
  const listDeclaredUnits = ({ uri }: OpenFile): readonly ApplyUnit[] => declaredUnitsByUri.get(uri) ?? noUnits;
  const unrenderedUnitsByUri = graph.createInputTable<readonly RenderedUnit[]>((before, after) =>
    isSameJson(before.map(summarizeRenderFailure), after.map(summarizeRenderFailure)),
  );
  const unindexedUnit = graph.input<ApplyUnit | undefined>(undefined, isSameJson);
  let prerenderedBuild: { readonly build: UnitBuild; readonly complete: RenderedUnit } | undefined;

  const listAllBuilds = (file: OpenFile): readonly UnitBuild[] => [
    ...listBuilds(getCachedBuild(file)),
    ...listInnerBuilds(file),
    ...listConfiguredBuilds(file),
  ];
  const listInnerBuilds = (file: OpenFile): readonly InnerBuild[] => getCachedBuild(file).innerBuilds ?? noUnits;
  const deriveAppliedInnerBuilds = memoize((file: OpenFile) =>
    graph.derived<readonly UnitBuild[]>(
      () =>
        listInnerBuilds(file).filter(({ file: buildFile, rendering, isAppliedAlone }) =>
          isAppliedAlone(getLiveAnswers(buildFile).map((live, index) => ({ live, value: rendering.objects[index]?.value ?? null }))),
        ),
      hasSameElements,
    ),
  );
  /** Like `getCachedBuild`, with the included overlays that are applied alone as further candidates. */
  function resolveBuild(file: OpenFile): CachedBuild {
    const cachedBuild = getCachedBuild(file);
    const innerBuilds = deriveAppliedInnerBuilds(file).get();
    if (innerBuilds.length === 0) return cachedBuild;
    const candidates = [...innerBuilds, ...listBuilds(cachedBuild)];
    return { problem: `it is part of ${candidates.map(({ name }) => name).join(", ")}`, candidates };
  }
  /** The texts of the open source files, cached until a file changes in the editor or on disk. */
  let openTextsByPath: ReadonlyMap<string, string> | undefined;
  let staleBuildFiles: ReadonlySet<OpenFile> = new Set();
  const deriveChosenOverlay = memoize((file: OpenFile) =>
    graph.derived(() => {
      const cachedBuild = resolveBuild(file);
      const candidates = "build" in cachedBuild ? [] : (cachedBuild.candidates ?? []);
      return chooseOverlayByCluster(
        candidates.map((candidate) => ({
          deployer: candidate.deployer,
          live: getLiveAnswers(candidate.file),
          isOtherCluster: deploysToOtherCluster(candidate.file),
        })),
      );
    }),
  );
  function getBuild(file: OpenFile): UnitBuild | undefined {
    const cachedBuild = resolveBuild(file);
    return "build" in cachedBuild ? cachedBuild.build : cachedBuild.candidates?.[deriveChosenOverlay(file).get() ?? -1];
  }

  /** The deployer, unit, namespace and rules with which each build is applied. */
  const applyContextByUri = graph.createInputTable<FileApplyContext>(
    (before, after) =>
      before.namespace === after.namespace &&
      before.rendered === after.rendered &&
      isSameJson([before.renderFacts, before.rules], [after.renderFacts, after.rules]) &&
      before.unit?.id === after.unit?.id &&
      isSameDeployer(before.deployer, after.deployer),
  );

  function openBuildFile(uri: string, { path, deployer, release, rendering, unit }: RenderedUnit): OpenFile {
    const text = serializeRendering(rendering);
    const existingFile = openFiles.get(uri);
    const renderMode = deployer === undefined || rendering.mayBeIncomplete ? "alone" : "as deployed";
    applyContextByUri.set(uri, {
      deployer,
      unit,
      namespace: unit.declaration && release?.namespace,
      rules: release?.rules,
      renderFacts: collectRenderFacts(rendering, release),
      rendered: renderMode,
    });
    const file = existingFile ?? openFiles.add({ uri, path, text, version: 1 }, { kind: "manifest" }, () => applyContextByUri.get(uri));
    if (file.text !== text) file.updateText(text, file.version + 1);
    else if (existingFile !== undefined) return file;
    onBuildUpdated(file);
    return file;
  }

  const findOpenFileUri = (path: string): string | undefined => listOpenSourceFiles().find((file) => file.path === path)?.uri;

  /** The open files, excluding rendered output. */
  const listOpenSourceFiles = (): readonly OpenFile[] =>
    openFiles.listAll().filter(({ uri, path }) => path !== undefined && !uri.startsWith(buildUriPrefix));

  const listSourceFiles = (buildFile: OpenFile): readonly OpenFile[] => {
    if (!buildFile.uri.startsWith(buildUriPrefix)) return [];
    return openFiles.listAll().filter((file) => listAllBuilds(file).some((build) => build.file === buildFile));
  };

  return {
    listSourceFiles,
    listDeclaredUnits,
    getUnindexedUnit: () => unindexedUnit.get(),
    listUnrenderedUnits: ({ uri }) => unrenderedUnitsByUri.get(uri) ?? noUnits,
    openPrerenderedBuild(completeUnit, isWanted) {
      const filteredUnit = {
        ...completeUnit,
        rendering: { ...completeUnit.rendering, objects: completeUnit.rendering.objects.filter(isWanted) },
      };
      const file = openBuildFile(`${buildUriPrefix}${completeUnit.unit.id}`, filteredUnit);
      prerenderedBuild = { complete: completeUnit, build: { ...filteredUnit, file, findOpenFileUri } };
      return file;
    },
    getPrerenderedBuild: (file) => (prerenderedBuild?.build.file === file ? prerenderedBuild.build : undefined),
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
        const text = serializeRendering(rendering);
        if (buildFile.text !== text) buildFile.updateText(text, buildFile.version + 1);
        const withRendering = <Kept extends UnitBuild>(build: Kept): Kept => (build.file === buildFile ? { ...build, rendering } : build);
        for (const sourceFile of listSourceFiles(buildFile)) {
          const cachedBuild = getCachedBuild(sourceFile);
          const updatedBuild =
            "build" in cachedBuild
              ? { build: withRendering(cachedBuild.build) }
              : { ...cachedBuild, ...(cachedBuild.candidates && { candidates: cachedBuild.candidates.map(withRendering) }) };
          cachedBuilds.set(sourceFile.path ?? "", { ...updatedBuild, innerBuilds: listInnerBuilds(sourceFile).map(withRendering) });
          configuredBuilds.set(sourceFile.path ?? "", listConfiguredBuilds(sourceFile).map(withRendering));
        }
      }
    },
    isBuildSource: (file) => listAllBuilds(file).length > 0 || "problem" in getCachedBuild(file),
    async refresh() {
      if (renderings === undefined) return false;
      unindexedUnit.set(renderings.findUnindexedUnits?.()[0]);
      for (const { uri, path = "", text, role } of listOpenSourceFiles()) {
        const units = role.kind === "savedLive" ? [] : ((await renderings.findUnitsDeclaredIn?.(path, text)) ?? []);
        if (units.length === 0) declaredUnitsByUri.delete(uri);
        else declaredUnitsByUri.set(uri, units);
      }
      const initiallyUnfinishedFiles = new Set(listOpenSourceFiles().filter(mayBeHalfTyped));
      const renderedUnitsByPath = await renderings.findUnitsByFile(collectTextsByPath(openFiles.listAll().filter(isUnitInput)));
      const openSources = listOpenSourceFiles();
      const configuredUnits = await renderings.findUnitsConfiguredBy?.(collectTextsByPath(openSources));
      const previouslyOpenFiles = new Set(openFiles.listAll());
      const currentBuildsByUri = new Map<string, Pick<UnitBuild, "rendering" | "file">>();
      const openBuild = (renderedUnit: RenderedUnit, uri: string): UnitBuild => {
        const rendering = currentBuildsByUri.get(uri)?.rendering ?? applyPendingEdits(renderedUnit.rendering, openSources);
        const file = currentBuildsByUri.get(uri)?.file ?? openBuildFile(uri, { ...renderedUnit, rendering });
        currentBuildsByUri.set(uri, { rendering, file });
        const { release, unit } = renderedUnit;
        const configPath = release?.remote && release.rules?.file;
        const isConfigShown = configuredUnits?.get(configPath ?? "")?.some((configuredUnit) => configuredUnit.unit.id === unit.id);
        return { ...renderedUnit, rendering, file, findOpenFileUri, unopenedProjectConfigPath: isConfigShown ? undefined : configPath };
      };
      const unfinishedFiles = openSources.filter((file) => initiallyUnfinishedFiles.has(file) || mayBeHalfTyped(file));
      const keptBuildFiles = new Set<OpenFile>();
      /**
       * Keeps the previous builds if a half-typed line breaks rendering, so that findings don't vanish while the user types. Returns
       * whether it kept them.
       */
      const tryKeepPreviousBuilds = (previousBuilds: readonly UnitBuild[], nextBuilds: readonly UnitBuild[]): boolean => {
        const readsUnfinishedFile = ({ rendering }: UnitBuild): boolean =>
          unfinishedFiles.some(({ path = "" }) => rendering.files.has(path));
        const buildsBeingEdited = previousBuilds.filter(
          (build) => readsUnfinishedFile(build) && openFiles.get(build.file.uri) === build.file,
        );
        if (nextBuilds.length >= previousBuilds.length || buildsBeingEdited.length === 0) return false;
        for (const { file } of previousBuilds) keptBuildFiles.add(file);
        return true;
      };
      for (const file of openSources) {
        const { path = "" } = file;
        const openPartialBuild = (renderedUnit: RenderedUnit): UnitBuild =>
          openBuild(renderedUnit, `${partialBuildUriPrefix}${renderedUnit.unit.id}#${path}`);
        const renderResult = renderedUnitsByPath?.get(path);
        const nextBuild: CachedBuild | undefined =
          renderResult && "problem" in renderResult
            ? {
                ...renderResult,
                candidates: (renderResult.candidates ?? []).map((candidate) =>
                  openPartialBuild(candidate.release === undefined ? keepObjectsSetInFile(candidate, path) : candidate),
                ),
              }
            : renderResult && { build: openBuild(renderResult, `${buildUriPrefix}${renderResult.unit.id}`) };
        const innerBuilds = (renderResult?.innerUnits ?? []).map((innerUnit) => ({
          ...openPartialBuild(keepObjectsSetInFile(innerUnit, path)),
          isAppliedAlone: innerUnit.isAppliedAlone,
        }));
        if (nextBuild === undefined) cachedBuilds.delete(path);
        else if (
          !tryKeepPreviousBuilds(
            [...listBuilds(getCachedBuild(file)), ...listInnerBuilds(file)],
            [...listBuilds(nextBuild), ...innerBuilds],
          )
        )
          cachedBuilds.set(path, { ...nextBuild, innerBuilds });
        const unitsConfiguredByFile = configuredUnits?.get(path) ?? [];
        const partialBuilds = unitsConfiguredByFile.filter(needsBuild).map(openPartialBuild);
        if (tryKeepPreviousBuilds(listConfiguredBuilds(file), partialBuilds)) continue;
        const unrenderedUnits = unitsConfiguredByFile.filter(
          (renderedUnit) => !needsBuild(renderedUnit) && (renderedUnit.rendering.refusal ?? renderedUnit.rendering.leftOut) !== undefined,
        );
        if (unrenderedUnits.length === 0) unrenderedUnitsByUri.delete(file.uri);
        else unrenderedUnitsByUri.set(file.uri, unrenderedUnits);
        if (partialBuilds.length === 0) configuredBuilds.delete(path);
        else configuredBuilds.set(path, partialBuilds);
      }
      staleBuildFiles = keptBuildFiles;
      openTextsByPath = undefined;
      for (const file of openFiles.listAll()) {
        if (!file.uri.startsWith(buildUriPrefix) || currentBuildsByUri.has(file.uri) || staleBuildFiles.has(file)) continue;
        openFiles.remove(file.uri);
        applyContextByUri.delete(file.uri);
        onBuildRemoved(file);
      }
      return openFiles.listAll().some((file) => file.uri.startsWith(buildUriPrefix) && !previouslyOpenFiles.has(file));
    },
    getBuild,
    listBuildsConfiguredBy: listConfiguredBuilds,
    async appliedBy(file, deployer) {
      if (prerenderedBuild !== undefined) return isRenderingComplete(prerenderedBuild.complete) ? prerenderedBuild.complete : undefined;
      const chartBuild = listSourceFiles(file)
        .flatMap(listAllBuilds)
        .find((build) => build.file === file && build.release !== undefined);
      if (chartBuild !== undefined) return isRenderingComplete(chartBuild) ? chartBuild : undefined;
      if (deployer === undefined) return undefined;
      openTextsByPath ??= collectTextsByPath(listOpenSourceFiles());
      return (
        (await renderings?.appliedBy?.(deployer, openTextsByPath)) ??
        (listOpenSourceFiles().some(mayBeHalfTyped) ? "unfinished" : undefined)
      );
    },
    isStaleBuildKeptWhileTyping: (buildFile) => staleBuildFiles.has(buildFile),
    isPartial: ({ uri }) => uri.startsWith(partialBuildUriPrefix),
    listInnerBuilds,
    listCandidateBuilds(file) {
      const cachedBuild = resolveBuild(file);
      return "build" in cachedBuild || getBuild(file) !== undefined ? [] : (cachedBuild.candidates ?? []);
    },
    listFolders(file) {
      const cachedBuild = getCachedBuild(file);
      return ("build" in cachedBuild ? cachedBuild.build.folders : cachedBuild.folders) ?? [];
    },
    getProblem(file) {
      const cachedBuild = resolveBuild(file);
      return "problem" in cachedBuild && getBuild(file) === undefined ? cachedBuild.problem : undefined;
    },
  };
}

const noUnits: readonly never[] = [];

function summarizeRenderFailure({ unit, rendering, omittedObjectCount }: RenderedUnit): unknown {
  return [unit.id, rendering.refusal, rendering.leftOut, omittedObjectCount];
}

/** A chart without objects needs a build too: its upgrade deletes the objects of the last release. */
function needsBuild({ rendering, release }: RenderedUnit): boolean {
  return rendering.refusal === undefined && (rendering.objects.length > 0 || release !== undefined);
}

/** Whether a rendering has all objects that its deployer applies, apart from omissions that are limited to known kinds. */
function isRenderingComplete({ rendering: { leftOut = [], mayBeIncomplete } }: RenderedUnit): boolean {
  return leftOut.every(({ kinds }) => kinds !== undefined) && mayBeIncomplete !== true;
}

function listBuilds(cachedBuild: CachedBuild): readonly UnitBuild[] {
  return "build" in cachedBuild ? [cachedBuild.build] : (cachedBuild.candidates ?? []);
}

/**
 * Whether a file may be half typed: it has unsaved changes, and either an edited document doesn't parse or it is a template, which is never
 * valid YAML.
 */
function mayBeHalfTyped(file: OpenFile): boolean {
  const isBroken = ({ isEdited, text }: YamlDocument): boolean => isEdited && parseDocumentTrees(text).error !== undefined;
  return (file.role.kind === "template" || file.parts.some(isBroken)) && !file.isSaved;
}

function isSameDeployer(before: DeployerObject | undefined, after: DeployerObject | undefined): boolean {
  if (before === undefined || after === undefined) return before === after;
  return before.file === after.file && before.sameName.size === after.sameName.size && equalValues(before.value, after.value);
}

function collectTextsByPath(files: readonly OpenFile[]): ReadonlyMap<string, string> {
  return new Map(files.map(({ path = "", text }) => [path, text]));
}

/** Restricts a unit to the objects that a file declares or contributes to. */
function keepObjectsSetInFile(renderedUnit: RenderedUnit, file: string): RenderedUnit {
  return {
    ...renderedUnit,
    rendering: { ...renderedUnit.rendering, objects: renderedUnit.rendering.objects.filter((object) => hasFieldSetInFile(object, file)) },
  };
}

/** Applies the edits made while rendering was in progress. */
function applyPendingEdits(rendering: Rendering, files: readonly OpenFile[]): Rendering {
  return files.reduce((updatedRendering, { path = "", text }) => applyEditToRendering(updatedRendering, path, text), rendering);
}

/** Serializes a rendering. Text is cached per object, since a keystroke leaves most objects unchanged. */
function serializeRendering(rendering: Rendering): string {
  return rendering.objects
    .map((object) => {
      const text = serializedTextByObject.get(object) ?? `${recoverDirectiveComments(object, rendering)}${printJson(object.value)}\n`;
      serializedTextByObject.set(object, text);
      return text;
    })
    .join("---\n");
}
const serializedTextByObject = new WeakMap<RenderedObject, string>();

/** Recovers an object's directive comments from its source file, since kustomize drops comments. */
function recoverDirectiveComments({ sources }: RenderedObject, { files }: Rendering): string {
  const source = sources.get("");
  const text = source && files.get(source.file);
  if (source === undefined || text === undefined) return "";
  const document = splitDocuments(text).findLast(({ start }) => start <= source.value.start);
  const { manager, applyWith } = { ...parseDirectiveComments(text), ...parseDirectiveComments(document?.text ?? "") };
  return [
    ...(manager === undefined ? [] : [`# field-manager: ${manager}\n`]),
    ...(applyWith === undefined ? [] : [`# apply-with: ${applyWith}\n`]),
  ].join("");
}

/** Extends an analysis so that a file's dependencies include its builds, and the live state of their charts' CRDs. */
export function extendAnalysisWithBuilds(
  graph: IncrementalGraph,
  analysis: FileAnalyzer,
  builds: UnitBuilds,
  listCrdStates: (build: UnitBuild) => readonly string[],
): FileAnalyzer {
  const deriveDependencies = memoize((file: OpenFile) =>
    graph.derived<readonly unknown[]>(() => {
      const fileBuilds = [builds.getBuild(file) ?? builds.listCandidateBuilds(file), builds.listBuildsConfiguredBy(file)].flat();
      return [
        analysis.dependencies(file),
        builds.getProblem(file),
        builds.getUnindexedUnit(),
        builds.listDeclaredUnits(file),
        builds.listUnrenderedUnits(file),
        ...fileBuilds.flatMap((build) => [build.rendering, build.unopenedProjectConfigPath, analysis.dependencies(build.file)]),
        ...fileBuilds.flatMap(listCrdStates),
      ];
    }, hasSameElements),
  );
  return {
    ...analysis,
    dependencies: (file) => deriveDependencies(file).get(),
    async bringUpToDate(file) {
      await analysis.bringUpToDate(file);
      for (const build of [builds.getBuild(file) ?? builds.listCandidateBuilds(file), builds.listBuildsConfiguredBy(file)].flat())
        await analysis.bringUpToDate(build.file);
    },
  };
}

function isSameCachedBuild(before: CachedBuild, after: CachedBuild): boolean {
  if (!areSameBuilds(before.innerBuilds ?? [], after.innerBuilds ?? [])) return false;
  if ("build" in before && "build" in after) return isSameBuild(before.build, after.build);
  if ("build" in before || "build" in after) return false;
  return (
    areSameBuilds(before.candidates ?? [], after.candidates ?? []) &&
    isSameJson([before.problem, before.folders], [after.problem, after.folders])
  );
}

function areSameBuilds(before: readonly UnitBuild[], after: readonly UnitBuild[]): boolean {
  return before.length === after.length && before.every((build, index) => after[index] !== undefined && isSameBuild(build, after[index]));
}

/** Whether two builds have the same source texts and options. */
function isSameBuild(before: UnitBuild, after: UnitBuild): boolean {
  const [oldFiles, newFiles] = [before.rendering.files, after.rendering.files];
  if (
    before.rendering.hasPendingEdits !== after.rendering.hasPendingEdits ||
    before.unopenedProjectConfigPath !== after.unopenedProjectConfigPath
  )
    return false;
  // Compare the output too, since the same files render differently for another cluster or chart version.
  if (
    serializeRendering(before.rendering) !== serializeRendering(after.rendering) ||
    !isSameJson(before.rendering.leftOut, after.rendering.leftOut)
  )
    return false;
  // Compare which units use the file too, since more of them may be discovered later.
  const summarizeUnitChoice = ({ name, folders, chosen, omittedObjectCount }: UnitBuild): unknown => [
    name,
    folders,
    chosen,
    omittedObjectCount,
  ];
  if (!isSameJson(summarizeUnitChoice(before), summarizeUnitChoice(after))) return false;
  return (
    before.file === after.file && oldFiles.size === newFiles.size && [...oldFiles].every(([file, text]) => newFiles.get(file) === text)
  );
}

const buildUriPrefix = "built:";
const partialBuildUriPrefix = `${buildUriPrefix}part:`;

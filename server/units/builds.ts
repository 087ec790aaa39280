/**
 * Tracks the rendered output of apply units. Each build is a hidden open file that holds the rendered text, so the rules see what
 * is really applied. `sourceLocations.ts` maps its findings back to the source files.
 */

import { equalValues } from "../../shared/fieldpath/compare.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { readTrees, splitDocuments } from "../../shared/manifest/documents.ts";
import { parseDirectives } from "../../shared/manifest/parseDocument.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import type { LiveAnswer } from "../../shared/ownership/snapshot.ts";
import type { Analysis } from "../analysis/analysis.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import { areSame, type Graph, isSameText } from "../common/graph.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { OpenFile, YamlDocument } from "../documents/openFile.ts";
import type { AppliedAs, OpenFiles } from "../documents/openFiles.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { SessionOptions } from "../model/session.ts";
import { isSetIn, type RenderedObject, type Rendering } from "../render/model.ts";
import { updateRendering } from "../render/typing.ts";
import { chooseOverlayByCluster } from "./chooseOverlay.ts";
import { collectRenderFacts } from "./renderFacts.ts";

export interface Builds {
  /** Opens a unit that the caller rendered. Its build has only the wanted objects; `appliedBy` answers with all. */
  pin(rendered: RenderedUnit, isWanted: (object: RenderedObject) => boolean): OpenFile;
  getPinned(file: OpenFile): Build | undefined;
  /** The units that a file declares, whether they are rendered or not. */
  listDeclaredUnits(file: OpenFile): readonly ApplyUnit[];
  /** Renders the changed units of the open files. Returns whether new builds were added. */
  refresh(): Promise<boolean>;
  /** Patches a file's new text into its last build. */
  onEdit(file: OpenFile): void;
  /** Whether the file is a source of a unit, even one that fails to render. */
  isBuilt(file: OpenFile): boolean;
  /** The build that a file belongs to; undefined if it is applied directly or its unit is unknown. */
  getBuild(file: OpenFile): Build | undefined;
  /** The folders of the kustomizations that may include the file. */
  listFolders(file: OpenFile): RenderedUnit["folders"];
  /** Why the file's build is unavailable. */
  getProblem(file: OpenFile): string | undefined;
  /** The open source files of a build; empty for an ordinary file. */
  listSourceFiles(built: OpenFile): readonly OpenFile[];
  /** The file's build under each candidate overlay, if the overlay is ambiguous. */
  listCandidates(file: OpenFile): readonly Build[];
  /** The builds in which the file's Flux and Argo CD objects set fields. */
  listConfiguredBy(file: OpenFile): readonly Build[];
  /** The units that the file configures and that have no build because all or a part of them could not be rendered. */
  listRefused(file: OpenFile): readonly RenderedUnit[];
  /** Like `Renderings.appliedBy`, using the editor's texts. Returns `unfinished` while a line is half typed. */
  appliedBy(file: OpenFile, deployer: DeployerObject | undefined): Promise<RenderedUnit | "unfinished" | undefined>;
  /** Whether an outdated build is kept because a line is half typed. No edit, command or dry run may be based on it. */
  isHeld(built: OpenFile): boolean;
  /** Whether a build holds only part of its unit. Such a build joins no apply set. */
  isPartial(built: OpenFile): boolean;
  /** Returns documents in priority order: in a long build, those from open source files come first. */
  listByPriority(file: OpenFile): readonly YamlDocument[];
}

export interface Build extends RenderedUnit {
  /** The hidden file that holds the rendered text. */
  readonly file: OpenFile;
  /** Returns the URI of the open file at a path. */
  readonly findUri: (path: string) => string | undefined;
  /** The `.field-ownership.yaml` that sets the chart's version, unless the editor shows its findings. The values files show them then. */
  readonly closedConfig?: string | undefined;
}

type CachedBuild = { readonly build: Build } | Unbuilt;

interface Unbuilt {
  readonly problem?: string;
  readonly folders?: RenderedUnit["folders"];
  /** The file as rendered by each candidate overlay, without the overlays' other objects. */
  readonly candidates?: readonly Build[];
}

export interface BuildsOptions {
  readonly renderings: SessionOptions["renderings"];
  /** Called when a build is added or changes. */
  readonly onOpen: (file: OpenFile) => void;
  /** Called when a build is removed. */
  readonly onRemove: (file: OpenFile) => void;
  /** Returns the cached live state of a file's objects. */
  readonly getLiveAnswers: (file: OpenFile) => readonly LiveAnswer[];
  /** Whether the file is deployed to clusters other than its comparison target. */
  readonly deploysToOtherCluster: (file: OpenFile) => boolean;
}

export function createBuilds(
  graph: Graph,
  open: OpenFiles,
  { renderings, onOpen, onRemove, getLiveAnswers, deploysToOtherCluster }: BuildsOptions,
): Builds {
  /** Build state, keyed by the open file's path. */
  const cachedBuilds = graph.table<CachedBuild>(isSameCachedBuild);
  const isUnitInput = ({ uri, role, path }: OpenFile): boolean =>
    path !== undefined && !uri.startsWith(buildUriPrefix) && renderings?.isUnitInput(path, role.kind) === true;
  const getCached = (file: OpenFile): CachedBuild => {
    // Read the table first to register the dependency: chart membership is not tracked in the graph.
    const found = cachedBuilds.get(file.path ?? "");
    return found !== undefined && isUnitInput(file) ? found : {};
  };

  const configuredBuilds = graph.table<readonly Build[]>(areSameBuilds);
  const listConfiguredBy = ({ uri, path = "" }: OpenFile): readonly Build[] =>
    uri.startsWith(buildUriPrefix) ? [] : (configuredBuilds.get(path) ?? []);

  const declared = graph.table<readonly ApplyUnit[]>(isSameText);
  const listDeclaredUnits = ({ uri }: OpenFile): readonly ApplyUnit[] => declared.get(uri) ?? noUnits;
  const refused = graph.table<readonly RenderedUnit[]>((before, after) =>
    isSameText(before.map(summarizeRefusal), after.map(summarizeRefusal)),
  );
  let pinned: { readonly build: Build; readonly complete: RenderedUnit } | undefined;

  const listAllBuilds = (file: OpenFile): readonly Build[] => [...listBuilds(getCached(file)), ...listConfiguredBy(file)];
  /** Cached until a file changes in the editor or on disk. */
  let openTexts: ReadonlyMap<string, string> | undefined;
  let held: ReadonlySet<OpenFile> = new Set();
  const chosen = memoize((file: OpenFile) =>
    graph.derived(() => {
      const found = getCached(file);
      const candidates = "build" in found ? [] : (found.candidates ?? []);
      return chooseOverlayByCluster(
        candidates.map((one) => ({
          deployer: one.deployer,
          live: getLiveAnswers(one.file),
          isOtherCluster: deploysToOtherCluster(one.file),
        })),
      );
    }),
  );
  function getBuild(file: OpenFile): Build | undefined {
    const found = getCached(file);
    return "build" in found ? found.build : found.candidates?.[chosen(file).get() ?? -1];
  }

  /** How each build is applied. */
  const applied = graph.table<AppliedAs>(
    (before, after) =>
      before.namespace === after.namespace &&
      before.rendered === after.rendered &&
      isSameText([before.renderFacts, before.rules], [after.renderFacts, after.rules]) &&
      before.unit?.id === after.unit?.id &&
      isSameDeployer(before.deployer, after.deployer),
  );

  function openBuilt(uri: string, { path, deployer, release, rendering, unit }: RenderedUnit): OpenFile {
    const text = serializeRendering(rendering);
    const before = open.get(uri);
    const rendered = deployer === undefined || rendering.mayBeIncomplete ? "alone" : "as deployed";
    applied.set(uri, {
      deployer,
      unit,
      namespace: unit.declaration && release?.namespace,
      rules: release?.rules,
      renderFacts: collectRenderFacts(rendering, release),
      rendered,
    });
    const file = before ?? open.add({ uri, path, text, version: 1 }, { kind: "manifest" }, () => applied.get(uri));
    if (file.text !== text) file.change(text, file.version + 1);
    else if (before !== undefined) return file;
    onOpen(file);
    return file;
  }

  const findUri = (path: string): string | undefined => listOpenSources().find((file) => file.path === path)?.uri;

  /** The open files, excluding rendered output. */
  const listOpenSources = (): readonly OpenFile[] =>
    open.all().filter(({ uri, path }) => path !== undefined && !uri.startsWith(buildUriPrefix));

  const listSourceFiles = (built: OpenFile): readonly OpenFile[] => {
    if (!built.uri.startsWith(buildUriPrefix)) return [];
    return open.all().filter((file) => listAllBuilds(file).some((build) => build.file === built));
  };

  return {
    listSourceFiles,
    listDeclaredUnits,
    listRefused: ({ uri }) => refused.get(uri) ?? noUnits,
    pin(complete, isWanted) {
      const wanted = { ...complete, rendering: { ...complete.rendering, objects: complete.rendering.objects.filter(isWanted) } };
      const file = openBuilt(`${buildUriPrefix}${complete.unit.id}`, wanted);
      pinned = { complete, build: { ...wanted, file, findUri } };
      return file;
    },
    getPinned: (file) => (pinned?.build.file === file ? pinned.build : undefined),
    listByPriority(file) {
      const shown = listSourceFiles(file).filter(({ role }) => role.kind === "overlayInput");
      const build = shown.flatMap(listAllBuilds).find((one) => one.file === file);
      if (build === undefined) return file.parts;
      const { objects } = build.rendering;
      const isShown = (index: number): boolean => shown.some(({ path = "" }) => isSetIn(objects[index], path));
      const first = new Set(file.parts.filter((_, index) => isShown(index)));
      return [...first, ...file.parts.filter((part) => !first.has(part))];
    },
    onEdit(file) {
      openTexts = undefined;
      for (const { rendering: before, file: built } of listAllBuilds(file)) {
        const rendering = updateRendering(before, file.path ?? "", file.text);
        const text = serializeRendering(rendering);
        if (built.text !== text) built.change(text, built.version + 1);
        const withRendering = (build: Build): Build => (build.file === built ? { ...build, rendering } : build);
        for (const part of listSourceFiles(built)) {
          const own = getCached(part);
          const next =
            "build" in own
              ? { build: withRendering(own.build) }
              : { ...own, ...(own.candidates && { candidates: own.candidates.map(withRendering) }) };
          cachedBuilds.set(part.path ?? "", next);
          configuredBuilds.set(part.path ?? "", listConfiguredBy(part).map(withRendering));
        }
      }
    },
    isBuilt: (file) => listAllBuilds(file).length > 0 || "problem" in getCached(file),
    async refresh() {
      if (renderings === undefined) return false;
      for (const { uri, path = "", text, role } of listOpenSources()) {
        const units = role.kind === "savedLive" ? [] : ((await renderings.findUnitsDeclaredIn?.(path, text)) ?? []);
        if (units.length === 0) declared.delete(uri);
        else declared.set(uri, units);
      }
      const wasUnfinished = new Set(listOpenSources().filter(isUnfinished));
      const found = await renderings.findUnits(collectTexts(open.all().filter(isUnitInput)));
      const visible = listOpenSources();
      const configuredUnits = await renderings.findConfiguredBy?.(collectTexts(visible));
      const before = new Set(open.all());
      const current = new Map<string, Pick<Build, "rendering" | "file">>();
      const built = (renderedUnit: RenderedUnit, uri: string): Build => {
        const rendering = current.get(uri)?.rendering ?? applyPendingEdits(renderedUnit.rendering, visible);
        const file = current.get(uri)?.file ?? openBuilt(uri, { ...renderedUnit, rendering });
        current.set(uri, { rendering, file });
        const { release, unit } = renderedUnit;
        const config = release?.remote && release.rules?.file;
        const isShown = configuredUnits?.get(config ?? "")?.some((other) => other.unit.id === unit.id);
        return { ...renderedUnit, rendering, file, findUri, closedConfig: isShown ? undefined : config };
      };
      const unfinished = visible.filter((file) => wasUnfinished.has(file) || isUnfinished(file));
      const kept = new Set<OpenFile>();
      /** Keep the previous build if a half-typed line breaks rendering, so that typing never gives a false all-clear. */
      const keepsPrevious = (previous: readonly Build[], next: readonly Build[]): boolean => {
        const isTypedIn = ({ rendering }: Build): boolean => unfinished.some(({ path = "" }) => rendering.files.has(path));
        const lost = previous.filter((one) => isTypedIn(one) && open.get(one.file.uri) === one.file);
        if (next.length >= previous.length || lost.length === 0) return false;
        for (const { file } of previous) kept.add(file);
        return true;
      };
      for (const file of visible) {
        const { path = "" } = file;
        const openPartial = (one: RenderedUnit): Build => built(one, `${partialUriPrefix}${one.unit.id}#${path}`);
        const part = found?.get(path);
        const next: CachedBuild | undefined =
          part && "problem" in part
            ? {
                ...part,
                candidates: (part.candidates ?? []).map((one) => openPartial(one.release === undefined ? restrictToFile(one, path) : one)),
              }
            : part && { build: built(part, `${buildUriPrefix}${part.unit.id}`) };
        if (next === undefined) cachedBuilds.delete(path);
        else if (!keepsPrevious(listBuilds(getCached(file)), listBuilds(next))) cachedBuilds.set(path, next);
        const configured = configuredUnits?.get(path) ?? [];
        const partialBuilds = configured.filter(needsBuild).map(openPartial);
        if (keepsPrevious(listConfiguredBy(file), partialBuilds)) continue;
        const unrendered = configured.filter((one) => !needsBuild(one) && (one.rendering.refusal ?? one.rendering.leftOut) !== undefined);
        if (unrendered.length === 0) refused.delete(file.uri);
        else refused.set(file.uri, unrendered);
        if (partialBuilds.length === 0) configuredBuilds.delete(path);
        else configuredBuilds.set(path, partialBuilds);
      }
      held = kept;
      openTexts = undefined;
      for (const file of open.all()) {
        if (!file.uri.startsWith(buildUriPrefix) || current.has(file.uri) || held.has(file)) continue;
        open.remove(file.uri);
        applied.delete(file.uri);
        onRemove(file);
      }
      return open.all().some((file) => file.uri.startsWith(buildUriPrefix) && !before.has(file));
    },
    getBuild,
    listConfiguredBy,
    async appliedBy(file, deployer) {
      if (pinned !== undefined) return isComplete(pinned.complete) ? pinned.complete : undefined;
      const chart = listSourceFiles(file)
        .flatMap(listAllBuilds)
        .find((build) => build.file === file && build.release !== undefined);
      if (chart !== undefined) return isComplete(chart) ? chart : undefined;
      if (deployer === undefined) return undefined;
      openTexts ??= collectTexts(listOpenSources());
      return (await renderings?.appliedBy?.(deployer, openTexts)) ?? (listOpenSources().some(isUnfinished) ? "unfinished" : undefined);
    },
    isHeld: (built) => held.has(built),
    isPartial: ({ uri }) => uri.startsWith(partialUriPrefix),
    listCandidates(file) {
      const found = getCached(file);
      return "build" in found || getBuild(file) !== undefined ? [] : (found.candidates ?? []);
    },
    listFolders(file) {
      const found = getCached(file);
      return ("build" in found ? found.build.folders : found.folders) ?? [];
    },
    getProblem(file) {
      const found = getCached(file);
      return "problem" in found && getBuild(file) === undefined ? found.problem : undefined;
    },
  };
}

const noUnits: readonly never[] = [];

function summarizeRefusal({ unit, rendering, omittedObjects }: RenderedUnit): unknown {
  return [unit.id, rendering.refusal, rendering.leftOut, omittedObjects];
}

/** A chart without objects needs a build too: its upgrade deletes the objects of the last release. */
function needsBuild({ rendering, release }: RenderedUnit): boolean {
  return rendering.refusal === undefined && (rendering.objects.length > 0 || release !== undefined);
}

/** Whether a rendering has all objects that its deployer applies, except for the kinds that its gaps name. */
function isComplete({ rendering: { leftOut = [], mayBeIncomplete } }: RenderedUnit): boolean {
  return leftOut.every(({ kinds }) => kinds !== undefined) && mayBeIncomplete !== true;
}

function listBuilds(cached: CachedBuild): readonly Build[] {
  return "build" in cached ? [cached.build] : (cached.candidates ?? []);
}

/** A saved file counts as finished. So does a template, which is never valid YAML. */
function isUnfinished(file: OpenFile): boolean {
  const isBroken = ({ edited, text }: YamlDocument): boolean => edited && readTrees(text).error !== undefined;
  return (file.role.kind === "template" || file.parts.some(isBroken)) && !file.isSaved;
}

function isSameDeployer(before: DeployerObject | undefined, after: DeployerObject | undefined): boolean {
  if (before === undefined || after === undefined) return before === after;
  return before.file === after.file && before.sameName.size === after.sameName.size && equalValues(before.value, after.value);
}

function collectTexts(files: readonly OpenFile[]): ReadonlyMap<string, string> {
  return new Map(files.map(({ path = "", text }) => [path, text]));
}

/** Restricts a unit to the objects that a file declares or contributes to. */
function restrictToFile(renderedUnit: RenderedUnit, file: string): RenderedUnit {
  return {
    ...renderedUnit,
    rendering: { ...renderedUnit.rendering, objects: renderedUnit.rendering.objects.filter((one) => isSetIn(one, file)) },
  };
}

/** Applies the edits made while rendering was in progress. */
function applyPendingEdits(rendering: Rendering, files: readonly OpenFile[]): Rendering {
  return files.reduce((next, { path = "", text }) => updateRendering(next, path, text), rendering);
}

/** Serializes a rendering. Text is cached per object, since a keystroke leaves most objects unchanged. */
function serializeRendering(rendering: Rendering): string {
  return rendering.objects
    .map((object) => {
      const text = texts.get(object) ?? `${recoverDirectives(object, rendering)}${printJson(object.value)}\n`;
      texts.set(object, text);
      return text;
    })
    .join("---\n");
}
const texts = new WeakMap<RenderedObject, string>();

/** Recovers an object's directive comments from its source file, since kustomize drops comments. */
function recoverDirectives({ sources }: RenderedObject, { files }: Rendering): string {
  const source = sources.get("");
  const text = source && files.get(source.file);
  if (source === undefined || text === undefined) return "";
  const document = splitDocuments(text).findLast(({ start }) => start <= source.value.start);
  const { manager, applyWith } = { ...parseDirectives(text), ...parseDirectives(document?.text ?? "") };
  return [
    ...(manager === undefined ? [] : [`# field-manager: ${manager}\n`]),
    ...(applyWith === undefined ? [] : [`# apply-with: ${applyWith}\n`]),
  ].join("");
}

/** Extends an analysis so that a file's dependencies include its builds. */
export function withBuilds(graph: Graph, analysis: Analysis, builds: Builds): Analysis {
  const deriveDependencies = memoize((file: OpenFile) =>
    graph.derived<readonly unknown[]>(() => {
      const all = [builds.getBuild(file) ?? builds.listCandidates(file), builds.listConfiguredBy(file)].flat();
      return [
        analysis.dependencies(file),
        builds.getProblem(file),
        builds.listDeclaredUnits(file),
        builds.listRefused(file),
        ...all.flatMap((build) => [build.rendering, build.closedConfig, analysis.dependencies(build.file)]),
      ];
    }, areSame),
  );
  return {
    ...analysis,
    dependencies: (file) => deriveDependencies(file).get(),
    async bringUpToDate(file) {
      await analysis.bringUpToDate(file);
      for (const build of [builds.getBuild(file) ?? builds.listCandidates(file), builds.listConfiguredBy(file)].flat())
        await analysis.bringUpToDate(build.file);
    },
  };
}

function isSameCachedBuild(before: CachedBuild, after: CachedBuild): boolean {
  if ("build" in before && "build" in after) return isSameBuild(before.build, after.build);
  if ("build" in before || "build" in after) return false;
  return (
    areSameBuilds(before.candidates ?? [], after.candidates ?? []) &&
    isSameText([before.problem, before.folders], [after.problem, after.folders])
  );
}

function areSameBuilds(before: readonly Build[], after: readonly Build[]): boolean {
  return before.length === after.length && before.every((build, index) => after[index] !== undefined && isSameBuild(build, after[index]));
}

/** Whether two builds have the same source texts and options. */
function isSameBuild(before: Build, after: Build): boolean {
  const [one, other] = [before.rendering.files, after.rendering.files];
  if (before.rendering.hasPendingEdits !== after.rendering.hasPendingEdits || before.closedConfig !== after.closedConfig) return false;
  // The same files render differently for another cluster or chart version.
  if (
    serializeRendering(before.rendering) !== serializeRendering(after.rendering) ||
    !isSameText(before.rendering.leftOut, after.rendering.leftOut)
  )
    return false;
  // Other units that use the file may be discovered later.
  const summarizeContext = ({ name, folders, chosen, omittedObjects }: Build): unknown => [name, folders, chosen, omittedObjects];
  if (!isSameText(summarizeContext(before), summarizeContext(after))) return false;
  return before.file === after.file && one.size === other.size && [...one].every(([file, text]) => other.get(file) === text);
}

const buildUriPrefix = "built:";
const partialUriPrefix = `${buildUriPrefix}part:`;

/** Gives a deployer the files, objects and renderers for one unit, and records what it reads. */

import path from "node:path";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import {
  countLevelsToCommonFolder,
  findReadRefusal,
  type GitSource,
  isLackedByDeployer,
  isNoFileError,
  isWithin,
  pathExists,
  type ReadScope,
  readTextFile,
  type WorkspaceFiles,
} from "../../io/files/public.ts";
import type { LocalRevisions } from "../../io/remoteSources/public.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { markUnresolvedValues } from "../deployers/chartValues.ts";
import type { UnitWorkspace } from "../deployers/discovery.ts";
import { type DeclaredRelease, toDeclaredRelease } from "../render/declaredRelease.ts";
import { describeReadError } from "../render/kustomize/inputFiles.ts";
import { toLocatedValue } from "../render/kustomize/sources.ts";
import { hasLocalCrlf } from "../render/lineEnds.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import { RenderError, type RenderedObject, type Rendering, type RenderProblem } from "../render/model.ts";
import { throwRenderError, throwRenderErrorAt, toReadProblem, toRenderProblem } from "../render/refusals.ts";
import type { RenderContext } from "../render/renderer.ts";
import type { InputRequest } from "./builtInputs.ts";
import type { RenderedUnit } from "./renderings.ts";

/** What a deployer reads and reports while it renders a unit. */
export interface RenderRecord {
  /** The texts of the files that it read. */
  readonly texts: Map<string, string>;
  readonly referencedObjects: Map<string, Value | undefined>;
  /** What each remote Git branch or version range resolved to. */
  readonly notes: string[];
  readonly omissionsByMessage: Map<string, RenderProblem>;
  readonly releasesById: Map<string, DeclaredRelease>;
  readonly revisions: LocalRevisions;
  sourceDoubt?: string;
  isPinned?: true;
  gitSource?: GitSource;
  /**
   * The unit's deployer object after its own build, including the namespace that an overlay sets. It is recorded here
   * because that namespace is needed even if the unit then fails to render.
   */
  builtDeployer?: ApplyUnit["deployer"];
  checkDeployer?: (rendering: Rendering) => NonNullable<RenderedUnit["deployerFindings"]>;
}

interface UnitWorkspaceInputs extends Pick<UnitWorkspace, "buildKustomization" | "renderChart" | "repository"> {
  readonly files: WorkspaceFiles;
  /** The file that declares the unit. */
  readonly file: string;
  readonly context: RenderContext;
  /** The rendered ancestors of the unit, nearest first. */
  readonly ancestorUnits: readonly RenderedUnit[];
  /** Renders the other units that generate or patch an object. */
  renderProviders(request: InputRequest): Promise<readonly Rendering[]>;
  /** `parseLocatedObjects`, with a cache that the units share. */
  parse(file: string, text: string): readonly LocatedValue[];
}

/** The limit on the total size of the files that a deployer reads for one unit. */
const maxBytesPerUnit = 32 * 1024 * 1024;

export function createUnitWorkspace(record: RenderRecord, inputs: UnitWorkspaceInputs): UnitWorkspace {
  const { files, repository, context, ancestorUnits } = inputs;
  const { texts, revisions } = record;
  const { open = new Map<string, string>(), signal } = context;
  const hasUnknownVariables = ancestorUnits[0]?.unit.declaration?.substitutesVariables === true;
  let bytesRead = 0;

  function throwReadError(file: string, error: unknown): never {
    throw new RenderError("broken", `${path.basename(file)} ${describeReadError(error)}`, inputs.file);
  }

  /**
   * Whether the read policy allows reading the file. Returns false if the file is ignored, excluded or spelled
   * differently in Git, and the deployer builds without it. Throws if the policy refuses the file in any other case.
   */
  async function mayRead(file: string, scope: ReadScope, field?: LocatedValue): Promise<boolean> {
    const refusal = await findReadRefusal(file, scope).catch((error: unknown) => throwReadError(file, error));
    if (refusal === undefined) return true;
    if (["ignored", "excluded", "spelling"].includes(refusal.cause) && refusal.effect === "lacks") return false;
    return throwRenderError(toReadProblem(refusal, inputs.file, field));
  }

  async function readText(file: string, scope: ReadScope, field?: LocatedValue): Promise<string | undefined> {
    // Skip the read policy for a file that is open in the editor, because kubectl and helm follow symlinks anyway. A
    // deployer that reads from Git may refuse or lack the file, so its reads are always checked.
    const isGiven = scope.gitSource === undefined && open.has(file) && isWithin(file, scope.root);
    if (!isGiven && !(await mayRead(file, scope, field))) return undefined;
    const text =
      open.get(file) ??
      (await readTextFile(file, maxBytesPerUnit - bytesRead).catch((error: unknown) =>
        isNoFileError(error) ? undefined : throwReadError(file, error),
      ));
    if (text === undefined) return undefined;
    bytesRead += text.length;
    texts.set(file, text);
    return text;
  }

  /**
   * Finds the matching object in the files nearest to the declaring file. Undefined if a patch may change the object,
   * or if equally near matches differ.
   */
  async function findNearestObject(
    candidateFiles: readonly string[],
    matches: (object: Value) => boolean,
  ): Promise<LocatedValue | undefined> {
    const getDistance = (file: string): number =>
      file === inputs.file ? -1 : countLevelsToCommonFolder(inputs.file, file);
    const filesByDistance = candidateFiles
      .map((file) => ({ file, distance: getDistance(file) }))
      .sort((a, b) => a.distance - b.distance);
    const matchingObjects: LocatedValue[] = [];
    let nearestDistance = Number.POSITIVE_INFINITY;
    for (const { file, distance } of filesByDistance) {
      if (distance > nearestDistance) break;
      if (files.index.isFragment(file)) return undefined;
      // An object that the unit refers to need not come from Git: the user may have applied it.
      const text = texts.get(file) ?? (await readText(file, { root: repository.top }));
      // A failed read would have thrown, so an undefined text means that the file was deleted after it was indexed.
      if (text === undefined) continue;
      matchingObjects.push(...inputs.parse(file, text).filter(({ value }) => matches(value)));
      if (matchingObjects.length > 0) nearestDistance = distance;
    }
    return pickIfAllSameContent(matchingObjects);
  }

  async function findObject(
    kind: string,
    name: string,
    namespace: string | undefined,
    mustBeApplied: boolean,
  ): Promise<LocatedValue | undefined> {
    const hasKindAndName = (object: Value): boolean =>
      stringAt(object, "kind") === kind && stringAt(object, "metadata", "name") === name;
    const matches = (object: Value): boolean =>
      hasKindAndName(object) &&
      (namespace === undefined || (stringAt(object, "metadata", "namespace") ?? namespace) === namespace);
    for (const { rendering } of ancestorUnits) {
      const builtObject = rendering.objects.find(({ value }) => matches(value));
      if (builtObject === undefined) continue;
      recordSourceTexts(builtObject, rendering, texts);
      return toLocatedValue(builtObject, rendering.files);
    }
    const indexedFiles = files.index.findFilesWithObject(kind, name).filter((file) => isWithin(file, repository.top));
    const candidateFiles = new Set([...(ancestorUnits.length === 0 ? [inputs.file] : []), ...indexedFiles]);
    // If no object matches the namespace, match by kind and name only: an overlay may change the namespace.
    const objectLookup = findNearestObject([...candidateFiles], matches).then(
      (exactMatch) => exactMatch ?? findNearestObject([...candidateFiles], hasKindAndName),
    );
    // Ignore a candidate file that cannot be read or parsed: the unit that it belongs to reports the error.
    const written = await objectLookup.catch((error: unknown) => void toRenderProblem(error));
    const builtObjects = (await inputs.renderProviders({ kind, name, written, mustBeApplied })).flatMap((rendering) => {
      const builtObject = rendering.objects.find(({ value }) => matches(value));
      if (builtObject === undefined) return [];
      recordSourceTexts(builtObject, rendering, texts);
      // Also record the provider's kustomizations and patches as inputs, since an edit can make one of them set a
      // field of this object.
      for (const [file, text] of rendering.files)
        if (kustomizationNames.includes(path.basename(file)) || files.index.isFragment(file)) texts.set(file, text);
      return toLocatedValue(builtObject, rendering.files);
    });
    return builtObjects.length === 0 && !mustBeApplied ? written : pickIfAllSameContent(builtObjects);
  }

  function throwIfRefused(rendering: Rendering): Rendering {
    if (rendering.refusal === undefined) return rendering;
    for (const [file, text] of rendering.files) texts.set(file, text);
    return throwRenderError(rendering.refusal);
  }

  function declareRelease(release: DeclaredRelease): void {
    record.releasesById.set(JSON.stringify([release.name, release.chartFolder, release.chartId]), release);
  }

  return {
    repository,
    declareRelease,
    unsavedTexts: open,
    env: context.env ?? process.env,
    hasUnknownVariables,
    parentObject: ancestorUnits[0]?.deployer?.value,
    markSourceUncertain(doubt) {
      record.sourceDoubt = doubt;
    },
    markPinned() {
      record.isPinned = true;
    },
    markGitSource(source, lacksIgnored) {
      record.gitSource = {
        ...source,
        isIgnored: lacksIgnored && !record.sourceDoubt ? revisions.isIgnored : undefined,
        // A download or a pinned revision already has the committed line endings. Only files in the working tree may
        // have been converted.
        findCrlfHandling: async (file) => (isWithin(file, repository.top) ? revisions.findCrlfHandling(file) : "kept"),
      };
    },
    excludeFromSource(exclusion) {
      if (record.gitSource !== undefined) record.gitSource = { ...record.gitSource, exclusion };
    },
    reportOmission: (problem) => void record.omissionsByMessage.set(problem.message, problem),
    classifyRef: (name) => revisions.classifyRef(repository.top, name),
    readText: (file, root, requiredBy) =>
      readText(file, { root, gitSource: record.gitSource, isOptional: !requiredBy }, requiredBy),
    toDeployedText: async (file, text) =>
      (await hasLocalCrlf(file, Buffer.from(text), record.gitSource)) ? text.replaceAll("\r\n", "\n") : text,
    exists: async (file) =>
      (open.has(file) || (await pathExists(file))) &&
      !(await isLackedByDeployer(file, { root: repository.top, gitSource: record.gitSource })),
    assertReadable: async (target, root, field, isOptional = false) =>
      void (await mayRead(target, { root, gitSource: record.gitSource, isOptional }, field)),
    getFileText: (locatedValue) => texts.get(locatedValue.text.file) ?? "",
    findObject: (kind, name, namespace) => findObject(kind, name, namespace, false),
    findAppliedObject: (kind, name, namespace) => findObject(kind, name, namespace, true),
    async resolveRemote(source, declaringField) {
      const resolution =
        (await revisions.resolve(source, signal)) ??
        throwRenderErrorAt(
          declaringField,
          "its source is in another repository",
          { text: "Run the check with --fetch", flag: "fetch" },
          "remote",
        );
      if (resolution.state === "missing")
        throwRenderErrorAt(declaringField, resolution.reason, resolution.nextStep, "remote");
      if (resolution.note !== undefined) record.notes.push(resolution.note);
      return resolution.path;
    },
    buildKustomization: (source, overrides, generatedFiles) =>
      inputs.buildKustomization(source, { ...overrides, declareRelease }, generatedFiles).then(throwIfRefused),
    async renderChart(request) {
      const { release, rendering } = await inputs.renderChart(request);
      declareRelease(toDeclaredRelease(request, rendering.refusal));
      return { release, rendering: markUnresolvedValues(throwIfRefused(rendering), hasUnknownVariables) };
    },
  };
}

/** Records the files in which a built object is written. */
export function recordSourceTexts({ sources }: RenderedObject, { files }: Rendering, texts: Map<string, string>): void {
  for (const { file } of sources.values()) {
    const text = files.get(file);
    if (text !== undefined) texts.set(file, text);
  }
}

/**
 * Returns the first object if all have the same spec and data, as copies for several clusters may. Otherwise undefined.
 */
function pickIfAllSameContent([firstObject, ...otherObjects]: readonly LocatedValue[]): LocatedValue | undefined {
  const getContent = (object: LocatedValue | undefined): Value =>
    ["spec", "data", "stringData"].map((key) => valueAt(object?.value, key) ?? null);
  return otherObjects.every((otherObject) => equalValues(getContent(otherObject), getContent(firstObject)))
    ? firstObject
    : undefined;
}

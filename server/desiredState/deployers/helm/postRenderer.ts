/**
 * Finds the post-renderer of a release of Helm or helmfile, and applies its patches. Invariant: its script is never run.
 * It is compared with the one that `resolve` writes, and any other leaves the release unchecked.
 */

import path from "node:path";
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { maxFileBytes } from "../../../../shared/inputLimits.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { readHookEvents } from "../../../../shared/manifest/helmMetadata.ts";
import type { ObjectKey } from "../../../../shared/manifest/model.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import { postRendererPlugin, postRendererScript } from "../../../../shared/manifest/postRendererTexts.ts";
import { valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import {
  findReadRefusal,
  formatKindAndName,
  getPostRendererFiles,
  isNoFileError,
  type PostRendererFiles,
  pathExists,
  readTextFile,
} from "../../../io/files/public.ts";
import { describeReadError } from "../../render/kustomize/inputFiles.ts";
import { getFields, type LocatedValue, parseIfValid } from "../../render/locatedValues.ts";
import {
  type OverriddenField,
  type PatchEntry,
  type PostRenderer,
  RenderError,
  type RenderedObject,
  type Rendering,
  type RenderProblem,
} from "../../render/model.ts";
import { throwRenderError, throwRenderErrorAt, toReadProblem, toRenderProblem } from "../../render/refusals.ts";
import { parseLocatedObjects } from "../locatedFields.ts";
import { type PostRenderWorkspace, runPostRenderer } from "../postRender.ts";
import { patchAffectedObjects } from "./affectedObjects.ts";
import { patchWithoutKeptFields } from "./keptFields.ts";
import { readPatchEntries } from "./patchEntries.ts";

export const otherPostRendererAdvice = "Pipe the output of helm template into check -f -";

export interface PostRendererQuery {
  readonly folder: string;
  /** Whether the upgrade passes the post-renderer. If that is unknown, one that is there is assumed to be passed. */
  readonly isPassed: boolean | undefined;
  /** The repository that must contain the folder. */
  readonly root: string;
  readonly open: ReadonlyMap<string, string> | undefined;
  /** The file at which a post-renderer that cannot be read is reported. */
  readonly declaringFile: string;
}

export interface FoundPostRenderer extends Pick<PostRenderer, "folder" | "state"> {
  /** The files of a post-renderer that is in use. */
  readonly texts: ReadonlyMap<string, string>;
  readonly patches?: LocatedValue | undefined;
}

/**
 * Reads the folder. Undefined if no post-renderer is used, and none can be written there. Throws `RenderError` if the
 * one in use is not understood.
 */
export async function findPostRenderer(query: PostRendererQuery): Promise<FoundPostRenderer | undefined> {
  const { folder, isPassed, declaringFile } = query;
  const files = getPostRendererFiles(folder);
  const texts = await readTexts(files, query).catch((error: unknown) => {
    if (isPassed || !(error instanceof RenderError)) throw error;
    return undefined;
  });
  if (texts === undefined) return undefined;
  const script = texts.get(files.script);
  // The files that an earlier commit lacks are rendered as empty texts.
  if (script === "" || (script === undefined && !isPassed))
    return texts.size === 0 ? { folder, state: "absent", texts } : undefined;
  const editedFile = findEditedFile(files, texts);
  const patchesText = texts.get(files.patches);
  if (isPassed === false) {
    const patches = parseIfValid(() => parsePatches(files.patches, patchesText ?? ""));
    return editedFile === undefined ? { folder, state: "unused", texts: new Map(), patches } : undefined;
  }
  if (script === undefined || patchesText === undefined) {
    const missingPath = script === undefined ? files.script : files.patches;
    throw new RenderError("broken", `the post-renderer's ${path.basename(missingPath)} is not there`, declaringFile, {
      nextStep: "Restore it, or correct the path",
      failure: { missingPath },
    });
  }
  if (editedFile !== undefined) {
    const message = `the post-renderer's ${path.basename(editedFile)} is not the one that resolve writes, and is never run`;
    throw new RenderError("plugin", message, editedFile, { nextStep: otherPostRendererAdvice });
  }
  return { folder, state: "used", texts, patches: parsePatches(files.patches, patchesText) };
}

async function readTexts(
  files: PostRendererFiles,
  { folder, root, open, declaringFile }: PostRendererQuery,
): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  const allFiles = [files.script, files.patches, files.plugin];
  // Most releases have no post-renderer. The script alone then shows whether one may be written.
  const mayExist = allFiles.some((file) => open?.has(file)) || (await pathExists(folder).catch(() => true));
  for (const file of mayExist ? allFiles : [files.script]) {
    try {
      const refusal = await findReadRefusal(file, { root, isUserSupplied: true });
      if (refusal !== undefined) throwRenderError(toReadProblem(refusal, declaringFile));
      if (mayExist) texts.set(file, open?.get(file) ?? (await readTextFile(file, maxFileBytes.supportingFile)));
    } catch (error) {
      if (error instanceof RenderError) throw error;
      if (!isNoFileError(error))
        throw new RenderError("broken", `${path.basename(file)} ${describeReadError(error)}`, declaringFile);
    }
  }
  return texts;
}

/** The plugin may be missing, since Helm 3 does not need it. Git may check the files out with other line ends. */
function findEditedFile({ script, plugin }: PostRendererFiles, texts: ReadonlyMap<string, string>): string | undefined {
  const isEdited = (file: string, original: string): boolean =>
    (texts.get(file)?.replaceAll("\r\n", "\n") ?? original) !== original;
  if (isEdited(script, postRendererScript)) return script;
  return isEdited(plugin, postRendererPlugin) ? plugin : undefined;
}

function parsePatches(file: string, text: string): LocatedValue | undefined {
  const [document] = parseLocatedObjects(file, text);
  // The script appends keys to the text, which needs one block mapping that starts at the margin.
  const firstLine = text.split("\n").find((line) => !/^\s*(?:#|$)|^---\s*$/.test(line)) ?? "patches:";
  if (!/^\w+:/.test(firstLine) || splitDocuments(text.slice(text.indexOf(firstLine))).length > 1)
    throw new RenderError("broken", "the post-renderer's patches.yaml is not one block mapping", file, {
      nextStep: 'Start it with "patches:"',
    });
  for (const [name, field] of document === undefined ? [] : getFields(document))
    if (name !== "patches" && name !== "images")
      throwRenderErrorAt(field, `${name} is not modelled in a post-renderer`, "Use patches or images", "plugin");
  return document;
}

interface PostRendererWorkspace extends PostRenderWorkspace {
  /** Renders the chart without any values. Undefined if that fails, or if nobody needs the result. */
  renderDefaults(): Promise<readonly Value[] | undefined>;
}

/** Adds the post-renderer to a chart's rendering, and applies its patches if it is in use. */
export async function withPostRenderer(
  chartRendering: Rendering,
  { folder, state, option, flags, texts, patches }: FoundPostRenderer & Pick<PostRenderer, "option" | "flags">,
  workspace: PostRendererWorkspace,
): Promise<Rendering> {
  const files = new Map([...chartRendering.files, ...texts]);
  const rendering: Rendering = { ...chartRendering, files, postRenderer: { folder, state, option, flags } };
  if (patches === undefined || rendering.refusal !== undefined) return rendering;
  // Helm 3 keeps hooks from a post-renderer. Helm 4 sends all of them, also those that this operation does not run.
  const sendsHooks = rendering.helmMajor !== 3;
  const isSent = ({ value }: RenderedObject): boolean => sendsHooks || readHookEvents(value) === undefined;
  const sentObjects = rendering.objects
    .filter(isSent)
    .map((object) => withRereadScalars(sendsHooks ? withoutAddedLineBreak(object) : object));
  const entries = readPatchEntries(patches, sentObjects);
  const postRenderer = { folder, state, option, flags, entries };
  if (state === "unused") return { ...rendering, postRenderer };
  try {
    if (sendsHooks) refuseUnbuildableHooks(rendering, patches);
    const patch = async (objects: readonly RenderedObject[]): Promise<readonly RenderedObject[]> =>
      (await runPostRenderer({ ...rendering, objects }, patches, workspace)).objects;
    const hooks = rendering.objects.filter((object) => !isSent(object));
    const [objects, defaultObjects] = await Promise.all([
      patchAffectedObjects(sentObjects, patches.value, (affected) => patchWithoutKeptFields(affected, patch)),
      entries.some(pinsWithoutDigest) ? workspace.renderDefaults() : undefined,
    ]);
    return {
      ...rendering,
      postRenderer: { ...postRenderer, defaultObjects },
      objects: sortAsBefore([...objects, ...hooks], rendering.objects),
    };
  } catch (error) {
    const problem = toRenderProblem(error);
    const refusal = (problem.code === "failed" ? blameFailingPatch(rendering, postRenderer) : undefined) ?? problem;
    return { objects: [], files, postRenderer, refusal };
  }
}

function pinsWithoutDigest({ recordedDigest, objects }: PatchEntry): boolean {
  const pins = ({ isInsertion, patchValue }: OverriddenField): boolean => !isInsertion && patchValue !== undefined;
  return recordedDigest === undefined && objects.some(({ fields }) => fields.some(pins));
}

/** Kustomize's error names neither the patch nor its object, and Helm 4 does not show it at all. */
function blameFailingPatch(
  { storedValues }: Rendering,
  { folder, entries = [] }: PostRenderer,
): RenderProblem | undefined {
  for (const { objects, range } of entries) {
    const failing = objects.find(({ failedOperation }) => failedOperation !== undefined);
    if (failing === undefined) continue;
    const isCertain =
      storedValues !== "unread" &&
      storedValues !== "unknown" &&
      failing.object.unknownInputs?.some(({ incomplete }) => incomplete.length > 0) !== true;
    return {
      code: "failed",
      message: `the patch for ${formatKindAndName(failing.before)} no longer finds its place`,
      shortMessage: "a patch fails",
      file: getPostRendererFiles(folder).patches,
      range,
      ...(isCertain && { failure: {} }),
    };
  }
  return undefined;
}

function withRereadScalars(object: RenderedObject): RenderedObject {
  const { rereadScalars = [] } = object;
  const value = rereadScalars.reduce((all, scalar) => withValueAtKeyPath(all, scalar.keys, scalar.value), object.value);
  return value === object.value ? object : { ...object, value };
}

/** Helm 4 parses each document for a post-renderer before it appends its own line break. */
function withoutAddedLineBreak(object: RenderedObject): RenderedObject {
  const { value, unterminatedText: keys } = object;
  const text = keys && valueAtKeyPath(value, keys);
  if (keys === undefined || typeof text !== "string" || !text.endsWith("\n")) return object;
  return { ...object, value: withValueAtKeyPath(value, keys, text.slice(0, -1)) };
}

/** Kustomize refuses two objects of one name and an object without a name, both of which Helm allows for hooks. */
function refuseUnbuildableHooks({ objects, idleHooks = [] }: Rendering, patches: LocatedValue): void {
  const seenIds = new Set<string>();
  for (const key of [...objects.map(({ value }) => readObjectKey(value)), ...idleHooks.map((hook) => hook.key)]) {
    const id = identify(key);
    if (!key.name || seenIds.has(id))
      throwRenderErrorAt(
        patches,
        `the chart renders ${key.name ? `${key.kind} ${key.name} twice` : `a ${key.kind} without a name`}, which kustomize refuses`,
        "Switch that hook off in your values",
        "failed",
      );
    seenIds.add(id);
  }
}

function identify({ apiVersion, kind, namespace, name }: ObjectKey): string {
  return JSON.stringify([apiVersion, kind, namespace ?? "", name]);
}

function sortAsBefore(
  objects: readonly RenderedObject[],
  before: readonly RenderedObject[],
): readonly RenderedObject[] {
  const identifyValue = (value: Value): string =>
    identify(readObjectKey(value)) + (stringAt(value, "metadata", "generateName") ?? "");
  const indexesById = new Map(before.map(({ value }, index) => [identifyValue(value), index]));
  return objects
    .map((object) => ({ object, index: indexesById.get(identifyValue(object.value)) ?? before.length }))
    .sort((a, b) => a.index - b.index)
    .map(({ object }) => object);
}

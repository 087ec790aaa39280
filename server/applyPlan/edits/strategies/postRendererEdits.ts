/**
 * Writes a change into the post-renderer of a release of Helm or helmfile, and creates that post-renderer if need be.
 * It is the last resort, for a field of a vendor's chart that no value can change.
 */

import path from "node:path";
import {
  fromPlainJson,
  isCollection,
  listAt,
  listScalarTexts,
  stringAt,
  type Value,
} from "../../../../shared/fieldpath/value.ts";
import { explainGeneratedFile, isGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import { findKeyPathAtOffset } from "../../../../shared/manifest/keyPaths.ts";
import {
  emptyPostRendererPatches,
  postRendererAttributes,
  postRendererPlugin,
  postRendererProgram,
  postRendererScript,
} from "../../../../shared/manifest/postRendererTexts.ts";
import { parseYamlDocumentAt, setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { getToolProfile } from "../../../desiredState/deployers/public.ts";
import { listFlagAssignments, type RenderedObject, type Rendering } from "../../../desiredState/render/public.ts";
import { getPostRendererFiles, toSlashes } from "../../../io/files/public.ts";
import type { Candidate, CandidateTexts } from "../candidate.ts";
import type { OverlayChanges } from "../renderedFix.ts";
import { listJsonPatchOperations } from "./jsonPatch.ts";
import { extendMergePatch } from "./mergePatch.ts";
import { appendPatch } from "./overlayPatch.ts";
import { printMarkedPatch } from "./overrideMarks.ts";
import { readYamlDocuments, toPatchTarget } from "./targets.ts";
import { findOwnTemplate, hasOwnTemplate } from "./templateLine.ts";

/** Whether the release has a post-renderer of ours, or can get one. */
export function canPatchAfterRendering({ unit, rendering: { postRenderer } }: RenderedUnit): boolean {
  if (postRenderer === undefined || postRenderer.state === "unused") return false;
  return postRenderer.state === "used" || getToolProfile(unit).charts.postRendererOption !== undefined;
}

export function namePatchesFile({ folder }: NonNullable<Rendering["postRenderer"]>): string {
  return toSlashes(path.relative(path.dirname(folder), getPostRendererFiles(folder).patches));
}

/** Words an edit that pins a value with a patch. What that costs comes first. */
export function describePinning(edit: string): string {
  return `override the chart and your values from now on: ${edit}`;
}

export function describePatchPlace(unit: RenderedUnit, object: RenderedObject | undefined): string {
  const { postRenderer } = unit.rendering;
  return `with a patch in ${postRenderer && namePatchesFile(postRenderer)}${mentionGeneratedTemplate(unit, object)}`;
}

/** Says why an object of the user's own chart gets a patch, if that is because its template is generated. */
function mentionGeneratedTemplate(unit: RenderedUnit, object: RenderedObject | undefined): string {
  const file = object && findOwnTemplate(unit, object);
  return file !== undefined && isGeneratedFile(unit.rendering.files.get(file))
    ? ` (${explainGeneratedFile(file)}: to need no patch, make this change in its source)`
    : "";
}

/** Adds to the reason for a missing edit that the release's post-renderer is not passed, if that is so. */
export function mentionUnusedPostRenderer({ rendering: { postRenderer } }: RenderedUnit, reason: string): string {
  return postRenderer?.state === "unused"
    ? `the upgrade does not pass the post-renderer in ${path.basename(postRenderer.folder)}, and ${reason}`
    : reason;
}

/** Lists the patches that make the changes, best first. Empty if the release cannot be patched. */
export function listPostRendererPatches(fix: OverlayChanges): readonly Candidate[] {
  const { build, object, snapshot, changes } = fix;
  const { postRenderer, files } = build.rendering;
  if (postRenderer === undefined || !canPatchAfterRendering(build)) return [];
  if (hasOwnTemplate(build, object) || overridesFlag(fix)) return [];
  const { patches } = getPostRendererFiles(postRenderer.folder);
  const newTexts = postRenderer.state === "absent" ? createPostRenderer(build, postRenderer.folder) : new Map();
  if (newTexts === undefined) return [];
  const texts = new Map([...files, ...newTexts]);
  const document = readYamlDocuments(patches, texts).at(-1);
  if (document === undefined) return [];
  const target = toPatchTarget(build, object, snapshot, undefined);
  return listPatchBodies(fix).flatMap((patch) => {
    const patched = appendPatch(document, { target, patch: printMarkedPatch(fix, "chart", patch) }, texts);
    if (patched === undefined) return [];
    // Of a helmfile, only this release's entry changes.
    return {
      texts: new Map([[patches, patched.text], ...newTexts]).set(patches, patched.text),
      neutralFile: build.release?.entry?.file,
      patch: { object, changes, operations: listAt(patch) },
    };
  });
}

/** Lists the ways to patch a chart's object, best first. A merge patch finds an item wherever a value puts it. */
export function listPatchBodies(fix: OverlayChanges): readonly Value[] {
  const { object, snapshot, changes } = fix;
  const { apiVersion, kind, name } = snapshot.object;
  const operations = listJsonPatchOperations(fix);
  const needsMerge = changes.some(
    ({ keys, value }) => isCollection(value) || keys.some((key) => typeof key === "number"),
  );
  // Kustomize adds an item that it does not find. With its image, a container that the chart has dropped would run.
  if (!needsMerge || changes.some(({ keys }) => keys.at(-1) === "image")) return [operations];
  const merge = (mayMoveItems: boolean): Value | undefined =>
    extendMergePatch(
      { object: { ...object, sources: new Map() }, hasBuiltInSchema: true, isSetEarlier: () => true, mayMoveItems },
      fromPlainJson({ apiVersion, kind, metadata: { name } }),
      changes,
    );
  // To leave a field to its owner is not worth a restart, if a position will do.
  const isRemoval = changes.every(({ value }) => value === undefined);
  const inPlace = merge(!isRemoval);
  return [inPlace, operations, inPlace ? undefined : merge(true)].filter((patch) => patch !== undefined);
}

/** Whether the patch may replace what `--set` gives, such as a pipeline's image tag. No later deploy would arrive. */
function overridesFlag({ build, object, changes }: OverlayChanges): boolean {
  const flagValues = listFlagAssignments(build.release?.flags ?? [])
    .flatMap(({ text }) => text.split(","))
    .map((text) => text.replace(/^["[{]+|["\]}]$/g, ""))
    .filter((value) => value !== "");
  return changes
    .flatMap(({ keys, value }) => (value === undefined ? [] : listScalarTexts(valueAtKeyPath(object.value, keys))))
    .some((text) => flagValues.some((value) => (value.length < 3 ? text === value : text.includes(value))));
}

function createPostRenderer(unit: RenderedUnit, folder: string): CandidateTexts | undefined {
  const { patches, script, plugin, attributes } = getPostRendererFiles(folder);
  const texts = new Map([
    [patches, emptyPostRendererPatches],
    [script, postRendererScript],
    [plugin, postRendererPlugin],
    [attributes, postRendererAttributes],
  ]);
  if (getToolProfile(unit.unit).charts.postRendererOption === "flags") return texts;
  const declaration = addPostRendererSetting(unit, script);
  return declaration && texts.set(declaration.file, declaration.text);
}

/** Names the post-renderer in the release's entry of a helmfile. */
function addPostRendererSetting(
  { release, rendering }: RenderedUnit,
  script: string,
): { readonly file: string; readonly text: string } | undefined {
  if (release?.entry === undefined || release.workingFolder === undefined) return undefined;
  const { file, range } = release.entry;
  const originalText = rendering.files.get(file);
  const document = originalText === undefined ? undefined : parseYamlDocumentAt(originalText, range.start);
  if (document?.root === undefined) return undefined;
  const keys = findKeyPathAtOffset(document.root, range.start - document.start).slice(0, 2);
  if (stringAt(valueAtKeyPath(document.value, keys), "name") !== release.name) return undefined;
  const settings = {
    postRenderer: postRendererProgram,
    postRendererArgs: [toSlashes(path.relative(release.workingFolder, script))],
  };
  let text = originalText;
  for (const [key, value] of Object.entries(settings))
    text = text && setValueInYamlText(text, range.start, [...keys, key], fromPlainJson(value));
  return text === undefined ? undefined : { file, text };
}

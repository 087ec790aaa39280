/** Sets a container's image in an overlay's `images`, where people and tools such as `kustomize edit` look for it. */

import type { Value } from "../../../../shared/fieldpath/value.ts";
import { asMap, listAt, stringAt } from "../../../../shared/fieldpath/value.ts";
import { parseImageReference } from "../../../../shared/manifest/imageReference.ts";
import { startOfLine } from "../../../../shared/manifest/lineIndex.ts";
import { setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { detectNewline } from "../../../../shared/manifest/writeValues.ts";
import { getFields, listItems, locateValue, parseDocumentsIfValid } from "../../../desiredState/render/public.ts";
import type { CandidateTexts, EditedText } from "../candidate.ts";
import type { RenderedObjectFix } from "../renderedFix.ts";
import { withPatch } from "./overlayPatch.ts";
import { composeMark } from "./overrideMarks.ts";
import { findOverlayDocument } from "./targets.ts";

/**
 * Undefined unless the fix changes one image and nothing else. The entry applies to every container with that image, so
 * the caller must render the result.
 */
export function writeImageEntry(fix: RenderedObjectFix, texts: CandidateTexts): EditedText | undefined {
  const { build, object, changes } = fix;
  const [change, otherChange] = changes;
  const overlay = findOverlayDocument(build, object, texts);
  if (overlay === undefined || change?.keys.at(-1) !== "image" || otherChange !== undefined) return undefined;
  const renderedImage = valueAtKeyPath(object.value, change.keys);
  if (typeof renderedImage !== "string" || typeof change.value !== "string") return undefined;
  const rendered = parseImageReference(renderedImage);
  const wanted = parseImageReference(change.value);
  const entries = listAt(overlay.value, "images");
  const index = entries.findLastIndex(
    (entry) => (stringAt(entry, "newName") ?? stringAt(entry, "name")) === rendered.name,
  );
  const entry = new Map(index < 0 ? [["name", rendered.name]] : asMap(entries[index]));
  if (wanted.name !== rendered.name) entry.set("newName", wanted.name);
  // A new `digest` key would outlive the tag, and keep the old image running after the next change of `newTag`.
  if (wanted.tag !== undefined && wanted.digest !== undefined && !entry.has("digest"))
    entry.set("newTag", `${wanted.tag}@${wanted.digest}`);
  else if (wanted.tag !== rendered.tag || wanted.digest !== rendered.digest) {
    if (wanted.tag === undefined) entry.delete("newTag");
    else entry.set("newTag", wanted.tag);
    if (wanted.digest === undefined) entry.delete("digest");
    else entry.set("digest", wanted.digest);
  }
  const entryIndex = index < 0 ? entries.length : index;
  const text = setValueInYamlText(texts.get(overlay.file) ?? "", overlay.offset, ["images", entryIndex], entry);
  if (text === undefined) return undefined;
  const edited = { file: overlay.file, text };
  const hasVersion = (one: Value | undefined): boolean => asMap(one).has("newTag") || asMap(one).has("digest");
  // An entry that had a version before hides nothing new, and one without a version lets each new tag through.
  if (hasVersion(entries[index]) || !hasVersion(entry)) return edited;
  const firstNewKey = [...entry.keys()].find((key) => key !== "name" && !asMap(entries[index]).has(key)) ?? "";
  const field = { keys: change.keys, isInsertion: false, chartValue: renderedImage, patchValue: change.value };
  const marked = insertComments(edited, entryIndex, firstNewKey, composeMark(fix, "base", [field]));
  return withPatch(marked, fix, []);
}

/** Undefined for an entry in braces, which has no room for a comment. */
function insertComments(
  { file, text }: EditedText,
  index: number,
  key: string,
  comments: readonly string[],
): EditedText | undefined {
  const entries = listItems(getFields(parseDocumentsIfValid(file, text)[0]).get("images"));
  const field = getFields(entries[index]).get(key);
  const keyStart = (field && locateValue(field).key?.start) ?? 0;
  const start = startOfLine(text, keyStart);
  const indent = text.slice(start, keyStart);
  const lines = comments.map((comment) => indent + comment + detectNewline(text)).join("");
  return /^ +$/.test(indent) ? { file, text: text.slice(0, start) + lines + text.slice(start) } : undefined;
}

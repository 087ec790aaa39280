/** Sets a container's image in an overlay's `images`, where people and tools such as `kustomize edit` look for it. */

import { asMap, listAt, stringAt } from "../../../../shared/fieldpath/value.ts";
import { parseImageReference } from "../../../../shared/manifest/imageReference.ts";
import { setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { CandidateTexts, EditedText } from "../candidate.ts";
import type { RenderedObjectFix } from "../renderedFix.ts";
import { findOverlayDocument } from "./targets.ts";

/**
 * Undefined unless the fix changes one image and nothing else. The entry applies to every container with that image, so
 * the caller must render the result.
 */
export function writeImageEntry(
  { build, object, changes }: RenderedObjectFix,
  texts: CandidateTexts,
): EditedText | undefined {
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
  const keys = ["images", index < 0 ? entries.length : index];
  const text = setValueInYamlText(texts.get(overlay.file) ?? "", overlay.offset, keys, entry);
  return text === undefined ? undefined : { file: overlay.file, text };
}

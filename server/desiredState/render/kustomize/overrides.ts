/**
 * Finds the overrides that a fix has written into an overlay, and builds the overlay once more without them. That shows
 * what each one hides today, whichever base, patch or transformer sets it.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import {
  asMap,
  fromPlainJson,
  isList,
  isMap,
  mapValues,
  stringAt,
  valueAt,
  withEntry,
} from "../../../../shared/fieldpath/value.ts";
import { isGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import { findDigest } from "../../../../shared/manifest/overrideComments.ts";
import { setValueInYamlText, withoutKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { getFields, listItems, locateValue, parseDocumentsIfValid } from "../locatedValues.ts";
import type { OverlayOverride, PatchEntry, Rendering } from "../model.ts";
import type { KustomizeLayer } from "./layerModel.ts";
import { isLayer } from "./layerModel.ts";
import type { KustomizationTree } from "./layers.ts";

/** Limits the work for a hostile file. */
const maxOverrides = 200;

/** In that build, each patch only sets this annotation, so that kustomize itself tells which objects it selects. */
const markerPrefix = "override.invalid/";

type OverlayEntry = Omit<OverlayOverride, "objects">;

/** Builds the same unit from other texts. */
type Render = (texts: ReadonlyMap<string, string>) => Promise<Rendering>;

/** If the unit fails without the overrides too, they are not the cause of its failure. */
export async function withOverrides(
  rendering: Rendering,
  { root, files }: Pick<KustomizationTree, "root" | "files">,
  render: Render,
): Promise<Rendering> {
  const entries = listOwnKustomizations(root, files).flatMap((file) => listEntries(file, files.get(file) ?? ""));
  const marked = entries.filter(({ recordedDigest }) => recordedDigest !== undefined).slice(0, maxOverrides);
  if (marked.length === 0) return rendering;
  // A later JSON patch may need what an override adds, such as a list to append to. It is then left out too.
  const canLeaveOutMore = entries.length > marked.length && entries.length <= maxOverrides;
  const overrides =
    (await buildWithout(marked, files, render)) ??
    (canLeaveOutMore ? await buildWithout(entries, files, render) : undefined);
  const hasFailed = rendering.refusal !== undefined;
  if (overrides !== undefined) return { ...rendering, overrides, files: hasFailed ? files : rendering.files };
  const note = "the overlay does not build without its marked overrides, so an edit that they hide is not reported";
  return hasFailed ? rendering : { ...rendering, notes: [...(rendering.notes ?? []), note] };
}

/** Gives each entry the objects that it selects, as they are without all the entries. Undefined if that build fails. */
async function buildWithout(
  entries: readonly OverlayEntry[],
  files: ReadonlyMap<string, string>,
  render: Render,
): Promise<readonly OverlayOverride[] | undefined> {
  const texts = new Map<string, string>();
  for (const [id, entry] of entries.entries()) {
    const text = texts.get(entry.file) ?? files.get(entry.file) ?? "";
    texts.set(entry.file, (entry.section === "images" ? withoutPin(text, entry) : withMarker(text, entry, id)) ?? text);
  }
  const marked = await render(texts);
  if (marked.refusal !== undefined) return undefined;
  const objects = marked.objects.map((object) => {
    const markers = [...asMap(valueAt(object.value, "metadata", "annotations")).keys()].filter((key) =>
      key.startsWith(markerPrefix),
    );
    const value = markers.reduce((all, key) => withoutKeyPath(all, ["metadata", "annotations", key]), object.value);
    // The positions in an edited kustomization are not those of the user's text.
    const sources = new Map([...object.sources].filter(([, { file }]) => !texts.has(file)));
    return { markers, object: { ...object, value, sources } };
  });
  return entries.map((entry, id) => ({
    ...entry,
    objects: objects.flatMap(({ markers, object }) =>
      entry.section === "images" || markers.includes(markerPrefix + id) ? object : [],
    ),
  }));
}

/**
 * The outermost kustomizations that the user can edit. An override further inside was written for another unit, and its
 * digest lacks what the layers around it do.
 */
function listOwnKustomizations(layer: KustomizeLayer, files: ReadonlyMap<string, string>): readonly string[] {
  const text = files.get(layer.file);
  if (text !== undefined && !isGeneratedFile(text)) return [layer.file];
  return layer.resources.filter(isLayer).flatMap((inner) => listOwnKustomizations(inner, files));
}

/** The marked entries, and without a digest the JSON patches that follow a marked one. */
function listEntries(file: string, text: string): readonly OverlayEntry[] {
  const fields = getFields(findDigest(text) && parseDocumentsIfValid(file, text)[0]);
  const entries = (["patches", "images"] as const).flatMap((section) =>
    listItems(fields.get(section)).flatMap((entry, index): OverlayEntry | readonly never[] => {
      const range = locateValue(entry).value;
      const patchText = stringAt(entry.value, "patch") ?? "";
      const mark = findDigest(section === "patches" ? patchText : text.slice(range.start, range.end));
      const place = { file, section, index, range, recordedDigest: mark?.digest };
      if (section === "patches") {
        const patch = parseDocumentsIfValid(file, patchText)[0]?.value ?? null;
        return mark !== undefined || isList(patch) ? { ...place, target: valueAt(entry.value, "target"), patch } : [];
      }
      if (mark === undefined) return [];
      // The keys above the comment are the user's.
      const pinned = [...getFields(entry)].filter(
        ([, key]) => locateValue(key).value.start > range.start + mark.offset,
      );
      return { ...place, target: entry.value, patch: new Map(pinned.map(([name, { value }]) => [name, value])) };
    }),
  );
  const firstMarked = entries.findIndex(({ recordedDigest }) => recordedDigest !== undefined);
  return firstMarked < 0 ? [] : entries.slice(firstMarked);
}

function withMarker(text: string, { index, patch }: OverlayEntry, id: number): string | undefined {
  // A JSON patch has a target, which takes the place of this header.
  const header = isMap(patch) ? patch : fromPlainJson({ apiVersion: "v1", kind: "Any", metadata: { name: "any" } });
  const metadata = mapValues(asMap(valueAt(header, "metadata")), (value, key) =>
    key === "name" || key === "namespace" ? value : undefined,
  );
  const marker = withValueAtKeyPath(
    mapValues(asMap(header), (value, key) => (key === "apiVersion" || key === "kind" ? value : undefined)),
    ["metadata"],
    withEntry(metadata, "annotations", new Map([[markerPrefix + id, "marked"]])),
  );
  return setValueInYamlText(text, text.length, ["patches", index, "patch"], printJson(marker));
}

/** Leaves the keys of an entry of `images` that are the user's. */
export function withoutPin(
  text: string,
  { index, target, patch }: Pick<PatchEntry, "index" | "target" | "patch">,
): string | undefined {
  const rest = mapValues(asMap(target), (value, key) => (asMap(patch).has(key) ? undefined : value));
  return setValueInYamlText(text, text.length, ["images", index], rest);
}

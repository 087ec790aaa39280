/**
 * Finds the overrides that a fix has written into an overlay, and builds the overlay once more without them. That shows
 * what each one hides today, whichever base, patch or transformer sets it.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import {
  asMap,
  fromPlainJson,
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

type MarkedEntry = Omit<OverlayOverride, "objects">;

/** `render` builds the same unit from other texts. If that fails, the overrides are not the cause of any failure. */
export async function withOverrides(
  rendering: Rendering,
  { root, files }: Pick<KustomizationTree, "root" | "files">,
  render: (texts: ReadonlyMap<string, string>) => Promise<Rendering>,
): Promise<Rendering> {
  const entries = listOwnKustomizations(root, files)
    .flatMap((file) => listMarkedEntries(file, files.get(file) ?? ""))
    .slice(0, maxOverrides);
  if (entries.length === 0) return rendering;
  const texts = new Map<string, string>();
  for (const [id, entry] of entries.entries()) {
    const text = texts.get(entry.file) ?? files.get(entry.file) ?? "";
    texts.set(entry.file, (entry.section === "images" ? withoutPin(text, entry) : withMarker(text, entry, id)) ?? text);
  }
  const marked = await render(texts);
  if (marked.refusal !== undefined) return rendering;
  const objects = marked.objects.map((object) => {
    const markers = [...asMap(valueAt(object.value, "metadata", "annotations")).keys()].filter((key) =>
      key.startsWith(markerPrefix),
    );
    const value = markers.reduce((all, key) => withoutKeyPath(all, ["metadata", "annotations", key]), object.value);
    // The positions in an edited kustomization are not those of the user's text.
    const sources = new Map([...object.sources].filter(([, { file }]) => !texts.has(file)));
    return { markers, object: { ...object, value, sources } };
  });
  const overrides = entries.map((entry, id) => ({
    ...entry,
    objects: objects.flatMap(({ markers, object }) =>
      entry.section === "images" || markers.includes(markerPrefix + id) ? object : [],
    ),
  }));
  return { ...rendering, overrides, files: rendering.refusal === undefined ? rendering.files : files };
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

function listMarkedEntries(file: string, text: string): readonly MarkedEntry[] {
  const fields = getFields(findDigest(text) && parseDocumentsIfValid(file, text)[0]);
  return (["patches", "images"] as const).flatMap((section) =>
    listItems(fields.get(section)).flatMap((entry, index): MarkedEntry | readonly never[] => {
      const range = locateValue(entry).value;
      const patchText = stringAt(entry.value, "patch") ?? "";
      const mark = findDigest(section === "patches" ? patchText : text.slice(range.start, range.end));
      if (mark === undefined) return [];
      // The keys above the comment are the user's.
      const pinned = [...getFields(entry)].filter(
        ([, key]) => locateValue(key).value.start > range.start + mark.offset,
      );
      const patch =
        section === "patches"
          ? (parseDocumentsIfValid(file, patchText)[0]?.value ?? null)
          : new Map(pinned.map(([name, { value }]) => [name, value]));
      const target = section === "patches" ? valueAt(entry.value, "target") : entry.value;
      return { file, section, index, range, target, patch, recordedDigest: mark.digest };
    }),
  );
}

function withMarker(text: string, { index, patch }: MarkedEntry, id: number): string | undefined {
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

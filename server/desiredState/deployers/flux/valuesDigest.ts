/**
 * The digest by which helm-controller recognizes a release's values. Counterpart in Go: `DigestValues` of Flux's
 * pkg/chartutil.
 */

import { createHash } from "node:crypto";
import { sortKeysRecursively } from "../../../../shared/fieldpath/json.ts";
import { isMap, mergeValues, type Value } from "../../../../shared/fieldpath/value.ts";
import { printYaml } from "../../../../shared/manifest/printYaml.ts";
import type { ValuesSource } from "../../render/helm/release.ts";

/**
 * Computes helm-controller's digest of the merged values; undefined if some values are unknown. Go's YAML printer folds
 * and quotes a few strings differently. So an equal digest proves that the values are unchanged, but a different digest
 * proves nothing.
 */
export function computeValuesDigest(sources: readonly ValuesSource[]): string | undefined {
  const layers: Value[] = [];
  for (const source of sources) {
    if (typeof source === "string" || !("part" in source)) return undefined;
    layers.push(source.part.value);
  }
  const values = layers.reduce(mergeValues, new Map());
  const text =
    isMap(values) && values.size === 0 ? "" : printYaml(sortKeysRecursively(values), { indent: 2, indentSeq: false });
  return `sha256:${createHash("sha256").update(text).digest("hex")}`;
}

/** Rewrites kustomize's errors, which name the files of our copy, to name the user's. */
import path from "node:path";
import { toSlashes } from "../../files/findFiles.ts";
import type { Layer } from "./layerModel.ts";

const copiedName =
  /(?:\.\.?[\\/])?(?:layer\d+[\\/])?\b(?:object|patch|other|content|variables|transformer)(\d+)\.yaml|(?:\.\.[\\/])?\blayer(\d+)\b/g;

/** kustomize wraps the cause once for each layer, and tries each file as a folder too. */
export function findRootCause(stderr: string): string {
  const innermost =
    stderr
      .trim()
      .split(/recursed (?:accumulation of|merging from) path '[^']{0,500}': /)
      .at(-1) ?? "";
  const [cause = ""] = innermost.split("': must build at directory", 1);
  return cause.replace("accumulating resources: accumulation err='", "");
}

export function restoreFileNames(message: string, layers: readonly Layer[], top: string): string {
  const files = layers.flatMap(({ resources, inputs }) => [...resources, ...inputs.values()]);
  const paths = new Map([
    ...files.map(({ id, file }) => [id, file] as const),
    ...layers.map(({ id, file }) => [id, path.dirname(file)] as const),
  ]);
  return message.replace(copiedName, (name, fileId: string | undefined, layerId: string | undefined) => {
    const original = paths.get(Number(fileId ?? layerId));
    return original === undefined ? name : toSlashes(path.relative(top, original)) || ".";
  });
}

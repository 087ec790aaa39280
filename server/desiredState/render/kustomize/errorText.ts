/** Rewrites kustomize's errors, which name the files of our copy and quote whole inputs. */
import path from "node:path";
import { toSlashes } from "../../../io/files/public.ts";
import { type KustomizeLayer, listTreePaths } from "./layerModel.ts";

const tempFileNamePattern =
  /(?:\.\.?[\\/])?(?:layer\d+[\\/])?\b(?:object|patch|other|content|variables|transformer)(\d+)\.yaml|(?:\.\.[\\/])?\blayer(\d+)\b/g;

/**
 * Extracts the root cause from kustomize's error. kustomize wraps the cause once per layer, and adds a second error
 * from trying each file as a folder.
 */
export function findRootCause(stderr: string): string {
  const innermostError =
    stderr
      // kubectl's logger prints the error as a quoted string.
      .replace(
        /"command failed" err="(.*)"$/m,
        (_, error: string) => `"command failed" err=${error.replace(/\\(["\\])/g, "$1")}`,
      )
      .trim()
      .split(/recursed (?:accumulation of|merging from) path '[^']{0,500}': /)
      .at(-1) ?? "";
  const [cause = ""] = innermostError.split("': must build at directory", 1);
  return dropQuotedInputs(cause.replace("accumulating resources: accumulation err='", ""));
}

/** Removes the inputs that an error quotes. They may hold Secret values, and a long quotation would bury the cause. */
function dropQuotedInputs(error: string): string {
  if (error.includes("invalid literal source ")) return "a generator's literal is not of the form key=value";
  const withoutDumps = removeTextBetween(removeTextBetween(error, "literal sources [", "]: "), " with config: `", "`");
  return withoutDumps
    .replace(/\bline \[[\d ]*\] has invalid utf8 bytes.*/s, "a line is not UTF-8 text")
    .replace(/: node contents:.*/s, "")
    .replace(/ in object \{.*/s, " in an object")
    .replace(/ from \[patch: .*/s, " from an inline patch")
    .replace(/\[patch: .*/s, "an inline patch");
}

/** Removes the text from the first `start` to the last `end`. */
function removeTextBetween(text: string, start: string, end: string): string {
  const from = text.indexOf(start);
  const to = text.lastIndexOf(end);
  return from < 0 ? text : text.slice(0, from) + (to < from + start.length ? "" : text.slice(to + end.length));
}

export function restoreFileNames(message: string, layers: readonly KustomizeLayer[], repositoryRoot: string): string {
  const paths = listTreePaths(layers);
  return message.replace(tempFileNamePattern, (name, fileId: string | undefined, layerId: string | undefined) => {
    const originalPath = paths[Number(fileId ?? layerId)];
    return originalPath === undefined ? name : toSlashes(path.relative(repositoryRoot, originalPath)) || ".";
  });
}

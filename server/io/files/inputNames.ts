/** Decides by its name whether a file that is found in a folder is an input. */
import path from "node:path";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";

/** The extensions that are looked for in folders, as kubectl does. */
export const manifestExtensions: readonly string[] = [".yaml", ".yml", ".json"];

/** The extensions of files with one JSON object on each line, which dumps have and kubectl does not look for. */
export const jsonLinesExtensions: readonly string[] = [".jsonl", ".ndjson"];

export const savedObjectExtensions: readonly string[] = [...manifestExtensions, ...jsonLinesExtensions];

/**
 * Whether a file that is found in a folder is an input, judging by its name. helmfile's `.gotmpl` files count although
 * kubectl skips them, because they deploy releases and a check must mention them.
 */
export function isInputName(name: string, folder: string, includesJsonnet: boolean): boolean {
  if (name.endsWith(".gotmpl")) return name.startsWith("helmfile") || path.basename(folder) === "helmfile.d";
  return (
    manifestExtensions.some((extension) => name.endsWith(extension) && name !== extension) ||
    kustomizationNames.includes(name) ||
    (includesJsonnet && name.endsWith(".jsonnet"))
  );
}

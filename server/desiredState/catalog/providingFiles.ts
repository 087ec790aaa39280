/** Finds the files from which a ConfigMap or Secret may come, by the index alone. */
import path from "node:path";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import { generatedSourceKind, type RepositoryIndex } from "../../io/files/public.ts";

/** Lists the files that may hold, patch or generate a ConfigMap or Secret. */
export function listProvidingFiles(
  index: Pick<RepositoryIndex, "findFilesWithObject">,
  kind: string,
  name: string,
): readonly string[] {
  return [...index.findFilesWithObject(kind, name), ...listGeneratingFiles(index, name)];
}

export function listGeneratingFiles(
  index: Pick<RepositoryIndex, "findFilesWithObject">,
  name: string,
): readonly string[] {
  return index
    .findFilesWithObject(generatedSourceKind, name)
    .filter((file) => kustomizationNames.includes(path.basename(file)));
}

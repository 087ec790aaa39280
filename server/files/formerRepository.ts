/** A view of the repository as it was before some changes, to find out what a deployer's object declared then. */
import path from "node:path";
import type { Repository } from "./declarations.ts";
import { isWithin, toSlashes } from "./findFiles.ts";

/** `formerTexts` maps each changed YAML or JSON file to its previous text, or to undefined if the file was added. */
export function viewRepositoryBeforeChanges(repository: Repository, formerTexts: ReadonlyMap<string, string | undefined>): Repository {
  const { top } = repository;
  async function listFiles(): Promise<readonly string[]> {
    const relativePaths = new Set(await repository.listFiles());
    for (const [file, text] of formerTexts) {
      const relativePath = toSlashes(path.relative(top, file));
      if (text === undefined) relativePaths.delete(relativePath);
      else if (isWithin(file, top)) relativePaths.add(relativePath);
    }
    return [...relativePaths].sort();
  }
  return {
    ...repository,
    listFiles,
    exists: async (file) => (formerTexts.has(file) ? formerTexts.get(file) !== undefined : repository.exists(file)),
    readText: async (file) => (formerTexts.has(file) ? formerTexts.get(file) : repository.readText(file)),
  };
}

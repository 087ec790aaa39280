/** A view of the repository as it was before some changes, to find out what a deployer's object declared then. */
import path from "node:path";
import type { Repository } from "./declarations.ts";
import { isWithin, toSlashes } from "./findFiles.ts";

/** `formerTexts`: of each changed YAML or JSON file; undefined for one that was added. */
export function createFormerRepository(repository: Repository, formerTexts: ReadonlyMap<string, string | undefined>): Repository {
  const { top } = repository;
  async function listFiles(): Promise<readonly string[]> {
    const names = new Set(await repository.listFiles());
    for (const [file, text] of formerTexts) {
      const name = toSlashes(path.relative(top, file));
      if (text === undefined) names.delete(name);
      else if (isWithin(file, top)) names.add(name);
    }
    return [...names].sort();
  }
  return {
    ...repository,
    listFiles,
    exists: async (file) => (formerTexts.has(file) ? formerTexts.get(file) !== undefined : repository.exists(file)),
    readText: async (file) => (formerTexts.has(file) ? formerTexts.get(file) : repository.readText(file)),
  };
}

/**
 * Finds the changed files that are only documentation, so that they do not count as inputs of a unit that cannot be
 * rendered.
 */
import path from "node:path";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import {
  findMatchingFiles,
  hasDocumentationName,
  isWithin,
  listFolderAndAncestors,
  pathExists,
  readTextWithin,
} from "../../io/files/public.ts";
import { listIncludingFolders, type Sides } from "./changedInputs.ts";

/** Lists the changed documentation, except files that a kustomization includes or that a chart may read by `.Files`. */
export async function findChangedDocumentation(sides: Sides): Promise<ReadonlySet<string>> {
  const { root, changedFiles } = sides.revision;
  const verdictsByFolder = new Map<string, Promise<boolean>>();

  async function isChartThatReadsFiles(folder: string): Promise<boolean> {
    if (!(await pathExists(path.join(folder, "Chart.yaml")))) return false;
    let hasUnreadFile = false;
    const scope = { globs: ["templates/**", "values*.yaml"], roots: [folder], allowedRoots: [root] };
    const sources = await findMatchingFiles(scope, () => {
      hasUnreadFile = true;
    });
    for (const source of sources) {
      const read = await readTextWithin(source, root);
      if (read.kind !== "text" || read.text.includes(".Files")) return true;
    }
    return hasUnreadFile;
  }

  const documentation = new Set<string>();
  for (const file of changedFiles) {
    if (!hasDocumentationName(getRepositoryRelativeName(file, [root])) || listIncludingFolders(sides, file).length > 0)
      continue;
    const folders = listFolderAndAncestors(path.dirname(file)).filter((folder) => isWithin(folder, root));
    const verdicts = folders.map((folder) =>
      getOrCompute(verdictsByFolder, folder, () => isChartThatReadsFiles(folder)),
    );
    if (!(await Promise.all(verdicts)).includes(true)) documentation.add(file);
  }
  return documentation;
}

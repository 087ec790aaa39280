/** Searches the indexes that `helm repo add` and `helm repo update` have left on this machine. Nothing is downloaded. */

import path from "node:path";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { listFolder, readRegularFile } from "../../io/files/public.ts";
import { findRepositoryCache } from "../../io/remoteSources/public.ts";

/** Beside each index, Helm lists the names of its charts. */
const nameListSuffix = "-charts.txt";
const maxRepositories = 200;

/** Returns `REPO/NAME` if exactly one repository has this version of the chart. */
export async function findInHelmRepositories(name: string, version: string): Promise<string | undefined> {
  const folder = findRepositoryCache(process.env);
  const read = (file: string): Promise<Buffer | undefined> =>
    readRegularFile(path.join(folder, file), maxFileBytes.repositoryIndex).catch(() => undefined);
  const lists = (await listFolder(folder).catch(() => [])).filter((entry) => entry.name.endsWith(nameListSuffix));
  const references: string[] = [];
  for (const list of lists.slice(0, maxRepositories)) {
    if (!(await read(list.name))?.toString().split("\n").includes(name)) continue;
    const repository = list.name.slice(0, -nameListSuffix.length);
    // Parsing a large index takes seconds, so it is searched for the address of the archive or the OCI tag.
    const index = await read(`${repository}-index.yaml`);
    if (index?.includes(`${name}-${version}.tgz`) || index?.includes(`/${name}:${version}\n`))
      references.push(`${repository}/${name}`);
  }
  return references.length === 1 ? references[0] : undefined;
}

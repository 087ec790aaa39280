/** Builds a repository's history, and reviews its last change without a cluster. */
import { rmSync } from "node:fs";
import path from "node:path";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { editRepository } from "./changes.ts";
import { cli } from "./cli.ts";
import { repositoryUrl } from "./environments.ts";
import { pathWithHelm } from "./helm.ts";
import { type Repository, repositoryWith } from "./repository.ts";

/** The texts of files; undefined deletes one. */
export type Tree = Readonly<Record<string, string | undefined>>;

/** Commits each tree but the last, which stays in the working tree. */
export function createHistory(first: Readonly<Record<string, string>>, ...changes: readonly Tree[]): Repository {
  const repository = repositoryWith(first);
  repository.git("remote", "add", "origin", repositoryUrl);
  for (const [index, change] of changes.entries()) {
    if (index > 0) repository.commit();
    for (const [name, text] of Object.entries(change))
      if (text === undefined) rmSync(path.join(repository.root, name));
      else repository.write(name, text);
  }
  repository.git("update-ref", "refs/remotes/origin/main", "HEAD");
  return repository;
}

export const check = ({ root }: Repository, format: string): ReturnType<typeof cli> =>
  cli(`check -R -f . --base HEAD --changed-since HEAD -o ${format}`, {
    cwd: root,
    variables: { PATH: [pathWithHelm(), process.env.PATH].join(path.delimiter) },
  });

/** Lists the actions, gaps and errors, apart from unchanged objects. */
export async function plan(repository: Repository): Promise<readonly string[]> {
  const { units, findings }: JsonReport = JSON.parse((await check(repository, "json")).stdout);
  return [
    ...units.flatMap(({ objects, notChecked }) => [
      ...objects.flatMap(({ action, object }) =>
        action === "unchanged" ? [] : `${action} ${object.kind} ${object.name}`,
      ),
      ...notChecked.map(({ reason }) => reason),
    ]),
    ...findings.flatMap(({ severity, code }) => (severity === "error" ? `error ${code}` : [])),
  ].sort();
}

export const openEditor = (repository: Repository): ReturnType<typeof editRepository> =>
  editRepository(repository, { settings: { cluster: { connect: "off" } } });

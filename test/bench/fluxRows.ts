/** The command line on a Flux repository, against a serial loop of `kubectl kustomize`. Charts are not fetched. */

import { cpSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { changesRows } from "./changesRows.ts";
import { deployRepository } from "./deployRepository.ts";
import { type Row, readFlags } from "./figures.ts";
import { createFluxRepository } from "./fluxRepository.ts";
import { type Bench, cli, memoryRow, ratioRow, type Timed } from "./plans.ts";

const git = "git -c user.name=bench -c user.email=bench@example.org -c gc.auto=0";
/** A component that is built alone may fail, and costs the same. */
const loop = `find "$0" -name kustomization.yaml | while read -r file; do kubectl kustomize --load-restrictor LoadRestrictionsNone "\${file%/*}"; done`;

export async function fluxRows(bench: Bench, wanted: readonly string[]): Promise<readonly Row[]> {
  const { root, time, write, server, env } = bench;
  const { repository, path: folder = "kubernetes" } = readFlags();
  const generate = (name: string, count: number): void =>
    write(
      Object.fromEntries(Object.entries(createFluxRepository(count)).map(([file, text]) => [`${name}/${file}`, text])),
    );
  const commit = (name: string): Promise<Timed> =>
    time(name, ["sh", "-c", `${git} init && ${git} add . && ${git} commit -m all`], /changed/);
  const check = (name: string, expected: RegExp, ...flags: readonly string[]): Promise<Timed> =>
    time(name, [...cli, "check", "-R", "-f", name === "flux" ? folder : "kubernetes", ...flags], expected);

  if (repository === undefined) generate("flux", 100);
  else
    cpSync(repository, path.join(root, "flux"), { recursive: true, filter: (file) => path.basename(file) !== ".git" });
  await commit("flux");
  const baseline = wanted.some((name) => name !== "large" && name !== "editor")
    ? (await time("flux", ["sh", "-c", loop, folder], /kind: /)).ms
    : 0;
  const rows: Row[] = [];
  const onEmptyCluster = wanted.includes("empty") ? await check("flux", /to create/) : undefined;
  if (onEmptyCluster)
    rows.push(
      ratioRow("a Flux repository on an empty cluster / a loop of kubectl kustomize", onEmptyCluster.ms, baseline, 1.5),
      memoryRow(onEmptyCluster, 500),
    );
  if (wanted.includes("large")) {
    for (const count of [100, 1000]) {
      generate(`flux${count}`, count);
      await commit(`flux${count}`);
    }
    const small = (repository === undefined && onEmptyCluster) || (await check("flux100", /to create/));
    const large = await check("flux1000", /to create/);
    rows.push(ratioRow("1,000 generated kustomizations there / 100", large.ms, small.ms, 11), memoryRow(large, 800));
  }
  if (!["deployed", "editor", "changed"].some((name) => wanted.includes(name))) return rows;
  const refusedCount = await deployRepository(server, path.join(root, "flux"), folder, env);
  if (refusedCount > 0) console.log(`The server refused ${refusedCount} objects of the repository.`);
  const whole = await check("flux", /Nothing changes: [\d,]{3,} objects/, "--out-of-scope", "not-fetched");
  if (wanted.includes("deployed"))
    rows.push(
      ratioRow("the repository deployed and untouched / that loop", whole.ms, baseline, 1),
      memoryRow(whole, 300),
    );
  const file = await findFileWithTag(bench, folder);
  if (wanted.includes("editor")) rows.push(...(await changesRows(bench, file, tagPattern, whole.ms)));
  if (wanted.includes("changed")) {
    writeFileSync(file, readFileSync(file, "utf8").replace(tagPattern, "$1v2-"));
    const ours = await check("flux", /\b1 to update/, "--changed-since", "HEAD");
    rows.push(ratioRow("one changed image tag there, with --changed-since / that loop", ours.ms, baseline, 0.4));
    rows.push(ratioRow("the same / a whole check", ours.ms, whole.ms, 0.3));
  }
  return rows;
}

const tagPattern = /(repository: .*\n *tag: "?)/;

/** Finds the middle one of the files in which a tag follows an image's repository. */
async function findFileWithTag({ root, time }: Bench, folder: string): Promise<string> {
  const { stdout } = await time("flux", ["git", "grep", "-l", "repository: ", "--", folder], /yaml/);
  const candidates = stdout.trim().split("\n");
  const files = candidates
    .map((file) => path.join(root, "flux", file))
    .filter((file) => tagPattern.test(readFileSync(file, "utf8")));
  const file = files[Math.floor(files.length / 2)];
  if (file === undefined) throw new Error(`no file below ${folder} has an image with a repository and a tag`);
  return file;
}

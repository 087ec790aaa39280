/**
 * The program that a command names decides between Helm 3 and 4. Each verdict is compared with that program's.
 *
 * @module-tag nightly
 */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { expect, inject, test } from "vitest";
import { folderWith } from "../support/folder.ts";
import { installPackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";
import { chart, hotfix } from "./workerChart.ts";

const cluster = sharedServer();
const upgrade = "upgrade queue queue-1.0.0.tgz -f prod.yaml";

function linkHelm(helm: "helm3" | "helm4", name: string): string {
  const link = path.join(folderWith().root, name);
  symlinkSync(path.join(inject("deployers"), helm), link);
  return link;
}

test.each(["helm3", "helm"])("Helm 3, named %s, overwrites a hotfix in a release of Helm 4", async (name) => {
  const { run, shell } = await installPackedRelease(cluster, "helm4", chart);
  await shell(hotfix);
  expect(await run(`check -- helm ${upgrade}`)).toMatchObject({ code: 1 });
  const command = `${linkHelm("helm3", name)} ${upgrade}`;
  const { code, stdout } = await run(`check -- ${command}`);
  expect(code).toBe(0);
  expect(stdout).toMatch(/! image +1\.1 → 0\.9 +undoes/);
  expect(stdout).not.toContain("--force-conflicts");
  await shell(command);
});

test.each([
  ["helm4", "--labels tier=a,owner=team", true],
  ["helm4", "--timeout 300", true],
  ["helm4", "--hide-secret", true],
  ["helm4", "--history-max ten", true],
  ["helm4", "--recreate-pods", true],
  ["helm4", "--timeout 1m30s --labels tier=a --hide-secret --dry-run -o json", false],
  ["helm3", "--server-side=false", true],
  ["helm3", "--force-conflicts", true],
  ["helm3", "--force", false],
] as const)("%s with %s is refused: %s", async (helm, flags, isRefused) => {
  const { run, shell } = await installPackedRelease(cluster, "helm4", chart);
  const command = `${linkHelm(helm, "helm")} ${upgrade} ${flags}`;
  expect((await run(`check --verbose -- ${command}`)).stdout.includes("[refused-flag]")).toBe(isRefused);
  expect((await shell(`${command} || echo refused`)).trimEnd().endsWith("refused")).toBe(isRefused);
});

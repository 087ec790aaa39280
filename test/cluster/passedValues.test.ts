/**
 * An edit neither loses the values that reach Helm from no file, nor copies one of them into a file.
 *
 * @module-tag nightly
 */
import { describe, expect, test } from "vitest";
import { installPackedRelease, type PackedChart } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";
import { chart, hotfix, inputs, readImage } from "./workerChart.ts";

const cluster = sharedServer();
const timeout = 240_000;
const install = (packed: PackedChart) => installPackedRelease(cluster, "helm4", packed);
const readClaim = "kubectl get pvc/data -o jsonpath={.metadata.deletionTimestamp}";

describe("a release without a values file", () => {
  test.each([
    ["--read-release", "--set tag=1.1 --reset-then-reuse-values"],
    ["--values prod.yaml --read-release", "--reset-then-reuse-values"],
  ])("keeps its stored values at its first own value, with '%s'", { timeout }, async (options, expected) => {
    const release = await install({ ...chart, values: "", installedWith: "--set persist=true" });
    await release.shell(hotfix);
    const { stdout } = await release.run(`resolve ${inputs} --choose image=take-theirs --write ${options}`);
    expect(await release.followSteps(stdout)).toBe(expected);
    await release.upgrade(expected);
    expect(await release.shell(readImage)).toBe("example.test/queue:1.1");
    expect(await release.shell(readClaim)).toBe("");
  });

  test("gets no edit while its stored values are withheld", { timeout }, async () => {
    const { shell, runOnChart } = await install({ ...chart, values: "", installedWith: "--set persist=true" });
    await shell(hotfix);
    const { code, stderr } = await runOnChart("resolve --choose image=take-theirs --write --read-release=false");
    expect(code).not.toBe(0);
    expect(stderr).toContain("Add --read-release");
    expect(await shell("git status --porcelain")).toBe("");
  });

  test("gets no first value from fix, which cannot add the flag", { timeout }, async () => {
    const { shell, runOnChart, read } = await install({ ...chart, values: "", installedWith: "--set persist=true" });
    await shell(hotfix);
    const { code, stdout, stderr } = await runOnChart("fix --keep-live --write --read-release");
    expect(code).toBe(1);
    expect(stdout + stderr).toContain("the upgrade needs --reset-then-reuse-values");
    expect(read("prod.yaml")).toBe("");
  });
});

test("resolve names what the upgrade deletes with its stored values", { timeout }, async () => {
  const { shell, runOnChart } = await install({ ...chart, installedWith: "--set persist=true" });
  await shell(hotfix);
  expect((await runOnChart("resolve --choose image=take-theirs")).stdout).toMatch(
    /The apply deletes, whatever you choose:\n {2}PersistentVolumeClaim \S+data\n/,
  );
});

test.each([
  ["--set token=planted-4711", "your --set flags"],
  ["--read-release", "the edit would copy a value from the release's stored values"],
])("a password that is known through %s reaches no file", { timeout }, async (options, reason) => {
  const { shell, run } = await install({ ...chart, installedWith: "--set token=planted-4711" });
  await shell(
    `kubectl patch deploy/worker --type json -p '[{"op":"add","path":"/spec/template/spec/containers/0/args/1","value":"--new"}]'`,
  );
  expect((await run(`resolve ${inputs} ${options} --choose args=take-theirs --write`)).stderr).toContain(reason);
  expect(await shell("git status --porcelain")).toBe("");
});

/**
 * Exit codes and advice for inputs whose outcome was recorded from a real server. Those that need Helm or kustomize are
 * in test/cluster.
 */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { copyVerdictCase } from "../../support/verdictCase.ts";

const check = "check -f manifest.yaml --live live.yaml";

test.each([
  [
    "claim-templates-removed",
    1,
    /can't change.* Data loss: the pods will start without the PVCs files-till-N(?!.*kubectl delete)/s,
  ],
  ["roleref-empty-apigroup", 0, /^Nothing changes: 1 object/],
  ["stored-version", 1, /✗ .*storedVersions.*--subresource=status/s],
])("%s exits with %i", async (name, code, output) => {
  expect(await cli(check, { cwd: copyVerdictCase(name) })).toMatchObject({
    code,
    stdout: expect.stringMatching(output),
  });
});

test("JSON has the advice", async () => {
  const { stdout } = await cli(`${check} -o json`, { cwd: copyVerdictCase("claim-templates-removed") });
  expect(stdout).toMatch(/"advice": ?"Data loss: the pods will start without/);
  expect(stdout).toMatch(/"dataLoss": ?true/);
});

test("a generateName file is not announced as a failure", async () => {
  const { code, stdout } = await cli("check -f manifest.yaml --strict", {
    cwd: copyVerdictCase("generate-name"),
    cluster: {},
  });
  expect(code).toBe(0);
  expect(stdout).toContain("This file is for kubectl create");
  expect(stdout).not.toContain("will fail");
});

test("a failure that the user ignores exits with 0", async () => {
  const cwd = copyVerdictCase("claim-templates-removed");
  const file = path.join(cwd, "manifest.yaml");
  writeFileSync(
    file,
    readFileSync(file, "utf8").replace(
      "spec:",
      "spec: # field-ownership-ignore: immutable-field the pipeline recreates it",
    ),
  );
  expect(await cli(check, { cwd })).toMatchObject({ code: 0 });
});

test("a name with double underscores conflicts like any other", async () => {
  const run = await cli(`${check} --server-side --field-manager ci`, { cwd: copyVerdictCase("double-underscore-env") });
  expect(run).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/Logging__LogLevel__Default.* conflicts with/),
  });
});

test("the diff of a CRD has only the added property", async () => {
  const { stdout } = await cli("diff -f manifest.yaml --server-side --live live.yaml", {
    cwd: copyVerdictCase("crd-diff-empty-key"),
  });
  expect(stdout.match(/^[+-] .*/gm)?.map((line) => line.replace(/ +/, ""))).toEqual(["+owner:", "+type: string"]);
});

test("a hint does not quote a value of an embedded Secret", async () => {
  const run = await cli(`${check} --field-manager ci --server-side -o json`, {
    cwd: copyVerdictCase("nested-secret-in-hint"),
  });
  expect(run.code).toBe(0);
  expect(run.stdout + run.stderr).not.toMatch(/0731642|yaml-1.1-value/);
});

test("text that the live object holds as it is, is no placeholder", async () => {
  const cwd = copyVerdictCase("double-underscore-env");
  const replaceIn = (name: string, text: string): void =>
    writeFileSync(path.join(cwd, name), readFileSync(path.join(cwd, name), "utf8").replace(text, "<none>"));
  const checkAsCi = () => cli(`${check} --server-side --field-manager ci`, { cwd });
  replaceIn("manifest.yaml", "Warning");
  expect(await checkAsCi()).toMatchObject({ code: 0, stdout: expect.stringContaining("1 not checked") });
  replaceIn("live.yaml", "north");
  expect(await checkAsCi()).toMatchObject({ code: 1, stdout: expect.stringContaining("will fail: 1 conflict") });
});

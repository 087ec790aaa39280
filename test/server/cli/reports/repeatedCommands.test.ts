import { expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../../support/cli.ts";
import { conflictingKeysFlags, printConflictingKeys } from "../../../support/conflictingKeys.ts";
import { countCalls } from "../../../support/countCalls.ts";
import { folderWith } from "../../../support/folder.ts";

/** Runs a command on a ConfigMap whose keys all conflict with one former manager. */
async function printReport(command: "check" | "resolve", keyCount: number, namespace = "shop"): Promise<string> {
  const keys = Array.from({ length: keyCount }, (_, index) => `key${index}`);
  const print = (value: string, metadata: object): string =>
    JSON.stringify({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "texts", ...metadata },
      data: Object.fromEntries(keys.map((key) => [key, value])),
    });
  const fieldsV1 = { "f:data": Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) };
  const managedFields = [{ manager: "former", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1 }];
  const { root } = folderWith({
    "app.json": print("new", namespace === "" ? {} : { namespace }),
    "live.json": print("old", { namespace: "shop", managedFields, resourceVersion: "1", uid: "u" }),
  });
  const { stdout } = await cli(`${command} -f app.json --live live.json --server-side --field-manager ci -o json`, {
    cwd: root,
  });
  return stdout;
}

async function listFindings(keyCount: number): Promise<JsonReport["findings"]> {
  return JSON.parse(await printReport("check", keyCount)).findings;
}

test.each([2, 100])("%i findings share one copy of their patch", async (keyCount) => {
  const [first, ...others] = await listFindings(keyCount);
  expect(first?.command).toMatch(/^kubectl patch/);
  expect(others.map(({ command, sameCommandAs }) => command ?? sameCommandAs)).toEqual(Array(keyCount - 1).fill(0));
});

test.each([
  ["resolve", "fields"],
  ["check", "findings"],
] as const)("%s prints as much for each of many fields as for each of a few", async (command, list) => {
  const few = await printReport(command, 20);
  const many = await printReport(command, 60);
  expect(many.length).toBeLessThan(3.1 * few.length);
  const report = JSON.parse(many);
  const findLast = (wanted: string) =>
    report[list].at(-1).resolutions.find(({ intent }: { intent: string }) => intent === wanted);
  const { commandAt } = findLast("take-over").steps[0];
  expect(commandAt.reduce((at: never, key: string) => at[key], report)).toMatch(/^kubectl patch/);
  expect(findLast("keep-mine").consequences).toMatchObject([{ path: report[list].at(-1).path }]);
});

test("a force lists only its own field if the manifest has no namespace", async () => {
  const { path, resolutions } = JSON.parse(await printReport("resolve", 3, "")).fields[1];
  expect(resolutions.find(({ intent }: { intent: string }) => intent === "keep-mine").consequences).toMatchObject([
    { path, object: { namespace: "shop" } },
  ]);
});

test("resolve gives each of many hotfixed fields its own edit, without a trial or a patch of its own", async () => {
  const files = printConflictingKeys(1, 40);
  const { root } = folderWith({
    ...files,
    "live.json": files["live.json"]?.replace("some-operator", "kubectl-edit") ?? "",
  });
  let stdout = "";
  const trialCount = await countCalls("tryChoices", async () => {
    ({ stdout } = await cli(`resolve ${conflictingKeysFlags} -o json`, { cwd: root }));
  });
  expect(trialCount).toBeLessThan(40);
  expect(JSON.parse(stdout).fields[5].resolutions.slice(0, 2)).toMatchObject([
    {
      intent: "take-theirs",
      laterEdit: "conflicts",
      steps: [{ edits: [{ range: { start: { line: 13 } }, newText: "live" }] }],
    },
    { intent: "leave", steps: [{ edits: [{ range: { start: { line: 13 }, end: { line: 14 } }, newText: "" }] }] },
  ]);
});

test("Keep mine lists what it does to a field whose own Keep mine has other steps", async () => {
  const print = (data: object, metadata = {}): string =>
    JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a", namespace: "b", ...metadata }, data });
  const own = (manager: string, operation: string, fields: object) => ({
    ...{ manager, operation, apiVersion: "v1", fieldsType: "FieldsV1" },
    fieldsV1: { "f:data": fields },
  });
  const managedFields = [
    own("ci", "Apply", { "f:size": {} }),
    own("kubectl-edit", "Update", { "f:mode": {}, "f:debug": {} }),
  ];
  const { root } = folderWith({
    "app.json": print({ size: "small", mode: "slow" }),
    "live.json": print({ size: "small", mode: "fast", debug: "on" }, { managedFields, resourceVersion: "1", uid: "u" }),
  });
  const line = "resolve -f app.json --live live.json --server-side --force-conflicts --field-manager ci -o json";
  const { fields } = JSON.parse((await cli(line, { cwd: root })).stdout);
  const { resolutions } = fields.find(({ path }: { path: string }) => path === ".data.debug");
  const { consequences } = resolutions.find(({ intent }: { intent: string }) => intent === "keep-mine");
  expect(consequences.map(({ path }: { path: string }) => path).sort()).toEqual([".data.debug", ".data.mode"]);
});

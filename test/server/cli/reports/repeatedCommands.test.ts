import { expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";

/** Runs a command on a ConfigMap whose keys all conflict with one former manager. */
async function printReport(command: "check" | "resolve", keyCount: number): Promise<string> {
  const keys = Array.from({ length: keyCount }, (_, index) => `key${index}`);
  const print = (value: string, metadata: object): string =>
    JSON.stringify({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "texts", namespace: "shop", ...metadata },
      data: Object.fromEntries(keys.map((key) => [key, value])),
    });
  const fieldsV1 = { "f:data": Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) };
  const managedFields = [{ manager: "former", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1 }];
  const { root } = folderWith({
    "app.json": print("new", {}),
    "live.json": print("old", { managedFields, resourceVersion: "1", uid: "u" }),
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

test("resolve prints as much for each of many fields as for each of a few", async () => {
  const few = await printReport("resolve", 20);
  const many = await printReport("resolve", 60);
  expect(many.length).toBeLessThan(3.1 * few.length);
  const report = JSON.parse(many);
  const findLast = (wanted: string) =>
    report.fields.at(-1).resolutions.find(({ intent }: { intent: string }) => intent === wanted);
  const { commandAt } = findLast("take-over").steps[0];
  expect(commandAt.reduce((at: never, key: string) => at[key], report)).toMatch(/^kubectl patch/);
  expect(findLast("keep-mine").consequences).toMatchObject([{ path: report.fields.at(-1).path }]);
});

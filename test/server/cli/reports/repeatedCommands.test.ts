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

test("each of a few findings has its command", async () => {
  expect((await listFindings(3)).map(({ command }) => command?.slice(0, 13))).toEqual(Array(3).fill("kubectl patch"));
});

test("hundreds of findings point to the first copy of their one patch", async () => {
  const findings = await listFindings(400);
  const copies = findings.filter(({ command }) => command !== undefined);
  expect(JSON.stringify(findings).length).toBeLessThan(3_000_000);
  expect(new Set(findings.slice(copies.length).map(({ sameCommandAs }) => sameCommandAs))).toEqual(new Set([0]));
});

test("each of a few fields of resolve has its command and consequences", async () => {
  expect(await printReport("resolve", 3)).not.toMatch(/commandAt|consequencesAt/);
});

/** With `--base`, the base's Application is the live one. The deletions are those of Argo CD 3.6. */
import { describe, expect, test } from "vitest";
import { application, claim, toYaml } from "../../../support/environments.ts";
import { configMap, printObjects } from "../../../support/linkedObjects.ts";
import { createHistory, plan } from "../../../support/reviewedHistory.ts";

const settings = printObjects(configMap("settings"));
const data = toYaml(claim("fast"));

describe.each([
  { syncPolicy: { applicationsSync: "create-only" } },
  { ignoreApplicationDifferences: [{ jsonPointers: ["/spec/source/path"] }] },
])("an ApplicationSet with %j leaves its Application at the old folder", (options) => {
  function printSet(folder: string): string {
    const { metadata, spec } = application("db", folder);
    return toYaml({
      ...application("all", ""),
      kind: "ApplicationSet",
      spec: { generators: [{ list: { elements: [{}] } }], template: { metadata, spec }, ...options },
    });
  }
  const tree = { "cluster/set.yaml": printSet("old"), "old/settings.yaml": settings, "old/claim.yaml": data };
  const change = { "cluster/set.yaml": printSet("new"), "new/settings.yaml": settings };

  test("so a claim that the new folder lacks stays", async () => {
    expect(await plan(createHistory(tree, change))).toEqual(["update ApplicationSet all"]);
  });

  test("so a claim that moves to the new folder is deleted", async () => {
    const move = { ...change, "old/claim.yaml": undefined, "new/claim.yaml": data };
    expect(await plan(createHistory(tree, move))).toEqual([
      "delete PersistentVolumeClaim data",
      "update ApplicationSet all",
    ]);
  });
});

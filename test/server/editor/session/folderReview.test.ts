/** A plain manifest may be applied alone or with its folder, and the review has to hold for both. */

import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import { liveCluster } from "../../../support/cluster.ts";
import { startSession } from "../../../support/session.ts";
import { now, objectOf } from "../../../support/snapshots.ts";

const printConfig = (name: string, value = "ours"): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop}\ndata: {a: ${value}}\n`;
const records =
  '[{manager: ops, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:a": {}}}}]';
const getRowId = (name: string): string => `ConfigMap/shop/${name}:.data.a`;

/** Opens web.yaml, whose value conflicts. In the cluster, every ConfigMap has the value "theirs". */
async function openFolder(siblings: Readonly<Record<string, string>>) {
  const { cluster } = liveCluster(
    ({ kind, name }) =>
      kind === "ConfigMap"
        ? objectOf(printConfig(name, "theirs").replace("shop}", `shop, managedFields: ${records}}`))
        : undefined,
    (apiVersion, name) => {
      const known = findBundledKind(apiVersion, name);
      return known && { ...known, resource: name, verbs: ["get"] };
    },
    now,
  );
  const files = { "web.yaml": printConfig("web"), ...siblings };
  const settings = { apply: { manager: "ci" } };
  const { session, open } = startSession(files, { settings, cluster, debounceMs: 0, now: () => now });
  onTestFinished(() => session.dispose());
  open("web.yaml", files["web.yaml"]);
  await session.waitForLiveReads("web.yaml");
  async function review(intentsByName: Readonly<Record<string, string>>, includesSiblings = false) {
    const choices = new Map(Object.entries(intentsByName).map(([name, intent]) => [getRowId(name), intent]));
    const removal = await session.getUnownedFields("web.yaml", { review: { choices, includesSiblings } });
    return removal ?? expect.unreachable();
  }
  return { session, review };
}

const listAppliedFiles = (line = ""): readonly string[] => line.match(/\w+\.yaml/g) ?? [];

test("the review names a failing sibling, and its verdict and command cover only its own file", async () => {
  const { review } = await openFolder({ "api.yaml": printConfig("api"), "db.yaml": printConfig("db", "theirs") });
  const { verdict, siblings, applyLine } = await review({ web: "keep-mine" });
  expect(verdict?.text).toBe(
    "The apply of web.yaml will succeed if you apply once with --force-conflicts, and overwrite 1 value of others",
  );
  expect(siblings).toEqual({ names: ["api.yaml"], areIncluded: false });
  expect(listAppliedFiles(applyLine)).toEqual(["web.yaml"]);
});

test("with the siblings, force waits for their choices, and the edits and the command cover them", async () => {
  const { session, review } = await openFolder({ "api.yaml": printConfig("api") });
  expect(await review({ web: "keep-mine" }, true)).toMatchObject({
    verdict: { outcome: "fails" },
    applyLine: undefined,
  });
  const forced = await review({ web: "take-theirs", api: "keep-mine" }, true);
  expect(listAppliedFiles(forced.applyLine)).toEqual(["web.yaml", "api.yaml"]);
  const edited = await review({ web: "take-theirs", api: "take-theirs" }, true);
  expect(edited.verdict?.text).toBe("After these edits, the apply of web.yaml and api.yaml will succeed");
  expect(edited.files.map((file) => path.basename(file.path))).toEqual(["web.yaml", "api.yaml"]);
  expect((await session.compareField("web.yaml", { field: getRowId("api") }))?.theirs).toContain("theirs");
});

test("a sibling that does not parse keeps the folder from succeeding", async () => {
  const { review } = await openFolder({ "api.yaml": `${printConfig("api")}  b: [\n` });
  const { verdict, siblings } = await review({ web: "take-theirs" }, true);
  expect(siblings?.names).toEqual(["api.yaml"]);
  expect(verdict?.outcome).toBe("notChecked");
});

test.each([
  ["a sibling that applies", { "api.yaml": printConfig("api", "theirs") }, "the apply"],
  ["a file that is no manifest", { "compose.yaml": "services: {}\n" }, "the apply"],
  ["a conflict in a subfolder", { "more/api.yaml": printConfig("api") }, "the apply"],
  ["another file with the same object", { "staging.yaml": printConfig("web", "other") }, "the apply of web.yaml"],
])("%s does not fail the folder", async (_, files, subject) => {
  const { review } = await openFolder(files);
  const { verdict, siblings } = await review({ web: "take-theirs" });
  expect([verdict?.text, siblings]).toEqual([`After these edits, ${subject} will succeed`, undefined]);
});

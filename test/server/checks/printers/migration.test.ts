import { expect, test } from "vitest";
import { createSnapshotHider, noSecrets } from "../../../../server/applyPlan/masking/public.ts";
import { buildMigrationDiff } from "../../../../server/checks/printers/migration.ts";
import { readFixture } from "../../../support/fixture.ts";

/** A line diff of both documents, with + and - prefixes. */
function diffOf(source: string): string {
  const [snapshot] = readFixture(source).snapshots;
  const documents = snapshot && buildMigrationDiff(snapshot, createSnapshotHider(snapshot, noSecrets));
  if (documents === undefined || "problem" in documents) return documents?.problem ?? "no object";
  const before = documents.before.split("\n");
  const after = documents.after.split("\n");
  const added = after.filter((line) => !before.includes(line));
  return [
    ...added.map((line) => `+${line}`),
    ...before.map((line) => (after.includes(line) ? ` ${line}` : `-${line}`)),
  ].join("\n");
}

const manifest = `//- manifest manager=ci
metadata: {name: web}
data: {a: "2"}
//- live context=prod
`;

test("shows the object before and after, headed by the migration's effects", () => {
  const set = "# @kubectl-client-side-apply=Update";
  expect(
    diffOf(`${manifest}metadata:
  name: web
  annotations: {kubectl.kubernetes.io/last-applied-configuration: '{}'} ${set}
data:
  a: "1"   ${set}
  gone: x  ${set}
`),
  ).toBe(`+# After the migration
+  a: "2"
 # The first server-side apply needs --force-conflicts: data.a conflicts only with your own earlier applies
 # The first server-side apply will delete data.gone (live "x")
 # The first server-side apply will change 1 field to what the file says
-# Live (context prod, namespace shop)
 apiVersion: v1
 kind: ConfigMap
 metadata:
   name: web
 data:
-  a: "1"
-  gone: x
 `);
});

test("an object not applied client-side has no diff", () => {
  expect(diffOf(`${manifest}data:\n  a: "1" # @ci\n`)).toBe("nothing to migrate, it was not applied client-side");
});

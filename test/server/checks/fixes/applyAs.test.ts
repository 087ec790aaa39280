import { expect, test } from "vitest";
import { listSimulatedFixes } from "../../../../server/checks/fixes/fixes.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { applied, checkFix, fixIds } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";
import { documentsOf } from "../../../support/snapshots.ts";

const live = `
//- live
data:
  a: x         # @provisioner=Update
  b: old         # @kubectl-edit=Update`;

test("offers each candidate manager, and kubectl", () =>
  expect(
    fixIds(`
//- manifest manager=auto
kind: ConfigMap
data: { a: x, b: old }${live}
`),
  ).toEqual(["apply-as", "apply-as"]));

test("inserts the comment at the top", () =>
  checkFix(
    `
//- manifest manager=auto
apiVersion: v1
kind: ConfigMap
metadata: { name: web, namespace: shop }
data: { a: x, b: old }${live}
`,
    "apply-as provisioner",
    `# field-manager: provisioner
apiVersion: v1
kind: ConfigMap
metadata: { name: web, namespace: shop }
data: { a: x, b: old }
`,
  ));

test("inserts the comment after the document separator", () =>
  checkFix(
    `
//- manifest manager=auto
---
apiVersion: v1
kind: ConfigMap
metadata: { name: web, namespace: shop }
data: { a: x, b: old }${live}
`,
    "apply-as kubectl",
    `---
# field-manager: kubectl
apiVersion: v1
kind: ConfigMap
metadata: { name: web, namespace: shop }
data: { a: x, b: old }
`,
  ));

test.each(["", "--- # first\n", "\uFEFF"])("the directive that it writes is read back, after %j", (head) => {
  const { snapshots, text } = readFixture(`
//- manifest manager=auto
${head}apiVersion: v1
kind: ConfigMap
metadata: { name: web, namespace: shop }
data: { a: x, b: old }${live}
`);
  const [given] = snapshots;
  const [finding] = given === undefined ? [] : checkSnapshot(given);
  if (given === undefined || finding === undefined) throw new Error("nothing found");
  const [offer] = listSimulatedFixes({ ...finding, snapshot: given });
  expect(documentsOf(applied(text, offer?.edits ?? []))[0]?.objects[0]?.directives.manager).toBe("provisioner");
});

test("JSON has no comments: nothing is offered", () =>
  expect(
    fixIds(`
//- manifest manager=auto
{ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "web", "namespace": "shop" }, "data": { "a": "x", "b": "old" } }${live}
`),
  ).toEqual([]));

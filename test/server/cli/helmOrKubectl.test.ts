/** A plain file whose object Helm made may be the output of `helm template`, or be applied with kubectl. */

import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { allClear } from "../../support/allClear.ts";
import { cli } from "../../support/cli.ts";
import { setUp } from "../../support/resolve.ts";

const live = "data:\n  a: old # @helm\n  b: x # @helm\n";
const changed = "kind: ConfigMap\ndata:\n  a: new\n  b: x\n";

function check(manifest: string, { flags = "", comment = "", liveText = live } = {}) {
  const { root, text } = setUp(manifest, liveText);
  writeFileSync(path.join(root, "web.yaml"), comment + text);
  return cli(`check -f web.yaml --live live.json${flags}`, { cwd: root });
}

test("a change that would conflict as kubectl's is no all-clear", async () => {
  const { stdout } = await check(changed);
  expect(stdout).toContain(
    "! ConfigMap web: Apply will fail if kubectl applies this file with --server-side: Helm set data.a",
  );
  expect(stdout).not.toMatch(allClear);
});

const labelled = `${changed}metadata:\n  name: web\n  namespace: shop\n  labels: {app.kubernetes.io/managed-by: Helm}\n`;
const comment = "---\n# Source: shop/templates/settings.yaml\n";

test("the label and the comment of helm template do not decide it, since kubectl may apply that output", async () => {
  const { stdout } = await check(labelled, { comment });
  expect(stdout).toContain("! ConfigMap web: Apply will fail if kubectl applies this file");
  expect(stdout).not.toMatch(allClear);
});

test("a rendered file that has the live values has no finding", async () => {
  const { stdout } = await check("kind: ConfigMap\ndata:\n  a: old\n  b: x\n", { comment });
  expect(stdout).toContain("Nothing changes: 1 object");
});

test("a conflict over a notation is a condition of the verdict, and no finding", async () => {
  const { stdout, code } = await check("kind: ResourceQuota\nspec:\n  hard:\n    cpu: 0.5\n", {
    comment,
    liveText: "spec:\n  hard:\n    cpu: 500m # @helm\n",
  });
  expect(stdout).toContain("the apply fails if kubectl applies this file with --server-side");
  expect(stdout).not.toMatch(/^! |^The .* will succeed|Nothing changes/m);
  expect(code).toBe(0);
});

test("a new field cannot conflict, and gets no finding", async () => {
  expect((await check("kind: ConfigMap\ndata:\n  a: old\n  b: x\n  c: new\n")).stdout).toMatch(allClear);
});

test.each([
  [{ comment: "# field-manager: helm\n" }, 0],
  [{ comment: "# field-manager: kubectl\n" }, 1],
  [{ flags: " --server-side" }, 1],
])("%o decides it", async (options, expectedCode) => {
  const { stdout, code } = await check(changed, options);
  expect(stdout).not.toContain("who-applies");
  expect(code).toBe(expectedCode);
});

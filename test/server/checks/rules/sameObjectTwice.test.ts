import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";

describe("an earlier document defines the same object", () => {
  test.each(["", "state=denied", "state=absent"])("is reported regardless of the live object %s", (state) =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
metadata:
  name: web
  ^^^^ warning same-object-twice Apply will delete data.b and labels.app
  namespace: shop
data:
  a: x
//- live ${state}
data:
  a: x     # @ci
//- before
kind: ConfigMap
metadata: { name: web, namespace: shop, labels: { app: web } }
data:
  a: y
  b: x
`),
  );

  test("the warning stays if the later document has all fields of the earlier", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
metadata:
  name: web
  ^^^^ warning same-object-twice Apply will write this object twice
  namespace: shop
data:
  a: x
  b: x
//- before
kind: ConfigMap
data:
  a: y
`));
});

test("the first document has no finding", () => {
  const [snapshot] = readFixture("//- manifest\nkind: ConfigMap\ndata: { a: x }").snapshots;
  expect(snapshot?.duplicates).toBeUndefined();
});

test("text that does not parse has no finding", () =>
  checkDiagnostics(`
//- manifest
kind: ConfigMap
data: {
  a: x
//- before
kind: ConfigMap
data:
  b: x
`));

test("a rendered duplicate is not said to be in the same file", () => {
  const { snapshots } = readFixture(
    "\n//- manifest\nkind: ConfigMap\ndata: {a: x}\n//- before\nkind: ConfigMap\ndata: {a: z}\n",
  );
  const findings = snapshots.flatMap((snapshot) => checkSnapshot({ ...snapshot, rendered: "alone" }));
  expect(findings.map(({ message }) => message)).toEqual([
    expect.stringContaining("the rendered output defines it earlier"),
  ]);
});

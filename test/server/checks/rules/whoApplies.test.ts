import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { check, read, record, settings } from "./threeWayDiffFixtures.ts";

test("asks for the applier of an object created by an unknown program", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
^^^^ information who-applies 💡 "provisioner" … 2 fields
data:
  a: one
  b: two
  c: three
  ^ warning apply-conflict 💡 Apply will fail with --server-side, or else overwrite another manager's value: kubectl edit changed c
//- live
data:
  a: one         # @provisioner=Update
  b: two         # @provisioner=Update
  c: other     # @kubectl-edit=Update
`));

test("asks if only a status manager is recorded", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
^^^^ information who-applies 💡 no manager
data:
  a: one
//- live
data:
  a: one
metadata:
  name: web
  namespace: shop
  labels:
    touched: yes   # @status-writer=Update/status
`));

test("a backup tool that restored the object is no applier", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
^^^^ information who-applies 💡 "gkebackup"
data:
  a: one
  b: two
  ^ warning apply-conflict 💡
//- live
data:
  a: one         # @gkebackup=Update
  b: old         # @gkebackup=Update
`));

test("does not ask if the applier is inferred", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
data:
  a: one
  b: two
  c: three
//- live
data:
  a: one   # @ci
  b: two   # @ci
  c: three   # @ci
`));

test("does not ask in an assumed namespace, where the live object may be unrelated", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
metadata: { name: web }
data:
  a: one
  b: two
  c: three
//- live
data:
  other: x   # @ci
`));

test("does not ask if the owners are unknown", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
data:
  a: one
//- live state=ownersUnknown
data:
  a: one
`));

test("does not ask about text that does not parse", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
data: [
//- live
data:
  a: one   # @provisioner=Update
`));

test("does not ask about a stale live object", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
data:
  a: new
  b: new
//- live state=stale context=prod
data:
  a: one   # @provisioner=Update
  b: one   # @provisioner=Update
`));

test.each([
  ["eks", '"eks"'],
  ["cluster-version-operator", '"cluster-version-operator"'],
  ["deploy@node-1", "the k3s or RKE2 server"],
])("%s is not taken for the user, and may revert the edit", (manager, actor) =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
^^^^ warning controlled-object An edit may be reverted: ${actor} manages this ConfigMap and sets data.b
^^^^ information who-applies 💡 "${manager}" set most of its fields
data:
  a: one
  b: edited
  ^ warning apply-conflict 💡
//- live
data:
  a: one         # @${manager}
  b: two         # @${manager}
`),
);

test("a custom resource that the user applied is not the operator's, however much that has written back", () =>
  checkDiagnostics(`
//- manifest manager=ci
apiVersion: example.com/v1
kind: Search
spec:
  version: "9"
  size: 1
  ^^^^ error apply-conflict 💡
//- live
spec:
  version: "9" # @ci
${["size", "a", "b", "c", "d", "e", "f"].map((key) => `  ${key}: 2 # @search-operator=Update`).join("\n")}
`));

test("a user who applies under an operator's name gets no warning", () =>
  checkDiagnostics(`
//- manifest manager=release-operator
kind: ConfigMap
data:
  a: edited
//- live
data:
  a: one         # @release-operator
`));

test.each([
  [
    "kube-system",
    "^^^^ warning controlled-object An edit may be reverted: the add-on manager manages this ConfigMap\n",
  ],
  ["shop", ""],
])("the add-on manager's applies in %s are told from the user's by their label", (namespace, marker) =>
  checkDiagnostics(`
//- manifest manager=kubectl-client-side-apply with=client-side
kind: ConfigMap
${marker}metadata:
  name: web
  namespace: ${namespace}
  labels:
    addonmanager.kubernetes.io/mode: Reconcile
data:
  a: edited
//- live
metadata:
  name: web
  namespace: ${namespace}
  labels:
    addonmanager.kubernetes.io/mode: Reconcile # @kubectl-client-side-apply=Update
data:
  a: one # @kubectl-client-side-apply=Update
`),
);

describe("once another manager has taken all of the applier's fields", () => {
  const readSelector = (live: string) =>
    read(
      "manager=auto",
      "kind: Service\nspec:\n  selector: {app: db, zone: a}",
      `spec:\n  selector: ${live} # @kubectl-patch=Update`,
    );

  test.each([
    ["an added key", "{app: db, zone: a, tier: main}", "with --server-side: kubectl patch"],
    ["a removed key", "{app: db}", "with --server-side: kubectl patch"],
    ["a changed key", "{app: db, zone: b}", "with --server-side, or else overwrite"],
  ])("%s is a warning with Take theirs and Remove", (_, live, words) => {
    const snapshot = readSelector(live);
    expect(check(snapshot)).toEqual(["information who-applies .kind", "warning apply-conflict .spec.selector"]);
    const { message, contested } = checkSnapshot(snapshot)[1] ?? {};
    expect(message).toContain(words);
    expect(contested?.offers.map(({ intent }) => intent)).toEqual(expect.arrayContaining(["take-theirs", "leave"]));
    expect(contested?.offers.some(({ isRecommended }) => isRecommended)).toBe(false);
  });
});

test("Remove is not offered if one of the likely tools would delete the live value", () => {
  const live = `${record({ data: { a: "old", x: "1", y: "1", z: "1" } })}data:
  a: fix # @kubectl-edit=Update
  other: x # @second`;
  const snapshot = read("manager=auto", settings("a: old, b: new, c: new"), live);
  const { contested } = checkSnapshot(snapshot).find(({ code }) => code === "apply-conflict") ?? {};
  expect(snapshot.applier.decided).toBe(false);
  expect(contested?.offers.map(({ intent }) => intent)).toEqual(["take-theirs"]);
  expect(contested?.removalObstacle).toBeDefined();
});

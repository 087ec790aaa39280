/** What is reported where the applier is uncertain, takes fields over, or is not the object's only author. */
import { expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { getFinalApplyOutcome } from "../../../../shared/ownership/refusals/outcome.ts";
import { readFixture } from "../../../support/fixture.ts";

function analyze(options: string, data: string, live: string) {
  const { snapshots } = readFixture(
    `//- manifest ${options}\nkind: ConfigMap\nmetadata: { name: web, namespace: shop }\ndata: ${data}\n//- live\n${live}\n`,
  );
  return {
    findings: snapshots.flatMap(checkSnapshot),
    verdicts: snapshots.map((snapshot) => getFinalApplyOutcome(snapshot).verdict),
  };
}

test.each([
  ["is reported if it holds for both", "ops", ["who-applies", "apply-conflict"], "conflict"],
  ["is only a warning if one of them forces", "argocd-controller", ["who-applies", "apply-conflict"], "undecided"],
])("with two possible appliers, a conflict %s", (_, second, codes, verdict) => {
  const found = analyze(
    "manager=auto",
    "{ a: new }",
    `data:\n  a: x  # @operator=Update\n  p: x  # @ci\n  q: x  # @${second}`,
  );
  expect(found.findings.map(({ code }) => code)).toEqual(codes);
  expect(found.verdicts).toEqual([verdict]);
});

test.each(["kubectl", "kubectl-create=Update", "before-first-apply=Update"])(
  "Flux removes what it takes over from %s",
  (owner) => {
    const { findings } = analyze(
      "manager=kustomize-controller force=on",
      "{ a: x }",
      `data:\n  a: x  # @${owner}\n  b: x  # @${owner}`,
    );
    expect(findings).toMatchObject([
      { code: "removes-field", verdict: "changes", detail: expect.stringContaining("data.b") },
    ]);
  },
);

test.each([
  ["a changed object names its controller's source", "new", true, ["Change Deployment web instead"]],
  ["an unchanged object is quiet", "x", true, []],
  ["an owner that is no controller is quiet", "new", false, []],
])("ownerReferences: %s", (_, value, controller, advice) => {
  const live = `metadata:
  name: web
  namespace: shop
  labels: { pod-template-hash: abc }
  ownerReferences: [{ apiVersion: apps/v1, kind: ReplicaSet, name: web-abc, uid: "1", controller: ${controller} }]
data:
  a: x  # @ci`;
  expect(analyze("", `{ a: ${value} }`, live).findings.map((finding) => finding.advice)).toEqual(advice);
});

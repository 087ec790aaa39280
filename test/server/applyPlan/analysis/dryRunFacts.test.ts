import { expect, test } from "vitest";
import { withDryRunFacts } from "../../../../server/applyPlan/analysis/dryRunFacts.ts";
import { listProblems } from "../../../../server/checks/rules/check.ts";
import type { DryRunOutcome } from "../../../../shared/apply/dryRunOutcome.ts";
import type { ApplyPolicy } from "../../../../shared/ownership/model/applyPolicy.ts";
import { withReleasedManifest } from "../../../../shared/ownership/model/releaseState.ts";
import { getServerAnswer } from "../../../../shared/ownership/model/serverAnswer.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { buildDryRunRequest } from "../../../../shared/ownership/refusals/dryRun/request.ts";
import { getFinalApplyOutcome } from "../../../../shared/ownership/refusals/outcome.ts";
import { readFixture } from "../../../support/fixture.ts";
import { applier, objectOf } from "../../../support/snapshots.ts";

const [saved = expect.unreachable()] = readFixture(`
//- manifest  manager=ci
kind: ConfigMap
data:
  a: new
//- live
data:
  a: old    # @ci
  b: theirs # @kubectl-edit=Update
`).snapshots;
const source = { from: "cluster", context: "test", namespace: "default", namespaceAssumed: false } as const;
const plain = { ...saved, live: { ...saved.live, source } } as Snapshot;
const withPolicy = (policy: Partial<ApplyPolicy>): Snapshot => ({ ...plain, policy: { tool: "Tool", ...policy } });

const unchanged: DryRunOutcome = { kind: "accepted", object: getUpToDateLiveObject(plain.live) ?? null };
const invalid: DryRunOutcome = { kind: "refused", code: 422, message: "is invalid", causes: [] };

function answer(sent: Snapshot, outcome: DryRunOutcome, current = sent): Snapshot {
  const request = buildDryRunRequest(sent);
  if ("problem" in request) throw new Error(request.problem);
  return withDryRunFacts(current, { request, outcome, changedPaths: [] });
}

test("an answer holds neither for a derived snapshot nor for another request", () => {
  const answered = answer(plain, unchanged);
  expect(getFinalApplyOutcome(answered).verdict).toBe("unchanged");
  expect(getFinalApplyOutcome({ ...answered }).verdict).toBe("changes");
  expect(getServerAnswer(answer(plain, unchanged, { ...plain, applier: applier("other") }))).toBeUndefined();
});

const managerAdoption = { entries: [{ manager: "kubectl-edit" }], adoptsWithoutForce: true, because: "" } as const;

test.each<[string, Snapshot, DryRunOutcome, string]>([
  ["an unpredicted refusal", plain, invalid, "refused"],
  ["a refusal that leads to recreation", withPolicy({ recreation: { because: "" } }), invalid, "changes"],
  ["an acceptance without the deployer's adoption", withPolicy({ managerAdoption }), unchanged, "changes"],
  ["a refusal without the deployer's adoption", withPolicy({ managerAdoption }), invalid, "changes"],
  [
    "a refusal of the deployer's own dry run",
    withPolicy({ managerAdoption: { ...managerAdoption, followsDryRun: true } }),
    invalid,
    "refused",
  ],
  [
    "a refusal by a CRD that changes first",
    { ...plain, kind: { ...plain.kind, typeBeforeApply: plain.kind.type } },
    invalid,
    "changes",
  ],
])("the verdict after %s", (_name, snapshot, outcome, verdict) => {
  expect(getFinalApplyOutcome(answer(snapshot, outcome)).verdict).toBe(verdict);
});

test("Helm's ownership check outlasts an accepted dry run, and does not hide a denial", () => {
  const release = { name: "shop", namespace: "default", storageNamespace: "default", skipsOwnershipCheck: false };
  const forced = { ...withPolicy({ release }), applier: applier("helm", { force: true }) };
  const snapshot = withReleasedManifest(forced, "lacks", forced.object.value);
  const listErrors = (outcome: DryRunOutcome) =>
    listProblems(answer(snapshot, outcome))
      .flatMap(({ severity, code }) => (severity === "error" ? code : []))
      .sort();
  expect(listErrors(unchanged)).toEqual(["release-ownership"]);
  expect(listErrors({ ...invalid, origin: "policy" })).toEqual(["apply-fails", "release-ownership"]);
});

test("a Secret's stringData is sent as data if the deployer converts it", () => {
  const head = "apiVersion: v1\nkind: Secret\nmetadata: {name: s, namespace: default}\n";
  const [secret = expect.unreachable()] = readFixture(`\n//- manifest  manager=ci\n${head}`).snapshots;
  const request = buildDryRunRequest({
    ...secret,
    object: { ...secret.object, value: objectOf(`${head}stringData: {a: b}\n`) },
    live: { state: "absent", source },
    policy: { tool: "Flux", roundTripsThroughGoTypes: true },
  });
  expect(request).toHaveProperty("object", objectOf(`${head}data: {a: ${btoa("b")}}\n`));
});

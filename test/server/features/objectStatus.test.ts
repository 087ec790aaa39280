import { expect, test } from "vitest";
import { describeObjectStatus } from "../../../server/features/objectStatus.ts";
import type { Applier, LiveLookupResult } from "../../../shared/ownership/snapshot.ts";
import { readFixture } from "../../support/fixture.ts";
import { applier } from "../../support/snapshots.ts";

const [base] = readFixture(`
//- manifest
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  a: x
  b: z
//- live context=prod
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  a: old   # @other
`).snapshots;
if (base === undefined || base.live.state !== "live") throw new Error("no snapshot");
const source = { from: "cluster", context: "prod", namespace: "shop", namespaceAssumed: false } as const;
const message = "connection refused";
const asks: Applier = { decided: false, ask: true, candidates: [], evidence: "no manager set enough of its fields" };
const mayBeAnother: Applier = { ...asks, ask: false, evidence: "the live object of this name may be another one" };
const exempt: Applier = { ...asks, ask: false, isExempt: true, evidence: "Flux ignores it (ssa: Ignore)" };
const clientSide = { ...applier("kubectl-client-side-apply"), with: "client-side", force: null } as Applier;

test.each<[string, LiveLookupResult | undefined, Applier, object]>([
  ["a conflict", undefined, applier("ci"), { state: "fails", sentence: "Apply will fail (1 apply conflict)", count: 1, place: "prod" }],
  [
    "a forced takeover",
    undefined,
    { ...applier("ci"), force: true } as Applier,
    { state: "changes", sentence: "Apply would change 2 fields", count: 2, appliedBy: "server-side as ci, with force" },
  ],
  ["a well-known tool", undefined, { ...applier("kustomize-controller"), force: true } as Applier, { appliedBy: "by Flux" }],
  [
    "a client-side apply",
    undefined,
    clientSide,
    { state: "changes", sentence: "Apply would change 3 fields", appliedBy: "client-side by kubectl" },
  ],
  ["an unknown applier", undefined, asks, { state: "asks", sentence: "Not checked: choose which tool applies this file" }],
  [
    "ignored by its deployer",
    undefined,
    exempt,
    { state: "unchanged", sentence: "Apply would change nothing: Flux ignores it (ssa: Ignore)" },
  ],
  ["the live object may be unrelated", undefined, mayBeAnother, { state: "notChecked", reason: mayBeAnother.evidence }],
  ["an absent object", { state: "absent", source }, applier("ci"), { state: "creates", sentence: "Apply would create it" }],
  ["no read permission", { state: "denied", source, message }, applier("ci"), { state: "unreachable", text: "no access to prod" }],
  ["signed out", { state: "signedOut", source, message }, applier("ci"), { state: "unreachable", text: "signed out of prod" }],
  ["unreachable", { state: "unreachable", source, message }, applier("ci"), { text: "prod unreachable", reason: message }],
  ["slow", { state: "slow", source, message }, applier("ci"), { state: "unreachable", text: "prod doesn't answer" }],
  [
    "a stale object",
    { ...base.live, readAt: base.now - 180_000, stale: { state: "unreachable", message } },
    applier("ci"),
    { state: "unreachable", sentence: "Not checked: prod unreachable", reason: `last read 3 minutes ago: ${message}` },
  ],
  [
    "an object that cannot be applied",
    { state: "ownersNotTracked", source, message },
    applier("ci"),
    { state: "notChecked", reason: message },
  ],
  ["saved without managedFields", { ...base.live, state: "ownersUnknown" }, applier("ci"), { state: "notChecked" }],
  ["a pending request", { state: "pending" }, applier("ci"), { state: "reading", sentence: undefined }],
  ["no kubeconfig", { state: "off", message }, applier("ci"), { state: "notConnected", reason: message }],
  [
    "not connected",
    { state: "off", message, connect: { context: "prod", server: "https://prod.test", executes: undefined, identity: "" } },
    applier("ci"),
    { state: "notConnected", text: "not connected · prod" },
  ],
])("%s", (_, live, who, expected) => {
  expect(describeObjectStatus({ ...base, applier: who, live: live ?? base.live })).toMatchObject(expected);
});

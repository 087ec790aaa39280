import { expect, test } from "vitest";
import { describePlanStatus } from "../../../../server/editor/queries/statusItem.ts";
import type { StatusIcon } from "../../../../shared/messages.ts";
import type { Applier, LiveLookupResult } from "../../../../shared/ownership/model/snapshot.ts";
import { readFixture } from "../../../support/fixture.ts";
import { describeSnapshotVerdict, planSnapshot } from "../../../support/plans.ts";
import { applier } from "../../../support/snapshots.ts";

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

const notConnected = { context: "prod", server: "https://prod.test", executes: undefined, identity: "" };
const ci = applier("ci");

test.each<[string, LiveLookupResult | undefined, Applier, StatusIcon, string, string | undefined]>([
  ["a conflict", undefined, ci, "fails", "1 apply conflict · prod", "Apply will fail (1 apply conflict)"],
  [
    "a forced takeover",
    undefined,
    { ...ci, force: true } as Applier,
    "changes",
    "2 fields would change · prod",
    "Apply would change 2 fields",
  ],
  [
    "a client-side apply",
    undefined,
    clientSide,
    "changes",
    "2 fields would change · prod",
    "Apply would change 2 fields",
  ],
  [
    "an unknown applier",
    undefined,
    asks,
    "question",
    "choose which tool applies this file",
    "Not checked: choose which tool applies this file",
  ],
  [
    "ignored by its deployer",
    undefined,
    exempt,
    "unchanged",
    "no change · prod",
    "Apply would change nothing: Flux ignores it (ssa: Ignore)",
  ],
  [
    "the live object may be unrelated",
    undefined,
    mayBeAnother,
    "information",
    "not checked · prod",
    `Not checked: ${mayBeAnother.evidence}`,
  ],
  ["an absent object", { state: "absent", source }, ci, "changes", "1 to create · prod", "Apply would create it"],
  ["no read permission", { state: "denied", source, message }, ci, "unreachable", "no access to prod", undefined],
  ["signed out", { state: "signedOut", source, message }, ci, "unreachable", "signed out of prod", undefined],
  ["unreachable", { state: "unreachable", source, message }, ci, "unreachable", "prod unreachable", undefined],
  ["slow", { state: "slow", source, message }, ci, "unreachable", "prod doesn't answer", undefined],
  [
    "a stale object",
    { ...base.live, readAt: base.now - 180_000, stale: { state: "unreachable", message } },
    ci,
    "unreachable",
    "prod unreachable",
    `Not checked: stale, read 3 minutes ago: ${message}`,
  ],
  [
    "an object that cannot be applied",
    { state: "ownersNotTracked", source, message },
    ci,
    "information",
    "not checked · prod",
    undefined,
  ],
  [
    "saved without managedFields",
    { ...base.live, state: "ownersUnknown" },
    ci,
    "information",
    "not checked · prod",
    undefined,
  ],
  ["a pending request", { state: "pending" }, ci, "information", "reading the live object", undefined],
  ["no kubeconfig", { state: "off", message }, ci, "notConnected", "not checked", undefined],
  [
    "not connected",
    { state: "off", message, connect: notConnected },
    ci,
    "notConnected",
    "not connected · prod",
    undefined,
  ],
])("%s", (_, live, who, icon, text, verdict) => {
  const snapshot = { ...base, applier: who, live: live ?? base.live };
  expect(describePlanStatus([planSnapshot(snapshot)])).toMatchObject({ icon, text });
  expect(describeSnapshotVerdict(snapshot)).toEqual(verdict ?? expect.stringMatching(/^Not checked: /));
});

test.each<[Applier, LiveLookupResult | undefined, string]>([
  [{ ...ci, force: true } as Applier, undefined, "Applied server-side as ci, with force"],
  [{ ...applier("kustomize-controller"), force: true } as Applier, undefined, "Applied by Flux"],
  [clientSide, undefined, "Applied client-side by kubectl"],
  [mayBeAnother, undefined, mayBeAnother.evidence],
  [ci, { state: "unreachable", source, message }, message],
  [ci, { state: "off", message }, message],
])("the tooltip names the applier, or why nothing was checked: %#", (who, live, line) => {
  expect(
    describePlanStatus([planSnapshot({ ...base, applier: who, live: live ?? base.live })]).tooltip.split("\n"),
  ).toContain(line);
});

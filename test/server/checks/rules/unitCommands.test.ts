/** The judgement of commands that write to something without a manifest in the apply. */
import { expect, test } from "vitest";
import { findCommandHarm } from "../../../../server/checks/rules/commands/harm.ts";
import { fromPlainJson, type Value } from "../../../../shared/fieldpath/value.ts";
import type { RolledBackObject } from "../../../../shared/ownership/model/commandEffect.ts";

const text = { type: "string" };
const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
const version = (name: string, spec: object, served = true) => ({
  name,
  served,
  schema: { openAPIV3Schema: { type: "object", properties: { spec } } },
});
const crd = (...versions: readonly object[]): Value =>
  fromPlainJson({ metadata: { name: "queues.example.org" }, spec: { versions } });
const spec = (properties: object) => ({ type: "object", properties });
const live = crd(
  version("v1beta1", spec({})),
  version("v1", spec({ size: text, rules: { type: "array", items: spec({ host: text }) } })),
);
const withV1 = (schema: object): Value => crd(version("v1beta1", spec({})), version("v1", schema));

test.each([
  [withV1(spec({ size: text, zone: text, rules: { type: "array", items: spec({ host: text }) } })), undefined],
  [withV1(open), undefined],
  [
    withV1(spec({ size: text, rules: { type: "array", items: spec({}) } })),
    "drop spec.rules[].host from all objects of queues.example.org",
  ],
  [crd(version("v1", open)), "remove version v1beta1 of queues.example.org"],
  [crd(version("v1beta1", open, false), version("v1", open)), "stop serving version v1beta1 of queues.example.org"],
])("a forced apply of the chart's CRD is judged by what it drops: %#", (manifest, harm) => {
  expect(findCommandHarm({ kind: "applyCrds", crds: [{ manifest, live }] }, undefined)).toBe(harm);
});

test("a missing CRD may be applied, and one that was not read may not", () => {
  const judge = (state: "absent" | "unread") =>
    findCommandHarm({ kind: "applyCrds", crds: [{ manifest: live, live: state }] }, undefined);
  expect([judge("absent"), judge("unread")]).toEqual([undefined, expect.stringContaining("was not read")]);
});

const workload = (replicas?: number): Value =>
  fromPlainJson({ kind: "Deployment", metadata: { name: "web" }, spec: replicas ? { replicas } : {} });

const webhooks = (caBundle?: string): Value =>
  fromPlainJson({
    kind: "ValidatingWebhookConfiguration",
    metadata: { name: "policy" },
    webhooks: [{ name: "policy.example.org", clientConfig: caBundle === undefined ? {} : { caBundle } }],
  });
const injected = webhooks("LS0t".repeat(50));
const lostCertificate = "lose an injected certificate of ValidatingWebhookConfiguration policy";

test.each<[string, RolledBackObject, string | undefined]>([
  ["restores a dummy certificate", { live: injected, target: webhooks("Cg=="), next: webhooks() }, lostCertificate],
  ["deletes an injected certificate", { live: injected, target: "absent", next: webhooks() }, lostCertificate],
  ["leaves a certificate to its injector", { live: injected, target: webhooks(), next: webhooks() }, undefined],
  ["restores the upgrade's dummy", { live: injected, target: webhooks("Cg=="), next: webhooks("Cg==") }, undefined],
  [
    "cuts replicas",
    { live: workload(5), target: workload(2), next: workload() },
    "cut the replicas of Deployment web from 5 to 2",
  ],
  ["cuts what the upgrade cuts anyway", { live: workload(5), target: workload(2), next: workload(2) }, undefined],
  ["leaves replicas to the HPA", { live: workload(5), target: workload(), next: workload() }, undefined],
  ["deletes an object without data", { live: workload(5), target: "absent", next: workload() }, undefined],
])("a rollback is judged by its harm: it %s", (_, object, harm) => {
  expect(findCommandHarm({ kind: "rollBackRelease", objects: [object] }, undefined)).toBe(harm);
});

test("a rollback or deletion is refused for a kind that the project config adds", () => {
  const dataKinds = { Deployment: true };
  const objects = [{ live: workload(), target: "absent", next: undefined }] as const;
  expect(findCommandHarm({ kind: "rollBackRelease", objects, dataKinds }, undefined)).toContain("holds data");
  expect(findCommandHarm({ kind: "deleteRemovedObject", live: workload(), dataKinds }, undefined)).toContain(
    "holds data",
  );
});

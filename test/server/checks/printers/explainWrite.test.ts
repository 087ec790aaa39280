import { expect, test } from "vitest";
import { parseRequestBody } from "../../../../server/applyPlan/queries/writes.ts";
import {
  buildWriteDiff,
  describeChangedFields,
  explainWrite,
} from "../../../../server/checks/printers/explainWrite.ts";
import type { WriteRequest } from "../../../../shared/ownership/consequences/predictWrite.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { listUnitsOf } from "../../../support/deployingUnits.ts";
import { readFixture } from "../../../support/fixture.ts";

const deployment = `
//- manifest
kind: Deployment
//- live
metadata:
  name: web
  namespace: shop
  resourceVersion: "7"
  labels:
    team: a                # @kustomize-controller
spec:
  progressDeadlineSeconds: 600
  revisionHistoryLimit: 10
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 25%, maxUnavailable: 25%}}
  replicas: 5              # @kube-controller-manager=Update/scale
  minReadySeconds: 3       # @ci
  selector:                # @ci
    matchLabels: {app: x}
  template:
    metadata:
      labels: {app: x}     # @ci
    spec:
      dnsPolicy: ClusterFirst
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext: {}
      terminationGracePeriodSeconds: 30
      containers:
      - name: web          # @ci @platform
        image: a:1         # @ci @platform
        imagePullPolicy: IfNotPresent
        resources: {}
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
`;

function explainFixture(
  source: string,
  write: string,
  body: string,
  manager = "operator",
): { snapshot: Snapshot; explanation: ReturnType<typeof explainWrite> } {
  const [snapshot] = readFixture(source).snapshots;
  const read = parseRequestBody(body);
  if (snapshot === undefined || "problem" in read) throw new Error("no object or no body");
  const [how = "", subresource = ""] = write.split(" ");
  const request = { how: how as WriteRequest["how"], subresource, body: read.body, manager, force: false };
  return { snapshot, explanation: explainWrite(snapshot, request, listUnitsOf(snapshot)) };
}

/** All output, one line each. */
function said(source: string, write: string, body: string): readonly string[] {
  const { snapshot, explanation } = explainFixture(source, write, body);
  const { summary, refusal, fields, next } = explanation;
  return [
    summary,
    ...(refusal === undefined ? [] : [refusal.message]),
    ...describeChangedFields(snapshot, fields),
    ...next,
  ];
}

test.each<[string, string, string, readonly string[]]>([
  [
    "a controller's value",
    "merge",
    "spec: {replicas: 2}",
    [
      "Patch will change 1 field in Deployment shop/web",
      'replicas: 5 becomes 2, set by "operator" (before: the HPA)',
      "The HPA will write it again: replicas",
    ],
  ],
  ["the same value", "merge", "spec: {replicas: 5}", ["Patch will change nothing in Deployment shop/web"]],
  [
    "a field that two managers apply",
    "strategic",
    "spec: {template: {spec: {containers: [{name: web, image: a:2}]}}}",
    [
      "Patch will change 1 field in Deployment shop/web",
      'containers[web].image: "a:1" becomes "a:2", set by "operator" (before: "ci" and "platform")',
      'The next apply by "ci" will fail: "operator" sets containers[web].image',
      'The next apply by "platform" will fail: "operator" sets containers[web].image',
    ],
  ],
  [
    "a field that Flux applies with force",
    "merge",
    "metadata: {labels: {team: b, tier: x}}",
    [
      "Patch will change 2 fields in Deployment shop/web",
      'labels.team: "a" becomes "b", set by "operator" (before: Flux)',
      'labels.tier: "x" is new, set by "operator"',
      "Flux may undo it at its next run: labels.team",
    ],
  ],
  [
    "a removal",
    "json",
    "[{op: remove, path: /spec/minReadySeconds}]",
    [
      "Patch will change 1 field in Deployment shop/web",
      'minReadySeconds: 3 goes (before: "ci")',
      'The next apply by "ci" will undo it: minReadySeconds',
    ],
  ],
  [
    "a scale",
    "merge scale",
    "spec: {replicas: 2}",
    [
      "Patch of the scale will change 1 field in Deployment shop/web",
      'replicas: 5 becomes 2, set by "operator" (before: the HPA)',
      "The HPA will write it again: replicas",
    ],
  ],
  [
    "applying values that other managers apply",
    "apply",
    "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {minReadySeconds: 3}}",
    [
      "Apply will change no value, only who sets it, in Deployment shop/web",
      'minReadySeconds: same value, set by "ci" and "operator" (before: "ci")',
    ],
  ],
  [
    "a conflict",
    "apply",
    "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {minReadySeconds: 4}}",
    [
      "Apply will fail for Deployment shop/web",
      'Apply failed with 1 conflict: conflict with "ci": .spec.minReadySeconds',
    ],
  ],
  [
    "a patch of managedFields",
    "merge",
    "metadata: {managedFields: [{}]}",
    [
      "Patch will change no value, only who sets it, in Deployment shop/web",
      "labels.team: same value, no longer owned (before: Flux)",
      'minReadySeconds, selector and labels.app: same value, no longer owned (before: "ci")',
      "replicas: same value, no longer owned (before: the HPA)",
      'containers[web].image and containers[web].name: same value, no longer owned (before: "ci" and "platform")',
      "All managedFields entries are removed",
    ],
  ],
  [
    "an immutable field",
    "merge",
    "spec: {selector: {matchLabels: {app: other}}}",
    ["Patch will fail for Deployment shop/web", 'Deployment.apps "web" is invalid: spec.selector: field is immutable'],
  ],
])("%s", (_, write, body, lines) => expect(said(deployment, write, body)).toEqual(lines));

const configMap = `
//- manifest
kind: ConfigMap
//- live
metadata:
  name: web
  namespace: shop
  deletionTimestamp: "2026-01-01T00:00:00Z"
  finalizers: [example.dev/hold]    # @operator=Update
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"data":{"level":"info"}}'  # @kubectl-client-side-apply=Update
data:
  level: info    # @kubectl-client-side-apply=Update
`;

test.each<[string, string, readonly string[]]>([
  [
    "a field that kubectl apply sends each time",
    "data: {level: debug}",
    [
      "Patch will change 1 field in ConfigMap shop/web",
      'data.level: "info" becomes "debug", set by "operator" (before: kubectl apply)',
      "The next kubectl apply will undo it: data.level",
    ],
  ],
  [
    "the last finalizer",
    "metadata: {finalizers: null}",
    [
      "Patch will change 1 field in ConfigMap shop/web",
      'finalizers: ["example.dev/hold"] goes (before: "operator")',
      "The object is removed: it was being deleted, and this was its last finalizer",
    ],
  ],
])("%s", (_, body, lines) => expect(said(configMap, "merge", body)).toEqual(lines));

test("managers with the same display name are shown by their real names", () => {
  const vpa = deployment.replace("kube-controller-manager", "vpa-updater");
  const { snapshot, explanation } = explainFixture(vpa, "merge scale", "spec: {replicas: 2}", "vpa-recommender");
  expect(describeChangedFields(snapshot, explanation.fields)).toEqual([
    'replicas: 5 becomes 2, set by "vpa-recommender" (before: "vpa-updater")',
  ]);
});

test("a saved object without a resourceVersion can be patched but not replaced", () => {
  const widget = "\n//- manifest\nkind: Widget\n//- live\nspec: {size: 1}  # @ci\n";
  expect(said(widget, "merge", "spec: {size: 2}")[0]).toBe("Patch will change 1 field in Widget shop/web");
  expect(said(widget, "replace", "{metadata: {name: web}, spec: {size: 2}}")[1]).toMatch(
    / must be specified for an update$/,
  );
});

test("prints before and after documents", () => {
  const { snapshot, explanation } = explainFixture(configMap, "merge", "data: {level: debug}");
  const documents = buildWriteDiff(snapshot, explanation);
  const dataOf = (text = ""): string => text.slice(text.indexOf("\ndata:"));
  expect(dataOf(documents?.before)).toBe("\ndata:\n  level: info\n");
  expect(dataOf(documents?.after)).toMatch(
    /^\ndata:\n# data\.level: .* set by "operator" \(before: kubectl apply\)\n {2}level: debug\n$/,
  );
  expect(documents?.after).toMatch(/^# Patch will change 1 field in ConfigMap shop\/web\n/);
});

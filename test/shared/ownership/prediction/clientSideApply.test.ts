import { expect, test } from "vitest";
import { fromPlainJson, valueAt } from "../../../../shared/fieldpath/value.ts";
import { maskSecret } from "../../../../shared/masking/maskSecret.ts";
import {
  describeRemovals,
  findPossibleHelm3ReplicaResets,
} from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { readFixture } from "../../../support/fixture.ts";

test("a cluster-scoped object ignores the file's namespace", () => {
  const { snapshots } = readFixture(`
//- manifest  manager=kubectl-client-side-apply with=client-side
kind: ClusterRole
metadata: { name: reader, namespace: shop }
rules: [{ apiGroups: [""], resources: [pods], verbs: [get] }]
//- live
metadata: { name: reader }
rules: [{ apiGroups: [""], resources: [pods], verbs: [get] }]   # @kubectl-client-side-apply=Update
`);
  expect(snapshots.map((snapshot) => predict(snapshot).verdict)).toEqual(["unchanged"]);
});

const deployment = (spec: string, applier = "kubectl-client-side-apply with=client-side"): string => `
//- manifest  manager=${applier}
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec: { minReadySeconds: 5, ${spec} }
//- live
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"minReadySeconds":5}}'
spec:
  minReadySeconds: 5   # @kubectl-client-side-apply=Update
`;

test.each([
  // The title, the fixture, and whether the server rejects it.
  ["an unknown field", deployment("replica: 2"), true],
  ["an unknown field that is null", deployment("replica: null"), false],
  ["an unknown field that Helm 3 sends", deployment("replica: 2", "helm3 with=helm3"), false],
  ["a string for a number", deployment("replicas: two"), true],
  [
    "an invalid quantity",
    deployment("template: { spec: { containers: [{ name: web, resources: { limits: { memory: 1GiB } } }] } }"),
    true,
  ],
])("%s", (_, fixture, isRefused) => {
  expect(readFixture(fixture).snapshots.map((snapshot) => predict(snapshot).verdict === "refused")).toEqual([
    isRefused,
  ]);
});

test("the server silently drops keys that a CRD's nested schema may not have", () => {
  const definition = (items: string): string => `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.org }
spec:
  group: example.org
  scope: Namespaced
  names: { plural: widgets, kind: Widget }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: array, items: ${items} } } }]`;
  const { snapshots } = readFixture(`
//- manifest  manager=kubectl-client-side-apply with=client-side
${definition("{ type: object, colour: red, properties: { a: { type: string, maxlength: 3 } } }")}
//- live
${definition("{ type: object, properties: { a: { type: string } } }")}
`);
  const [spec] = snapshots.map((snapshot) => valueAt(predict(snapshot).result?.object, "spec"));
  const [before] = snapshots.map(({ live }) => (live.state === "live" ? valueAt(live.live.object, "spec") : undefined));
  expect(before).toBeDefined();
  expect(spec).toEqual(before);
});

test.each([
  ["a scaled value is reset", 5, "spec: { minReadySeconds: 5 }", ["cut replicas from 5 to 1, the default"]],
  ["not if it equals the default", 1, "spec: { minReadySeconds: 5 }", []],
  ["not if the file sets it", 5, "spec: { minReadySeconds: 5, replicas: 3 }", []],
])("Helm 3 resetting replicas: %s", (_, replicas, spec, expected) => {
  const { snapshots } = readFixture(`
//- manifest  manager=helm with=helm3
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
${spec}
//- live
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  minReadySeconds: 5   # @helm=Update
  replicas: ${replicas}          # @kube-controller-manager=Update/scale
`);
  expect(snapshots.flatMap((snapshot) => describeRemovals(snapshot, findPossibleHelm3ReplicaResets(snapshot)))).toEqual(
    expected,
  );
});

test.each([
  // The live value's manager. Helm sends nothing for a value that others changed, unless the chart changed too.
  ["helm", "changes"],
  ["kubectl-patch", "unchanged"],
])("Helm 3 upgrades a custom resource whose last release is not known: set by %s", (manager, verdict) => {
  const { snapshots } = readFixture(`
//- manifest  manager=helm with=helm3
apiVersion: example.dev/v1
kind: Widget
metadata: { name: web }
spec: { size: 2, color: red }
//- live
metadata: { name: web }
spec:
  color: red   # @helm=Update
  size: 1      # @${manager}=Update
`);
  expect(snapshots.map((snapshot) => predict(snapshot).verdict)).toEqual([verdict]);
});

test("a Service that is no longer NodePort loses its node port", () => {
  const { snapshots } = readFixture(`
//- manifest  manager=kubectl-client-side-apply with=client-side
kind: Service
metadata: { name: web }
spec: { type: ClusterIP, ports: [{ port: 80 }] }
//- live
metadata: { name: web }
spec:
  type: NodePort      # @kubectl-client-side-apply=Update
  clusterIP: 10.0.0.1
  ports:
    - port: 80
      protocol: TCP
      nodePort: 30080
`);
  const [spec] = snapshots.map((snapshot) => valueAt(predict(snapshot).result?.object, "spec"));
  expect(spec).toEqual(
    fromPlainJson({ type: "ClusterIP", clusterIP: "10.0.0.1", ports: [{ port: 80, protocol: "TCP" }] }),
  );
});

test.each([
  [
    "aliases",
    `metadata: { name: web }\ndata: { a: &a ${"x".repeat(40_000)}, b: *a, c: *a, d: *a, e: *a, f: *a, g: *a }`,
  ],
  ["an escaped annotation, which counts twice", `metadata: { name: web, annotations: { a: "${"<".repeat(40_000)}" } }`],
])("a short text exceeds the annotation limit through %s", (_, body) => {
  const { snapshots } = readFixture(`
//- manifest  manager=kubectl-client-side-apply with=client-side
kind: ConfigMap
${body}
//- live
metadata: { name: web }
data: { a: x }   # @kubectl-client-side-apply=Update
`);
  expect(snapshots.map((snapshot) => predict(snapshot).serverMessage)).toEqual([
    expect.stringContaining("annotations: Too long"),
  ]);
});

test.each([
  ["data", 260_000, false],
  ["data", 264_000, true],
  ["stringData", 260_000, false],
  ["stringData", 264_000, true],
])("a masked Secret's %s of %i characters exceeds the annotation limit: %s", (key, length, isRefused) => {
  const { snapshots } = readFixture(`
//- manifest  manager=kubectl-client-side-apply with=client-side
kind: Secret
metadata: { name: web }
${key}: { a: ${"A".repeat(length)} }
//- live
metadata: { name: web }
data: { a: eA== }   # @kubectl-client-side-apply=Update
`);
  const verdicts = snapshots.map(
    (snapshot) =>
      predict({ ...snapshot, object: { ...snapshot.object, value: maskSecret(snapshot.object.value, () => "digest") } })
        .verdict,
  );
  expect(verdicts).toEqual([isRefused ? "refused" : "changes"]);
});

import { describe, test } from "vitest";
import { checkDiagnostics } from "../../../support/check.ts";

describe("a manually changed live value", () => {
  test.each([
    ["client-side", "with=client-side manager=kubectl-client-side-apply"],
    ["Helm 3", "with=helm3 manager=helm"],
  ])("%s", (_, options) =>
    checkDiagnostics(`
//- manifest ${options}
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: web
          image: web:3
          ^^^^^ warning edited-by-hand 💡 undo kubectl set: image 2 → 3
//- live age=3h
spec:
  template:
    spec:
      containers:
        - name: web
          image: web:2     # @kubectl-set=Update
`),
  );

  test("a field dropped with the Service's type is reported as deleted", () =>
    checkDiagnostics(`
//- manifest with=client-side
kind: Service
spec:
^^^^ warning removes-field 💡 Apply will delete externalTrafficPolicy (live "Local"), which kubectl patch set
  type: ClusterIP
  ports: [{ port: 80 }]
//- live
spec:
  type: LoadBalancer               # @kubectl-client-side-apply=Update
  externalTrafficPolicy: Local     # @kubectl-patch=Update
  ports:
    - port: 80
      protocol: TCP
`));

  test("the apply is said to undo kubectl scale", () =>
    checkDiagnostics(`
//- manifest with=client-side
kind: Deployment
spec:
  replicas: 2
  ^^^^^^^^ warning edited-by-hand 💡 Apply will undo kubectl scale
//- live
spec:
  replicas: 5        # @kubectl=Update/scale
`));

  test("server-side it is one finding: a conflict, or a takeover with force", () => {
    const fixture = (force: string, finding: string): string => `
//- manifest ${force}
kind: ConfigMap
data:
  mode: fast
  ^^^^ ${finding}
//- live
data:
  mode: slow         # @kubectl-edit=Update
  theirs: x          # @b
`;
    checkDiagnostics(fixture("force=off", "error apply-conflict 💡 kubectl edit changed"));
    checkDiagnostics(fixture("force=on", "warning takes-over 💡 undo kubectl edit"));
  });
});

describe("a manually added live value", () => {
  test.each([
    ["server-side", ""],
    ["client-side", "with=client-side"],
    ["Helm 3", "with=helm3"],
  ])("%s: it stays", (_, options) =>
    checkDiagnostics(`
//- manifest ${options}
kind: ConfigMap
data:
^^^^ information edited-by-hand 💡 Apply won't delete data.HOTFIX (live "on"), added in the cluster with "curl"
  mode: fast
//- live
data:
  mode: fast         # @ci
  HOTFIX: "on"       # @curl=Update
`),
  );

  test("the fields of one manager share a finding, and a list item counts as one field", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
metadata: { name: web, namespace: shop, labels: { app: web } }
^^^^^^^^ information edited-by-hand 💡 Apply won't delete 3 fields (annotations.paused-by, env[B] and env[C]), added in the cluster with kubectl edit
spec:
  template:
    spec:
      containers:
        - name: web
          env:
            - name: A
//- live
metadata:
  name: web
  namespace: shop
  labels: { app: web }
  annotations:           # .@kubectl-edit=Update
    paused-by: ines      # @kubectl-edit=Update
spec:
  template:
    spec:
      containers:
        - name: web
          env:
            - name: A
            - name: B    # .@kubectl-edit=Update @kubectl-edit=Update
              value: b   # @kubectl-edit=Update
            - name: C    # .@kubectl-edit=Update @kubectl-edit=Update
`));

  test("a field in last-applied is deleted by the next client-side apply", () =>
    checkDiagnostics(`
//- manifest with=client-side
kind: ConfigMap
data:
^^^^ warning removes-field 💡 Apply will delete data.level (live "debug"), which kubectl edit set
  mode: fast
//- live
metadata:
  name: web
  namespace: shop
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"data":{"level":"info","mode":"fast"}}'   # @ci=Update
data:
  mode: fast         # @ci=Update
  level: debug       # @kubectl-edit=Update
`));
});

describe("no finding", () => {
  test("server defaults owned by the object's creator", () =>
    checkDiagnostics(`
//- manifest
apiVersion: v1
kind: Service
metadata: { name: web, namespace: shop }
spec:
  ports:
    - port: 80
//- live
apiVersion: v1
kind: Service
metadata: { name: web, namespace: shop }
spec:
  clusterIP: 10.0.0.1                # @curl=Update
  clusterIPs: [10.0.0.1]             # @curl=Update
  internalTrafficPolicy: Cluster     # @curl=Update
  ipFamilies: [IPv4]                 # @curl=Update
  type: ClusterIP                    # @curl=Update
  ports:
    - port: 80                       # .@ci @ci
      protocol: TCP
`));

  test("a Namespace's kubernetes.io/metadata.name label, whichever manager owns it", () =>
    checkDiagnostics(`
//- manifest manager=kustomize-controller
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels: { team: shop }
//- live
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels:
    kubernetes.io/metadata.name: shop   # @curl=Update
    team: shop                          # @kustomize-controller
`));

  test.each([
    [
      "a restart",
      "metadata:\n        annotations:\n          kubectl.kubernetes.io/restartedAt: now     # @kubectl-rollout=Update",
    ],
    [
      "an equal quantity",
      "spec:\n        containers:\n          - name: web\n            resources: { limits: { cpu: 1 } }   # @kubectl-set=Update",
    ],
    [
      "the same value",
      "spec:\n        containers:\n          - name: web\n            image: web:1   # @kubectl-set=Update",
    ],
    ["a co-owned field", "spec:\n        hostNetwork: true   # @kubectl-edit=Update @mesh"],
    ["a manager that is not a manual tool", "spec:\n        hostNetwork: true   # @mesh=Update"],
  ])("%s", (_, template) =>
    checkDiagnostics(`
//- manifest with=client-side
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: web
          image: web:1
          resources: { limits: { cpu: 1000m } }
//- live
spec:
    template:
      ${template}
`),
  );

  test("manual scaling when the file omits replicas", () =>
    checkDiagnostics(`
//- manifest with=client-side
kind: Deployment
spec:
  paused: true
//- live
spec:
  replicas: 7      # @kubectl=Update/scale
`));

  test.each(["absent", "denied", "stale", "ownersUnknown"])("the live object is %s", (state) =>
    checkDiagnostics(`
//- manifest with=client-side
kind: ConfigMap
data:
  mode: fast
//- live state=${state}
data:
  mode: slow
`),
  );

  test("the applier is undecided", () =>
    checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
^^^^ information who-applies 💡
data:
  mode: fast
  ^^^^ warning apply-conflict 💡
//- live
data:
  mode: slow       # @kubectl-edit=Update
`));

  test("text that does not parse", () =>
    checkDiagnostics(`
//- manifest with=client-side
kind: ConfigMap
data: {
  mode: fast
//- live
data:
  mode: slow       # @kubectl-edit=Update
`));
});

describe("under Flux", () => {
  const fixture = (annotation: string, by: string, outcome: string): string => `
//- manifest manager=kustomize-controller force=on
kind: ConfigMap
metadata:
  name: web
  namespace: shop
  annotations: {note: a${annotation}}
data:
^^^^ ${outcome.startsWith("will") ? "warning" : "information"} edited-by-hand 💡 ${outcome}
  mode: fast
//- live
metadata:
  name: web
  namespace: shop
  annotations:
    note: a          # @kustomize-controller
data:
  mode: fast         # @kustomize-controller
  level: debug       # @${by}
`;
  test("a field added by kubectl is deleted", () =>
    checkDiagnostics(fixture("", "kubectl-edit=Update", "will delete data.level … Flux removes what kubectl set")));
  test("it stays with ssa: Merge", () =>
    checkDiagnostics(
      fixture(", kustomize.toolkit.fluxcd.io/ssa: Merge", "kubectl-edit=Update", "won't delete data.level"),
    ));
  test("a field added by another manager stays", () =>
    checkDiagnostics(fixture("", "curl=Update", "won't delete data.level")));
});

test("a list of a kind without a schema gives no finding", () =>
  checkDiagnostics(`
//- manifest manager=ci
kind: Widget
spec:
  parts: [a]
//- live
spec:
  parts: [b]         # @kubectl-edit=Update
`));

test("an edit at a placeholder is a warning", () =>
  checkDiagnostics(`
//- manifest with=client-side
kind: ConfigMap
data:
  mode: <MODE>
  ^^^^ warning edited-by-hand 💡 unless it fills in their value
//- live
data:
  mode: slow       # @kubectl-edit=Update
`));

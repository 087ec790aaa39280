import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { knownFromEvidence } from "../../../../shared/ownership/model/confidence.ts";
import { toEarlierVersions } from "../../../../shared/ownership/model/history.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";
import { applier } from "../../../support/snapshots.ts";

describe("a solely owned field removed from the file", () => {
  test("is deleted, with one finding for sibling fields", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
^^^^ hint removes-field 💡 Apply will delete data.b and data.c
  a: x
//- live
data:
  a: x         # @ci
  b: x         # @ci
  c: x         # @ci
`));

  test("removing a Namespace's labels deletes all but kubernetes.io/metadata.name, whoever owns them", () =>
    checkDiagnostics(`
//- manifest with=client-side manager=kubectl-client-side-apply
kind: Namespace
metadata: { name: web }
^^^^^^^^ warning removes-field 💡 Apply will delete labels.injection (live "on"), which kubectl label set
^^^^^^^^ hint removes-field 💡 Apply will delete labels.team (live "a"): it is no longer in the file
//- live
metadata:
  name: web
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"web","labels":{"team":"a"}}}'   # @kubectl-client-side-apply=Update
  labels:
    kubernetes.io/metadata.name: web
    team: a           # @kubectl-client-side-apply=Update
    injection: "on"   # @kubectl-label=Update
`));

  test("is reported as a whole item or map", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: web
          ^^^^^^^^^ hint removes-field 💡 Apply will delete containers[web].resources
          env:
          ^^^ hint removes-field 💡 Apply will delete env[B]
            - name: A
//- live
spec:
  template:
    spec:
      containers:
        - name: web          # .@ci @ci
          resources:
            limits:
              cpu: 1         # @ci
          env:
            - name: A        # .@ci @ci
            - name: B        # .@ci @ci
              value: b       # @ci
`));

  test("gives a warning if it resets to the server's default", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
^^^^ warning removes-field 💡 Apply will cut replicas from 5 to 1, the default
  paused: true
//- live
spec:
  paused: true     # @ci
  replicas: 5      # @ci
`));

  test("also deletes other managers' fields inside it", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  template:
    spec:
      containers:
      ^^^^^^^^^^ warning removes-field 💡 Apply will delete containers[old], including fields owned by "sizer"
        - name: web
//- live
spec:
  template:
    spec:
      containers:
        - name: web          # .@ci @ci
        - name: old          # .@ci @ci
          image: old:1       # @ci
          resources:
            limits:
              cpu: 1         # @sizer=Update
`));

  test("a finalizer of a terminating object gives a warning", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
^^^^ warning being-deleted example.dev/guard
metadata: { name: web, namespace: shop }
^^^^^^^^ warning removes-field 💡 finalizer
//- live
metadata:
  name: web
  namespace: shop
  deletionTimestamp: "2026-01-05T11:00:00Z"
  finalizers:
    - example.dev/guard    # @ci
`));

  test("is reported alongside a conflict on another field", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
^^^^ hint removes-field 💡 Apply will delete data.b (live "x")
  a: x
  ^ error apply-conflict 💡 other
//- live
data:
  a: z         # @other
  b: x         # @ci
`));

  test("is uncertain if its default is unknown", () => {
    const fixture = `
//- manifest
apiVersion: v1
kind: Node
spec:
^^^^ hint removes-field 💡 Apply will delete podCIDR or reset it to a default
  providerID: east/1
//- live
apiVersion: v1
kind: Node
spec:
  providerID: east/1       # @ci
  podCIDR: 10.1.0.0/24     # @ci
`;
    checkDiagnostics(fixture);
    const [finding] = readFixture(fixture).snapshots.flatMap(checkSnapshot);
    expect(finding?.certainty).toEqual({ kind: "serverDecides", reason: "the default of podCIDR is not known" });
  });

  test("is deleted if its co-owner is a kubectl entry that Flux takes over", () =>
    checkDiagnostics(`
//- manifest manager=kustomize-controller force=on
kind: ConfigMap
data:
^^^^ hint removes-field 💡 Apply will delete data.b (live "x")
  a: x
//- live
data:
  a: x      # @kustomize-controller
  b: x      # @kustomize-controller @kubectl-client-side-apply=Update
`));
});

describe("the file of an inferred manager may be partial", () => {
  const { snapshots } = readFixture(`
//- manifest
kind: ConfigMap
data:
  a: x
//- live
data:
  a: x         # @ci
  b: x         # @ci
`);
  const found = (earlier: string): string[] =>
    snapshots.flatMap((snapshot) => {
      const known = readFixture(`//- manifest\nkind: ConfigMap\n${earlier}`).snapshots.map(
        ({ object }) => object.value,
      );
      return checkSnapshot({
        ...snapshot,
        applier: applier("ci", { confidence: knownFromEvidence }),
        earlier: toEarlierVersions(() => known),
      }).map(({ verdict }) => verdict);
    });

  test("a conditional note if no known version of the file had the field", () =>
    expect(found("data: { a: x }")).toEqual(["note"]));
  test("a definite removal if an earlier version had it", () =>
    expect(found("data: { a: x, b: y }")).toEqual(["changes"]));
  test("no finding if another document defines the same object", () => {
    const given = snapshots.map((snapshot) => ({
      ...snapshot,
      duplicates: { before: undefined, after: snapshot.object.value },
    }));
    expect(given.flatMap(checkSnapshot)).toEqual([]);
  });
});

describe("no finding", () => {
  test.each([
    ["still in the file", "", "a: x         # @ci"],
    ["never owned by the applier", "", "b: x         # @other"],
    ["Helm 3", "with=helm3", "b: x         # @other"],
    ["recorded at another version", "", "b: x         # @ci=Apply@v1beta1"],
  ])("%s", (_, options, live) =>
    checkDiagnostics(`
//- manifest ${options}
kind: ConfigMap
data:
  a: x
//- live
data:
  ${live}
`),
  );

  test("the live value equals the default", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  paused: true
//- live
spec:
  paused: true     # @ci
  replicas: 1      # @ci
`));

  test("a deployer's tracking labels", () =>
    checkDiagnostics(`
//- manifest manager=kustomize-controller force=on
kind: ConfigMap
data:
  a: x
//- live
metadata:
  name: web
  namespace: shop
  labels:
    kustomize.toolkit.fluxcd.io/name: shop    # @kustomize-controller
data:
  a: x                                        # @kustomize-controller
`));

  test("an empty map written by a Go client and since filled by the server", () =>
    checkDiagnostics(`
//- manifest manager=kustomize-controller force=on
apiVersion: batch/v1
kind: Job
spec:
  template:
    spec:
      restartPolicy: Never
//- live
spec:
  template:
    metadata:                   # .@kustomize-controller
      labels:
        job-name: web
    spec:
      restartPolicy: Never      # @kustomize-controller
`));

  test("without a schema", () =>
    checkDiagnostics(`
//- manifest
apiVersion: example.dev/v1
kind: Widget
spec:
  a: 1
//- live
spec:
  a: 1     # @ci
  b: 1     # @ci
`));

  test("a placeholder", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  strategy: <STRATEGY>
//- live
spec:
  strategy:
    type: Recreate     # @ci
`));

  test("a default that depends on a placeholder", () =>
    checkDiagnostics(`
//- manifest
kind: Pod
spec:
  containers:
    - name: web
      image: <IMAGE>
//- live
spec:
  containers:
    - name: web                       # .@ci @ci
      image: web:1                    # @ci
      imagePullPolicy: IfNotPresent   # @ci
`));

  test.each(["absent", "denied", "stale", "ownersUnknown"])("the live object is %s", (state) =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
  mode: fast
//- live state=${state}
data:
  other: slow
`),
  );

  test("text that does not parse", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data: {
  mode: fast
//- live
data:
  other: slow       # @ci
`));
});

test("a misspelled field is not reported as removed", () =>
  checkDiagnostics(`
//- manifest  manager=ci
kind: Deployment
spec:
  replica: 3
  ^^^^^^^ warning unknown-field 💡 replicas
  paused: true
//- live
spec:
  replicas: 3    # @ci
  paused: true   # @ci
`));

test("client-side apply leaves behind fields that the same manager applied server-side", () =>
  checkDiagnostics(`
//- manifest with=client-side
kind: ConfigMap
data:
^^^^ warning left-behind 💡
  a: x
//- live
data:
  b: x         # @ci
`));

test("Helm 3 deletes an edit by hand with the volume source that the chart has replaced", () =>
  checkDiagnostics(`
//- manifest with=helm3
kind: Deployment
spec:
  template:
    spec:
      volumes:
        - name: settings
          ^^^^^^^^^^^^^^ warning removes-field 💡 delete volumes[settings].configMap.name (live "hotfix"), which kubectl edit set. To keep it, add it to the file, in place of volumes[settings].secret
          secret: { secretName: settings }
//- live
spec:
  template:
    spec:
      volumes:
        - name: settings     # .@ci=Update @ci=Update
          configMap:         # .@ci=Update
            name: hotfix     # @kubectl-edit=Update
            defaultMode: 420 # @ci=Update
`));

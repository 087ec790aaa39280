import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { knownFromEvidence } from "../../../../shared/ownership/model/confidence.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";
import { applier } from "../../../support/snapshots.ts";

/** A live object with kubectl's last-applied annotation, which holds these data. */
const printLastApplied = (data: string): string => `metadata:
  name: web
  namespace: shop
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"data":${data}}'   # @kubectl-client-side-apply=Update
`;

describe("fields left by the applier's earlier entries", () => {
  test("an Update entry of the same manager", () =>
    checkDiagnostics(`
//- manifest manager=helm
kind: ConfigMap
data:
^^^^ warning left-behind 💡 Apply won't delete 2 fields (data.b and data.c), left over from an older release
  a: x
//- live age=3h
data:
  a: x       # @helm
  b: x       # @helm=Update
  c: x       # @helm=Update
`));

  test("an Update entry of a tool whose name has an article", () =>
    checkDiagnostics(`
//- manifest manager=flux
kind: ConfigMap
data:
^^^^ warning left-behind 💡 left over from older writes by the flux command
  a: x
//- live age=3h
data:
  a: x       # @flux
  b: x       # @flux=Update
`));

  test("a manager listed under us in the project config", () => {
    const [snapshot] = readFixture(`
//- manifest
kind: ConfigMap
data:
  a: x
//- live
data:
  a: x       # @ci
  b: x       # @old-ci
`).snapshots;
    if (snapshot === undefined) throw new Error("no object");
    expect(checkSnapshot(snapshot)).toEqual([]);
    expect(checkSnapshot({ ...snapshot, names: { aliases: {}, us: ["old-*"] } }).map(({ code }) => code)).toEqual([
      "left-behind",
    ]);
    const inferred = {
      ...snapshot,
      applier: applier("ci", { confidence: knownFromEvidence }),
      names: { aliases: {}, us: ["old-*"] },
    };
    expect(checkSnapshot(inferred).map(({ code }) => code)).toEqual(["left-behind"]);
  });

  test("a client-side field in last-applied, which kubectl removes", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
^^^^ warning left-behind 💡 Apply will delete data.legacy (live "on"), left over from a client-side apply, if kubectl applies it
^^^^ warning removes-field 💡 Apply will delete data.filled (live "in"), which kubectl apply set
  a: x
//- live
${printLastApplied('{"a":"x","legacy":"on"}')}data:
  a: x             # @ci @kubectl-client-side-apply=Update
  legacy: "on"     # @kubectl-client-side-apply=Update
  filled: in       # @kubectl-client-side-apply=Update
`));

  test("a field that kubectl applied beside Flux was never in the file", () =>
    checkDiagnostics(`
//- manifest manager=kustomize-controller force=on
kind: ConfigMap
data:
^^^^ warning removes-field 💡 Apply will delete data.extra (live "manual"): kubectl apply set it, and Flux removes what kubectl set. To keep it, add it to the file
  a: x
//- live
data:
  a: x            # @kustomize-controller
  extra: manual   # @kubectl
`));

  test.each([
    ["kustomize-controller", "Flux removes what kubectl set"],
    ["argocd-controller", "Argo CD takes over the fields of that apply"],
  ])("client-side, under %s, which takes the entry over", (manager, reason) =>
    checkDiagnostics(`
//- manifest manager=${manager} force=on
kind: ConfigMap
data:
^^^^ warning left-behind 💡 Apply will delete data.b (live "x"), left over from a client-side apply: ${reason}
  a: x
//- live
${printLastApplied('{"a":"x","b":"x"}')}data:
  a: x       # @${manager} @kubectl-client-side-apply=Update
  b: x       # @kubectl-client-side-apply=Update
`),
  );

  test("one finding, even if the applier's own entry has the field too", () =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
^^^^ warning left-behind 💡 Apply will delete data.legacy (live "on"), left over from a client-side apply, if kubectl applies it
  a: x
//- live
${printLastApplied('{"a":"x","legacy":"on"}')}data:
  a: x             # @ci @kubectl-client-side-apply=Update
  legacy: "on"     # @ci @kubectl-client-side-apply=Update
`));
});

test("a co-owned field is no leftover, since it stays with its other manager", () =>
  checkDiagnostics(`
//- manifest manager=helm
kind: ConfigMap
data:
^^^^ information keeps-field "other" sets it too
  a: x
//- live
data:
  b: x     # @helm=Update @other
`));

describe("no finding", () => {
  test.each([
    ["another's", "b: x     # @other"],
    ["still in the file", "a: x     # @helm=Update"],
  ])("%s", (_, live) =>
    checkDiagnostics(`
//- manifest manager=helm
kind: ConfigMap
data:
  a: x
//- live
data:
  ${live}
`),
  );

  test("the server's defaults, and status", () =>
    checkDiagnostics(`
//- manifest manager=helm
kind: Deployment
spec:
  paused: true
//- live
spec:
  paused: true                  # @helm
  revisionHistoryLimit: 10      # @helm=Update
  progressDeadlineSeconds: 600  # @helm=Update
status:
  replicas: 1                   # @helm=Update
`));

  test("data written through a Secret's stringData", () =>
    checkDiagnostics(`
//- manifest manager=kubectl-client-side-apply with=client-side
kind: Secret
^^^^ information secret-in-annotation
stringData:
  a: x
  b: x
//- live
data:
  a: x     # @kubectl-create=Update
  b: x     # @kubectl-create=Update
`));

  test("Helm 3, which removes what it sent before", () =>
    checkDiagnostics(`
//- manifest manager=helm with=helm3
kind: ConfigMap
data:
^^^^ hint removes-field 💡 Apply will delete data.b (live "x")
  a: x
//- live
data:
  b: x     # @helm=Update
`));

  test.each(["denied", "stale", "ownersUnknown"])("the live object is %s", (state) =>
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
  a: x
//- live state=${state}
data:
  b: x
`),
  );

  test("text that does not parse", () =>
    checkDiagnostics(`
//- manifest manager=helm
kind: ConfigMap
data: {
  a: x
//- live
data:
  b: x       # @helm=Update
`));
});

import { describe, expect, test } from "vitest";
import type { Applier } from "../../../../../shared/ownership/model/snapshot.ts";
import { readFixture } from "../../../../support/fixture.ts";

/** The inferred applier of a file with these data and annotations. */
function inferFromLive(live: string, file = "a: one\n  b: two\n  c: three", annotations = ""): Applier {
  const [given] = readFixture(`
//- manifest manager=auto
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  namespace: shop
${annotations === "" ? "" : `  annotations: { ${annotations} }\n`}data:
  ${file}
//- live
${live}
`).snapshots;
  if (given === undefined) throw new Error("no object");
  return given.applier;
}

const all = (owners: string): string =>
  `data:\n  a: one   # ${owners}\n  b: two   # ${owners}\n  c: three   # ${owners}`;
const printAnnotatedLive = (mark: string, owner: string): string => `
metadata:
  name: web
  namespace: shop
  annotations:
    ${mark}: x   # ${owner}
${all(owner)}`;

describe("appliers", () => {
  test.each<[string, string, Partial<Applier>]>([
    [
      "server-side, with a custom name",
      all("@ci"),
      {
        manager: "ci",
        with: "server-side",
        force: false,
        evidence: "because it set 3 of this file's 3 fields in the cluster",
      },
    ],
    ["Terraform does not force", all("@Terraform"), { manager: "Terraform", force: false }],
    [
      "Flux forces",
      all("@kustomize-controller"),
      { manager: "kustomize-controller", with: "server-side", force: true },
    ],
    [
      "Flux's helm-controller with Helm 4 forces",
      all("@helm-controller"),
      { manager: "helm-controller", with: "server-side", force: true },
    ],
    [
      "Helm 4",
      printAnnotatedLive("meta.helm.sh/release-name", "@helm"),
      { manager: "helm", with: "server-side", force: false },
    ],
    [
      "Helm 3",
      printAnnotatedLive("meta.helm.sh/release-name", "@helm=Update"),
      { manager: "helm", with: "helm3", force: null },
    ],
    [
      "the only one with a deployer's tracking labels",
      `${printAnnotatedLive("pulumi.com/patch", "@a")}`.replaceAll(/([abc]: \w+) {3}# @a/g, "$1   # @a @b"),
      { manager: "a" },
    ],
    [
      "Helm 4, when only its tracking metadata is left",
      printAnnotatedLive("meta.helm.sh/release-name", "@openshift.io/some-controller").replace(
        "x   # @openshift.io/some-controller",
        "x   # @helm",
      ),
      { manager: "helm", with: "server-side" },
    ],
    [
      "Helm, after adopting an object that kubectl applied",
      printAnnotatedLive("meta.helm.sh/release-name", "@kubectl-client-side-apply=Update").replace(
        /x {3}# .*/,
        "x   # @kubectl-annotate=Update",
      ),
      { manager: "helm", with: "server-side" },
    ],
    ["the one that owns more", `${all("@old @new")}`.replace("@old @new\n", "@new\n"), { manager: "new" }],
  ])("%s", (_, live, expected) =>
    expect(inferFromLive(live)).toMatchObject({ decided: true, confidence: { deployer: "evidenced" }, ...expected }),
  );
});

describe("undecided", () => {
  test.each<[string, string]>([
    ["an operator that updates", all("@operator=Update")],
    ["a manual edit", all("@kubectl-edit=Update")],
    ["a controller that applies", all("@kube-controller-manager")],
    ["a third-party controller", all("@openshift.io/some-controller")],
    ["a backup tool", all("@gkebackup=Update")],
    ["no recorded manager", all("").replaceAll("#", "")],
  ])("%s: the user is asked", (_, live) => expect(inferFromLive(live)).toMatchObject({ decided: false, ask: true }));
});

test("an object's only applier is inferred even for a file with no field in common", () =>
  expect(inferFromLive("data:\n  other: x   # @ci")).toMatchObject({ decided: true, manager: "ci" }));

test("of two appliers that fit equally badly, both are possible", () =>
  expect(inferFromLive("data:\n  p: x   # @ci\n  q: x   # @ops")).toMatchObject({
    ask: true,
    possible: [{ manager: "ci" }, { manager: "ops" }],
  }));

describe("annotations", () => {
  test.each<[string, string, string, Partial<Applier>]>([
    [
      "Argo CD server-side",
      "@argocd-controller",
      "argocd.argoproj.io/sync-options: 'Prune=false,ServerSideApply=true'",
      { with: "server-side", force: true },
    ],
    [
      "Argo CD with server-side apply turned off",
      "@argocd-controller",
      "argocd.argoproj.io/sync-options: ServerSideApply=false",
      { with: "client-side", force: null },
    ],
    [
      "Argo CD replaces",
      "@argocd-controller",
      "argocd.argoproj.io/sync-options: Replace=true",
      { with: "replace", force: null },
    ],
    [
      "Flux ignores it",
      "@kustomize-controller",
      "kustomize.toolkit.fluxcd.io/reconcile: disabled",
      { decided: false, ask: false },
    ],
    [
      "Flux only creates it",
      "@kustomize-controller",
      "kustomize.toolkit.fluxcd.io/ssa: IfNotPresent",
      { decided: false, ask: false },
    ],
    ["Flux merges", "@kustomize-controller", "kustomize.toolkit.fluxcd.io/ssa: Merge", { decided: true, force: true }],
  ])("%s", (_, owner, annotation, expected) => {
    const [key = "", value = ""] = annotation.split(/: (.*)/);
    expect(
      inferFromLive(all(owner), undefined, `${key}: ${value.startsWith("'") ? value : `'${value}'`}`),
    ).toMatchObject(expected);
  });
});

test("kubectl apply is inferred for a small file that lost a field", () => {
  const sent = JSON.stringify({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "web" },
    data: { a: "one", b: "two" },
  });
  const live = `metadata:
  name: web
  namespace: shop
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '${sent}'   # @kubectl-client-side-apply=Update
data:
  a: one   # @kubectl-client-side-apply=Update
  b: two   # @kubectl-client-side-apply=Update`;
  expect(inferFromLive(live, "a: one")).toMatchObject({ decided: true, with: "client-side" });
  expect(inferFromLive(live, "c: one")).toMatchObject({ decided: true, with: "client-side" });
});

test.each([
  ["lost", "a: one"],
  ["got", "a: one\n  b: two\n  c: three"],
  ["renamed", "a: one\n  c: three"],
])("the applier is inferred for a small file that %s a field", (_, file) => {
  expect(inferFromLive("data:\n  a: one   # @ci\n  b: two   # @ci", file)).toMatchObject({
    decided: true,
    manager: "ci",
  });
});

test.each([
  [
    "kubectl apply, for a file that has only its name left",
    "",
    { manager: "kubectl-client-side-apply", with: "client-side" },
  ],
  [
    "a Service is the same with another port",
    "spec: { selector: { app: web }, ports: [{ port: 81, name: http, targetPort: 8080 }] }",
    { with: "client-side" },
  ],
  [
    "in an assumed namespace, a Service with nothing in common may be another one",
    "spec: { selector: { app: other }, ports: [{ port: 81, name: grpc, targetPort: 9090 }] }",
    { ask: false },
  ],
])("%s", (_, spec, expected) => {
  const [given] = readFixture(`
//- manifest manager=auto
apiVersion: v1
kind: Service
metadata: { name: web }
${spec}
//- live
metadata:
  name: web
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"Service","metadata":{"name":"web"},"spec":{"selector":{"app":"web"},"ports":[{"port":80,"name":"http","targetPort":8080}]}}'   # @kubectl-client-side-apply=Update
spec:
  selector:
    app: web   # @kubectl-client-side-apply=Update
  ports:
    - port: 80   # @kubectl-client-side-apply=Update
      protocol: TCP
      name: http   # @kubectl-client-side-apply=Update
      targetPort: 8080   # @kubectl-client-side-apply=Update
`).snapshots;
  expect(given?.applier).toMatchObject(expected);
});

test("kubectl apply is inferred for an export with more fields than were sent", () => {
  const sent = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "web" }, data: { a: "one" } });
  const live = `metadata:
  name: web
  namespace: shop
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '${sent}'   # @kubectl-client-side-apply=Update
${all("@kubectl-client-side-apply=Update")}`;
  expect(inferFromLive(live)).toMatchObject({
    decided: true,
    with: "client-side",
    evidence: "because it set 3 of this file's 3 fields in the cluster",
  });
});

test("set-last-applied does not change who applies the file", () => {
  const record = JSON.stringify({ data: { a: "one", b: "two", c: "three" } });
  const annotation = `kubectl.kubernetes.io/last-applied-configuration: '${record}' # @kubectl=Update`;
  const live = `metadata:\n  annotations:\n    ${annotation}\n${all("@kubectl-client-side-apply=Update")}`;
  expect(inferFromLive(live)).toMatchObject({ manager: "kubectl-client-side-apply", with: "client-side" });
});

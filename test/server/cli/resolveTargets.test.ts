/**
 * An ignore rule or a patch selects its own object only, and a resolution names any other that it reaches.
 *
 * @module-tag kubectl
 */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { toObjectSelector } from "../../../server/desiredState/deployers/fieldHandover.ts";
import { handOverFromHelmRelease } from "../../../server/desiredState/deployers/flux/fieldHandover.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { fluxKustomization, type LiveState, printDeployment, setUpRepository } from "../../support/contestedImage.ts";
import { leaveToThem } from "../../support/intentLabels.ts";

const inTwoNamespaces = {
  "apps/blue.yaml": printDeployment("web", "blue"),
  "apps/green.yaml": printDeployment("web", "green"),
};
const listStates = (state: Omit<LiveState, "namespace">): readonly LiveState[] => [
  { ...state, namespace: "blue" },
  { ...state, namespace: "green", changed: [] },
];
const blueTarget = { group: "apps", kind: "Deployment", name: "web", namespace: "blue" };

test("Flux's rule and the advice name the group and the namespace", async () => {
  const files = { "clusters/apps.yaml": fluxKustomization, ...inTwoNamespaces };
  const { run, read } = setUpRepository(files, listStates({ applier: "kustomize-controller", changed: ["image"] }));
  expect(await run("check -f apps --verbose")).toContain("(group: apps, kind: Deployment, name: web, namespace: blue)");
  expect(await run("resolve -f apps --choose image=leave --write")).not.toContain("also affects");
  expect(parse(read("clusters/apps.yaml")).spec.ignore).toEqual([
    { paths: ["/spec/template/spec/containers/0/image"], target: blueTarget },
  ]);
});

test("a choice that waits for a suspended Kustomization gets no promise, but the way to start it", async () => {
  const files = { "clusters/apps.yaml": `${fluxKustomization}  suspend: true\n`, ...inTwoNamespaces };
  const { run } = setUpRepository(files, listStates({ applier: "kustomize-controller", changed: ["image"] }));
  const output = await run("resolve -f apps --choose image=keep-mine");
  expect(output).toContain("A later apply changes:");
  expect(output).toMatch(/The choices wait for a later apply\. Nothing of .* is applied: .*suspended/);
  expect(output).not.toContain("succeed");
});

test("a dot in a name is escaped, since it would also match web-v1", async () => {
  const files = {
    "clusters/apps.yaml": fluxKustomization,
    "apps/all.yaml": `${printDeployment("web.v1", "blue")}---\n${printDeployment("web-v1", "blue")}`,
  };
  const { run, read } = setUpRepository(files, [
    { name: "web.v1", namespace: "blue", applier: "kustomize-controller", changed: ["image"] },
    { name: "web-v1", namespace: "blue", applier: "kustomize-controller", changed: [] },
  ]);
  expect(await run("resolve -f apps --choose image=leave --write")).not.toContain("also affects");
  expect(parse(read("clusters/apps.yaml")).spec.ignore[0].target.name).toBe("web\\.v1");
});

test("the core group is named only beside an object of the same kind and name in another group", () => {
  const identity = { group: "", kind: "Service", name: "web", namespace: undefined };
  const knative = fromPlainJson({ apiVersion: "serving.knative.dev/v1", kind: "Service", metadata: { name: "web" } });
  expect(toObjectSelector(identity, [])).toEqual({ kind: "Service", name: "web" });
  expect(toObjectSelector(identity, [knative])).toEqual({ group: "^$", kind: "Service", name: "web" });
});

test("a HelmRelease's drift rule has the live namespace, and its post-renderer the rendered one", () => {
  const patchTarget = { group: "apps", kind: "Deployment", name: "web" };
  const removalPatch = "- op: remove\n  path: /spec/replicas\n";
  const field = {
    object: null,
    keys: ["spec", "replicas"],
    identity: blueTarget,
    patchTarget,
    unitObjects: [],
    removalPatch,
  };
  const { patch, withRemoval } = handOverFromHelmRelease(
    fromPlainJson({ spec: { driftDetection: { mode: "enabled" } } }),
    field,
  );
  expect(withRemoval?.[0]?.item).toEqual(fromPlainJson({ paths: ["/spec/replicas"], target: blueTarget }));
  const patches = [{ target: patchTarget, patch: removalPatch }];
  expect(patch?.additions[0]?.item).toEqual(fromPlainJson({ kustomize: { patches } }));
});

const printApplication = (rest = ""): string => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop, namespace: argocd}
spec:
  source: {repoURL: "https://example.test/shop", path: apps}
  destination: {namespace: blue, server: "https://kubernetes.default.svc"}
  syncPolicy:
    syncOptions: [ServerSideApply=true]
${rest}`;
const argoStates = listStates({
  applier: "argocd-controller",
  application: "shop",
  changed: ["image"],
  isControlled: true,
});

test("Argo CD's rule has the destination's namespace if the manifest has none", async () => {
  const files = { "app.yaml": printApplication(), ...inTwoNamespaces, "apps/blue.yaml": printDeployment("web") };
  const { run, read } = setUpRepository(files, argoStates);
  expect(await run("resolve -f app.yaml")).toMatch(
    new RegExp(String.raw`${leaveToThem}.*ignore rule in app.yaml; the live value stays \(recommended\)`),
  );
  await run("resolve -f app.yaml --yes --write");
  expect(parse(read("app.yaml")).spec.ignoreDifferences).toMatchObject([blueTarget]);
});

test("under Argo CD, the steps say what to push and what to apply, and no note infers the tool", async () => {
  const { run } = setUpRepository({ "app.yaml": printApplication(), ...inTwoNamespaces }, argoStates);
  const ignored = await run("resolve -f app.yaml --yes");
  expect(ignored).toMatch(/2\. Apply app\.yaml yourself, unless .*\n {2}3\. Commit and push, and let Argo CD sync\n/);
  expect(ignored).not.toMatch(/as usual|applies by/);
  const taken = await run("resolve -f app.yaml --choose image=take-theirs --write");
  expect(taken).toContain("Next:\n  1. Commit and push, and let Argo CD sync\n");
});

test("a sync option that makes another object's rule keep live values is not recommended", async () => {
  const rule =
    "  ignoreDifferences:\n  - {group: apps, kind: Deployment, namespace: green, jsonPointers: [/spec/replicas]}\n";
  const { run } = setUpRepository({ "app.yaml": printApplication(rule), ...inTwoNamespaces }, argoStates);
  const output = await run("resolve -f apps/blue.yaml");
  expect(output).toContain("add an ignore rule in app.yaml, which also affects Deployment green/web");
  expect(output).not.toContain("(recommended)");
});

const printApplicationSet = (namespace: string, server: string): string => `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: shops, namespace: argocd}
spec:
  generators:
  - list:
      elements: [{color: blue, server: "https://kubernetes.default.svc"}, {color: green, server: "${server}"}]
  template:
    metadata: {name: "{{color}}"}
    spec:
      source: {repoURL: "https://example.test/shop", path: apps}
      destination: {namespace: "${namespace}", server: "{{server}}"}
      syncPolicy:
        syncOptions: [ServerSideApply=true]
`;
const blueState: LiveState = {
  namespace: "blue",
  applier: "argocd-controller",
  application: "blue",
  changed: ["image"],
  isControlled: true,
};

test("a rule in an ApplicationSet's template spares the Application of another namespace", async () => {
  const set = printApplicationSet("{{color}}", "https://kubernetes.default.svc");
  const { run, read } = setUpRepository({ "set.yaml": set, "apps/web.yaml": printDeployment("web") }, [blueState]);
  expect(await run("resolve -f set.yaml")).toContain(
    "add an ignore rule in set.yaml; the live value stays (recommended)",
  );
  await run("resolve -f set.yaml --choose image=leave --write");
  expect(parse(read("set.yaml")).spec.template.spec.ignoreDifferences).toMatchObject([blueTarget]);
});

test("a rule in an ApplicationSet's template names the same object of another cluster", async () => {
  const set = printApplicationSet("blue", "https://green.example.test");
  const { run } = setUpRepository({ "set.yaml": set, "apps/web.yaml": printDeployment("web") }, [blueState]);
  const output = await run("resolve -f set.yaml");
  expect(output).toMatch(/ignore rule in set.yaml.*, which also affects Deployment blue\/web of green/);
  expect(output).not.toContain("(recommended)");
});

test.each([
  ["replicas=leave", "replicas: 2"],
  ["image=take-theirs", "image: web:1"],
])("an overlay's patch for %s spares the namesake in another namespace", async (choice, line) => {
  const files = {
    ...inTwoNamespaces,
    "apps/kustomization.yaml": "resources: [blue.yaml, green.yaml]\n",
    "dev/kustomization.yaml": "resources: [../apps]\nnamePrefix: dev-\n",
    "prod/kustomization.yaml": "resources: [../apps]\n",
  };
  const { run, read, listEdited } = setUpRepository(
    files,
    listStates({ applier: "kubectl", changed: ["image", "replicas"] }),
  );
  expect(await run(`resolve -k prod --server-side --choose ${choice} --write`)).not.toContain("also affects");
  expect(listEdited()).toEqual(["prod/kustomization.yaml"]);
  expect(read("prod/kustomization.yaml")).toContain("namespace: blue");
  expect(read("apps/blue.yaml")).toContain(line);
});

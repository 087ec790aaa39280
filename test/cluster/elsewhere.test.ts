/**
 * Kustomizations with remote resources that are never fetched: the local objects must equal what the real kustomize
 * builds when the remote part is vendored.
 */
import path from "node:path";
import { expect, inject, test, vi } from "vitest";
import { createKustomizeRenderer } from "../../server/desiredState/render/kustomize/renderer.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { folderWith } from "../support/folder.ts";
import { runProgram } from "./runProgram.ts";

const address = "https://example.org/install.yaml";
const object = (kind: string, name: string, more = "", apiVersion = "v1"): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: ${name}\n${more}`;
const using = (name: string): string =>
  `spec:\n  template:\n    spec:\n      containers:\n        - name: web\n          image: web:1\n          envFrom: [{configMapRef: {name: ${name}}}]\n`;

const tree = {
  "vendored/kustomization.yaml": "resources: [install.yaml]\nconfigMapGenerator: [{name: made, literals: [a=b]}]\n",
  "vendored/install.yaml": [
    object("ConfigMap", "far", "data: {url: x}\n"),
    object("ServiceAccount", "far"),
    object("Deployment", "far", using("made"), "apps/v1"),
  ].join("---\n"),
  "near.yaml": [
    object("ConfigMap", "near", "data: {level: info}\n"),
    object("Deployment", "near", using("near"), "apps/v1"),
    object("Deployment", "mixed", using("made"), "apps/v1"),
    object(
      "RoleBinding",
      "near",
      "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: view}\nsubjects: [{kind: ServiceAccount, name: far}]\n",
      "rbac.authorization.k8s.io/v1",
    ),
  ].join("---\n"),
  "far.yaml": object("ConfigMap", "far", "data: {url: y}\n"),
  "level.yaml": object("ConfigMap", "near", "data: {level: debug}\n"),
};
const kustomization = (resource: string, more = ""): string => `namespace: shop
resources: [${resource}, near.yaml]
patches:
  - path: far.yaml
  - path: level.yaml
  - target: {kind: Deployment}
    patch: '[{"op": "add", "path": "/spec/replicas", "value": 3}]'
replicas: [{name: far, count: 2}]
${more}`;

const nameOf = (value: Value): string => `${stringAt(value, "kind")} ${stringAt(value, "metadata", "name")}`;

test("local objects render the same without the remote base, and those it may affect are omitted", async () => {
  const { kubectlPath } = inject("clusterAddress");
  vi.stubEnv("PATH", path.dirname(kubectlPath));
  const { root, write } = folderWith({ ...tree, "kustomization.yaml": kustomization("./vendored") });
  const { code, stdout, stderr } = await runProgram(kubectlPath, ["kustomize", root]);
  expect(code, stderr).toBe(0);
  const whole = new Map(readDocumentsAsKubectl(stdout).documents.map((value) => [nameOf(value), printJson(value)]));
  write("kustomization.yaml", kustomization(address));
  const render = () => createKustomizeRenderer().render(root, { top: root, roots: [root], trusted: true });
  const { objects, leftOut = [] } = await render();
  expect(objects.map(({ value }) => nameOf(value))).toEqual(["ConfigMap near", "Deployment near"]);
  for (const { value } of objects) expect(printJson(value)).toBe(whole.get(nameOf(value)));
  expect(leftOut.map(({ message, file }) => `${path.basename(file)}: ${message}`)).toEqual([
    `kustomization.yaml: ${address} is elsewhere, and nothing is fetched. Copy it into the repository`,
    "kustomization.yaml: it is for an object that lies elsewhere, which is not read",
    "kustomization.yaml: it is for an object that lies elsewhere, which is not read",
    "near.yaml: it names a ServiceAccount that may come from elsewhere under another name",
    "near.yaml: it names a ConfigMap that may come from elsewhere under another name",
  ]);
  // Any object may refer to one that is renamed.
  write("kustomization.yaml", kustomization(address, "namePrefix: a-\n"));
  expect(await render()).toMatchObject({ objects: [], refusal: { code: "remote" } });
});

test("a base that renames its own objects renders beside a remote one", async () => {
  const { kubectlPath } = inject("clusterAddress");
  vi.stubEnv("PATH", path.dirname(kubectlPath));
  const { root, write } = folderWith({
    ...tree,
    "kustomization.yaml": "resources: [own, vendored]\n",
    "own/kustomization.yaml":
      "namePrefix: a-\nresources: [web.yaml]\nconfigMapGenerator: [{name: settings, literals: [a=b]}]\n",
    "own/web.yaml": object("Deployment", "web", using("settings"), "apps/v1"),
    "suffix/kustomization.yaml": "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nnameSuffix: -b\n",
  });
  const { stdout } = await runProgram(kubectlPath, ["kustomize", root]);
  const whole = readDocumentsAsKubectl(stdout).documents;
  const render = (more = "") => {
    write("kustomization.yaml", `resources: [own, ${address}]\n${more}`);
    return createKustomizeRenderer().render(root, { top: root, roots: [root], trusted: true });
  };
  const own = whole.filter((value) => nameOf(value).includes(" a-"));
  expect(own).toHaveLength(2);
  expect((await render()).objects.map(({ value }) => printJson(value))).toEqual(own.map((value) => printJson(value)));
  // The component also renames the remote objects, and the entry could be for a remote one.
  for (const more of ["components: [suffix]", "replicas: [{name: a-web, count: 2}]"])
    expect(await render(more)).toMatchObject({ objects: [], refusal: { code: "remote" } });
});

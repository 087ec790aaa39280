/** A hook annotation exempts an object from the comparison only under a tool that honours it. */
import { expect, test } from "vitest";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";

const helmHook = "helm.sh/hook";
const argoHook = "argocd.argoproj.io/hook";
const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;

const configMap = (annotation: string, value: string, metadata = ""): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: seed\n  namespace: shop\n  annotations: {${annotation}: x}\n${metadata}immutable: true\ndata: {a: ${value}}\n`;

/** Checks a change to an immutable ConfigMap. `managers` applied the live object, one day after the other. */
function checkChange(
  annotation: string,
  managers: readonly string[],
  flags: string,
  tree: Readonly<Record<string, string>> = {},
) {
  const entries = managers.map(
    (manager, index) =>
      `  - {manager: ${manager}, operation: Apply, apiVersion: v1, time: "2026-11-0${index + 1}T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:immutable": {}, "f:data": {"f:a": {}}}}\n`,
  );
  const [object = null] = readDocumentsAsKubectl(
    configMap(annotation, "old", `  managedFields:\n${entries.join("")}`),
  ).documents;
  const { root } = folderWith({ "app/seed.yaml": configMap(annotation, "new"), ...tree });
  return cli(`check ${flags} --strict`, { cwd: root, cluster: { seed: { state: "live", object, source, readAt: 0 } } });
}

test.each([
  [helmHook, ["kubectl"], "-f app"],
  [argoHook, ["kubectl"], "-f app"],
  [helmHook, ["kustomize-controller"], "-f app"],
  [argoHook, ["helm"], "-f app"],
  [helmHook, ["helm"], "-f app --field-manager ci"],
])("%s is no hook if %j applied it: %s", async (annotation, managers, flags) => {
  expect(await checkChange(annotation, managers, flags)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("will fail: 1 "),
  });
});

test.each([
  [helmHook, ["helm"], "-f app"],
  [helmHook, ["argocd-controller"], "-f app"],
  [argoHook, ["argocd-controller"], "-f app"],
  [argoHook, ["kubectl", "argocd-controller"], "-f app"],
  [argoHook, ["kubectl"], "-f app --field-manager argocd-controller"],
])("%s is a hook if %j applied it: %s", async (annotation, managers, flags) => {
  expect(await checkChange(annotation, managers, flags)).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(new RegExp(String.raw`a hook \(${annotation}\).*1 to create\.`, "s")),
  });
});

test("an Application in the repository makes it a hook, whoever applied the live object", async () => {
  const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop, namespace: argocd}
spec:
  source: {repoURL: "https://git.example/shop.git", path: app}
  destination: {server: "https://kubernetes.default.svc", namespace: shop}
`;
  const { stdout } = await checkChange(argoHook, ["kubectl"], "-f app -o json", {
    "application.yaml": application,
    ".git/HEAD": "",
  });
  expect(stdout).toContain('"hook": true');
  expect(stdout).not.toContain("will fail");
});

test.each([
  ["pre-install", "", 1],
  ["test", "", 0],
  ["test", " --apply-with client-side", 1],
  ["pre-install", " --field-manager helm", 0],
])("an absent %s hook in a missing namespace, checked with%s, exits %d", async (event, flags, code) => {
  const { root } = folderWith({ "app/seed.yaml": configMap(helmHook, "new").replace(": x}", `: ${event}}`) });
  const { cluster: client } = createFakeCluster({ shop: "missing" });
  expect((await cli(`check -f app${flags}`, { cwd: root, client })).code).toBe(code);
});

/** Where Flux substitutes variables, a string with one is compared with its possible results. */
import { expect, test } from "vitest";
import { startSession } from "../../../support/session.ts";

const kustomization = (spec: string): string =>
  `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps, namespace: flux-system}\nspec:\n  ${spec}\n`;
const substitutes = "postBuild: {substituteFrom: [{kind: Secret, name: cluster}]}";

async function codesOf(
  tree: Readonly<Record<string, string>>,
  host: string,
  annotation = "a: b",
): Promise<readonly string[]> {
  const live = `apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  namespace: shop
  managedFields:
  - {manager: ops, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:host": {}}}}
data: {host: ${host}}
`;
  const text = `# field-manager: ci
apiVersion: v1
kind: ConfigMap
metadata: {name: web, namespace: shop, annotations: {${annotation}}}
data: {host: "web.\${DOMAIN}/\${HOME}"}
`;
  const { session, open } = startSession({ ...tree, "live/web.yaml": live });
  open("apps/web/web.yaml", text);
  for (let round = 0; round < 2; round++) await session.waitForLiveReads("apps/web/web.yaml");
  const found = await session.getDiagnostics("apps/web/web.yaml");
  session.dispose();
  return found.map(({ severity, code }) => `${severity} ${code}`);
}

test("variables are placeholders below the Kustomization's path", async () => {
  const tree = { "clusters/prod/apps.yaml": kustomization(`path: ./apps/\n  ${substitutes}`) };
  expect(await codesOf(tree, "web.example.test/x")).toEqual(["warning apply-conflict"]);
  expect(await codesOf(tree, "api.example.test/x")).toEqual(["error apply-conflict"]);
});

test.each([
  ["nowhere", {}],
  ["elsewhere", { "apps.yaml": kustomization(`path: ./infrastructure\n  ${substitutes}`) }],
])("if Flux substitutes %s, the live object shows whether a pipeline fills variables in", async (_, tree) => {
  expect(await codesOf(tree, "web.example.test/x")).toEqual(["warning apply-conflict"]);
  expect(await codesOf(tree, "api.example.test/x")).toEqual(["error apply-conflict"]);
  expect(await codesOf(tree, `"web.example.test/\${HOME}"`)).toEqual(["error apply-conflict"]);
});

test("variables are literal text if Flux applies the file and substitutes nothing", async () => {
  const tree = { "apps.yaml": kustomization("path: ./apps") };
  expect(await codesOf(tree, "web.example.test/x")).toEqual(["error apply-conflict"]);
});

test("variables are literal text with substitute: disabled", async () => {
  const tree = { "apps.yaml": kustomization(`path: ./apps\n  ${substitutes}`) };
  expect(await codesOf(tree, "web.example.test/x", "kustomize.toolkit.fluxcd.io/substitute: disabled")).toEqual([
    "error apply-conflict",
  ]);
});

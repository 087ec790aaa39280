import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { checkDiagnostics, checkFix } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";

const webhook = (bundle: string, annotations = "{}"): string => `
kind: ValidatingWebhookConfiguration
metadata: { name: guard, annotations: ${annotations} }
webhooks:
  - name: pods.guard.example.dev
    clientConfig:
      caBundle: ${bundle}
      service: { name: guard, namespace: ops }
`;
const real = "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCmFuIGV4YW1wbGUsIG5vdCBhIGNlcnRpZmljYXRl";
const asked = "{ cert-manager.io/inject-ca-from: ops/guard }";

test.each([
  ["a dummy", webhook("Cg=="), "an injector"],
  ["nothing", webhook('""'), "an injector"],
  ["a certificate that injection replaces", webhook(real, asked), "cert-manager"],
])("a caBundle that an injector fills in is reported if the file has %s", (_, manifest, words) => {
  const found = readFixture(`//- manifest\n${manifest}`).snapshots.flatMap(checkSnapshot);
  expect(found.map(({ code }) => code)).toEqual(["injected-placeholder"]);
  expect(found[0]?.message).toContain(`${words} fills in webhooks[pods.guard.example.dev].clientConfig.caBundle`);
});

test("a placeholder caBundle is reported in a CRD's conversion webhook and in an APIService", () => {
  const conversion =
    "kind: CustomResourceDefinition\nspec: {conversion: {webhook: {clientConfig: {caBundle: Cg==}}}}\n";
  const service = "kind: APIService\nspec: {caBundle: Cg==, version: v1}\n";
  for (const manifest of [conversion, service])
    expect(
      readFixture(`//- manifest\n${manifest}`)
        .snapshots.flatMap(checkSnapshot)
        .map(({ code }) => code),
    ).toEqual(["injected-placeholder"]);
});

test("empty values that the API server allocates get a warning", () => {
  checkDiagnostics(`
//- manifest
kind: Service
spec:
  clusterIP: ""
  ^^^^^^^^^ warning injected-placeholder 💡 A later apply will fail
  ports:
    - port: 80
      nodePort: 0
      ^^^^^^^^ warning injected-placeholder 💡 .nodePort
`);
  checkFix(
    '\n//- manifest\nkind: Service\nspec:\n  clusterIP: ""\n  type: ClusterIP\n',
    "remove-field",
    "kind: Service\nspec:\n  type: ClusterIP\n",
  );
});

test("a conflict takes precedence", () =>
  checkDiagnostics(`
//- manifest
kind: ClusterRole
metadata: { name: web }
aggregationRule: { clusterRoleSelectors: [{}] }
rules: []
^^^^^ error apply-conflict 💡 Kubernetes' role aggregation fills in rules
//- live
metadata: { name: web }
rules:                # @clusterrole-aggregation-controller
  - verbs: [get]
`));

describe("no finding", () => {
  test.each([
    ["a certificate", webhook(real)],
    ["a placeholder", webhook("<CA>")],
    ["a ClusterRole with rules of its own", "kind: ClusterRole\nmetadata: {name: web}\nrules: [{verbs: [get]}]\n"],
    [
      "a Service without a cluster IP",
      "kind: Service\nspec: {clusterIP: None, ports: [{port: 80, nodePort: 30080}]}\n",
    ],
    ["text that does not parse", 'kind: Service\nspec: {clusterIP: ""\n'],
  ])("%s", (_, manifest) => checkDiagnostics(`\n//- manifest\n${manifest}\n//- live state=denied\n`));
  test("client-side apply", () =>
    checkDiagnostics('\n//- manifest with=client-side\nkind: Service\nspec: {clusterIP: ""}\n'));
});

import { expect, test } from "vitest";
import { redactSecrets } from "../../../shared/masking/redactSource.ts";

test("a Secret keeps its keys, name and deployer annotations, and all offsets", () => {
  const text = `# hunter2
apiVersion: v1
kind: Secret
metadata:
  name: shop # hunter2
  labels: {app: &app shop}
  annotations:
    helm.sh/hook: pre-install
    note: hunter2
type: Opaque
stringData:
  token: hunter2 # old
  name: *app
Data:
  token: "hunter2"
token: hunter2
`;
  expect(redactSecrets(text)).toBe(`• •••••••
apiVersion: v1
kind: Secret
metadata:
  name: shop • •••••••
  labels: {app: •••• ••••}
  annotations:
    helm.sh/hook: pre-install
    note: •••••••
type: Opaque
stringData:
  token: ••••••• • •••
  name: ••••
Data:
  token: •••••••••
token: •••••••
`);
});

test("other documents are unchanged, even next to a Secret", () => {
  const other =
    "# of the shop\nkind: Deployment\napiVersion: apps/v1\nmetadata: {name: a}\nspec: {template: {spec: {volumes: [{secret: {secretName: b}}]}}}\n";
  expect(redactSecrets(other)).toBe(other);
  const broken = "kind: Deployment\nspec:\n  volumes:\n  - secret: {secretName: b\n";
  expect(redactSecrets(broken)).toBe(broken);
  const secret = "---\nkind: Secret\napiVersion: v1\nmetadata: {name: b}\ndata: {a: aHVudGVyMg==}\n";
  expect(redactSecrets(other + secret)).toBe(
    `${other}---\nkind: Secret\napiVersion: v1\nmetadata: {name: b}\ndata: {a: ••••••••••••}\n`,
  );
});

test("only the Secret is masked in a single-line List", () => {
  const secret = '{"kind":"Secret","apiVersion":"v1","metadata":{"name":"b"},"data":{"a":"aHVudGVyMg=="}}';
  const other = '{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"c"}}';
  const shown = redactSecrets(`{"kind":"List","apiVersion":"v1","items":[${secret}, ${other}]}`);
  expect(shown).toContain(other);
  expect(shown).not.toContain("aHVud");
});

import { describe, expect, test } from "vitest";
import { checkDiagnostics, fixIds } from "../../../support/check.ts";

test("an empty map or list does not remove other managers' entries", () =>
  checkDiagnostics(`
//- manifest
kind: Service
spec:
  ports: []
  ^^^^^ warning null-value 💡 Apply won't empty ports
//- live
spec:
  ports:
    - port: 80           # .@mesh=Update
      protocol: TCP
      targetPort: 8080   # @mesh=Update
`));

test("null does not remove other managers' entries", () =>
  checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: web
          resources: null
          ^^^^^^^^^ warning null-value 💡 Apply won't empty containers[web].resources
//- live
spec:
  template:
    spec:
      containers:
        - name: web
          resources:
            limits: { cpu: "1" }   # @vpa=Update
`));

test("null becomes the default, on creation too", () =>
  expect(fixIds("\n//- manifest\nkind: Deployment\nspec: {replicas: null, paused: true}\n")).toEqual(["remove-field"]));

describe("no finding", () => {
  const live = (spec: string): string => `//- live\nspec:\n${spec}`;
  test.each([
    ["an empty map with a meaning", "kind: NetworkPolicy\nspec: {podSelector: {}}\n"],
    [
      "emptyDir",
      "kind: Pod\nspec: {volumes: [{name: a, emptyDir: {}}], containers: [{name: a, image: a, resources: {}}]}\n",
    ],
    ["null without a default", "kind: Deployment\nspec: {minReadySeconds: null}\n"],
    [
      "defaults in an empty map",
      `kind: Deployment\nspec:\n  strategy: {}\n${live("  strategy:   # .@ci\n    type: RollingUpdate\n")}`,
    ],
    [
      "applied before: nothing changes",
      `kind: Deployment\nspec:\n  replicas: null\n${live("  replicas: 1   # @ci\n")}`,
    ],
    [
      "a map that was applied empty, and that a program fills",
      "kind: ConfigMap\ndata: {}\n//- live\ndata:   # .@ci\n  a: x   # @web-operator=Update\n",
    ],
    ["a kind without schema", "apiVersion: example.dev/v1\nkind: Widget\nspec: {a: null}\n"],
    ["denied", "kind: Deployment\nspec: {replicas: null}\n//- live state=denied\n"],
    ["text that does not parse", "kind: Deployment\nspec: {replicas: null\n"],
  ])("%s", (_, manifest) => checkDiagnostics(`\n//- manifest\n${manifest}`));
  test.each(["with=client-side", "manager=auto"])("%s", (options) =>
    checkDiagnostics(`\n//- manifest ${options}\nkind: Deployment\nspec: {replicas: null}\n`),
  );
});

test.each([
  ["Flux's library sends no null", "kustomize-controller", ""],
  ["other appliers send it", "ci", "  ^^^^^^^^ warning null-value 💡 set replicas to 1, the default\n"],
])("replicas: null under Flux: %s", (_, manager, mark) =>
  checkDiagnostics(`
//- manifest manager=${manager}
kind: Deployment
spec:
  replicas: null
${mark}  minReadySeconds: 3
//- live
spec:
  minReadySeconds: 3   # @${manager}
`),
);

const certificateWithNulls = (method: string, marker = ""): string => `
//- manifest manager=ci with=${method} levels=secret-in-annotation:off
kind: Secret
type: kubernetes.io/tls
data:
  tls.crt: YQ==
  tls.key:${marker}
//- live state=absent
`;

test("kubectl drops a null before it creates an object, so a required key is missing", () =>
  checkDiagnostics(certificateWithNulls("client-side", "\n  ^^^^^^^ error invalid-field tls.key is required")));

test.each(["server-side", "helm3"])("a %s creation stores the null as an empty key", (method) =>
  checkDiagnostics(certificateWithNulls(method)),
);

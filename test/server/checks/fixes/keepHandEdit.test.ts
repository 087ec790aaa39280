import { expect, test } from "vitest";
import { checkResolution, readMenuIds } from "../../../support/resolutions.ts";

test("replaces a changed value in place, and keeps its comment", () =>
  checkResolution(
    `
//- manifest with=client-side
kind: ConfigMap
data:
  mode: "fast" # as agreed
  other: x
//- live
data:
  mode: slow         # @kubectl-edit=Update
`,
    "take-theirs",
    `kind: ConfigMap
data:
  mode: "slow" # as agreed
  other: x
`,
  ));

test.each([
  ["a word that YAML 1.1 reads as another type", "on", '"on"'],
  ["digits", "12", '"12"'],
  ["an image", "example.org/web:1.2", "example.org/web:1.2"],
  ["several lines", "a b\n# c\n", "|\n    a b\n    # c"],
  ["lines without a final newline", "a\n\nb", "|-\n    a\n\n    b"],
  ["odd characters", " a\t", '" a\\t"'],
])("appends an added key to its map: %s", (_, value, text) =>
  checkResolution(
    `
//- manifest
kind: ConfigMap
data:
  mode: fast # as agreed
//- live
data:
  HOTFIX: ${JSON.stringify(value)}    # @kubectl-edit=Update
`,
    "take-theirs",
    `kind: ConfigMap
data:
  mode: fast # as agreed
  HOTFIX: ${text}
`,
  ),
);

test("adds several list items and maps at once", () =>
  checkResolution(
    `
//- manifest
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: web
          env:
            - name: A
//- live
spec:
  template:
    spec:
      containers:
        - name: web
          env:
            - name: A
            - name: B    # .@kubectl-edit=Update @kubectl-edit=Update
              value: b   # @kubectl-edit=Update
            - name: C    # .@kubectl-edit=Update @kubectl-edit=Update
              valueFrom:
                fieldRef: { fieldPath: metadata.name }   # @kubectl-edit=Update
`,
    "take-theirs",
    `kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: web
          env:
            - name: A
            - name: B
              value: b
            - name: C
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
`,
  ));

test("adds a key to a flow map", () =>
  checkResolution(
    `
//- manifest
kind: ConfigMap
data: { mode: fast }
//- live
data:
  HOTFIX: "on"    # @kubectl-edit=Update
`,
    "take-theirs",
    'kind: ConfigMap\ndata: { mode: fast, HOTFIX: "on" }\n',
  ));

test.each([["a Secret", "Secret", "stringData:\n  mode: fast"]])("not offered: %s", async (_, kind, text) => {
  expect(
    await readMenuIds(`
//- manifest
kind: ${kind}
${text}
//- live
data:
  HOTFIX: b24=    # @kubectl-edit=Update
`),
  ).not.toContain("take-theirs");
});

test("follows the line layout of a JSON file", () =>
  checkResolution(
    `
//- manifest
{
  "apiVersion": "v1",
  "kind": "ConfigMap",
  "metadata": { "name": "web", "namespace": "shop", "labels": { "a": "x" } },
  "data": {
    "mode": "fast"
  }
}
//- live
apiVersion: v1
kind: ConfigMap
metadata: { name: web, namespace: shop, labels: { a: x } }
data:
  mode: fast
  HOTFIX: "12"    # @kubectl-edit=Update
  b: x            # @kubectl-edit=Update
`,
    "take-theirs",
    `{
  "apiVersion": "v1",
  "kind": "ConfigMap",
  "metadata": { "name": "web", "namespace": "shop", "labels": { "a": "x" } },
  "data": {
    "mode": "fast",
    "HOTFIX": "12",
    "b": "x"
  }
}
`,
  ));

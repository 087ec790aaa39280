import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";

test.each([
  ["an object", "apiVersion: v1\nkind: ConfigMap\n"],
  [
    "keys in another order, with quotes and comments",
    '# ours\n"kind": "Deployment" # a comment\nmetadata: {}\n\'apiVersion\': apps/v1\n',
  ],
  ["a later document", "a: b\n---\napiVersion: v1\nkind: Service\n"],
  ["JSON on one line", '{"kind":"ConfigMap","apiVersion":"v1"}'],
  ["indented JSON", '{\n  "apiVersion": "v1",\n  "kind": "ConfigMap"\n}\n'],
  ["flow style after a comment", "# c\n{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n"],
  ["an indented object", "# c\n\n  apiVersion: v1\n  kind: ConfigMap\n  metadata:\n    name: a\n"],
  ["a template after a comment", "# kind: Config\n{{- if .Values.on }}\napiVersion: v1\nkind: Service\n{{- end }}\n"],
  ["a template", "{{- if .Values.on }}\napiVersion: apps/v1\nkind: Deployment\n{{- end }}\n"],
  ["lines that end as on Windows", "apiVersion: v1\r\nkind: Service\r\n"],
  ["a custom kind named Config", "apiVersion: example.dev/v1\nkind: Config\n"],
  ["the example", readFileSync("examples/shop/storefront.yaml", "utf8")],
])("%s could be a manifest", (_, text) => expect(couldBeManifest(text)).toBe(true));

test.each([
  ["skaffold.yaml", "apiVersion: skaffold/v4beta13\nkind: Config\nmetadata:\n  name: shop\n"],
  ["a Compose file", "services:\n  web:\n    image: web\n"],
  [
    "a workflow",
    "on: push\njobs:\n  a:\n    steps:\n      - run: |\n          apiVersion: v1\n          kind: ConfigMap\n",
  ],
  ["values.yaml", "replicas: 3\nextraObjects:\n  - apiVersion: v1\n    kind: ConfigMap\n"],
  ["indented values", "  extra:\n    apiVersion: v1\n    kind: ConfigMap\n"],
  ["Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n"],
  ["a kustomization", "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"],
  ["a kubeconfig", "apiVersion: v1\nclusters: []\nkind: Config\n"],
  ["kind's cluster", "kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n"],
  ["package.json", '{ "name": "web", "version": "1.0.0" }'],
  ["an empty file", ""],
])("%s is not a manifest", (_, text) => expect(couldBeManifest(text)).toBe(false));

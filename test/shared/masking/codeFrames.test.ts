import { expect, test } from "vitest";
import { redactForCodeFrames } from "../../../shared/masking/codeFrames.ts";

const head = (kind: string): string => `apiVersion: example.test/v1\nkind: ${kind}\nmetadata: {name: web}\n`;

function redact(file: string, text: string, kind = "Deployment"): string {
  const start = text.indexOf("replicas");
  const object = { apiVersion: "v1", kind, namespace: "shop", name: "web" };
  return redactForCodeFrames(file, text, [{ range: { start, end: start + 8 }, object, code: "apply-conflict" }]);
}

test.each([
  ["values.yaml", "password: canary\nreplicas: 2\n"],
  ["flow.yaml", "web: {password: canary, replicas: 2, token: canary}\n"],
  ["comment.yaml", "replicas: 2 # canary\r\n"],
  [
    "release.yaml",
    `${head("Namespace")}---\n${head("HelmRelease")}spec:\n  values:\n    replicas: 2\n    password: canary\n`,
  ],
  [
    "application.yaml",
    `${head("Application")}spec:\n  source:\n    helm:\n      values: |\n        password: canary\n        replicas: 2\n`,
  ],
  ["values-from.yaml", `${head("ConfigMap")}data:\n  prod: |\n    password: canary\n    replicas: 2\n`],
  ["kustomization.yaml", "helmCharts:\n- valuesInline:\n    password: canary\n    replicas: 2\n"],
])("%s shows only the value that the finding is about", (file, text) => {
  const shown = redact(file, text);
  expect(shown).not.toContain("canary");
  expect(shown.indexOf("replicas: 2")).toBe(text.indexOf("replicas: 2"));
  expect(redact(file, text, "Secret")).not.toMatch(/canary|replicas/);
});

test.each([
  { code: "immutable-field", end: 0, line: "password: canary", isShown: false },
  { code: "removes-object", end: 8, line: "password: canary", isShown: false },
  { code: "removes-object", end: 7, line: "enabled: false", isShown: false },
  { code: "apply-conflict", end: 8, line: "replicas: 2", isShown: true },
])("$code at the first line of a values file shows $line: $isShown", ({ code, end, line, isShown }) => {
  const object = { apiVersion: "v1", kind: "ConfigMap", namespace: "shop", name: "web" };
  expect(redactForCodeFrames("values.yaml", `${line}\n`, [{ range: { start: 0, end }, object, code }]).trim()).toBe(
    isShown ? line : "",
  );
});

test("a plain manifest keeps its context lines", () => {
  const text = `${head("Deployment")}spec:\n  paused: true\n  replicas: 2\n`;
  expect(redact("web.yaml", text)).toBe(text);
});

test.each([
  ["values.yaml", ""],
  ["release.yaml", `${head("HelmRelease")}spec:\n  values:\n    `],
])("%s shows the value that causes a deletion only if it is empty", (file, prefix) => {
  const object = { apiVersion: "v1", kind: "ConfigMap", namespace: "shop", name: "web" };
  const finding = { range: { start: prefix.length, end: prefix.length + 8 }, object, code: "removes-object" };
  const show = (line: string, causeValue: "empty" | "set"): string =>
    redactForCodeFrames(file, `${prefix}${line}\n`, [{ ...finding, causeValue }]).trim();
  expect(show("password: canary", "set")).toBe("");
  expect(show("password: ''", "empty")).toBe("password: ''");
});

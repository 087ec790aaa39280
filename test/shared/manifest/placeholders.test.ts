import { describe, expect, test } from "vitest";
import { type FieldPath, fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import {
  hasPlaceholderAtOrBelow,
  mayResolveToLiveValue,
  nameContainsPlaceholder,
} from "../../../shared/manifest/placeholders.ts";
import { expectLinearGrowth } from "../../support/cpuTime.ts";
import { bundledType, objectIn } from "./support.ts";

const configMap = bundledType("v1", "ConfigMap");
const deployment = bundledType("apps/v1", "Deployment");
const inData = (text: string) =>
  objectIn(`apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata:\n  a: ${text}\n`);
const at = fieldPath("data", "a");

describe("placeholders", () => {
  test.each([
    `\${ENV}`,
    `"\${ENV:=prod}"`,
    "<NAME>",
    "<your password>",
    "__C__",
    "'{{ .Values.tag }}'",
    'web-{{ include "name" . }}',
  ])("%s", (text) => expect(hasPlaceholderAtOrBelow(inData(text), at, configMap)).toBe(true));
});

describe("literal text", () => {
  test.each([
    "--ip=$(POD_IP)",
    "$(POD_IP)",
    `echo \${HOME}`,
    "<html><body>hello</body></html>",
    "a < b",
    "$x",
    "the __init__ file",
    "__name__",
    "{{ $value }}",
    "'{{request.object.metadata.name}}'",
    "|\n    {{ .Values.a }}\n    b",
  ])("%s", (text) =>
    expect(hasPlaceholderAtOrBelow(inData(text.startsWith("{{") ? `'${text}'` : text), at, configMap)).toBe(false),
  );
});

test.each([
  ["Logging__LogLevel__Default", false],
  ["AIRFLOW__CORE__EXECUTOR", false],
  ["GITEA__server__ROOT_URL", false],
  ["web-__ENV__", true],
  ["__NAME__", true],
])("the name %s has a placeholder: %s", (name, expected) => expect(nameContainsPlaceholder(name)).toBe(expected));

test("text that is known to be sent as written is no placeholder", () => {
  const object = inData("<none>");
  expect(hasPlaceholderAtOrBelow({ ...object, literalTexts: new Set(["<other>"]) }, at, configMap)).toBe(true);
  expect(hasPlaceholderAtOrBelow({ ...object, literalTexts: new Set(["<none>"]) }, at, configMap)).toBe(false);
  expect(hasPlaceholderAtOrBelow({ ...object, literalTexts: "all" }, at, configMap)).toBe(false);
});

const web = (text: string) =>
  objectIn(`apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n${text}\n`);
const container = (name: string, ...below: string[]): FieldPath => [
  ...fieldPath("spec", "template", "spec", "containers"),
  { kind: "key", keys: [{ name: "name", value: name }] },
  ...fieldPath(...below),
];

describe("the location of a placeholder", () => {
  test.each([
    { text: `  replicas: \${N}\n  paused: true`, path: fieldPath("spec", "replicas"), touches: true },
    { text: `  replicas: \${N}\n  paused: true`, path: fieldPath("spec"), touches: true },
    { text: `  replicas: \${N}\n  paused: true`, path: fieldPath("spec", "paused"), touches: false },
    {
      text: `  template: {spec: {containers: [{name: 'app-\${ENV}', image: x}]}}`,
      path: container(`app-\${ENV}`, "image"),
      touches: true,
    },
    {
      text: `  template: {spec: {containers: [{name: app, image: 'app:\${TAG}'}]}}`,
      path: container("app", "image"),
      touches: true,
    },
    {
      text: `  template: {spec: {containers: [{name: app, args: ['--ip=\${IP}']}]}}`,
      path: container("app", "args"),
      touches: false,
    },
  ])("$text: $path", ({ text, path, touches }) =>
    expect(hasPlaceholderAtOrBelow(web(text), path, deployment)).toBe(touches),
  );
});

describe("the text around a Flux variable must match the live value", () => {
  test.each<[text: string, live: Value | undefined, may: boolean]>([
    [`\${ENV}`, "anything", true],
    [`web.\${DOMAIN}`, "web.example.test", true],
    [`web.\${DOMAIN}`, "api.example.test", false],
    [`'\${A}.web.\${B}/x'`, "1.web.2/x", true],
    [`'\${A}.web.\${B}/x'`, "1.web/x", false],
    [`a\${X}a`, "a", false],
    [`'$\${HOME}/\${X}'`, `\${HOME}/x`, true],
    [`'$\${HOME}/\${X}'`, "/root/x", false],
    [`web.\${DOMAIN}`, undefined, false],
    ["plain", "other", false],
  ])("%s, live %s: %s", (text, live, may) => {
    const object = { ...inData(text), substituted: true };
    expect(mayResolveToLiveValue(object, at, configMap, live)).toBe(may);
  });

  test("list lengths must match", () => {
    const object = web(`  template: {spec: {containers: [{name: app, args: ['\${LEVEL}', --x]}]}}`);
    const args = container("app", "args");
    expect(mayResolveToLiveValue(object, args, deployment, ["--v=1", "--x"])).toBe(true);
    expect(mayResolveToLiveValue(object, args, deployment, ["--v=1"])).toBe(false);
    expect(mayResolveToLiveValue(object, args, deployment, ["--v=1", "--y"])).toBe(false);
  });
});

test.each(["a", "$", "<a ", "__a", "{{  ", "{{ .Values }}x", `\${a`, `\${A}b`])(
  "100 kB of %s take linear time",
  { tags: "cpu-ratio" },
  (piece) => {
    expectLinearGrowth(100_000, (length) => {
      const text = piece.repeat(length / piece.length);
      const filled = [text, `\${A}${text}c\${A}`].map((one) => ({ ...inData(JSON.stringify(one)), substituted: true }));
      const live = `${"b".repeat(length / 2)}${text}`;
      return () => filled.map((object) => mayResolveToLiveValue(object, at, configMap, live));
    });
  },
);

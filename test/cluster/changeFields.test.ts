/** Setting and removing any field of an overlay or a chart, rendered by the real kubectl and Helm. */

import path from "node:path";
import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import type { Effect } from "../../server/applyPlan/edits/judge/policy.ts";
import { fromPlainJson, isCollection, isList, isMap, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { changeFieldInUnit, type UnitChange } from "../support/changeFields.ts";
import { randomChange } from "../support/randomChanges.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { sharedServer } from "./sharedServer.ts";

const { kubectlPath } = sharedServer();

function change(request: Omit<UnitChange, "env">) {
  const env = {
    ...createSourceEnvironment(path.join(inject("deployers"), "helm4")),
    KUBECTL_OWNERSHIP_KUBECTL: kubectlPath,
  };
  return changeFieldInUnit({ ...request, env });
}

function inOverlay(manifest: string, isShared: boolean): Pick<UnitChange, "files" | "entry"> {
  const files = {
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "base/web.yaml": manifest,
    "prod/kustomization.yaml": "resources: [../base]\n",
  };
  return {
    files: isShared ? { ...files, "dev/kustomization.yaml": "resources: [../base]\n" } : files,
    entry: "prod/kustomization.yaml",
  };
}

/** A patch leaves an emptied map or list. */
function withoutEmptyValues(value: Value): Value {
  if (isList(value)) return value.map(withoutEmptyValues);
  if (!isMap(value)) return value;
  const entries = [...value].filter(([, child]) => !isCollection(child) || [...child].length > 0);
  return new Map(entries.map(([key, child]) => [key, withoutEmptyValues(child)]));
}

test("an overlay renders the intended object, and a shared base stays as it is", async () => {
  await fc.assert(
    fc.property(randomChange, fc.boolean(), async ({ text, change: field, expected }, isShared) => {
      const { result, texts, after } = await change({
        ...inOverlay(text, isShared),
        kind: "Pod",
        change: field,
        live: expected,
      });
      // A patch may say what it does to later edits of the base, and has no other effect.
      expect(result).toMatchObject({
        effects: expect.toSatisfy((effects: readonly Effect[]) =>
          effects.every(({ hazard }) => hazard === "overridesBase" || hazard === "pinsInOverlay"),
        ),
      });
      expect(withoutEmptyValues(after ?? null), JSON.stringify(texts)).toEqual(expected);
      expect(isShared && "base/web.yaml" in texts).toBe(false);
    }),
    {
      numRuns: Number(process.env.WRITER_CASES ?? 6),
      seed: Number(process.env.PROPERTY_SEED ?? 1),
      endOnFailure: true,
    },
  );
});

const configMap =
  "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: proxy\ndata:\n  conf: |\n    timeout 5;\n    retries 2;\n";

test.each([true, false])("a text of several lines keeps its last line break (shared base: %s)", async (isShared) => {
  const value = "timeout 60;\nretries 2;\n";
  const { texts, after } = await change({
    ...inOverlay(configMap, isShared),
    kind: "ConfigMap",
    change: { pathText: "data.conf", value },
  });
  expect([Object.keys(texts), valueAt(after, "data", "conf")]).toEqual([
    [isShared ? "prod/kustomization.yaml" : "base/web.yaml"],
    value,
  ]);
});

test("a generator's input file gets the new text", async () => {
  const files = { "kustomization.yaml": "configMapGenerator:\n- {name: proxy, files: [conf]}\n", conf: "a=1\nb=2\n" };
  const { texts } = await change({
    files,
    entry: "kustomization.yaml",
    kind: "ConfigMap",
    change: { pathText: "data.conf", value: "a=3\n" },
  });
  expect(texts).toEqual({ conf: "a=3\n" });
});

const secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  user: planted\n";
const removal = { kind: "Secret", change: { pathText: "data.password", value: undefined } };

test.each([true, false])(
  "an overlay loses a Secret's key, and gets none of its values (shared base: %s)",
  async (isShared) => {
    const { texts, after } = await change({ ...inOverlay(`${secret}  password: planted\n`, isShared), ...removal });
    expect(valueAt(after, "stringData")).toEqual(new Map([["user", "planted"]]));
    expect(texts).toEqual(
      isShared ? { "prod/kustomization.yaml": expect.not.stringContaining("planted") } : { "base/web.yaml": secret },
    );
  },
);

function inChart(template: string, defaults: string, values?: string): Pick<UnitChange, "files" | "entry"> {
  const files = {
    ".field-ownership.yaml": `paths:\n- {path: web/**, release: web${values === undefined ? "" : ", values: prod.yaml"}}\n`,
    "web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
    "web/values.yaml": defaults,
    "web/templates/web.yaml": template,
  };
  return { files: values === undefined ? files : { ...files, "prod.yaml": values }, entry: "web/templates/web.yaml" };
}

test("a chart loses a Secret's key beside a random one", async () => {
  const template = `${secret}  key: {{ randAlphaNum 9 }}\n`;
  const { texts } = await change({
    ...inChart(`${template}  password: {{ .Values.password | quote }}\n`, "password: planted\n"),
    ...removal,
  });
  expect(texts["web/templates/web.yaml"]).toBe(template);
});

const pod = (lines: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  name: {{ .Release.Name }}\nspec:\n  containers:\n  - name: app\n    image: app:1\n${lines}`;
const copiedList = pod("  tolerations: {{- toYaml .Values.taints | nindent 4 }}\n");
const copiedMap = pod("  nodeSelector: {{- toYaml .Values.nodes | nindent 4 }}\n");
const extendedList = pod("    args:\n    - --own\n    {{- range .Values.flags }}\n    - {{ . }}\n    {{- end }}\n");
const literalList = (items: string): string =>
  pod(`    args:\n${items}    {{- if .Values.tty }}\n    tty: true\n    {{- end }}\n`);
const none = "other: 1\n";

test.each([
  {
    name: "a changed and a removed item of a copied list",
    unit: inChart(copiedList, "taints: []\n", "taints:\n- key: a\n- key: b # why\n"),
    field: { pathText: "tolerations", value: [{ key: "b", effect: "NoSchedule" }] },
    texts: { "prod.yaml": "taints:\n- key: b # why\n  effect: NoSchedule\n" },
  },
  {
    name: "a key that only the user's values give",
    unit: inChart(copiedMap, "nodes: {a: x}\n", "nodes:\n  b: x\n  c: x\n"),
    field: { pathText: "nodeSelector", value: { a: "x", c: "z" } },
    texts: { "prod.yaml": "nodes:\n  c: z\n" },
  },
  {
    name: "a key of the chart's defaults",
    unit: inChart(copiedMap, "nodes: {a: x, b: x}\n", none),
    field: { pathText: "nodeSelector.b", value: undefined },
    texts: { "prod.yaml": `${none}nodes:\n  b: null # Keeps a live change. Digest of the default: cd65ea2c\n` },
  },
  {
    name: "the part of a list that a value gives",
    unit: inChart(extendedList, "flags: []\n", "flags: [--a, --b]\n"),
    field: { pathText: "args", value: ["--own", "--new", "--c", "--b"] },
    texts: { "prod.yaml": "flags: [--new, --c, --b]\n" },
  },
  {
    name: "a literal list of the user's template, around an action",
    unit: inChart(literalList("    - --a\n    - --level={{ .Values.level }}\n"), "level: 1\n", none),
    field: { pathText: "args", value: ["--level=1", "--b", "--c"] },
    texts: { "web/templates/web.yaml": literalList("    - --level={{ .Values.level }}\n    - --b\n    - --c\n") },
  },
])("$name", async ({ unit, field, texts }) => {
  expect(await change({ ...unit, kind: "Pod", change: field })).toEqual(expect.objectContaining({ texts }));
});

test("a new variable goes to its live position in the values or the template, or is refused", async () => {
  const host = { name: "HOST", value: "db" };
  const url = { name: "URL", value: "$(HOST)/x" };
  const live = fromPlainJson({ spec: { containers: [{ name: "app", env: [host, url] }] } });
  const request = { kind: "Pod", change: { pathText: "env[HOST]", value: host }, live };
  const extraEnv = "    {{- with .Values.extraEnv }}{{ toYaml . | nindent 4 }}{{- end }}\n";
  const urlItem = "- name: URL\n  value: $(HOST)/x\n";
  const { texts } = await change({
    ...inChart(pod(`    env:\n${extraEnv}`), "extraEnv: []\n", `extraEnv:\n${urlItem}`),
    ...request,
  });
  expect(texts).toEqual({ "prod.yaml": `extraEnv:\n- name: HOST\n  value: db\n${urlItem}` });
  const appending = pod(`    env:\n    - {name: URL, value: $(HOST)/x}\n${extraEnv}`);
  const { after } = await change({ ...inChart(appending, "extraEnv: []\n", none), ...request });
  expect(valueAt(after, "spec")).toEqual(
    fromPlainJson({ containers: [{ name: "app", image: "app:1", env: [host, url] }] }),
  );
  const generated = `# Code generated by a tool. DO NOT EDIT.\n${appending}`;
  const { result } = await change({ ...inChart(generated, "extraEnv: []\n", none), ...request });
  expect(result).toEqual({
    hazard: "overreach",
    reason: expect.stringContaining("would change the order of containers[app].env"),
  });
});

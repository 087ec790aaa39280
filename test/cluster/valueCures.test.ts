/**
 * `take-theirs` finds a chart's value wherever one exists, and the real Helm then keeps the field and all else.
 *
 * @module-tag nightly
 */
import { existsSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { clean, folder, installPackedRelease, type PackedChart } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";
import { chart, hotfix, inputs, readImage } from "./workerChart.ts";

const cluster = sharedServer();
const timeout = 240_000;
const install = (packed: PackedChart) => installPackedRelease(cluster, "helm4", packed);

describe("a release without a values file", () => {
  test.each(["--set tag=1.0", "--set-string tag=1.0", "--set-literal tag=1.0"])(
    "gets the flag that replaces %s",
    { timeout },
    async (given) => {
      const { shell, run, followSteps, upgradeWith } = await install({ ...chart, installedWith: given });
      await shell(hotfix);
      const { code, stdout } = await run(`resolve ${inputs} ${given} --choose image=take-theirs --write`);
      expect(code, stdout).toBe(0);
      expect(stdout).toContain("in place of your value for tag");
      const cure = await followSteps(stdout);
      expect(cure).toBe(given.replace("1.0", "1.1"));
      expect(await shell("git status --porcelain")).toBe("");
      await upgradeWith(cure);
      expect(await shell(readImage)).toBe("example.test/queue:1.1");
    },
  );

  test("gets a flag for a value inside a list", { timeout }, async () => {
    const { shell, run, followSteps } = await install({ ...chart, installedWith: "--set level=warn" });
    await shell(
      `kubectl patch deploy/worker --type json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/args/0","value":"--level=debug"}]'`,
    );
    const { stdout } = await run(`resolve ${inputs} --set level=warn --choose args=take-theirs`);
    expect(await followSteps(stdout)).toBe("--set level=debug");
  });
});

test("a probe that was removed by hand stays away with a null", { timeout }, async () => {
  const { shell, runOnChart, read, upgrade } = await install(chart);
  await shell(
    `kubectl patch deploy/worker --type json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/livenessProbe"}]'`,
  );
  await runOnChart("resolve --read-release --choose livenessProbe=take-theirs --write");
  expect(read("prod.yaml")).toBe("team: books\nlivenessProbe: null\n");
  await upgrade("");
  expect(await shell("kubectl get deploy/worker -o jsonpath={..livenessProbe}")).toBe("");
});

describe("a value inside a text", () => {
  const settings = `apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  text: |
    -server
    -Xmx{{ .Values.heap }}
    {{- toYaml .Values.config | nindent 4 }}
    extra:
      {{- .Values.snippet | trim | nindent 6 }}
  {{- range $name, $text := .Values.additionalConfigFiles }}
  {{ $name }}: |
    {{- $text | nindent 4 }}
  {{- end }}
`;
  const defaults = "heap: 2G\nconfig: {level: info, tls: false}\nsnippet: |\n  one\n  two\nadditionalConfigFiles: {}\n";
  const rendered = "-server\n-Xmx4G\nlevel: info\ntls: false\nextra:\n  one\n  two\n";
  const editText = (text: string): string =>
    `kubectl patch configmap settings -p '${JSON.stringify({ data: { text } })}'`;
  const installText = () => install({ templates: { "settings.yaml": settings }, defaults, values: "heap: 4G\n" });

  test.each([
    ["a part of a line", rendered.replace("4G", "6G"), "heap: 6G\n"],
    ["two lines", rendered.replace("4G", "6G").replace("false", "true"), "heap: 6G\nconfig:\n  tls: true\n"],
    ["a new entry", rendered.replace("tls:", "port: 80\ntls:"), "heap: 4G\nconfig:\n  port: 80\n"],
    ["a removed entry", rendered.replace("tls: false\n", ""), "heap: 4G\nconfig:\n  tls: null\n"],
    ["a line of a snippet", rendered.replace("two", "three"), "heap: 4G\nsnippet: |\n  one\n  three\n"],
  ])("is found for %s", { timeout }, async (_, text, values) => {
    const { root, shell, runOnChart, read, upgrade } = await installText();
    await shell(editText(text));
    await runOnChart("resolve --choose text=take-theirs --write");
    expect(read("prod.yaml")).toBe(values);
    expect(existsSync(path.join(root, folder))).toBe(false);
    await upgrade("");
    expect(await shell("kubectl get configmap settings -o jsonpath={.data.text}")).toBe(text);
    expect(await runOnChart("check")).toMatchObject(clean);
  });

  test("is not one that renders the key twice", { timeout }, async () => {
    const { shell, runOnChart, read, root } = await installText();
    await shell(editText(rendered.replace("-server", "-client")));
    expect((await runOnChart("resolve --choose text=take-theirs --write")).stderr).toContain("would freeze a text");
    expect(read("prod.yaml")).toBe("heap: 4G\n");
    expect(existsSync(path.join(root, folder))).toBe(false);
  });
});

test.each(["10Gi", "20Gi"])("Helm 3 takes a grown claim whose capacity is %s", { timeout }, async (capacity) => {
  const claim = `apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: {{ .Release.Namespace }}
provisioner: example.test/none
allowVolumeExpansion: true
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: {{ .Release.Namespace }}
  resources:
    requests:
      storage: {{ .Values.size }}
`;
  const { shell, runOnChart, read, upgrade } = await installPackedRelease(cluster, "helm3", {
    templates: { "claim.yaml": claim },
    values: "size: 10Gi\n",
  });
  const setCapacity = `kubectl patch pvc data --subresource status -p '{"status":{"phase":"Bound","capacity":{"storage":"${capacity}"}}}'`;
  await shell(`${setCapacity} && kubectl patch pvc data -p '{"spec":{"resources":{"requests":{"storage":"20Gi"}}}}'`);
  const bound = capacity === "10Gi" ? 'more than the capacity, "10Gi"' : 'at least "20Gi"';
  expect((await runOnChart("check --read-release")).stdout).toContain(
    `must be ${bound}, since kubectl patch set "20Gi"`,
  );
  await expect(upgrade("")).rejects.toThrow("storage");
  const [field] = JSON.parse((await runOnChart("resolve --read-release -o json")).stdout).fields;
  expect(field.resolutions).toMatchObject([{ intent: "take-theirs" }]);
  await runOnChart("resolve --read-release --choose storage=take-theirs --write");
  expect(read("prod.yaml")).toBe("size: 20Gi\n");
  await upgrade("");
});

test.each([
  [false, "1Gi"],
  [true, "1073741824"],
])(
  "fix writes a value that a ConfigMap also prints unless that is immutable: %s",
  { timeout },
  async (isImmutable, expected) => {
    const printTemplates = (memory: string) => ({
      "quota.yaml": `apiVersion: v1\nkind: ResourceQuota\nmetadata:\n  name: quota\nspec:\n  hard:\n    memory: ${memory}\n`,
      "settings.yaml": `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\nimmutable: ${isImmutable}\ndata:\n  text: |\n    limit {{ .Values.memory }}\n    other\n`,
    });
    const release = await install({ templates: printTemplates("1Gi"), values: 'memory: "1073741824"\n' });
    await release.pack(printTemplates("{{ .Values.memory | quote }}"));
    const { stderr } = await release.runOnChart("fix --write");
    const refusal = /prod.yaml: a fix is left out: its edit would make the apply of ConfigMap \S*settings fail/;
    expect(refusal.test(stderr), stderr).toBe(isImmutable);
    expect(parse(release.read("prod.yaml"))).toEqual({ memory: expected });
  },
);

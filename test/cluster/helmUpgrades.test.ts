/**
 * Upgrades by the real Helm 3 and 4. `upgrade()` compares the plan with what happened, with and without reading the
 * release.
 *
 * @module-tag nightly
 */
import { beforeAll, describe, expect, test, vi } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { gadgetGroup, installRelease } from "./helmUpgrade.ts";
import { waitForCrd } from "./play.ts";
import { sharedServer } from "./sharedServer.ts";

vi.setConfig({ testTimeout: 300_000 });

const object = (apiVersion: string, kind: string, metadata: string, body: string): string =>
  `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: ${metadata}\n${body}\n`;
const configMap = (metadata: string): string => object("v1", "ConfigMap", metadata, "data: {a: x}");
const gadget = (name: string, spec: string): string => object(`${gadgetGroup}/v1`, "Gadget", name, `spec: ${spec}`);
const claim = (metadata: string): string =>
  object(
    "v1",
    "PersistentVolumeClaim",
    metadata,
    "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}",
  );
const when = (condition: string, text: string): string => `{{- if ${condition} }}\n${text}{{- end }}\n`;
const deployment = (spec: string, podMetadata = ""): string =>
  object(
    "apps/v1",
    "Deployment",
    "web",
    `spec:
  ${spec}
  selector: {matchLabels: {app: web}}
  template:
    metadata:
      labels: {app: web}
      ${podMetadata}
    spec:
      containers: [{name: web, image: "example/web:1"}]`,
  );
const scalable = deployment("replicas: {{ .Values.replicas }}");
const codesOf = ({ findings }: JsonReport): readonly string[] =>
  findings.map(({ code, severity }) => `${severity} ${code}`);

beforeAll(async () => {
  const cluster = sharedServer();
  const name = `gadgets.${gadgetGroup}`;
  const spec = { type: "object", properties: { size: { type: "integer" }, color: { type: "string" } } };
  const versions = [
    { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object", properties: { spec } } } },
  ];
  await cluster.create({
    ...{ apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name } },
    spec: { group: gadgetGroup, scope: "Namespaced", names: { kind: "Gadget", plural: "gadgets" }, versions },
  });
  await waitForCrd(cluster, name);
});

describe.each(["helm3", "helm4"] as const)("%s", (helm) => {
  test("deletes what the chart no longer renders, unless it is kept", async () => {
    const extras = [
      configMap("kept\n  annotations: {helm.sh/resource-policy: keep}"),
      claim("rescued"),
      object("v1", "Secret", "token", "stringData: {token: planted-secret}"),
      gadget("old", "{size: 1}"),
    ];
    const template = [
      scalable,
      when("not .Values.existingClaim", claim("data")),
      when(".Values.extras", extras.join("")),
      when("not .Values.extras", gadget("new", "{size: 1}")),
    ];
    const release = await installRelease(
      helm,
      "deletes",
      template.join(""),
      'replicas: 1\nexistingClaim: ""\nextras: true\n',
    );
    release.writeValues("replicas: 2\nexistingClaim: data\nextras: false\n");
    const advice = (await release.check()).findings.find(({ object }) => object?.name === "rescued")?.advice ?? "";
    await release.paste(advice.split("`")[1] ?? "false");
    for (const report of await release.upgrade()) {
      expect(report.units[0]?.summary).toMatchObject({ delete: 3, create: 1, update: 1 });
      expect(report.findings.find(({ object }) => object?.name === "data")).toMatchObject({
        severity: "warning",
        message: expect.stringMatching(/^Data loss/),
        file: "prod.yaml",
        range: { start: { line: 2 } },
      });
      expect(JSON.stringify(report)).not.toMatch(/planted-secret|cGxhbnRlZC1zZWNyZXQ/);
    }
  });

  test("rejects an unmanaged object or one of another release, until it is adopted", async () => {
    const template = when(".Values.first", configMap("first")) + when(".Values.second", configMap("second"));
    const release = await installRelease(helm, "adopts", configMap("base") + template, "first: false\nsecond: false\n");
    for (const name of ["first", "second"]) await release.kubectl("create", "configmap", name, "--from-literal=a=x");
    release.writeValues("first: true\n");
    const [unowned] = await release.upgrade({ fails: true });
    const advice = unowned?.findings.find(({ code }) => code === "release-ownership")?.advice ?? "";
    await release.paste(advice.split("`")[1] ?? "false");

    const other = ["meta.helm.sh/release-name=other", `meta.helm.sh/release-namespace=${release.namespace}`];
    await release.kubectl("annotate", "--field-manager=other", "configmap/second", ...other);
    release.writeValues("first: true\nsecond: true\n");
    const [foreign] = await release.upgrade({ fails: true });
    expect(foreign?.findings.find(({ code }) => code === "release-ownership")?.message).toContain("release other");
    // Server-side, the release annotation is a field like any other.
    if (helm === "helm4") await release.upgrade({ flags: ["--take-ownership"], fails: true });
    await release.upgrade({ flags: ["--take-ownership", ...(helm === "helm4" ? ["--force-conflicts"] : [])] });
  });

  test("Helm 4 keeps the release's apply method, so only a server-side release conflicts with kubectl scale", async () => {
    const release = await installRelease(helm, "method", scalable, "replicas: 2\n");
    await release.kubectl("scale", "deployment/web", "--replicas=4");
    // Without values, the verdict would depend on the stored ones.
    release.writeValues("replicas: 2\n");
    const reports = await release.upgrade({ helm: "helm4", ...(helm === "helm4" && { fails: true }) });
    for (const { objects } of reports) expect(objects[0]?.as.with).toBe(helm === "helm4" ? "server-side" : "helm3");
  });

  test("refuses Recreate beside rollingUpdate", async () => {
    const template = deployment("strategy: {type: {{ .Values.type }}, rollingUpdate: {maxSurge: 1}}");
    const release = await installRelease(helm, "recreate", template, "type: RollingUpdate\n");
    release.writeValues("type: Recreate\n");
    for (const { summary } of await release.upgrade({ fails: true })) expect(summary.errors).toBe(1);
  });
});

test("Helm 4 migrates a Helm 3 release to server-side apply, and removes what the chart dropped", async () => {
  const settings = object("v1", "ConfigMap", "settings", "data: {a: x{{ if .Values.b }}, b: x{{ end }}}");
  const release = await installRelease(
    "helm3",
    "migrates",
    scalable + settings + configMap("same"),
    "replicas: 2\nb: true\n",
  );
  release.writeValues("replicas: 3\nb: false\n");
  for (const { findings } of await release.upgrade({ helm: "helm4", flags: ["--server-side=true"] })) {
    expect(findings.map(({ message }) => message)).toEqual([expect.stringContaining("will delete data.b")]);
  }
});

test("a patch under Helm's name conflicts with the next upgrade of a Helm 4 release", async () => {
  const release = await installRelease("helm4", "patched", configMap("notice") + configMap("same"), "{}\n");
  await release.kubectl("patch", "configmap/notice", "--field-manager=helm", "-p", '{"data":{"a":"y"}}');
  release.writeValues("unused: true\n");
  // Only the release's record tells this patch from an upgrade by Helm 3.
  const { units } = await release.check("--read-release=false");
  expect(units[0]?.objects.find(({ object }) => object.name === "notice")?.action).toBe("notChecked");
  for (const report of await release.upgrade({ fails: true, needsRelease: true })) {
    expect(codesOf(report)).toEqual(["error self-conflict"]);
    expect(report.objects.map(({ as }) => as.with)).toEqual(["server-side", "server-side"]);
  }
});

test("Helm 3 leaves an empty map alone, and deletes what others put below a null", async () => {
  const template = deployment("strategy: {type: RollingUpdate, rollingUpdate: {}}", "annotations:");
  const release = await installRelease("helm3", "nulls", template, "{}\n");
  const patch = '{"spec":{"template":{"metadata":{"annotations":{"size":"large"}}}}}';
  await release.kubectl("patch", "deployment/web", "--field-manager=sizer", "-p", patch);
  for (const report of await release.upgrade()) {
    expect(codesOf(report)).toEqual(["warning null-value"]);
    expect(report.findings[0]?.message).toMatch(/will delete .*annotations.*sizer/);
  }
});

test("Helm 3 patches a custom resource only where the chart changed", async () => {
  const template =
    gadget("edited", "{size: 1}") +
    gadget("emptied", "{size: 1, color: red}") +
    gadget("resized", "{size: {{ .Values.size }}}");
  const release = await installRelease("helm3", "two-way", template, "size: 1\n");
  for (const name of ["edited", "resized"])
    await release.kubectl("patch", `gadgets.${gadgetGroup}/${name}`, "--type=merge", "-p", '{"spec":{"size":5}}');
  await release.kubectl("patch", `gadgets.${gadgetGroup}/emptied`, "--type=merge", "-p", '{"spec":{"color":null}}');
  release.writeValues("size: 2\n");
  // The live objects of "edited" and "resized" are alike, so only the release tells which one Helm patches.
  const { units } = await release.check("--read-release=false");
  expect(units[0]?.objects.filter(({ action }) => action === "unchanged")).toEqual([]);
  const [report] = await release.upgrade({ needsRelease: true });
  const unsent = report?.findings.filter(({ code }) => code === "unpatched-field");
  expect(unsent?.map(({ object, path }) => `${object?.name} ${path}`)).toEqual([
    "edited .spec.size",
    "emptied .spec.color",
  ]);
});

test("a first install needs its namespace, or --create-namespace", async () => {
  const release = await installRelease("helm4", "first", configMap("settings"), "{}\n");
  const elsewhere = ["--namespace", `${release.namespace}-new`];
  expect(codesOf(await release.check(...elsewhere))).toEqual(["error namespace-missing"]);
  expect((await release.check(...elsewhere, "--create-namespace")).units[0]?.summary).toMatchObject({
    create: 1,
    fail: 0,
  });
});

test("Helm 4 fails on a null that the CRD does not allow, and a finding says where", async () => {
  const release = await installRelease(
    "helm4",
    "null",
    gadget("one", "{{ toJson .Values.spec }}"),
    "spec: {size: 1}\n",
  );
  release.writeValues("spec: null\n");
  for (const { findings } of await release.upgrade({ fails: true }))
    expect(findings.filter(({ severity }) => severity === "error")).toMatchObject([
      { path: ".spec", message: expect.stringContaining("null") },
    ]);
});

test("Helm 3 keeps the default below a null that it sent before", async () => {
  const release = await installRelease(
    "helm3",
    "default",
    deployment("strategy: {type: RollingUpdate, rollingUpdate: null}"),
    "{}\n",
  );
  for (const report of await release.upgrade()) expect(codesOf(report)).toEqual([]);
});

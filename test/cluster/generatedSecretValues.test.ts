/** A HelmRelease is rendered with the values of a Secret that the repository has in plain text, and none is shown. */
import path from "node:path";
import { describe, expect, inject, test } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { cli } from "../support/cli.ts";
import { fluxKustomization, toYaml } from "../support/environments.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { createHistory, type Tree } from "../support/reviewedHistory.ts";

const template = `apiVersion: v1
kind: Secret
metadata: {name: db}
stringData: {password: {{ .Values.password | quote }} }
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {url: "db://{{ .Values.password }}@db"}
{{- if .Values.persistence.enabled }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: db-data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 20Gi}}}
{{- end }}
`;
const sourceRef = { kind: "GitRepository", name: "flux-system", namespace: "flux-system" };
const generator = { name: "db-values", files: ["values.yaml"], options: { disableNameSuffixHash: true } };
const values = { password: "planted-one", persistence: { enabled: true } };
const tree = {
  "cluster/apps.yaml": toYaml(fluxKustomization("apps", "./apps")),
  "apps/kustomization.yaml": toYaml({ namespace: "shop", resources: ["db.yaml"], secretGenerator: [generator] }),
  "apps/db.yaml": toYaml({
    apiVersion: "helm.toolkit.fluxcd.io/v2",
    kind: "HelmRelease",
    metadata: { name: "db" },
    spec: {
      interval: "1h",
      chart: { spec: { chart: "./chart", sourceRef } },
      valuesFrom: [{ kind: "Secret", name: "db-values" }],
    },
  }),
  "apps/values.yaml": toYaml(values),
  "chart/Chart.yaml": toYaml({ apiVersion: "v2", name: "db", version: "1.0.0" }),
  "chart/values.yaml": toYaml({ ...values, password: "" }),
  "chart/templates/all.yaml": template,
};

/** Lists the actions on the release's objects, after searching each report for the planted values. */
async function review(
  before: Readonly<Record<string, string>>,
  change: Tree,
): Promise<{ code: number; actions: readonly string[] }> {
  const cwd = createHistory({ ...tree, ...before }, change).root;
  const variables = {
    ...createSourceEnvironment(path.join(inject("deployers"), "helm4")),
    KUBECTL_OWNERSHIP_KUBECTL: inject("clusterAddress").kubectlPath,
    PATH: process.env.PATH ?? "",
  };
  const check = (format: string): ReturnType<typeof cli> =>
    cli(`check -R -f . --base HEAD --changed-since HEAD --fail-on data-loss -o ${format}`, { cwd, variables });
  const json = await check("json");
  for (const { stdout, stderr } of [json, await check("text"), await check("markdown")])
    expect(stdout + stderr).not.toMatch(/planted|cGxhbnRlZ/);
  const { units }: JsonReport = JSON.parse(json.stdout);
  const objects = units.find(({ name }) => name === "db")?.objects ?? [];
  return { code: json.code, actions: objects.map(({ action, object }) => `${action} ${object.kind}`).sort() };
}

test("a claim that they switch off is lost", async () => {
  const { code, actions } = await review(
    {},
    { "apps/values.yaml": toYaml({ ...values, persistence: { enabled: false } }) },
  );
  expect(actions).toContain("delete PersistentVolumeClaim");
  expect(code).toBe(1);
});

test("an object that shows a changed value is masked, and does not count as unchanged", async () => {
  expect(await review({}, { "apps/values.yaml": toYaml({ ...values, password: "planted-two" }) })).toEqual({
    code: 0,
    actions: ["notChecked ConfigMap", "unchanged PersistentVolumeClaim", "update Secret"],
  });
});

describe("a Secret that is written out", () => {
  const writeSecret = (secretValues: object, annotations: object = {}): Readonly<Record<string, string>> => ({
    "apps/secret.yaml": toYaml({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "db-values", namespace: "shop", annotations },
      stringData: { "values.yaml": toYaml({ ...values, ...secretValues }) },
    }),
  });
  const listResources = (...resources: readonly string[]): Readonly<Record<string, string>> => ({
    "apps/kustomization.yaml": toYaml({ namespace: "shop", resources }),
  });
  const named = {
    ...listResources("db.yaml", "secret.yaml"),
    ...writeSecret({ claimName: "planted-claim" }),
    "chart/templates/all.yaml": template.replace("db-data", '{{ .Values.claimName | default "db-data" }}'),
  };

  test("loses the claim that it renames, and shows neither name", async () => {
    const { code, actions } = await review(named, writeSecret({ claimName: "planted-other" }));
    expect([code, actions]).toEqual([1, expect.arrayContaining(["delete PersistentVolumeClaim"])]);
  });

  test("loses nothing if the claim keeps its name", async () => {
    const { code, actions } = await review(named, writeSecret({ claimName: "planted-claim", password: "planted-two" }));
    expect([code, actions]).toEqual([0, expect.not.arrayContaining(["delete PersistentVolumeClaim"])]);
  });

  test("is read if another Kustomization applies it", async () => {
    const move = (files: Readonly<Record<string, string>>) => ({ "keys/secret.yaml": files["apps/secret.yaml"] ?? "" });
    const before = {
      ...listResources("db.yaml"),
      ...move(writeSecret({})),
      "cluster/keys.yaml": toYaml(fluxKustomization("keys", "./keys")),
    };
    expect((await review(before, move(writeSecret({ persistence: { enabled: false } })))).code).toBe(1);
  });

  test.each([
    ["nothing applies it", ["db.yaml"], {}],
    ["Flux only creates it", ["db.yaml", "secret.yaml"], { "kustomize.toolkit.fluxcd.io/ssa": "IfNotPresent" }],
  ])("is not read if %s", async (_, resources, annotations) => {
    const before = { ...listResources(...resources), ...writeSecret({}, annotations) };
    expect((await review(before, writeSecret({ persistence: { enabled: false } }, annotations))).code).toBe(0);
  });
});

test("an error of Helm does not quote them", async () => {
  const failing = `${template}{{- if .Values.password }}{{ fail .Values.password }}{{ end }}`;
  expect((await review({}, { "chart/templates/all.yaml": failing })).actions).toContain("notChecked Secret");
});

test("no object that depends on encrypted values is unchanged when they change", async () => {
  const encrypt = (text: string): Readonly<Record<string, string>> => ({
    "apps/values.yaml": `password: ENC[AES256_GCM,data:${text},type:str]\nsops: {version: 3.9.0}\n`,
  });
  expect((await review(encrypt("YQ=="), encrypt("Yg=="))).actions).toContain("notChecked PersistentVolumeClaim");
});

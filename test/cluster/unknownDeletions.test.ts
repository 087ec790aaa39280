/** A Helm upgrade that may delete a PVC does not pass, also where the stored values or the PVCs cannot be read. */
import { rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, onTestFinished, test, vi } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { editRepository } from "../support/changes.ts";
import { repositoryWith } from "../support/repository.ts";
import { createHelmProject, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";
import { contexts } from "./users.ts";

const cluster = sharedServer();
const claimFile = "chart/templates/claim.yaml";
const claim = (name: string): string => `{{- if .Values.persistence }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ${name}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{- end }}
`;
const createChart = (isOnByDefault: boolean): Readonly<Record<string, string>> => ({
  "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "chart/values.yaml": `persistence: ${isOnByDefault}\nlevel: info\n`,
  "chart/templates/settings.yaml":
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop}\ndata: {level: {{ .Values.level | quote }}}\n",
  [claimFile]: claim("uploads"),
});

/** Installs the chart with a stored value that turns the PVC on. The user `nobody` may then read only `resources`. */
async function install(isOnByDefault: boolean, resources: string): Promise<HelmProject> {
  const project = createHelmProject(cluster, "helm4");
  for (const [name, text] of Object.entries(createChart(isOnByDefault))) project.write(name, text);
  await project.helm("install shop chart --create-namespace --set persistence=true");
  await project.kubectl(`create role few --verb=get,list,watch --resource=${resources}`);
  await project.kubectl(`create rolebinding few --role=few --user=${contexts.nobody.user}`);
  return project;
}

async function check(project: HelmProject, flags: string): Promise<readonly [number | null, readonly unknown[]]> {
  const { code, stdout } = await project.check(
    `--helm chart --release shop --context nobody --fail-on data-loss ${flags}`.trim(),
  );
  const { findings }: JsonReport = JSON.parse(stdout);
  return [code, findings.filter(({ dataLoss }) => dataLoss).map(({ object }) => object?.name)];
}

async function isDeleted(project: HelmProject): Promise<boolean> {
  const text = await project.kubectl("get pvc uploads --ignore-not-found -o json");
  return text === "" || JSON.parse(text).metadata.deletionTimestamp !== undefined;
}

describe.concurrent("with stored values that are not read", () => {
  test.for([
    { name: "a renamed PVC", isOnByDefault: true, template: claim("shop-uploads"), flags: "", isLost: true },
    {
      name: "one that a stored value turns on",
      isOnByDefault: false,
      template: claim("files"),
      flags: "",
      isLost: true,
    },
    {
      name: "a flag",
      isOnByDefault: true,
      template: claim("uploads"),
      flags: " --set persistence=false",
      isLost: true,
    },
    { name: "no change", isOnByDefault: true, template: claim("uploads"), flags: "", isLost: false },
  ])("the check agrees with Helm on $name", async ({ isOnByDefault, template, flags, isLost }) => {
    const project = await install(isOnByDefault, "configmaps,persistentvolumeclaims");
    project.write(claimFile, template);
    expect(await check(project, `--reuse-values${flags}`)).toEqual(isLost ? [1, ["uploads"]] : [0, []]);
    await project.helm(`upgrade shop chart --reuse-values${flags}`);
    expect(await isDeleted(project)).toBe(isLost);
  });

  test("a default that switches the PVC off does not pass, although no other object changes", async () => {
    const project = await install(true, "configmaps,persistentvolumeclaims");
    await project.helm("upgrade shop chart --reset-values");
    project.write("chart/values.yaml", "persistence: false\nlevel: info\n");
    expect(await check(project, "")).toEqual([1, ["uploads"]]);
    await project.helm("upgrade shop chart");
    expect(await isDeleted(project)).toBe(true);
  });

  test("the user can accept the doubt, and a protected PVC has none", async () => {
    const project = await install(true, "configmaps,persistentvolumeclaims");
    project.write(claimFile, "");
    expect(await check(project, "--reuse-values --out-of-scope unknown-input")).toEqual([0, []]);
    await project.kubectl("annotate pvc uploads helm.sh/resource-policy=keep");
    expect(await check(project, "--reuse-values")).toEqual([0, []]);
  });
});

test("PVCs that cannot be listed fail an upgrade, even if nothing else changes, unless they are out of scope", async () => {
  const project = await install(false, "configmaps");
  const flags = "--reset-values --out-of-scope Secret,unlisted-kinds";
  expect(await check(project, flags)).toEqual([3, []]);
  expect(await check(project, `--set level=debug ${flags}`)).toEqual([3, []]);
  expect(await check(project, `--set level=debug ${flags},PersistentVolumeClaim`)).toEqual([0, []]);
  await project.helm("upgrade shop chart --reset-values");
  expect(await isDeleted(project)).toBe(true);
});

test("the editor lists a PVC once for a user who may read one of two releases", async () => {
  const readable = await install(true, "configmaps,persistentvolumeclaims");
  const namespaces = [readable.namespace, `${readable.namespace}-closed`];
  const entries = namespaces.map((namespace) => ({ path: "chart/**", release: "shop", namespace }));
  const repository = repositoryWith({
    ...createChart(true),
    ".field-ownership.yaml": JSON.stringify({ paths: entries }),
  });
  rmSync(path.join(repository.root, claimFile));
  vi.stubEnv("KUBECTL_OWNERSHIP_HELM", path.join(inject("deployers"), "helm4"));
  onTestFinished(() => void vi.unstubAllEnvs());
  const { viewWith, getStatus, open } = await editRepository(repository, {
    settings: { cluster: { connect: "auto", kubeconfig: cluster.kubeconfig, context: "nobody" } },
  });
  await open("chart/values.yaml");
  const view = await viewWith(/ata loss/);
  expect(view.match(/^ *(?:delete|notChecked) \S*uploads/gm), view).toHaveLength(2);
  expect((await getStatus("chart/values.yaml"))?.text).not.toContain("no cluster");
});

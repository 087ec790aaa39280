/** Each scenario is planned by `check`, then performed by Flux's library or Helm. The plan must be what happened. */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect, inject, test } from "vitest";
import { stringify } from "yaml";
import type { JsonReport } from "../../server/cli/jsonReport.ts";
import type { PlanAction } from "../../server/model/plan.ts";
import { folderWith } from "../support/folder.ts";
import type { ClusterObject } from "./connect.ts";
import { readLive } from "./play.ts";
import { type Programs, programsIn } from "./repositories/programs.ts";
import type { ProgramResult } from "./runProgram.ts";
import { type DeployerScenario, deployerScenarios, type Revision } from "./scenarios/deployerOptions.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const bin = folderWith().root;
symlinkSync(join(inject("deployers"), "helm4"), join(bin, "helm"));
symlinkSync(cluster.kubectlPath, join(bin, "kubectl"));

interface Tool {
  readonly manifestFile: string;
  controller(revision: Revision, namespace: string): object;
  apply(programs: Programs, revision: Revision, namespace: string): Promise<ProgramResult>;
}

const sourceRef = { kind: "GitRepository", name: "flux-system" };

const tools: Readonly<Record<DeployerScenario["tool"], Tool>> = {
  Kustomization: {
    manifestFile: "app/object.yaml",
    controller: ({ spec }, name) => ({
      apiVersion: "kustomize.toolkit.fluxcd.io/v1",
      kind: "Kustomization",
      metadata: { name, namespace: "flux-system" },
      spec: { path: "./app", sourceRef, ...spec },
    }),
    apply: (programs, revision, namespace) =>
      programs.run("flux", [namespace, "flux-system", JSON.stringify(revision.spec ?? {})], { input: printManifest(revision, namespace) }),
  },
  HelmRelease: {
    manifestFile: "chart/templates/object.yaml",
    controller: ({ spec }, targetNamespace) => ({
      apiVersion: "helm.toolkit.fluxcd.io/v2",
      kind: "HelmRelease",
      metadata: { name: "shop", namespace: "flux-system" },
      spec: { chart: { spec: { chart: "./chart", sourceRef } }, releaseName: "shop", targetNamespace, ...spec },
    }),
    apply: (programs, { flags = [] }, namespace) =>
      programs.run("helm4", ["upgrade", "--install", "shop", "chart", "--take-ownership", `--namespace=${namespace}`, ...flags]),
  },
};

function printManifest({ object }: Revision, namespace: string): string {
  return stringify({ ...object, metadata: { ...object.metadata, namespace } });
}

function observeAction(before: ClusterObject | null, after: ClusterObject | null): PlanAction {
  if (before === null || after === null) return after === null ? "delete" : "create";
  if (before.metadata.uid !== after.metadata.uid) return "replace";
  const content = ({ metadata: { labels, annotations }, ...rest }: ClusterObject): object => ({
    ...rest,
    labels,
    annotations: { ...(annotations as object), "kubectl.kubernetes.io/last-applied-configuration": "" },
  });
  return isDeepStrictEqual(content(before), content(after)) ? "unchanged" : "update";
}

test.each(deployerScenarios)("$tool: $title", async (scenario) => {
  const { first, kubectl = [], next, action, finding, data } = scenario;
  const tool = tools[scenario.tool];
  const namespace = `options-${deployerScenarios.indexOf(scenario)}`;
  const { root, write } = folderWith({ ".git/HEAD": "", "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n" });
  const programs = programsIn(root, cluster, inject("deployers"));
  const read = async (): Promise<ClusterObject | null> => JSON.parse((await readLive(cluster, printManifest(next, namespace))) ?? "null");

  if (first !== undefined) {
    await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    const file = write(tool.manifestFile, printManifest(first, namespace));
    const applied = first.kubectl ? programs.run("kubectl", [...first.kubectl, "-f", file]) : tool.apply(programs, first, namespace);
    expect(await applied).toMatchObject({ code: 0 });
  }
  if (kubectl.length > 0) await programs.must("kubectl", [...kubectl, `--namespace=${namespace}`]);
  write(tool.manifestFile, printManifest(next, namespace));
  write("deploy/controller.yaml", stringify(tool.controller(next, namespace)));
  const { stdout } = await programs.run("check", ["-f", tool.manifestFile, "-o", "json"], { environment: { PATH: bin } });
  const report: JsonReport = JSON.parse(stdout);

  const before = await read();
  const { code, stderr } = await tool.apply(programs, next, namespace);
  const after = await read();
  expect(code === 0 ? observeAction(before, after) : "fail", stderr).toBe(action);
  if (data !== undefined) expect(after?.data).toEqual(data);
  expect(report.units.flatMap(({ objects }) => objects.map((object) => object.action))).toEqual([action]);
  expect(report.findings.map(({ severity, message }) => `${severity}: ${message}`)).toEqual(
    finding ? [expect.stringMatching(finding)] : [],
  );
});

/** A project in which the choices of `resolve` are carried out with the real tools. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, inject } from "vitest";
import type { JsonPreview, JsonResolution } from "../../server/cli/resolve/resolutionJson.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { cli } from "../support/cli.ts";
import { createHelmProject, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

export const chartInputs = "--helm chart --release web --values prod.yaml";

interface ResolveReport extends JsonPreview {
  readonly code: number;
  readonly commands: readonly string[];
  readonly written: readonly string[];
  readonly fields: readonly { readonly resolutions: readonly JsonResolution[] }[];
}

interface ChoosingProject extends HelmProject {
  read(name: string): string;
  /** Runs `resolve`, and none of its commands. */
  plan(line: string): Promise<ResolveReport>;
  /** Writes the choices and runs their commands. Returns the written files. */
  resolve(line: string): Promise<Record<string, string>>;
  listManagers(object: string): Promise<readonly string[]>;
}

export function createProject(files: Record<string, string>, helm: "helm3" | "helm4" = "helm4"): ChoosingProject {
  const cluster = sharedServer();
  const project = createHelmProject(cluster, helm);
  const { root, namespace } = project;
  const defaults = {
    ".git/config": "",
    "chart/Chart.yaml": 'apiVersion: v2\nname: web\nversion: 1.0.0\nappVersion: "1.0"\n',
    "prod.yaml": "stage: prod\n",
  };
  for (const [name, text] of Object.entries({ ...defaults, ...files })) project.write(name, text);
  const read = (name: string) => readFileSync(path.join(root, name), "utf8");

  async function plan(line: string): Promise<ResolveReport> {
    const { code, stdout, stderr } = await cli(
      `resolve ${line} -o json -n ${namespace} --kubeconfig ${cluster.kubeconfig}`,
      {
        cwd: root,
        client: createCluster(),
        variables: { KUBECTL_OWNERSHIP_HELM: path.join(inject("deployers"), helm) },
      },
    );
    expect(stdout, stderr).not.toBe("");
    const report = JSON.parse(stdout);
    return { ...report, code, commands: report.steps.flatMap((step: { command?: string }) => step.command ?? []) };
  }

  return {
    ...project,
    read,
    plan,
    async resolve(line: string): Promise<Record<string, string>> {
      const report = await plan(`${line} --write`);
      expect(report.code, JSON.stringify(report)).toBe(0);
      for (const command of report.commands) await project.runCommand(command);
      return Object.fromEntries(report.written.map((name: string) => [name, read(name)]));
    },
    listManagers: async (object: string) =>
      (await project.kubectl(`get ${object} -o jsonpath={.metadata.managedFields[*].manager}`)).split(" "),
  };
}

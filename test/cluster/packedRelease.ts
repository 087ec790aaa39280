/** Installs a packed chart with the real Helm, in a repository and a namespace of its own. */
import { randomUUID } from "node:crypto";
import { readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { expect, inject } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { type Answer, cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { type OpenedFile, openInSession } from "./editorSession.ts";
import { runProgram } from "./runProgram.ts";
import type { sharedServer } from "./sharedServer.ts";

export type HelmName = "helm3" | "helm4";

export const folder = "queue-prod-post-renderer";
export const flags: string = `--post-renderer=sh --post-renderer-args=${folder}/post-render.sh`;
export const commit = "git add -A && git -c user.name=test -c user.email=test@example.test commit -qm change";
export const clean: object = { code: 0, stdout: expect.not.stringMatching(/error|warning|not checked/) };

export interface PackedChart {
  readonly templates: Readonly<Record<string, string>>;
  /** The chart's values.yaml. */
  readonly defaults?: string;
  /** The text of prod.yaml. */
  readonly values?: string;
  /** What the install passes in place of prod.yaml. */
  readonly installedWith?: string;
}

export interface PackedRelease {
  readonly root: string;
  readonly namespace: string;
  readonly kubeconfig: string;
  readonly variables: Readonly<Record<string, string>>;
  write(file: string, text: string): void;
  read(file: string): string;
  shell(line: string): Promise<string>;
  /** Replaces the archive, as another version of the chart would. */
  pack(templates: PackedChart["templates"]): Promise<void>;
  /** Upgrades with prod.yaml and these options. */
  upgrade(options: string): Promise<string>;
  upgradeWith(options: string): Promise<string>;
  run(line: string): Promise<Answer>;
  /** Like `run`, with the chart, the release and prod.yaml. */
  runOnChart(line: string): Promise<Answer>;
  /** Runs the commands of a `resolve` as they are printed, and returns the flags that it asks for. */
  followSteps(output: string): Promise<string>;
  /** Opens a file in an editor session that knows the release. */
  openInEditor(name: string, options?: { readonly readsReleases?: boolean }): Promise<OpenedFile>;
}

export async function installPackedRelease(
  cluster: ReturnType<typeof sharedServer>,
  helm: HelmName,
  chart: PackedChart,
): Promise<PackedRelease> {
  const { root, write } = folderWith({ "prod.yaml": chart.values ?? "team: books\n" });
  const namespace = `patched-${randomUUID().slice(0, 8)}`;
  const home = folderWith({ kubeconfig: readFileSync(cluster.kubeconfig, "utf8") }).root;
  const kubeconfig = path.join(home, "kubeconfig");
  symlinkSync(path.join(inject("deployers"), helm), path.join(home, "helm"));
  symlinkSync(cluster.kubectlPath, path.join(home, "kubectl"));
  const environment = { HOME: home, KUBECONFIG: kubeconfig, PATH: `${home}${path.delimiter}${process.env.PATH}` };
  async function shell(line: string): Promise<string> {
    const { code, stdout, stderr } = await runProgram("sh", ["-c", line], { folder: root, environment });
    if (code !== 0) throw new Error(`${line}: ${stderr}`);
    return stdout;
  }
  async function pack(templates: PackedChart["templates"]): Promise<void> {
    write("queue/Chart.yaml", "apiVersion: v2\nname: queue\nversion: 1.0.0\n");
    if (chart.defaults !== undefined) write("queue/values.yaml", chart.defaults);
    for (const [name, text] of Object.entries(templates)) write(`queue/templates/${name}`, text);
    await shell("helm package queue && rm -r queue");
  }
  const upgradeWith = (options: string): Promise<string> =>
    shell(`helm upgrade --install queue queue-1.0.0.tgz --create-namespace ${options}`);
  await pack(chart.templates);
  await shell(`kubectl config set-context --current --namespace ${namespace} && git init -q -b main && ${commit}`);
  await upgradeWith(chart.installedWith ?? "-f prod.yaml");
  const variables = {
    ...createSourceEnvironment(path.join(home, "helm")),
    KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath,
  };
  const run = (line: string) =>
    cli(`${line} --kubeconfig ${kubeconfig}`, { cwd: root, client: createCluster(), variables });
  const read = (file: string): string => readFileSync(path.join(root, file), "utf8");
  return {
    ...{ root, namespace, kubeconfig, variables, write, shell, pack, upgradeWith, run, read },
    upgrade: (options: string) => upgradeWith(`-f prod.yaml ${options}`),
    runOnChart: (line: string) => run(`${line} --helm queue-1.0.0.tgz --release queue --values prod.yaml`),
    async followSteps(output: string): Promise<string> {
      const steps = output.slice(output.indexOf("Next:"));
      for (const [, line = ""] of steps.matchAll(/^(?: {2}\d\. .*, run:| {6}) ((?:kubectl|helm) .*)$/gm))
        await shell(line);
      return Array.from(
        output.matchAll(/^(?: {2}\d\. |.*, and )[Aa]pply with (--.*?) from now on/gm),
        ([, words]) => words,
      ).join(" ");
    },
    async openInEditor(name: string, { readsReleases = false } = {}) {
      write(
        "store/Chart.yaml",
        "apiVersion: v2\nname: store\nversion: 1.0.0\ndependencies:\n- {name: queue, version: 1.0.0}\n",
      );
      await shell("mkdir -p store/charts && cp queue-1.0.0.tgz store/charts");
      write(
        ".field-ownership.yaml",
        `paths:\n- {path: store/**, values: [prod.yaml], release: queue, namespace: ${namespace}}\n`,
      );
      return openInSession(root, name, kubeconfig, variables, { readsReleases });
    },
  };
}

/** A copy of somebody's folder, with the command that deploys it. */

import { cpSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import type { ProgramResult } from "../../cluster/runProgram.ts";
import { runProgram } from "../../cluster/runProgram.ts";
import type { Manifest } from "../../controllers/manifest.ts";
import { isJson, parseManifests } from "../../controllers/manifest.ts";
import { ProductFailure } from "../play/history.ts";
import { runInProcess } from "../play/product.ts";
import type { Stage } from "../play/site.ts";
import { toError, toProgramFolder } from "../play/site.ts";

export interface Project {
  readonly folder: string;
  /** The words of a `helm upgrade --install` or a `kubectl apply`. */
  readonly command: readonly string[];
  readonly stage: Stage;
  readonly environment: Record<string, string>;
}

export function runIn(
  { folder, environment }: Project,
  [program = "", ...args]: readonly string[],
): Promise<ProgramResult> {
  return runProgram(program, args, { folder, environment });
}

/** Commits all files, with a date before any change in the cluster. */
export function commitEarlier(project: Project): Promise<void> {
  return commitAt(project, Date.now() - 60_000);
}

export async function commitAt(project: Project, time: number): Promise<void> {
  const date = new Date(time).toISOString();
  const dated = {
    ...project,
    environment: { ...project.environment, GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date },
  };
  const identity = "-c user.name=test -c user.email=test@example.test";
  await runIn(dated, ["sh", "-c", `git init -q && git add --all && git ${identity} commit -q --allow-empty -m Update`]);
}

/** The copy gets a namespace and a kubeconfig of its own. */
export async function createProject(stage: Stage, source: string, line: string, id: string): Promise<Project> {
  const { cluster } = stage;
  const folder = join(cluster.folder, id);
  cpSync(source, folder, { recursive: true, filter: (path) => basename(path) !== ".git" });
  const kubeconfig = join(cluster.folder, `${id}.kubeconfig`);
  cpSync(cluster.kubeconfig, kubeconfig);
  const environment = {
    PATH: `${toProgramFolder(cluster, "helm4")}${delimiter}${process.env.PATH}`,
    HOME: cluster.folder,
    HELM_DATA_HOME: join(cluster.folder, "helm-data", id),
    KUBECONFIG: kubeconfig,
  };
  const project = { folder, command: line.trim().split(/ +/), stage, environment };
  await runIn(project, ["kubectl", "config", "set-context", "--current", `--namespace=${id}`]);
  const namespaces = (await renderProject(project)).flatMap(({ metadata }) => metadata.namespace ?? []);
  for (const name of new Set([id, ...namespaces])) await runIn(project, ["kubectl", "create", "namespace", name]);
  await commitEarlier(project);
  return project;
}

/** The objects as the real tool renders them, or none if it fails. */
export async function renderProject(project: Project, options: readonly string[] = []): Promise<readonly Manifest[]> {
  const [program = "", , ...args] = project.command;
  const inputs = args.filter((word) => !/^--(?:install|server-side|force-conflicts|field-manager)/.test(word));
  const verb =
    program === "helm" ? ["template", "--no-hooks"] : ["create", "--dry-run=client", "--validate=false", "-oyaml"];
  const { code, stdout } = await runIn(project, [program, ...verb, ...inputs, ...options]);
  return code === 0 ? parseManifests(stdout).filter(isJson) : [];
}

/** Returns the tool's error. */
export async function deployProject(project: Project, options: readonly string[]): Promise<string | undefined> {
  return toError(await runIn(project, [...project.command, ...options]));
}

export function runProductOn(
  { stage, folder, environment, command }: Project,
  args: readonly string[],
  options: readonly string[],
): Promise<ProgramResult> {
  const line = [...args, "-o", "json", "--", ...command, ...options, `--kubeconfig=${environment.KUBECONFIG}`];
  return runInProcess(stage, folder, environment, line);
}

export async function askProduct<Report>(
  project: Project,
  args: readonly string[],
  options: readonly string[],
): Promise<Report> {
  const { stdout, stderr, code } = await runProductOn(project, args, options);
  if (!stdout.startsWith("{"))
    throw new ProductFailure("resolve-fails", `exit code ${code} of ${args.join(" ")}: ${stderr}`);
  return JSON.parse(stdout);
}

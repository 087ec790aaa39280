/** One history's namespace and Git repository, and the programs pointed at them. */
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { delimiter, join, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Cluster } from "../../../server/io/cluster/ports.ts";
import type { ClusterClient } from "../../cluster/connect.ts";
import { type ProgramOptions, type ProgramResult, runProgram } from "../../cluster/runProgram.ts";
import { writeFiles } from "../../controllers/folders.ts";
import type { Manifest } from "../../controllers/manifest.ts";
import type { Files, Programs } from "../../controllers/model.ts";
import type { Contents } from "../generate/sources.ts";
import type { History, ToolName } from "../model.ts";

/** What all histories of a run share. */
export interface Stage {
  readonly cluster: ClusterClient;
  /** The product's connection, which is shared so that the schemas are read once. */
  readonly connection: Cluster;
  readonly programs: Programs;
  readonly deployers: Readonly<Partial<Record<ToolName, Deployer>>>;
}

export interface Site {
  /** The name of the namespace and of the release. */
  readonly id: string;
  readonly folder: string;
  readonly history: History;
  readonly stage: Stage;
  readonly deployer: Deployer;
}

export interface Deployer {
  /** The objects that tell a controller what to deploy. They are kept in `declarationFile`. */
  declare?(site: Site): readonly Manifest[];
  listCheckArguments(site: Site): readonly string[];
  /** Deploys the files for the first time, and overrules a former deployer. Returns the tool's error. */
  install(site: Site): Promise<string | undefined>;
  /** Deploys the files as they are now, with these options in addition. Returns the tool's error. */
  deploy(site: Site, options: readonly string[]): Promise<string | undefined>;
  /** `options` are those of Helm, such as a post-renderer's. */
  render(site: Site, options?: readonly string[]): Promise<readonly Manifest[]>;
  /**
   * Lists the objects in which the tool keeps its state. Absent for a running controller, whose state cannot be put
   * back.
   */
  listRecords?(site: Site): Promise<readonly Manifest[]>;
  stop?(): Promise<void>;
}

export const declarationFile = "clusters/prod/shop.yaml";

/**
 * The folder in which `kubectl` and `helm` are the history's versions. Helm names its field manager after the program.
 */
export function toProgramFolder(cluster: ClusterClient, helm: "helm3" | "helm4"): string {
  return join(cluster.folder, `bin-${helm}`);
}

export function toEnvironment({ stage: { cluster }, history, id }: Site): Record<string, string> {
  const helm = history.tool === "helm4" || history.tool === "argo-cd" ? "helm4" : "helm3";
  return {
    PATH: `${toProgramFolder(cluster, helm)}${delimiter}${process.env.PATH}`,
    HOME: cluster.folder,
    // Helm links a plugin to the folder from which it is installed.
    HELM_DATA_HOME: join(cluster.folder, "helm-data", id),
    KUBECONFIG: cluster.kubeconfig,
  };
}

export function run(
  site: Site,
  program: string,
  args: readonly string[],
  options: ProgramOptions = {},
): Promise<ProgramResult> {
  return runProgram(program, args, {
    ...options,
    folder: site.folder,
    environment: { ...toEnvironment(site), ...options.environment },
  });
}

/** Returns stdout, and throws if the program fails. */
export async function runOrThrow(...[site, program, args, options]: Parameters<typeof run>): Promise<string> {
  const { code, stdout, stderr } = await run(site, program, args, options);
  if (code !== 0) throw new Error(`${program} ${args.join(" ")}: ${stderr}`);
  return stdout;
}

export function toError({ code, stderr }: ProgramResult): string | undefined {
  return code === 0 ? undefined : stderr.trim();
}

/** Commits all files, also if none has changed. */
export async function commit(site: Site, time: Date = new Date()): Promise<void> {
  const date = time.toISOString();
  await runOrThrow(site, "sh", ["-c", "git add --all && git commit --quiet --allow-empty --message=Update"], {
    environment: { GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date },
  });
}

export function readHead({ folder }: Site): string {
  return readFileSync(join(folder, ".git/refs/heads/main"), "utf8").trim();
}

/** Reads all files, with those of Git. */
export function readFolder(folder: string): Contents {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [relative(folder, path), readFileSync(path)]));
}

export function readWorkingTree({ folder }: Site): Files {
  const files = Object.entries(readFolder(folder)).filter(([name]) => !name.startsWith(".git/"));
  return Object.fromEntries(files.map(([name, content]) => [name, String(content)]));
}

/** Gives a folder these contents, and touches only the files that differ. */
export function restoreFolder(folder: string, contents: Contents): void {
  const current = readFolder(folder);
  for (const name of Object.keys(current)) if (!(name in contents)) rmSync(join(folder, name));
  writeFiles(
    folder,
    Object.fromEntries(
      Object.entries(contents).filter(([name, content]) => !isDeepStrictEqual(current[name], content)),
    ),
  );
}

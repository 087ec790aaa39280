/**
 * Chooses the Helm that renders a chart, and finds out its major version. Helm 3 and 4 render some templates
 * differently.
 */
import path from "node:path";
import type { UnknownTemplateInput } from "../../../../shared/ownership/model/renderFacts.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { LRUCache } from "../../../io/caching/lruCache.ts";
import type { DeployersHelm } from "../../../io/cluster/ports.ts";
import { findProgramOutsideRoots, findTool, type Tool, toolPathEnvVariables } from "../../../io/files/public.ts";
import { type IsolationOptions, runIsolated, withPrivateFolder } from "../runIsolated.ts";

export type HelmChoice =
  /** The default Helm has the deployer's major version, or its own version is unknown. */
  | { readonly kind: "default" }
  /** Another Helm on the PATH has the deployer's major version, and runs in place of the default one. */
  | { readonly kind: "other"; readonly program: string }
  /** No available Helm has the deployer's major version, so the version becomes an unknown input. */
  | { readonly kind: "mismatch"; readonly input: Pick<UnknownTemplateInput, "name" | "nextStep"> };

const majorByPath = new LRUCache<string, Promise<number | undefined>>({ max: 16 });

/**
 * Looks on the PATH for a Helm of the deployer's major version. A Helm that the user has configured is never replaced,
 * and none inside the workspace is run.
 */
export async function chooseHelm({ tool, major }: DeployersHelm, options: IsolationOptions): Promise<HelmChoice> {
  const { env = process.env, roots } = options;
  const ownMajor = await findHelmMajor(options);
  if (ownMajor === major) return { kind: "default" };
  const isNamed = Boolean(env[toolPathEnvVariables.helm]);
  const folders = isNamed ? [] : (env.PATH ?? env.Path ?? "").split(path.delimiter);
  const programs = [`helm${major}`, "helm"].flatMap((name) =>
    folders.flatMap((folder) => findProgramOutsideRoots(name, roots, { PATHEXT: env.PATHEXT, PATH: folder }) ?? []),
  );
  for (const program of programs)
    if ((await findHelmMajor(withHelmProgram(options, program))) === major) return { kind: "other", program };
  if (ownMajor === undefined) return { kind: "default" };
  const nextStep = isNamed
    ? `Name a Helm ${major} in ${toolPathEnvVariables.helm} or fieldOwnership.tools.helm`
    : `Put Helm ${major} on the PATH, as helm${major}`;
  return {
    kind: "mismatch",
    input: { name: `the Helm version: ${tool} has Helm ${major}, and this check Helm ${ownMajor}`, nextStep },
  };
}

export function withHelmProgram(options: IsolationOptions, program: string): IsolationOptions {
  return { ...options, env: { ...(options.env ?? process.env), [toolPathEnvVariables.helm]: program } };
}

export async function findHelmMajor(options: IsolationOptions): Promise<number | undefined> {
  const tool = await findTool("helm", options);
  if ("problem" in tool) return undefined;
  return getOrCompute(majorByPath, tool.path, () => readMajor(tool));
}

async function readMajor(tool: Tool): Promise<number | undefined> {
  const result = await withPrivateFolder(new Map(), (folder) => runIsolated(tool, ["version", "--short"], folder));
  if (!("output" in result)) return undefined;
  const major = /^v(\d)\./.exec(result.output.toString("utf8", 0, 10))?.[1];
  return major === undefined ? undefined : Number(major);
}

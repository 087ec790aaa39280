/** Finds the user's kubectl, kustomize or helm: the one that they named, else the one on PATH, looking through version-manager shims. */
import os from "node:os";
import path from "node:path";
import { createLruCache } from "../common/lruCache.ts";
import { filterSearchPath, findProgramOutside } from "./findProgram.ts";
import { resolveShim } from "./versionManagers.ts";

export type ToolName = "kubectl" | "kustomize" | "helm";

export interface Tool {
  readonly name: ToolName;
  readonly path: string;
  /** The user's environment, without the workspace on PATH. */
  readonly env: NodeJS.ProcessEnv;
}

export interface ToolSearch {
  /** The workspace's folders. Their programs run only if the user names them by an absolute path. */
  readonly roots: readonly string[];
  /** The repository, whose pinned tool versions are respected. */
  readonly top?: string;
  readonly env?: NodeJS.ProcessEnv;
}

export interface MissingTool {
  readonly problem: string;
  /** The user named this program, so no other may stand in for it. */
  readonly isConfigured: boolean;
}

/** The environment variables that name the programs. The editor's settings are passed on in them. */
export const toolVariables: Readonly<Record<ToolName, string>> = {
  kubectl: "KUBECTL_OWNERSHIP_KUBECTL",
  kustomize: "KUBECTL_OWNERSHIP_KUSTOMIZE",
  helm: "KUBECTL_OWNERSHIP_HELM",
};

/** Resolving a shim can start a process, which is too slow for every render. */
const cache = createLruCache<string, { readonly tool: Promise<Tool>; readonly expiresAt: number }>(16);
const cacheMs = 30_000;

export async function findTool(name: ToolName, { roots, top, env = process.env }: ToolSearch): Promise<Tool | MissingTool> {
  const configured = env[toolVariables[name]]?.replace(/^~(?=[\\/])/, () => env.HOME || os.homedir()) || undefined;
  const command = configured ?? name;
  const program = findProgramOutside(command, path.isAbsolute(command) ? [] : roots, env);
  if (program === undefined) {
    const setting = `${toolVariables[name]} or the setting fieldOwnership.tools.${name}`;
    return configured === undefined
      ? { problem: `${name} was not found in PATH: install it, or name it in ${setting}`, isConfigured: false }
      : { problem: `${name} was not found at ${configured}: correct ${setting}`, isConfigured: true };
  }
  // A wrapper that the user named may rely on its own place in PATH, also inside the workspace.
  const userEnv = { ...env, PATH: filterSearchPath(roots, env, path.dirname(program)) };
  const key = JSON.stringify([name, program, top, roots, userEnv]);
  const cached = cache.get(key);
  if (cached !== undefined && cached.expiresAt > performance.now()) return cached.tool;
  const resolved = resolveShim(program, { project: top ?? roots[0], roots, env: userEnv });
  const tool = resolved.then((binary) => ({ name, path: binary ?? program, env: userEnv }));
  cache.set(key, { tool, expiresAt: performance.now() + cacheMs });
  return tool;
}

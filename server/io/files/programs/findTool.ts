/**
 * Finds the user's kubectl, kustomize or helm: the configured program, otherwise the one on PATH. Version-manager shims
 * are resolved to the real binary.
 */
import os from "node:os";
import path from "node:path";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { LRUCache } from "../../caching/lruCache.ts";
import { findProgramOutsideRoots, removeWorkspaceFromPath } from "./findProgram.ts";
import { resolveShim } from "./versionManagers.ts";

export type ToolName = "kubectl" | "kustomize" | "helm";

export interface Tool {
  readonly name: ToolName;
  readonly path: string;
  /** The user's environment, with the workspace's folders removed from PATH. */
  readonly env: NodeJS.ProcessEnv;
}

export interface ToolSearchOptions {
  /** The workspace folders. A program inside them runs only if the user configured its absolute path. */
  readonly roots: readonly string[];
  /** The repository root. Tool versions pinned there are respected. */
  readonly top?: string;
  readonly env?: NodeJS.ProcessEnv;
}

export interface MissingTool {
  readonly problem: string;
  /** The problem without its advice. */
  readonly shortProblem: string;
  /** Whether the user configured this program explicitly, in which case no other program may be used as a fallback. */
  readonly isConfigured: boolean;
}

/**
 * The environment variables that override each tool's path. The editor's settings are passed through the same
 * variables.
 */
export const toolPathEnvVariables: Readonly<Record<ToolName, string>> = {
  kubectl: "KUBECTL_OWNERSHIP_KUBECTL",
  kustomize: "KUBECTL_OWNERSHIP_KUSTOMIZE",
  helm: "KUBECTL_OWNERSHIP_HELM",
};

/** Caches resolved tools, because resolving a shim can start a process, which is too slow to do for every render. */
const toolCache = new LRUCache<string, Promise<Tool>>({ max: 16, ttl: 30_000, ttlResolution: 0 });

export async function findTool(
  name: ToolName,
  { roots, top, env = process.env }: ToolSearchOptions,
): Promise<Tool | MissingTool> {
  const configuredCommand =
    env[toolPathEnvVariables[name]]?.replace(/^~(?=[\\/])/, () => env.HOME || os.homedir()) || undefined;
  const command = configuredCommand ?? name;
  const program = findProgramOutsideRoots(command, path.isAbsolute(command) ? [] : roots, env);
  if (program === undefined) {
    const setting = `${toolPathEnvVariables[name]} or the setting fieldOwnership.tools.${name}`;
    const isConfigured = configuredCommand !== undefined;
    const shortProblem = `${name} was not found ${isConfigured ? `at ${configuredCommand}` : "in PATH"}`;
    const advice = isConfigured ? `correct ${setting}` : `install it, or name it in ${setting}`;
    return { problem: `${shortProblem}: ${advice}`, shortProblem, isConfigured };
  }
  // Keep the program's own folder on PATH, even inside the workspace: a configured wrapper script may depend on it.
  const userEnv = { ...env, PATH: removeWorkspaceFromPath(roots, env, path.dirname(program)) };
  const cacheKey = JSON.stringify([name, program, top, roots, userEnv]);
  return getOrCompute(toolCache, cacheKey, async () => {
    const binary = await resolveShim(program, { projectFolder: top ?? roots[0], roots, env: userEnv });
    return { name, path: binary ?? program, env: userEnv };
  });
}

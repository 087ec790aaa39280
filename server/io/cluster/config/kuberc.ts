/** Reads the user's preferences for kubectl. Counterpart in Go: kubectl pkg/kuberc. */

import path from "node:path";
import { parseFlagBoolean } from "../../../../shared/deployCommand/flagSyntax.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import type { KubercDefaults } from "../ports.ts";
import { readTextSync } from "./fileContents.ts";
import { findHomeFolder } from "./homeFolder.ts";

export interface Kuberc {
  readonly file: string;
  /** The Preference documents, also those of an unknown version. */
  readonly preferences: readonly Value[];
  /** Why no preference could be taken from a file that is not empty. It completes a sentence: "FILE cannot be read". */
  readonly problem?: string;
}

/** kubectl reads this version from 1.38 on. */
export const stableVersion = "kubectl.config.k8s.io/v1";

/** The keys of the list of commands, and of each command's list of flags. */
const keysByVersion: ReadonlyMap<string | undefined, { readonly commands: string; readonly flags: string }> = new Map([
  [stableVersion, { commands: "defaults", flags: "options" }],
  ["kubectl.config.k8s.io/v1beta1", { commands: "defaults", flags: "options" }],
  ["kubectl.config.k8s.io/v1alpha1", { commands: "overrides", flags: "flags" }],
]);

/** Returns undefined if the environment turns the kuberc off. A missing file has no preferences. */
export function readKuberc(env: NodeJS.ProcessEnv): Kuberc | undefined {
  if (env.KUBERC === "off" || env.KUBECTL_KUBERC?.toLowerCase() === "false") return undefined;
  const file = env.KUBERC || path.join(findHomeFolder(env), ".kube", "kuberc");
  const text = readTextSync(file);
  if ("problem" in text) return { file, preferences: [], problem: "cannot be read" };
  const { documents, error } = readDocumentsAsKubectl(text.value ?? "");
  const preferences = documents.filter((item) => stringAt(item, "kind") === "Preference");
  if (preferences.some((item) => keysByVersion.has(stringAt(item, "apiVersion")))) return { file, preferences };
  if (error !== undefined) return { file, preferences, problem: "cannot be read" };
  return { file, preferences, ...(documents.length > 0 && { problem: "has no Preference of a known version" }) };
}

/** All defaults of `kubectl apply`, by the flag's name. */
export interface KubercApplyFlags {
  readonly file: string;
  readonly flags: ReadonlyMap<string, string>;
  /** Why the flags are not known, as in `Kuberc`. */
  readonly problem?: string;
}

export function readKubercApplyFlags(env: NodeJS.ProcessEnv): KubercApplyFlags | undefined {
  const kuberc = readKuberc(env);
  if (kuberc === undefined) return undefined;
  if (kuberc.problem !== undefined) return { file: kuberc.file, flags: new Map(), problem: kuberc.problem };
  const flags = kuberc.preferences.map(readApplyFlags).find((candidate) => candidate !== undefined);
  return flags && { file: kuberc.file, flags };
}

/** Picks the defaults that decide where an object goes and who owns its fields; undefined if the kuberc sets none. */
export function toKubectlDefaults(kuberc: KubercApplyFlags | undefined): KubercDefaults | undefined {
  if (kuberc === undefined) return undefined;
  const { file, flags } = kuberc;
  const namespace = flags.get("namespace") || undefined;
  const manager = flags.get("field-manager") || undefined;
  const isServerSide = parseFlagBoolean(flags.get("server-side") ?? "") === true;
  const forcesConflicts = parseFlagBoolean(flags.get("force-conflicts") ?? "") === true;
  return (namespace ?? manager) !== undefined || isServerSide || forcesConflicts
    ? { file, namespace, manager, isServerSide, forcesConflicts }
    : undefined;
}

/**
 * Returns the default of each flag of `apply`. The last one wins. Undefined if a default is not a string, such as an
 * unquoted `true`: kubectl then skips the whole document.
 */
function readApplyFlags(preference: Value): ReadonlyMap<string, string> | undefined {
  const keys = keysByVersion.get(stringAt(preference, "apiVersion"));
  if (keys === undefined) return undefined;
  const applyFlags = new Map<string, string>();
  for (const command of listAt(preference, keys.commands)) {
    for (const flag of listAt(command, keys.flags)) {
      const value = valueAt(flag, "default") ?? "";
      if (typeof value !== "string") return undefined;
      if (stringAt(command, "command")?.trim() === "apply") applyFlags.set(stringAt(flag, "name") ?? "", value);
    }
  }
  return applyFlags;
}

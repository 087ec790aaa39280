/** Finds out which kuberc the user's kubectl reads. Counterpart in Go: `DefaultGetPreferences` of each version. */

import os from "node:os";
import path from "node:path";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { mebibyte } from "../../../../shared/inputLimits.ts";
import { findTool, type ToolSearchOptions } from "../../files/programs/findTool.ts";
import { runProgram } from "../../files/programs/runProgram.ts";
import type { KubercDefaults } from "../ports.ts";
import { readKuberc, readKubercApplyFlags, stableVersion, toKubectlDefaults } from "./kuberc.ts";

/**
 * Returns the variables under which a current kubectl reads the same kuberc as the installed one. 1.33 reads one only
 * on request, before 1.35 `KUBERC` cannot name a file, and before 1.38 version `v1` is skipped. kubectl is asked only if
 * a kuberc has defaults for `apply`.
 */
export async function findKubercVariables(options: ToolSearchOptions): Promise<{ readonly KUBERC?: string }> {
  const { env = process.env } = options;
  if (env.KUBERC === "off") return {};
  const hasDefaults = [env, { ...env, KUBERC: "" }].some((one) => readKubercApplyFlags(one)?.flags.size);
  const minor = hasDefaults ? await findKubectlMinor(options) : undefined;
  if (minor === undefined || minor >= 38) return {};
  const variables = minor >= 35 ? {} : { KUBERC: "" };
  const isEnabled = minor >= 34 || (minor === 33 && env.KUBECTL_KUBERC?.toLowerCase() === "true");
  const preferences = readKuberc({ ...env, ...variables })?.preferences ?? [];
  const isTooNew =
    preferences.length > 0 && preferences.every((item) => stringAt(item, "apiVersion") === stableVersion);
  return isEnabled && !isTooNew ? variables : { KUBERC: "off" };
}

/** For the editor, which cannot wait: until kubectl has told its version, it is taken for a current one. */
export function createKubercReader(getOptions: () => ToolSearchOptions): () => KubercDefaults | undefined {
  let variables: NodeJS.ProcessEnv | undefined;
  return () => {
    const options = getOptions();
    if (variables === undefined) {
      variables = {};
      void findKubercVariables(options).then((found) => {
        variables = found;
      });
    }
    return toKubectlDefaults(readKubercApplyFlags({ ...options.env, ...variables }));
  };
}

async function findKubectlMinor(options: ToolSearchOptions): Promise<number | undefined> {
  const tool = await findTool("kubectl", options);
  if ("problem" in tool) return undefined;
  const args = ["version", "--client", "--output=json"];
  // Without a kubeconfig, a wrapper that chooses kubectl by the server's version contacts no cluster.
  const env = { ...tool.env, KUBERC: "off", KUBECONFIG: os.devNull };
  const result = await runProgram(tool.path, args, {
    cwd: path.dirname(tool.path),
    env,
    maxMs: 10_000,
    maxBytes: mebibyte,
  });
  const version = stringAt(parseJson(result.output.toString()).value, "clientVersion", "gitVersion");
  const minor = /^v1\.(\d+)\./.exec(version ?? "")?.[1];
  return minor === undefined ? undefined : Number(minor);
}

/** Reads the manifests and values files that are named by an address, with the same consent as a remote chart. */

import path from "node:path";
import { hideLogin } from "../../../shared/masking/commandValues.ts";
import { formatNextStep, type NextStep } from "../../../shared/ownership/model/nextStep.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";
import { createCliSourceResolver } from "./downloads.ts";
import { type InputReadOptions, readInputs } from "./inputs.ts";
import { findRepositoryRoots } from "./workspaceOptions.ts";

export function createAddressReader(
  options: CheckOptions,
  environment: CliEnvironment,
): NonNullable<InputReadOptions["readAddress"]> {
  return async (url) => {
    const { cwd } = environment;
    const roots = findRepositoryRoots([path.join(cwd, "manifest.yaml")], cwd);
    const source = { kind: "file", url, allowsHttp: options.deployCommand !== undefined } as const;
    const name = hideLogin(url);
    const lookup = await createCliSourceResolver(options, environment, roots, source).resolve(source);
    const refuse = ({ reason, nextStep }: { readonly reason: string; readonly nextStep: NextStep }) => ({
      name,
      reason: `${reason}. ${formatNextStep(nextStep)}`,
    });
    if (lookup.state === "missing") return refuse(lookup);
    if (lookup.stale !== undefined) return refuse(lookup.stale);
    const {
      inputs: [file],
      unreadable: [problem] = [],
    } = await readInputs([lookup.path], environment);
    // Like stdin, it has no path, so nothing edits the copy in the cache.
    return file === undefined
      ? { name, reason: problem?.reason ?? "it is no file" }
      : { name, path: undefined, isNamed: true, text: file.text };
  };
}

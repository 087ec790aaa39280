/** Decides what the command line may download: what a deploy command names, and the hosts of `--fetch`. */

import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { GivenFlag } from "../../../shared/deployCommand/command.ts";
import type { NextStep } from "../../../shared/ownership/model/nextStep.ts";
import { createSourceResolver, type RemoteSource, type RemoteSourceResolver } from "../../io/remoteSources/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import { helmPathVariablesByFlag } from "../flags/toolDefaults.ts";
import type { CliEnvironment } from "../model.ts";
import { createProgressLine } from "../terminal/progress.ts";
import { createToolEnvironment } from "./namedProgram.ts";

export type DownloadEnvironment = Pick<
  CliEnvironment,
  "cwd" | "variables" | "onHostNeeded" | "stderr" | "stderrTerminal" | "columns"
>;

/**
 * `typedSource` is the chart or file that the arguments name. A deploy command is consent to that source and its
 * redirects, unless `--fetch` limits it. It is none to any other source, even on the same host, and no other source gets
 * its login.
 */
export function createCliSourceResolver(
  options: Pick<CheckOptions, "fetch" | "isFetchDecided" | "deployCommand" | "chart">,
  environment: DownloadEnvironment,
  roots: readonly string[],
  typedSource?: RemoteSource,
): RemoteSourceResolver {
  const { fetch: policy = { allowedHosts: [], mirrors: {} }, deployCommand, isFetchDecided } = options;
  // The advice repeats the hosts that are allowed already, since a redirect needs them too.
  const allowedHosts = policy.allowedHosts === "all" ? [] : policy.allowedHosts;
  const onConsentNeeded = (host: string): NextStep => {
    environment.onHostNeeded?.(host);
    const hosts = [...allowedHosts, host];
    return { text: `Add --fetch, or --fetch=${hosts.join(",")}`, flag: "fetch", hosts };
  };
  const resolverOptions = { policy, roots, env: createToolEnvironment(options, environment), onConsentNeeded };
  const resolver = createSourceResolver(resolverOptions);
  const pullFlags = listPullFlags(options.chart?.listDownloadFlags?.() ?? [], environment.cwd);
  if (deployCommand === undefined && pullFlags.length === 0) return resolver;
  const progress = createProgressLine(environment);
  const typedResolver = createSourceResolver({
    ...resolverOptions,
    pullFlags,
    policy: isFetchDecided || deployCommand === undefined ? policy : { ...policy, allowedHosts: "all" },
    onDownload: progress.showDownload,
  });
  return {
    resolve: (source, signal) =>
      isDeepStrictEqual(source, typedSource)
        ? typedResolver.resolve(source, signal).finally(progress.clear)
        : resolver.resolve(source, signal),
  };
}

/** Spells the flags of a login and of TLS for `helm pull`, which runs in another folder. */
function listPullFlags(flags: readonly GivenFlag[], cwd: string): readonly string[] {
  return flags
    .filter(({ flag }) => !helmPathVariablesByFlag.has(flag.name))
    .map(
      ({ flag: { name }, value: { text } }) =>
        `--${name}=${name.endsWith("-file") && text !== "" ? path.resolve(cwd, text) : text}`,
    );
}

/** Decides what the command line may download: what a deploy command names, and the hosts of `--fetch`. */

import { isDeepStrictEqual } from "node:util";
import type { NextStep } from "../../../shared/ownership/model/nextStep.ts";
import { createSourceResolver, type RemoteSource, type RemoteSourceResolver } from "../../io/remoteSources/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";
import { createProgressLine } from "../terminal/progress.ts";
import { createToolEnvironment } from "./namedProgram.ts";

export type DownloadEnvironment = Pick<
  CliEnvironment,
  "variables" | "onHostNeeded" | "stderr" | "stderrTerminal" | "columns"
>;

/**
 * `typedSource` is the chart or file that the arguments name. A deploy command is consent to that source and its
 * redirects, unless `--fetch` limits it. It is none to any other source, even on the same host.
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
  if (deployCommand === undefined) return resolver;
  const progress = createProgressLine(environment);
  const typedResolver = createSourceResolver({
    ...resolverOptions,
    policy: isFetchDecided ? policy : { ...policy, allowedHosts: "all" },
    onDownload: progress.showDownload,
  });
  return {
    resolve: (source, signal) =>
      isDeepStrictEqual(source, typedSource)
        ? typedResolver.resolve(source, signal).finally(progress.clear)
        : resolver.resolve(source, signal),
  };
}

/** `--fetch` and `--mirror`: the command line's consent to download remote charts and bases. */
import type { SourceResolver } from "../sources/model.ts";
import type { FetchPolicy } from "../sources/policy.ts";
import { createSourceResolver } from "../sources/resolver.ts";
import type { CheckOptions } from "./arguments.ts";
import { type FlagGroup, UsageError } from "./flags.ts";

export const fetchFlags: FlagGroup<Pick<CheckOptions, "fetch">> = {
  flags: [
    {
      name: "fetch",
      value: "HOSTS",
      isValueOptional: true,
      description: "download remote charts and bases, from any host or from these (comma-separated)",
    },
    { name: "mirror", value: "FROM=TO", description: "download addresses that start with FROM from TO instead (repeatable)" },
  ],
  read(given) {
    const [hosts, mirrors] = [given.list("fetch"), given.list("mirror")];
    if (hosts.length + mirrors.length === 0) return {};
    return { fetch: { allowedHosts: readHosts(hosts), mirrors: Object.fromEntries(mirrors.map(readMirror)) } };
  },
};

/** A list of hosts wins over a bare `--fetch`. */
function readHosts(values: readonly string[]): FetchPolicy["allowedHosts"] {
  const enabled = values.slice(values.lastIndexOf("false") + 1);
  const hosts = enabled.filter((value) => value !== "" && value !== "true").flatMap((value) => value.split(",").map((host) => host.trim()));
  if (!hosts.every((host) => /^(?:\w[\w.-]*|\[[\da-f:]+\])(?::\d+)?$/i.test(host)))
    throw new UsageError("--fetch takes host names, as in --fetch=ghcr.io,github.com");
  return hosts.length === 0 && enabled.length > 0 ? "all" : hosts;
}

function readMirror(value: string): [from: string, to: string] {
  const [, from, to] = /^([^=]+)=(\w.*)$/.exec(value) ?? [];
  if (from === undefined || to === undefined)
    throw new UsageError("--mirror takes FROM=TO, as in --mirror oci://ghcr.io=oci://registry.example.com/ghcr");
  return [from, to];
}

/** Without `--fetch` it answers from the cache only. */
export function createCliResolver(fetch: FetchPolicy | undefined, roots: readonly string[], env: NodeJS.ProcessEnv): SourceResolver {
  const policy = fetch ?? { allowedHosts: [], mirrors: {} };
  return createSourceResolver({ policy, roots, env, onConsentNeeded: (host) => `Add --fetch, or --fetch=${host}` });
}

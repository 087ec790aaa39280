/** `--fetch` and `--mirror`: the command line's consent to download remote charts and bases. */
import type { FetchPolicy } from "../../io/remoteSources/public.ts";
import type { CheckOptions } from "./arguments.ts";
import { type FlagGroup, UsageError } from "./flags.ts";

export const fetchFlags: FlagGroup<Pick<CheckOptions, "fetch" | "isFetchDecided">> = {
  flags: [
    {
      name: "fetch",
      value: "HOSTS",
      isValueOptional: true,
      description: "download remote charts and bases, from any host or from these (comma-separated)",
    },
    {
      name: "mirror",
      value: "FROM=TO",
      description: "download addresses that start with FROM from TO instead (repeatable)",
    },
  ],
  read(parsedFlags) {
    const hosts = parsedFlags.list("fetch");
    const mirrors = parsedFlags.list("mirror");
    if (hosts.length + mirrors.length === 0) return {};
    return {
      fetch: { allowedHosts: parseAllowedHosts(hosts), mirrors: Object.fromEntries(mirrors.map(parseMirror)) },
      ...(hosts.length > 0 && { isFetchDecided: true }),
    };
  },
};

/**
 * Parses the values of `--fetch` into the allowed hosts. A bare `--fetch` allows all hosts, unless another `--fetch`
 * lists some.
 */
function parseAllowedHosts(values: readonly string[]): FetchPolicy["allowedHosts"] {
  const effectiveValues = values.slice(values.lastIndexOf("false") + 1);
  const hosts = effectiveValues
    .filter((value) => value !== "" && value !== "true")
    .flatMap((value) => value.split(",").map((host) => host.trim()));
  if (!hosts.every((host) => /^(?:\w[\w.-]*|\[[\da-f:]+\])(?::\d+)?$/i.test(host)))
    throw new UsageError("--fetch takes host names, as in --fetch=ghcr.io,github.com");
  return hosts.length === 0 && effectiveValues.length > 0 ? "all" : hosts;
}

function parseMirror(value: string): [from: string, to: string] {
  const [, from, to] = /^([^=]+)=(\w.*)$/.exec(value) ?? [];
  if (from === undefined || to === undefined)
    throw new UsageError("--mirror takes FROM=TO, as in --mirror oci://ghcr.io=oci://registry.example.com/ghcr");
  return [from, to];
}

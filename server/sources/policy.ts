/** What the user decided about fetching: the allowed hosts and the mirrors. No file of a workspace contributes to it. */
import { type Address, parseUrl } from "./address.ts";
import { ConsentError, FetchError } from "./fetchError.ts";

export interface FetchPolicy {
  /** A host without a port stands for all its ports. */
  readonly allowedHosts: "all" | readonly string[];
  /** Replacements by address prefix. A prefix without a scheme matches every scheme. */
  readonly mirrors: Readonly<Record<string, string>>;
}

/** The address to contact. Throws a `ConsentError` unless the user has allowed the source's host or its mirror's. */
export function authorize(policy: FetchPolicy, address: Address): Address {
  const mirrored = applyMirror(policy, address);
  if (isAllowed(policy, mirrored.url) || isAllowed(policy, address.url)) return mirrored;
  throw new ConsentError(mirrored.url.host);
}

function isAllowed({ allowedHosts }: FetchPolicy, { host, hostname }: URL): boolean {
  return (
    allowedHosts === "all" || allowedHosts.some((allowed) => [host.toLowerCase(), hostname.toLowerCase()].includes(allowed.toLowerCase()))
  );
}

const mirrorProtocols: Readonly<Record<Address["kind"], readonly string[]>> = {
  repository: ["https:", "http:", "oci:"],
  oci: ["oci:", "https:", "http:"],
  git: ["https:", "http:", "ssh:", "git:"],
  file: ["https:", "http:"],
};

/** The longest prefix that ends at a path segment wins. */
function applyMirror({ mirrors }: FetchPolicy, address: Address): Address {
  const { protocol, host, pathname, search, href } = address.url;
  const spellings = [href, `${host}${pathname}${search}`, address.scpForm ?? ""];
  const matches = Object.entries(mirrors).flatMap(([from, to]) => {
    const prefix = from.replace(/[/:]$/, "");
    const rest = spellings.find((spelling) => spelling.startsWith(prefix))?.slice(prefix.length);
    if (rest === undefined) return [];
    if (address.scpForm !== undefined && rest.startsWith(":")) return [{ from, to, rest: `/${rest.slice(1)}` }];
    return /^(?:$|[/?]|\.git$)/.test(rest) ? [{ from, to, rest }] : [];
  });
  const [match] = matches.sort((a, b) => a.rest.length - b.rest.length);
  if (match === undefined) return address;
  const base = (match.to.includes("://") ? match.to : `${protocol}//${match.to}`).replace(/\/$/, "");
  // Appending `.git` to a bare host would name another host.
  const rest = match.rest === ".git" && (base.endsWith(".git") || base.split("/").length === 3) ? "" : match.rest;
  try {
    const url = parseUrl(base + rest, mirrorProtocols[address.kind], address.kind === "file");
    if (address.kind !== "repository" || url.protocol !== "oci:") return { ...address, url, scpForm: undefined };
    return { ...address, kind: "oci", url: new URL(`${url.href}/${address.chart}`), chart: "" };
  } catch (error) {
    throw error instanceof FetchError
      ? new FetchError(`the mirror of ${match.from} cannot be used: ${error.message}`, error.nextStep)
      : error;
  }
}

/** The user's fetch policy: the allowed hosts and the mirrors. Files in a workspace cannot change it. */
import { gitProtocols, parseSourceUrl, type SourceAddress } from "./address.ts";
import { FetchError, HostNotAllowedError } from "./fetchError.ts";

export interface FetchPolicy {
  /** The hosts that may be contacted. A host without a port allows all its ports. */
  readonly allowedHosts: "all" | readonly string[];
  /** Mirror URLs, keyed by the address prefix that they replace. A prefix without a scheme matches every scheme. */
  readonly mirrors: Readonly<Record<string, string>>;
}

/**
 * The address to contact. Throws a `HostNotAllowedError` unless the user has allowed the source's host or its mirror's.
 */
export function authorizeAddress(policy: FetchPolicy, address: SourceAddress): SourceAddress {
  const mirroredAddress = applyMirror(policy, address);
  if (isHostAllowed(policy, mirroredAddress.url) || isHostAllowed(policy, address.url)) return mirroredAddress;
  throw new HostNotAllowedError(mirroredAddress.url.host);
}

function isHostAllowed({ allowedHosts }: FetchPolicy, { host, hostname }: URL): boolean {
  return (
    allowedHosts === "all" ||
    allowedHosts.some((allowedHost) => [host.toLowerCase(), hostname.toLowerCase()].includes(allowedHost.toLowerCase()))
  );
}

const mirrorProtocolsByKind: Readonly<Record<SourceAddress["kind"], readonly string[]>> = {
  repository: ["https:", "http:", "oci:"],
  oci: ["oci:", "https:", "http:"],
  git: gitProtocols,
  file: ["https:", "http:"],
};

/** Rewrites an address to its mirror, using the longest configured prefix that ends at a path segment boundary. */
function applyMirror({ mirrors }: FetchPolicy, address: SourceAddress): SourceAddress {
  const { protocol, host, pathname, search, href } = address.url;
  const urlForms = [href, `${host}${pathname}${search}`, address.scpForm ?? ""];
  const matches = Object.entries(mirrors).flatMap(([from, to]) => {
    const prefix = from.replace(/[/:]$/, "");
    const rest = urlForms.find((urlForm) => urlForm.startsWith(prefix))?.slice(prefix.length);
    if (rest === undefined) return [];
    if (address.scpForm !== undefined && rest.startsWith(":")) return [{ from, to, rest: `/${rest.slice(1)}` }];
    return /^(?:$|[/?]|\.git$)/.test(rest) ? [{ from, to, rest }] : [];
  });
  const [match] = matches.sort((a, b) => a.rest.length - b.rest.length);
  if (match === undefined) return address;
  const mirrorBaseUrl = (match.to.includes("://") ? match.to : `${protocol}//${match.to}`).replace(/\/$/, "");
  // Appending `.git` to a bare host would name another host.
  const pathSuffix =
    match.rest === ".git" && (mirrorBaseUrl.endsWith(".git") || mirrorBaseUrl.split("/").length === 3)
      ? ""
      : match.rest;
  try {
    const url = parseSourceUrl(
      mirrorBaseUrl + pathSuffix,
      mirrorProtocolsByKind[address.kind],
      address.kind === "file",
    );
    // Helm's local index has the addresses that the mirror replaces.
    const mirrored = { ...address, scpForm: undefined, localIndex: undefined };
    if (address.kind !== "repository" || url.protocol !== "oci:") return { ...mirrored, url };
    return { ...mirrored, kind: "oci", url: new URL(`${url.href}/${address.chart}`), chart: "" };
  } catch (error) {
    throw error instanceof FetchError
      ? new FetchError(`the mirror of ${match.from} cannot be used: ${error.message}`, error.nextStep)
      : error;
  }
}

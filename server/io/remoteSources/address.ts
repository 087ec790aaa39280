/**
 * Validates remote source addresses from workspace files, so that no part of one can be interpreted as an option, a
 * command, a plugin's scheme or a local path.
 */
import { FetchError } from "./fetchError.ts";
import type { LocalIndex } from "./localIndexes.ts";
import type { RemoteSource } from "./model.ts";
import { isVersionRange } from "./versionRanges.ts";

/** The validated address and version of a remote chart, Git repository or file. */
export interface SourceAddress {
  readonly kind: "repository" | "oci" | "git" | "file";
  /** The source's URL; for `oci` it includes the chart's name. */
  readonly url: URL;
  /**
   * The scp-style Git address `user@host:path`, as written. Its path is relative to the SSH user's home folder, unlike
   * the path in `url`.
   */
  readonly scpForm?: string | undefined;
  /** The chart's name in a `repository`. */
  readonly chart: string;
  /** A version, range, digest or Git ref. Empty for the latest. */
  readonly version: string;
  /** Set if `version` is a semver range for Git tags. Names the tool whose rules select the tag. */
  readonly rangeOf?: "flux" | "argo" | undefined;
  /** For a chart that is named as `REPO/NAME`, the index in which Helm looks it up. */
  readonly localIndex?: LocalIndex | undefined;
}

export const gitProtocols: readonly string[] = ["https:", "http:", "ssh:", "git:"];
export const pinOciChartAdvice = "To have it checked, select the chart by its digest or version";

export function parseSourceAddress(source: RemoteSource): SourceAddress {
  if (source.kind === "file") {
    const protocols = source.allowsHttp ? ["https:", "http:"] : ["https:"];
    return { kind: "file", url: parseSourceUrl(source.url, protocols, true), chart: "", version: "" };
  }
  if (source.kind === "git") {
    const { ref = "", rangeOf } = source;
    if (rangeOf !== undefined && !isVersionRange(ref))
      throw new FetchError("its version range is not valid", "Correct the range");
    const version =
      rangeOf === undefined
        ? validateAddressField(ref, /^(?:\w[\w./@+-]*)?$/, "Git ref")
        : ref.trim().split(/\s+/).join(" ");
    const scpForm =
      /^\w[\w.-]*@\w[\w.-]*:[\w~/][\w.~/-]*$/.test(source.url) && !source.url.includes("..") ? source.url : undefined;
    const url = parseSourceUrl(
      scpForm === undefined ? source.url : `ssh://${scpForm.replace(/:\/?/, "/")}`,
      gitProtocols,
    );
    return { kind: "git", url, scpForm, chart: "", version, rangeOf };
  }
  // helmfile accepts `1.2.3@sha256:…`, in which the digest takes precedence over the version.
  const rawVersion = source.version?.trim().replace(/^[\w.+-]{1,128}@(?=sha256:)/, "") ?? "";
  const version = validateAddressField(
    rawVersion,
    /^(?:sha256:[\da-f]{64}|[\w*^~<>=!][\w*^~<>=!.,|+ -]*)?$/,
    "chart version",
  );
  const url = parseSourceUrl(source.repository, ["https:", "http:", "oci:"]);
  if (url.protocol !== "oci:")
    return { kind: "repository", url, chart: validateAddressField(source.chart, /^\w[\w.-]*$/, "chart name"), version };
  if (/^\w[\w.+-]*$/.test(version) && !isVersionRange(version))
    throw new FetchError(`helm pulls only tags that are versions, and not ${version}`, pinOciChartAdvice);
  const chart = validateAddressField(source.chart, /^(?:\w(?:[\w.:@-]|\/\w)*)?$/, "chart name");
  return { kind: "oci", url: parseSourceUrl(`${url.href}/${chart}`, ["oci:"]), chart: "", version };
}

/**
 * Parses and validates a source URL. Errors never quote it, since it may hold a password. Only an SSH URL keeps its
 * user name: elsewhere the name may be a token, and the user's own login is used instead. Only a file's URL keeps a
 * query or a trailing slash.
 */
export function parseSourceUrl(text: string, protocols: readonly string[], isFile = false): URL {
  const isWellFormed =
    text.length <= 2048 && /^[a-z]+:\/\/[\w[][\w.~:/?#[\]@&+,=%-]*$/i.test(text) && URL.canParse(text);
  const url = isWellFormed ? new URL(isFile ? text : text.replace(/\/$/, "")) : undefined;
  const hasHost = url !== undefined && /^(?:\w[\w.-]*|\[[\da-f:]+\])$/i.test(url.hostname);
  if (!hasHost || !protocols.includes(url.protocol) || (!isFile && /[?#]/.test(text))) {
    const schemes = protocols.map((protocol) => `${protocol}//`).join(" or ");
    throw new FetchError("its address is not supported", `Use a plain ${schemes} address`);
  }
  if (url.protocol !== "ssh:") url.username = "";
  if (url.password !== "" || !/^[\w.-]*$/.test(url.username))
    throw new FetchError("its address contains credentials", "Remove them, and log in with helm or git instead");
  return url;
}

function validateAddressField(text: string, pattern: RegExp, fieldLabel: string): string {
  if (text.length <= 256 && pattern.test(text) && !text.includes("..")) return text;
  throw new FetchError(`its ${fieldLabel} is not valid`, `Correct the ${fieldLabel}`);
}

/** Whether the address always means the same content, so that a cached copy never needs a refresh. */
export function isImmutableAddress({ kind, version, rangeOf }: SourceAddress): boolean {
  if (rangeOf !== undefined) return false;
  return kind === "git" ? /^[\da-f]{40}$/.test(version) : version.startsWith("sha256:");
}

export function namesChartVersion({ kind, version }: SourceAddress): boolean {
  return (kind === "repository" || kind === "oci") && /^v?\d+\.\d+\.\d+(?:[-+][\w.+-]+)?$/.test(version);
}

/**
 * Whether a chart's version, a Git tag or a file's URL has a full version number, such as 1.2.3. The content behind such
 * a name can be replaced, but by convention it is not.
 */
export function namesRelease(address: SourceAddress): boolean {
  const { kind, url, version, rangeOf } = address;
  const name = kind === "file" ? url.pathname : kind === "git" && rangeOf === undefined ? version : "";
  return namesChartVersion(address) || /\d\.\d{1,9}\.\d/.test(name);
}

export function describeAddress({ kind, url, chart, version }: SourceAddress): string {
  const location = `${url.protocol}//${url.host}${url.pathname.replace(/\/$/, "")}`;
  return (kind === "repository" ? ["chart", chart, version, "from", location] : [location, version])
    .filter((word) => word !== "")
    .join(" ");
}

/** Validates what a workspace says about a source, so that none of it can become an option, a command, a plugin's scheme or a local path. */
import { FetchError } from "./fetchError.ts";
import type { RemoteSource } from "./model.ts";

/** A validated source. */
export interface Address {
  readonly kind: "repository" | "oci" | "git" | "file";
  /** The source's URL; for `oci` it includes the chart's name. */
  readonly url: URL;
  /** Git's `user@host:path`, as written. Unlike in `url`, its path is relative to the login's home folder. */
  readonly scpForm?: string | undefined;
  /** The chart's name in a `repository`. */
  readonly chart: string;
  /** A version, range, digest or Git ref. Empty for the latest. */
  readonly version: string;
}

export function parseAddress(source: RemoteSource): Address {
  if (source.kind === "file") return { kind: "file", url: parseUrl(source.url, ["https:"], true), chart: "", version: "" };
  if (source.kind === "git") {
    const version = requireMatch(source.ref ?? "", /^(?:\w[\w./@+-]*)?$/, "Git ref");
    const scpForm = /^\w[\w.-]*@\w[\w.-]*:[\w~/][\w.~/-]*$/.test(source.url) && !source.url.includes("..") ? source.url : undefined;
    const url = parseUrl(scpForm === undefined ? source.url : `ssh://${scpForm.replace(/:\/?/, "/")}`, ["https:", "http:", "ssh:", "git:"]);
    return { kind: "git", url, scpForm, chart: "", version };
  }
  // helmfile accepts `1.2.3@sha256:…`, in which the digest decides.
  const written = source.version?.trim().replace(/^[\w.+-]{1,128}@(?=sha256:)/, "") ?? "";
  const version = requireMatch(written, /^(?:sha256:[\da-f]{64}|[\w*^~<>=!][\w*^~<>=!.,|+ -]*)?$/, "chart version");
  const url = parseUrl(source.repository, ["https:", "http:", "oci:"]);
  if (url.protocol !== "oci:") return { kind: "repository", url, chart: requireMatch(source.chart, /^\w[\w.-]*$/, "chart name"), version };
  const chart = requireMatch(source.chart, /^(?:\w(?:[\w.:@-]|\/\w)*)?$/, "chart name");
  return { kind: "oci", url: parseUrl(`${url.href}/${chart}`, ["oci:"]), chart: "", version };
}

/** Errors never quote the address, which may hold a password. Only a file's address keeps a query or a trailing slash. */
export function parseUrl(text: string, protocols: readonly string[], isFile = false): URL {
  const isWellFormed = text.length <= 2048 && /^[a-z]+:\/\/[\w[][\w.~:/?#[\]@&+,=%-]*$/i.test(text) && URL.canParse(text);
  const url = isWellFormed ? new URL(isFile ? text : text.replace(/\/$/, "")) : undefined;
  const hasHost = url !== undefined && /^(?:\w[\w.-]*|\[[\da-f:]+\])$/i.test(url.hostname);
  if (!hasHost || !protocols.includes(url.protocol) || (!isFile && /[?#]/.test(text))) {
    const schemes = protocols.map((protocol) => `${protocol}//`).join(" or ");
    throw new FetchError("its address is not supported", `Use a plain ${schemes} address`);
  }
  if (url.password !== "" || !(url.protocol === "ssh:" ? /^[\w.-]*$/ : /^$/).test(url.username))
    throw new FetchError("its address contains credentials", "Remove them, and log in with helm or git instead");
  return url;
}

function requireMatch(text: string, pattern: RegExp, subject: string): string {
  if (text.length <= 256 && pattern.test(text) && !text.includes("..")) return text;
  throw new FetchError(`its ${subject} is not valid`, `Correct the ${subject}`);
}

/** Whether the address always means the same content, so that a cached copy never needs a refresh. */
export function isPinned({ kind, version }: Address): boolean {
  return kind === "git" ? /^[\da-f]{40}$/.test(version) : /^(?:v?\d+\.\d+\.\d+(?:[-+][\w.+-]+)?$|sha256:)/.test(version);
}

export function describeAddress({ kind, url, chart, version }: Address): string {
  const location = `${url.protocol}//${url.host}${url.pathname.replace(/\/$/, "")}`;
  return (kind === "repository" ? ["chart", chart, version, "from", location] : [location, version])
    .filter((word) => word !== "")
    .join(" ");
}

/** Pulls a chart with the user's own helm, which brings their logins and proxies and resolves version ranges. */
import { mkdir, readdir } from "node:fs/promises";
import path from "node:path";
import { parseJson } from "../../shared/fieldpath/json.ts";
import { isList, stringAt } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { findTool } from "../files/findTool.ts";
import { getErrorCode, readRegularFile } from "../files/regularFile.ts";
import type { ProgramEnd } from "../files/runProgram.ts";
import { writeFiles } from "../files/temporaryFolder.ts";
import type { Address } from "./address.ts";
import { readArchive } from "./archive.ts";
import { describeFailure, FetchError, vendorAdvice } from "./fetchError.ts";
import { describeTooLarge, type FetchContext, type Fetched, readOnlyMode, runFetchProgram, sha256, sumDiskUsage } from "./fetcher.ts";

/** The addresses of the user's `helm repo add`, by name. */
export type HelmRepositories = ReadonlyMap<string, string>;

type HelmContext = Omit<FetchContext, "destination">;

/** Reads Helm's local configuration only. */
export async function listHelmRepositories(context: HelmContext): Promise<HelmRepositories> {
  const { value } = parseJson((await runHelm(["repo", "list", "--output=json"], context)).output.toString());
  return new Map((isList(value) ? value : []).map((entry) => [stringAt(entry, "name") ?? "", stringAt(entry, "url") ?? ""]));
}

export async function fetchChart(address: Address, repositories: HelmRepositories, context: FetchContext): Promise<Fetched> {
  const downloads = path.join(context.scratch, "downloads");
  await mkdir(downloads);
  const { kind, url, version } = address;
  const pull = ["pull", "--destination=downloads", ...(version === "" || version.startsWith("sha256:") ? [] : [`--version=${version}`])];
  const result = await (kind === "oci"
    ? pullFromRegistry(address, pull, context)
    : pullFromRepository(address, pull, repositories, context));
  const [archive] = await readdir(downloads);
  if (result.exitCode === 0 && archive !== undefined) return unpackChart(path.join(downloads, archive), context);
  const login = kind === "oci" ? `helm registry login ${url.host}` : `helm repo add NAME ${url.href} --username USER`;
  throw describeFailure(result.stderr.replaceAll(context.scratch, ""), `Log in with "${login}"`);
}

async function pullFromRegistry({ url, version }: Address, pull: readonly string[], context: HelmContext): Promise<ProgramEnd> {
  const reference = `oci://${url.host}${url.pathname}${version.startsWith("sha256:") ? `@${version}` : ""}`;
  // Only a mirror can have the scheme http. As in Docker, a registry on loopback needs no TLS either.
  if (url.protocol !== "http:") {
    const result = await runHelm([...pull, "--", reference], context);
    const isLoopback = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(url.hostname);
    if (!isLoopback || !result.stderr.includes("HTTP response to HTTPS client")) return result;
  }
  return runHelm([...pull, "--plain-http", "--", reference], context);
}

/** `helm pull --repo` ignores stored logins, so a repository that the user has added is pulled by its name. */
async function pullFromRepository(
  { url, chart, version }: Address,
  pull: readonly string[],
  repositories: HelmRepositories,
  context: HelmContext,
): Promise<ProgramEnd> {
  if (version.startsWith("sha256:")) throw new FetchError("only OCI charts have digests", "Use a version");
  const repository = normalizeRepository(url.href);
  const [name] = [...repositories].find(([, candidate]) => normalizeRepository(candidate) === repository) ?? [];
  if (name === undefined) return runHelm([...pull, "--repository-config=none.yaml", `--repo=${repository}`, "--", chart], context);
  const update = await runHelm(["repo", "update", "--", name], context);
  // Helm prints the cause on stdout, and older versions exit with 0.
  if (update.exitCode !== 0 || update.output.includes("Unable to get an update"))
    return { ...update, stderr: `${update.output.toString().slice(0, 4000)}\n${update.stderr}` };
  return runHelm([...pull, "--", `${name}/${chart}`], context);
}

/** Strips a trailing slash and any credentials from a repository URL. */
export function normalizeRepository(address: string): string {
  if (!URL.canParse(address)) return address;
  const { protocol, host, pathname } = new URL(address);
  return `${protocol}//${host}${pathname.replace(/\/$/, "")}`;
}

async function runHelm(args: readonly string[], context: HelmContext): Promise<ProgramEnd> {
  const helm = await findTool("helm", context);
  if ("problem" in helm) throw new FetchError(helm.problem, "Install Helm");
  const cache = path.join(context.scratch, "helm-cache");
  // No plugins, since an index could name a downloader's scheme. The user's own Helm cache is left alone.
  const overrides = {
    HELM_PLUGINS: path.join(context.scratch, "no-plugins"),
    HELM_CACHE_HOME: cache,
    HELM_REPOSITORY_CACHE: cache,
    HELM_CONTENT_CACHE: cache,
    HELM_DEBUG: "false",
  };
  return runFetchProgram(helm.path, args, context, { env: { ...helm.env, ...overrides } });
}

async function unpackChart(file: string, { destination, limits }: FetchContext): Promise<Fetched> {
  const packed = await readRegularFile(file, limits.chart.maxBytes).catch((error: unknown) => {
    throw getErrorCode(error) === "EFBIG" ? describeTooLarge(limits.chart.maxBytes) : error;
  });
  const archive = await readArchive(packed, limits.chart);
  if ("problem" in archive) throw new FetchError(`its archive ${archive.problem}`, vendorAdvice);
  // Like Helm, ignore the name of the archive's top folder.
  const files = new Map([...archive.files].map(([name, content]) => [name.slice(name.indexOf("/") + 1), content]));
  const [metadata] = readDocumentsAsKubectl(files.get("Chart.yaml")?.toString("utf8", 0, 2 ** 20) ?? "").documents;
  const name = stringAt(metadata, "name") ?? "";
  if (!/^\w[\w.-]{0,199}$/.test(name))
    throw new FetchError("its archive has no valid Chart.yaml", "Check that the address names a Helm chart");
  await writeFiles(files, path.join(destination, name), readOnlyMode);
  const digest = sha256(packed);
  const resolved = /^[\w.+-]{1,128}$/.exec(stringAt(metadata, "version") ?? "")?.[0] ?? digest.slice(0, 12);
  return { name, digest, resolved, bytes: sumDiskUsage([...files.values()].map(({ length }) => length)) };
}

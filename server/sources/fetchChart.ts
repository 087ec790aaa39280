/** Pulls a chart with the user's own helm binary, which uses their logins and proxies and resolves version ranges. */
import { mkdir, readdir } from "node:fs/promises";
import path from "node:path";
import { parseJson } from "../../shared/fieldpath/json.ts";
import { isList, stringAt } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { findTool } from "../files/findTool.ts";
import { getErrorCode, readRegularFile } from "../files/regularFile.ts";
import type { ProgramResult } from "../files/runProgram.ts";
import { writeFiles } from "../files/temporaryFolder.ts";
import type { SourceAddress } from "./address.ts";
import { unpackTgzArchive } from "./archive.ts";
import { FetchError, parseFetchToolError, vendorSourceAdvice } from "./fetchError.ts";
import {
  createTooLargeError,
  type FetchContext,
  type FetchResult,
  readOnlyFileMode,
  runFetchProgram,
  sha256,
  sumDiskUsage,
} from "./fetcher.ts";

/** The URLs of the repositories that the user added with `helm repo add`, by name. */
export type HelmRepositoryUrlsByName = ReadonlyMap<string, string>;

type HelmRunContext = Omit<FetchContext, "destination">;

/** Lists the user's Helm repositories from Helm's local configuration, without network access. */
export async function listHelmRepositories(context: HelmRunContext): Promise<HelmRepositoryUrlsByName> {
  const { value } = parseJson((await runHelm(["repo", "list", "--output=json"], context)).output.toString());
  return new Map((isList(value) ? value : []).map((entry) => [stringAt(entry, "name") ?? "", stringAt(entry, "url") ?? ""]));
}

export async function fetchChart(
  address: SourceAddress,
  repositories: HelmRepositoryUrlsByName,
  context: FetchContext,
): Promise<FetchResult> {
  const downloadFolder = path.join(context.scratch, "downloads");
  await mkdir(downloadFolder);
  const { kind, url, version } = address;
  const pullArgs = [
    "pull",
    "--destination=downloads",
    ...(version === "" || version.startsWith("sha256:") ? [] : [`--version=${version}`]),
  ];
  const result = await (kind === "oci"
    ? pullFromRegistry(address, pullArgs, context)
    : pullFromRepository(address, pullArgs, repositories, context));
  const [archiveName] = await readdir(downloadFolder);
  if (result.exitCode === 0 && archiveName !== undefined) return unpackChart(path.join(downloadFolder, archiveName), context);
  const loginCommand = kind === "oci" ? `helm registry login ${url.host}` : `helm repo add NAME ${url.href} --username USER`;
  throw parseFetchToolError(result.stderr.replaceAll(context.scratch, ""), `Log in with "${loginCommand}"`);
}

async function pullFromRegistry(
  { url, version }: SourceAddress,
  pullArgs: readonly string[],
  context: HelmRunContext,
): Promise<ProgramResult> {
  const reference = `oci://${url.host}${url.pathname}${version.startsWith("sha256:") ? `@${version}` : ""}`;
  // Only a mirror can have the scheme http. As in Docker, a registry on loopback needs no TLS either.
  if (url.protocol !== "http:") {
    const result = await runHelm([...pullArgs, "--", reference], context);
    const isLoopback = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(url.hostname);
    if (!isLoopback || !result.stderr.includes("HTTP response to HTTPS client")) return result;
  }
  return runHelm([...pullArgs, "--plain-http", "--", reference], context);
}

/** `helm pull --repo` ignores stored logins, so a repository that the user has added is pulled by its name. */
async function pullFromRepository(
  { url, chart, version }: SourceAddress,
  pullArgs: readonly string[],
  repositories: HelmRepositoryUrlsByName,
  context: HelmRunContext,
): Promise<ProgramResult> {
  if (version.startsWith("sha256:")) throw new FetchError("only OCI charts have digests", "Use a version");
  const repositoryUrl = normalizeRepositoryUrl(url.href);
  const [repositoryName] = [...repositories].find(([, candidate]) => normalizeRepositoryUrl(candidate) === repositoryUrl) ?? [];
  if (repositoryName === undefined)
    return runHelm([...pullArgs, "--repository-config=none.yaml", `--repo=${repositoryUrl}`, "--", chart], context);
  const updateResult = await runHelm(["repo", "update", "--", repositoryName], context);
  // When `helm repo update` fails, it prints the cause on stdout, and older versions still exit with 0.
  if (updateResult.exitCode !== 0 || updateResult.output.includes("Unable to get an update"))
    return { ...updateResult, stderr: `${updateResult.output.toString().slice(0, 4000)}\n${updateResult.stderr}` };
  return runHelm([...pullArgs, "--", `${repositoryName}/${chart}`], context);
}

/** Strips a trailing slash and any credentials from a repository URL. */
export function normalizeRepositoryUrl(address: string): string {
  if (!URL.canParse(address)) return address;
  const { protocol, host, pathname } = new URL(address);
  return `${protocol}//${host}${pathname.replace(/\/$/, "")}`;
}

async function runHelm(args: readonly string[], context: HelmRunContext): Promise<ProgramResult> {
  const helm = await findTool("helm", context);
  if ("problem" in helm) throw new FetchError(helm.problem, "Install Helm");
  const helmCacheFolder = path.join(context.scratch, "helm-cache");
  // Disable Helm plugins, since a repository index could name a downloader plugin's URL scheme. Use a private cache so that the user's Helm
  // cache is not changed.
  const envOverrides = {
    HELM_PLUGINS: path.join(context.scratch, "no-plugins"),
    HELM_CACHE_HOME: helmCacheFolder,
    HELM_REPOSITORY_CACHE: helmCacheFolder,
    HELM_CONTENT_CACHE: helmCacheFolder,
    HELM_DEBUG: "false",
  };
  return runFetchProgram(helm.path, args, context, { env: { ...helm.env, ...envOverrides } });
}

async function unpackChart(file: string, { destination, limits }: FetchContext): Promise<FetchResult> {
  const archiveBytes = await readRegularFile(file, limits.chart.maxBytes).catch((error: unknown) => {
    throw getErrorCode(error) === "EFBIG" ? createTooLargeError(limits.chart.maxBytes) : error;
  });
  const archive = await unpackTgzArchive(archiveBytes, limits.chart);
  if ("problem" in archive) throw new FetchError(`its archive ${archive.problem}`, vendorSourceAdvice);
  // Like Helm, ignore the name of the archive's top folder.
  const files = new Map([...archive.files].map(([name, content]) => [name.slice(name.indexOf("/") + 1), content]));
  const [metadata] = readDocumentsAsKubectl(files.get("Chart.yaml")?.toString("utf8", 0, 2 ** 20) ?? "").documents;
  const name = stringAt(metadata, "name") ?? "";
  if (!/^\w[\w.-]{0,199}$/.test(name))
    throw new FetchError("its archive has no valid Chart.yaml", "Check that the address names a Helm chart");
  await writeFiles(files, path.join(destination, name), readOnlyFileMode);
  const digest = sha256(archiveBytes);
  const resolvedVersion = /^[\w.+-]{1,128}$/.exec(stringAt(metadata, "version") ?? "")?.[0] ?? digest.slice(0, 12);
  return { name, digest, resolved: resolvedVersion, bytes: sumDiskUsage([...files.values()].map(({ length }) => length)) };
}

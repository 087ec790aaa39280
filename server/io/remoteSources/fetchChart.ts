/** Pulls a chart with the user's own helm binary, which uses their logins and proxies and resolves version ranges. */
import { mkdir, readdir } from "node:fs/promises";
import path from "node:path";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { isList, stringAt } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { maskSecretsInError } from "../../../shared/masking/toolErrors.ts";
import { findTool } from "../files/programs/findTool.ts";
import type { ProgramResult } from "../files/programs/runProgram.ts";
import { getErrorCode } from "../files/readErrors.ts";
import { readRegularFile } from "../files/regularFile.ts";
import { writeFiles } from "../files/temporaryFolder.ts";
import type { SourceAddress } from "./address.ts";
import { unpackChartArchive } from "./archive.ts";
import type { ShareChartIndex } from "./chartIndexes.ts";
import { FetchError, parseFetchToolError, VersionGoneError, vendorSourceAdvice } from "./fetchError.ts";
import {
  createTooLargeError,
  type FetchContext,
  type FetchResult,
  readOnlyFileMode,
  runFetchProgram,
  sha256,
  sumDiskUsage,
} from "./fetcher.ts";
import { findContentCache, listsDigest, readLocalIndex } from "./localIndexes.ts";
import { selectStorableNames } from "./windowsNames.ts";

/** The URLs of the repositories that the user added with `helm repo add`, by name. */
export type HelmRepositoryUrlsByName = ReadonlyMap<string, string>;

interface HelmRepositories {
  readonly urlsByName: HelmRepositoryUrlsByName;
  readonly shareIndex: ShareChartIndex;
}

type HelmRunContext = Omit<FetchContext, "destination">;

const downloadFolderName = "downloads";
const helmCacheName = "helm-cache";
const plainHttpError = "HTTP response to HTTPS client";

/** Lists the user's Helm repositories from Helm's local configuration, without network access. */
export async function listHelmRepositories(context: HelmRunContext): Promise<HelmRepositoryUrlsByName> {
  const { value } = parseJson((await runHelm(["repo", "list", "--output=json"], context)).output.toString());
  return new Map(
    (isList(value) ? value : []).map((entry) => [stringAt(entry, "name") ?? "", stringAt(entry, "url") ?? ""]),
  );
}

export async function fetchChart(
  address: SourceAddress,
  repositories: HelmRepositories,
  context: FetchContext,
): Promise<FetchResult> {
  const downloadFolder = path.join(context.scratch, downloadFolderName);
  await mkdir(downloadFolder);
  const { kind, version } = address;
  const pullArgs = ["pull", `--destination=${downloadFolderName}`, ...(context.pullFlags ?? [])];
  if (version !== "" && !version.startsWith("sha256:")) pullArgs.push(`--version=${version}`);
  const result = await (kind === "oci"
    ? pullFromRegistry(address, pullArgs, context)
    : pullFromRepository(address, pullArgs, repositories, context));
  const archive = (await readdir(downloadFolder, { recursive: true, withFileTypes: true })).find((entry) =>
    entry.isFile(),
  );
  if (result.exitCode === 0 && archive !== undefined)
    return unpackChart(path.join(archive.parentPath, archive.name), context);
  throw toPullError(result.stderr, address, context);
}

function toPullError(
  stderr: string,
  { kind, url, localIndex }: SourceAddress,
  { scratch, pullFlags = [] }: HelmRunContext,
): FetchError {
  if (stderr.includes(plainHttpError) && kind === "oci")
    return new VersionGoneError("its registry answers only plain HTTP", "Pass --plain-http to Helm");
  // A registry's answer may quote the login, and Helm prints that answer.
  const logins = pullFlags.flatMap((flag) => /^--(?:username|password)=(.+)/s.exec(flag)?.[1] ?? []);
  const maskedStderr = maskSecretsInError(stderr, logins, [url.href]);
  const loginCommand =
    kind === "oci" ? `helm registry login ${url.host}` : `helm repo add NAME ${url.href} --username USER`;
  const [message = "", updateAdvice] = maskedStderr.replaceAll(scratch, "").split(". (try 'helm repo update')");
  const error = parseFetchToolError(message + (updateAdvice ?? ""), `Log in with "${loginCommand}"`);
  // Helm's advice to update the repository does not help with an index that was just downloaded.
  if (localIndex === undefined || updateAdvice === undefined) return error;
  return new VersionGoneError(
    error.message,
    `Run "helm repo update ${localIndex.repository}", or correct the name or the version`,
  );
}

async function pullFromRegistry(
  { url, version }: SourceAddress,
  pullArgs: readonly string[],
  context: HelmRunContext,
): Promise<ProgramResult> {
  const reference = `oci://${url.host}${url.pathname}${version.startsWith("sha256:") ? `@${version}` : ""}`;
  // Try HTTPS unless the URL has the scheme http, which only a mirror can have. As in Docker, a registry on loopback
  // may fall back to plain HTTP, unless a command has said what Helm does.
  if (url.protocol !== "http:") {
    const result = await runHelm([...pullArgs, "--", reference], context);
    const isLoopback = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(url.hostname);
    if (!isLoopback || context.pullFlags !== undefined || !result.stderr.includes(plainHttpError)) return result;
  }
  return runHelm([...pullArgs, "--plain-http", "--", reference], context);
}

/**
 * Pulls a chart by its repository's name, because `helm pull --repo` ignores stored logins and downloads the index each
 * time. If the user has not added the repository with `helm repo add`, it is given a name in a temporary
 * repositories.yaml.
 */
async function pullFromRepository(
  address: SourceAddress,
  pullArgs: readonly string[],
  repositories: HelmRepositories,
  context: HelmRunContext,
): Promise<ProgramResult> {
  if (address.version.startsWith("sha256:")) throw new FetchError("only OCI charts have digests", "Use a version");
  const url = normalizeRepositoryUrl(address.url.href);
  // An archive needs no index. Helm would search those of all added repositories for it, which the private cache lacks.
  if (address.chart.endsWith(".tgz"))
    return runHelm([...pullArgs, "--repository-config=none.yaml", "--", `${url}/${address.chart}`], context);
  if (address.localIndex === undefined && context.pullFlags?.length) return showWithLogin(url, address, context);
  const { name, configArgs, index } = await openRepository(address, repositories, context);
  await writeFiles(new Map([[getIndexFile(name), index]]), context.scratch);
  return runHelm([...pullArgs, ...configArgs, "--", `${name}/${address.chart}`], context);
}

/**
 * Downloads as `helm upgrade --repo` does, which keeps the login to the repository's own host. `helm pull --repo` would
 * send it to any host that the index names, and `helm repo add` would save it. The archive is left in Helm's cache.
 */
function showWithLogin(
  url: string,
  { chart, version }: SourceAddress,
  context: HelmRunContext,
): Promise<ProgramResult> {
  const flags = [
    "--repository-config=none.yaml",
    `--repo=${url}`,
    `--version=${version}`,
    ...(context.pullFlags ?? []),
  ];
  const cache = path.join(context.scratch, downloadFolderName);
  return runHelm(["show", "chart", ...flags, "--", chart], context, {
    HELM_REPOSITORY_CACHE: cache,
    HELM_CONTENT_CACHE: cache,
  });
}

/** Whether the repository's current index still lists the archive with this digest. */
export async function isStillPublished(
  address: SourceAddress,
  digest: string,
  repositories: HelmRepositories,
  context: HelmRunContext,
): Promise<boolean> {
  return listsDigest((await openRepository(address, repositories, context)).index, digest) === true;
}

/** Names the repository for Helm, and reads its index: Helm's local one if the address has that, or else a fresh one. */
async function openRepository(
  address: SourceAddress,
  { urlsByName, shareIndex }: HelmRepositories,
  context: HelmRunContext,
): Promise<{ readonly name: string; readonly configArgs: readonly string[]; readonly index: Buffer }> {
  const { localIndex } = address;
  if (localIndex !== undefined)
    return { name: localIndex.repository, configArgs: [], index: await readLocalIndex(localIndex) };
  const url = normalizeRepositoryUrl(address.url.href);
  const [addedName] = [...urlsByName].find(([, candidate]) => normalizeRepositoryUrl(candidate) === url) ?? [];
  const name = addedName ?? "repository";
  const configArgs = addedName === undefined ? ["--repository-config=repositories.yaml"] : [];
  await writeFiles(
    new Map([["repositories.yaml", JSON.stringify({ repositories: [{ name, url }] })]]),
    context.scratch,
  );
  const index = await shareIndex(url, async () => {
    const { exitCode, output, stderr } = await runHelm(["repo", "update", ...configArgs, "--", name], context);
    // When `helm repo update` fails, it prints the cause on stdout, and older versions still exit with 0.
    if (exitCode !== 0 || output.includes("Unable to get an update"))
      throw toPullError(`${output.toString().slice(0, 4000)}\n${stderr}`, address, context);
    return readWithinLimit(path.join(context.scratch, getIndexFile(name)), context.limits.chart.maxBytes);
  });
  return { name, configArgs, index };
}

function getIndexFile(repositoryName: string): string {
  return path.join(helmCacheName, `${path.basename(repositoryName)}-index.yaml`);
}

/** Strips a trailing slash and any credentials from a repository URL. */
export function normalizeRepositoryUrl(address: string): string {
  if (!URL.canParse(address)) return address;
  const { protocol, host, pathname } = new URL(address);
  return `${protocol}//${host}${pathname.replace(/\/$/, "")}`;
}

async function runHelm(
  args: readonly string[],
  context: HelmRunContext,
  variables: NodeJS.ProcessEnv = {},
): Promise<ProgramResult> {
  const helm = await findTool("helm", context);
  if ("problem" in helm) throw new FetchError(helm.problem, "Install Helm");
  const helmCacheFolder = path.join(context.scratch, helmCacheName);
  // Disable Helm plugins, since a repository index could name a downloader plugin's URL scheme. Use a private cache so
  // that the user's Helm cache is not changed. Its content cache is shared, since `helm pull` only reads that.
  const envOverrides = {
    HELM_PLUGINS: path.join(context.scratch, "no-plugins"),
    HELM_CACHE_HOME: helmCacheFolder,
    HELM_REPOSITORY_CACHE: helmCacheFolder,
    HELM_CONTENT_CACHE: findContentCache(context.env),
    HELM_DEBUG: "false",
  };
  return runFetchProgram(helm.path, args, context, { env: { ...helm.env, ...envOverrides, ...variables } });
}

function readWithinLimit(file: string, maxBytes: number): Promise<Buffer> {
  return readRegularFile(file, maxBytes).catch((error: unknown) => {
    throw getErrorCode(error) === "EFBIG" ? createTooLargeError(maxBytes) : error;
  });
}

async function unpackChart(file: string, { destination, limits }: FetchContext): Promise<FetchResult> {
  const archiveBytes = await readWithinLimit(file, limits.chart.maxBytes);
  const archive = await unpackChartArchive(archiveBytes, limits.chart);
  if ("problem" in archive) throw new FetchError(`its archive ${archive.problem}`, vendorSourceAdvice);
  const { files } = archive;
  const [metadata] = readDocumentsAsKubectl(files.get("Chart.yaml")?.toString("utf8", 0, 2 ** 20) ?? "").documents;
  const name = stringAt(metadata, "name") ?? "";
  if (!/^\w[\w.-]{0,199}$/.test(name))
    throw new FetchError("its archive has no valid Chart.yaml", "Check that the address names a Helm chart");
  const storableNames = selectStorableNames([...files.keys()]);
  const storableFiles = new Map([...files].filter(([file]) => storableNames.has(file)));
  await writeFiles(storableFiles, path.join(destination, name), readOnlyFileMode);
  const digest = sha256(archiveBytes);
  const resolvedVersion = /^[\w.+-]{1,128}$/.exec(stringAt(metadata, "version") ?? "")?.[0] ?? digest.slice(0, 12);
  return {
    name,
    digest,
    resolved: resolvedVersion,
    bytes: sumDiskUsage([...files.values()].map(({ length }) => length)),
  };
}

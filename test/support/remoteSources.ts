/** A chart repository, an OCI registry and a Git server on loopback. They stop after the test file. */
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import http, { type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { afterAll, expect } from "vitest";
import { packTgzArchive } from "../../server/io/remoteSources/archive.ts";
import { sha256 } from "../../server/io/remoteSources/fetcher.ts";
import type { RemoteSourceResolver } from "../../server/io/remoteSources/model.ts";
import { createSourceResolver, type SourceResolverOptions } from "../../server/io/remoteSources/resolver.ts";
import { folderWith } from "./folder.ts";

type Files = Readonly<Record<string, string>>;

export interface LoopbackServer {
  readonly url: string;
  /** The requested paths, in order. */
  readonly requests: readonly string[];
  close(): void;
}

const closers: (() => void)[] = [];
afterAll(closeSourceServers);

export function closeSourceServers(): void {
  for (const close of closers.splice(0)) close();
}

export async function startHttpServer(listener: RequestListener): Promise<LoopbackServer> {
  const requests: string[] = [];
  const server = http.createServer(listener).on("request", ({ url = "" }) => requests.push(url));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const close = (): void => server.close().closeAllConnections();
  closers.push(close);
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests, close };
}

/** An empty home folder and source cache. `helm` is the path of the program. */
export function createSourceEnvironment(helm = ""): Record<string, string> {
  const { root } = folderWith();
  return {
    PATH: process.env.PATH ?? "",
    HOME: root,
    KUBECTL_OWNERSHIP_CACHE: path.join(root, "cache"),
    KUBECTL_OWNERSHIP_HELM: helm,
  };
}

/** A resolver that may fetch from loopback only. */
export function createLoopbackResolver(
  env: NodeJS.ProcessEnv,
  options: Partial<SourceResolverOptions & SourceResolverOptions["policy"]> = {},
): RemoteSourceResolver {
  const { allowedHosts = ["127.0.0.1"], mirrors = {} } = options;
  return createSourceResolver({
    policy: { allowedHosts, mirrors },
    roots: [],
    env,
    onConsentNeeded: (host) => `Allow ${host}`,
    ...options,
  });
}

/** Adds a Chart.yaml unless `files` has one. */
function packChart(name: string, version: string, files: Files): Buffer {
  const all = { "Chart.yaml": `apiVersion: v2\nname: ${name}\nversion: ${version}\n`, ...files };
  return packTgzArchive(new Map(Object.entries(all).map(([file, text]) => [`${name}/${file}`, text])));
}

export interface ChartRepository extends LoopbackServer {
  /** `files` may be a finished archive. `url` replaces the archive's address in the index. */
  publish(name: string, version: string, files: Files | Buffer, url?: string): void;
}

/** With `login` ("user:password") it requires basic authentication. */
export async function startChartRepository(login?: string): Promise<ChartRepository> {
  const entries: Record<string, Record<string, unknown>[]> = {};
  const archives = new Map<string, Buffer>();
  const server = await startHttpServer(({ url = "", headers }, response) => {
    const body = url === "/index.yaml" ? JSON.stringify({ apiVersion: "v1", entries }) : archives.get(url);
    if (login !== undefined && headers.authorization !== `Basic ${btoa(login)}`) response.writeHead(401).end();
    else response.writeHead(body === undefined ? 404 : 200).end(body);
  });
  return {
    ...server,
    publish(name, version, files, url = `${name}-${version}.tgz`) {
      const archive = Buffer.isBuffer(files) ? files : packChart(name, version, files);
      archives.set(`/${url}`, archive);
      entries[name] = [
        ...(entries[name] ?? []).filter((entry) => entry.version !== version),
        { apiVersion: "v2", name, version, urls: [url], digest: sha256(archive) },
      ];
    },
  };
}

export interface OciRegistry {
  /** `oci://127.0.0.1:PORT/charts`. Helm itself needs `--plain-http` for it. */
  readonly url: string;
  /** Resolves to the manifest's digest. */
  publish(name: string, version: string, files: Files): Promise<string>;
}

/** Needs Debian's `docker-registry`. */
export async function startOciRegistry(): Promise<OciRegistry> {
  const { root, write } = folderWith();
  const config = write(
    "config.yml",
    `version: 0.1\nstorage: {filesystem: {rootdirectory: ${root}/data}}\nhttp: {addr: "127.0.0.1:0"}\n`,
  );
  const child = spawn("docker-registry", ["serve", config], {
    stdio: ["ignore", "ignore", "pipe"],
    env: { PATH: process.env.PATH, OTEL_TRACES_EXPORTER: "none" },
  });
  closers.push(() => child.kill());
  const host = await new Promise<string>((resolve, reject) => {
    child.on("error", reject).on("exit", () => reject(new Error("docker-registry exited")));
    child.stderr.on("data", (chunk: Buffer) => {
      const [, address] = /listening on (127\.0\.0\.1:\d+)/.exec(chunk.toString()) ?? [];
      if (address !== undefined) resolve(address);
    });
  });
  return {
    url: `oci://${host}/charts`,
    async publish(name, version, files) {
      const base = `http://${host}/v2/charts/${name}`;
      const config = await uploadBlob(
        base,
        "config.v1+json",
        Buffer.from(JSON.stringify({ apiVersion: "v2", name, version })),
      );
      const layer = await uploadBlob(base, "chart.content.v1.tar+gzip", packChart(name, version, files));
      const body = JSON.stringify({ schemaVersion: 2, config, layers: [layer] });
      const headers = { "Content-Type": "application/vnd.oci.image.manifest.v1+json" };
      expect((await fetch(`${base}/manifests/${version}`, { method: "PUT", headers, body })).status).toBe(201);
      return `sha256:${sha256(body)}`;
    },
  };
}

async function uploadBlob(base: string, type: string, content: Buffer): Promise<object> {
  const digest = `sha256:${sha256(content)}`;
  const { headers } = await fetch(`${base}/blobs/uploads/`, { method: "POST" });
  expect(
    (await fetch(`${headers.get("location")}&digest=${digest}`, { method: "PUT", body: new Uint8Array(content) }))
      .status,
  ).toBe(201);
  return { mediaType: `application/vnd.cncf.helm.${type}`, digest, size: content.length };
}

export interface GitServer extends LoopbackServer {
  /** Holds the repositories' working trees. */
  readonly root: string;
  /** Commits to `main` of the repository at `${url}/${name}` (or `….git`), and returns the commit. */
  publish(name: string, files: Files, tag?: string): string;
}

/** Git's own smart HTTP backend. */
export async function startGitServer(): Promise<GitServer> {
  const { root, write } = folderWith();
  const env = { PATH: process.env.PATH, HOME: root, GIT_CONFIG_NOSYSTEM: "1" };
  const server = await startHttpServer((request, response) => {
    const [pathname = "", query = ""] = (request.url ?? "").split("?");
    const cgi = {
      GIT_PROJECT_ROOT: root,
      GIT_HTTP_EXPORT_ALL: "1",
      GIT_PROTOCOL: String(request.headers["git-protocol"] ?? ""),
      PATH_INFO: pathname.replace(".git/", "/"),
      QUERY_STRING: query,
      REQUEST_METHOD: request.method,
      CONTENT_TYPE: request.headers["content-type"],
      HTTP_CONTENT_ENCODING: request.headers["content-encoding"],
    };
    const { stdin } = execFile(
      "git",
      ["http-backend"],
      { env: { ...env, ...cgi }, encoding: "buffer", maxBuffer: 2 ** 26 },
      (_, output) => {
        const end = output.indexOf("\r\n\r\n");
        const headers = Object.fromEntries(
          output
            .toString("utf8", 0, end)
            .split("\r\n")
            .map((line) => line.split(": ")),
        );
        response.writeHead(Number.parseInt(headers.Status ?? "200", 10), headers).end(output.subarray(end + 4));
      },
    );
    if (stdin !== null) request.pipe(stdin).on("error", () => undefined);
  });
  return {
    ...server,
    root,
    publish(name, files, tag) {
      for (const [file, text] of Object.entries(files)) write(`${name}/${file}`, text);
      const git = (...args: string[]): string =>
        execFileSync(
          "git",
          ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "init.defaultBranch=main", ...args],
          {
            cwd: path.join(root, name),
            env,
            encoding: "utf8",
          },
        );
      git("init", "--quiet");
      git("add", "--all");
      git("commit", "--quiet", "--message=Publish");
      if (tag !== undefined) git("tag", "--message=Release", tag);
      return git("rev-parse", "HEAD").trim();
    },
  };
}

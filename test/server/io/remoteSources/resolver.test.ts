/** Git sources, files and the cache. Charts need a real Helm: see test/hostile/sources.test.ts. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import type { ServerResponse } from "node:http";
import path from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { createCliSourceResolver } from "../../../../server/cli/inputs/downloads.ts";
import type { RemoteSource, SourceLookupResult } from "../../../../server/io/remoteSources/model.ts";
import { getSourceCacheFolder } from "../../../../server/io/remoteSources/resolver.ts";
import { startApiServer } from "../../../support/apiServer.ts";
import { folderWith } from "../../../support/folder.ts";
import {
  createLoopbackResolver,
  createSourceEnvironment,
  type GitServer,
  startGitServer,
  startHttpServer,
} from "../../../support/remoteSources.ts";

function pathOf(lookup: SourceLookupResult): string {
  if (lookup.state === "missing") throw new Error(lookup.reason);
  return lookup.path;
}
const read = (lookup: SourceLookupResult, file = ""): string => readFileSync(path.join(pathOf(lookup), file), "utf8");
const missing = (reason: RegExp): object => ({ state: "missing", reason: expect.stringMatching(reason) });

describe("Git", () => {
  let server: GitServer;
  let first: string;
  const source = (ref: string, name = "base"): RemoteSource => ({ kind: "git", url: `${server.url}/${name}.git`, ref });
  beforeAll(async () => {
    server = await startGitServer();
    first = server.publish("base", { "app/a.yaml": "one", empty: "" }, "v1");
    server.publish("base", { "app/a.yaml": "two" });
  });

  test("fetches the default branch, a branch, a tag and a commit", async () => {
    const { resolve } = createLoopbackResolver(createSourceEnvironment());
    const lookups = await Promise.all(["", "main", "v1", first, first.slice(0, 8)].map((ref) => resolve(source(ref))));
    expect(lookups.map((lookup) => read(lookup, "app/a.yaml"))).toEqual(["two", "two", "one", "one", "one"]);
    expect(lookups[2]).toMatchObject({ resolved: first });
    expect(await resolve(source("v9"))).toMatchObject({
      ...missing(/remote ref v9/),
      nextStep: "Correct the name or the version",
    });
  });

  test("sends nothing without consent", async () => {
    const before = server.requests.length;
    const lookup = await createLoopbackResolver(createSourceEnvironment(), { allowedHosts: [] }).resolve(
      source("main"),
    );
    expect(lookup).toMatchObject({ ...missing(/has not been fetched/), nextStep: `Allow ${new URL(server.url).host}` });
    expect(server.requests).toHaveLength(before);
  });

  test("runs no hook or filter, follows no link out of the commit, and leaves the caller's repository alone", async () => {
    const { root, write } = folderWith({ secret: "PLANTED" });
    const hook = write("hooks/reference-transaction", `#!/bin/sh\ntouch ${root}/ran\n`, 0o755);
    write(".gitconfig", `[core]\nhooksPath = ${root}/hooks\n[filter "x"]\nsmudge = ${hook}\n`);
    mkdirSync(path.join(server.root, "links"));
    for (const [name, target] of Object.entries({ inside: "app", outside: `${root}/secret`, up: "../.." }))
      symlinkSync(target, path.join(server.root, "links", name));
    server.publish("links", { "app/a.yaml": "one", ".gitattributes": "* filter=x\n" });
    const env = {
      ...createSourceEnvironment(),
      HOME: root,
      GIT_DIR: `${root}/own`,
      GIT_OBJECT_DIRECTORY: `${root}/own`,
    };
    const lookup = await createLoopbackResolver(env).resolve(source("main", "links"));
    expect(readdirSync(pathOf(lookup))).toEqual([".gitattributes", "app", "inside"]);
    expect(read(lookup, "inside/a.yaml")).toBe("one");
    expect(readdirSync(root)).toEqual([".gitconfig", "hooks", "secret"]);
  });

  test.each([
    [{ maxFiles: 1, maxBytes: 100 }, /more than 1 files/],
    [{ maxFiles: 100, maxBytes: 1 }, /larger than/],
  ])("enforces %j", async (git, reason) => {
    expect(
      await createLoopbackResolver(createSourceEnvironment(), { limits: { git } }).resolve(source("main")),
    ).toMatchObject(missing(reason));
  });
});

describe("files and the cache", () => {
  async function setUp(
    respond: (response: ServerResponse, url: string) => unknown = (response, url) => response.end(url),
  ) {
    const server = await startHttpServer(({ url = "" }, response) => respond(response, url));
    const origin = server.url.replace("http:", "https:");
    const env = createSourceEnvironment();
    const open = (options: Parameters<typeof createLoopbackResolver>[1] = {}) => {
      const { resolve } = createLoopbackResolver(env, { mirrors: { [origin]: server.url }, ...options });
      return (name: string) => resolve({ kind: "file", url: `${origin}/${name}` });
    };
    return { server, open, cache: getSourceCacheFolder(env) };
  }

  test("a run fetches once, the next one refreshes, and the cache works offline", async () => {
    let version = 0;
    const { server, open } = await setUp((response) => response.end(`v${++version}`));
    const lookups = await Promise.all(Array(60).fill("a.yaml").map(open()));
    expect(new Set(lookups.map((lookup) => read(lookup)))).toEqual(new Set(["v1"]));
    expect(read(await open()("a.yaml"))).toBe("v2");
    server.close();
    expect(read(await open({ allowedHosts: [], mirrors: {} })("a.yaml"))).toBe("v2");
    expect(await open()("a.yaml")).toMatchObject({
      stale: { reason: expect.stringMatching(/^the cached copy of .* may be out of date/) },
    });
  });

  test("parallel runs share one entry, and a damaged cache is fetched again", async () => {
    const { open, cache } = await setUp();
    const paths = (await Promise.all(Array.from({ length: 8 }, () => open()("a")))).map(pathOf);
    expect(new Set(paths).size).toBe(1);
    expect(readdirSync(`${cache}/tmp`)).toEqual([]);
    rmSync(paths[0] ?? "");
    expect(read(await open()("a"))).toBe("/a");
    for (const ref of readdirSync(`${cache}/refs`)) writeFileSync(`${cache}/refs/${ref}`, "../.. x 1\n");
    expect(await open({ allowedHosts: [] })("a")).toMatchObject(missing(/has not been fetched/));
  });

  test("eviction removes the least recently used entry and abandoned downloads, but nothing in use", async () => {
    const { open, cache } = await setUp();
    const resolve = open({ limits: { maxCacheBytes: 2 * 4096 } });
    const a = pathOf(await resolve("a"));
    const b = pathOf(await resolve("b"));
    expect(await resolve("c")).toMatchObject(missing(/cache is full/));
    mkdirSync(`${cache}/tmp/killed`);
    for (const [time, folder] of [path.dirname(b), path.dirname(a), `${cache}/tmp/killed`].entries())
      utimesSync(folder, time, time);
    expect(read(await resolve("d"))).toBe("/d");
    expect([a, b, `${cache}/tmp/killed`].map(existsSync)).toEqual([true, false, false]);
  });

  test("a redirect needs consent and HTTPS", async () => {
    const other = await startHttpServer((_, response) => response.end());
    const targets: Record<string, string> = {
      "/same": "/end",
      "/loop": "/loop",
      "/plain": other.url,
      "/other": other.url.replace("http:", "https:"),
    };
    const { server, open } = await setUp((response, url) =>
      response.writeHead(url in targets ? 302 : 200, { Location: targets[url] ?? "" }).end(url),
    );
    const resolve = open({ allowedHosts: [new URL(server.url).host] });
    expect(read(await resolve("same"))).toBe("/end");
    expect(await resolve("loop")).toMatchObject(missing(/HTTP 302/));
    expect(await resolve("plain")).toMatchObject(missing(/not supported/));
    expect(await resolve("other")).toMatchObject({ nextStep: `Allow ${new URL(other.url).host}` });
    expect(other.requests).toEqual([]);
  });

  test("a download names each host that it was redirected to", async () => {
    const last = await startHttpServer((_, response) => response.end("text"));
    const redirectTo = ({ url }: { url: string }) =>
      startHttpServer((_, response) => response.writeHead(302, { Location: `https://${new URL(url).host}/a` }).end());
    const second = await redirectTo(last);
    const servers = [await redirectTo(second), second, last];
    const hosts = servers.map(({ url }) => new URL(url).host);
    const mirrors = Object.fromEntries(hosts.map((host) => [`https://${host}`, `http://${host}`]));
    const resolve = (allowedHosts: readonly string[]) =>
      createCliSourceResolver(
        { fetch: { allowedHosts, mirrors }, chart: undefined },
        { cwd: ".", variables: createSourceEnvironment(), stderr: expect.unreachable },
        [],
      ).resolve({
        kind: "file",
        url: `https://${hosts[0]}/a`,
      });
    const namesHosts = expect.stringContaining(`(redirected to ${hosts[1]}, then ${hosts[2]})`);
    expect(await resolve(hosts.slice(0, 2))).toMatchObject({
      reason: namesHosts,
      nextStep: { text: `Add --fetch, or --fetch=${hosts.join(",")}`, hosts },
    });
    expect(await resolve(hosts)).toMatchObject({ state: "cached", note: namesHosts });
  });

  test("a Git fetch names the host that it was redirected to", async () => {
    const git = await startGitServer();
    git.publish("base", { "a.yaml": "" });
    const moved = await startHttpServer(({ url }, response) =>
      response.writeHead(301, { Location: git.url + url }).end(),
    );
    expect(
      await createLoopbackResolver(createSourceEnvironment()).resolve({ kind: "git", url: `${moved.url}/base.git` }),
    ).toMatchObject({
      state: "cached",
      note: expect.stringContaining(`(redirected to ${new URL(git.url).host})`),
    });
  });

  test("an endless, stalled or truncated download is not cached", async () => {
    const { open, cache } = await setUp((response, url) =>
      response.write("0123456789", () => url === "/cut" && response.destroy()),
    );
    expect(await open({ limits: { maxFileBytes: 5 } })("a")).toMatchObject(missing(/larger than/));
    expect(await open({ limits: { maxMs: 50 } })("a")).toMatchObject(missing(/timeout/));
    expect(await open()("cut")).toMatchObject(missing(/failed/));
    expect(readdirSync(`${cache}/entries`)).toEqual([]);
  });

  test("the server's certificate is verified", async () => {
    const server = await startApiServer({ tls: true });
    onTestFinished(server.close);
    const lookup = await createLoopbackResolver(createSourceEnvironment()).resolve({
      kind: "file",
      url: `${server.url}/a?token=PLANTED`,
    });
    expect(lookup).toMatchObject(missing(/SELF_SIGNED/));
    expect(JSON.stringify(lookup)).not.toContain("PLANTED");
  });
});

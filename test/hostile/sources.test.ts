/** Pulling charts with the real Helm 3 and 4, from well-behaved and malicious servers on loopback. */
import { execFile } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { beforeAll, describe, expect, test } from "vitest";
import type { RemoteSource } from "../../server/io/remoteSources/model.ts";
import { getSourceCacheFolder } from "../../server/io/remoteSources/resolver.ts";
import { buildDeployers } from "../cluster/repositories/programs.ts";
import { folderWith } from "../support/folder.ts";
import {
  createLoopbackResolver,
  createSourceEnvironment,
  type OciRegistry,
  startChartRepository,
  startOciRegistry,
} from "../support/remoteSources.ts";

const programs = buildDeployers();
const files = { "templates/a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: from-the-chart}\n" };
const chart = (repository: string, version = "1.0.0", name = "web"): RemoteSource => ({
  kind: "chart",
  repository,
  chart: name,
  version,
});
const missing = (reason: RegExp, nextStep = /./): object => ({
  reason: expect.stringMatching(reason),
  nextStep: expect.stringMatching(nextStep),
});

let registry: OciRegistry;
let digest: string;
beforeAll(async () => {
  registry = await startOciRegistry();
  digest = await registry.publish("web", "1.0.0", files);
  await registry.publish("web", "1.2.0", files);
});

describe.each(["helm3", "helm4"])("%s", (name) => {
  const helm = join(programs, name);

  test("sixty releases fetch a chart once, and a version range resolves offline", async () => {
    const repository = await startChartRepository();
    for (const version of ["1.0.0", "1.2.0", "2.0.0"]) repository.publish("web", version, files);
    const env = createSourceEnvironment(helm);
    const { resolve } = createLoopbackResolver(env);
    const range = chart(repository.url, ">=1.0.0 <2");
    const [lookup] = await Promise.all(Array.from({ length: 60 }, () => resolve(range)));
    expect(lookup).toMatchObject({ resolved: "1.2.0", note: expect.stringMatching(/resolved to 1\.2\.0 on \d{4}-/) });
    expect(lookup?.state === "cached" && readFileSync(join(lookup.path, "templates/a.yaml"), "utf8")).toBe(
      files["templates/a.yaml"],
    );
    expect(repository.requests).toEqual(["/index.yaml", "/web-1.2.0.tgz"]);
    expect(await resolve(chart(repository.url, "9.0.0"))).toMatchObject(missing(/9\.0\.0.* not found/, /version/));
    repository.close();
    expect(await createLoopbackResolver(env).resolve(chart(repository.url))).toMatchObject(
      missing(/connection refused/, /network/),
    );
    expect(await createLoopbackResolver(env, { allowedHosts: [] }).resolve(range)).toEqual({
      ...lookup,
      stale: expect.objectContaining({ reason: expect.stringContaining("may be out of date") }),
    });
    expect(readdirSync(env.HOME ?? "")).toEqual(["cache"]);
  });

  test("the charts of one repository share one download of its index", async () => {
    const repository = await startChartRepository();
    const names = ["a", "b", "c", "d", "e"];
    for (const chartName of names) repository.publish(chartName, "1.0.0", files);
    const { resolve } = createLoopbackResolver(createSourceEnvironment(helm));
    const lookups = await Promise.all(names.map((chartName) => resolve(chart(repository.url, "1.0.0", chartName))));
    expect(lookups).toMatchObject(names.map(() => ({ state: "cached", resolved: "1.0.0" })));
    expect(repository.requests.toSorted()).toEqual([
      ...names.map((chartName) => `/${chartName}-1.0.0.tgz`),
      "/index.yaml",
    ]);
  });

  test("pulls from a registry by version, range and digest, and through a mirror", async () => {
    const upstream = await startChartRepository();
    const { resolve } = createLoopbackResolver(createSourceEnvironment(helm), {
      mirrors: { [upstream.url]: registry.url },
    });
    const sources = [
      chart(upstream.url),
      chart(`${registry.url}/web`, "1.x", ""),
      chart(registry.url, digest),
      chart(registry.url, "9.0.0"),
    ];
    const lookups = await Promise.all(sources.map((source) => resolve(source)));
    expect(lookups.map((lookup) => (lookup.state === "cached" ? lookup.resolved : lookup.reason))).toEqual([
      "1.0.0",
      "1.2.0",
      "1.0.0",
      expect.stringMatching(/not found/),
    ]);
    expect(upstream.requests).toEqual([]);
  });

  test("uses the login of helm repo add, by address and by name", async () => {
    const repository = await startChartRepository("me:PLANTED");
    for (const version of ["1.0.0", "1.1.0"]) repository.publish("web", version, files);
    const env = createSourceEnvironment(helm);
    expect(await createLoopbackResolver(env).resolve(chart(repository.url))).toMatchObject(
      missing(/login was refused/, /helm repo add/),
    );
    await promisify(execFile)(helm, ["repo", "add", "private", repository.url, "--username=me", "--password=PLANTED"], {
      env,
    });
    expect(await createLoopbackResolver(env, { allowedHosts: [] }).resolve(chart("private"))).toMatchObject(
      missing(/has not been fetched/),
    );
    const { resolve } = createLoopbackResolver(env);
    expect(await resolve(chart(`${repository.url}/`))).toMatchObject({ resolved: "1.0.0" });
    expect(await resolve(chart("@private", "1.1.0"))).toMatchObject({ resolved: "1.1.0" });
    repository.close();
    // A name is looked up in Helm's local index, and only an address asks the repository for its index.
    expect(await createLoopbackResolver(env).resolve(chart("private", "2.0.0"))).toMatchObject(
      missing(/not found in private index/, /helm repo update private/),
    );
    expect(await createLoopbackResolver(env).resolve(chart(repository.url, "2.0.0"))).toMatchObject(
      missing(/connection refused/),
    );
  });

  test("a malicious repository cannot escape the cache, fill it, read a local file or start a plugin", async () => {
    const { root, write } = folderWith({
      "plugins/x/plugin.yaml": "name: x\nversion: 1.0.0\ndownloaders: [{command: run, protocols: [custom]}]\n",
    });
    write("plugins/x/run", `#!/bin/sh\ntouch ${root}/ran\n`, 0o755);
    const repository = await startChartRepository();
    repository.publish("escape", "1.0.0", { "../../escaped": "x" });
    repository.publish("name", "1.0.0", { "Chart.yaml": "name: ../../escaped\nversion: 1.0.0\n" });
    repository.publish("bomb", "1.0.0", gzipSync(Buffer.alloc(2 ** 21)));
    repository.publish("many", "1.0.0", { a: "", b: "", c: "" });
    repository.publish("plugin", "1.0.0", files, "custom://127.0.0.1/x.tgz");
    repository.publish("local", "1.0.0", files, `file://localhost${root}/plugins/x/run`);
    const env = { ...createSourceEnvironment(helm), HELM_PLUGINS: `${root}/plugins` };
    const { resolve } = createLoopbackResolver(env, { limits: { chart: { maxBytes: 2 ** 20, maxFiles: 3 } } });
    const reasons = {
      escape: /outside of the chart/,
      name: /no valid Chart/,
      bomb: /more than 1 MiB/,
      many: /more than 3 files/,
      plugin: /not supported/,
      local: /not supported/,
    };
    for (const [attack, reason] of Object.entries(reasons))
      expect(await resolve(chart(repository.url, "1.0.0", attack))).toMatchObject(missing(reason));
    expect(readdirSync(getSourceCacheFolder(env), { recursive: true }).sort()).toEqual(["entries", "refs", "tmp"]);
    expect(existsSync(`${root}/ran`)).toBe(false);
  });
});

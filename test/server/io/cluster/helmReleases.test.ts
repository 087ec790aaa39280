import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { parseApiResponse } from "../../../../server/io/cluster/answers.ts";
import type { ApiAnswer, ApiRequest } from "../../../../server/io/cluster/model.ts";
import type { StoredReleaseResult } from "../../../../server/io/cluster/ports.ts";
import { readStoredRelease } from "../../../../server/io/cluster/releases/helmReleases.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";

const base64 = (content: string | Buffer): string => Buffer.from(content).toString("base64");
const packRelease = (release: unknown): string => base64(base64(gzipSync(JSON.stringify(release))));
const secret = (release: string, version = 1, status = "deployed"): object => ({
  metadata: { labels: { version: `${version}`, status } },
  data: { release },
});
const secrets = (...items: readonly object[]): ApiAnswer => ({
  state: "ok",
  body: parseJson(JSON.stringify({ items })).value,
});

const serverError = (message: string): ApiAnswer =>
  parseApiResponse({ statusCode: 500, headers: {} }, JSON.stringify({ message }), "prod", 100);

async function read(
  answers: readonly ApiAnswer[],
  release = { name: "web", namespace: "shop" },
): Promise<StoredReleaseResult & { asked: string[] }> {
  const asked: string[] = [];
  const get = async (path: string): Promise<ApiAnswer> => {
    asked.push(decodeURIComponent(path));
    return answers[asked.length - 1] ?? secrets();
  };
  const send = ({ path }: ApiRequest): Promise<ApiAnswer> => get(path);
  const max = { bytes: 100_000, values: 100 };
  return { ...(await readStoredRelease({ get, send }, release, max, new AbortController().signal)), asked };
}

const path = "/api/v1/namespaces/shop/secrets?labelSelector=owner=helm,name=web";

test("returns only the manifest of the last deployed revision", async () => {
  const [first, last] = ["a: 1\n", "a: 2\n"].map((manifest) =>
    packRelease({ name: "web", info: { notes: "n" }, config: { p: "v" }, manifest }),
  );
  expect(await read([secrets(secret(last ?? "", 10), secret(first ?? "", 9))])).toEqual({
    manifest: "a: 2\n",
    asked: [`${path},status!=superseded`],
  });
});

test("falls back to a failed first revision, as Helm does", async () => {
  expect(await read([secrets(secret(packRelease({ manifest: "a: 1\n" }), 1, "failed"))])).toMatchObject({
    manifest: "a: 1\n",
  });
});

test.each([
  ["there is no other", []],
  ["an older one has failed", [secret(packRelease({ manifest: "a: 1\n" }), 1, "failed")]],
])("reads the newest revision although it is superseded, if %s", async (_, others) => {
  const newest = secret(packRelease({ manifest: "a: 2\n" }), 2, "superseded");
  expect(await read([secrets(...others), secrets(...others, newest), secrets(newest)])).toEqual({
    manifest: "a: 2\n",
    asked: [`${path},status!=superseded`, path, `${path},version=2`],
  });
});

test("takes the manifest from the deployed revision, and the method and number from a later failed one", async () => {
  const deployed = secret(packRelease({ manifest: "a: 1\n" }), 9);
  const failed = secret(packRelease({ manifest: "a: 2\n", apply_method: "ssa" }), 10, "failed");
  const release = await read([secrets(failed, deployed)]);
  expect(release).toMatchObject({ manifest: "a: 1\n", laterRevision: { number: 10, isServerSide: true } });
  expect(release).not.toHaveProperty("isServerSide");
});

test("an uninstalled release is absent, also if an older revision has failed", async () => {
  const content = packRelease({ manifest: "a: 1\n" });
  expect(await read([secrets(secret(content, 2, "failed"), secret(content, 3, "uninstalled"))])).toMatchObject({
    problem: "release web is not installed in namespace shop",
    cause: "absent",
  });
});

test.each([
  ["nothing", ""],
  ["no base64", "ä"],
  ["no archive", base64(base64("{}"))],
  ["half an archive", base64(base64(gzipSync("{}".repeat(1000)).subarray(0, 20)))],
  ["no JSON", base64(base64(gzipSync("manifest")))],
  ["no manifest", packRelease({ manifest: { a: 1 } })],
  ["a list", packRelease([1])],
  ["an archive that exceeds the size limit when unpacked", base64(base64(gzipSync(Buffer.alloc(200_000, " "))))],
  ["too many values", packRelease({ config: Array(1000).fill(0), manifest: "a: 1" })],
])("a release Secret that holds %s is an error", async (_, content) => {
  expect(await read([secrets(secret(content))])).toMatchObject({
    problem: "the Secret of release web holds nothing that Helm wrote, or too much",
  });
});

test.each<[string, ApiAnswer, string | RegExp]>([
  [
    "denies access",
    { state: "denied", message: "secrets is forbidden" },
    /^you may not list Secrets in namespace shop, .*"helm get manifest web -n shop"/,
  ],
  ["quotes a Secret", serverError("password hunter2"), "release web was not read: prod answered HTTP 500"],
  [
    "quotes a Secret and another server's status",
    serverError("password hunter2: the webhook answered HTTP 502"),
    "release web was not read: prod answered HTTP 500",
  ],
])("reports a server that %s", async (_, answer, problem) => {
  expect(await read([answer])).toMatchObject({
    problem: typeof problem === "string" ? problem : expect.stringMatching(problem),
  });
});

test.each([
  { name: "web,status!=x", namespace: "shop" },
  { name: "web", namespace: "../../nodes" },
  { name: "", namespace: "shop" },
])("an invalid release annotation causes no request: $name in $namespace", async (release) => {
  expect(await read([], release)).toMatchObject({
    asked: [],
    problem: expect.stringContaining("whose name Helm does not allow"),
  });
});

test("the values are returned on request", async () => {
  const stored = secrets(secret(packRelease({ manifest: "", config: { a: "b" }, chart: { values: { c: "d" } } })));
  const query = { name: "web", namespace: "shop", withValues: true };
  expect(await read([stored], query)).toMatchObject({
    values: { supplied: new Map([["a", "b"]]), chartDefaults: new Map([["c", "d"]]) },
  });
});

test.each([
  [1, "deployed", "Install complete", { action: "install", isFailed: false }],
  [2, "failed", 'Upgrade "web" failed: timed out', { action: "upgrade", isFailed: true }],
  [3, "deployed", "Rollback to 1", { action: "rollback", isFailed: false }],
])("revision %d tells its run and its chart's version", async (version, status, description, run) => {
  const release = { manifest: "", version, info: { status, description }, chart: { metadata: { version: "2.4.0" } } };
  expect(await read([secrets(secret(packRelease(release)))])).toMatchObject({
    run: { ...run, revision: version, chartVersion: "2.4.0" },
  });
});

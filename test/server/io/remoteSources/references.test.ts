/** References that select a Git tag by a range, OCI tags, and addresses with a user name. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, expect, test } from "vitest";
import { parseSourceAddress } from "../../../../server/io/remoteSources/address.ts";
import type { RemoteSource } from "../../../../server/io/remoteSources/model.ts";
import { deployerObject } from "../../../support/catalog.ts";
import {
  createLoopbackResolver,
  createSourceEnvironment,
  type GitServer,
  startGitServer,
  startHttpServer,
} from "../../../support/remoteSources.ts";
import { findRequestedSource } from "../../../support/requestedSources.ts";

let server: GitServer;
beforeAll(async () => {
  server = await startGitServer();
  for (const tag of ["v1.0.9", "v1.0.10", "v1.1", "1.2.0-rc.1", "3.0.0+a", "3.0.0+b"])
    server.publish("base", { tag }, tag);
  for (const branch of ["1.x", "4.x"]) execFileSync("git", ["branch", branch], { cwd: path.join(server.root, "base") });
});

test.each<["flux" | "argo", string, string | RegExp]>([
  ["argo", "1.0.*", "v1.0.10"],
  ["argo", "1.x", "v1.1"],
  ["flux", "1.x", "v1.0.10"],
  ["flux", ">= 1.0.0-0, <2", "1.2.0-rc.1"],
  ["argo", "4.x", "3.0.0+b"],
  ["flux", "4.x", /no tag is in this range/],
  ["flux", "3.0.0", /3.0.0\+a and 3.0.0\+b have the same version/],
  ["flux", "--upload-pack=x", /range is not valid/],
])("%s resolves %s to %s", async (rangeOf, ref, expected) => {
  const lookup = await createLoopbackResolver(createSourceEnvironment()).resolve({
    kind: "git",
    url: `${server.url}/base`,
    ref,
    rangeOf,
  });
  expect(lookup.state === "cached" ? readFileSync(path.join(lookup.path, "tag"), "utf8") : lookup.reason).toMatch(
    expected,
  );
});

test("a range and a branch of the same name are cached apart", async () => {
  const { resolve } = createLoopbackResolver(createSourceEnvironment());
  const branch = { kind: "git", url: `${server.url}/base`, ref: "1.x" } as const;
  expect(await resolve({ ...branch, rangeOf: "flux" })).toMatchObject({
    note: expect.stringContaining("1.x resolved to v1.0.10 on"),
  });
  expect(await resolve(branch)).toMatchObject({ resolved: expect.stringMatching(/^[\da-f]{40}$/) });
});

test("a user name is neither sent nor shown", async () => {
  const logins: unknown[] = [];
  const locked = await startHttpServer(({ headers }, response) => {
    logins.push(headers.authorization);
    response.writeHead(401, { "WWW-Authenticate": "Basic" }).end();
  });
  const { resolve } = createLoopbackResolver(createSourceEnvironment());
  const lookups = await Promise.all(
    [server, locked].map(({ url }) => resolve({ kind: "git", url: `${url.replace("//", "//PLANTED@")}/base` })),
  );
  expect(lookups).toMatchObject([{ state: "cached" }, { reason: expect.stringContaining("the login was refused") }]);
  expect(JSON.stringify(lookups)).not.toContain("PLANTED");
  expect(new Set(logins)).toEqual(new Set([undefined]));
});

test("an OCI tag that helm cannot pull is not called wrong", () => {
  const source: RemoteSource = { kind: "chart", repository: "oci://a.test", chart: "web", version: "latest" };
  expect(() => parseSourceAddress(source)).toThrow("helm pulls only tags that are versions, and not latest");
});

const application = (revision: string): string =>
  deployerObject(
    "Application",
    "a",
    `source: {repoURL: 'https://a.test/web', path: app, targetRevision: '${revision}'}`,
  );
const fluxUnit = (ref: string): string =>
  deployerObject("Kustomization", "a", "path: app", "sourceRef: {kind: GitRepository, name: s}") +
  deployerObject("GitRepository", "s", "url: https://a.test/web", `ref: {${ref}}`);
const ociRelease = (ref: string): string =>
  deployerObject("HelmRelease", "a", "chartRef: {kind: OCIRepository, name: s}") +
  deployerObject("OCIRepository", "s", "url: oci://a.test/web", `ref: {${ref}}`);
const git = { kind: "git", url: "https://a.test/web" };
const unpullable = (tag: string): unknown =>
  expect.objectContaining({ message: `helm pulls only tags that are versions, and not ${tag}` });

test.each<[string, unknown]>([
  [application("1.0.*"), { ...git, ref: "1.0.*", rangeOf: "argo" }],
  [application("v1.0"), { ...git, ref: "v1.0" }],
  [application("1".repeat(40)), { ...git, ref: "1".repeat(40) }],
  [fluxUnit("semver: ~2.0, tag: v1"), { ...git, ref: "~2.0", rangeOf: "flux" }],
  [fluxUnit("branch: 1.x"), { ...git, ref: "1.x" }],
  [ociRelease("semver: '1.2'"), expect.objectContaining({ version: "1.2.x" })],
  [ociRelease("tag: 1.2.0_up1"), expect.objectContaining({ version: "1.2.0+up1" })],
  [ociRelease("tag: 1.x"), unpullable("1.x")],
  [ociRelease(""), unpullable("latest")],
])("a deployer's reference becomes its source: %#", async (text, expected) => {
  expect(await findRequestedSource({ "unit.yaml": text }, "unit.yaml")).toEqual(expected);
});

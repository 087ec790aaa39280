/** Pure functions: nothing here is contacted. */
import { expect, test } from "vitest";
import { commands } from "../../../../server/cli/commands/index.ts";
import { parseCommandLine } from "../../../../server/cli/flags/program.ts";
import { parseSourceAddress } from "../../../../server/io/remoteSources/address.ts";
import {
  FetchError,
  HostNotAllowedError,
  parseFetchToolError,
} from "../../../../server/io/remoteSources/fetchError.ts";
import type { RemoteSource } from "../../../../server/io/remoteSources/model.ts";
import { authorizeAddress } from "../../../../server/io/remoteSources/policy.ts";

const chart = (repository: string, name = "web", version = "1.0.0"): RemoteSource => ({
  kind: "chart",
  repository,
  chart: name,
  version,
});
const git = (url: string, ref = "main"): RemoteSource => ({ kind: "git", url, ref });

test.each<RemoteSource>([
  ...[
    "--help",
    "/srv/x",
    "../x",
    "C:\\x",
    "file:///srv/x",
    "s3://a.test",
    "ext::true",
    "git+https://a.test",
    "https://a.test/x y",
  ].flatMap((url) => [chart(url), git(url)]),
  ...["ssh://-oX=y/x", "ssh://-x@a.test/x", "git@a.test:-x", "https://a.test\\@b.test", "https://u:p@a.test"].map(
    (url) => git(url),
  ),
  ...["--upload-pack=x", "a:b", "+a", "a..b", "*"].map((ref) => git("https://a.test/x", ref)),
  ...["--untar", "../x", "/x", "s3://x"].flatMap((name) => [
    chart("https://a.test", name),
    chart("oci://a.test", name),
  ]),
  chart("https://a.test", "web", "--devel"),
  { kind: "file", url: "http://a.test/x.yaml" },
])("%j is refused", (source) => {
  expect(() => parseSourceAddress(source)).toThrow(FetchError);
});

test.each<[RemoteSource, Record<string, string>, string]>([
  [chart("https://a.test/charts/"), { "https://a.test/": "http://m.test:1/a/" }, "http://m.test:1/a/charts"],
  [chart("https://a.test/charts"), { "a.test": "m.test", "a.test/charts": "n.test" }, "https://n.test/"],
  [chart("https://a.test/charts"), { "https://": "http://m.test/" }, "http://m.test/a.test/charts"],
  [chart("https://a.test"), { "a.test": "oci://m.test/a" }, "oci://m.test/a/web"],
  [chart("oci://a.test/charts/"), { "oci://a.test": "oci://m.test/a" }, "oci://m.test/a/charts/web"],
  [chart("oci://a.test/web", ""), { "a.test": "http://m.test" }, "http://m.test/web"],
  [git("git@a.test:org/x.git"), { "a.test/org/x": "https://m.test/x" }, "https://m.test/x.git"],
  [git("git@a.test:org/x.git"), { "git@a.test:": "https://m.test/" }, "https://m.test/org/x.git"],
  [git("https://a.test/../x"), { "a.test": "m.test/a" }, "https://m.test/a/x"],
  [git("https://a.test.b.test/x"), { "https://a.test": "https://m.test" }, "https://a.test.b.test/x"],
])("%j with the mirrors %j is fetched from %s", (source, mirrors, expected) => {
  expect(authorizeAddress({ allowedHosts: "all", mirrors }, parseSourceAddress(source)).url.href).toBe(expected);
});

test.each(["https://a.test.b.test", "https://sub.a.test", "https://b.test:2", "ssh://a.test@c.test/x"])(
  "%s needs its own consent",
  (url) => {
    expect(() =>
      authorizeAddress({ allowedHosts: ["a.test", "b.test:1"], mirrors: {} }, parseSourceAddress(git(url))),
    ).toThrow(HostNotAllowedError);
  },
);

test("a tool's error shows no password and no signed query", () => {
  expect(parseFetchToolError("Error: failed to fetch https://u:PLANTED@a.test/x?sig=PLANTED : 500", "").message).toBe(
    "failed to fetch https://a.test/x : 500",
  );
});

test.each([
  ["--fetch", { fetch: { allowedHosts: "all" }, inputs: ["x"] }],
  ["--fetch=a.test,b.test:1 --fetch", { fetch: { allowedHosts: ["a.test", "b.test:1"] } }],
  ["--fetch --fetch=false", { fetch: { allowedHosts: [] } }],
  ["--mirror a.test=m.test", { fetch: { allowedHosts: [], mirrors: { "a.test": "m.test" } } }],
  ["--request-timeout=1m30s", { requestTimeoutMs: 90_000 }],
  ["--request-timeout 7", { requestTimeoutMs: 7_000 }],
  ["--request-timeout 0", { requestTimeoutMs: 86_400_000 }],
])("the flags %s become options", (flags, options) => {
  expect(parseCommandLine(`check ${flags} x`.split(" "), commands)).toMatchObject({ options });
});

test.each(["--fetch=", "--fetch=,", "--fetch=https://a.test", "--mirror=a.test", "--request-timeout=soon"])(
  "%s is a usage error",
  (flag) => {
    expect(parseCommandLine(["check", "x", flag], commands)).toMatchObject({ kind: "usageError" });
  },
);

test("a version with a digest means the digest", () => {
  const digest = `sha256:${"0".repeat(64)}`;
  expect(parseSourceAddress(chart("oci://a.test", "web", `1.2.3@${digest}`)).version).toBe(digest);
});

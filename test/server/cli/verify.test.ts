/** What `--verify` makes of each kind of answer. `test/cluster/verify.test.ts` asks a real server. */
import { expect, test } from "vitest";
import type { Cluster, DryRunRequest } from "../../../server/io/cluster/ports.ts";
import { withRefusalOrigin } from "../../../server/io/cluster/refusalOrigin.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";

const configMap = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop}\n`;
const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;

function verify(dryRun: Cluster["dryRun"], flags = "", files: Record<string, string> = { "a.yaml": configMap("a") }) {
  const { cluster } = createFakeCluster();
  const get: Cluster["get"] = async (_target, { kind }) =>
    kind === "ConfigMap" ? { state: "absent", source } : { state: "denied", source, message: "forbidden" };
  return cli(`check -f . --server-side --verify --verbose ${flags}`.trim(), {
    cwd: folderWith(files).root,
    client: { ...cluster, get, dryRun },
  });
}

const refuse =
  (code: number, message: string): Cluster["dryRun"] =>
  async () => ({ state: "answered", outcome: withRefusalOrigin({ kind: "refused", code, message, causes: [] }) });
const accept = ({ object }: DryRunRequest) => ({ state: "answered", outcome: { kind: "accepted", object } }) as const;

test.each([
  [400, 'admission webhook "a" denied the request: no', 1],
  [404, 'admission webhook "a" denied the request: team "x" not found', 1],
  [422, "configmaps \"a\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no", 1],
  [403, 'configmaps "a" is forbidden: exceeded quota: few', 1],
  [400, 'admission webhook "a" does not support dry run', 0],
  [404, 'namespaces "shop" not found', 0],
  [403, 'pods "a" is forbidden: error looking up service account shop/a: serviceaccount "a" not found', 0],
  [403, 'roles "a" is forbidden: user "me" is attempting to grant RBAC permissions not currently held', 0],
  [500, 'Internal error occurred: failed calling webhook "a": connection refused', 3],
  [504, "Timeout: request did not complete within the allotted timeout", 3],
])("HTTP %i, %s: exit code %i", async (status, message, exitCode) => {
  const { code, stdout } = await verify(refuse(status, message));
  expect([code, stdout.includes("apply-fails"), stdout.includes("Not verified")]).toEqual([
    exitCode,
    exitCode === 1,
    exitCode !== 1,
  ]);
});

test.each(["plan", "text", "json", "markdown", "github", "gitlab", "sarif"])(
  "%s names an object without a dry run",
  async (format) => {
    const { stdout } = await verify(async () => ({ state: "denied", message: "no right" }), `-o ${format}`);
    expect(stdout).toContain("Not verified: no right");
  },
);

test.each(["plan", "text", "markdown", "github"])("a webhook's message stays text in %s", async (format) => {
  const message = 'admission webhook "a" denied the request: \u001b[2J\n::stop-commands::x\n# [a](b)';
  const { stdout } = await verify(refuse(400, message), `-o ${format}`);
  expect(stdout).toContain("[a](b)");
  expect(stdout).not.toContain("\u001b");
  expect(stdout).not.toMatch(/^(?:::stop|# )/m);
});

test("an accepted dry run ends the server's predicted refusal, but not kubectl's", async () => {
  const dryRun: Cluster["dryRun"] = async (_target, _key, request) => accept(request);
  expect(await verify(dryRun, "", { "a.yaml": `${configMap("a")}data: {"a b": c}\n` })).toMatchObject({ code: 0 });
  expect(await verify(dryRun, "-n other")).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("namespace-mismatch"),
  });
});

test("the dry runs of several files are in flight together", async () => {
  let release = (): void => undefined;
  const bothSent = new Promise<void>((resolve) => {
    release = resolve;
  });
  let count = 0;
  const dryRun: Cluster["dryRun"] = async (_target, _key, request) => {
    if (++count === 2) release();
    await bothSent;
    return accept(request);
  };
  expect(await verify(dryRun, "", { "a.yaml": configMap("a"), "b.yaml": configMap("b") })).toMatchObject({ code: 0 });
  expect(count).toBe(2);
});

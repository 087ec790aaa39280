/**
 * Namespaces that are missing, being deleted, or not that of `-n`: refused with the same message as by the server or
 * kubectl.
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandLine } from "../../server/cli/run.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { findingsFor, predictionOf } from "./ask.ts";
import { applyNow, kubectlApply, verdictOf } from "./play.ts";
import { deployment } from "./scenarios/deployments.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const going = { apiVersion: "v1", kind: "Namespace", metadata: { name: "going" } };
const configMap = (namespace: string, name = "a"): string =>
  `# field-manager: ci\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  namespace: ${namespace}\ndata: {a: b}\n`;
const workload = (namespace: string): string =>
  `# field-manager: ci\n${deployment("web", { image: "example.org/app:2" }).replace(/^ {2}name: web$/m, `  name: web\n  namespace: ${namespace}`)}`;

beforeAll(async () => {
  await cluster.create(going);
  await applyNow(cluster, configMap("going", "before"), "ci", false);
  await cluster.must({ method: "DELETE", path: "/api/v1/namespaces/going" });
});
// There is no controller that would empty the namespace, so its finalizer is removed to delete it.
afterAll(() =>
  cluster.must({
    method: "PUT",
    path: "/api/v1/namespaces/going/finalize",
    body: { ...going, spec: { finalizers: [] } },
  }),
);

test.each([
  ["missing", "namespace-missing", 404, configMap("nowhere")],
  ["missing", "namespace-missing", 404, workload("nowhere")],
  ["going", "namespace-terminating", 403, configMap("going")],
  ["going", "namespace-terminating", 403, workload("going")],
])("an apply into a namespace that is %s is refused with the predicted message", async (_, code, status, manifest) => {
  const verdict = await verdictOf(cluster, manifest, "ci");
  expect(verdict.status).toBe(status);
  expect(await predictionOf(cluster.kubeconfig, manifest)).toMatchObject({
    verdict: "refused",
    serverMessage: verdict.message,
  });
  expect((await findingsFor(cluster.kubeconfig, manifest, { force: "off" })).map((finding) => finding.code)).toEqual([
    code,
  ]);
});

test.each(["nowhere", "going"])("a dry run in namespace %s matches the prediction", async (namespace) =>
  expect(await runCheck(workload(namespace), "--verify")).toContain("As expected, the cluster would refuse it"),
);

test("an existing object in a terminating namespace can still be updated", async () => {
  const manifest = configMap("going", "before").replace("a: b", "a: c");
  expect((await verdictOf(cluster, manifest, "ci")).status).toBe(200);
  expect(await predictionOf(cluster.kubeconfig, manifest)).toMatchObject({ verdict: "changes" });
  expect(await findingsFor(cluster.kubeconfig, manifest, { force: "off" })).toEqual([]);
});

test("a Namespace in the same file is created first", async () => {
  const text = `apiVersion: v1\nkind: Namespace\nmetadata: {name: brought}\n---\n${configMap("brought")}`;
  expect(await findingsFor(cluster.kubeconfig, text, { force: "off" })).toEqual([]);
  expect((await kubectlApply(cluster, text, "ci")).code).toBe(0);
});

test("a mismatch of -n and the manifest's namespace is reported exactly when kubectl rejects it", async () => {
  const manifests: readonly (readonly [string, number])[] = [
    [configMap("default"), 1],
    [configMap("kube-system"), 0],
    ["apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n", 0],
    ["apiVersion: v1\nkind: Namespace\nmetadata: {name: other, namespace: default}\n", 0],
  ];
  for (const [manifest, refused] of manifests) {
    const args = ["apply", "--server-side", "--dry-run=server", "-n", "kube-system", "-f", "-"];
    const result = await cluster.kubectl(args, manifest);
    expect(result.code, result.stderr).toBe(refused);
    if (refused > 0)
      expect(result.stderr).toContain(
        'the namespace from the provided object "default" does not match the namespace "kube-system"',
      );
    expect(await mismatches(manifest)).toBe(refused);
  }
});

async function mismatches(manifest: string): Promise<number> {
  return (await runCheck(manifest, "-n", "kube-system", "--verbose")).match(/\[namespace-mismatch\]/g)?.length ?? 0;
}

async function runCheck(manifest: string, ...flags: readonly string[]): Promise<string> {
  let stdout = "";
  await runCommandLine(["check", "-f", "-", "--kubeconfig", cluster.kubeconfig, "--field-manager", "ci", ...flags], {
    cwd: cluster.folder,
    variables: {},
    isStdoutTerminal: false,
    stdout: (text) => {
      stdout += text;
    },
    stderr: () => undefined,
    stdin: async () => Buffer.from(manifest),
    now: Date.now,
    cluster: async () => createCluster(),
    version: () => "1.2.3",
  });
  return stdout;
}

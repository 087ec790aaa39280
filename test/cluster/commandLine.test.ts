/**
 * The command line with a real server: its output and its exit codes.
 *
 * @module-tag nightly
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { kubeconfigOf } from "../support/apiServer.ts";
import { kubectlApply, playHistory } from "./play.ts";
import { deployment } from "./scenarios/deployments.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const folder = mkdtempSync(join(tmpdir(), "field-ownership-cli-"));
const refused = deployment("checked", { spec: "replicas: 3", image: "example.org/app:2" });
const clean = deployment("checked", { image: "example.org/app:2" });

beforeAll(async () => {
  await playHistory(cluster, {
    history: [
      { by: "ci", apply: deployment("checked", { spec: "replicas: 2" }) },
      { by: "kube-controller-manager", subresource: "scale", merge: "spec: {replicas: 5}" },
    ],
    manifest: refused,
  });
  writeFileSync(join(folder, "refused.yaml"), refused);
  writeFileSync(join(folder, "clean.yaml"), clean);
  writeFileSync(join(folder, "new.yaml"), deployment("new", { image: "example.org/app:2" }));
  writeFileSync(
    join(folder, "invalid.yaml"),
    deployment("checked", { spec: "minReadySeconds: 900", image: "example.org/app:2" }),
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

function check(...args: string[]): Promise<{ code: number | null; stdout: string; stderr: string; seconds: number }> {
  const began = performance.now();
  const cli = join(import.meta.dirname, "..", "..", "dist", "cli.cjs");
  const child = spawn(process.execPath, [cli, "check", "--kubeconfig", cluster.kubeconfig, ...args], {
    cwd: folder,
    stdio: ["ignore", "pipe", "pipe"],
  });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (part: string) => {
    stdout += part;
  });
  child.stderr.setEncoding("utf8").on("data", (part: string) => {
    stderr += part;
  });
  return new Promise((resolve) =>
    child.once("close", (code) => resolve({ code, stdout, stderr, seconds: (performance.now() - began) / 1_000 })),
  );
}

/** The lines below "will answer". */
function answerIn(stdout: string): string {
  const [, indented = ""] = /will answer:\n((?: {4}.*\n)+)/.exec(stdout) ?? [];
  return indented.trimEnd().replace(/^ {4}/gm, "");
}

test("a conflict prints its row and exits 1, and kubectl fails too", async () => {
  const result = await check("-f", "refused.yaml", "--context", "reader", "--verbose");
  expect(result).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/✗ replicas .*assumed to be applied server-side as ci /s),
  });
  expect(result.stdout).toContain("kube-controller-manager");
  const kubectl = await kubectlApply(cluster, refused, "ci");
  expect(kubectl.code).toBe(1);
  expect(kubectl.stderr).toContain(`error: ${answerIn(result.stdout)}\nPlease review the fields above`);
});

test("a silent proxy does not keep the process alive after the request timeout", async () => {
  const proxy = createServer(() => undefined).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  const { port } = proxy.address() as AddressInfo;
  const away = { server: "https://10.1.2.3:6443", "proxy-url": `socks5://127.0.0.1:${port}` };
  writeFileSync(join(folder, "away"), JSON.stringify(kubeconfigOf(away, {})));
  const { code, seconds } = await check("-f", "clean.yaml", "--kubeconfig", "away", "--request-timeout", "2s");
  proxy.close();
  expect(code).toBe(3);
  expect(seconds).toBeLessThan(20);
}, 60_000);

test("the JSON report has each object's verdict, and the conflict message that kubectl prints", async () => {
  const { code, stdout } = await check(
    "-f",
    "refused.yaml",
    "-f",
    "clean.yaml",
    "--context",
    "reader",
    "--field-manager",
    "ci",
    "-o",
    "json",
  );
  expect(code).toBe(1);
  const report = JSON.parse(stdout);
  expect(report.findings).toMatchObject([
    {
      code: "apply-conflict",
      severity: "error",
      file: "refused.yaml",
      path: ".spec.replicas",
      object: { apiVersion: "apps/v1", kind: "Deployment", name: "checked" },
      managers: [
        { manager: "kube-controller-manager", operation: "Update", apiVersion: "apps/v1", subresource: "scale" },
      ],
      certainty: { kind: "certain" },
    },
    { code: "same-object-twice", severity: "warning", file: "clean.yaml", path: ".metadata.name" },
  ]);
  expect(report.objects).toMatchObject([
    {
      file: "refused.yaml",
      as: { manager: "ci", with: "server-side", force: false, inferred: false },
      live: "live",
      verdict: "conflict",
      message: expect.any(String),
    },
    { file: "clean.yaml", live: "live", verdict: "changes", message: null },
  ]);
  const kubectl = await kubectlApply(cluster, refused, "ci");
  expect(kubectl.stderr).toContain(`error: ${report.objects[0].message}\nPlease review the fields above`);
  expect(report.summary).toMatchObject({ files: 2, objects: 2, compared: 2, errors: 1 });
});

test.each([
  { title: "clean", args: ["-f", "clean.yaml", "--context", "reader"], code: 0, says: /will succeed|Nothing changes/ },
  {
    title: "the same with force",
    args: ["-f", "refused.yaml", "--field-manager", "ci", "--force-conflicts"],
    code: 0,
    says: /^The apply .* will overwrite/m,
  },
  { title: "no such file", args: ["-f", "nothing.yaml"], code: 2, says: /nothing\.yaml/ },
  { title: "a closed port", args: ["-f", "clean.yaml", "--context", "closed"], code: 3, says: /127\.0\.0\.1:1/ },
  { title: "no rights", args: ["-f", "clean.yaml", "--context", "nobody"], code: 3, says: /User "nobody" cannot get/ },
  { title: "an unknown token", args: ["-f", "clean.yaml", "--context", "signedOut"], code: 3, says: /Unauthorized/ },
])("exit code $code: $title", async ({ args, code, says }) => {
  const result = await check(...args);
  expect(result.stdout + result.stderr).toMatch(says);
  expect(result.code).toBe(code);
});

test.each([
  {
    title: "as predicted",
    args: ["-f", "clean.yaml"],
    code: 0,
    says: /^i Deployment checked: As expected, the cluster would accept it/m,
  },
  {
    title: "a rejection that matches the prediction",
    args: ["-f", "refused.yaml"],
    code: 1,
    says: /^✗ Deployment checked: As expected, the cluster would refuse it: Apply failed with 1 conflict/m,
  },
  {
    title: "a new object with server defaults",
    args: ["-f", "new.yaml", "--verbose"],
    code: 0,
    says: /^i Deployment new: As expected, the cluster would accept it and fill in \d+ fields\n(?: {4}.+\n)* {4}\.spec\.replicas: 1 by default/m,
  },
  {
    title: "an unpredicted validation failure",
    args: ["-f", "invalid.yaml"],
    code: 1,
    says: /^✗ Deployment checked: Not as expected: the cluster would refuse it: Deployment.apps "checked" is invalid: /m,
  },
  {
    title: "the verdict follows a refusal",
    args: ["-f", "invalid.yaml"],
    code: 1,
    says: /^The apply .* will fail/m,
  },
  {
    title: "--strict needs the dry run",
    args: ["-f", "clean.yaml", "--context", "reader", "--strict"],
    code: 1,
    says: /^\? Deployment \w+: Not verified/m,
  },
  {
    title: "no dry run without patch permission",
    args: ["-f", "clean.yaml", "--context", "reader"],
    code: 0,
    says: /Not verified: A dry run needs the right to patch deployments "checked" in namespace default: nothing was sent/,
  },
])("--verify: $title", async ({ args, code, says }) => {
  const result = await check("--verify", "--field-manager", "ci", ...args);
  expect(result).toMatchObject({ code, stdout: expect.stringMatching(says) });
  expect(result.stderr).toMatch(
    /^dry run: sending Deployment \w+ \(namespace default, from context \w+\) to context \w+ \(https:.*\), as ci$/m,
  );
});

test("--verify of a client-side apply is sent too", async () => {
  const result = await check("--verify", "--apply-with", "client-side", "-f", "new.yaml");
  expect(result).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("As expected, the cluster would accept it"),
  });
});

test("an apply without findings is accepted", async () => {
  expect(await kubectlApply(cluster, clean, "ci")).toMatchObject({ code: 0 });
});

test("--verify expects defaults inside atomic lists, a CRD's status and a dropped namespace", async () => {
  const manifests = `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: defaulted}
spec: {podSelector: {}, ingress: [{ports: [{port: 80}]}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: verified, namespace: default}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: dryruns.verified.example.org}
spec:
  group: verified.example.org
  scope: Namespaced
  names: {kind: DryRun, plural: dryruns}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`;
  writeFileSync(join(folder, "defaulted.yaml"), manifests);
  const { stdout } = await check(
    "-f",
    "defaulted.yaml",
    "--verify",
    "--field-manager",
    "ci",
    "--apply-with",
    "server-side",
  );
  expect(stdout.match(/: (?:Not as|As) expected/g)).toEqual(Array(3).fill(": As expected"));
});

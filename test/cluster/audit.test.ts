/** `audit` of what kubectl really writes, as a user with the documented role. */

import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { isBuiltInKind } from "../../shared/schema/bundled.ts";
import { eventually } from "../support/eventually.ts";
import { printOpenDefinition } from "../support/resolve.ts";
import { type ProgramResult, runProgram } from "./runProgram.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const root = path.resolve(import.meta.dirname, "../..");
const namespace = "audited";

function printSettings(mode: string): string {
  return JSON.stringify({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "settings" },
    data: { mode, level: "info", zone: "a" },
  });
}

async function kubectl(line: string, input?: string): Promise<void> {
  const { code, stderr } = await cluster.kubectl([...line.split(" "), "-n", namespace], input);
  expect(code, stderr).toBe(0);
}

function audit(line: string): Promise<ProgramResult> {
  const flags = ["--kubeconfig", cluster.kubeconfig, "--as", "auditor", "-n", namespace, "-o", "json"];
  return runProgram(process.execPath, [path.join(root, "dist/cli.cjs"), "audit", ...line.split(" "), ...flags]);
}

test("the documented role finds an edit by hand and two deployers, and lacks only Secrets of the built-in kinds", async () => {
  const documentedRole = /^```yaml\n(.*?)^```/ms.exec(readFileSync(path.join(root, "docs/audit.md"), "utf8"))?.[1];
  await kubectl(`create namespace ${namespace}`);
  await kubectl("apply -f -", documentedRole);
  await kubectl("create clusterrolebinding auditor --clusterrole=field-ownership-audit --user=auditor");
  await kubectl("apply --server-side --field-manager=helm -f -", printSettings("planted-first"));
  await kubectl("apply -f -", printSettings("planted-second"));
  await kubectl('patch configmap settings -p {"data":{"level":"planted-edit"}}');
  // The authorizer learns of a new binding a moment after it was stored.
  await eventually(() => kubectl("auth can-i list configmaps --as=auditor"), 200);

  const { code, stdout } = await audit("--since 1h --fail-on any");
  const report = JSON.parse(stdout);
  const object = { kind: "ConfigMap", namespace, name: "settings" };
  expect(code).toBe(1);
  expect(stdout).not.toContain("planted");
  expect(report.editedByHand).toMatchObject([{ object, manager: "kubectl-patch", fields: [".data.level"] }]);
  expect(report.twoDeployers).toMatchObject([{ object }]);
  expect(report.listed).toEqual(
    expect.arrayContaining(["configmaps", "deployments.apps", "roles.rbac.authorization.k8s.io"]),
  );
  // Other tests add custom resources to the server.
  expect(report.notChecked.filter(isBuiltInGap)).toMatchObject([{ kind: "Secret", cause: "not-permitted" }]);
  expect((await audit("configmaps -l app=none --fail-on any")).code).toBe(0);
});

function isBuiltInGap({ apiVersion, kind = "" }: { readonly apiVersion: string; readonly kind?: string }): boolean {
  return isBuiltInKind({ apiVersion, kind });
}

test("a scale to zero is listed, unless an autoscaler may have made it", async () => {
  await kubectl("create namespace scaled");
  const run = async (line: string, input?: string) =>
    (await cluster.kubectl([...line.split(" "), "-n", "scaled"], input)).stdout;
  for (const name of ["stopped", "default", "idle"]) {
    const manifest = JSON.parse(await run(`create deployment ${name} --image=web --dry-run=client -o json`));
    const spec = { ...manifest.spec, replicas: undefined };
    await run("apply --server-side --field-manager=ci -f -", JSON.stringify({ ...manifest, spec }));
  }
  await run("scale deployment stopped idle --replicas=0");
  await run('patch deployment default --field-manager=ci -p {"spec":{"minReadySeconds":1}}');
  await run("apply -f -", printOpenDefinition("http.keda.sh", "HTTPScaledObject"));
  await run("wait --for=condition=Established crd/httpscaledobjects.http.keda.sh");
  const scaler = { apiVersion: "http.keda.sh/v1", kind: "HTTPScaledObject", metadata: { name: "idle" } };
  await run("apply -f -", JSON.stringify({ ...scaler, spec: { scaleTargetRef: { name: "idle" } } }));
  const flags = ["--kubeconfig", cluster.kubeconfig, "-n", "scaled", "-o", "json", "--fail-on", "edited-by-hand"];
  const { code, stdout } = await runProgram(process.execPath, [
    path.join(root, "dist/cli.cjs"),
    "audit",
    "deployments",
    ...flags,
  ]);
  expect(code).toBe(1);
  expect(JSON.parse(stdout).editedByHand).toMatchObject([{ object: { name: "stopped" }, scaledToZero: true }]);
});

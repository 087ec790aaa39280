/**
 * Without Git and without an annotation, a workload's revisions show what the last apply left.
 *
 * @module-tag nightly
 */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { type Controller, findKubernetes } from "../controllers/processes.ts";
import { cli } from "../support/cli.ts";
import { eventually } from "../support/eventually.ts";
import { folderWith } from "../support/folder.ts";
import { patientLimits } from "../support/patientLimits.ts";
import type { WorkloadKind } from "./rollouts/histories.ts";
import { getWorkloadPath } from "./rollouts/play.ts";
import { startServer, type TestServer } from "./server.ts";
import { startWorkloadControllers } from "./workloadControllers.ts";

let cluster: TestServer;
let controllers: Controller;

const printWorkload = (kind: WorkloadKind, name: string, variables: readonly string[]): string => `apiVersion: apps/v1
kind: ${kind}
metadata: {name: ${name}, namespace: default}
spec:${kind === "DaemonSet" ? "" : "\n  replicas: 0"}
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers:
      - name: app
        image: app:1
        env: [${variables.map((variable) => `{name: ${variable}, value: one}`).join(", ")}]
`;

/** Runs kubectl in a second of its own, since revisions are dated in seconds, and waits for the controller. */
async function rollOut(kind: WorkloadKind, name: string, args: readonly string[], input?: string): Promise<void> {
  await sleep(1_000 - (Date.now() % 1_000));
  expect(await cluster.kubectl([...args, "-n", "default"], input)).toMatchObject({ code: 0 });
  await eventually(async () => {
    const { text } = await cluster.request({ path: getWorkloadPath({ kind, name, namespace: "default" }) });
    const { metadata, status } = JSON.parse(text);
    expect(status.observedGeneration).toBe(metadata.generation);
  }, 20);
}

function apply(kind: WorkloadKind, name: string, variables: readonly string[]): Promise<void> {
  return rollOut(kind, name, ["apply", "--server-side", "-f", "-"], printWorkload(kind, name, variables));
}

async function check(text: string, context = "reader") {
  const line = `check -f web.yaml --server-side --kubeconfig ${cluster.kubeconfig} --context ${context} -o json`;
  const client = createCluster({ limits: patientLimits });
  const { code, stdout } = await cli(line, { cwd: folderWith({ "web.yaml": text }).root, client });
  const { findings, units } = JSON.parse(stdout);
  return { code, findings, notes: units[0].notes ?? [] };
}

beforeAll(async () => {
  cluster = await startServer(findKubernetes());
  controllers = startWorkloadControllers(cluster, "deployment,replicaset,statefulset,daemonset");
});

afterAll(async () => {
  await controllers.stop();
  await cluster.stop();
});

describe.each(["Deployment", "StatefulSet", "DaemonSet"] as const)("a %s", (kind) => {
  // A revision is dated by its creation, so the controller must be running before the first apply that counts.
  beforeAll(() => apply(kind, "first", ["MODE"]));

  test("warns that the apply restores a removed variable, if the role may list revisions", async () => {
    await apply(kind, "removed", ["MODE", "CHECKOUT"]);
    await rollOut(kind, "removed", ["set", "env", `${kind}/removed`, "CHECKOUT-"]);
    const text = printWorkload(kind, "removed", ["MODE", "CHECKOUT"]);
    expect(await check(text)).toMatchObject({
      findings: [{ code: "takes-over", severity: "warning", path: expect.stringContaining("CHECKOUT") }],
      notes: [],
    });
    expect(await check(text, "getter")).toEqual({
      code: 0,
      findings: [],
      notes: [expect.stringContaining("the last applied version is not known")],
    });
  });

  test("takes a variable that no revision had for the user's own", async () => {
    await apply(kind, "added", ["MODE"]);
    expect(await check(printWorkload(kind, "added", ["MODE", "CHECKOUT"]))).toEqual({
      code: 0,
      findings: [],
      notes: [],
    });
  });
});

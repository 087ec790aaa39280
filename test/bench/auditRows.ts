/** `audit` of 20,000 objects, against kubectl printing the same kinds with their managedFields. */
import { parse } from "yaml";
import { createSemaphore } from "../../server/io/async/public.ts";
import type { ClusterObject } from "../cluster/connect.ts";
import type { TestServer } from "../cluster/server.ts";
import type { Row } from "./figures.ts";
import { deploymentText } from "./inputs.ts";
import { type Bench, cli, memoryRow, ratioRow } from "./plans.ts";

const applicationCount = 4_000;
const namespaceCount = 20;
const editInterval = 20;
const types = "deployments,services,configmaps,secrets";
const selector = "bench=audit";

export async function auditRows({ server, time }: Bench): Promise<readonly Row[]> {
  for (let index = 0; index < namespaceCount; index++)
    await server.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: `team${index}` } });
  const slots = createSemaphore(4);
  await Promise.all(
    Array.from({ length: applicationCount }, (_, index) => slots.run(() => deployApplication(server, index))),
  );
  // The audit runs first, so that kubectl gets whatever the server has cached by then.
  const audit = await time(
    ".",
    [...cli, "audit", types, "-A", "-l", selector],
    /^20000 objects .*: 200 edits by hand$/m,
  );
  const kubectl = await time(
    ".",
    ["kubectl", "get", types, "-A", "-l", selector, "-o", "json", "--show-managed-fields"],
    /web3999/,
  );
  return [
    ratioRow("audit of 20,000 objects / kubectl get", audit.ms, kubectl.ms, 0.5),
    memoryRow(audit, 250),
    { ...ratioRow("the same in CPU time", audit.cpuMs, kubectl.cpuMs, 0.5), target: "", ok: undefined },
    { name: "kubectl's peak memory", figures: { baseline: kubectl.megabytes }, target: "", ok: undefined },
  ];
}

/**
 * Every other application is deployed as by a client-side apply, whose annotation puts the whole object into the
 * metadata.
 */
async function deployApplication(server: TestServer, index: number): Promise<void> {
  const objects = createApplication(`web${index}`, `team${index % namespaceCount}`);
  for (const object of objects) {
    if (index % 2 === 0) await server.create(object, "helm");
    else await server.create(withLastApplied(object), "kubectl-client-side-apply");
  }
  if (index % editInterval !== 0) return;
  const path = await server.pathOf(objects[0]);
  const contentType = "application/merge-patch+json";
  await server.must({ method: "PATCH", path, contentType, manager: "kubectl-edit", body: { spec: { replicas: 3 } } });
}

function createApplication(name: string, namespace: string): readonly [ClusterObject, ...ClusterObject[]] {
  const metadata = { name, namespace, labels: { bench: "audit", app: name } };
  const data = { mode: "fast", level: "info", endpoint: `https://${name}.example.org` };
  return [
    { ...parse(deploymentText(name, "main:1")), metadata },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { clusterIP: "None", selector: { app: name }, ports: [{ port: 80 }] },
    },
    { apiVersion: "v1", kind: "ConfigMap", metadata, data },
    { apiVersion: "v1", kind: "ConfigMap", metadata: { ...metadata, name: `${name}-flags` }, data },
    { apiVersion: "v1", kind: "Secret", metadata, stringData: data },
  ];
}

function withLastApplied(object: ClusterObject): ClusterObject {
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(object) };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/**
 * Starts an API server with a mutating and a denying webhook, in a network namespace that has only loopback. The test
 * stays outside, reaches the server through a relay, and gives each Kubernetes namespace its own functions:
 *
 *     const server = await startAdmissionServer();
 *     await server.admit("shop", { deny: ({ kind }) => (kind === "Job" ? "no Jobs" : undefined) });
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { dirname, join } from "node:path";
import { json } from "node:stream/consumers";
import { vi } from "vitest";
import { toUnshareArguments } from "../../controllers/processes.ts";
import { type ClusterClient, type ClusterObject, connect } from "../connect.ts";
import { buildKubernetes } from "../server.ts";
import { kubeconfigText } from "../users.ts";
import type { IsolatedAddress } from "./isolatedServer.ts";
import { createRelay, listenOnLoopback } from "./relay.ts";

interface AdmissionRequest {
  readonly uid: string;
  readonly namespace: string;
  readonly operation: "CREATE" | "UPDATE";
  readonly dryRun: boolean;
  readonly object: ClusterObject;
}

interface Webhooks {
  /** Changes the object in place. */
  mutate?(object: ClusterObject, request: AdmissionRequest): unknown;
  /** Returns the reason to deny the request, if any. A promise that never settles makes the webhook time out. */
  deny?(object: ClusterObject, request: AdmissionRequest): string | undefined | Promise<string | undefined>;
}

export interface AdmissionServer extends ClusterClient {
  /** Creates the namespace if it is new, and sets the webhooks for its objects. */
  admit(namespace: string, webhooks: Webhooks): Promise<void>;
  stop(): Promise<void>;
}

const labels = { webhooks: "on" };

export async function startAdmissionServer(): Promise<AdmissionServer> {
  const programs = process.env.TEST_KUBERNETES_BIN ?? buildKubernetes();
  const command = [process.execPath, join(import.meta.dirname, "isolatedServer.ts"), programs];
  const child = spawn("unshare", toUnshareArguments(command), { stdio: ["ignore", "inherit", "inherit", "ipc"] });
  const exited = once(child, "exit");
  const [address] = (await Promise.race([
    once(child, "message"),
    exited.then(() => Promise.reject(new Error("The API server did not start. It needs Linux with unshare and ip"))),
  ])) as [IsolatedAddress];

  const webhooksByNamespace = new Map<string, Webhooks>();
  // The API server's own certificate is valid for 127.0.0.1, so the webhooks use it too.
  const cert = readFileSync(address.authority);
  const key = readFileSync(join(dirname(address.authority), "apiserver.key"));
  const webhookServer = createServer({ cert, key }, async (incoming, outgoing) => {
    const { request, ...review } = (await json(incoming)) as { request: AdmissionRequest };
    const respond = incoming.url?.startsWith("/mutate") ? runMutator : runDenier;
    const response = await respond(webhooksByNamespace.get(request.namespace) ?? {}, request);
    outgoing.setHeader("Content-Type", "application/json");
    outgoing.end(JSON.stringify({ ...review, response: { uid: request.uid, ...response } }));
  }).listen(address.webhookSocket);
  const relay = createRelay({ path: address.apiSocket });
  const client = connect({ ...address, url: await listenOnLoopback(relay) });
  writeFileSync(address.kubeconfig, kubeconfigText(client));

  const server: AdmissionServer = {
    ...client,
    async admit(name, webhooks) {
      const isNew = !webhooksByNamespace.has(name);
      webhooksByNamespace.set(name, webhooks);
      if (isNew) await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name, labels } });
    },
    async stop() {
      relay.close();
      webhookServer.close();
      child.disconnect();
      await exited;
    },
  };
  await client.create(buildConfiguration("Mutating", "mutate", address));
  await client.create(buildConfiguration("Validating", "deny", address));
  await waitForWebhooks(server);
  return server;
}

async function runMutator({ mutate }: Webhooks, request: AdmissionRequest): Promise<object> {
  if (mutate === undefined) return { allowed: true };
  const object = structuredClone(request.object);
  await mutate(object, request);
  const patch = Object.keys({ ...request.object, ...object }).map((name) =>
    name in object ? { op: "add", path: `/${name}`, value: object[name] } : { op: "remove", path: `/${name}` },
  );
  return { allowed: true, patchType: "JSONPatch", patch: Buffer.from(JSON.stringify(patch)).toString("base64") };
}

async function runDenier({ deny }: Webhooks, request: AdmissionRequest): Promise<object> {
  const message = await deny?.(request.object, request);
  return message === undefined ? { allowed: true } : { allowed: false, status: { message } };
}

function buildConfiguration(type: string, name: string, { webhookUrl, authority }: IsolatedAddress): object {
  const everything = { apiGroups: ["*"], apiVersions: ["*"], resources: ["*"] };
  return {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: `${type}WebhookConfiguration`,
    metadata: { name },
    webhooks: [
      {
        name: `${name}.example.com`,
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
        timeoutSeconds: 8,
        clientConfig: { url: `${webhookUrl}/${name}`, caBundle: readFileSync(authority, "base64") },
        namespaceSelector: { matchLabels: labels },
        rules: [{ ...everything, operations: ["CREATE", "UPDATE"], scope: "Namespaced" }],
      },
    ],
  };
}

/** The server loads a configuration some time after it has stored it, and only a call shows that it has. */
async function waitForWebhooks(server: AdmissionServer): Promise<void> {
  await server.admit("webhook-probe", {
    mutate: (object) => Object.assign(object, { data: { mutated: "yes" } }),
    deny: ({ data }) => (data === undefined ? undefined : "both were called"),
  });
  const path = "/api/v1/namespaces/webhook-probe/configmaps";
  const probe = { method: "POST", path, query: { dryRun: "All" }, body: { metadata: { name: "probe" } } };
  await vi.waitUntil(async () => (await server.request(probe)).text.includes("both were called"), 120_000);
}

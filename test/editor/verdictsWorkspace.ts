/** The cluster of the `verdicts` suite: one chart in two namespaces, behind a relay that can go silent. */
import { once } from "node:events";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import path from "node:path";
import { buildDeployers, programsIn } from "../cluster/repositories/programs.ts";
import type { TestServer } from "../cluster/server.ts";
import { createReplicatedChart } from "../support/replicatedChart.ts";
import { commitAll } from "./git.ts";
import { writeAll } from "./viewsWorkspace.ts";

const namespaces = ["prod", "staging"];

/** Returns a folder with `helm`, for the editor's PATH. */
export async function prepareVerdicts(workspace: string, aside: string, server: TestServer): Promise<string> {
  const deployers = buildDeployers();
  const { must } = programsIn(workspace, server, deployers);
  const releases = namespaces.map((name) => `- {path: 'shop/**', release: shop, namespace: ${name}}\n`);
  writeAll(workspace, {
    ...createReplicatedChart("shop"),
    "shop/templates/claim.yaml":
      "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\nspec:\n  accessModes: [ReadWriteOnce]\n  resources: {requests: {storage: 1Gi}}\n",
    ".field-ownership.yaml": `paths:\n${releases.join("")}`,
  });
  commitAll(workspace);
  for (const name of namespaces) await must("helm4", ["install", "shop", "shop", "-n", name, "--create-namespace"]);
  symlinkSync(path.join(deployers, "helm4"), path.join(aside, "helm"));
  return aside;
}

export interface Relay {
  readonly kubeconfig: string;
  /** Holds back all bytes and closes nothing, as a dropped VPN does. */
  setFrozen(isFrozen: boolean): void;
  close(): void;
}

export async function startRelay(kubeconfig: string, aside: string): Promise<Relay> {
  const text = readFileSync(kubeconfig, "utf8");
  const [address = "", port] = /127\.0\.0\.1:(\d+)/.exec(text) ?? [];
  const sockets = new Set<Socket>();
  let isFrozen = false;
  function forward(from: Socket, to: Socket): void {
    sockets.add(from);
    from.on("data", (chunk) => to.write(chunk));
    from.on("error", () => to.destroy());
    from.on("close", () => sockets.delete(from) && to.end());
    if (isFrozen) from.pause();
  }
  const relay = createServer((client) => {
    const server = connect(Number(port), "127.0.0.1");
    forward(client, server);
    forward(server, client);
  }).listen(0, "127.0.0.1");
  await once(relay, "listening");
  const file = path.join(aside, "relayed-kubeconfig");
  writeFileSync(file, text.replaceAll(address, `127.0.0.1:${(relay.address() as AddressInfo).port}`));
  return {
    kubeconfig: file,
    setFrozen(isNowFrozen) {
      isFrozen = isNowFrozen;
      for (const socket of sockets) socket[isFrozen ? "pause" : "resume"]();
    },
    close() {
      relay.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** The program that `startAdmissionServer` runs in the network namespace. It ends when its parent lets go of it. */
import { once } from "node:events";
import { join } from "node:path";
import { startServer } from "../server.ts";
import { createRelay, listenOnLoopback } from "./relay.ts";

export interface IsolatedAddress {
  readonly folder: string;
  readonly kubeconfig: string;
  readonly kubectlPath: string;
  readonly authority: string;
  readonly apiSocket: string;
  readonly webhookSocket: string;
  /** Where the API server finds the webhooks. */
  readonly webhookUrl: string;
}

process.once("disconnect", () => process.exit());
const { folder, url, kubeconfig, kubectlPath, authority } = await startServer(process.argv[2]);
const apiSocket = join(folder, "api");
const webhookSocket = join(folder, "hook");
await once(createRelay({ host: "127.0.0.1", port: Number(new URL(url).port) }).listen(apiSocket), "listening");
const webhookUrl = await listenOnLoopback(createRelay({ path: webhookSocket }));
const address: IsolatedAddress = { folder, kubeconfig, kubectlPath, authority, apiSocket, webhookSocket, webhookUrl };
process.send?.(address);

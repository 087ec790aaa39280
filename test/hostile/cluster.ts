/** A malicious cluster with its entry for the user's kubeconfig. It ends with the suite. */
import { afterAll } from "vitest";
import { type Answer, type ApiServer, kubeconfigOf, startApiServer } from "../support/apiServer.ts";

export interface AttackedCluster extends ApiServer {
  /** HOST:PORT */
  readonly address: string;
  /** Text of a kubeconfig with the cluster as context `test`. */
  readonly config: string;
}

const running: ApiServer[] = [];
afterAll(async () => {
  for (const server of running.splice(0)) await server.close();
});

/** `answers`, by path, are given one after the other; the last one is repeated. */
export async function startCluster(
  answers: Readonly<Record<string, readonly Answer[]>> = {},
): Promise<AttackedCluster> {
  const server = await startApiServer();
  running.push(server);
  for (const [path, told] of Object.entries(answers)) server.answer(path, ...told);
  return {
    ...server,
    address: new URL(server.url).host,
    config: JSON.stringify(kubeconfigOf({ server: server.url }, {})),
  };
}

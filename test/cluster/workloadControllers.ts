/** Runs Kubernetes' own controllers against a test server, for the tests that need real revisions. */
import path from "node:path";
import { type Controller, findKubernetes, startController } from "../controllers/processes.ts";
import type { TestServer } from "./server.ts";

/** `names` is the value of kube-controller-manager's `--controllers`. */
export function startWorkloadControllers(
  cluster: TestServer,
  names: string,
  moreFlags: readonly string[] = [],
): Controller {
  const flags = [
    `--kubeconfig=${cluster.kubeconfig}`,
    `--controllers=${names}`,
    "--leader-elect=false",
    "--secure-port=0",
  ];
  return startController(path.join(findKubernetes(), "kube-controller-manager"), [...flags, ...moreFlags], cluster);
}

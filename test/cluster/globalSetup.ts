import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { TestProject } from "vitest/node";
import { buildDeployers, buildFluxBuild } from "./repositories/programs.ts";
import { startServer } from "./server.ts";

/** Builds the bundles and the deployers, starts one server for all suites, and tells the tests where they are. */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  execFileSync(process.execPath, [join(import.meta.dirname, "..", "..", "esbuild.mjs")], { stdio: "inherit" });
  project.provide("deployers", buildDeployers());
  buildFluxBuild();
  // A folder with kube-apiserver, etcd and kubectl of another version.
  const { stop, folder, url, kubeconfig, kubectlPath, authority } = await startServer(process.env.TEST_KUBERNETES_BIN);
  project.provide("clusterAddress", { folder, url, kubeconfig, kubectlPath, authority });
  return stop;
}

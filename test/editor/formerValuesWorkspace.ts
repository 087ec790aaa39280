/** The cluster of the `formerValues` suite: a manifest, an overlay and a release, rolled out by the real controller. */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { buildDeployers, programsIn } from "../cluster/repositories/programs.ts";
import type { TestServer } from "../cluster/server.ts";
import { findKubernetes, startController } from "../controllers/processes.ts";
import { createReplicatedChart, printDeployment } from "../support/replicatedChart.ts";
import { writeAll } from "./viewsWorkspace.ts";

/** Returns a folder with `helm`, for the editor's PATH. `onStart` is given what ends the controller. */
export async function prepareFormerValues(
  workspace: string,
  aside: string,
  server: TestServer,
  onStart: (stop: () => unknown) => void,
): Promise<string> {
  const deployers = buildDeployers();
  const { must } = programsIn(workspace, server, deployers);
  const flags = ["--controllers=deployment", "--secure-port=0", "--leader-elect=false"];
  const program = path.join(findKubernetes(), "kube-controller-manager");
  onStart(startController(program, [...flags, `--kubeconfig=${server.kubeconfig}`], server).stop);
  for (const [index, tag] of ["1.27", "1.28"].entries()) {
    writeAll(workspace, {
      ...createReplicatedChart("shop"),
      "shop/prod.yaml": `replicas: 3\ntag: "${tag}"\n`,
      "web.yaml": printDeployment("web", "2", tag),
      "base/api.yaml": printDeployment("api"),
      "base/kustomization.yaml": "resources: [api.yaml]\n",
      "prod/kustomization.yaml": `resources: [../base]\nimages:\n  - name: example.org/app\n    newTag: "${tag}"\n`,
      ".field-ownership.yaml":
        "paths:\n- {path: 'shop/**', release: shop, namespace: default, values: shop/prod.yaml}\n",
    });
    await must("helm4", ["upgrade", "--install", "shop", "shop", "-f", "shop/prod.yaml"]);
    await must("kubectl", ["apply", "--server-side", "-f", "web.yaml"]);
    await must("kubectl", ["apply", "--server-side", "-k", "prod"]);
    const hasRevision = `--for=jsonpath={.metadata.annotations.deployment\\.kubernetes\\.io/revision}=${index + 1}`;
    await must("kubectl", ["wait", "deployment", "--all", hasRevision, "--timeout=120s"]);
  }
  symlinkSync(path.join(deployers, "helm4"), path.join(aside, "helm"));
  return aside;
}

/**
 * The workspace of the `lightBulb` suite: a plain file, an overlay and a chart, deployed with the real tools. An
 * autoscaler, a hotfix and an operator have changed each of them since.
 */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { buildDeployers, programsIn } from "../cluster/repositories/programs.ts";
import type { TestServer } from "../cluster/server.ts";
import { autoscalerPatch, sharedFieldFiles, spotSchedulerPatch } from "../support/sharedFields.ts";
import { commitAll, pretendPushed } from "./git.ts";
import { writeAll } from "./viewsWorkspace.ts";

const values = `image: registry.example.com/web:1.0.0
replicaCount: 3
tolerations:
  - key: dedicated
    operator: Equal
    value: storefront
`;

/** Returns a folder with `helm`, for the editor's PATH. */
export async function prepareLightBulb(workspace: string, aside: string, server: TestServer): Promise<string> {
  const deployers = buildDeployers();
  const { must } = programsIn(workspace, server, deployers);
  const kubectl = (command: string, ...more: readonly string[]): Promise<unknown> =>
    must("kubectl", [...command.split(" "), ...more]);
  writeAll(workspace, {
    ...sharedFieldFiles,
    ".field-ownership.yaml": "paths:\n- {path: web/**, release: web, namespace: shop, values: web/values-prod.yaml}\n",
    "web/values-prod.yaml": values,
  });
  commitAll(workspace);
  pretendPushed(workspace, "https://git.example.com/acme/platform.git");

  for (const name of ["shop", "stage"]) await kubectl("create namespace", name);
  for (const input of ["-f plain", "-k pay/prod", "-k pay/stage"]) await kubectl(`apply --server-side ${input}`);
  await must("helm4", ["install", "web", "web", "-n", "shop", "-f", "web/values-prod.yaml"]);
  for (const name of ["cart", "pay", "web"]) {
    for (const patch of [autoscalerPatch, spotSchedulerPatch])
      await kubectl(`patch deployment ${name} -n shop`, ...patch);
    await kubectl(`set image deployment/${name} -n shop app=registry.example.com/${name}:1.0.1`);
  }
  symlinkSync(path.join(deployers, "helm4"), path.join(aside, "helm"));
  return aside;
}

/** The workspace of the `setup` suite: files that the real tools have deployed, and that nothing configures. */
import { rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import { buildDeployers, programsIn } from "../cluster/repositories/programs.ts";
import type { TestServer } from "../cluster/server.ts";
import { createReplicatedChart, printDeployment } from "../support/replicatedChart.ts";
import { commitAll } from "./git.ts";
import { writeAll } from "./viewsWorkspace.ts";

const installCache = "upgrade --install cache cache-1.0.0.tgz -f cache-values.yaml";

/** Returns a folder with `helm`, for the editor's PATH. */
export async function prepareSetup(workspace: string, aside: string, server: TestServer): Promise<string> {
  const deployers = buildDeployers();
  const { must } = programsIn(workspace, server, deployers);
  writeAll(workspace, {
    ...createReplicatedChart("shop"),
    ...createReplicatedChart("wiki"),
    ...createReplicatedChart("cache"),
    "shop/values-prod.yaml": 'replicas: 3\ntag: "2.0"\n',
    "cache-values.yaml": "replicas: 2\n",
    ...createReplicatedChart("web"),
    "values-live.yaml": "replicas: 6\ntag: live\n",
    "values-stage.yaml": "replicas: 7\ntag: stage\n",
    "values-next.yaml": "replicas: 10\ntag: next\n",
    "vendors/queue.yaml": "replicas: 8\n",
    "vendors/common.yaml": "tag: common\n",
    "vendors/mail.yaml": "replicas: 9\n",
    Makefile: `deploy:\n\thelm ${installCache}\n`,
    "polls/poll.yaml": printDeployment("poll"),
    "other/other.yaml": printDeployment("other"),
  });
  await must("helm4", ["package", "cache"]);
  rmSync(path.join(workspace, "cache"), { recursive: true });
  commitAll(workspace);
  for (const line of [installCache, "install portal shop -f shop/values-prod.yaml", "install docs wiki --set tag=5"])
    await must("helm4", line.split(" "));
  for (const stage of ["live", "stage"])
    await must("helm4", `install web-${stage} web -n ${stage} --create-namespace -f values-${stage}.yaml`.split(" "));
  for (const [name, flags] of Object.entries({ queue: "-f vendors/common.yaml", mail: "--set tag=ci" })) {
    writeAll(aside, createReplicatedChart(name));
    await must("helm4", ["install", name, path.join(aside, name), ...flags.split(" "), "-f", `vendors/${name}.yaml`]);
  }
  for (const line of [
    "scale -n live deployment/web --replicas=21",
    "scale -n stage deployment/web --replicas=22",
    "scale deployment/queue --replicas=23",
    "scale deployment/mail --replicas=24",
    "create namespace polls",
    "apply --server-side -n polls -f polls",
    "apply --server-side -f other",
    "scale -n polls deployment/poll --replicas=5",
    "scale deployment/cache --replicas=5",
    "set env deployment/shop POOL=40",
  ])
    await must("kubectl", line.split(" "));
  symlinkSync(path.join(deployers, "helm4"), path.join(aside, "helm"));
  return aside;
}

/** `check --verify` on a distant cluster, against `kubectl diff --server-side`, which sends the same dry runs. */
import path from "node:path";
import { startFaultProxy } from "../cluster/faultProxy.ts";
import { kubeconfigText } from "../cluster/users.ts";
import type { Row } from "./figures.ts";
import { deploymentText } from "./inputs.ts";
import { type Bench, cli, measureInTurns, ratioRow } from "./plans.ts";

const objectCount = 50;
const latencyMs = 120;

export async function verifyRows({ root, server, write, time }: Bench): Promise<readonly Row[]> {
  const writeAll = (image: string): void => {
    for (let index = 0; index < objectCount; index++)
      write({ [`verify/web${index}.yaml`]: deploymentText(`web${index}`, image) });
  };
  writeAll("main:1");
  await time("verify", ["kubectl", "apply", "--server-side", "-f", "."], /web49/);
  writeAll("main:2");
  const proxy = await startFaultProxy(server);
  try {
    proxy.begin({ kind: "delay", ms: latencyMs });
    const clusters = [{ name: "test", cluster: proxy.cluster }];
    write({ distant: JSON.stringify({ ...JSON.parse(kubeconfigText(server)), clusters }) });
    const flags = ["--server-side", "-f", ".", "--kubeconfig", path.join(root, "distant")];
    const [ours = 0, kubectl = 0] = await measureInTurns(
      3,
      () => time("verify", [...cli, "check", "--verify", ...flags], /will succeed: 50 to update/),
      () => time("verify", ["kubectl", "diff", ...flags], /main:2/),
    );
    return [
      ratioRow(`check --verify of ${objectCount} objects at ${latencyMs} ms / kubectl diff`, ours, kubectl, 0.25),
    ];
  } finally {
    await proxy.close();
  }
}

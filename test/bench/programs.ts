/** Finds the real tools that the benchmarks run. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";

/** The folder with kubectl, if the tests with a cluster have built it. */
export function builtPrograms(): string | undefined {
  const script = join(import.meta.dirname, "..", "cluster", "build.sh");
  const { status, stdout } = spawnSync("bash", [script, "--if-built"], { encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}

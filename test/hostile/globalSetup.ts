/** Builds the programs under attack, and the kubectl and Helm that they run. Fails at once if the system lacks a tool that the tests need. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { buildDeployers } from "../cluster/repositories/programs.ts";
import { buildKubernetes } from "../cluster/server.ts";
import { rendererBundle } from "./renderWatched.ts";

export default function setup(): void {
  if (process.platform !== "linux") throw new Error("`npm run hostile` needs Linux: it watches the programs by strace and /proc");
  for (const [program, ...args] of [
    ["strace", "-qq", "-o", "/dev/null", "true"],
    ["mkfifo", "--version"],
    ["git", "--version"],
  ] as const) {
    try {
      execFileSync(program, args, { stdio: "ignore" });
    } catch {
      throw new Error(`\`npm run hostile\` needs ${program}, which is missing here or not allowed`);
    }
  }
  execFileSync(process.execPath, [join(import.meta.dirname, "..", "..", "esbuild.mjs")], { stdio: "inherit" });
  // From source, loading the renderers would take most of the CPU time that an attack is allowed.
  buildSync({
    entryPoints: [join(import.meta.dirname, "render.ts")],
    outfile: rendererBundle,
    bundle: true,
    platform: "node",
    format: "esm",
    packages: "external",
  });
  // Built here, because test files run in parallel and would each compile the same programs.
  buildKubernetes();
  buildDeployers();
}

/**
 * Builds the programs under attack, and the kubectl and Helm that they run. Fails at once if the system lacks a tool
 * that the tests need.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { buildDeployers } from "../cluster/repositories/programs.ts";
import { buildKubernetes } from "../cluster/server.ts";
import { rendererBundle } from "./renderWatched.ts";

export default function setup(): void {
  if (process.platform !== "linux")
    throw new Error("`npm run hostile` needs Linux: it watches the programs by strace and /proc");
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
  process.env.HARMLESS_CHECK_CPU_MS = String(
    Math.min(measureHarmlessCheck(), measureHarmlessCheck(), measureHarmlessCheck()),
  );
  console.log(`A harmless check takes ${process.env.HARMLESS_CHECK_CPU_MS} ms of CPU time`);
}

/** The CPU time in ms of checking the examples, as a yardstick for this machine. */
function measureHarmlessCheck(): number {
  const root = join(import.meta.dirname, "..", "..");
  // In place, the check would index this whole repository.
  const copy = mkdtempSync(join(tmpdir(), "harmless-"));
  cpSync(join(root, "examples"), copy, { recursive: true });
  const before = readChildrenCpuMs();
  const args = [join(root, "dist", "cli.cjs"), "check", "-f", "shop", "--live", "live"];
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: copy, encoding: "utf8" });
  rmSync(copy, { recursive: true });
  if (status !== 1) throw new Error(`The examples should fail their check with exit code 1, not ${status}: ${stderr}`);
  return readChildrenCpuMs() - before;
}

/** A tick is a hundredth of a second on every Linux that runs Node. */
function readChildrenCpuMs(): number {
  const stat = readFileSync("/proc/self/stat", "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[13]) + Number(fields[14])) * 10;
}

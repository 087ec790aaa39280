/**
 * The command line on whole repositories, each as a ratio to the tool that it replaces. Every run starts with an empty
 * home folder.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { buildDeployers } from "../cluster/repositories/programs.ts";
import { startServer, type TestServer } from "../cluster/server.ts";
import { percentile, type Row } from "./figures.ts";
import { deploymentText } from "./inputs.ts";

export const cli: readonly string[] = [process.execPath, path.join(import.meta.dirname, "..", "..", "dist", "cli.cjs")];

export interface Timed {
  readonly ms: number;
  /** User and system time, with that of child processes. */
  readonly cpuMs: number;
  readonly megabytes: number;
  readonly stdout: string;
}

export interface Bench {
  readonly root: string;
  readonly server: TestServer;
  /** With the real tools on the PATH, and the test server's kubeconfig. */
  readonly env: NodeJS.ProcessEnv;
  write(files: Readonly<Record<string, string>>): void;
  /** Runs a command in a subfolder, and fails unless its output matches. */
  time(folder: string, command: readonly string[], expected: RegExp): Promise<Timed>;
}

export async function withBench(measure: (bench: Bench) => Promise<readonly Row[]>): Promise<readonly Row[]> {
  const server = await startServer();
  const root = mkdtempSync(path.join(tmpdir(), "field-ownership-bench-"));
  try {
    return await measure(createBench(root, server));
  } finally {
    await server.stop();
    rmSync(root, { recursive: true });
  }
}

function createBench(root: string, server: TestServer): Bench {
  const bin = path.join(root, "bin");
  mkdirSync(bin);
  symlinkSync(server.kubectlPath, path.join(bin, "kubectl"));
  symlinkSync(path.join(buildDeployers(), "helm4"), path.join(bin, "helm"));
  const tools = { PATH: `${bin}:${process.env.PATH}`, KUBECONFIG: server.kubeconfig };
  return {
    root,
    server,
    env: tools,
    write(files) {
      for (const [name, content] of Object.entries(files)) {
        mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
        writeFileSync(path.join(root, name), content);
      }
    },
    async time(folder, [program = "", ...args], expected) {
      const env = { ...tools, HOME: mkdtempSync(path.join(root, "home-")) };
      const start = performance.now();
      const cpuMsAtStart = readChildrenCpuMs();
      const child = spawn(program, args, { cwd: path.join(root, folder), env });
      let megabytes = 0;
      const sampling = setInterval(() => {
        megabytes = Math.max(megabytes, readPeakMemory(child.pid));
      }, 200);
      const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
      const ms = performance.now() - start;
      clearInterval(sampling);
      if (!expected.test(stdout))
        throw new Error(`${args.join(" ")} did not print ${expected}:\n${stdout.slice(-1000)}${stderr.slice(-1000)}`);
      return { ms, cpuMs: readChildrenCpuMs() - cpuMsAtStart, megabytes, stdout };
    },
  };
}

/** In MB; 0 where the process has ended or the system has no /proc. */
function readPeakMemory(pid: number | undefined): number {
  try {
    return Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0) / 1000;
  } catch {
    return 0;
  }
}

/** The CPU time of the child processes that have ended; NaN where the system has no /proc. */
function readChildrenCpuMs(): number {
  if (process.platform !== "linux") return Number.NaN;
  const fieldsAfterName = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ") ?? [];
  // `cutime` and `cstime`, in ticks of 10 ms.
  return 10 * (Number(fieldsAfterName[13]) + Number(fieldsAfterName[14]));
}

export function ratioRow(name: string, ours: number, baseline: number, limit: number): Row {
  return {
    name,
    figures: { ours, baseline, ratio: ours / baseline },
    target: `ratio ≤ ${limit}`,
    ok: ours / baseline <= limit,
  };
}

export function memoryRow({ megabytes }: Timed, limit: number): Row {
  return { name: "its peak memory", figures: { ours: megabytes }, target: `≤ ${limit} MB`, ok: megabytes <= limit };
}

/** The medians of commands that take turns, so that a slow moment hits all alike. */
export async function measureInTurns(
  runs: number,
  ...commands: readonly (() => Promise<Timed>)[]
): Promise<readonly number[]> {
  const samples = commands.map((): number[] => []);
  for (let run = 0; run < runs; run++)
    for (const [index, command] of commands.entries()) samples[index]?.push((await command()).ms);
  return samples.map((times) => percentile(times, 0.5));
}

export async function deploymentRows({ write, time }: Bench): Promise<readonly Row[]> {
  const writeAll = (image: string): void =>
    write(
      Object.fromEntries(
        Array.from({ length: 500 }, (_, index) => [`plain/web${index}.yaml`, deploymentText(`web${index}`, image)]),
      ),
    );
  writeAll("main:1");
  await time("plain", ["kubectl", "apply", "--server-side", "-f", "."], /web499/);
  writeAll("main:2");
  const kubectlDiff = (input: string) => () =>
    time("plain", ["kubectl", "diff", "--server-side", "-f", input], /main:2/);
  const [all = 0, diff = 0, kubectlAll = 0] = await measureInTurns(
    3,
    () => time("plain", [...cli, "check", "-f", "."], /500 to update/),
    () => time("plain", [...cli, "diff", "-f", "."], /web499/),
    kubectlDiff("."),
  );
  const [one = 0, kubectlOne = 0] = await measureInTurns(
    9,
    () => time("plain", [...cli, "check", "-f", "web0.yaml"], /1 to update/),
    kubectlDiff("web0.yaml"),
  );
  return [
    ratioRow("check 500 changed Deployments / kubectl diff", all, kubectlAll, 0.5),
    ratioRow("diff 500 changed Deployments / kubectl diff", diff, kubectlAll, 0.6),
    ratioRow("check one file / kubectl diff", one, kubectlOne, 3),
  ];
}

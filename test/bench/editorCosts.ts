/** What a language server spends on a step of the user, with all work that follows it. Needs Linux. */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { percentile } from "./figures.ts";

export interface Editor {
  readonly pid: number;
  /** Types over one character, and asks what an editor asks after that. */
  type(character: string): Promise<void>;
  hover(): Promise<unknown>;
}

/** Longer than any pause that a server makes before its background work. */
const idleMs = 1_200;
const pollMs = 100;
const maxIdleActivityMs = 5;

/** The CPU time of a process, with that of its children that have ended. */
function readCpuMs(pid: number): number {
  const fieldsAfterName = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
  // `utime`, `stime`, `cutime` and `cstime`, in ticks of 10 ms.
  return 10 * fieldsAfterName.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0);
}

/** The time that the main thread has run or has waited for a core. */
function readActivityMs(pid: number): number {
  const [runNs = 0, waitNs = 0] = readFileSync(`/proc/${pid}/schedstat`, "utf8").split(" ").map(Number);
  return (runNs + waitNs) / 1e6;
}

function isRunning(pid: number): boolean {
  const hasChildren = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8") !== "";
  return hasChildren || readFileSync(`/proc/${pid}/stat`, "utf8").includes(") R ");
}

export async function waitUntilIdle(pid: number): Promise<void> {
  let activityMs = readActivityMs(pid);
  for (let quietMs = 0; quietMs < idleMs;) {
    await sleep(pollMs);
    const before = activityMs;
    activityMs = readActivityMs(pid);
    quietMs = activityMs - before > maxIdleActivityMs || isRunning(pid) ? 0 : quietMs + pollMs;
  }
}

export interface Cost {
  /** Until the step has its answer. */
  readonly ms: number;
  /** Until the server is idle. */
  readonly cpuMs: number;
  readonly busyMs: number;
}

export async function measureCost(pid: number, step: () => Promise<unknown>): Promise<Cost> {
  const cpuMsAtStart = readCpuMs(pid);
  const start = performance.now();
  await step();
  const ms = performance.now() - start;
  await waitUntilIdle(pid);
  return { ms, cpuMs: readCpuMs(pid) - cpuMsAtStart, busyMs: performance.now() - start - idleMs };
}

/** The median of three keystrokes. */
export async function measureKeystrokes({ pid, type }: Editor): Promise<Omit<Cost, "ms">> {
  const costs: Cost[] = [];
  for (const character of "123") costs.push(await measureCost(pid, () => type(character)));
  const getMedian = (key: keyof Cost): number =>
    percentile(
      costs.map((cost) => cost[key]),
      0.5,
    );
  return { cpuMs: getMedian("cpuMs"), busyMs: getMedian("busyMs") };
}

/** The longest wait of hovers that are sent every 100 ms for `busyMs` after a keystroke: the median of three. */
export async function measureLongestWait({ pid, type, hover }: Editor, busyMs: number): Promise<number> {
  const longestWaits: number[] = [];
  for (const character of "456") {
    const typing = type(character);
    const waits: Promise<number>[] = [];
    for (const end = performance.now() + Math.max(busyMs, idleMs); performance.now() < end; await sleep(pollMs)) {
      const start = performance.now();
      waits.push(hover().then(() => performance.now() - start));
    }
    longestWaits.push(Math.max(...(await Promise.all(waits))));
    await typing;
    await waitUntilIdle(pid);
  }
  return percentile(longestWaits, 0.5);
}

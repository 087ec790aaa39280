/**
 * Watches a program from outside: which files it reads, programs it runs and addresses it calls (by strace), and how
 * much CPU time and memory it takes (from /proc). A program that breaks a limit is killed at once, so that a successful
 * attack can't take down this machine.
 */
import { type ChildProcess, type ChildProcessByStdio, spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { isShortRun } from "../support/shortRun.ts";

/**
 * A file that was read, a program that was run (by its real path), or a network address that was called (HOST:PORT).
 */
export interface Access {
  readonly did: "read" | "run" | "call";
  readonly what: string;
  /** The program still waits for this file to open. */
  readonly waits?: true;
}

export interface Watched {
  readonly child: ChildProcessByStdio<Writable, Readable, Readable>;
  /** Everything since the last call. */
  accesses(): readonly Access[];
  /** CPU time is counted from zero again. */
  begin(): void;
  /**
   * Waits for `done`, or without it until the program is idle. If a limit is broken meanwhile, the program is killed,
   * and the result names the limit.
   */
  until(done?: Promise<unknown>): Promise<string | undefined>;
}

export interface WatchedOptions {
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
  /** A folder for strace's log. */
  readonly notes: string;
}

/**
 * The long run allows 2 s, or on a slow machine what five harmless checks take there. The short run only catches work
 * that explodes.
 */
const maxCpuMs = isShortRun ? 10_000 : Math.max(2_000, 5 * Number(process.env.HARMLESS_CHECK_CPU_MS ?? 0));
const maxMegabytes = 500;
const lookMs = 40;
/** The server never pauses for more than 300 ms while it has work, so after this many idle polls it is idle. */
const restLooks = 12;
/** After this many idle polls no response will come. Only idle ones count, so a busy machine makes no difference. */
const deadLooks = 100;

/** Killed when this process ends. */
const running = new Set<ChildProcess>();
process.once("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});

export function startWatched(
  program: string,
  args: readonly string[],
  { folder, env, notes }: WatchedOptions,
): Watched {
  const log = join(mkdtempSync(join(notes, "accesses-")), "log");
  const tracing = [
    "-D",
    "-f",
    "--seccomp-bpf",
    "-qq",
    "-y",
    "-s",
    "4096",
    "-e",
    "trace=?open,openat,execve,connect",
    "-e",
    "signal=none",
  ];
  const child = spawn("strace", [...tracing, "-o", log, program, ...args], {
    cwd: folder,
    env,
    stdio: ["pipe", "pipe", "pipe"],
  });
  running.add(child);
  const closed = new Promise<void>((resolve) => child.once("close", () => resolve()));
  closed.then(() => running.delete(child));
  child.stdin.on("error", () => undefined); // it ended, which `until` reports
  let known = 0;
  let begunMs = 0;
  let lastMs = 0;
  let peak = 0;

  /** CPU time and whether the program is idle; undefined once it ended. */
  function look(): { readonly cpuMs: number; readonly rests: boolean } | undefined {
    try {
      const process = `/proc/${child.pid}`;
      const status = readFileSync(`${process}/status`, "utf8");
      peak = Math.max(peak, Number(/VmHWM:\s+(\d+) kB/.exec(status)?.[1] ?? 0) / 1000);
      const cpuMs = cpuOf(readFileSync(`${process}/stat`, "utf8"));
      if (/^State:\s+Z/m.test(status)) return undefined;
      const same = cpuMs === lastMs;
      lastMs = cpuMs;
      return { cpuMs, rests: same && sleeps(String(child.pid)) };
    } catch {
      return undefined;
    }
  }

  return {
    child,
    accesses() {
      const { done, waiting } = accessesIn(readFileSync(log, "utf8"));
      const fresh = done.slice(known);
      known = done.length;
      return [...fresh, ...waiting];
    },
    begin() {
      begunMs = look()?.cpuMs ?? 0;
    },
    async until(done) {
      let over = false;
      const end = (): void => {
        over = true;
      };
      done?.then(end, end);
      for (let resting = 0; !over; await Promise.race([sleep(lookMs), done].filter((one) => one !== undefined))) {
        const now = look();
        if (now === undefined) {
          // Its last output may still be on the way.
          await closed;
          await sleep(0);
          return done === undefined || over ? undefined : "it ended";
        }
        const broken =
          now.cpuMs - begunMs > maxCpuMs
            ? `more than ${maxCpuMs / 1000} s of CPU time`
            : peak > maxMegabytes
              ? `more than ${maxMegabytes} MB`
              : resting > deadLooks
                ? "no answer: it waits for something"
                : undefined;
        if (broken !== undefined) {
          child.kill("SIGKILL");
          return broken;
        }
        resting = now.rests ? resting + 1 : 0;
        if (done === undefined && resting >= restLooks) return undefined;
      }
      return undefined;
    },
  };
}

/** CPU time in milliseconds. A tick is a hundredth of a second on every Linux that runs Node. */
function cpuOf(stat: string): number {
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) * 10;
}

/** Whether all threads of a process and of its children sleep. A process that ends while we look was busy. */
function sleeps(pid: string): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).every((thread) => {
      const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, "utf8");
      const children = readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8").match(/\d+/g) ?? [];
      return stat[stat.lastIndexOf(")") + 2] === "S" && children.every(sleeps);
    });
  } catch {
    return false;
  }
}

/** Parses strace's log. A slow call spans two lines; failed calls are left out. */
function accessesIn(log: string): { readonly done: readonly Access[]; readonly waiting: readonly Access[] } {
  const begun = new Map<string, string>();
  const done: Access[] = [];
  for (const line of log.split("\n")) {
    const [, thread = "", text = ""] = /^(\d+) +(.*)$/.exec(line) ?? [];
    const unfinished = / <unfinished \.\.\.>$/.exec(text);
    if (unfinished !== null) {
      begun.set(thread, text.slice(0, unfinished.index));
      continue;
    }
    const rest = /^<\.\.\. \w+ resumed>(.*)$/.exec(text)?.[1];
    done.push(...accessesOf(rest === undefined ? text : `${begun.get(thread)}${rest}`));
    begun.delete(thread);
  }
  const opening = [...begun.values()].flatMap((text) => /^open\w*\([^"]*"(.*?)"/.exec(text)?.[1] ?? []);
  // The first is the start of the program itself.
  return { done: done.slice(1), waiting: opening.map((what) => ({ did: "read", what, waits: true })) };
}

function accessesOf(call: string): readonly Access[] {
  const read = /^open.* = \d+<(.*?)(?: \(deleted\))?>$/.exec(call);
  if (read !== null) return [{ did: "read", what: read[1] ?? "" }];
  const run = /^execve\("(.*?)", .* = 0$/.exec(call);
  if (run !== null) return [{ did: "run", what: run[1] ?? "" }];
  const called = /^connect\(.*port=htons\((\d+)\).*?"([\d.:a-f]+)"/.exec(call);
  return called === null ? [] : [{ did: "call", what: `${called[2]}:${called[1]}` }];
}

/**
 * Runs a program of the user's on copies of ours in a private folder. It finds no other program, no kubeconfig and no network, and has limits of time,
 * memory and output.
 */
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { codeOf } from "../files/regularFile.ts";
import { type ProgramEnd, runProgram } from "../files/runProgram.ts";

export interface IsolationOptions {
  /** Folders of the workspace, whose programs are never run. */
  readonly roots: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly maxMs?: number;
}

const defaultMaxMs = 60_000;
const maxBytes = 64 * 1024 * 1024;
/** In KiB. Go reserves much that it never uses. */
const maxMemory = 3 * 1024 * 1024;
/** Of CPU time, which a busy machine does not change. */
const maxSeconds = 10;

/** Works in a folder with these files, which is gone afterwards; `unusable`: why there is none. */
export async function inPrivateFolder<T>(
  files: ReadonlyMap<string, string | Buffer>,
  work: (folder: string) => Promise<T>,
): Promise<T | { readonly unusable: string }> {
  let folder: string | undefined;
  try {
    folder = await mkdtemp(path.join(os.tmpdir(), "field-ownership-"));
    await write(files, folder);
    return await work(folder);
  } catch (error) {
    return { unusable: `the folder for temporary files cannot be used (${codeOf(error)})` };
  } finally {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true }).catch(() => undefined);
  }
}

async function write(files: ReadonlyMap<string, string | Buffer>, folder: string): Promise<void> {
  for (const name of new Set([...files.keys()].map((file) => path.dirname(file))))
    await mkdir(path.join(folder, name), { recursive: true });
  await Promise.all([...files].map(([name, content]) => writeFile(path.join(folder, name), content, { mode: 0o600 })));
}

export function runIsolated(program: string, args: readonly string[], folder: string, maxMs: number = defaultMaxMs): Promise<ProgramEnd> {
  return runProgram(...limited(program, args), { cwd: folder, env: alone(folder), maxMs, maxBytes });
}

/** Where there is a shell that can, it limits CPU time and memory too: a few lines can ask for any amount. That of macOS knows no limit of memory. */
function limited(program: string, args: readonly string[]): [string, readonly string[]] {
  if (process.platform === "win32") return [program, args];
  const memory = process.platform === "linux" ? `ulimit -v ${maxMemory} && ` : "";
  return ["/bin/sh", ["-c", `${memory}ulimit -t ${maxSeconds} && exec "$0" "$@"`, program, ...args]];
}

function alone(folder: string): NodeJS.ProcessEnv {
  const proxy = "http://127.0.0.1:9";
  const proxies = ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"].flatMap((name) => [name, name.toLowerCase()]);
  return {
    PATH: "",
    HOME: folder,
    TMPDIR: folder,
    KUBECONFIG: os.devNull,
    KUBERC: "off",
    // These programs live for a moment. Clearing their memory less often makes them a third faster.
    GOGC: "400",
    // Windows starts nothing without these.
    ...(process.env.SystemRoot !== undefined && { SystemRoot: process.env.SystemRoot, TEMP: folder, TMP: folder, USERPROFILE: folder }),
    ...Object.fromEntries(proxies.map((name) => [name, proxy])),
  };
}

/** Why a program did not run to its end; undefined where it did. */
export function whatHappened(failure: string | undefined, maxMs: number = defaultMaxMs): string | undefined {
  if (failure === undefined) return undefined;
  if (failure === "ETIMEDOUT") return `did not end within ${maxMs / 1000} s`;
  return failure === "EFBIG" ? "printed more than 64 MiB" : `did not run to its end (${failure})`;
}

/** The innermost reason, which such programs print last. Nobody knows our private folder. */
export function lastError(said: string): string {
  const line =
    said
      .trim()
      .split("\n")
      .findLast((one) => one.trim() !== "") ?? "";
  if (line === "") return "said nothing";
  const reason = line.replace(/^error: |^.*"command failed" err=/i, "").slice(-300);
  return `says: ${reason.replaceAll(`${os.tmpdir()}${path.sep}`, "").replace(/field-ownership-\w{6}[\\/]/g, "")}`;
}

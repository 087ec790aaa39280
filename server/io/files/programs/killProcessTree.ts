/** Kills a child process with its descendants. It is synchronous, so that an exit handler can use it. */
import { type ChildProcess, spawnSync } from "node:child_process";
import { findSystemProgram } from "./spawnCommand.ts";

/** `hasOwnGroup` is false for a child that shares this process's terminal. */
export function killProcessTree({ pid, exitCode, signalCode }: ChildProcess, hasOwnGroup: boolean): void {
  if (pid === undefined) return;
  if (process.platform === "win32")
    spawnSync(findSystemProgram("taskkill.exe"), ["/pid", String(pid), "/t", "/f"], { windowsHide: true });
  else if (hasOwnGroup) kill(-pid);
  // The id of a child that has exited may belong to another process by now.
  else if (exitCode === null && signalCode === null) listProcessTree(pid).forEach(kill);
}

/** Without `ps`, as in some containers, only the root is found. */
function listProcessTree(root: number): ReadonlySet<number> {
  const { stdout } = spawnSync("/bin/ps", ["-A", "-o", "pid=", "-o", "ppid="], { encoding: "utf8", timeout: 500 });
  const rows = (stdout ?? "").split("\n").map((line) => line.trim().split(/\s+/).map(Number));
  const tree = new Set([root]);
  for (const parent of tree) for (const [pid, parentPid] of rows) if (pid && parentPid === parent) tree.add(pid);
  return tree;
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has already exited.
  }
}

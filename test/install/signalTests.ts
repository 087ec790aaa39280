/**
 * Sends a signal to each long command while it computes. The second within which it must end is one of CPU time, which
 * a busy machine does not stretch.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { conflictingKeysFlags, printConflictingKeys } from "../support/conflictingKeys.ts";
import { eventually } from "../support/eventually.ts";
import { folderWith } from "../support/folder.ts";
import type { ShellOpener } from "./commandTests.ts";

/** Enough for each command to have started. */
const startCpuMs = 800;
const maxStopCpuMs = 1_000;
const liveObject = "configmap/c0 -n shop --live live.json";

const longCommands = [
  `check ${conflictingKeysFlags} --markdown-file plan.md`,
  `resolve ${conflictingKeysFlags} --choose-all some-operator=take-theirs --write`,
  `diff ${conflictingKeysFlags}`,
  `fix ${conflictingKeysFlags} --keep-live --write`,
  `explain ${conflictingKeysFlags}`,
  "migrate -f maps.yaml --live live.json --field-manager ci",
  `blame ${liveObject}`,
  `extract ${liveObject} --field-manager some-operator`,
  `explain-write ${liveObject} -p {"data":{"k0":"new"}}`,
];

/** The CPU time of the main thread. Undefined once the process is gone. */
function readCpuMs({ pid }: ChildProcess): number | undefined {
  try {
    const fieldsAfterName = readFileSync(`/proc/${pid}/task/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
    // `utime` and `stime`, in ticks of 10 ms.
    return 10 * (Number(fieldsAfterName[11]) + Number(fieldsAfterName[12]));
  } catch {
    return undefined;
  }
}

export function testSignals(openShell: ShellOpener): void {
  const files = printConflictingKeys(1, 150_000);

  test.each(longCommands.map((line, index) => [index % 2 === 0 ? "SIGINT" : "SIGTERM", line] as const))(
    "%s ends %s",
    async (signal, line) => {
      const { root } = folderWith(files);
      const child = spawn("kubectl", ["ownership", ...line.split(" ")], {
        cwd: root,
        env: { ...openShell().env, TMPDIR: root },
        stdio: ["pipe", "ignore", "inherit"],
      });
      onTestFinished(() => void child.kill("SIGKILL"));
      child.stdin
        .on("error", () => undefined)
        .end('Apply failed with 1 conflict: conflict with "some-operator": .data.k0\n');
      const exit = once(child, "exit");
      await eventually(() => expect(readCpuMs(child) ?? startCpuMs).toBeGreaterThanOrEqual(startCpuMs));
      child.kill(signal);
      const limit = (readCpuMs(child) ?? 0) + maxStopCpuMs;
      await eventually(() => expect(readCpuMs(child) ?? limit).toBeGreaterThanOrEqual(limit));
      // This ends a command that is still running at the limit.
      child.kill("SIGKILL");
      expect(await exit).toEqual([null, signal]);
      expect(readdirSync(root).sort()).toEqual(Object.keys(files).sort());
      expect(readFileSync(path.join(root, "maps.yaml"), "utf8") === files["maps.yaml"]).toBe(true);
    },
  );
}

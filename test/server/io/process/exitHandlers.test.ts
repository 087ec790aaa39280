/** Each program here computes for ever, so a signal that is held back fails the test, however busy the machine is. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { folderWith } from "../../../support/folder.ts";

const importFrom = (file: string): string =>
  `await import(${JSON.stringify(new URL(`../../../../server/io/${file}`, import.meta.url).href)})`;

const prelude = `
const { readSync, writeFileSync, writeSync } = await import("node:fs");
const { cleanUpOnSignals, receiveSignals, withSignalsCaught } = ${importFrom("process/exitHandlers.ts")};
const { withTemporaryFolder } = ${importFrom("files/temporaryFolder.ts")};
const { runProgram } = ${importFrom("files/programs/runProgram.ts")};
const announce = () => writeSync(1, "computing");
cleanUpOnSignals();
`;

describe.each(["SIGINT", "SIGTERM", "SIGHUP"] as const)("%s", (signal) => {
  /** Sends the signal once the program has announced itself, and returns the folder in which it ran. */
  async function interrupt(program: string): Promise<string> {
    const { root } = folderWith();
    const args = ["--input-type=module", "--eval", prelude + program];
    const child = spawn(process.execPath, args, { cwd: root, stdio: ["pipe", "pipe", "inherit"] });
    onTestFinished(() => void child.kill("SIGKILL"));
    const exit = once(child, "exit");
    await Promise.race([once(child.stdout, "data"), exit]);
    child.kill(signal);
    child.stdin.on("error", () => undefined).end("signalled");
    expect(await exit).toEqual([null, signal]);
    return root;
  }

  test.each([
    ["at the start", ""],
    ["after a temporary folder", 'await withTemporaryFolder(async () => {}, ".");'],
    ["after a program", 'await runProgram("/bin/sh", ["-c", ":"], { cwd: ".", env: {}, maxMs: 1e5, maxBytes: 1 });'],
  ])("ends a synchronous computation %s", async (_, before) => {
    expect(readdirSync(await interrupt(`${before} announce(); for (;;);`))).toEqual([]);
  });

  test("ends a computation in steps beside a temporary folder, and removes that", async () => {
    const root = await interrupt(
      'withTemporaryFolder(async () => { announce(); for (;;) await receiveSignals(); }, ".");',
    );
    expect(readdirSync(root)).toEqual([]);
  });

  test("waits until all files are written, and is not lost", async () => {
    const root = await interrupt(`
      await withSignalsCaught(() => {
        writeFileSync("first", "new");
        announce();
        readSync(0, Buffer.alloc(1));
        writeFileSync("second", "new");
      });
      for (;;);`);
    expect(["first", "second"].map((name) => readFileSync(path.join(root, name), "utf8"))).toEqual(["new", "new"]);
  });
});

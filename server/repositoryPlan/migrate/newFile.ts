/** Writes a file without ever overwriting one. A write that fails leaves no file, which would block the next attempt. */
import { closeSync, openSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { getErrorCode, readRegularFile } from "../../io/files/public.ts";
import { withSignalsCaught } from "../../io/process/exitHandlers.ts";

export interface WriteProblem {
  readonly problem: string;
}

/** Returns "present" if the file already has this text, and "taken" if it has another. */
export async function writeNewFile(
  folder: string,
  name: string,
  text: string,
): Promise<"created" | "present" | "taken" | WriteProblem> {
  const file = path.resolve(folder, name);
  try {
    await withSignalsCaught(() => createFile(file, text));
    return "created";
  } catch (error) {
    if (getErrorCode(error) !== "EEXIST")
      return { problem: `cannot write ${name}: ${error instanceof Error ? error.message : String(error)}` };
    const existingText = await readRegularFile(file, Buffer.byteLength(text)).then(String, () => undefined);
    return existingText === text ? "present" : "taken";
  }
}

function createFile(file: string, text: string): void {
  const descriptor = openSync(file, "wx");
  try {
    try {
      writeFileSync(descriptor, text);
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    rmSync(file, { force: true });
    throw error;
  }
}

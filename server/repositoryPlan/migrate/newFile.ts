/** Writes a file without ever overwriting one. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { getErrorCode, readRegularFile } from "../../io/files/public.ts";
import { withSignalsCaught } from "../../io/process/exitHandlers.ts";

export interface WriteProblem {
  readonly problem: string;
}

/** Counts as "written" if the file already has this text. Returns "taken" if it exists with a different text. */
export async function writeNewFile(
  folder: string,
  name: string,
  text: string,
): Promise<"written" | "taken" | WriteProblem> {
  const file = path.resolve(folder, name);
  try {
    await withSignalsCaught(() => writeFileSync(file, text, { flag: "wx" }));
    return "written";
  } catch (error) {
    if (getErrorCode(error) !== "EEXIST")
      return { problem: `cannot write ${name}: ${error instanceof Error ? error.message : String(error)}` };
    const existingText = await readRegularFile(file, Buffer.byteLength(text)).then(String, () => undefined);
    return existingText === text ? "written" : "taken";
  }
}

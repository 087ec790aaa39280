/** Carries out the edits and commands of a report, as a program would that has only the JSON. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { writeFiles } from "../../controllers/folders.ts";
import type { Position, Step, TextEdit } from "../model.ts";
import { run, type Site } from "./site.ts";
import { writeStatuses } from "./writers.ts";

/** All ranges refer to the text as it was read. Throws if one lies outside it, or if two overlap. */
export function applyEdits(text: string, edits: readonly TextEdit[]): string {
  const lines = text.split("\n");
  const toOffset = ({ line, column }: Position): number => {
    if (column < 1 || column > (lines[line - 1]?.length ?? -1) + 1)
      throw new Error(`there is no position ${line}:${column}`);
    return lines.slice(0, line - 1).reduce((offset, { length }) => offset + length + 1, column - 1);
  };
  const spans = edits.map(({ range, newText }) => ({
    start: toOffset(range.start),
    end: toOffset(range.end),
    newText,
  }));
  let result = "";
  let position = 0;
  for (const { start, end, newText } of spans.sort((a, b) => a.start - b.start || a.end - b.end)) {
    if (start < position || end < start) throw new Error("two edits overlap");
    result += text.slice(position, start) + newText;
    position = end;
  }
  return result + text.slice(position);
}

/** Returns what went wrong. */
export async function carryOutSteps(site: Site, steps: readonly Step[]): Promise<string | undefined> {
  const editSteps = steps.filter((step) => step.kind === "edit");
  for (const file of new Set(editSteps.map((step) => step.file))) {
    if (/^\/|^\.\.|\.tgz/.test(file)) return `the user cannot edit ${file}`;
    const path = join(site.folder, file);
    const edits = editSteps.flatMap((step) => (step.file === file ? step.edits : []));
    try {
      writeFiles(site.folder, { [file]: applyEdits(existsSync(path) ? readFileSync(path, "utf8") : "", edits) });
    } catch (error) {
      return `${file}: ${error}`;
    }
  }
  const commands = steps.filter((step) => step.kind === "command");
  // A status write between the report and its commands must not invalidate them.
  if (commands.length > 0) await writeStatuses(site);
  for (const { command } of commands) {
    const { code, stderr } = await run(site, "sh", ["-c", command]);
    if (code !== 0) return `${stderr.trim()} in: ${command}`;
  }
  return undefined;
}

export function listOptions(steps: readonly Step[], apply: "first" | "later"): readonly string[] {
  return steps.flatMap((step) =>
    step.kind === "option" && (apply === "first" || step.isPermanent) ? step.arguments : [],
  );
}

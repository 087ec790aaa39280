/** Shrinks failing histories, and keeps them in folders that can be replayed. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { writeFiles } from "../controllers/folders.ts";
import { listSmallerHistories } from "./generate/history.ts";
import type { History } from "./model.ts";
import type { PlayedFailure, PlayedHistory } from "./play/history.ts";
import { describeCase } from "./report.ts";

/**
 * What stays the same while a history shrinks: the kind of failure, and the start of its text without numbers and
 * values.
 */
export function toSignature({ kind, text }: PlayedFailure): string {
  return `${kind} ${text.replace(/\d+/g, "0").split(/: | is /)[0]}`;
}

/** Returns a history that fails like `failure`, and from which no single part can be dropped. */
export async function shrink(
  played: PlayedHistory,
  failure: PlayedFailure,
  play: (history: History) => Promise<PlayedHistory>,
): Promise<PlayedHistory> {
  for (const smaller of listSmallerHistories(played.history)) {
    const result = await play(smaller);
    if (result.failures.some((other) => toSignature(other) === toSignature(failure)))
      return shrink(result, failure, play);
  }
  return played;
}

export function writeCase(folder: string, played: PlayedHistory): void {
  const { history, evidence } = played;
  const printJson = (value: unknown): string => `${JSON.stringify(value ?? null, undefined, 2)}\n`;
  rmSync(folder, { recursive: true, force: true });
  writeFiles(folder, {
    "history.json": printJson(history),
    "failures.txt": `${describeCase(played, Number.POSITIVE_INFINITY)}\n`,
    ...(evidence && {
      ...Object.fromEntries(
        Object.entries(evidence.files).map(([name, content]) => [join("repository", name), content]),
      ),
      "live.json": printJson({ apiVersion: "v1", kind: "List", items: evidence.objects }),
      "arguments.txt": `${evidence.checkArguments.join(" ")}\n`,
      "report.json": printJson(evidence.report),
    }),
  });
}

export function readCase(folder: string): History {
  return JSON.parse(readFileSync(join(folder, "history.json"), "utf8"));
}

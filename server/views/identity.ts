/** How the editor's views refer to the objects, findings and locations of a plan. */
import path from "node:path";
import { pathToFileURL } from "node:url";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import type { Finding } from "../../shared/ownership/finding.ts";
import type { FileLocation } from "../../shared/protocol/preview.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import type { SourceLocation } from "../deployers/applyUnit.ts";
import type { Plan } from "../model/plan.ts";

export function identifyObject({ apiVersion, kind, namespace = "", name }: ObjectKey): string {
  return [apiVersion, kind, namespace, name].join("/");
}

/** Unique within an object, and unchanged by edits elsewhere. */
export function identifyFinding({ code, path: field, ordinal }: Finding): string {
  return `${code} ${printPath(field)} ${ordinal}`;
}

/** Numbers repeated ids: a unit may send the same object twice. */
export function makeIdsUnique<T extends { readonly id: string }>(items: readonly T[]): readonly T[] {
  const counts = new Map<string, number>();
  return items.map((item) => {
    const count = counts.get(item.id) ?? 0;
    counts.set(item.id, count + 1);
    return count === 0 ? item : { ...item, id: `${item.id}#${count}` };
  });
}

/** A plan names an unsaved buffer by its URI already. */
export function toUri(file: string): string {
  return path.isAbsolute(file) ? pathToFileURL(file).href : file;
}

export function toFileLocation({ texts }: Plan, { file, range }: SourceLocation): FileLocation {
  const toPosition = (offset: number): FileLocation["range"]["start"] => {
    const { line, column } = texts.positionAt(file, offset);
    return { line, character: column };
  };
  return { uri: toUri(file), range: { start: toPosition(range.start), end: toPosition(range.end) } };
}

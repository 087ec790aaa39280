/** Builds the ids and locations by which the editor's views refer to a plan's objects and findings. */
import path from "node:path";
import { pathToFileURL } from "node:url";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Position } from "../../../shared/manifest/lineIndex.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { FileLocation } from "../../../shared/protocol/preview.ts";
import { createNameDeduplicator } from "../../../shared/util/collections.ts";
import type { SourceLocation } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { Plan } from "../types/plan.ts";

/** Identifies an object in one API version, in the form that the views and their requests use. */
export type ViewObjectId = string & { readonly brand: "ViewObjectId" };

export function getViewObjectId({ apiVersion, kind, namespace = "", name }: ObjectKey): ViewObjectId {
  return [apiVersion, kind, namespace, name].join("/") as ViewObjectId;
}

/** Returns an id for a finding that is unique within its object and stays the same when other text is edited. */
export function getViewFindingId({ code, path: field, ordinal }: Finding): string {
  return `${code} ${printPath(field)} ${ordinal}`;
}

/** Appends a counter to repeated ids, since a unit may apply the same object twice. */
export function makeIdsUnique<T extends { readonly id: string }>(items: readonly T[]): readonly T[] {
  const makeUnique = createNameDeduplicator();
  return items.map((item) => ({ ...item, id: makeUnique(item.id) }));
}

/** Converts a plan's file path to a URI. For an unsaved buffer, the plan already holds a URI. */
export function toUri(file: string): string {
  return path.isAbsolute(file) ? pathToFileURL(file).href : file;
}

export function toFileLocation({ texts }: Plan, { file, range }: SourceLocation): FileLocation {
  return { uri: toUri(file), range: toLineRange(range, (offset) => texts.positionAt(file, offset)) };
}

export function toLineRange(range: Range, positionAt: (offset: number) => Position): FileLocation["range"] {
  const start = positionAt(range.start);
  const end = positionAt(range.end);
  return { start: { line: start.line, character: start.column }, end: { line: end.line, character: end.column } };
}

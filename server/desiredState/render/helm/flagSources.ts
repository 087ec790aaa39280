/**
 * Finds the fields that `--set` flags fill, by one run of Helm in which later flags give their keys sentinels. A flag
 * that cannot take one, such as a boolean, is known only for a field that its template line prints from that key.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { appendToPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, type Value } from "../../../../shared/fieldpath/value.ts";
import { isMultiLineText } from "../../../../shared/hunks/lines.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { FieldSource, FlagSource } from "../model.ts";
import { type FlagAssignment, findFlagAssignment, listFlagAssignments, readAssignmentKey } from "./valueFlags.ts";
import { canReplaceWithSentinel, hasVersionOrTagKey } from "./valueSentinels.ts";

export interface FlagSentinel {
  readonly assignment: FlagAssignment;
  readonly text: string;
  /** The flag that sets the assignment's key to the sentinel. */
  readonly word: string;
}

/** The numeric sentinels of flags end where those of values start. */
const firstSentinelNumber = 700_000;
const maxSentinelCount = 1_000;

export function createFlagSentinels(flags: readonly string[]): readonly FlagSentinel[] {
  return listFlagAssignments(flags)
    .filter(({ value }) => value !== undefined && canReplaceWithSentinel(value))
    .slice(0, maxSentinelCount)
    .map((assignment, index) => {
      const { flag, keys, value } = assignment;
      const number = firstSentinelNumber + index;
      const stringSentinel = hasVersionOrTagKey({ name: keys.at(-1) ?? "" })
        ? `999.711.${number}`
        : `ownflag${number}z`;
      const sentinel = typeof value === "number" ? number : stringSentinel;
      const argument = flag === "--set-json" ? JSON.stringify(sentinel) : sentinel;
      return { assignment, text: String(number), word: `${flag}=${readAssignmentKey(assignment)}=${argument}` };
    });
}

function nameFlag(assignment: FlagAssignment): string {
  return assignment.keys.length === 0 ? assignment.flag : `${assignment.flag} ${readAssignmentKey(assignment)}`;
}

/** Adds `flags` to the sources of an object. `tracedObject` is its counterpart in the run with the sentinels. */
export function addFlagSources(
  sources: ReadonlyMap<string, FieldSource>,
  object: Value,
  tracedObject: Value | undefined,
  flags: readonly string[],
  sentinels: readonly FlagSentinel[],
): ReadonlyMap<string, FieldSource> {
  if (flags.length === 0) return sources;
  const result = new Map(sources);

  function findInScalar(value: Value, tracedValue: Value | undefined): readonly FlagSource[] {
    if (tracedValue === undefined || isCollection(tracedValue) || equalValues(value, tracedValue)) return [];
    const lines = String(value).split("\n");
    return String(tracedValue)
      .split("\n")
      .flatMap((tracedLine, index) => {
        const line = lines[index] ?? "";
        const inLine = tracedLine === line ? [] : sentinels.filter(({ text }) => tracedLine.includes(text));
        return inLine.map(({ assignment }) => ({
          name: nameFlag(assignment),
          text: isMultiLineText(value) ? line : String(assignment.value),
        }));
      });
  }

  function findByKey(value: Value, { chartValue }: FieldSource): readonly FlagSource[] {
    const assignment = chartValue && findFlagAssignment(flags, chartValue.path);
    const isCovered = assignment?.keys.length && assignment.keys.length <= (chartValue?.path.length ?? 0);
    return isCovered ? [{ name: nameFlag(assignment), text: String(value) }] : [];
  }

  function visit(pointer: string, value: Value, tracedValue: Value | undefined): readonly FlagSource[] {
    const source = sources.get(pointer);
    if (source === undefined) return [];
    const traced = isCollection(value)
      ? [...value.entries()].flatMap(([key, child]) =>
          visit(appendToPointer(pointer, String(key)), child, valueAtKeyPath(tracedValue ?? null, [key])),
        )
      : findInScalar(value, tracedValue);
    const found = traced.length > 0 || isCollection(value) ? traced : findByKey(value, source);
    if (found.length > 0) result.set(pointer, { ...source, flags: found });
    return found;
  }

  visit("", object, tracedObject);
  return result;
}

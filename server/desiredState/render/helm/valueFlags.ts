/**
 * Reads and writes Helm's `--set` flags. The user's flags always reach Helm unchanged, so what is read here serves only
 * to select guesses and to word findings. Counterpart in Go: pkg/strvals.
 */

import { parseJson, printJson } from "../../../../shared/fieldpath/json.ts";
import { isCollection, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import type { ValueFlag } from "../model.ts";
import { startsWithKeys } from "./values.ts";

/** One `KEY=VALUE` of a flag. */
export interface FlagAssignment {
  /** Such as "--set-string". */
  readonly flag: string;
  /** The key path up to its first list index. Empty if the flag may set anything. */
  readonly keys: readonly string[];
  /** The whole `KEY=VALUE`, with its escapes. */
  readonly source: string;
  /** The value as it is written. */
  readonly text: string;
  /** Undefined unless the flag sets `keys` to a scalar. */
  readonly value: Value | undefined;
}

/** The key as it is written, with its escapes and list indexes. */
export function readAssignmentKey({ source }: FlagAssignment): string {
  return source.slice(0, source.indexOf("="));
}

/** Each of `flags` has the form `--set=ARGUMENT`. */
export function listFlagAssignments(flags: readonly string[]): readonly FlagAssignment[] {
  return flags.flatMap((word): readonly FlagAssignment[] => {
    const flag = word.slice(0, word.indexOf("="));
    const argument = word.slice(flag.length + 1);
    // Helm 4 also takes a whole JSON object.
    if (argument.trimStart().startsWith("{"))
      return [{ flag, keys: [], source: argument, text: argument, value: undefined }];
    const isLiteral = flag === "--set-literal";
    return (isLiteral ? [argument] : argument.split(/(?<!\\),(?=[^,={}"]{1,999}=)/)).flatMap((assignment) => {
      const [dottedKeys = ""] = assignment.split(/[=[]/, 1);
      if (!assignment.includes("=")) return [];
      const keys = splitDottedKeys(dottedKeys);
      const written = assignment.slice(assignment.indexOf("=") + 1);
      const text = isLiteral || flag === "--set-json" ? written : written.replace(/\\(.)/g, "$1");
      return {
        flag,
        keys,
        source: assignment,
        text,
        value: assignment[dottedKeys.length] === "=" ? readScalar(flag, text) : undefined,
      };
    });
  });
}

function readScalar(flag: string, text: string): Value | undefined {
  if (flag === "--set-literal") return text;
  if (flag === "--set-json") {
    const { value, problem } = parseJson(text);
    return problem !== undefined || isCollection(value) ? undefined : value;
  }
  if (text.startsWith("{")) return undefined;
  if (flag === "--set-string") return text;
  if (/^(?:true|false)$/i.test(text)) return text.toLowerCase() === "true";
  if (text.toLowerCase() === "null") return null;
  return /^(?:0|[+-]\d{1,15}|[1-9]\d{0,14})$/.test(text) ? Number(text) : text;
}

/** Finds the last assignment that sets the value at `keys`, a part of it, or a map around it. */
export function findFlagAssignment(flags: readonly string[], keys: readonly string[]): FlagAssignment | undefined {
  return listFlagAssignments(flags).findLast(
    (given) => startsWithKeys(keys, given.keys) || startsWithKeys(given.keys, keys),
  );
}

/**
 * Writes values as flags that follow `givenFlags`. Helm applies each kind of flag in turn, whatever their order, so a
 * key keeps the kind of flag that already sets it.
 */
export function composeValueFlags(values: Value | undefined, givenFlags: readonly string[]): readonly ValueFlag[] {
  const visit = (value: Value, keys: readonly string[]): readonly ValueFlag[] => {
    if (isMap(value) && (value.size > 0 || keys.length === 0))
      return [...value].flatMap(([key, child]) => visit(child, [...keys, key]));
    const given = findFlagAssignment(givenFlags, keys);
    const dottedKeys = keys.map((key) => key.replace(/[\\.,=[]/g, "\\$&")).join(".");
    const { flag, text } = chooseFlag(value, given?.flag);
    return [{ flag, assignment: `${dottedKeys}=${text}`, replacedKey: given && dottedKeys }];
  };
  return isMap(values) ? visit(values, []) : [];
}

function chooseFlag(value: Value, givenFlag: string | undefined): Pick<FlagAssignment, "flag" | "text"> {
  const asJson = { flag: "--set-json", text: printJson(value) };
  if (isCollection(value) || givenFlag === "--set-json") return asJson;
  const plainText = String(value);
  if (givenFlag === "--set-literal") return { flag: givenFlag, text: plainText };
  if (plainText.includes("\n")) return asJson;
  const text = plainText.replace(/[\\,]|^\{/g, "\\$&");
  if (givenFlag !== "--set-string" && readScalar("--set", text) === (typeof value === "string" ? text : value))
    return { flag: "--set", text };
  return typeof value === "string" || givenFlag === "--set-string" ? { flag: "--set-string", text } : asJson;
}

/** The form in which `Release.flags` holds a flag. */
export function joinValueFlag({ flag, assignment }: ValueFlag): string {
  return `${flag}=${assignment}`;
}

/** Splits a key such as `a.b\.c` as Helm does: an escaped dot belongs to its part. */
export function splitDottedKeys(dottedKeys: string): readonly string[] {
  return dottedKeys.split(/(?<!\\)\./).map((key) => key.replaceAll("\\.", "."));
}

/** Whether a flag or a JSON text may hold template code, also behind an escape. */
export function mayHoldTemplate(text: string): boolean {
  return /\{\\?\{|\\u007b/i.test(text);
}

/**
 * Finds the unquoted scalars that change when a chart's output passes through kustomize, which reads YAML 1.2 with
 * timestamps. Helm alone reads YAML 1.1, and keeps a date as text.
 */

import type { KeyPath } from "../../../../shared/manifest/setValue.ts";
import { resolveAlias } from "../../../../shared/yaml/node.ts";
import { getFields, type LocatedValue, listItems } from "../locatedValues.ts";
import type { RereadScalar } from "../model.ts";
import type { HelmObject } from "./yaml.ts";

const candidatePattern = /[-:,[] {0,99}(?:\d{4}-\d\d?-\d|(?:y|n|yes|no|on|off) {0,99}[\r\n,\]}#])/i;
const timestampPattern =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:([Tt ])(\d\d?):(\d\d?):(\d\d?)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?)?$/;

export function listRereadScalars({ locatedValue, text }: HelmObject): readonly RereadScalar[] {
  return candidatePattern.test(text) ? visit(locatedValue, [], false) : [];
}

function visit(located: LocatedValue, keys: KeyPath, isInFlow: boolean): readonly RereadScalar[] {
  const node = resolveAlias(located.node);
  // Kustomize writes an object's own annotations back as strings.
  if (keys.length === 2 && keys[0] === "metadata" && keys[1] === "annotations") return [];
  if (node.kind !== "scalar") {
    const children = [...getFields(located), ...listItems(located).entries()];
    return children.flatMap(([key, child]) => visit(child, [...keys, key], node.flow));
  }
  if (node.style !== "plain" || node.tag !== undefined) return [];
  if (typeof located.value === "boolean")
    return /^(?:true|false)$/i.test(node.text) ? [] : [{ keys, value: node.text }];
  // Kustomize quotes a scalar with a colon inside brackets before it reads it again.
  const value = isInFlow && node.text.includes(":") ? undefined : formatTimestamp(node.text);
  return value === undefined || value === node.text ? [] : [{ keys, value }];
}

/** Counterpart in Go: `parseTimestamp` of yaml.v3, and the JSON form of `time.Time`. */
function formatTimestamp(text: string): string | undefined {
  const [, year, month, day, separator = " ", hour = "0", minute = "0", second = "0", fraction = "", zone] =
    timestampPattern.exec(text) ?? [];
  if (year === undefined || (separator === " ") === (zone !== undefined)) return undefined;
  const pad = (digits = ""): string => digits.padStart(2, "0");
  const time = `${year}-${pad(month)}-${pad(day)}T${pad(hour)}:${pad(minute)}:${pad(second)}`;
  const parsed = new Date(`${time}Z`);
  if (Number.isNaN(parsed.getTime()) || !parsed.toISOString().startsWith(time)) return undefined;
  return time + `.${fraction}`.replace(/\.?0{0,9}$/, "") + (zone ?? "Z").replace(/^[+-]00:00$/, "Z");
}

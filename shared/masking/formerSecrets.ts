/**
 * Finds what an earlier version of an object had where a later one has a secret. A token that was moved into a Secret is
 * still valid, and a password that was replaced may be.
 */

import { isList, isMap, listAt, mapItems, mapValues, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import type { Range } from "../manifest/model.ts";
import { joinRanges } from "./ranges.ts";
import type { SecretSearch } from "./secretSearch.ts";

/** Each is compared with all the former lines of its field. */
const maxLinesWithSecrets = 200;

/**
 * Replaces the former secrets in `former`, and returns the same instance if it has none. The secrets of `current` are
 * what `search` finds, and its variables that come from a Secret.
 */
export function replaceFormerSecrets(
  former: Value,
  current: Value | undefined,
  replace: (secret: string) => string,
  search: SecretSearch = () => [],
): Value {
  if (current === undefined) return former;
  if (typeof former === "string" && typeof current === "string")
    return former === current
      ? former
      : replaceInLines(former.split("\n"), current.split("\n"), replace, search).join("\n");
  if (isMap(former) && isMap(current)) {
    const searchInside = withSecretVariables(search, current);
    const isFromSecret = valueAt(current, "valueFrom", "secretKeyRef") !== undefined;
    return mapValues(former, (child, key) =>
      isFromSecret && key === "value" && typeof child === "string"
        ? replace(child)
        : replaceFormerSecrets(child, current.get(key), replace, searchInside),
    );
  }
  if (!isList(former) || !isList(current)) return former;
  if (former.every(isText) && current.every(isText)) {
    // A script is one argument of many lines.
    const lines = replaceInLines(former.flatMap(splitLines), current.flatMap(splitLines), replace, search);
    let end = 0;
    return mapItems(former, (item) => {
      const start = end;
      end += splitLines(String(item)).length;
      return lines.slice(start, end).join("\n");
    });
  }
  const identify = (item: Value, index: number): string | number => stringAt(item, "name") ?? index;
  const currentItems = new Map(current.map((item, index) => [identify(item, index), item]));
  return mapItems(former, (item, index) =>
    replaceFormerSecrets(item, currentItems.get(identify(item, index)), replace, search),
  );
}

const isText = (value: Value): value is string => typeof value === "string";
const splitLines = (text: string): readonly string[] => text.split("\n");

/** A new line with a secret replaces the former line that starts alike, or else the one that stood in its place. */
function replaceInLines(
  former: readonly string[],
  current: readonly string[],
  replace: (secret: string) => string,
  search: SecretSearch,
): readonly string[] {
  const [formerSet, currentSet] = [new Set(former), new Set(current)];
  const newLines = current.flatMap((line, index) => {
    const ranges = formerSet.has(line) ? [] : joinRanges(search(line));
    const [first, last] = [ranges[0], ranges.at(-1)];
    return first && last ? { index, prefix: line.slice(0, first.start), suffix: line.slice(last.end) } : [];
  });
  if (newLines.length === 0) return former;
  const lostLines = former.flatMap((line, index) =>
    currentSet.has(line) || search(line).length > 0 ? [] : { line, index },
  );
  const replaced = [...former];
  for (const { index, prefix, suffix } of newLines.slice(0, maxLinesWithSecrets)) {
    const alike = prefix.trim() === "" ? [] : lostLines.filter(({ line }) => line.startsWith(prefix));
    const afterSame = lostLines.filter((lost) => former[lost.index - 1] === current[index - 1]);
    const inPlace = afterSame.length > 0 ? afterSame : lostLines.filter((lost) => lost.index === index);
    for (const { line, index: formerIndex } of alike.length > 0 ? alike : inPlace) {
      const start = line.startsWith(prefix) ? prefix.length : 0;
      const end = line.slice(start).endsWith(suffix) ? line.length - suffix.length : line.length;
      if (start < end) replaced[formerIndex] = line.slice(0, start) + replace(line.slice(start, end)) + line.slice(end);
    }
  }
  return replaced;
}

/** Within a container, also finds each `$(NAME)` or `$NAME` whose value comes from a Secret. */
function withSecretVariables(search: SecretSearch, container: Value): SecretSearch {
  const variables = listAt(container, "env");
  const importsSecret = listAt(container, "envFrom").some((source) => valueAt(source, "secretRef") !== undefined);
  if (variables.length === 0 && !importsSecret) return search;
  const isSecretByName = new Map<string, boolean>();
  const findVariables = (text: string): readonly Range[] =>
    [...text.matchAll(/\$[({]?(\w+)[)}]?/g)].flatMap(({ 0: match, 1: name = "", index }) =>
      // A name that the container does not declare may be a shell's own, but the kubelet's syntax is for imported ones.
      (isSecretByName.get(name) ?? (importsSecret && match.startsWith("$(")))
        ? { start: index, end: index + match.length }
        : [],
    );
  for (const variable of variables)
    isSecretByName.set(
      stringAt(variable, "name") ?? "",
      valueAt(variable, "valueFrom", "secretKeyRef") !== undefined ||
        findVariables(stringAt(variable, "value") ?? "").length > 0,
    );
  return (text) => [...search(text), ...findVariables(text)];
}

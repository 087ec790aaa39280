/**
 * The edits of an Application that stop an object from staying OutOfSync, without changing its manifest: server-side
 * diff, or an ignore rule.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { stringsAt, type Value } from "../../../../shared/fieldpath/value.ts";
import type { KeyPath } from "../../../../shared/manifest/setValue.ts";
import { removeSelectedFields } from "../../../../shared/ownership/consequences/comparison/normalize.ts";
import type { SettlingEdits, TargetObject } from "../fieldHandover.ts";
import { compareOptionsKey, readCompareOptions } from "./comparison.ts";
import { createIgnoreRule, respectOption } from "./fieldHandover.ts";

export function listApplicationSettlingEdits(
  application: Value,
  target: TargetObject,
  fields: readonly KeyPath[],
): SettlingEdits {
  const otherOptions = readCompareOptions(application).filter((option) => !option.startsWith("ServerSideDiff="));
  const dryRun = {
    keys: ["metadata", "annotations", compareOptionsKey],
    value: [...otherOptions, "ServerSideDiff=true"].join(","),
  };
  // With `RespectIgnoreDifferences`, ignoring a field in a list makes a sync keep the whole live list, and so discard
  // later edits of it.
  const freezesList =
    stringsAt(application, "spec", "syncPolicy", "syncOptions").includes(respectOption) &&
    fields.flat().some((key) => typeof key === "number");
  const item = createIgnoreRule(target, fields, toEveryItemPath);
  return { dryRun, ...(!freezesList && { hide: [{ keys: ["spec", "ignoreDifferences"], item }] }) };
}

/**
 * Builds a jq path that selects a defaulted field in every list item, including items that are added later. Undefined
 * if that would also hide a value that the manifest sets.
 */
function toEveryItemPath(object: Value, keys: KeyPath): string | undefined {
  if (typeof keys.at(-1) === "number" || keys.some((key) => typeof key === "string" && !/^[A-Za-z_]\w*$/.test(key)))
    return undefined;
  const selector = keys.map((key) => (typeof key === "number" ? { kind: "wildcard" as const } : key));
  const hidesWrittenValue = !equalValues(removeSelectedFields(object, selector), object);
  return hidesWrittenValue ? undefined : keys.map((key) => (typeof key === "number" ? "[]?" : `.${key}`)).join("");
}

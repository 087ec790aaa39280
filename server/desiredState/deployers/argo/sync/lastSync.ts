/**
 * Finds the ways in which a live Application will not follow the commit: its ApplicationSet does not update its spec,
 * or `manifest-generate-paths` does not cover the changed files.
 */

import path from "node:path";
import { equalValues } from "../../../../../shared/fieldpath/compare.ts";
import {
  isList,
  isMap,
  listAt,
  stringAt,
  stringsAt,
  type Value,
  valueAt,
  withEntry,
} from "../../../../../shared/fieldpath/value.ts";
import { removeSelectedFields } from "../../../../../shared/ownership/consequences/comparison/normalize.ts";
import type { FieldSelector } from "../../../../../shared/ownership/model/fieldSelector.ts";
import type { GitOpsObject } from "../../../../io/files/public.ts";
import type { LastSyncFacts, UnitHistory } from "../../deployer.ts";
import { maxFieldSelectors, parseJqPath, parseJsonPointer } from "../../fieldSelectors.ts";
import { parsePathGlob } from "../../globs.ts";
import { dropZeroValues } from "../../locatedFields.ts";
import { isDefaultBranch, looksPinned } from "../../sourceFolders.ts";
import { generatePathsKey } from "../annotations.ts";
import { isRegistrySource, listSources } from "../sources/source.ts";

export async function compareWithLastSync(controller: GitOpsObject, history: UnitHistory): Promise<LastSyncFacts> {
  const { spec, gap: ruleGap } = await findKeptSpec(controller, history);
  const application =
    spec === undefined || !isMap(controller.value) ? controller.value : new Map(controller.value).set("spec", spec);
  const unwatchedEdits = await listUnwatchedEdits(application, history);
  const gap = ruleGap ?? (await findUnknownBranch(application, history));
  return { ...(spec !== undefined && { spec }), ...(unwatchedEdits && { unwatchedEdits }), ...(gap && { gap }) };
}

/**
 * Returns the spec that a generated Application really ends up with, if its ApplicationSet never updates Applications
 * or keeps some of their live fields through `ignoreApplicationDifferences`.
 */
async function findKeptSpec(
  { generatedBy, value, name }: GitOpsObject,
  history: UnitHistory,
): Promise<Pick<LastSyncFacts, "spec" | "gap">> {
  const isNeverUpdated = /^create-(?:only|delete)$/.test(
    stringAt(generatedBy, "spec", "syncPolicy", "applicationsSync") ?? "",
  );
  const parsedSelectors = listAt(generatedBy, "spec", "ignoreApplicationDifferences")
    .filter((rule) => (stringAt(rule, "name") || name) === name)
    .flatMap((rule) => [
      ...stringsAt(rule, "jsonPointers").map(parseJsonPointer),
      ...stringsAt(rule, "jqPathExpressions").map(parseJqPath),
    ])
    .map((selector, index) => (index < maxFieldSelectors ? selector : undefined));
  const live = isNeverUpdated || parsedSelectors.length > 0 ? await history.fetchLiveController() : undefined;
  if (live === undefined) return {};
  const selectors = parsedSelectors.filter((selector) => selector !== undefined);
  const spec = valueAt(isNeverUpdated ? live : keepIgnoredFields(value, live, selectors), "spec") ?? null;
  const isSameSpec = (application: Value): boolean => equalValues(spec, valueAt(application, "spec") ?? null);
  const reason =
    "an expression in ignoreApplicationDifferences is not modelled, so the Application may keep some of its live fields";
  const gap = {
    cause: "unsupported",
    reason,
    nextStep: "Write it as a plain path, or compare with the live Application",
  } as const;
  return {
    ...(!isSameSpec(value) && { spec }),
    ...(selectors.length < parsedSelectors.length && !isSameSpec(live) && { gap }),
  };
}

/**
 * Returns the generated Application with the live values of its ignored fields. The ApplicationSet controller removes
 * the ignored fields from both objects, and sends their difference as a merge patch. A merge patch replaces a whole
 * list, so any other change in a list also drops the ignored fields in it.
 */
function keepIgnoredFields(generated: Value, live: Value, selectors: readonly FieldSelector[]): Value {
  const wanted = selectors.reduce(removeSelectedFields, generated);
  const current = selectors.reduce(removeSelectedFields, live);
  return selectors.reduce((application: Value, selector) => {
    const keys: string[] = [];
    for (const step of selector) {
      if (typeof step !== "string" || [generated, live].some((side) => isList(valueAt(side, ...keys)))) break;
      keys.push(step);
    }
    const wantedValue = valueAt(wanted, ...keys);
    const currentValue = valueAt(current, ...keys);
    return copyField(
      application,
      equalValues(dropZeroValues(wantedValue), dropZeroValues(currentValue)) ? live : wanted,
      keys,
    );
  }, generated);
}

/** Copies the field at a key path from `source` to `target`, or removes it from `target` if `source` lacks it. */
function copyField(target: Value, source: Value | undefined, [key, ...remainingKeys]: readonly string[]): Value {
  if (key === undefined || !isMap(target)) return target;
  const child = target.get(key);
  const sourceChild = valueAt(source, key);
  if (remainingKeys.length > 0 && child === undefined && !isMap(sourceChild)) return target;
  return withEntry(
    target,
    key,
    remainingKeys.length === 0 ? sourceChild : copyField(child ?? new Map(), sourceChild, remainingKeys),
  );
}

/**
 * Lists the Application's changed input files if `manifest-generate-paths` covers no changed file. Undefined for an
 * Application with several sources, whose shared cache is not modelled.
 * Counterparts in Go: `GetSourceRefreshPaths` and `AppFilesHaveChanged`.
 */
async function listUnwatchedEdits(application: Value, history: UnitHistory): Promise<readonly string[] | undefined> {
  const source = valueAt(application, "spec", "source");
  const patterns = (stringAt(application, "metadata", "annotations", generatePathsKey) ?? "")
    .split(";", maxFieldSelectors)
    .filter(Boolean);
  if (
    patterns.length === 0 ||
    source === undefined ||
    listSources(application)[0] !== source ||
    isRegistrySource(source)
  )
    return undefined;
  const comparison = valueAt(await history.fetchLiveController(), "status", "sync");
  const hasSameInputs = ["source", "destination"].every((key) =>
    equalValues(valueAt(comparison, "comparedTo", key) ?? null, valueAt(application, "spec", key) ?? null),
  );
  const changedFiles = hasSameInputs
    ? await history.listChangedFiles(stringAt(comparison, "revision") ?? "")
    : undefined;
  const isWatched = (pattern: string): boolean => {
    const watched = path.posix.join("/", pattern.startsWith("/") ? "" : (stringAt(source, "path") ?? ""), pattern, "/");
    const glob = parsePathGlob(watched.slice(1, -1).replace(/\*+/g, "*"));
    return (
      glob === undefined || changedFiles?.some((file) => `/${file}/`.startsWith(watched) || glob.test(file)) === true
    );
  };
  // If no file has changed since the compared revision, there is no edit that the patterns could miss.
  if (changedFiles === undefined || changedFiles.length === 0 || patterns.some(isWatched)) return undefined;
  const inputFiles = new Set(history.inputFiles);
  return changedFiles.filter((file) => inputFiles.has(file));
}

/**
 * The working tree is normally assumed to be the branch in `targetRevision`. Returns a gap if the commit switches to a
 * branch that this clone does not have.
 */
async function findUnknownBranch(application: Value, history: UnitHistory): Promise<LastSyncFacts["gap"]> {
  const listRevisions = (value: Value): readonly string[] =>
    listSources(value)
      .filter((source) => !isRegistrySource(source))
      .flatMap((source) => stringAt(source, "targetRevision") ?? []);
  const [branch, ...otherBranches] = new Set(listRevisions(application));
  if (branch === undefined || otherBranches.length > 0 || history.inputFiles.length === 0) return undefined;
  if (
    isDefaultBranch(branch) ||
    looksPinned(branch) ||
    !/^[a-z][\w./-]{0,200}$/i.test(branch) ||
    branch.startsWith("refs/")
  )
    return undefined;
  const live = await history.fetchLiveController();
  if (live === undefined || listRevisions(live).includes(branch) || !(await history.lacksRef(branch))) return undefined;
  return {
    cause: "unknown-input",
    reason: `targetRevision changes to ${branch}, which this clone does not have, so the working tree was checked instead`,
    nextStep: "Correct its name, or run git fetch",
  };
}

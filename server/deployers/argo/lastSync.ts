/** Where a live Application does not follow the commit: its ApplicationSet leaves it alone, or it does not watch the changed files. */
import path from "node:path";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isMap, listAt, stringAt, stringsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { GitOpsObject } from "../../files/gitOps.ts";
import type { LastSyncFacts, UnitHistory } from "../deployer.ts";
import { maxFieldSelectors, parseJqPath, parseJsonPointer } from "../fieldSelectors.ts";
import { parsePathGlob } from "../globs.ts";
import { isDefaultBranch, looksPinned } from "../sourceFolders.ts";
import { generatePathsKey } from "./annotations.ts";
import { isRegistrySource, listSources } from "./source.ts";

export async function compareWithLastSync(controller: GitOpsObject, history: UnitHistory): Promise<LastSyncFacts> {
  const own = await findKeptSpec(controller, history);
  const application = own === undefined || !isMap(controller.value) ? controller.value : new Map(controller.value).set("spec", own);
  const [unwatchedEdits, gap] = [await listUnwatchedEdits(application, history), await findUnknownBranch(application, history)];
  return { ...(own !== undefined && { own }), ...(unwatchedEdits && { unwatchedEdits }), ...(gap && { gap }) };
}

/** The spec of a generated Application, if its set does not update it or keeps some of its live fields. */
async function findKeptSpec({ generatedBy, value, name }: GitOpsObject, history: UnitHistory): Promise<Value | undefined> {
  const isNeverUpdated = /^create-(?:only|delete)$/.test(stringAt(generatedBy, "spec", "syncPolicy", "applicationsSync") ?? "");
  const keyPaths = listAt(generatedBy, "spec", "ignoreApplicationDifferences")
    .filter((rule) => (stringAt(rule, "name") || name) === name)
    .flatMap((rule) => [...stringsAt(rule, "jsonPointers").map(parseJsonPointer), ...stringsAt(rule, "jqPathExpressions").map(parseJqPath)])
    .slice(0, maxFieldSelectors)
    .flatMap((selector) => (selector?.every((step) => typeof step === "string") ? [selector] : []));
  const live = isNeverUpdated || keyPaths.length > 0 ? await history.fetchLiveController() : undefined;
  if (live === undefined) return undefined;
  const stored = isNeverUpdated ? live : keyPaths.reduce((application: Value, keys) => copyField(application, live, keys), value);
  const spec = valueAt(stored, "spec") ?? null;
  return equalValues(spec, valueAt(value, "spec") ?? null) ? undefined : spec;
}

/** Copies a field, or its absence. A list is left alone, since the controller's merge patch replaces it as a whole. */
function copyField(target: Value, source: Value | undefined, [key, ...remainingKeys]: readonly string[]): Value {
  if (key === undefined || !isMap(target)) return target;
  const [child, sourceChild] = [target.get(key), valueAt(source, key)];
  if (remainingKeys.length > 0 && child === undefined && !isMap(sourceChild)) return target;
  const value = remainingKeys.length === 0 ? sourceChild : copyField(child ?? new Map(), sourceChild, remainingKeys);
  return value === undefined ? new Map([...target].filter(([name]) => name !== key)) : new Map(target).set(key, value);
}

/** Counterparts in Go: `GetSourceRefreshPaths` and `AppFilesHaveChanged`. Several sources share a cache in ways that are not modelled. */
async function listUnwatchedEdits(application: Value, history: UnitHistory): Promise<readonly string[] | undefined> {
  const source = valueAt(application, "spec", "source");
  const patterns = (stringAt(application, "metadata", "annotations", generatePathsKey) ?? "").split(";", maxFieldSelectors).filter(Boolean);
  if (patterns.length === 0 || source === undefined || listSources(application)[0] !== source || isRegistrySource(source)) return undefined;
  const comparison = valueAt(await history.fetchLiveController(), "status", "sync");
  const hasSameInputs = ["source", "destination"].every((key) =>
    equalValues(valueAt(comparison, "comparedTo", key) ?? null, valueAt(application, "spec", key) ?? null),
  );
  const changedFiles = hasSameInputs ? await history.listChangedFiles(stringAt(comparison, "revision") ?? "") : undefined;
  const isWatched = (pattern: string): boolean => {
    const watched = path.posix.join("/", pattern.startsWith("/") ? "" : (stringAt(source, "path") ?? ""), pattern, "/");
    const glob = parsePathGlob(watched.slice(1, -1).replace(/\*+/g, "*"));
    return glob === undefined || changedFiles?.some((file) => `/${file}/`.startsWith(watched) || glob.test(file)) === true;
  };
  // Without a changed file, the user is asking what the next commit would do.
  if (changedFiles === undefined || changedFiles.length === 0 || patterns.some(isWatched)) return undefined;
  const inputFiles = new Set(history.inputFiles);
  return changedFiles.filter((file) => inputFiles.has(file));
}

/** A branch is taken for the working tree. That is doubtful only if the commit switches to one that the clone does not have. */
async function findUnknownBranch(application: Value, history: UnitHistory): Promise<LastSyncFacts["gap"]> {
  const listRevisions = (value: Value): readonly string[] =>
    listSources(value).flatMap((source) => (isRegistrySource(source) ? [] : (stringAt(source, "targetRevision") ?? [])));
  const [branch, ...otherBranches] = new Set(listRevisions(application));
  if (branch === undefined || otherBranches.length > 0 || history.inputFiles.length === 0) return undefined;
  if (isDefaultBranch(branch) || looksPinned(branch) || !/^[a-z][\w./-]{0,200}$/i.test(branch) || branch.startsWith("refs/"))
    return undefined;
  const live = await history.fetchLiveController();
  if (live === undefined || listRevisions(live).includes(branch) || !(await history.lacksRef(branch))) return undefined;
  return {
    cause: "unknown-input",
    reason: `targetRevision changes to ${branch}, which this clone does not have, so the working tree was checked instead`,
    nextStep: "Correct its name, or run git fetch",
  };
}

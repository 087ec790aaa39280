import { type FieldPath, field, fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isList, stringAt, valueAt } from "../../shared/fieldpath/value.ts";
import { touchesPlaceholder } from "../../shared/manifest/placeholders.ts";
import { type DefinedVersion, isCrd, listCrdVersions, type MergeChange, mergeChanges } from "../../shared/ownership/crdMerging.ts";
import type { Statement } from "../../shared/ownership/finding.ts";
import { getCurrentObject, type Snapshot } from "../../shared/ownership/snapshot.ts";
import { findRemovedStoredVersions } from "../../shared/ownership/stateRefusals.ts";
import { formatList, pluralize } from "../../shared/ownership/words.ts";
import { quoteCommand } from "./advice/tool.ts";
import type { Rule, RuleFinding } from "./rule.ts";

/**
 * This change to a CustomResourceDefinition affects the `managedFields` of existing objects: a list or map gets a different merge strategy,
 * or a version is removed or no longer served.
 *
 * When a list becomes atomic, every manager that owned an item owns the whole list: their next applies conflict, and a forced one deletes
 * the others' items. When a list stops being atomic, only the items in the next apply stay owned. The rest are never removed, and until
 * that apply other managers can take items without a conflict. With new merge keys, existing entries match no item. If a `managedFields`
 * entry refers to a removed version, every server-side apply of that object fails.
 *
 * Removing a version that `status.storedVersions` still lists is an error: the API server rejects the definition.
 *
 * What to do: keep the CRD as it is, or change it before any of its objects are applied. Keep an old version with `served: false` until no
 * `managedFields` entry refers to it.
 */
export const crdOwnershipChange: Rule = {
  code: "crd-ownership-change",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { object, live, applier, kind } = snapshot;
    if (!isCrd(object) || live.state !== "live" || live.stale !== undefined || (!applier.decided && !applier.ask)) return;
    const reportAt = (path: FieldPath, statement: Omit<RuleFinding, "path">): void => report({ path, ...statement });
    const group = stringAt(object.value, "spec", "group") ?? "";
    const [sent, current] = [listCrdVersions(object.value), listCrdVersions(live.live.object)];
    if (sent.some(({ path }) => touchesPlaceholder(object, [...path, field("name")], kind.type))) return;
    const names = new Set(sent.map(({ name }) => name));
    const removedVersions = current.filter(({ name }) => !names.has(name));
    if (sent.length > 0 && removedVersions.length > 0)
      reportAt(fieldPath("spec", "versions"), describeRemoved(snapshot, group, removedVersions));
    for (const version of sent) {
      const before = current.find(({ name }) => name === version.name);
      if (before === undefined) continue;
      if (before.served === true && version.served === false)
        reportAt([...version.path, field("served")], describeUnserved(`${group}/${version.name}`));
      const changes = mergeChanges(version, before);
      if (changes.length > maxFindings)
        reportAt([...version.path, ...fieldPath("schema", "openAPIV3Schema")], describeMany(version, changes));
      else for (const change of changes) reportAt(change.path, describeChange(change));
    }
  },
};

const keepMerging = "Keep the live merge settings if several managers write these objects";

/** Limit per CRD version; further changes are summarized in one finding. */
const maxFindings = 5;

/** Describes the effect on managedFields, as observed on a real server. */
function describeChange({ name, what, live, sent, becomes }: MergeChange): Statement {
  const item = what === "list" ? "an item" : "a key";
  const consequence = {
    atomic: `applies that set ${item} of it will fail, and forced ones delete what others put there`,
    granular: `what the next apply lacks will stay in the ${what}, and others can overwrite ${item} without a conflict`,
    rekeyed:
      "the old managedFields entries match no item, so others can overwrite items without a conflict, and items that a file drops will stay",
  }[becomes];
  return {
    verdict: "changes",
    detail: `change how ${name.slice(1)} merges in existing objects (live ${live}, file ${sent}): ${consequence}`,
    advice: keepMerging,
  };
}

function describeMany(version: DefinedVersion, changes: readonly MergeChange[]): Statement {
  const fieldNames = changes.map(({ name }) => name.slice(1));
  return {
    verdict: "changes",
    detail: `change how ${changes.length} lists and maps of version ${version.name} merge in existing objects (${formatList(fieldNames, 5)})`,
    advice: keepMerging,
  };
}

function describeRemoved(snapshot: Snapshot, group: string, removedVersions: readonly DefinedVersion[]): Omit<RuleFinding, "path"> {
  const stored = findRemovedStoredVersions(snapshot);
  if (stored.length > 0) {
    const detail = `${formatList(stored)} can't be removed while status.storedVersions lists ${pluralize(stored.length, "it", "them")}`;
    return { severity: "error", verdict: "fails", detail, advice: adviseStorageMigration(snapshot, stored) };
  }
  const them = pluralize(removedVersions.length, "it", "them");
  return {
    verdict: "changes",
    detail: `remove ${formatList(removedVersions.map(({ name }) => `${group}/${name}`))}: server-side apply then fails for objects last written at ${them}`,
    advice: `Keep ${them} with served: false`,
  };
}

/** Rewriting an object stores it at the current storage version, so that must be a version that stays. */
function adviseStorageMigration(snapshot: Snapshot, removed: readonly string[]): string {
  const live = getCurrentObject(snapshot.live);
  const versions = valueAt(live, "spec", "versions");
  const storage = stringAt(isList(versions) ? versions.find((version) => valueAt(version, "storage") === true) : undefined, "name");
  if (storage === undefined || removed.includes(storage))
    return `Keep ${formatList(removed)} with storage: false for this apply, then rewrite the stored objects and update status.storedVersions`;
  const rewrite = quoteCommand(snapshot, () => [
    ["get", snapshot.object.name ?? "", "-A", "-ojson"],
    ["replace", "-f-"],
  ]);
  const patch = JSON.stringify({ status: { storedVersions: [storage] } });
  const update = quoteCommand(snapshot, (resource) => [["patch", resource, "--subresource=status", "--type=merge", "-p", patch]]);
  return `First rewrite the stored objects with ${rewrite ?? "kubectl replace"}, then update the list with ${update ?? "kubectl patch"}`;
}

function describeUnserved(version: string): Statement {
  return {
    verdict: "changes",
    detail: `stop serving ${version}: kubectl can't apply files at that version then`,
    advice: "Move your manifests to a served version first",
  };
}

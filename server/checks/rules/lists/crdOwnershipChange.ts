import { printJson } from "../../../../shared/fieldpath/json.ts";
import { type FieldPath, field, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson, listAt, stringAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import type { Advice, FindingStatement } from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import {
  type CrdVersion,
  findMergeStrategyChanges,
  isCrdType,
  listCrdVersions,
  type MergeStrategyChange,
} from "../../../../shared/ownership/refusals/crdMerging.ts";
import { findRemovedStoredVersions } from "../../../../shared/ownership/refusals/validation/stateRefusals.ts";
import { getShellSyntax } from "../../../../shared/util/shellQuoting.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import { buildKubectlPipeline } from "../advice/tool.ts";
import type { PlainFinding, Rule } from "../rule.ts";

/**
 * This change to a CustomResourceDefinition affects the `managedFields` of existing objects: a list or map gets a
 * different merge strategy, or a version is removed or no longer served.
 *
 * When a list becomes atomic, every manager that owned an item owns the whole list: their next applies conflict, and a
 * forced one deletes the others' items. When a list stops being atomic, only the items in the next apply stay owned.
 * The rest are never removed, and until that apply other managers can take items without a conflict. With new merge
 * keys, existing entries match no item. If a `managedFields` entry refers to a removed version, every server-side apply
 * of that object fails.
 *
 * Removing a version that `status.storedVersions` still lists is an error: the API server rejects the definition.
 *
 * What to do: keep the CRD as it is, or change it before any of its objects are applied. Keep an old version with
 * `served: false` until no `managedFields` entry refers to it.
 */
export const crdOwnershipChange: Rule = {
  code: "crd-ownership-change",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { object, live, applier, kind } = snapshot;
    if (!isCrdType(object) || live.state !== "live" || live.stale !== undefined || (!applier.decided && !applier.ask))
      return;
    const reportAt = (path: FieldPath, statement: Omit<PlainFinding, "path">): void => report({ path, ...statement });
    const group = stringAt(object.value, "spec", "group") ?? "";
    const manifestVersions = listCrdVersions(object.value);
    const liveVersions = listCrdVersions(live.live.object);
    if (manifestVersions.some(({ path }) => hasPlaceholderAtOrBelow(object, [...path, field("name")], kind.type)))
      return;
    const manifestVersionNames = new Set(manifestVersions.map(({ name }) => name));
    const removedVersions = liveVersions.filter(({ name }) => !manifestVersionNames.has(name));
    if (manifestVersions.length > 0 && removedVersions.length > 0)
      reportAt(fieldPath("spec", "versions"), describeRemovedVersions(snapshot, group, removedVersions));
    for (const version of manifestVersions) {
      const liveVersion = liveVersions.find(({ name }) => name === version.name);
      if (liveVersion === undefined) continue;
      if (liveVersion.served === true && version.served === false)
        reportAt([...version.path, field("served")], describeUnservedVersion(`${group}/${version.name}`));
      const changes = findMergeStrategyChanges(version, liveVersion);
      if (changes.length > maxFindingsPerVersion)
        reportAt([...version.path, ...fieldPath("schema", "openAPIV3Schema")], summarizeMergeChanges(version, changes));
      else for (const change of changes) reportAt(change.path, describeMergeStrategyChange(change));
    }
  },
};

const keepMergeSettingsAdvice = "Keep the live merge settings if several managers write these objects";

/** Above this count, the changes to a CRD version are summarized in one finding. */
const maxFindingsPerVersion = 5;

/** Describes how a change of merge strategy affects existing managedFields, as observed on a real API server. */
function describeMergeStrategyChange({
  name,
  collectionKind,
  liveStrategy,
  sentStrategy,
  newMergeBehavior,
}: MergeStrategyChange): FindingStatement {
  const itemNoun = collectionKind === "list" ? "an item" : "a key";
  const consequence = {
    atomic: `applies that set ${itemNoun} of it will fail, and forced ones delete what others put there`,
    granular: `what the next apply lacks will stay in the ${collectionKind}, and others can overwrite ${itemNoun} without a conflict`,
    rekeyed:
      "the old managedFields entries match no item, so others can overwrite items without a conflict, and items that a file drops will stay",
  }[newMergeBehavior];
  return {
    verdict: "changes",
    detail: `change how ${name.slice(1)} merges in existing objects (live ${liveStrategy}, file ${sentStrategy}): ${consequence}`,
    advice: keepMergeSettingsAdvice,
  };
}

function summarizeMergeChanges(version: CrdVersion, changes: readonly MergeStrategyChange[]): FindingStatement {
  const fieldNames = changes.map(({ name }) => name.slice(1));
  return {
    verdict: "changes",
    detail: `change how ${changes.length} lists and maps of version ${version.name} merge in existing objects (${formatList(fieldNames, 5)})`,
    advice: keepMergeSettingsAdvice,
  };
}

function describeRemovedVersions(
  snapshot: Snapshot,
  group: string,
  removedVersions: readonly CrdVersion[],
): Omit<PlainFinding, "path"> {
  const removedStoredVersions = findRemovedStoredVersions(snapshot);
  if (removedStoredVersions.length > 0) {
    const detail = `${formatList(removedStoredVersions)} can't be removed while status.storedVersions lists ${pluralize(removedStoredVersions.length, "it", "them")}`;
    return { severity: "error", verdict: "fails", detail, ...adviseStorageMigration(snapshot, removedStoredVersions) };
  }
  const pronoun = pluralize(removedVersions.length, "it", "them");
  return {
    verdict: "changes",
    detail: `remove ${formatList(removedVersions.map(({ name }) => `${group}/${name}`))}: server-side apply then fails for objects last written at ${pronoun}`,
    advice: `Keep ${pronoun} with served: false`,
  };
}

/**
 * Advises how to migrate stored objects off the removed versions. Rewriting an object stores it at the current storage
 * version, so that version must not be among them.
 */
function adviseStorageMigration(snapshot: Snapshot, removedVersionNames: readonly string[]): Advice {
  const versions = listAt(getUpToDateLiveObject(snapshot.live), "spec", "versions");
  const storageVersion = stringAt(
    versions.find((version) => valueAt(version, "storage") === true),
    "name",
  );
  if (storageVersion === undefined || removedVersionNames.includes(storageVersion))
    return {
      advice: `Keep ${formatList(removedVersionNames)} with storage: false for this apply, then rewrite the stored objects and update status.storedVersions`,
    };
  const patch = fromPlainJson({ status: { storedVersions: [storageVersion] } });
  // Replacing each object with itself changes no value, so the status patch is the only effect.
  const effect = { kind: "mergePatch", patch, subresource: "status" } as const;
  const rewriteCommand = buildKubectlPipeline(snapshot, "migrate the stored objects", effect, () => [
    ["get", snapshot.object.name ?? "", "-A", "-ojson"],
    ["replace", "-f-"],
  ]);
  const updateStatusCommand = buildKubectlPipeline(snapshot, "update status.storedVersions", effect, (resource) => [
    ["patch", resource, "--subresource=status", "--type=merge", "-p", printJson(patch)],
  ]);
  return {
    advice: "First rewrite the stored objects, then update status.storedVersions",
    command: rewriteCommand &&
      updateStatusCommand && {
        ...rewriteCommand,
        line: getShellSyntax().joinSteps([rewriteCommand.line, updateStatusCommand.line]),
      },
  };
}

function describeUnservedVersion(groupVersion: string): FindingStatement {
  return {
    verdict: "changes",
    detail: `stop serving ${groupVersion}: kubectl can't apply files at that version then`,
    advice: "Move your manifests to a served version first",
  };
}

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getManagerRole } from "../../../../shared/ownership/owners/roles.ts";
import { isServerSideOrUnknownApplier } from "../../../../shared/ownership/prediction/schemaProblems.ts";
import {
  type BlockingEntry,
  findEntriesBlockingApply,
} from "../../../../shared/ownership/refusals/validation/oldVersionEntries.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  getServerSideFailureVerdict,
} from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { buildEntryVersionRepair } from "../advice/entryVersions.ts";
import { buildKubectlPipeline } from "../advice/tool.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * The `managedFields` of the live object contain an entry that the API server cannot read, so every server-side apply
 * of the object fails, forced ones too.
 *
 * An entry at an old version of a custom resource can have the same effect, because the server converts the object to
 * the version of each entry. That fails if the CRD has dropped the version. Without a conversion webhook it also fails
 * if the object has a field that the old version lacks, whether that version is served or not. If the CRD cannot be
 * read, an entry at a version that is not served is a warning.
 *
 * What to do: record an old entry at the current version with the finding's command, which keeps all owners. For an
 * entry that cannot be read, remove all entries with a patch that replaces `/metadata/managedFields` with `[{}]`. That
 * erases all ownership information.
 */
export const unreadableOwners: Rule = {
  code: "unreadable-owners",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { live } = snapshot;
    if (live.state !== "live" || live.stale !== undefined || !isServerSideOrUnknownApplier(snapshot)) return;
    const path = fieldPath("kind");
    const { problems, managedFields } = live.live;
    const [firstProblem] = problems;
    const [blockingEntry] = findEntriesBlockingApply(snapshot);
    const unservedEntry =
      snapshot.liveCrd === undefined ? findEntryAtUnservedVersion(snapshot, managedFields) : undefined;
    if (firstProblem !== undefined) {
      report({
        path,
        verdict: getServerSideFailureVerdict(snapshot),
        detail: `forced or not, the server can't read ${problems.length} of its managedFields entries (${firstProblem})`,
        advice: "Reset managedFields with kubectl patch",
        command: buildKubectlPipeline(
          snapshot,
          "reset managedFields",
          { kind: "mergePatch", patch: resetManagedFieldsPatch },
          (resource) => [["patch", resource, "--type=merge", "-p", printJson(resetManagedFieldsPatch)]],
        ),
      });
    } else if (blockingEntry !== undefined) {
      report(describeBlockingEntry(snapshot, blockingEntry));
    } else if (unservedEntry !== undefined) {
      const { apiVersion } = unservedEntry;
      report({
        path,
        severity: "warning",
        verdict: "mayFail",
        detail: `what ${formatOwnerNames(snapshot, [unservedEntry])} set is recorded at ${apiVersion}, which is no longer served`,
        advice: `Keep ${apiVersion} in the CRD with served: false`,
        managers: [unservedEntry],
        certainty: { kind: "serverDecides", reason: `only the server knows whether its CRD still lists ${apiVersion}` },
      });
    }
  },
};

/**
 * Builds the finding for a managedFields entry whose API version makes every server-side apply fail. Its command
 * repairs all such entries, since the apply fails as long as one remains.
 */
function describeBlockingEntry(snapshot: Snapshot, { entry, unfitPath }: BlockingEntry): RuleFinding {
  const { object, kind } = snapshot;
  const entries = findEntriesBlockingApply(snapshot).map((blockingEntry) => blockingEntry.entry);
  const owner = formatOwnerNames(snapshot, [entry]);
  const problem =
    unfitPath === undefined ? "the CRD no longer has" : `does not accept ${formatShortFieldPath(unfitPath)}`;
  const isInFile = unfitPath !== undefined && valueAtPath(object.value, unfitPath, kind.type) !== undefined;
  const mayReturn = kind.served?.includes(entry.apiVersion) === true && getManagerRole(snapshot, entry) !== "own";
  return {
    path: isInFile ? unfitPath : fieldPath("kind"),
    verdict: getServerSideFailureVerdict(snapshot),
    detail: `forced or not, what ${owner} set is recorded at ${entry.apiVersion}, which ${problem}`,
    advice: `Record the managedFields entry of ${owner} at ${object.apiVersion}${mayReturn ? ", and have it write at that version from now on" : ""}`,
    command: buildEntryVersionRepair(snapshot, entries),
    managers: entries,
  };
}

const resetManagedFieldsPatch = fromPlainJson({ metadata: { managedFields: [{}] } });

/** Finds a managedFields entry whose version of the object's API group is not served. */
function findEntryAtUnservedVersion(
  { kind, object }: Snapshot,
  entries: readonly ManagedFieldsEntry[],
): ManagedFieldsEntry | undefined {
  const groupPrefix = object.apiVersion.slice(0, object.apiVersion.indexOf("/") + 1);
  return entries.find(
    ({ apiVersion }) => apiVersion.startsWith(groupPrefix) && kind.served?.includes(apiVersion) === false,
  );
}

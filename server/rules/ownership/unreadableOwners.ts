import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { isServerSideOrUnknownApplier } from "../../../shared/ownership/validation/schemaProblems.ts";
import { formatOwnerNames, getServerSideFailureVerdict } from "../../../shared/ownership/words.ts";
import { buildKubectlPipeline } from "../advice/tool.ts";
import type { Rule } from "../rule.ts";

/**
 * The `managedFields` of the live object contain an entry that the API server cannot read, so every server-side apply of the object fails,
 * forced ones too.
 *
 * An entry at a version that the CRD has dropped has the same effect. If the CRD still lists the version but no longer serves it, the apply
 * succeeds. Only the server can tell these cases apart, so this is a warning.
 *
 * What to do: repair the entry, or remove all entries with a JSON patch that replaces `/metadata/managedFields` with `[{}]`. That erases
 * all ownership information.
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
    const unservedEntry = findEntryAtUnservedVersion(snapshot, managedFields);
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

const resetManagedFieldsPatch = fromPlainJson({ metadata: { managedFields: [{}] } });

/** Finds a managedFields entry whose version of the object's API group is not served. */
function findEntryAtUnservedVersion({ kind, object }: Snapshot, entries: readonly ManagedFieldsEntry[]): ManagedFieldsEntry | undefined {
  const groupPrefix = object.apiVersion.slice(0, object.apiVersion.indexOf("/") + 1);
  return entries.find(({ apiVersion }) => apiVersion.startsWith(groupPrefix) && kind.served?.includes(apiVersion) === false);
}

import { type FieldSet, fieldSetFromPaths, has, hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { listSnapshotsPerApplier } from "../../../../shared/ownership/owners/appliers/inferApplier.ts";
import { isSelfConflict } from "../../../../shared/ownership/owners/owners.ts";
import { differsFromOthers, listOverwrittenFields } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { listTakenPlaceholders } from "../../../../shared/ownership/prediction/placeholderConflicts.ts";
import { type FieldConflict, predict } from "../../../../shared/ownership/prediction/predict.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { describeValueChange } from "../../../../shared/ownership/wording/changeText.ts";
import { nameFieldBriefly } from "../../../../shared/ownership/wording/fieldNames.ts";
import { formatOwnerNames, getServerSideFailureVerdict } from "../../../../shared/ownership/wording/words.ts";
import type { RowFinding, Rule, RuleFinding } from "../rule.ts";
import { describeConflict } from "./conflictMessages.ts";

/**
 * Another field manager owns this field with a different value. Without force, the API server rejects the whole object
 * with a 409.
 *
 * Reported only where the manifest is applied server-side and without force: plain `kubectl apply` and Flux don't fail
 * on this. An atomic list or map counts as one field: a change of one item replaces all of it.
 *
 * If it is [not known who applies the file](../configure.md#say-who-applies-a-file), and another manager owns the
 * field whichever likely tool does, this is a warning.
 *
 * It is a warning too if another manager has taken a field in which the file has a
 * [placeholder](../kubectl.md#placeholders): the apply fails unless your pipeline fills in their value.
 *
 * If the other manager is a tool that used to deploy this object, [remove that
 * manager](../field-still-there.md#2-remove-the-old-manager) with the finding's command. That ends all conflicts with
 * it, while force takes only the fields that change now.
 *
 * A first install by Helm 4 also applies the chart's `crds/`, and conflicts with whoever installed another version of
 * them. Apply them yourself, and install with `--skip-crds`. To have Flux upgrade a chart's CRDs, set
 * `upgrade.crds: CreateReplace` in the HelmRelease.
 *
 * Writing the live value does not end the other manager's ownership, so your next change of the field conflicts again.
 * After an edit by hand, Take theirs therefore ends with a command that makes the field yours again. If you skip it,
 * that next conflict offers it once more.
 *
 * If a controller such as an HPA is known to keep setting the field, remove it from your file. Otherwise the advice
 * depends on whether you, they or both changed the field since it was [last applied](../concepts.md#glossary). Where
 * that does not decide, the finding states the choices and recommends none.
 *
 * Nothing is left to choose if the file already has all of the other manager's changes to a list or text: force once.
 *
 * "The HPA" is read from managedFields, and its entry outlives it. If you have deleted it, keep the field and
 * force once.
 *
 * What to do: run `kubectl ownership resolve`, or take a quick fix. You can keep your value by force, take the live
 * one, merge a list, or leave the field to the other manager. Force is not advised while it would overwrite an injected
 * value or a Secret's.
 */
export const applyConflict: Rule = {
  code: "apply-conflict",
  severity: "error",
  check(snapshot, { conflicts }, report) {
    reportUnavoidableConflicts(snapshot, report);
    for (const conflict of conflicts.filter(({ managers }) => !isSelfConflict(snapshot, managers)))
      report({
        ...locateConflict(snapshot, conflict),
        verdict: getServerSideFailureVerdict(snapshot),
        ...describeConflict(snapshot, conflict),
      });
    for (const { conflict, taken } of listTakenPlaceholders(snapshot))
      if (!taken) report(describeTakenPlaceholder(snapshot, conflict, taken));
  },
};

/**
 * If the applier is unknown, reports the conflicts over fields that are another manager's for every likely tool. The
 * tools that pass overwrite that value, or leave one that is not the file's. If all tools fail on a field,
 * `findFindingsForEveryManager` reports that field instead.
 */
function reportUnavoidableConflicts(snapshot: Snapshot, report: (finding: RuleFinding) => void): void {
  const snapshots = listSnapshotsPerApplier(snapshot);
  const failingSnapshot = snapshots.find((candidate) => listForeignConflicts(candidate).length > 0);
  if (failingSnapshot === undefined) return;
  const toPaths = (fields: readonly FieldConflict[]): FieldSet => fieldSetFromPaths(fields.map(({ path }) => path));
  const effects = snapshots.map((candidate) => ({
    candidate,
    refused: toPaths(listForeignConflicts(candidate)),
    overwritten: toPaths(listOverwrittenFields(candidate)),
  }));
  for (const conflict of listForeignConflicts(failingSnapshot)) {
    const passingEffects = effects.filter(({ refused }) => !has(refused, conflict.path));
    const sparingEffects = passingEffects.filter(({ overwritten }) => !hasAtOrBelow(overwritten, conflict.path));
    if (passingEffects.length === 0 || !sparingEffects.every(({ candidate }) => differsFromOthers(candidate, conflict)))
      continue;
    const alternative = sparingEffects.length === 0 ? ", or else overwrite another manager's value" : "";
    const { detail, holdsValues } = describeConflict(failingSnapshot, conflict);
    report({
      ...locateConflict(snapshot, conflict),
      severity: "warning",
      verdict: "failsIf",
      detail: `with --server-side${alternative}: ${detail}`,
      holdsValues,
      missingInput: "applier" as const,
    });
  }
}

function listForeignConflicts(snapshot: Snapshot): readonly FieldConflict[] {
  return predict(snapshot).conflicts.filter(({ managers }) => !isSelfConflict(snapshot, managers));
}

export function describeTakenPlaceholder(snapshot: Snapshot, field: FieldConflict, isOverwritten: boolean): RowFinding {
  const owner = formatOwnerNames(snapshot, field.managers);
  const name = nameFieldBriefly(field.path);
  const condition = "unless it fills in their value";
  return {
    ...locateConflict(snapshot, field),
    severity: "warning",
    certainty: { kind: "serverDecides", reason: "it depends on what is filled in" },
    ...(isOverwritten
      ? { verdict: "changes", detail: `undo ${owner} ${condition}: ${name}` }
      : { verdict: "failsIf", detail: `${condition}: ${owner} has taken ${name}` }),
  };
}

/** Builds the properties that all findings about a conflict or an overwrite share. */
export function locateConflict(
  snapshot: Snapshot,
  conflict: FieldConflict,
): Pick<RowFinding, "path" | "managers" | "certainty" | "rows" | "identity"> {
  return {
    rows: findRowsOf(snapshot, [conflict]),
    path: conflict.path,
    managers: conflict.managers,
    certainty: conflict.certainty,
    identity: `${formatOwnerNames(snapshot, conflict.managers)}: ${describeValueChange(snapshot, conflict)}`,
  };
}

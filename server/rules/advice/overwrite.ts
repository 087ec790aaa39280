import { isList, isMap } from "../../../shared/fieldpath/value.ts";
import { survivesIfOmitted } from "../../../shared/ownership/droppedFields.ts";
import { type Advice, adviseRemoval } from "../../../shared/ownership/finding.ts";
import { findKnownManager } from "../../../shared/ownership/managers.ts";
import type { FieldConflict } from "../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { isRequired } from "../../../shared/ownership/withoutField.ts";
import { isAutomaticWriter } from "../applyConflict.ts";
import { describeLastAppliedEdit } from "./lastApplied.ts";
import { adviseOptOut } from "./platforms.ts";

/** Advice for an apply that overwrites another manager's field without a conflict. */
export function adviseOnOverwrite(snapshot: Snapshot, conflict: FieldConflict): Advice {
  const { managers } = conflict;
  const optOutAdvice = adviseOptOut(snapshot, managers);
  if (optOutAdvice !== undefined) return { advice: optOutAdvice };
  if (managers.every((owner) => findKnownManager(owner)?.kind === "deployer"))
    return { advice: "Deploy this object from one place only, or use the same value in both" };
  return (
    (isAutomaticWriter(managers) ? adviseLeavingToController(snapshot, conflict) : undefined) ?? {
      advice: "To keep the live value, copy it into the file",
    }
  );
}

/** Advises how to leave the field to a controller. A client-side apply deletes what it sent before, even if another manager owns it now. */
function adviseLeavingToController(snapshot: Snapshot, conflict: FieldConflict): Advice | undefined {
  const { applier, object } = snapshot;
  const { path, managers, sent } = conflict;
  const outcomeClause = managers.length === 1 ? " and it decides" : " and they decide";
  // A non-empty list or map must stay in the file, or a new cluster would lack its items.
  const hasContent = isList(sent) ? sent.length > 0 : isMap(sent) && sent.size > 0;
  const isRemovable = !hasContent && !isRequired(object, path);
  if (isRemovable && survivesIfOmitted(snapshot, conflict)) return adviseRemoval(outcomeClause);
  const ignoreFieldAdvice = snapshot.policy?.advice?.ignoreField;
  if (ignoreFieldAdvice !== undefined) return { advice: ignoreFieldAdvice };
  if (!isRemovable || !applier.decided) return undefined;
  if (applier.with === "helm3") return adviseRemoval(`${outcomeClause}, after one reset to the default`);
  return applier.with === "client-side" ? adviseRemoval(`, but first ${describeLastAppliedEdit(snapshot, path)}`) : undefined;
}

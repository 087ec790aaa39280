/** Finds the edits that prevent a loss of data: the undo of its cause, and what the deployer needs to keep the data. */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { ObjectName } from "../../../shared/ownership/model/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import type {
  FixStep,
  KeepFix,
  LossFixes,
  PlanFinding,
  PlannedObject,
  PredictedUnit,
} from "../../applyPlan/types/public.ts";
import { losesClaims } from "../../checks/rules/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { isWithin } from "../../io/files/public.ts";
import type { Edit } from "./edits.ts";
import { type Cause, type ChangeSinceBase, isAt } from "./findCause.ts";
import { renderFormerUnit } from "./formerUnit.ts";
import { createProtectionStep, retainScaledClaims } from "./keepData.ts";
import { type ChangedTexts, undoEdit } from "./undoEdit.ts";

/** `finding` still has its predicted location. `cause` is the edit to which the finding will be moved, if any. */
export type LossFixFinder = (
  run: PredictedUnit,
  finding: PlanFinding,
  planned: PlannedObject | undefined,
  cause: Cause | undefined,
) => Promise<LossFixes>;

export function createLossFixFinder(
  change: ChangeSinceBase,
  changed: ChangedTexts,
  readText: (file: string) => Promise<string | undefined>,
): LossFixFinder {
  const undoStepsByEdit = new Map<Edit, FixStep>();
  const renderOnce = memoize((formerUnit: ApplyUnit) => renderFormerUnit(change, formerUnit));
  const indexRemovals = memoize(
    ({ objects }: PredictedUnit) =>
      new Map(objects.flatMap((one) => (one.removal ? [[formatObjectKey(one.object), one] as const] : []))),
  );

  /**
   * Finds the only edit at the finding's line. A removed entry or object has no line of its own and is shown at a
   * nearby one, so an edit on that line is not its cause.
   */
  function findEditAt(
    finding: PlanFinding,
    planned: PlannedObject | undefined,
    cause: Cause | undefined,
  ): Edit | undefined {
    if (cause === undefined && planned?.removal !== undefined && !finding.isAtChartValue) return undefined;
    const edits = changed.edits.filter(({ file, range, keys, before, after }) => {
      const isWritten = keys.length > 0 ? after !== undefined : before === undefined && after === undefined;
      return isWritten && isAt(cause ?? finding, file, range);
    });
    return edits.length === 1 ? edits[0] : undefined;
  }

  /**
   * Finds the unit that applied a removed object in the base revision. If the object is deleted with an owner, this is
   * the unit that the owner declares. Otherwise it is the base's version of the unit that prunes the object.
   */
  function findFormerApplier(run: PredictedUnit, { removal }: PlannedObject): ApplyUnit | undefined {
    const owner = removal?.owner;
    if (owner === undefined) return change.findFormerUnit(run.unit);
    const units = [...change.base.selections.values()].flatMap(({ unit }) => {
      const { value, name, namespace = owner.namespace } = unit.deployer ?? {};
      return stringAt(value, "kind") === owner.kind && name === owner.name && namespace === owner.namespace ? unit : [];
    });
    return units.length === 1 ? units[0] : undefined;
  }

  async function planProtection(
    run: PredictedUnit,
    lost: ObjectName,
  ): Promise<{ action: string; step: FixStep } | undefined> {
    const removals = indexRemovals(run);
    const removed = removals.get(formatObjectKey(lost));
    const { protection, owner, successor } = removed?.removal ?? {};
    // Keeping the old StatefulSet would not bring its data to the new one.
    if (protection === undefined || (successor !== undefined && lost.kind === "StatefulSet")) return undefined;
    const target = protection.target === "owner" ? owner && removals.get(formatObjectKey(owner)) : removed;
    const formerUnit = target && findFormerApplier(run, target);
    const file = formerUnit && (await renderOnce(formerUnit))?.findOrigin(target.object);
    if (target === undefined || file === undefined || !isWithin(file, changed.root)) return undefined;
    return {
      action: protection.action,
      step: createProtectionStep(protection, target.object, file, await readText(file)),
    };
  }

  async function findKeepFix(run: PredictedUnit, finding: PlanFinding): Promise<KeepFix | undefined> {
    if (finding.code === losesClaims.code) {
      const text = await readText(finding.file);
      return text === undefined ? undefined : retainScaledClaims(finding, text);
    }
    const protections = await Promise.all((finding.lostObjects ?? []).map((lost) => planProtection(run, lost)));
    const [first] = protections;
    if (first === undefined || protections.includes(undefined)) return undefined;
    return {
      title: `Undo, and first ${first.action}`,
      needsUndo: true,
      steps: protections.flatMap((one) => one?.step ?? []),
    };
  }

  return async (run, finding, planned, cause) => {
    const edit = cause?.edit ?? findEditAt(finding, planned, cause);
    const undo =
      edit && getOrCompute(undoStepsByEdit, edit, (): FixStep => (changes) => undoEdit(edit, changed, changes));
    return { undo, keep: await findKeepFix(run, finding) };
  };
}

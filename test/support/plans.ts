/** Plans as tests read them. */

import { summarizeOutcome } from "../../server/applyPlan/analysis/objectOutcome.ts";
import { assemblePlan } from "../../server/applyPlan/plan/fragment.ts";
import { listSentObjects, listSkippedInputs } from "../../server/applyPlan/plan/summary.ts";
import { describeObjectVerdict } from "../../server/applyPlan/plan/verdicts.ts";
import type { Plan } from "../../server/applyPlan/types/plan.ts";
import { createFilesUnit } from "../../server/desiredState/deployers/applyUnit.ts";
import type { Session } from "../../server/editor/session/model.ts";
import type { Snapshot } from "../../shared/ownership/model/snapshot.ts";

/** The plan of a file that holds only this snapshot's object. */
export function planSnapshot(snapshot: Snapshot): Plan {
  const unit = createFilesUnit(["manifest.yaml"], "manifest.yaml");
  const { apiVersion, kind, namespace, name = "" } = snapshot.object;
  const object = { apiVersion, kind, namespace, name };
  return assemblePlan(unit, [
    { objects: [{ ...summarizeOutcome(snapshot, true, false), ...unit.declaredAt, object, findings: [] }] },
  ]);
}

/** What the lens and the hover say of a snapshot's object. */
export function describeSnapshotVerdict(snapshot: Snapshot): string | undefined {
  const plan = planSnapshot(snapshot);
  return plan.objects.map((planned) => describeObjectVerdict(planned, [plan]))[0];
}

/** What the plans of an open file do not compare with a live object, in the order of the text. */
export async function listSkipped(session: Session, uri: string): Promise<ReturnType<typeof listSkippedInputs>> {
  return (await session.getPlans(uri)).flatMap(listSkippedInputs).sort((a, b) => a.range.start - b.range.start);
}

/** The snapshots of an open file's objects that are compared with a live object. */
export async function listSnapshots(session: Session, uri: string): Promise<readonly Snapshot[]> {
  const [plan] = await session.getPlans(uri, { snapshots: true });
  return listSentObjects(plan === undefined ? [] : [plan]).flatMap(({ snapshot }) => snapshot ?? []);
}

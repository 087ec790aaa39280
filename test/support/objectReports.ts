import { listSentObjects, type SentObject } from "../../server/applyPlan/plan/summary.ts";
import type { Session } from "../../server/editor/session/model.ts";
import type { Snapshot } from "../../shared/ownership/model/snapshot.ts";

type ObjectReport = Omit<SentObject, "snapshot" | "live"> & Pick<Snapshot, "live">;

/** The objects of an open file's own plan that are compared, each with its whole live answer. */
export async function listObjectReports(session: Session, uri: string): Promise<readonly ObjectReport[]> {
  const plans = await session.getPlans(uri, { snapshots: true });
  return listSentObjects(plans.slice(0, 1)).flatMap(({ snapshot, ...planned }) =>
    snapshot ? { ...planned, live: snapshot.live } : [],
  );
}

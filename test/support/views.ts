/** Everything that the editor's owner notes, preview and tree show of an open file. */

import { getViewObjectId } from "../../server/applyPlan/plan/viewIds.ts";
import type { Session } from "../../server/editor/session/model.ts";
import { buildManagerTree } from "../../server/editor/views/managerTree.ts";
import { buildPreview } from "../../server/editor/views/preview.ts";
import { buildUnitTree } from "../../server/editor/views/unitTree.ts";

export async function collectViews(session: Session, uri: string): Promise<readonly unknown[]> {
  const plans = await session.getPlans(uri, { states: true, snapshots: true });
  return [
    await session.ownersIn(uri, { start: 0, end: Number.MAX_SAFE_INTEGER }),
    buildPreview(plans, { uri }),
    buildUnitTree(plans.map((plan) => ({ unit: plan.unit, sourcedPlans: [{ plan }] }))),
    ...plans.flatMap((plan) =>
      plan.objects.map((one) => [
        buildPreview([plan], { uri, object: getViewObjectId(one.object) }),
        buildManagerTree(plan, one, { uri }),
      ]),
    ),
  ];
}

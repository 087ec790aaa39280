/** The queries that both front ends need: plans, and questions about single objects. */

import { findBundledKindByName } from "../../../shared/schema/kindNames.ts";
import { createDeadline } from "../../io/async/public.ts";
import type { ExplainedWrite, ObjectQueries, UnitPlanner } from "../types/session.ts";
import { noObjectHereMessage, type QueryContext } from "./context.ts";
import { readDeployingUnits } from "./deployerRecords.ts";
import { maxLiveReadWaitMs } from "./liveDocuments.ts";
import { planEnclosingUnit, planOpenFile, planUnit } from "./plans.ts";
import { createGeneratorDeletionQueries } from "./ungenerated.ts";
import { explainUserWriteRequest } from "./writes.ts";

export function createUnitQueries(
  context: QueryContext,
): ObjectQueries & Pick<UnitPlanner, "planUnit" | "planUngenerated" | "readRelease"> {
  const { withFile, withObjectAt } = context;
  const { clusters, releases, rollouts } = context.sources;
  const noObject = { problem: noObjectHereMessage };
  return {
    getPlans: (uri, planOptions = {}) => withFile(uri, [], (file) => planOpenFile(context, file, planOptions)),
    getEnclosingPlan: (uri) => withFile(uri, undefined, (file) => planEnclosingUnit(context, file)?.plan),
    planUnit: (unit, uris, planOptions) => planUnit(context, unit, uris, planOptions),
    ...createGeneratorDeletionQueries(context),
    findKind: (uri, type) =>
      withFile(
        uri,
        undefined,
        async ({ target }) =>
          findBundledKindByName(type) ??
          (await clusters.loadAllowed())?.findKindByName(target, type, new AbortController().signal),
      ),
    readRelease: (uri, release, knownAnswer) =>
      withFile<string | undefined>(uri, noObjectHereMessage, (file) =>
        releases.readReleaseSecret(file.target, release, knownAnswer),
      ),
    readDeployingUnits: (uri, object) =>
      withFile(uri, [], ({ target }) =>
        readDeployingUnits(context, target, object, () => createDeadline(maxLiveReadWaitMs)),
      ),
    readRollouts: (uri, { live }) => withFile(uri, [], ({ target }) => rollouts.read(target, live)),
    explainWriteAt: (uri, offset, write) =>
      withObjectAt<ExplainedWrite>(uri, offset, noObject, (object) => explainUserWriteRequest(context, object, write)),
  };
}

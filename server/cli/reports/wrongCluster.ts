/**
 * Notices that almost nothing of the inputs exists in the cluster. That is a first install or the wrong context, and
 * the two look alike. The verdict therefore stays, with a warning.
 */

import { memoize } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { type FindingOccurrence, listFindings, listSentObjects } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { namespaceMissing, unknownKind } from "../../checks/rules/public.ts";

/**
 * The smallest run that can get the warning about a wrong cluster. With fewer objects or units, a new application is an
 * equally likely reason why they are missing.
 */
const minObjects = 5;
const minUnits = 3;
const minObjectsWithoutError = 20;
const maxExistingShare = 0.1;

const isMissingPrerequisite = ({ code, severity }: FindingOccurrence["finding"]): boolean =>
  severity === "error" && (code === unknownKind.code || code === namespaceMissing.code);

/** The sentence that warns of the wrong cluster; undefined if nothing suggests it. */
export const describeWrongCluster: (plans: readonly Plan[]) => string | undefined = memoize(
  (plans: readonly Plan[]) => {
    const answers = listSentObjects(plans).flatMap(({ live }) =>
      (live.state === "live" || live.state === "absent" || live.state === "noSuchKind") &&
      live.source.from === "cluster" &&
      !live.source.isSimulated
        ? { exists: live.state === "live", context: live.source.context }
        : [],
    );
    const existingCount = answers.filter(({ exists }) => exists).length;
    const isLarge = answers.length >= minObjectsWithoutError;
    const hasManyUnits = countUnits(plans) >= minUnits;
    const isTelling = listFindings(plans).some(isMissingPrerequisite)
      ? isLarge || (answers.length >= minObjects && countUnits(plans) > 1)
      : isLarge && hasManyUnits;
    if (!isTelling || existingCount > maxExistingShare * answers.length) return undefined;
    const contexts = formatList([...new Set(answers.map(({ context }) => context))]);
    const share = `${existingCount === 0 ? "none" : `only ${existingCount}`} of these ${answers.length} objects`;
    return `this may be the wrong cluster: context ${contexts} has ${share}. They are checked as a first install; choose another cluster with --context`;
  },
);

function countUnits(plans: readonly Plan[]): number {
  return plans.filter(({ objects }) => objects.length > 0).length;
}

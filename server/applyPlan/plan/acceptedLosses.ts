/** Lists the losses of data that the user has accepted, for the end of every report and for the editor. */

import { describeAcceptor } from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import type { AcceptedLoss } from "../../../shared/ownership/model/finding.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { Plan } from "../types/plan.ts";
import { formatLostObject } from "./dataLoss.ts";
import { type FindingOccurrence, listOccurrences } from "./listedFindings.ts";

type AcceptedOccurrence = AcceptedLoss & FindingOccurrence;

export function listAcceptedLosses(plans: readonly Plan[]): readonly AcceptedOccurrence[] {
  return listOccurrences(plans).flatMap(({ plan, finding }) =>
    (finding.acceptedLosses ?? []).map((loss) => ({ ...loss, plan, finding })),
  );
}

const maxNamedObjects = 10;

/**
 * Makes one sentence for each thing that has accepted a loss, such as "Accepted loss: PVC shop/scratch
 * (.field-ownership.yaml:7)", and returns it with the first finding that it covers.
 */
export function describeAcceptedLosses(
  plans: readonly Plan[],
  getFileName?: (file: string) => string,
): readonly (FindingOccurrence & { readonly text: string })[] {
  const lossesByAcceptor = groupBy(listAcceptedLosses(plans), ({ by }) => describeAcceptor(by, getFileName));
  return [...lossesByAcceptor].map(([acceptor, losses]) => {
    const [{ plan, finding }] = losses;
    const names = losses.map(({ object, plan }) =>
      object ? formatLostObject(object) : `the data of ${plan.unit.name}`,
    );
    const loss = losses.every(({ finding }) => finding.verdict === "possiblyChanges") ? "possible loss" : "loss";
    return {
      plan,
      finding,
      text: `Accepted ${loss}: ${formatList([...new Set(names)], maxNamedObjects)} (${acceptor})`,
    };
  });
}

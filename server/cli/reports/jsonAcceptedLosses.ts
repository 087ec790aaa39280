/** The losses of data that the JSON report lists as accepted. */

import type { AcceptedLoss, LossAcceptor, ObjectName } from "../../../shared/ownership/model/finding.ts";
import {
  type FindingOccurrence,
  listAcceptedLosses,
  listLostObjects,
  listOccurrences,
  losesData,
} from "../../applyPlan/plan/public.ts";
import type { PlanRun } from "../model.ts";

export interface JsonAcceptedLoss {
  /** Absent if the objects that hold the data have no known names. */
  readonly object: ObjectName | undefined;
  readonly code: string;
  /** The id of the unit. */
  readonly unit: string;
  readonly by: LossAcceptor["kind"] | "failOn";
  /** The place of the entry of `ignores`. */
  readonly file?: string;
  readonly line?: number;
}

export function listJsonAcceptedLosses({ plans, lossPassedBy, getFileName }: PlanRun): readonly JsonAcceptedLoss[] {
  const describe = ({ plan, finding }: FindingOccurrence, object: AcceptedLoss["object"]) => ({
    object: object && { kind: object.kind, namespace: object.namespace, name: object.name },
    code: finding.code,
    unit: plan.unit.id,
  });
  const passed = lossPassedBy === undefined ? [] : listOccurrences(plans).filter(({ finding }) => losesData(finding));
  return [
    ...listAcceptedLosses(plans).map(({ object, by, ...occurrence }) => ({
      ...describe(occurrence, object),
      by: by.kind,
      ...(by.kind === "ignores" && { file: getFileName(by.file), line: by.line }),
    })),
    ...passed.flatMap((occurrence) => {
      const [first, ...others] = listLostObjects(plans, [occurrence.finding]);
      return [first, ...others].map((object) => ({ ...describe(occurrence, object), by: "failOn" as const }));
    }),
  ];
}

/** Prints the API server's own words: its refusal of an object, and its answer to a dry run. */

import { describeUnknownKind, formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { listRows } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { formatProse, type Layout } from "./layout.ts";

export function formatServerAnswers(plans: readonly Plan[], layout: Layout): readonly string[] {
  return plans.flatMap(({ objects }) =>
    objects.flatMap((planned) => {
      const { object, live, serverMessage, verified } = planned;
      const format = (sign: string, heading: string, details: readonly string[]): readonly string[] => [
        ...formatProse(`${sign} `, `${formatObjectKey(object)}: ${heading}`, layout),
        ...details.flatMap((line) => formatProse("    ", line, layout)),
      ];
      const showsRefusal = serverMessage !== undefined && (layout.isVerbose || !isRefusalExplained(planned));
      const differences = layout.isVerbose || verified?.outcome !== "agrees" ? (verified?.details ?? []) : [];
      // The finding says that the kind is missing, and only the read names the versions that are served.
      const namesVersions = live?.state === "noSuchKind" && live.message !== describeUnknownKind(object);
      return [
        ...(namesVersions ? format("i", live.message, []) : []),
        ...(showsRefusal ? format("i", "the apply will answer:", serverMessage.split("\n")) : []),
        ...(verified === undefined ? [] : format(signDryRun(verified.accepted), verified.summary, differences)),
      ];
    }),
  );
}

/** The user may have silenced the finding. A conflict has its row even then. */
function isRefusalExplained(planned: PlannedObject): boolean {
  return (
    planned.findings.some(({ severity }) => severity === "error" || severity === "warning") ||
    listRows(planned).some(({ effect }) => effect === "conflicts")
  );
}

function signDryRun(isAccepted: boolean | undefined): string {
  if (isAccepted === undefined) return "?";
  return isAccepted ? "i" : "✗";
}

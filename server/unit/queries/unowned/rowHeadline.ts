import { isCollection } from "../../../../shared/fieldpath/value.ts";
import { composeShortHeadline } from "../../../../shared/ownership/model/finding.ts";
import { explainEquivalentValues, formatLiveAndFileValues } from "../../../../shared/ownership/wording/changeText.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  shortenFieldPath,
} from "../../../../shared/ownership/wording/words.ts";
import { applyConflict, describeConflict, isInjectedValue } from "../../../checks/rules/public.ts";
import type { ResolvedDispute } from "../resolutions/resolveDispute.ts";

/**
 * Composes the headline of a dispute's row in the review. The row's heading has the field's path, and repeating a long
 * one would push the values out of view.
 */
export function composeRowHeadline(resolved: ResolvedDispute): string {
  const { finding } = resolved;
  const steps = shortenFieldPath(finding.path);
  const hasLongPath = (steps.length > 1 || steps[0]?.kind !== "field") && (finding.fields?.length ?? 1) === 1;
  const detail = hasLongPath ? describeWithoutPath(resolved) : undefined;
  return composeShortHeadline({ ...finding, detail: detail ?? finding.detail });
}

/**
 * Describes a conflict or an overwrite without the field's full path. Returns undefined if the finding says more than
 * which manager set which value.
 */
function describeWithoutPath({ target: { dispute }, finding }: ResolvedDispute): string | undefined {
  const { snapshot, kind, field } = dispute;
  const { code, verdict, path } = finding;
  if (code === applyConflict.code && (verdict === "fails" || verdict === "failsServerSide")) {
    const lastStep = path.at(-1);
    return describeConflict(snapshot, field, lastStep?.kind === "field" ? formatShortFieldPath([lastStep]) : "item");
  }
  const { live, sent, managers } = field;
  const isOverwrite = kind === "overwrite" && (verdict === "changes" || verdict === "changesRepeatedly");
  const areScalars = [live, sent].every((value) => value !== undefined && !isCollection(value));
  if (!isOverwrite || !areScalars || isInjectedValue(snapshot, field)) return undefined;
  if (explainEquivalentValues(snapshot, field) !== undefined) return undefined;
  return `overwrite what ${formatOwnerNames(snapshot, managers)} set (${formatLiveAndFileValues(live, sent)})`;
}

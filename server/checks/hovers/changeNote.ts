/** The hover's words on when a field's own value changed, which the workload's rollouts tell. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { decideLiveMasking, maskFormerTemplate } from "../../../shared/masking/hiddenValues.ts";
import { findLastChange, isInRevisions } from "../../../shared/ownership/owners/rollouts/lastChange.ts";
import type { Rollout } from "../../../shared/ownership/owners/rollouts/rollouts.ts";
import type { FieldOutcomeContext } from "../../../shared/ownership/wording/fieldOutcome.ts";
import { formatAge } from "../../../shared/util/text.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { describeLastChange } from "../printers/lastChange.ts";
import { escapeMarkdown } from "../printers/markdown.ts";

export interface ChangeNote {
  /** "was 1.27 until 3 hours ago", in Markdown. Undefined if no change is known. */
  readonly text?: string;
  /** A manager's last write may have been to another field, so it is shown only if nothing better is known. */
  readonly replacesLastWrite?: boolean;
}

interface ChangeContext extends FieldOutcomeContext {
  readonly now: number;
  readonly rollouts?: readonly Rollout[] | undefined;
}

/** Undefined for a field that no revision records. */
export function findChangeNote(context: ChangeContext, path: FieldPath): ChangeNote | undefined {
  const { live, kind, now, rollouts = [], isPrivateValue } = context;
  if (!isInRevisions(live.object, path, kind.type)) return undefined;
  const maskedRollouts = rollouts.map((rollout) => ({
    ...rollout,
    template: maskFormerTemplate(rollout.template, live.object, hashWithProcessKey),
  }));
  const change = findLastChange(live, maskedRollouts, path, kind.type);
  if (change === undefined) return {};
  const isPrivate = change.formerValue !== undefined && isPrivateValue?.(change.path, change.formerValue);
  const { mask } = decideLiveMasking([live.object, ...rollouts.map(({ template }) => template)], hashWithProcessKey);
  const { value, formerValue } = change;
  const shown = {
    ...change,
    value: mask(value, change.path),
    formerValue: formerValue && mask(formerValue, change.path),
  };
  return {
    text: escapeMarkdown(describeLastChange(shown, (time) => formatAge(time, now), isPrivate)),
    replacesLastWrite: change.changedAt !== undefined || change.isRollback,
  };
}

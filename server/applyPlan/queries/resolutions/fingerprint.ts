import { createHash } from "node:crypto";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import type { VerdictAfterEdits } from "../../../../shared/protocol/review.ts";
import type { FileEdits } from "../../types/change.ts";
import type { DisputeReport, ObjectEffects } from "../../types/resolutions.ts";

interface ShownChoices {
  readonly fields: readonly { readonly id: string; readonly dispute: DisputeReport }[];
  readonly files: readonly FileEdits[];
  readonly effects: readonly ObjectEffects[];
  readonly noticeIds?: readonly string[] | undefined;
  readonly verdict?: VerdictAfterEdits | undefined;
}

/**
 * Identifies what the user was shown of some choices, to detect a change of a file or a live object before they are
 * written. It is a hash, since the files may hold a Secret's values.
 */
export function takeFingerprint({ fields, files, effects, noticeIds, verdict }: ShownChoices): string {
  const choices = fields.map(({ id, dispute }) => [id, dispute.fingerprint, dispute.chosen]);
  const texts = files.map(({ path, text }) => [path, text]);
  const changedPaths = effects.map(({ object, consequences }) => [
    formatObjectKey(object),
    consequences.map(({ path }) => printPath(path)),
  ]);
  return createHash("sha256")
    .update(JSON.stringify([verdict, choices, texts, changedPaths, noticeIds]))
    .digest("hex");
}

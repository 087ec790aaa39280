/**
 * Prints the two sides of a contested field for one diff: the user's file with their side taken, and the file as it is.
 * Where that edit cannot be made or shown, the object that the apply sends stands in for the file.
 *
 * This is the click that shows a hidden value, as `--show-hidden` does. A Secret's data stays hidden.
 */

import { sortKeysRecursively } from "../../../../shared/fieldpath/json.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { printYaml } from "../../../../shared/manifest/printYaml.ts";
import { withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { Masking, ValueHider } from "../../../../shared/masking/hiddenValues.ts";
import { replaceWithDots } from "../../../../shared/masking/ranges.ts";
import { redactSecrets } from "../../../../shared/masking/redactSource.ts";
import { replaceMaskedSecretValues } from "../../../../shared/masking/tokens.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import type { FieldComparison, ReviewFocus } from "../../../../shared/protocol/review.ts";
import { replaceUnsafeCharacters, toSanitizedLine } from "../../../../shared/util/text.ts";
import { isTooLargeToPrint, printBeforeAndAfter } from "../../../checks/printers/public.ts";
import type { Dispute } from "../../../checks/resolutions/public.ts";
import { createSnapshotHider } from "../../masking/openFiles.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import type { QueryContext } from "../context.ts";
import { findDisputeInApply } from "./fieldDispute.ts";
import { tryField } from "./fieldTrial.ts";

type Sides = Pick<FieldComparison, "theirs" | "mine">;

/** Undefined if the field is no longer contested. */
export async function compareField(
  context: QueryContext,
  file: OpenFile,
  focus: ReviewFocus,
): Promise<Omit<FieldComparison, "choices"> | undefined> {
  const target = await findDisputeInApply(context, file, focus);
  if (target === undefined) return undefined;
  const { dispute, object } = target;
  const { snapshot, field } = dispute;
  const secrets = context.analysis.getSecrets(object.located.file);
  const paths = [field, ...dispute.leftovers].map(({ path }) => path);
  const hasHiddenValue = createSnapshotHider(snapshot, secrets).quotes.listFieldTexts(paths).live.length > 0;
  const { masking } = createSnapshotHider(snapshot, secrets, { showsHidden: true });
  // The edit of a values file or a kustomization is not the field, and no edit need have a hidden value of the cluster.
  const files =
    snapshot.rendered === undefined && !hasHiddenValue ? await printFiles(context, file, focus, masking) : undefined;
  const { theirs, mine } = files ?? printObjects(dispute, masking) ?? printValues(dispute, masking);
  const origin = field.managers.length === 0 ? "" : ` (${formatOwnerNames(snapshot, field.managers, 2)})`;
  return {
    title: toSanitizedLine(`${formatShortFieldPath(field.path)}: theirs${origin} ↔ mine`),
    theirs: sanitizeLines(theirs),
    mine: sanitizeLines(mine),
  };
}

async function printFiles(
  context: QueryContext,
  file: OpenFile,
  focus: ReviewFocus,
  masking: Masking,
): Promise<Sides | undefined> {
  const tried = await tryField(context, file, focus);
  const edited = tried?.resolutions
    .find(({ intent }) => intent === "take-theirs")
    ?.files.find(({ uri }) => uri === file.uri);
  if (edited === undefined) return undefined;
  const redact = (text: string): string => replaceWithDots(redactSecrets(text), masking.written.search(text));
  const sides = { theirs: redact(applyEdits(edited.text, edited.edits)), mine: redact(edited.text) };
  return sides.theirs === sides.mine ? undefined : sides;
}

/** Undefined unless both sides have the field. */
function printObjects({ kind, snapshot, field: { path, live } }: Dispute, masking: Masking): Sides | undefined {
  if (kind === "extra" || live === undefined) return undefined;
  const { type } = snapshot.kind;
  const mine = masking.written.mask(snapshot.object.value, []);
  const keys = toKeyPath(mine, path, type);
  if (keys === undefined) return undefined;
  const theirs = withValueAtKeyPath(mine, keys, masking.live.mask(live, path));
  const printed = printBeforeAndAfter({ before: { object: theirs }, after: { object: mine }, type });
  if (printed === undefined || printed.before.text === printed.after.text) return undefined;
  return { theirs: printed.before.text, mine: printed.after.text };
}

function printValues({ kind, field: { path, live, sent }, leftovers }: Dispute, masking: Masking): Sides {
  const liveFields = kind === "extra" ? leftovers : [{ path, live }];
  return {
    theirs: liveFields.map((field) => printField(field.path, field.live, masking.live)).join(""),
    mine: printField(path, sent, masking.written),
  };
}

function printField(path: FieldPath, value: Value | undefined, hider: ValueHider): string {
  if (value === undefined) return "";
  const shown = isTooLargeToPrint(value)
    ? "(too large to show)"
    : replaceMaskedSecretValues(sortKeysRecursively(hider.mask(value, path)));
  return printYaml(new Map([[formatShortFieldPath(path), shown]]), { indent: 2, indentSeq: false });
}

function sanitizeLines(text: string): string {
  return text.split(/\r?\n/).map(replaceUnsafeCharacters).join("\n");
}

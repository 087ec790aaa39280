/**
 * Prints the three versions of a contested field for a diff: theirs in the cluster, mine in the files, and the base
 * where it is known.
 */

import { sortKeysRecursively } from "../../../../shared/fieldpath/json.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { printYaml } from "../../../../shared/manifest/printYaml.ts";
import { replaceMaskedSecretValues } from "../../../../shared/masking/tokens.ts";
import { hasSecretValues } from "../../../../shared/masking/writtenText.ts";
import { findFieldBase } from "../../../../shared/ownership/prediction/history/fieldBase.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import type { FieldComparison, ReviewFocus } from "../../../../shared/protocol/review.ts";
import { replaceUnsafeCharacters, toSanitizedLine } from "../../../../shared/util/text.ts";
import { isTooLargeToPrint } from "../../../checks/printers/public.ts";
import type { Dispute } from "../../../checks/resolutions/public.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import type { QueryContext } from "../context.ts";
import { findDisputeInApply } from "./fieldDispute.ts";

interface FieldValue {
  readonly path: FieldPath;
  readonly value: Value | undefined;
}

/** Undefined if the field is no longer contested. */
export async function compareField(
  context: QueryContext,
  file: OpenFile,
  focus: ReviewFocus,
): Promise<FieldComparison | undefined> {
  const dispute = await findDisputeInApply(context, file, focus);
  if (dispute === undefined) return undefined;
  const { snapshot, kind, field, leftovers } = dispute;
  const { path, live, sent, managers } = field;
  const liveValues =
    kind === "extra"
      ? leftovers.map((leftover) => ({ path: leftover.path, value: leftover.live }))
      : [{ path, value: live }];
  const origin = managers.length === 0 ? "" : `, set by ${formatOwnerNames(snapshot, managers)}`;
  const theirs = printVersion(`Theirs: in the cluster${origin}`, liveValues);
  const mine = printVersion("Mine: in your files", [{ path, value: sent }]);
  const diffs = [{ id: "both", title: "Theirs and mine", before: theirs, after: mine }];
  const base = printBase(dispute);
  if (base !== undefined)
    diffs.push(
      { id: "theirs", title: "What they changed", before: base, after: theirs },
      { id: "mine", title: "What you changed", before: base, after: mine },
    );
  return { title: toSanitizedLine(`Compare ${formatShortFieldPath(path)}`), diffs };
}

/** Prints the last applied value. Undefined for a Secret, since its older text may not be masked. */
function printBase({ snapshot, field: { path }, authorship }: Dispute): string | undefined {
  const { object } = snapshot;
  if (authorship.changedBy === "unknown" || hasSecretValues(object)) return undefined;
  const base = findFieldBase(snapshot, path);
  if (base.kind === "unproven") return undefined;
  return printVersion(`Base: last applied, by ${base.evidence}`, [{ path, value: base.value ?? undefined }]);
}

function printVersion(caption: string, values: readonly FieldValue[]): string {
  return [`# ${toSanitizedLine(caption)}\n`, ...values.map(printField)].join("");
}

function printField({ path, value }: FieldValue): string {
  const name = formatShortFieldPath(path);
  if (value === undefined) return `# ${toSanitizedLine(name)} is not set\n`;
  if (isTooLargeToPrint(value)) return `# ${toSanitizedLine(name)} is too large to show\n`;
  const text = printYaml(new Map([[name, replaceMaskedSecretValues(sortKeysRecursively(value))]]), {
    indent: 2,
    indentSeq: false,
  });
  return text.split("\n").map(replaceUnsafeCharacters).join("\n");
}

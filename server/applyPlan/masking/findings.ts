/** Hides the values in a finding's sentences, its diff and its hunks. `choices.ts` adds those of its resolutions. */

import type { DiffLine, FieldDiff } from "../../../shared/fieldDiff.ts";
import type { Hunk } from "../../../shared/hunks/hunks.ts";
import type { Masking } from "../../../shared/masking/hiddenValues.ts";
import { createTextSearch, type SecretSearch } from "../../../shared/masking/secretSearch.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import { createSentenceRedactor, type FieldTexts, type ObjectQuotes, redactSentences } from "./quotes.ts";

/** `texts` are those of the fields that the finding's sentences are about. */
export function hideFinding<Shown extends Finding & { readonly diff?: FieldDiff | undefined }>(
  masking: Masking,
  quotes: ObjectQuotes,
  finding: Shown,
  texts: FieldTexts = quotes.listFieldTexts(finding.fields ?? [finding.path]),
): Shown {
  const redacted = redactSentences(finding, createSentenceRedactor(texts, quotes.search));
  const { diff, isDisputed, fields = [finding.path] } = finding;
  return {
    ...redacted,
    ...(diff && { diff: hideDiff(diff, texts, masking.written.search) }),
    ...(isDisputed && quotes.differsInSuspectedValue(fields) && { hasHiddenDifference: true }),
  };
}

export function hideHunks(masking: Masking, hunks: readonly Hunk[], texts: FieldTexts): readonly Hunk[] {
  const searches = { written: createTextSearch(texts.written), live: createTextSearch(texts.live) };
  return hunks.map(({ file, live, ...hunk }) => ({
    ...hunk,
    // An item is the file's, unless only the cluster has it.
    items: hunk.items.map((item) =>
      item === live ? masking.live.mask(item, [], searches.live) : masking.written.mask(item, [], searches.written),
    ),
    // A hunk is a part of its field, and may lack the name that made it secret.
    file: file === undefined ? undefined : masking.written.mask(file, hunk.path, searches.written),
    live: live === undefined ? undefined : masking.live.mask(live, hunk.path, searches.live),
  }));
}

export function hideDiff(diff: FieldDiff, texts: FieldTexts, searchWritten: SecretSearch): FieldDiff {
  const redactLive = createSentenceRedactor(texts, searchWritten);
  const redactWritten = createSentenceRedactor({ ...texts, live: [] }, searchWritten);
  function hideLine(line: DiffLine): DiffLine {
    const showsLive = (line.side === "theirs") !== (line.change === "removed");
    const redact = showsLive ? redactLive : redactWritten;
    const text = redact(line.text);
    return {
      ...line,
      text,
      // The place of a difference tells how much of a hidden value the other side shares.
      ...(texts.written.length + texts.live.length > 0 && { highlight: undefined }),
      ...(line.label !== undefined && { label: redact(line.label) }),
      ...(line.itemName !== undefined && { itemName: redact(line.itemName) }),
      ...(line.blockLines && { blockLines: line.blockLines.map(redact) }),
    };
  }
  return { ...diff, lines: diff.lines.map(hideLine) };
}

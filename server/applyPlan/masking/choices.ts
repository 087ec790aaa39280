/** Hides the values in what a choice shows: its edits, its commands and options, and what the apply then changes. */

import { listScalarTexts, type Value } from "../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import { shiftEdits, shiftRange } from "../../../shared/manifest/model.ts";
import type { Masking } from "../../../shared/masking/hiddenValues.ts";
import { replaceRanges } from "../../../shared/masking/ranges.ts";
import type { SecretSearch } from "../../../shared/masking/secretSearch.ts";
import { createPartSearch, createSourceRedactor } from "../../../shared/masking/sourceValues.ts";
import { maskLine } from "../../../shared/masking/tokens.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { hiddenValueWarning } from "../../checks/resolutions/public.ts";
import { type Consequence, describeDifference } from "../../checks/rules/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { withRedactor } from "../edits/judge/approve.ts";
import type { Approved, FileEdits } from "../types/change.ts";
import type { PlanFinding } from "../types/findings.ts";
import type { ObjectEffects, Preview } from "../types/resolutions.ts";
import type { Rewrite } from "../types/rewrites.ts";
import { hideFinding, hideHunks } from "./findings.ts";
import { createSentenceRedactor, type FieldTexts, type ObjectQuotes, redactSentences } from "./quotes.ts";

export function hideFindingWithChoices<Shown extends PlanFinding>(
  masking: Masking,
  quotes: ObjectQuotes,
  finding: Shown,
): Shown {
  const texts = listDecidedTexts(quotes, finding);
  const hidden = hideFinding(masking, quotes, finding, texts);
  const { dispute } = hidden;
  if (dispute === undefined) return hidden;
  const resolutions = dispute.resolutions.map((resolution) => hidePreview(masking, resolution, texts, quotes.search));
  return { ...hidden, dispute: { ...dispute, hunks: hideHunks(masking, dispute.hunks, texts), resolutions } };
}

/** The hidden texts of a finding's fields, and of those that its choices decide too. */
export function listDecidedTexts(quotes: ObjectQuotes, { path, fields = [path], dispute }: PlanFinding): FieldTexts {
  return quotes.listFieldTexts([...fields, ...(dispute?.resolutions.flatMap((one) => one.coupledPaths) ?? [])]);
}

/** `texts` are those of the fields that the choice decides, and `searchOthers` finds those of the other fields. */
export function hidePreview<Shown extends Preview>(
  masking: Masking,
  preview: Shown,
  texts: FieldTexts,
  searchOthers: SecretSearch,
): Shown {
  const searchOwn = createPartSearch([...texts.written, ...texts.live]);
  // An argument is `key=value`, whose value may be a part of a hidden text.
  const maskArgument = (argument: string): string =>
    argument.replace(/(?<==).+/s, (text) =>
      replaceRanges(text, searchOwn(text), (part) => maskLine(part, hashWithProcessKey)),
    );
  const redacted = redactSentences(preview, createSentenceRedactor(texts, searchOthers));
  return {
    ...redacted,
    files: hideFiles(masking, preview.files, texts),
    options: redacted.options.map((option) => ({ ...option, arguments: option.arguments.map(maskArgument) })),
    effects: getEffectHider(masking)(searchOthers)(preview.effects),
    ...(writesHiddenValue(preview.files, texts) && { writesHiddenValue: true }),
  };
}

/** Memoized, since the resolutions of an object's many fields share the effects of one forced apply. */
const getEffectHider = memoize((masking: Masking) =>
  memoize((searchOthers: SecretSearch) =>
    memoize((effects: readonly ObjectEffects[]) => hideEffects(masking, effects, searchOthers)),
  ),
);

function hideEffects(
  masking: Masking,
  effects: readonly ObjectEffects[],
  searchOthers: SecretSearch,
): readonly ObjectEffects[] {
  return effects.map(({ consequences, incidental, ...rest }) => {
    const hiddenByOriginal = new Map<Consequence, Consequence>();
    const hide = (one: Consequence): Consequence =>
      getOrCompute(hiddenByOriginal, one, () => hideConsequence(masking, one, searchOthers));
    return {
      ...rest,
      consequences: consequences.map(hide),
      ...(incidental && { incidental: new Set([...incidental].map(hide)) }),
    };
  });
}

export function hideConsequence(masking: Masking, consequence: Consequence, searchOthers: SecretSearch): Consequence {
  const { path, change, text } = consequence;
  const { before, after } = change ?? {};
  const texts = { written: masking.written.list(after, path), live: masking.live.list(before, path) };
  const redact = createSentenceRedactor(texts, searchOthers);
  if (texts.written.length + texts.live.length === 0) return { ...consequence, text: redact(text) };
  const masked = {
    before: before === undefined ? undefined : masking.live.mask(before, path),
    after: after === undefined ? undefined : masking.written.mask(after, path, searchKeptLines(masking, before)),
  };
  // A plain difference is worded again from the masked values, so that the settings beside a secret stay readable.
  const isPlainDifference = text === describeDifference({ path, before, after });
  return {
    ...consequence,
    change: masked,
    text: isPlainDifference ? describeDifference({ path, ...masked }) : redact(text),
  };
}

/** A merge brings lines of the live value into the result, and they stay the cluster's. */
function searchKeptLines(masking: Masking, before: Value | undefined): SecretSearch {
  const liveLines = new Set(listScalarTexts(before).flatMap((text) => text.split("\n")));
  return (text) =>
    [...text.matchAll(/[^\n]+/g)].flatMap(({ 0: line, index }) =>
      liveLines.has(line) ? masking.live.search(line).map((range) => shiftRange(range, index)) : [],
    );
}

/** `texts` are those of the fields with findings. */
export function hideRewrite(masking: Masking, rewrite: Rewrite, texts: FieldTexts): Rewrite {
  const { files, keptLive } = rewrite;
  const keptTexts: FieldTexts[] = [];
  const outcomes = keptLive?.outcomes.map((outcome) => {
    const { path = [], before, after } = outcome.edit ?? {};
    const own = { written: masking.written.list(before, path), live: masking.live.list(after, path) };
    keptTexts.push(own);
    const redacted = redactSentences(outcome, createSentenceRedactor(own, masking.written.search));
    return {
      ...redacted,
      warnings: writesHiddenValue(files, own) ? [...redacted.warnings, hiddenValueWarning] : redacted.warnings,
    };
  });
  const allTexts = joinFieldTexts([texts, ...keptTexts]);
  const { keptLive: _, ...rest } = rewrite;
  return {
    ...redactSentences(rest, createSentenceRedactor(allTexts, masking.written.search)),
    files: hideFiles(masking, files, allTexts),
    ...(keptLive && outcomes && { keptLive: { ...keptLive, outcomes } }),
  };
}

export function joinFieldTexts(all: readonly FieldTexts[]): FieldTexts {
  return {
    written: all.flatMap(({ written }) => written),
    live: all.flatMap(({ live }) => live),
    shown: all.flatMap(({ shown = [] }) => shown),
  };
}

function hideFiles(masking: Masking, files: Approved, { written, live }: FieldTexts): Approved {
  const searchOwn = createPartSearch([...written, ...live]);
  const redact = createSourceRedactor({
    written: masking.written,
    inNewLine: (line) => [...masking.live.search(line), ...searchOwn(line)],
    outsideManifest: createPartSearch(written),
  });
  return withRedactor(files, redact);
}

/** Whether the edits add one of the cluster's hidden texts to a file. */
function writesHiddenValue(files: readonly FileEdits[], { live }: FieldTexts): boolean {
  if (live.length === 0) return false;
  const search = createPartSearch(live);
  const count = (text: string): number => text.split("\n").flatMap((line) => search(line)).length;
  return files.some(({ text, edits }) => {
    if (edits.length === 0) return false;
    // Each of a file's fields has its own edits, so only the lines that these span are searched.
    const first = edits.reduce((offset, { range }) => Math.min(offset, range.start), text.length);
    const last = edits.reduce((offset, { range }) => Math.max(offset, range.end), 0);
    const start = text.slice(0, first).lastIndexOf("\n") + 1;
    const lines = text.slice(start, text.indexOf("\n", last) + 1 || text.length);
    return count(applyEdits(lines, shiftEdits(edits, -start))) > count(lines);
  });
}

/**
 * Applies the decision of `shared/masking/hiddenValues.ts` to a whole plan, before any printer sees it. Values become
 * tokens, as a Secret's are, sentences get placeholders, and source lines get dots.
 *
 * Invariant: what is written is never masked. Edits keep their values, and are not for output. A patch with a hidden
 * value is left out.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { LineIndex } from "../../../shared/manifest/lineIndex.ts";
import { collectSecrets, type Masking, type MaskingOptions } from "../../../shared/masking/hiddenValues.ts";
import type { SecretSearch } from "../../../shared/masking/secretSearch.ts";
import { createPartSearch, createSourceRedactor, type SourceRedactor } from "../../../shared/masking/sourceValues.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { PlanRow } from "../../checks/rules/public.ts";
import type { InputChange, Plan, SourceTexts } from "../types/plan.ts";
import type { BeforeAfterStates, PlannedObject } from "../types/plannedObject.ts";
import { hideFindingWithChoices, hidePreview, hideRewrite, joinFieldTexts, listDecidedTexts } from "./choices.ts";
import { type Hidden, markHidden } from "./hidden.ts";
import {
  createObjectQuotes,
  createSentenceRedactor,
  type FieldTexts,
  noFieldTexts,
  redactSentences,
} from "./quotes.ts";
import { collectSettings } from "./settings.ts";
import { decideUnitMasking, joinSecrets } from "./unitSecrets.ts";

export function hidePlan(plan: Plan, options: MaskingOptions = {}): Hidden<Plan & { readonly masking: Masking }> {
  const masking = decideForUnit(plan, options);
  const fieldTexts: FieldTexts[] = [];
  const chosenTexts: FieldTexts[] = [];
  const chosenSearches = new Set<SecretSearch>([masking.written.search]);

  function hideObject(planned: PlannedObject): PlannedObject {
    const quotes = createObjectQuotes(masking, planned);
    const ownTexts: FieldTexts[] = [];
    const findings = planned.findings.map((finding) => {
      const texts = quotes.listFieldTexts(finding.fields ?? [finding.path]);
      ownTexts.push(texts);
      fieldTexts.push(texts);
      if (finding.dispute?.chosen !== undefined) {
        chosenTexts.push(listDecidedTexts(quotes, finding));
        if (!quotes.isEmpty) chosenSearches.add(quotes.search);
      }
      return hideFindingWithChoices(masking, quotes, finding);
    });
    const { secrets: _, rows, states, ...rest } = planned;
    // The server's message may quote any field that has a finding.
    const redact = createSentenceRedactor({ written: joinFieldTexts(ownTexts).written, live: [] }, quotes.search);
    return {
      ...redactSentences(rest, redact),
      findings,
      rows: rows?.map((row) => hideRow(masking, row)),
      ...(states && { states: hideStates(masking, states) }),
    };
  }

  const objects = plan.objects.map(hideObject);
  const allTexts = joinFieldTexts(fieldTexts);
  const redact = createSentenceRedactor(noFieldTexts, masking.written.search);
  const inSources = {
    written: masking.written,
    inNewLine: () => [],
    outsideManifest: createPartSearch(allTexts.written),
  };
  const redactOutline = createSourceRedactor({ ...inSources, isOutline: true });
  const searchChosen: SecretSearch = (text) => [...chosenSearches].flatMap((search) => search(text));
  const { recipe, rewrites, inputChanges } = plan;
  return markHidden({
    ...redactSentences(plan, redact),
    masking,
    objects,
    findings: redactSentences(plan.findings, redact),
    texts: hideTexts(plan.texts, createSourceRedactor(inSources)),
    ...(inputChanges && { inputChanges: inputChanges.map((change) => hideInputChange(change, redactOutline)) }),
    ...(rewrites && { rewrites: rewrites.map((rewrite) => hideRewrite(masking, rewrite, allTexts)) }),
    ...(recipe && { recipe: hidePreview(masking, recipe, joinFieldTexts(chosenTexts), searchChosen) }),
  });
}

function decideForUnit(plan: Plan, options: MaskingOptions): Masking {
  const secrets = plan.objects.map(({ object, live, secrets, states, rows = [], differsFromBase }) => {
    const liveNames = live?.state === "live" ? [object.name, object.namespace ?? object.name] : [];
    if (secrets !== undefined && !differsFromBase) return { ...secrets, liveNames };
    // These objects were not analyzed, or their rows compare two renderings.
    const renderings = [
      ...[states?.before, states?.after].flatMap((state) => collectSecrets(state?.object)),
      ...rows.flatMap(({ path, before, after }) => [before, after].flatMap((value) => collectSecrets(value, path))),
    ];
    const isOfGit = differsFromBase === true || states?.areRenderings === true;
    return {
      written: [...(secrets?.written ?? []), ...(isOfGit ? renderings : [])],
      live: [...(secrets?.live ?? []), ...renderings],
      liveNames,
    };
  });
  return decideUnitMasking(joinSecrets(secrets), options, collectSettings(plan));
}

function hideRow(masking: Masking, row: PlanRow): PlanRow {
  const { path, before, after, base } = row;
  return {
    ...row,
    before: maskLive(masking, before, path),
    after: after === undefined ? undefined : masking.maskResult(after, before, path),
    base: maskLive(masking, base, path),
  };
}

function maskLive(masking: Masking, value: Value | undefined, path: FieldPath): Value | undefined {
  return value === undefined ? undefined : masking.live.mask(value, path);
}

function hideStates(masking: Masking, states: BeforeAfterStates): BeforeAfterStates {
  const { before, after } = states;
  return {
    ...states,
    before: before && { ...before, object: masking.live.mask(before.object, []) },
    after: after && { ...after, object: masking.maskResult(after.object, before?.object, []) },
  };
}

function hideTexts(texts: SourceTexts, redact: SourceRedactor): SourceTexts {
  const linesByFile = new Map<string, LineIndex>();
  return {
    ...texts,
    redactedLines: (file) => getOrCompute(linesByFile, file, () => texts.redactedLines(file, redact)),
  };
}

/** Two hidden values may get the same dots, so a line whose hidden value has changed says so. */
function hideInputChange({ name, before, after }: InputChange, redact: SourceRedactor): InputChange {
  const [formerLines, lines] = [new Set(before.split("\n")), after.split("\n")];
  const redactedBefore = redact(name, before);
  const shownFormerLines = new Set(redactedBefore.split("\n"));
  const markChange = (line: string, index: number): string =>
    shownFormerLines.has(line) && !formerLines.has(lines[index] ?? "") ? `${line} (changed)` : line;
  return { name, before: redactedBefore, after: redact(name, after).split("\n").map(markChange).join("\n") };
}

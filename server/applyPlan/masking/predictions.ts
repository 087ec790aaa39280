/** Hides the values in what a command predicts from one snapshot, outside any plan's findings. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { UnitSecrets } from "../../../shared/masking/hiddenValues.ts";
import {
  collectSecrets,
  decideMasking,
  type Masking,
  type MaskingOptions,
} from "../../../shared/masking/hiddenValues.ts";
import type { PatchCommand } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { WriteExplanation } from "../../checks/printers/public.ts";
import { collectObjectSecrets } from "../../checks/resolutions/public.ts";
import type { Consequence } from "../../checks/rules/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { hideConsequence, joinFieldTexts } from "./choices.ts";
import { type Hidden, markHidden } from "./hidden.ts";
import { createObjectQuotes, createSentenceRedactor, redactSentences, withoutHiddenBodies } from "./quotes.ts";
import { decideUnitMasking, joinSecrets, noSecrets } from "./unitSecrets.ts";

export interface PredictionHider {
  /** Redacts every sentence in `node`, which is about the fields at `paths`. */
  redact<Node>(node: Node, paths?: readonly FieldPath[]): Hidden<Node>;
  hideConsequence(consequence: Consequence): Consequence;
  /** Whether neither the patch nor its undo holds a hidden text. */
  mayWrite(patch: PatchCommand): boolean;
}

/** `unitMasking` is the decision of the snapshot's plan. Without it, only the object's own secrets count. */
export function createPredictionHider(snapshot: Snapshot, unitMasking?: Masking): PredictionHider {
  const secrets = collectObjectSecrets(snapshot, true);
  const masking = unitMasking ?? decideMasking(secrets, hashWithProcessKey);
  const quotes = createObjectQuotes(masking, { secrets });
  return {
    redact: (node, paths = []) =>
      markHidden(redactSentences(node, createSentenceRedactor(quotes.listFieldTexts(paths), quotes.search))),
    hideConsequence: (consequence) => hideConsequence(masking, consequence, quotes.search),
    mayWrite: (patch) => withoutHiddenBodies(patch, quotes.search) === patch,
  };
}

/** The write is the user's own, and no stranger's guess, so its values count as the cluster's. */
export function hideWrite(
  snapshot: Snapshot,
  { fields, after, ...explanation }: WriteExplanation,
  options: MaskingOptions,
  unit: UnitSecrets = noSecrets,
): Hidden<WriteExplanation> {
  const ofWrite = { ...noSecrets, live: collectSecrets(after?.object) };
  const masking = decideUnitMasking(joinSecrets([unit, collectObjectSecrets(snapshot, false), ofWrite]), options);
  const texts = joinFieldTexts(
    fields.map(({ path, before, after }) => ({
      written: masking.live.list(after, path),
      live: masking.live.list(before, path),
    })),
  );
  const mask = (value: Value | undefined, path: FieldPath): Value | undefined =>
    value === undefined ? undefined : masking.live.mask(value, path);
  return markHidden({
    ...redactSentences(explanation, createSentenceRedactor(texts, masking.live.search)),
    ...(after && { after: { ...after, object: masking.live.mask(after.object, []) } }),
    fields: fields.map((field) => ({
      ...field,
      before: mask(field.before, field.path),
      after: mask(field.after, field.path),
    })),
  });
}

/** Hides the values in the editor's review. Its edits keep theirs, as they are what is written. */

import type { SecretSearch } from "../../../shared/masking/secretSearch.ts";
import type { UnownedFieldRemoval } from "../types/review.ts";
import { hideFindingWithChoices, hidePreview, joinFieldTexts, listDecidedTexts } from "./choices.ts";
import { createSnapshotHider } from "./openFiles.ts";
import { createSentenceRedactor, type FieldTexts, redactSentences } from "./quotes.ts";
import { decideUnitMasking } from "./unitSecrets.ts";

export function hideReview(removal: UnownedFieldRemoval): UnownedFieldRemoval {
  const { secrets, basis, preview, fields, problems, verdict } = removal;
  const hiders = new Map([...(basis?.snapshotsById ?? [])].map(([id, one]) => [id, createSnapshotHider(one, secrets)]));
  const decidedTexts: FieldTexts[] = [];
  const disputes = removal.disputes.map(({ finding, ...reviewed }) => {
    const hider = hiders.get(reviewed.objectId);
    if (hider === undefined) throw new Error("The review lacks the snapshot of a contested object");
    const texts = listDecidedTexts(hider.quotes, finding);
    decidedTexts.push(texts);
    const hasHiddenValue = texts.written.length + texts.live.length > 0;
    return {
      ...hider.redact(reviewed, [finding.path]),
      ...(hasHiddenValue && { theirValue: undefined, theirItems: undefined }),
      finding: hideFindingWithChoices(hider.masking, hider.quotes, finding),
    };
  });
  const texts = joinFieldTexts(decidedTexts);
  const search: SecretSearch = (text) => [...hiders.values()].flatMap(({ quotes }) => quotes.search(text));
  const redact = createSentenceRedactor(texts, search);
  return {
    ...removal,
    disputes,
    fields: redactSentences(fields, redact),
    problems: redactSentences(problems, redact),
    ...(verdict && { verdict: redactSentences(verdict, redact) }),
    preview: preview && hidePreview(decideUnitMasking(secrets), preview, texts, search),
  };
}

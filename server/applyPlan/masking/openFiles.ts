/**
 * Hides the values in what the editor says of an object. Its findings are hidden as they are made, since diagnostics,
 * lenses, the status and the trees all quote them. What is computed on request goes through a `SnapshotHider`.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Masking, MaskingOptions, ObjectSecrets, UnitSecrets } from "../../../shared/masking/hiddenValues.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { collectObjectSecrets } from "../../checks/resolutions/public.ts";
import type { ProposedFix } from "../types/findings.ts";
import { hideFinding } from "./findings.ts";
import {
  createObjectQuotes,
  createSentenceRedactor,
  markIncomplete,
  type ObjectQuotes,
  redactSentences,
} from "./quotes.ts";
import { decideObjectMasking } from "./unitSecrets.ts";

export interface SnapshotHider {
  readonly masking: Masking;
  readonly quotes: ObjectQuotes;
  /** Redacts every sentence in `node`, which is about the fields at `paths`. */
  redact<Node>(node: Node, paths?: readonly FieldPath[]): Node;
}

const collectSecretsOfSnapshot = memoize((snapshot: Snapshot) => collectObjectSecrets(snapshot, true));

export function createSnapshotHider(snapshot: Snapshot, unit: UnitSecrets, options?: MaskingOptions): SnapshotHider {
  return createHiderFromMasking(snapshot, decideObjectMasking(collectSecretsOfSnapshot(snapshot), unit, options));
}

/** For a snapshot of a plan, which has decided for its whole unit already. */
export function createHiderFromMasking(snapshot: Snapshot, masking: Masking): SnapshotHider {
  const quotes = createObjectQuotes(masking, { secrets: collectSecretsOfSnapshot(snapshot) });
  return {
    masking,
    quotes,
    redact: (node, paths = []) =>
      redactSentences(node, createSentenceRedactor(quotes.listFieldTexts(paths), quotes.search)),
  };
}

/** For a caller that prints values, and has no sentences to redact. */
export function decideSnapshotMasking(snapshot: Snapshot, unit: UnitSecrets): Masking {
  return decideObjectMasking(collectSecretsOfSnapshot(snapshot), unit);
}

/** Undefined if nothing in the object or its unit is hidden, which is the usual case. */
export function createFindingHider(
  secrets: ObjectSecrets,
  unit: UnitSecrets,
): ((finding: Finding) => Finding) | undefined {
  if ([secrets, unit].every(({ written, live }) => written.length + live.length === 0)) return undefined;
  const masking = decideObjectMasking(secrets, unit);
  const quotes = createObjectQuotes(masking, { secrets });
  return (finding) => hideFinding(masking, quotes, finding);
}

/** `target` is the field whose finding the fix is for. */
export function hideFix(
  fix: ProposedFix,
  target: { readonly snapshot: Snapshot; readonly path: FieldPath },
  unit: UnitSecrets,
): ProposedFix {
  const { title, copies } = createSnapshotHider(target.snapshot, unit).redact(
    { title: fix.title, copies: fix.copies },
    [target.path],
  );
  return { ...fix, title, ...(copies !== undefined && copies !== fix.copies && { copies: markIncomplete(copies) }) };
}

/** All quick-fixes, and the ways to ask for them: for one finding, or "fix all that is safe". */
import { drop, type Removal } from "../../shared/manifest/dropFields.ts";
import type { Range, TextEdit } from "../../shared/manifest/model.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { applyAs, recordPartial } from "./applyAs.ts";
import { cleanExport } from "./cleanExport.ts";
import { createOnly } from "./createOnly.ts";
import { dropAllConflicts } from "./dropAllConflicts.ts";
import { dropField } from "./dropField.ts";
import type { Fix, FixTarget, Offer } from "./fix.ts";
import { force } from "./force.ts";
import { keepField } from "./keepField.ts";
import { keepHandEdit } from "./keepHandEdit.ts";
import { keepItemKey } from "./keepItemKey.ts";
import { removeDuplicate } from "./removeDuplicate.ts";
import { removeField } from "./removeField.ts";
import { removeLive } from "./removeLive.ts";
import { renameField } from "./renameField.ts";
import { retypeValue } from "./retypeValue.ts";
import { transferRecord } from "./transferRecord.ts";
import { useLiveOrder } from "./useLiveOrder.ts";
import { useLiveValue } from "./useLiveValue.ts";

/**
 * Every quick-fix there is, in the order in which a menu lists them: what keeps the user's edit, in the file or in the cluster, what follows the
 * cluster, what leaves a field to others.
 */
export const fixes: readonly Fix[] = [
  transferRecord,
  force,
  keepHandEdit,
  removeLive,
  useLiveValue,
  useLiveOrder,
  keepItemKey,
  keepField,
  renameField,
  retypeValue,
  removeDuplicate,
  removeField,
  cleanExport,
  createOnly,
  dropField,
  dropAllConflicts,
  applyAs,
  recordPartial,
];

/** The ways to resolve a finding, the preferred one first; computed from the target's text, so never stale. */
export function offersFor(target: FixTarget): readonly Offer[] {
  const all = fixes.flatMap((fix) => offersOf(fix, target));
  const offers = [...all.filter(({ drops }) => drops !== true), ...all.filter(({ drops }) => drops === true)];
  const first = offers.find(({ preferred }) => preferred);
  if (first === undefined) return offers;
  return [first, ...offers.filter((offer) => offer !== first).map((offer) => (offer.preferred ? { ...offer, preferred: false } : offer))];
}

/** The way to go for a finding, undefined where none is safe. `asked`: the user chose to have it fixed, as opposed to saving a file. */
function preferredFor(target: FixTarget, asked: boolean): Offer | undefined {
  for (const fix of fixes) {
    const preferred = offersOf(fix, { ...target, preferredOnly: true }).find((offer) => asked || offer.onlyWhenAsked !== true);
    if (preferred !== undefined) return preferred;
  }
  return undefined;
}

function offersOf(fix: Fix, target: FixTarget): readonly Offer[] {
  const { snapshot, code, path, preferredOnly } = target;
  if (!fix.codes.includes(code)) return [];
  return [fix.offer(target)].flat().flatMap((proposal): readonly Offer[] => {
    const { removes, preferred = false } = proposal;
    if (preferredOnly && !preferred) return [];
    const dropped = removes && drop(snapshot.object, removes, snapshot.kind.type);
    if (removes?.length === 0 || (dropped !== undefined && dropped.refused.length > 0)) return [];
    return [
      {
        resolves: [{ snapshot, code, path }],
        ...proposal,
        id: fix.id,
        preferred,
        // Of many removals made together nobody reads the edits of each.
        get edits() {
          return dropped?.edits ?? proposal.edits ?? [];
        },
      },
    ];
  });
}

/**
 * "Fix all that is safe": the preferred fixes of a document's findings as one, its edits in text order; undefined where nothing can be done.
 * A parent that several of them empty together goes too, and two never write the same place. `asked`: see `preferredFor`.
 */
export function fixAll(targets: readonly FixTarget[], asked: boolean): Pick<Offer, "edits" | "resolves"> | undefined {
  const [first] = targets;
  if (first === undefined) return undefined;
  const removes = new Map<Snapshot, Removal[]>();
  const writing: Offer[] = [];
  const resolves: Offer["resolves"][number][] = [];
  for (const target of targets) {
    const offer = preferredFor(target, asked);
    if (offer?.removes === undefined) {
      if (offer !== undefined) writing.push(offer);
      continue;
    }
    const all = removes.get(target.snapshot) ?? [];
    all.push(...offer.removes);
    removes.set(target.snapshot, all);
    resolves.push(...offer.resolves);
  }
  const edits = [...removes].flatMap(([{ object, kind }, removals]) => drop(object, removals, kind.type).edits);
  for (const offer of writing) {
    if (offer.edits.length === 0 || offer.edits.some(({ range }) => edits.some((other) => touches(other.range, range)))) continue;
    edits.push(...offer.edits);
    resolves.push(...offer.resolves);
  }
  edits.sort((a, b) => a.range.start - b.range.start);
  return edits.length > 0 && isWhole(first.snapshot.document, edits) ? { edits, resolves } : undefined;
}

/** Whether the text afterwards parses, and holds as many objects as before. */
function isWhole({ text, objects }: Snapshot["document"], edits: readonly TextEdit[]): boolean {
  let [after, done] = ["", 0];
  for (const { range, newText } of edits) {
    after += text.slice(done, range.start) + newText;
    done = range.end;
  }
  return parseDocument(after + text.slice(done)).objects.length === objects.length;
}

function touches(a: Range, b: Range): boolean {
  return a.start <= b.end && b.start <= a.end;
}

/** Tries candidate edits by rendering the unit, and selects the best one that gives a field its wanted value. */
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { someString, type Value } from "../../../../shared/fieldpath/value.ts";
import { explainGeneratedFile, isGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { type FieldChange, hasLiveValue, listItemKeys } from "../../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../../repository/catalog/public.ts";
import type { RenderedObject } from "../../../repository/render/public.ts";
import type { CandidateTexts } from "../candidate.ts";
import { haveSameFlags } from "../strategies/listValues.ts";
import { listValuesLocations } from "../strategies/valuesLocation.ts";
import {
  type Candidate,
  findCounterpart,
  type KeepScope,
  type PendingChange,
  renderWithEdits,
  type VerifiedEdit,
} from "./fieldChange.ts";
import { hasNewProblem } from "./omitField.ts";
import { judgeSideEffects } from "./sideEffects.ts";

interface FailedSearch {
  readonly reason: string;
  /** Whether an edit was found, and `reason` says what speaks against it. */
  readonly wasRuledOut: boolean;
}

/**
 * Renders the candidate edits in turn, and returns the first that gives the wanted value. An edit that adds a list item
 * at another position than in the live object, or that changes more of a chart, is returned only if no other works.
 */
export async function searchEdit(
  scope: KeepScope,
  change: PendingChange,
  texts: CandidateTexts,
  candidates: AsyncIterable<Candidate> | Iterable<Candidate>,
): Promise<VerifiedEdit | FailedSearch> {
  const { build } = scope;
  const { unit, object, objectIndex, snapshot } = change;
  let reason: string | undefined;
  let rejectionReason: string | undefined;
  const fallbacks: VerifiedEdit[] = [];
  for await (const candidate of candidates) {
    const generatedFile = [...candidate.texts.keys()].find((file) => isGeneratedFile(unit.rendering.files.get(file)));
    if (generatedFile !== undefined) {
      reason ??= `${explainGeneratedFile(generatedFile)}, and no other file was found that can override it`;
      continue;
    }
    const edited = await renderWithEdits(scope, texts, candidate.texts);
    const editedObject = findCounterpart(build, objectIndex, edited)?.value;
    const rejection = unit.release && (edited.rendering.refusal ?? edited.rendering.errors?.[0]);
    if (rejection !== undefined && unit.rendering.errors === undefined)
      rejectionReason ??= `the chart rejects the edit that was tried: ${rejection.message}`;
    if (hasNewProblem(unit, edited) || editedObject === undefined) continue;
    const movesFlags = !hasWantedValue(change, editedObject);
    if (movesFlags && !printsWantedFlags(change, editedObject)) continue;
    const effects = await judgeSideEffects(scope, change, candidate, edited);
    if ("reason" in effects) {
      reason ??= effects.reason;
      continue;
    }
    const { sideEffects, areMinor } = effects;
    if (movesFlags) {
      const order = `the order of ${formatShortFieldPath(change.field.path)}`;
      if (scope.mayMoveFlags)
        fallbacks.push({ ...candidate, sideEffects: [...sideEffects, { name: order }], movesFlags });
      else reason ??= `the chart value that sets it changes ${order}, which needs a forced apply. Use resolve`;
      if (areMinor) break;
      continue;
    }
    const listPath = findReorderedList(change, editedObject);
    if (listPath === undefined && areMinor) return { ...candidate, sideEffects };
    if (listPath === undefined) {
      fallbacks.push({ ...candidate, sideEffects });
      continue;
    }
    const order = `the order of ${formatShortFieldPath(listPath)}`;
    // A variable such as $(DB_HOST) is expanded only if its item comes earlier.
    if (someString(valueAtPath(editedObject, listPath, snapshot.kind.type) ?? null, (text) => text.includes("$(")))
      reason ??= `the edit would change ${order}, whose items refer to each other. Add it at its place yourself`;
    else fallbacks.push({ ...candidate, sideEffects: [...sideEffects, { name: order }] });
  }
  const [fallback] = fallbacks.toSorted((a, b) => a.sideEffects.length - b.sideEffects.length);
  if (fallback !== undefined) return fallback;
  return reason === undefined
    ? { reason: rejectionReason ?? describeMissingEdit(unit, object, change.field), wasRuledOut: false }
    : { reason, wasRuledOut: true };
}

function printsWantedFlags({ unit, snapshot, field }: PendingChange, editedObject: Value): boolean {
  return (
    unit.release !== undefined && haveSameFlags(valueAtPath(editedObject, field.path, snapshot.kind.type), field.live)
  );
}

/**
 * Whether the edited object has the wanted value. A list that is addressed by index is compared as a whole, since an
 * edit may shift its items.
 */
function hasWantedValue({ snapshot, field, fixedObject }: PendingChange, editedObject: Value): boolean {
  const { type } = snapshot.kind;
  const indexDepth = field.path.findIndex(({ kind }) => kind === "index");
  const path = indexDepth < 0 ? field.path : field.path.slice(0, indexDepth);
  const live = valueAtPath(fixedObject, path, type);
  const isEmptied = indexDepth >= 0 && live === undefined && hasLiveValue(editedObject, { path, live: [] }, type);
  return isEmptied || hasLiveValue(editedObject, { path, live }, type);
}

/**
 * If the edit adds a list item at a different position than the item has in the live object, returns the path of that
 * list.
 */
function findReorderedList(
  { snapshot, field, object, fixedObject }: PendingChange,
  editedObject: Value,
): FieldPath | undefined {
  const { type } = snapshot.kind;
  const path = findExistingPathPrefix(object.value, field.path, type);
  const isNewItem = path.length < field.path.length;
  return isNewItem && !equalValues(listItemKeys(fixedObject, path, type), listItemKeys(editedObject, path, type))
    ? path
    : undefined;
}

function describeMissingEdit(
  unit: RenderedUnit,
  { chartEntry, sources }: RenderedObject,
  { live }: FieldChange,
): string {
  const { release } = unit;
  const verb = live === undefined ? "removes" : "sets";
  if (release === undefined && chartEntry === undefined)
    return `no edit of the kustomization was found that ${verb} it. Add a patch yourself`;
  if (release !== undefined && listValuesLocations(unit, []).length === 0)
    return "the release has no values of its own that can be edited";
  const places = [
    ...(sources.get("")?.isDeclaration ? [] : ["the template"]),
    ...(release?.flags.some((flag) => flag.startsWith("--set")) ? ["your --set flags"] : []),
  ];
  const nextStep = places.length === 0 ? "" : `. Change ${places.join(" or ")} yourself`;
  return `no chart value was found that ${verb} it${nextStep}`;
}

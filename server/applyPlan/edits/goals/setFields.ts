/** Sets or removes fields of a rendered unit by editing its sources, with one search for each. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { listAt } from "../../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import {
  type FieldChange,
  hasLiveValue,
  listWrittenChanges,
  withLiveValue,
} from "../../../checks/resolutions/public.ts";
import type { Candidate } from "../candidate.ts";
import { isRefusedBy } from "../judge/policy.ts";
import { listValueChanges } from "../renderedFix.ts";
import { listBuildSnapshots } from "../scope.ts";
import type { FoundEdit, NoEdit } from "../search.ts";
import { listPostRendererPatches, mentionUnusedPostRenderer } from "../strategies/postRendererEdits.ts";
import { listExactRemoval } from "../strategies/tracedEdits.ts";
import type { BuildScope } from "./fieldChange.ts";
import { type FieldToChange, findCounterpart, type PendingChange } from "./fieldChange.ts";
import { searchOmittingEdit } from "./omitField.ts";
import { searchPatch } from "./postRendererPatch.ts";
import { createValueGoal, searchValueEdit } from "./setValue.ts";
import { renderWithSources } from "./sourcedUnit.ts";

/** Limits the fields changed in one run, since each one renders the unit at least once. */
const maxFields = 50;

type MadeEdits = Pick<FoundEdit, "texts" | "textsBefore" | "effects">;

export type SetResult = MadeEdits | NoEdit;

const nothingMade: MadeEdits = { texts: new Map(), textsBefore: new Map(), effects: [] };

export async function setRenderedFields(scope: BuildScope, fields: readonly FieldToChange[]): Promise<SetResult> {
  if (fields.length > maxFields)
    return { reason: `only ${maxFields} fields are tried at a time. Run the command again` };
  return editInTurn(scope, fields, changeField);
}

/** Makes each edit on the texts that those before it produced, and stops at the first that fails. */
async function editInTurn<Step>(
  scope: BuildScope,
  steps: readonly Step[],
  edit: (scope: BuildScope, step: Step) => Promise<SetResult>,
): Promise<SetResult> {
  let made = nothingMade;
  for (const step of steps) {
    const next = await edit({ ...scope, earlierTexts: new Map([...scope.earlierTexts, ...made.texts]) }, step);
    if ("reason" in next) return next;
    made = {
      texts: new Map([...made.texts, ...next.texts]),
      textsBefore: made.texts.size === 0 ? next.textsBefore : made.textsBefore,
      effects: [...made.effects, ...next.effects],
    };
  }
  return made;
}

function changeField(scope: BuildScope, target: FieldToChange): Promise<SetResult> {
  const { snapshot, field, displaced = [] } = target;
  // The write comes first, since a removal also takes away the parents that it empties.
  const changes = [...listWrittenChanges(snapshot, field), ...displaced.map((path) => ({ path, live: undefined }))];
  // One value of a chart often sets both sides of a replacement, and the object is invalid with only one of them.
  const groups =
    scope.build.release !== undefined && displaced.length > 0 ? [changes] : changes.map((change) => [change]);
  const mayPatch = !isRefusedBy(scope.policy, "pinsValue");
  return editInTurn(scope, groups, (next, group) => changeAtOnce(next, target, group, mayPatch));
}

/** Searches for one edit that makes all the changes, which are in the same map or list. */
async function changeAtOnce(
  scope: BuildScope,
  target: FieldToChange,
  changes: readonly FieldChange[],
  mayPatch: boolean,
): Promise<SetResult> {
  const change = await prepareChange(scope, target, changes);
  if ("reason" in change) return change;
  if (equalValues(change.fixedObject, change.object.value)) return nothingMade;
  const found = await searchValueEdit(change);
  if (isFinal(found)) return found;
  if (changes.length > 1) {
    const inSteps = await editInTurn(scope, changes, (next, step) => changeAtOnce(next, target, [step], false));
    if (!("reason" in inSteps)) return inSteps;
  }
  return mayPatch ? patchAfterRendering(change, found) : found;
}

/**
 * Renders the unit, and makes the changes in its object. Several changes count as one change of their parent. So does
 * a new merge key, after which the item is no longer at its path.
 */
async function prepareChange(
  buildScope: BuildScope,
  { snapshot, objectIndex, field: targetField, suitsEveryRelease = false }: FieldToChange,
  changes: readonly FieldChange[],
): Promise<PendingChange | NoEdit> {
  const { analysis, build, earlierTexts } = buildScope;
  const { type } = snapshot.kind;
  const [first = targetField] = changes;
  const parentPath = first.path.slice(0, -1);
  const tracedPath = changes.length > 1 ? parentPath : first.path;
  // The build's own rendering may hold only some objects.
  const unit = await renderWithSources(build, earlierTexts, snapshot, tracedPath);
  const object = findCounterpart(build, objectIndex, unit);
  if (object === undefined) return { reason: unit.rendering.refusal?.message ?? "the object is no longer rendered" };
  const liveObject = getUpToDateLiveObject(snapshot.live);
  // An earlier edit may have given the item its new key already. It must not be added a second time.
  const isItem = first.path.at(-1)?.kind === "key";
  const items = isItem ? listAt(valueAtPath(object.value, parentPath, type)) : [];
  const fixedObject = changes
    .filter(({ live = null }) => !items.some((item) => equalValues(item, live)))
    .reduce((value, change) => withLiveValue(value, change, type, liveObject), object.value);
  const changesKey = isItem && !hasLiveValue(fixedObject, first, type);
  const field =
    changes.length > 1 || changesKey ? { path: parentPath, live: valueAtPath(fixedObject, parentPath, type) } : first;
  const scope = { ...buildScope, knownUnit: build, snapshots: listBuildSnapshots(analysis, build) };
  async function* searchOmission(): AsyncGenerator<Candidate> {
    if (field.live !== undefined) return;
    // The edit is judged again, by the caller's policy.
    const found = await searchOmittingEdit(
      { ...scope, policy: "chosen" },
      { snapshot, path: field.path, samePaths: [] },
    );
    if (!("reason" in found) && !found.keepsField && !found.isKeptOnInstall && found.texts.size > 0)
      yield { texts: found.texts, isGuess: true, neutralFile: found.neutralFile };
  }
  return { snapshot, objectIndex, field, suitsEveryRelease, unit, object, fixedObject, scope, searchOmission };
}

/** Tries a patch in the release's post-renderer, once the search for another edit has ended in `failure`. */
async function patchAfterRendering(change: PendingChange, failure: NoEdit): Promise<SetResult> {
  const { scope, unit, object, snapshot, field, fixedObject } = change;
  const isRemoval = field.live === undefined;
  if (snapshot.object.hasMaskedValues && !isRemoval) return failure;
  const changes = isRemoval ? listExactRemoval(change) : listValueChanges(object.value, fixedObject, []);
  const patches = listPostRendererPatches({ build: unit, object, snapshot, fixedObject, changes });
  const patch = await searchPatch(scope, createValueGoal(change), patches);
  if (patch === undefined) return { reason: mentionUnusedPostRenderer(unit, failure.reason) };
  return isFinal(patch) ? patch : { reason: `${patch.reason}, and ${failure.reason}` };
}

/** A value that belongs in a private file is for the user to write there, so no further place is tried or named. */
function isFinal(result: SetResult): result is MadeEdits | (NoEdit & { readonly hazard: "forbiddenValue" }) {
  return !("reason" in result) || result.hazard === "forbiddenValue";
}

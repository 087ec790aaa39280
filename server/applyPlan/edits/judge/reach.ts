/**
 * Finds the other objects that a resolution's edits reach, by rendering each unit that uses an edited file before and
 * after them. An object is reached if it renders differently, or if its deployer ignores other fields of it.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { findDeployer, readIdentity, readIgnoring } from "../../../desiredState/deployers/public.ts";
import type { RenderedObject } from "../../../desiredState/render/public.ts";
import { findSameObject } from "../../builds/sameObject.ts";
import { getPlanFileName } from "../../plan/fragment.ts";
import type { FileEdits } from "../../types/change.ts";
import type { CandidateTexts } from "../candidate.ts";
import { listEditedTexts } from "../change.ts";
import { compareRenderings, isDerivedField } from "../compareRenderings.ts";
import { collectUnrenderedTexts, findUnitToEdit } from "../scope.ts";
import type { WrittenChoice, WrittenChoices } from "../writeChoices.ts";
import { hasHazard } from "./policy.ts";

/** Limits the other units that are rendered. Those beyond the limit are named as a whole. */
const maxOtherUnits = 6;

interface TextsAround {
  readonly before: CandidateTexts;
  readonly after: CandidateTexts;
  readonly editedPaths: readonly string[];
}

interface Reach {
  readonly objectNames: readonly string[];
  /** The other units that use an edited file, and were not rendered. */
  readonly untriedUnitNames: readonly string[];
}

interface OtherUnit {
  readonly id: string;
  readonly name: string;
  /** Undefined if the unit was not rendered. */
  readonly changedNames: readonly string[] | undefined;
}

/** Lists the IDs of the other units whose objects the edits of these choices change, or may change. */
export async function listReachedUnits(
  choices: readonly WrittenChoice[],
  files: readonly FileEdits[],
): Promise<readonly string[]> {
  const choice = choices.find(({ editText }) => editText !== undefined);
  const unit = choice && (await findUnitToEdit(choice.object.scope, choice.dispute.snapshot));
  if (choice === undefined || unit === undefined) return [];
  const after = listEditedTexts(files);
  const texts = addUnsavedTexts(choice, unit, { before: new Map(), after, editedPaths: [...after.keys()] });
  const others = await compareOtherUnits(unit, texts);
  return others.filter(({ changedNames }) => changedNames?.length !== 0).map(({ id }) => id);
}

/** Adds the reached objects to the description and the effects of a single choice. */
export async function nameReachedObjects(
  written: WrittenChoices,
  earlierFiles: readonly FileEdits[],
): Promise<WrittenChoices> {
  const [choice] = written.choices;
  const before = listEditedTexts(earlierFiles);
  const after = listEditedTexts(written.files);
  const editedPaths = [...after.keys()].filter((path) => after.get(path) !== before.get(path));
  if (choice?.editText === undefined || editedPaths.length === 0) return written;
  const { objectNames, untriedUnitNames } = await findReach(choice, { before, after, editedPaths });
  const clauses = [
    ...(objectNames.length > 0 ? [`also affects ${formatList(objectNames)}`] : []),
    ...(untriedUnitNames.length > 0 ? [`may affect ${formatList(untriedUnitNames)}`] : []),
  ];
  if (clauses.length === 0) return written;
  const text = clauses.join(", and ");
  const editText = `${choice.editText}, which ${text}`;
  const effects = [...choice.effects, { hazard: "otherFields", text: `the edit ${text}` } as const];
  return { ...written, choices: [{ ...choice, editText, effects }] };
}

async function findReach(choice: WrittenChoice, texts: TextsAround): Promise<Reach> {
  const { scope } = choice.object;
  const { snapshot } = choice.dispute;
  const unit = await findUnitToEdit(scope, snapshot);
  if (unit === undefined) return { objectNames: [], untriedUnitNames: [] };
  const allTexts = addUnsavedTexts(choice, unit, texts);
  // An edit of a plain manifest stays in its document, and a value or chart edit has named its side effects already.
  const isOwnUnitKnown =
    (scope.build === undefined && texts.editedPaths.every((path) => path === getPlanFileName(scope.file))) ||
    ((choice.proposal.writes ?? unit.release) !== undefined && hasHazard(choice.effects, "otherUnits", "otherFields"));
  const ownNames = isOwnUnitKnown ? [] : ((await listChangedObjects(unit, allTexts, snapshot.object.value)) ?? []);
  const others = await compareOtherUnits(unit, allTexts);
  const otherNames = others.flatMap(({ name, changedNames = [] }) => changedNames.map((one) => `${one} of ${name}`));
  return {
    objectNames: [...ownNames, ...otherNames],
    untriedUnitNames: others.filter(({ changedNames }) => changedNames === undefined).map(({ name }) => name),
  };
}

function addUnsavedTexts({ object }: WrittenChoice, unit: RenderedUnit, texts: TextsAround): TextsAround {
  const unsaved = collectUnrenderedTexts(object.scope.context, unit);
  return { ...texts, before: new Map([...unsaved, ...texts.before]), after: new Map([...unsaved, ...texts.after]) };
}

async function compareOtherUnits(unit: RenderedUnit, texts: TextsAround): Promise<readonly OtherUnit[]> {
  const users = texts.editedPaths.flatMap((path) => unit.listOtherUnitsUsing(path));
  const others: OtherUnit[] = [];
  for (const [index, other] of [...new Map(users.map((user) => [user.name, user])).values()].entries()) {
    const changedNames = index < maxOtherUnits ? await listChangedObjects(other, texts) : undefined;
    others.push({ id: other.id, name: other.name, changedNames });
  }
  return others;
}

/** Names the objects that the edits reach in one unit, except `ownObject`. Undefined if the unit does not render. */
async function listChangedObjects(
  unit: Pick<RenderedUnit, "renderEdited">,
  texts: TextsAround,
  ownObject?: Value,
): Promise<readonly string[] | undefined> {
  const before = await unit.renderEdited({ texts: texts.before, trace: "objects" });
  const after = await unit.renderEdited({ texts: texts.after, trace: "objects" });
  if (before.rendering.refusal !== undefined || after.rendering.refusal !== undefined) return undefined;
  const own = ownObject === undefined ? undefined : findSameObject(before, ownObject);
  const { changed, removed } = compareRenderings(before, after);
  const differing = changed
    .filter(
      ({ object, fields }) => !isOwnDeployer(before, object.value) && fields.some(({ path }) => !isDerivedField(path)),
    )
    .map(({ object }) => object);
  const isReached = (object: RenderedObject): boolean =>
    removed.includes(object) ||
    differing.includes(object) ||
    !equalValues(readIgnoringOf(before, object.value), readIgnoringOf(after, object.value));
  return before.rendering.objects
    .filter((object) => object !== own && isReached(object))
    .map(({ value }) => nameObject(value));
}

function readIgnoringOf({ deployer: controller }: RenderedUnit, object: Value): Value {
  const list = findDeployer({ controller })?.ignoreList;
  return controller === undefined || list === undefined ? [] : readIgnoring(list, controller, object);
}

/** Whether the object is the unit's own deployer, as after a bootstrap. Editing that one is the resolution's step. */
function isOwnDeployer({ deployer }: RenderedUnit, object: Value): boolean {
  return deployer !== undefined && nameObject(deployer.value) === nameObject(object);
}

function nameObject(object: Value): string {
  return formatObjectKey(readIdentity(object));
}

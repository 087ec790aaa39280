/** Compares a predicted object with the one that the tool left: the values, and the owners of those that changed. */

import type { BeforeAfterStates } from "../../server/applyPlan/types/plannedObject.ts";
import { listFieldOwners, type OwnedField } from "../../server/checks/printers/fieldOwners.ts";
import { hashWithProcessKey } from "../../server/io/files/processDigest.ts";
import { decodeManagedFields } from "../../shared/apply/managedFields.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { fromPlainJson, isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { maskSecret } from "../../shared/masking/maskSecret.ts";
import type { ObjectState } from "../../shared/ownership/consequences/stateAfter.ts";
import type { Manifest } from "./manifest.ts";

export interface FieldComparison {
  /** How many values the tool changed in an object that it kept. */
  readonly changedValues: number;
  readonly values: readonly string[];
  readonly owners: readonly string[];
}

/** What the server and the controllers maintain, and the annotations with which this suite asks a controller to act. */
const unpredictedPattern =
  /^\.(?:status|operation)|^\.metadata\.(?:resourceVersion|uid|generation|creationTimestamp|managedFields)|requestedAt|set-refresh|pvc-protection|\]\.nodePort$/;

function toState(manifest: Manifest): ObjectState {
  const object = maskSecret(fromPlainJson(manifest), hashWithProcessKey);
  return { object, managedFields: decodeManagedFields(object).entries };
}

export function hasChanged(before: Manifest, after: Manifest): boolean {
  const print = ({ status: _, operation: __, metadata: { labels, annotations }, ...rest }: Manifest): string =>
    JSON.stringify([labels, Object.entries(annotations ?? {}).filter(([key]) => !unpredictedPattern.test(key)), rest]);
  return print(before) !== print(after);
}

/**
 * `before` is undefined for a new object, of which only the predicted fields are compared: the server adds defaults and
 * addresses.
 */
export function compareFields(
  states: BeforeAfterStates,
  predictedState: ObjectState,
  before: Manifest | undefined,
  after: Manifest,
): FieldComparison {
  const listFields = (state: ObjectState | undefined): ReadonlyMap<string, OwnedField> =>
    new Map(
      Array.from(
        state ? listFieldOwners(state, states.type) : [],
        (field) => [printPath(field.path), field] as const,
      ).filter(
        ([path, { value }]) => !unpredictedPattern.test(path) && !["{}", "[]", "null"].includes(printJson(value)),
      ),
    );
  const old = listFields(before && toState(before));
  const predicted = listFields(predictedState);
  const real = listFields(toState(after));
  const print = (field: OwnedField | undefined): string => (field === undefined ? "absent" : printJson(field.value));
  const values: string[] = [];
  const owners: string[] = [];
  let changedValues = 0;
  for (const [path, field] of new Map([...old, ...(before ? real : []), ...predicted])) {
    const ours = predicted.get(path);
    const theirs = real.get(path);
    const isChanged = print(old.get(path)) !== print(theirs);
    if (isChanged && before !== undefined) changedValues++;
    // The annotation repeats the manifest, with its masked and unknown values.
    if (states.isUnknown(field.path) || path.endsWith("/last-applied-configuration")) continue;
    if (before === undefined ? !isContained(ours?.value, theirs?.value) : print(ours) !== print(theirs))
      values.push(`${path} is ${print(theirs)}, predicted ${print(ours)}`);
    else if (isChanged && before !== undefined && printOwners(ours) !== printOwners(theirs))
      owners.push(`${path} is owned by ${printOwners(theirs)}, predicted ${printOwners(ours)}`);
  }
  return { changedValues, values, owners };
}

function printOwners(field: OwnedField | undefined): string {
  const names = field?.managers.map(({ manager, operation }) => `${manager} (${operation})`) ?? [];
  return names.sort().join(", ") || "nobody";
}

function isContained(part: Value | undefined, whole: Value | undefined): boolean {
  if (isMap(part) && isMap(whole)) return [...part].every(([key, value]) => isContained(value, whole.get(key)));
  if (isList(part) && isList(whole))
    return part.length === whole.length && part.every((value, index) => isContained(value, whole[index]));
  return part === whole;
}

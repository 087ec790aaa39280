/** Finds the fields that depend on a looked-up Secret or a stored credential, by rendering the chart with other stand-ins. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isList, isMap, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { sha256 } from "../../../io/remoteSources/public.ts";
import type { HelmInputs, HelmRunner } from "./model.ts";
import { identityPointers, type ObjectWithUnknownInputs } from "./probe.ts";
import { printChecksumInputs, readChecksumInput, type SecretChecksum } from "./secretChecksums.ts";
import { createSecondStandIn, createStandIn, listKeptFields, replaceStandIns } from "./standIns.ts";
import { describeStandIns } from "./unknownInputs.ts";
import { unknownValuePlaceholder } from "./values.ts";
import { findKeptValue } from "./withheldValues.ts";
import { type HelmObject, matchObjectsAcrossRuns, parseHelmOutput } from "./yaml.ts";

/** The fields of an object that differ with other stand-ins, except the keys that a Secret keeps. */
export interface StandInFields {
  readonly checksums: readonly SecretChecksum[];
  /** The fields that stay as the last release has them. */
  readonly kept: readonly { readonly keys: KeyPath; readonly value: Value }[];
  /** The remaining fields. Random values are among them. */
  readonly unexplained: readonly KeyPath[];
}

/** Returns the fields of each object, or undefined if the chart got no stand-ins. */
export async function findStandInFields(
  inputs: HelmInputs,
  run: HelmRunner,
  objectsPromise: Promise<readonly HelmObject[]>,
): Promise<readonly StandInFields[] | undefined> {
  const { edits = [], secretEntries = [] } = inputs.lookups ?? {};
  const standIns = [...secretEntries.map(createStandIn), ...(inputs.withheld?.realTexts.keys() ?? [])];
  if (standIns.length === 0) return undefined;
  const secondByFirst = new Map(
    standIns.flatMap((standIn) =>
      [String, btoa].map((encode) => [encode(standIn), encode(createSecondStandIn(standIn))] as const),
    ),
  );
  const firstBySecond = new Map([...secondByFirst].map(([first, second]) => [second, first]));
  const lookupEdits = edits.map((edit) => ({ ...edit, text: replaceStandIns(edit.text, secondByFirst) }));
  const values = new Map(
    (inputs.withheld ? inputs.layers : []).map(({ name, content }) => [name, replaceStandIns(content, secondByFirst)]),
  );
  const [result, objects] = await Promise.all([
    run({ lookupEdits, values, edits: printChecksumInputs(inputs) }),
    objectsPromise,
  ]);
  const secondObjects = "output" in result ? parseHelmOutput(result.output, objects).objects : [];
  const counterparts = matchObjectsAcrossRuns(objects, secondObjects);

  return objects.map(({ locatedValue: { value } }, index) => {
    const counterpart = counterparts[index]?.locatedValue.value;
    const { namespace } = inputs.release;
    const isInReleaseNamespace = (stringAt(value, "metadata", "namespace") || namespace) === namespace;
    const keptPointers = new Set(isInReleaseNamespace ? listKeptFields(value).map(toJsonPointer) : []);
    const checksums: SecretChecksum[] = [];
    const kept: StandInFields["kept"][number][] = [];
    const unexplained: KeyPath[] = [];
    for (const keys of listDifferences(value, counterpart, [])) {
      if (keptPointers.has(toJsonPointer(keys))) continue;
      const secondInput = readChecksumInput(valueAtKeyPath(counterpart, keys));
      const input = secondInput && replaceStandIns(secondInput, firstBySecond);
      const keptValue = findKeptValue(value, keys, inputs);
      // An equal hash proves that the two inputs differ in nothing but whole stand-ins.
      if (input !== undefined && sha256(input) === valueAtKeyPath(value, keys)) checksums.push({ keys, input });
      else if (keptValue !== undefined) kept.push({ keys, value: keptValue });
      else unexplained.push(keys);
    }
    return { checksums, kept, unexplained };
  });
}

function listDifferences(value: Value, other: Value | undefined, keys: KeyPath): readonly KeyPath[] {
  if (value === other) return [];
  if (isMap(value) && isMap(other) && value.size === other.size && [...value.keys()].every((key) => other.has(key)))
    return [...value].flatMap(([key, child]) => listDifferences(child, other.get(key), [...keys, key]));
  if (isList(value) && isList(other) && value.length === other.length)
    return value.flatMap((item, index) => listDifferences(item, other[index], [...keys, index]));
  return other !== undefined && equalValues(value, other) ? [] : [keys];
}

/** Gives the kept fields their values, and marks the unexplained ones as unknown unless they are random. */
export function markStandInFields(
  renderedObject: ObjectWithUnknownInputs,
  { kept, unexplained }: StandInFields,
  inputs: HelmInputs,
): ObjectWithUnknownInputs {
  const object = {
    ...renderedObject,
    value: kept.reduce((result, { keys, value }) => withValueAtKeyPath(result, keys, value), renderedObject.value),
    ...(kept.length > 0 && { keptFields: kept.map(({ keys }) => keys) }),
  };
  const unknownFields = unexplained.filter((keys) => valueAtKeyPath(object.value, keys) !== unknownValuePlaceholder);
  if (unknownFields.length === 0) return object;
  const pointers = unknownFields.map(toJsonPointer);
  const input = {
    ...describeStandIns(inputs),
    fields: pointers.some((pointer) => identityPointers.has(pointer)) ? [""] : pointers,
    incomplete: [],
    isVolatile: true,
  } as const;
  const value = unknownFields
    .filter((keys) => !isCollection(valueAtKeyPath(object.value, keys)))
    .reduce((result: Value, keys) => withValueAtKeyPath(result, keys, unknownValuePlaceholder), object.value);
  return { ...object, value, unknownInputs: [...(object.unknownInputs ?? []), input] };
}

/** Finds the fields that depend on the value of a looked-up Secret, by rendering the chart with other stand-ins. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isList, isMap, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { secretValueInputName } from "../../../../shared/ownership/model/renderFacts.ts";
import { sha256 } from "../../../io/remoteSources/public.ts";
import type { HelmInputs, HelmRunner } from "./model.ts";
import { identityPointers, type ObjectWithUnknownInputs } from "./probe.ts";
import { printChecksumInputs, readChecksumInput, type SecretChecksum } from "./secretChecksums.ts";
import { createSecondStandIn, createStandIn, listKeptFields, replaceStandIns } from "./standIns.ts";
import { unknownValuePlaceholder } from "./values.ts";
import { type HelmObject, matchObjectsAcrossRuns, parseHelmOutput } from "./yaml.ts";

/** The fields of an object that differ with other stand-ins, except the keys that a Secret keeps. */
export interface StandInFields {
  readonly checksums: readonly SecretChecksum[];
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
  if (secretEntries.length === 0) return undefined;
  const secondByFirst = new Map(
    secretEntries.flatMap((entry) =>
      [String, btoa].map((encode) => [encode(createStandIn(entry)), encode(createSecondStandIn(entry))] as const),
    ),
  );
  const firstBySecond = new Map([...secondByFirst].map(([first, second]) => [second, first]));
  const lookupEdits = edits.map((edit) => ({ ...edit, text: replaceStandIns(edit.text, secondByFirst) }));
  const [result, objects] = await Promise.all([
    run({ lookupEdits, edits: printChecksumInputs(inputs) }),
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
    const unexplained: KeyPath[] = [];
    for (const keys of listDifferences(value, counterpart, [])) {
      if (keptPointers.has(toJsonPointer(keys))) continue;
      const secondInput = readChecksumInput(valueAtKeyPath(counterpart, keys));
      const input = secondInput && replaceStandIns(secondInput, firstBySecond);
      // An equal hash proves that the two inputs differ in nothing but whole stand-ins.
      if (input !== undefined && sha256(input) === valueAtKeyPath(value, keys)) checksums.push({ keys, input });
      else unexplained.push(keys);
    }
    return { checksums, unexplained };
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

/** Marks fields as unknown, except those that already have the placeholder of a random value. */
export function markStandInFields(
  object: ObjectWithUnknownInputs,
  fields: readonly KeyPath[],
): ObjectWithUnknownInputs {
  const unknownFields = fields.filter((keys) => valueAtKeyPath(object.value, keys) !== unknownValuePlaceholder);
  if (unknownFields.length === 0) return object;
  const pointers = unknownFields.map(toJsonPointer);
  const input = {
    name: secretValueInputName,
    fields: pointers.some((pointer) => identityPointers.has(pointer)) ? [""] : pointers,
    incomplete: [],
    isVolatile: true,
  } as const;
  const value = unknownFields
    .filter((keys) => !isCollection(valueAtKeyPath(object.value, keys)))
    .reduce((result: Value, keys) => withValueAtKeyPath(result, keys, unknownValuePlaceholder), object.value);
  return { ...object, value, unknownInputs: [...(object.unknownInputs ?? []), input] };
}

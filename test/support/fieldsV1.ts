/**
 * Reads FieldsV1 from text, as Go's tests and recorded answers have it. The product gets it decoded with its object.
 */
import { type FieldsV1ParseResult, readFieldsV1FromValue } from "../../shared/fieldpath/fieldsV1.ts";
import { readJson } from "../../shared/fieldpath/json.ts";
import { JsonReader } from "../../shared/fieldpath/jsonReader.ts";
import { emptySet } from "../../shared/fieldpath/set.ts";
import type { Value } from "../../shared/fieldpath/value.ts";

export function parseFieldsV1(text: string): FieldsV1ParseResult {
  const { value, problem } = readJson(new JsonReader(text, "float"), readWithRepeatedKeys);
  return problem === undefined ? readFieldsV1FromValue(value) : { set: emptySet, problem };
}

/** Go reads each occurrence of a key, so the map's iterator yields them all. */
function readWithRepeatedKeys(reader: JsonReader): Value {
  if (!reader.isAtObject()) return reader.readValue();
  const entries: [string, Value][] = [];
  for (let key = reader.readFirstKey(); key !== undefined; key = reader.readNextKey())
    entries.push([key, readWithRepeatedKeys(reader)]);
  const map = new Map(entries);
  return map.size === entries.length ? map : Object.assign(map, { [Symbol.iterator]: () => entries.values() });
}

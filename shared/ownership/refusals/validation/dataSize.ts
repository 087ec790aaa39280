/** The size limit of a ConfigMap or Secret. Counterpart in Go: `MaxSecretSize` in `ValidateConfigMap` and `ValidateSecret`. */

import { utf8Length } from "../../../fieldpath/json.ts";
import { fieldPath } from "../../../fieldpath/pathElement.ts";
import { asMap, stringAt, type Value, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import { readMaskedByteLength } from "../../../masking/tokens.ts";
import type { FieldUnderValidation, InvalidField } from "./model.ts";

const maxDataBytes = 1024 * 1024;

/** The error stands at `kind`, since no single key is at fault. */
export function* validateDataSize(_node: FieldUnderValidation, object: ValueMap): Iterable<InvalidField> {
  const invalidField = findOversizedData(object);
  if (invalidField !== undefined) yield invalidField;
}

/** The server adds up the decoded values, and does not count their keys. */
export function findOversizedData(object: Value): InvalidField | undefined {
  const kind = stringAt(object, "kind");
  if (stringAt(object, "apiVersion") !== "v1" || (kind !== "ConfigMap" && kind !== "Secret")) return undefined;
  const [encodedName, plainName] = kind === "Secret" ? ["data", "stringData"] : ["binaryData", "data"];
  const measure = (name: string, countBytes: (text: string) => number): readonly (readonly [string, number])[] =>
    [...asMap(valueAt(object, name))].map(([key, text]) => [
      key,
      typeof text === "string" ? (readMaskedByteLength(text) ?? countBytes(text)) : 0,
    ]);
  const sizesByKey = new Map([...measure(encodedName, countDecodedBytes), ...measure(plainName, utf8Length)]);
  const bytes = [...sizesByKey.values()].reduce((sum, size) => sum + size, 0);
  if (bytes <= maxDataBytes) return undefined;
  return {
    path: fieldPath("kind"),
    name: kind === "Secret" ? "data" : "[]",
    problem: { kind: "tooLarge", bytes },
    serverError: `Too long: may not be more than ${maxDataBytes} bytes`,
  };
}

function countDecodedBytes(base64: string): number {
  return Math.floor((base64.replace(/[\r\n=]/g, "").length * 3) / 4);
}

/**
 * Models part of the API server's validation of built-in kinds, organized by Go struct. The OpenAPI schemas describe
 * little of this validation.
 * Invariant: every error was seen on a real server. The tables were recorded from one (test/cluster/tables).
 */

import { parseJson } from "../../../fieldpath/json.ts";
import { quoteAsGo } from "../../../fieldpath/printPath.ts";
import { isMap, type ValueMap } from "../../../fieldpath/value.ts";
import { isInvalidBase64 } from "../../../masking/tokens.ts";
import { hasBase64Fields, isBase64SchemaField } from "../../../schema/base64Fields.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { getOrCompute } from "../../../util/collections.ts";
import { getRuleTextsByField, recordedValidationRules } from "../../model/recordedValidation.ts";
import { conditionalValidatorsByStruct } from "./conditionalFields.ts";
import { exclusionRulesByStruct, unionFieldsByStruct, validateMutuallyExclusiveFields } from "./exclusions.ts";
import { formatChecksByStruct, validateFieldFormats } from "./formats.ts";
import { validateMetadataKeys } from "./keys.ts";
import {
  createFieldError,
  createNotAllowedError,
  type FieldUnderValidation,
  getUnversionedGoStructName,
  type InvalidField,
  requireAnyOf,
  type StructValidator,
  type ValidatorsByStruct,
} from "./model.ts";
import { otherKindValidators, validateLabels } from "./otherKinds.ts";
import { workloadValidators } from "./workloads.ts";

/** The checks of a built-in struct, except for required fields. Cached, since most structs have few or none. */
export function listValidatorsOfStruct(type: SchemaType): readonly StructValidator[] {
  return getOrCompute(validatorsByTypeName, type.type.named, () => {
    const structName = getUnversionedGoStructName(type);
    const hasEnums = Object.keys(getRuleTextsByField(recordedValidationRules.allowed, type)).length > 0;
    return [
      ...(hasEnums ? [validateEnums] : []),
      ...(hasBase64Fields(type.type.named) ? [validateBase64] : []),
      ...(formatChecksByStruct.has(structName) ? [validateFieldFormats] : []),
      ...(exclusionRulesByStruct.has(structName) ? [validateMutuallyExclusiveFields] : []),
      ...(validatorsByStruct.get(structName) ?? []),
      ...(conditionalValidatorsByStruct.get(structName) ?? []),
    ];
  });
}

const validatorsByTypeName = new Map<string | undefined, readonly StructValidator[]>();

/** Reports unsupported enum values in a built-in kind. */
function* validateEnums(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  for (const [key, allowedValuesText] of Object.entries(
    getRuleTextsByField(recordedValidationRules.allowed, node.type),
  )) {
    const text = value.get(key);
    if (typeof text !== "string" || text === "" || (isMap(node.live) && node.live.get(key) === text)) continue;
    if (allowedValuesText.split(", ").includes(quoteAsGo(text))) continue;
    const serverError = `Unsupported value: ${quoteAsGo(text)}: supported values: ${allowedValuesText}`;
    yield createNotAllowedError(node, key, {
      value: text,
      keyword: "enum",
      bound: parseJson(`[${allowedValuesText}]`).value,
      serverError,
    });
  }
}

/** Reports byte fields that are not valid base64. */
function* validateBase64(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const problem = { kind: "noBase64" } as const;
  for (const [key, bytes] of value) {
    if (!isBase64SchemaField(node.type.type.named, key)) continue;
    if (typeof bytes === "string" && isInvalidBase64(bytes)) yield createFieldError(node, key, "", problem);
    for (const [name, text] of isMap(bytes) ? bytes : [])
      if (typeof text === "string" && isInvalidBase64(text)) yield createFieldError(node, [key, name], "", problem);
  }
}

const commonValidators: ValidatorsByStruct = {
  ...Object.fromEntries(
    Object.entries(unionFieldsByStruct).map(([type, fields]) => [
      type,
      [requireAnyOf(fields, type.endsWith("Source") ? "" : "Required value: must specify a handler type")],
    ]),
  ),
  "apimachinery.pkg.apis.meta.ObjectMeta": [validateMetadata],
};

const validatorsByStruct = new Map(
  Object.entries({ ...commonValidators, ...workloadValidators, ...otherKindValidators }),
);

/** Validates the labels and annotation keys in the ObjectMeta of an object or template. */
export function* validateMetadata(node: FieldUnderValidation, metadata: ValueMap): Iterable<InvalidField> {
  yield* validateLabels(node, metadata);
  yield* validateMetadataKeys(node, metadata);
}

/**
 * Finds OpenAPI keywords whose value has the wrong JSON type.
 * Invariant: every keyword of Go's type is checked, even if conversion ignores it, because one malformed keyword makes
 * the server discard the whole document. Null counts as absent.
 * Counterpart in Go: kube-openapi spec `Schema.UnmarshalJSONFrom` and the types it holds.
 */
import { isList, isMap, maxNestingDepth, type Value } from "../fieldpath/value.ts";
import { isMalformedReference } from "./reference.ts";

/** Receives each problem with its path. */
export type ProblemReporter = (steps: readonly string[], message: string) => void;

/** Reports all malformed keywords of a definition. */
export function reportMalformedKeywords(definition: Value, report: ProblemReporter): void {
  const schemaPath: string[] = [];
  if (definition !== null)
    checkSchema(definition, { schemaPath, report: (message) => void report(schemaPath, message) });
}

interface KeywordCheckContext {
  readonly schemaPath: string[];
  readonly report: (message: string) => undefined;
}

/** Checks the non-null value of an OpenAPI keyword, and reports problems to the context. */
type KeywordCheck = (value: Value, walk: KeywordCheckContext) => void;

function checkSchema(value: Value, walk: KeywordCheckContext): undefined {
  if (!isMap(value)) return walk.report("a schema must be an object");
  if (walk.schemaPath.length > maxNestingDepth) return walk.report(`nested deeper than ${maxNestingDepth} levels`);
  for (const [keyword, keywordValue] of value) {
    const check = checksByKeyword.get(keyword);
    if (check !== undefined && keywordValue !== null) checkSchemaChild(keyword, keywordValue, check, walk);
  }
}

function checkSchemaChild(step: string, value: Value, check: KeywordCheck, walk: KeywordCheckContext): void {
  walk.schemaPath.push(step);
  check(value, walk);
  walk.schemaPath.pop();
}

function createScalarCheck(isValid: (value: Value) => boolean, message: string): KeywordCheck {
  return (value, walk) => (isValid(value) ? undefined : walk.report(message));
}

const checkString = createScalarCheck((value) => typeof value === "string", "must be a string");
const checkBoolean = createScalarCheck((value) => typeof value === "boolean", "must be true or false");
const checkNumber = createScalarCheck(
  (value) => typeof value === "number" || typeof value === "bigint",
  "must be a number",
);
const checkInteger = createScalarCheck(
  (value) => Number.isInteger(value) || typeof value === "bigint",
  "must be an integer",
);
const acceptAnything: KeywordCheck = () => {};

function createListCheck(check: KeywordCheck): KeywordCheck {
  return (value, walk) => {
    if (!isList(value)) return walk.report("must be a list");
    for (const [index, item] of value.entries()) if (item !== null) checkSchemaChild(String(index), item, check, walk);
  };
}

/**
 * Creates a check for each value of a map. In reported paths, the keyword and the map key form one step, such as
 * `properties.name`.
 */
function createMapCheck(check: KeywordCheck): KeywordCheck {
  return (value, walk) => {
    if (!isMap(value)) return walk.report("must be an object");
    const keyword = walk.schemaPath.pop() ?? "";
    for (const [key, item] of value) if (item !== null) checkSchemaChild(`${keyword}.${key}`, item, check, walk);
    walk.schemaPath.push(keyword);
  };
}

/** Chooses a check by the value's type: object, list or other. */
function chooseCheckByType(checkObject: KeywordCheck, checkList: KeywordCheck, checkOther: KeywordCheck): KeywordCheck {
  return (value, walk) => (isMap(value) ? checkObject : isList(value) ? checkList : checkOther)(value, walk);
}

const checkFlag = createScalarCheck((value) => typeof value === "boolean", "must be an object, true or false");
const checkTypeName = createScalarCheck((value) => typeof value === "string", "must be a string or a list of strings");

const checkExternalDocs: KeywordCheck = (value, walk) => {
  if (!isMap(value)) return walk.report("must be an object");
  for (const key of ["description", "url"]) {
    const fieldValue = value.get(key) ?? null;
    if (fieldValue !== null) checkSchemaChild(key, fieldValue, checkString, walk);
  }
};

const checkReference: KeywordCheck = (value, walk) => {
  if (typeof value === "string" && isMalformedReference(value))
    walk.report(`${JSON.stringify(value)} has a malformed % escape`);
};

function assignCheckToKeywords(
  check: KeywordCheck,
  ...keywords: readonly string[]
): readonly (readonly [string, KeywordCheck])[] {
  return keywords.map((name) => [name, check]);
}

const checksByKeyword: ReadonlyMap<string, KeywordCheck> = new Map([
  ...assignCheckToKeywords(checkString, "id", "description", "format", "title", "pattern", "discriminator"),
  ...assignCheckToKeywords(checkBoolean, "nullable", "exclusiveMaximum", "exclusiveMinimum", "uniqueItems", "readOnly"),
  ...assignCheckToKeywords(checkNumber, "maximum", "minimum", "multipleOf"),
  ...assignCheckToKeywords(
    checkInteger,
    "maxLength",
    "minLength",
    "maxItems",
    "minItems",
    "maxProperties",
    "minProperties",
  ),
  ...assignCheckToKeywords(createListCheck(acceptAnything), "enum"),
  ...assignCheckToKeywords(createListCheck(checkString), "required"),
  ...assignCheckToKeywords(createListCheck(checkSchema), "allOf", "oneOf", "anyOf"),
  ...assignCheckToKeywords(createMapCheck(checkSchema), "properties", "patternProperties", "definitions"),
  ...assignCheckToKeywords(
    createMapCheck(chooseCheckByType(checkSchema, createListCheck(checkString), acceptAnything)),
    "dependencies",
  ),
  ...assignCheckToKeywords(
    chooseCheckByType(checkSchema, checkFlag, checkFlag),
    "additionalProperties",
    "additionalItems",
  ),
  ["type", chooseCheckByType(checkTypeName, createListCheck(checkString), checkTypeName)],
  ["items", chooseCheckByType(checkSchema, createListCheck(checkSchema), acceptAnything)],
  ["not", checkSchema],
  ["externalDocs", checkExternalDocs],
  ["$ref", checkReference],
]);

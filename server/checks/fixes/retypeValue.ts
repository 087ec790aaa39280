import { scalarAt } from "../../../shared/manifest/locate.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import { hasSecretValues } from "../../../shared/masking/writtenText.ts";
import { resolveSchemaType } from "../../../shared/schema/resolve.ts";
import { typeAtPath } from "../../../shared/typed/atPath.ts";
import { fitTextIntoTitle } from "../resolutions/titles.ts";
import type { FixProvider } from "./fix.ts";

/** Adds or removes quotes so that kubectl sends the scalar type that the schema expects. */
export const addOrRemoveQuotes: FixProvider = {
  id: "retype-value",
  findingCodes: ["wrong-type", "yaml-problem", "yaml-1.1-value"],
  propose({ snapshot, code, path }) {
    const { object, kind } = snapshot;
    const type = typeAtPath(kind.type, path);
    const schemaScalarType = type === undefined ? undefined : resolveSchemaType(type)?.scalar;
    const expectedType = schemaScalarType === "untyped" ? "string" : schemaScalarType;
    const writtenScalar = scalarAt(object, path, kind.type);
    if (expectedType === undefined || writtenScalar === undefined || writtenScalar.isSharedByAnchor) return [];
    const { start, end, style, text } = writtenScalar.node;
    const sourceText = object.source.text.slice(start, end);
    const isQuoted = style === "single" || style === "double";
    const addsQuotes = expectedType === "string";
    const isEditable = addsQuotes
      ? !isQuoted && sourceText === text
      : isQuoted && sourceText.slice(1, -1) === text && plainScalarPatternsByType[expectedType].test(text);
    if (!isEditable) return [];
    const describeEdit = (action: string, place = ""): string =>
      hasSecretValues(object)
        ? `${addsQuotes ? "Add" : "Remove"} the quotes${place}`
        : fitTextIntoTitle(addsQuotes ? `"${text}"` : text, (value) => `${action} ${value}`);
    const title = describeEdit("Change the file to", " in the file");
    const link = describeEdit("Change to");
    // Edit only the quotes, so that no Secret value is part of the edit. Plain numbers, booleans and dates need no
    // escaping.
    const createQuoteEdit = (from: number, to: number): TextEdit => ({
      range: { start: from, end: to },
      newText: addsQuotes ? '"' : "",
    });
    const edits = addsQuotes
      ? [createQuoteEdit(start, start), createQuoteEdit(end, end)]
      : [createQuoteEdit(start, start + 1), createQuoteEdit(end - 1, end)];
    return { title, link, preferred: code !== "yaml-1.1-value", edits };
  },
};

/** Patterns of unquoted scalars that parse as each type. */
const plainScalarPatternsByType = { numeric: /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/, boolean: /^(?:true|false)$/ } as const;

import { scalarAt } from "../../shared/manifest/locate.ts";
import type { TextEdit } from "../../shared/manifest/model.ts";
import { resolve } from "../../shared/schema/resolve.ts";
import { typeAtPath } from "../../shared/typed/atPath.ts";
import type { Fix } from "./fix.ts";
import { fitTextIntoTitle } from "./titles.ts";

/** Adds or removes quotes so that kubectl sends the scalar type that the schema expects. */
export const retypeValue: Fix = {
  id: "retype-value",
  codes: ["wrong-type", "yaml-problem", "yaml-1.1-value"],
  offer({ snapshot, code, path }) {
    const { object, kind } = snapshot;
    const type = typeAtPath(kind.type, path);
    const declared = type === undefined ? undefined : resolve(type)?.scalar;
    const expectedType = declared === "untyped" ? "string" : declared;
    const written = scalarAt(object, path, kind.type);
    if (expectedType === undefined || written === undefined || written.shared) return [];
    const { start, end, style, text } = written.node;
    const source = object.source.text.slice(start, end);
    const isQuoted = style === "single" || style === "double";
    const addsQuotes = expectedType === "string";
    if (addsQuotes ? isQuoted || source !== text : !isQuoted || source.slice(1, -1) !== text || !scalarPatterns[expectedType].test(text))
      return [];
    const shown = object.kind === "Secret" || object.hidesValues ? undefined : addsQuotes ? `"${text}"` : text;
    const title =
      shown === undefined
        ? `${addsQuotes ? "Add" : "Remove"} the quotes in the file`
        : fitTextIntoTitle(shown, (value) => `Change the file to ${value}`);
    const link =
      shown === undefined ? `${addsQuotes ? "Add" : "Remove"} the quotes` : fitTextIntoTitle(shown, (value) => `Change to ${value}`);
    // Edit only the quotes, so that no Secret value is part of the edit. Plain numbers, booleans and dates need no escaping.
    const edit = (from: number, to: number): TextEdit => ({ range: { start: from, end: to }, newText: addsQuotes ? '"' : "" });
    const edits = addsQuotes ? [edit(start, start), edit(end, end)] : [edit(start, start + 1), edit(end - 1, end)];
    return { title, link, preferred: code !== "yaml-1.1-value", edits };
  },
};

/** Patterns of unquoted scalars that parse as each type. */
const scalarPatterns = { numeric: /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/, boolean: /^(?:true|false)$/ } as const;

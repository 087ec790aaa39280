/** Carries a change of a rendered value over to the source that it was rendered from. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import type { Value, ValueList } from "../../../../shared/fieldpath/value.ts";
import { isCollection, isList, isMap } from "../../../../shared/fieldpath/value.ts";
import { pairItems } from "../../../../shared/hunks/pairItems.ts";
import { replacePart } from "./listValues.ts";
/**
 * Applies the change from `rendered` to `wanted` to the value as the source file has it (`written`). Undefined if the
 * change touches a part that differs between source and rendering, such as a template's output.
 */
export function transferChange(
  written: Value | undefined,
  rendered: Value | undefined,
  wanted: Value,
): Value | undefined {
  if (written === undefined || rendered === undefined) return written === rendered ? wanted : undefined;
  if (equalValues(written, rendered)) return wanted;
  if (equalValues(rendered, wanted)) return written;
  if (isList(written) && isList(rendered) && isList(wanted)) return transferItemChanges(written, rendered, wanted);
  // A text does not show whether the source has 10 or "10".
  if (![written, rendered, wanted].some(isCollection) && String(written) === String(rendered))
    return typeof written === "string" ? String(wanted) : wanted;
  if (!isMap(written) || !isMap(rendered) || !isMap(wanted)) return undefined;
  const result = new Map([...written].filter(([key]) => wanted.has(key) || !rendered.has(key)));
  for (const [key, value] of wanted) {
    if (rendered.has(key) && equalValues(rendered.get(key) ?? null, value)) continue;
    const child = transferChange(written.get(key), rendered.get(key), value);
    if (child === undefined) return undefined;
    result.set(key, child);
  }
  return result;
}

function transferItemChanges(written: ValueList, rendered: ValueList, wanted: ValueList): Value | undefined {
  if (written.length !== rendered.length)
    return written.length > 0 ? replacePart(rendered, written, wanted) : undefined;
  const pairs = pairItems(wanted, rendered, { fallsBackToPosition: true });
  const items = wanted.map((item, wantedIndex) => {
    const index = pairs.get(wantedIndex) ?? -1;
    return transferChange(written[index], rendered[index], item);
  });
  return items.every((item) => item !== undefined) ? items : undefined;
}

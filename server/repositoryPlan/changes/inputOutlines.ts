/** Reads env files, chart helpers, Jsonnet and objects for a diff. `shared/masking` decides which values it shows. */

import { isMap, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { type Outline, outlineJsonnetFields, outlineKeys } from "../../../shared/masking/outlines.ts";
import { deducedType } from "../../../shared/schema/deduced.ts";
import { printBeforeAndAfter } from "../../checks/printers/public.ts";
import { readJsonnetFields } from "./jsonnetFields.ts";
import type { ObjectDifference } from "./objectVersions.ts";
import { readDefinitions, readVariables } from "./textEntries.ts";

/** Names the variables of an env file, and shows none of their values. */
export function outlineVariables(before: string, after: string): Outline {
  return outlineKeys(readVariables(before), readVariables(after));
}

/**
 * Names the templates that a chart's helper file defines. Their bodies are hidden, since a Secret may include any of
 * them.
 */
export function outlineDefinitions(before: string, after: string): Outline {
  return outlineKeys(readDefinitions(before), readDefinitions(after));
}

/** Prints the fields of Jsonnet like values. Undefined if a side cannot be read. */
export function outlineJsonnet(textBefore: string, textAfter: string): Outline | undefined {
  const before = readJsonnetFields(textBefore);
  const after = readJsonnetFields(textAfter);
  return before && after && outlineJsonnetFields(before, after, textBefore + textAfter);
}

/** Prints objects as they are written. Their Secret values are masked already. */
export function outlineObjects(differences: readonly ObjectDifference[]): Outline {
  const toLastState = (side: ObjectDifference["before"]) => side.map(({ value }) => ({ object: value })).at(-1);
  const printed = differences.flatMap((difference) => {
    const before = toLastState(difference.before);
    const after = toLastState(difference.after);
    return printBeforeAndAfter({ before, after, type: deducedType }) ?? [];
  });
  const join = (side: keyof Outline): string => printed.flatMap((sides) => sides[side].text || []).join("---\n");
  return { before: join("before"), after: join("after") };
}

export function isEncrypted(document: Value): boolean {
  return isMap(valueAt(document, "sops"));
}

/**
 * Summarizes a resolution's consequences for many objects. A consequence that several objects share is printed once.
 */

import { formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { ConsequenceCategory } from "../rules/consequences/categories.ts";
import { compareByCategory } from "../rules/consequences/categories.ts";
import type { Consequence } from "../rules/consequences/consequences.ts";

export interface ObjectConsequences {
  /** Such as "Deployment shop/web". */
  readonly objectName: string;
  readonly consequences: readonly Consequence[];
}

/** One line per distinct consequence, gravest first. The tools' own labels and annotations share the last line. */
export function summarizeConsequences(objects: readonly ObjectConsequences[]): readonly string[] {
  const entries = objects.flatMap(({ objectName, consequences }) =>
    consequences.map((consequence) => ({ ...consequence, objectName })),
  );
  const nameObjects = (group: readonly { readonly objectName: string }[]): string => {
    const names = [...new Set(group.map(({ objectName }) => objectName))];
    return names.length > 2 && names.length === objects.length ? `all ${names.length} objects` : formatList(names);
  };
  const changes = entries.filter(({ category }) => category !== "bookkeeping").sort(compareByCategory);
  const lines = [...groupBy(changes, ({ text }) => text).values()].map(
    (group) => `${labelsByCategory[group[0].category]}: ${group[0].text} (${nameObjects(group)})`,
  );
  const bookkeeping = entries.filter(({ category }) => category === "bookkeeping");
  if (bookkeeping.length === 0) return lines;
  const keys = [...new Set(bookkeeping.map(({ path }) => formatShortFieldPath(path.slice(-1))))];
  return [...lines, `${labelsByCategory.bookkeeping}: ${formatList(keys, 4)} (${nameObjects(bookkeeping)})`];
}

const labelsByCategory: Readonly<Record<ConsequenceCategory, string>> = {
  data: "Data",
  permissions: "Permissions",
  traffic: "Traffic",
  restart: "Restart",
  value: "Value",
  bookkeeping: "Tools' labels and annotations",
};

/** Names many objects in one line. */

import { groupBy } from "../../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../../shared/util/text.ts";

export interface NamedObject {
  readonly kind: string;
  readonly name: string;
}

const maxNamedObjects = 8;
/** The limit for the objects that change, whose names are the news. */
export const maxListedObjects = 40;

/** How many names `nameObjects` leaves out with that limit. */
export function countUnnamedObjects({ length }: readonly NamedObject[]): number {
  return length > maxListedObjects ? length - 1 : 0;
}

/** Such as "Deployment web, api; Service web". More than `maxCount` are counted by kind, after the first. */
export function nameObjects(objects: readonly NamedObject[], maxCount: number = maxNamedObjects): string {
  if (objects.length > maxCount) return `${countKinds(objects)}, such as ${objects[0]?.name}`;
  const kinds = [...groupBy(objects, ({ kind }) => shortenKind(kind))];
  return kinds.map(([kind, group]) => `${kind} ${group.map(({ name }) => name).join(", ")}`).join("; ");
}

function countKinds(objects: readonly NamedObject[]): string {
  const kinds = [...groupBy(objects, ({ kind }) => shortenKind(kind))];
  if (kinds.length > 4) return formatCount(objects.length, "object");
  return formatList(
    kinds.map(([kind, { length }]) => `${length} ${length === 1 ? kind : pluralizeKind(kind)}`),
    4,
  );
}

function shortenKind(kind: string): string {
  return kind === "CustomResourceDefinition" ? "CRD" : kind;
}

function pluralizeKind(kind: string): string {
  if (/[^aeiou]y$/.test(kind)) return `${kind.slice(0, -1)}ies`;
  if (/[su]s$/.test(kind)) return `${kind}es`;
  return kind.endsWith("s") ? kind : `${kind}s`;
}

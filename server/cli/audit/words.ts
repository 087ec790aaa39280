/** The words that an audit's reports share. */

import { getApiGroup } from "../../../shared/schema/kindNames.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatAge, formatList } from "../../../shared/util/text.ts";
import type { ServedKind } from "../../io/cluster/ports.ts";
import type { AuditedObject, AuditGap } from "./model.ts";

export function formatObjectName({ namespace, name }: AuditedObject): string {
  return namespace === undefined ? name : `${namespace}/${name}`;
}

/** A resource as kubectl and RBAC rules name it: `secrets`, `deployments.apps`. */
export function formatResource({ apiVersion, resource }: ServedKind): string {
  const group = getApiGroup(apiVersion);
  return group === "" ? resource : `${resource}.${group}`;
}

export function formatWriteTime(time: number | undefined, now: number): string {
  return time === undefined ? "time unknown" : formatAge(time, now);
}

/** One line for each reason, with at most `maxNames` of the kinds that it concerns. */
export function describeGaps(gaps: readonly AuditGap[], maxNames: number): readonly string[] {
  return [...groupBy(gaps, ({ message }) => message)].map(([message, sameGaps]) => {
    const names = sameGaps.map(({ apiVersion, kind }) => (kind === undefined ? apiVersion : formatResource(kind)));
    return `${formatList(names.toSorted(), maxNames)}: ${message}`;
  });
}

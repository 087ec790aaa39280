/** Compares an object's two renderings where no prediction shows how it changes. */

import { normalizeAsServerStores } from "../../../shared/apply/asStored.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { asMap, type Value, withEntry } from "../../../shared/fieldpath/value.ts";
import type { ObjectState } from "../../../shared/ownership/consequences/stateAfter.ts";
import { convertMaskedStringData } from "../../../shared/ownership/model/stringData.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { deducedType } from "../../../shared/schema/deduced.ts";
import type { PlannedObject } from "../../applyPlan/types/public.ts";
import { listRowsBetween } from "../../checks/rules/public.ts";
import type { ObjectVersion } from "./objectVersions.ts";

export interface DiffRequest {
  /** See `PlanOptions.states`. */
  readonly hasStates: boolean;
}

/** Replaces the object's rows and states with those of its two renderings. */
export function withRenderedDiff(
  planned: PlannedObject,
  before: ObjectVersion | undefined,
  after: ObjectVersion | undefined,
  { hasStates }: DiffRequest,
): PlannedObject {
  const rowType = (after && findBundledKind(after.key.apiVersion, after.key.kind)?.type) ?? deducedType;
  const rows = before && after && listRowsBetween(before.value, after.value, rowType);
  if (!hasStates) return { ...planned, rows };
  const toState = (version: ObjectVersion | undefined): ObjectState | undefined =>
    version && { object: version.value, managedFields: [] };
  const { type = deducedType, names = { aliases: {}, us: [] }, locate = () => undefined } = planned.states ?? {};
  const sides = { before: toState(before), after: toState(after), areRenderings: true } as const;
  return { ...planned, rows, states: { ...sides, type, names, isUnknown: () => false, locate } };
}

export function toUnchanged({ states: _, restartsPods: __, ...planned }: PlannedObject): PlannedObject {
  return { ...planned, action: "unchanged", verdict: "unchanged", extent: { conflicts: 0, errors: 0, fields: 0 } };
}

/** Whether two renderings differ only in a spelling that the API server does not keep, such as `1000m` for `1`. */
export function isStoredAlike(before: ObjectVersion, after: ObjectVersion): boolean {
  return equalValues(normalize(before), normalize(after));
}

function normalize({ key, value }: ObjectVersion): Value {
  const kind = findBundledKind(key.apiVersion, key.kind);
  if (kind === undefined) return value;
  return normalizeAsServerStores(
    convertMaskedStringData(withEntry(asMap(value), "status", undefined)),
    null,
    kind.type,
  );
}

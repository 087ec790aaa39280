/** Whether a deployer sends a field. Its Update entry also owns the defaults that the server added. */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { isListMergedByPatch } from "../../../clientside/patching.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../fieldpath/set.ts";
import { isMap, stringAt } from "../../../fieldpath/value.ts";
import { isBuiltInKind } from "../../../schema/bundled.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import { findServerDefault } from "../../model/defaults.ts";
import type { DeployingUnit, FieldDeployment } from "../../model/origin.ts";
import type { KindInfo, LiveObject, Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { getEntryTime } from "../appliers/applierEvidence.ts";
import { findAtomicAncestor, listOwnersAtOrBelow } from "../owners.ts";
import { readToolRecord } from "../toolRecord.ts";

interface TypedLiveObject {
  readonly live: LiveObject;
  readonly kind: KindInfo;
}

export function findSentValue(
  context: TypedLiveObject & Pick<Snapshot, "names">,
  unit: DeployingUnit,
  path: FieldPath,
): Pick<FieldDeployment, "isSent" | "sentValue"> {
  const { live, kind, names } = context;
  const { entries, applier } = unit;
  const ownedPath = findAtomicAncestor(kind.type, path) ?? path;
  const holders = entries.filter(({ fields }) => hasAtOrBelow(fields, ownedPath));
  if (holders.some(({ operation }) => operation === "Apply")) return { isSent: true };
  const record = readToolRecord({ names, live, applier }, live, unit.released);
  if (record !== undefined) {
    const manifest = mergeStringDataIntoData(record);
    const sentPath = applier.with === "server-side" ? ownedPath : cutAtReplacedList(kind, path);
    return {
      isSent: (valueAtPath(manifest, sentPath, kind.type) ?? null) !== null,
      sentValue: valueAtPath(manifest, path, kind.type),
    };
  }
  if (holders.length > 0) return { isSent: compareWithDefault(context, path) === "other" ? true : undefined };
  // A server-side apply shares or takes each field that it sends, so only a later write can hide that it sends one.
  const lastApply = entries.find(({ operation }) => operation === "Apply");
  const mayHaveTakenField = (owner: ManagedFieldsEntry): boolean =>
    lastApply === undefined || owner.time === undefined || getEntryTime(owner) >= getEntryTime(lastApply);
  return { isSent: listOwnersAtOrBelow(live, path, kind.type).some(mayHaveTakenField) ? undefined : false };
}

/** A patch sends a list without a merge key as a whole. */
function cutAtReplacedList({ type }: KindInfo, path: FieldPath): FieldPath {
  const length = path.findIndex(
    (element, index) => element.kind !== "field" && !isListMergedByPatch(type, path.slice(0, index)),
  );
  return length < 0 ? path : path.slice(0, length);
}

/** `unknown` also for a custom resource, whose CRD or webhook may have a default. */
export function compareWithDefault({ live, kind }: TypedLiveObject, path: FieldPath): "default" | "other" | "unknown" {
  const object = { apiVersion: stringAt(live.object, "apiVersion") ?? "", kind: stringAt(live.object, "kind") ?? "" };
  if (!isBuiltInKind(object)) return "unknown";
  const siblings = valueAtPath(live.object, path.slice(0, -1), kind.type);
  const serverDefault = isMap(siblings) ? findServerDefault({ object, kind }, path, siblings) : "none";
  if (typeof serverDefault === "string") return serverDefault === "none" ? "other" : "unknown";
  return equalValues(serverDefault.value, valueAtPath(live.object, path, kind.type) ?? null) ? "default" : "other";
}

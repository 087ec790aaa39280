/** Works out who changed a field on which the file and the cluster disagree. Without evidence for its base, the answer is "unknown". */

import { getOrCompute, memoize } from "../fieldpath/collections.ts";
import { equalValues } from "../fieldpath/compare.ts";
import type { Value } from "../fieldpath/value.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { findNotationDifferences } from "./compareValues.ts";
import { hasOnlyOwnChanges, isEditedByUser, mergeWithLiveValue, readRecordedManifest } from "./mergeBase.ts";
import { mergeStringDataIntoData } from "./secrets.ts";
import type { Snapshot } from "./snapshot.ts";
import type { FieldValueChange } from "./text/changeText.ts";

/** `me`: the live value is the base. `them`: the file's value is. `both-apart`: both changed a list or map, in different places. */
export type ChangedBy = "me" | "them" | "both-apart" | "both-same" | "unknown";

export interface Authorship {
  readonly changedBy: ChangedBy;
  /** A few words: "Helm's release", "commit 1a2b3c4". */
  readonly evidence: string | undefined;
  /** True if the file is known to differ from its base or its last commit here, even where changedBy is unknown. */
  readonly hasOwnEdit: boolean;
  /** For lists and maps: the three-way merge, in which the file wins where both changed one value; without a base, the union. */
  readonly merged: Value | undefined;
}

export function findAuthorship(snapshot: Snapshot, change: FieldValueChange): Authorship {
  return getOrCompute(getAuthorshipsByChange(snapshot), change, () => computeAuthorship(snapshot, change));
}

const getAuthorshipsByChange = memoize((_: Snapshot) => new WeakMap<FieldValueChange, Authorship>());

function computeAuthorship(snapshot: Snapshot, change: FieldValueChange): Authorship {
  const { path, live = null, sent = null } = change;
  const merged = mergeWithLiveValue(snapshot, change);
  const recordedManifest = readRecordedManifest(snapshot);
  if (recordedManifest === undefined)
    return { changedBy: "unknown", evidence: undefined, hasOwnEdit: isEditedByUser(snapshot, path), merged };
  const evidence = snapshot.isInLastRelease ? "Helm's release" : "the last-applied annotation";
  const base = valueAtPath(mergeStringDataIntoData(recordedManifest), path, snapshot.kind.type) ?? null;
  const isBase = (value: Value): boolean => equalValues(value, base) || findNotationDifferences(snapshot, path, value, base) !== undefined;
  if (isBase(sent)) return { changedBy: "them", evidence, hasOwnEdit: false, merged };
  if (isBase(live)) return { changedBy: "me", evidence, hasOwnEdit: true, merged };
  const isApart = merged !== undefined && hasOnlyOwnChanges(snapshot, { path, live, sent: merged });
  return { changedBy: isApart ? "both-apart" : "both-same", evidence, hasOwnEdit: true, merged };
}

/**
 * Says whether a change may grant more: permissions, network policies, lists of allowed addresses and a container's
 * privileges. Invariant: every change of such a field counts, unless it is known to allow less.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import {
  asMap,
  isList,
  isMap,
  isTruthy,
  listAt,
  type Value,
  type ValueList,
} from "../../../../shared/fieldpath/value.ts";
import { pairItems } from "../../../../shared/hunks/pairItems.ts";
import { differsInRuleText, holdsGrants, isGrantKey } from "../../../../shared/ownership/model/accessRules.ts";
import { findNotationDifferences } from "../../../../shared/ownership/model/compareValues.ts";
import { withDefaults } from "../../../../shared/ownership/model/defaults.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { DifferingField } from "../../../../shared/ownership/prediction/fields/valueDifferences.ts";

export function mayGrantMore(snapshot: Snapshot, { path, before, after }: DifferingField): boolean {
  const { object } = snapshot;
  // A schema only names such fields.
  if (isAtOrBelow(path, fieldPath("status")) || object.kind === "CustomResourceDefinition") return false;
  const keys = path.flatMap((step) => (step.kind === "field" ? step.name : []));
  const isGrant = keys.some(isGrantKey) || (keys[0] !== "metadata" && holdsGrants(object.value));
  const place = { snapshot, path, key: keys.at(-1) ?? "", isGrant };
  // An item of a keyed list or a set is judged as a list of that item.
  const read = (value: Value | undefined): Value | undefined => {
    if (value === undefined || value === null) return undefined;
    const stored = withDefaults(snapshot, path, value).value;
    return path.at(-1)?.kind === "field" ? stored : [stored];
  };
  if (!mayAllowMore(place, read(before), read(after))) return false;
  return before === undefined || after === undefined || !findNotationDifferences(snapshot, path, before, after);
}

interface Place {
  readonly snapshot: Snapshot;
  /** The changed field, of which the compared values may be a part. */
  readonly path: FieldPath;
  /** The name of the compared values. */
  readonly key: string;
  readonly isGrant: boolean;
}

function mayAllowMore(place: Place, before: Value | undefined, after: Value | undefined): boolean {
  const { snapshot, path, key, isGrant } = place;
  if (equalValues(before ?? null, after ?? null)) return false;
  if (isList(before) || isList(after)) return mayListAllowMore(place, listAt(before), listAt(after));
  if (isMap(before) || isMap(after)) {
    // An empty selector or rule matches everything, and so differs from an absent one.
    if (isGrant && key !== "securityContext" && asMap(before).size + asMap(after).size === 0) return true;
    return [...new Set([...asMap(before).keys(), ...asMap(after).keys()])].some((name) =>
      mayAllowMore(
        { ...place, key: name, isGrant: isGrant || isGrantKey(name) },
        asMap(before).get(name),
        asMap(after).get(name),
      ),
    );
  }
  if (!isGrant) return differsInRuleText(snapshot.object.value, path, before, after);
  if (privilegesOffByDefault.includes(key)) return isTruthy(after);
  return after !== strictValuesByKey.get(key) || after === undefined;
}

const privilegesOffByDefault = ["privileged", "hostNetwork", "hostPID", "hostIPC"];

const strictValuesByKey: ReadonlyMap<string, boolean> = new Map([
  ["allowPrivilegeEscalation", false],
  ["automountServiceAccountToken", false],
  ["readOnlyRootFilesystem", true],
  ["runAsNonRoot", true],
]);

/** The kinds that have no rule which denies, so that fewer items allow less. */
const allowingKinds = /^(?:rbac\.authorization\.k8s\.io\/\w+ \w+|networking\.k8s\.io\/\w+ NetworkPolicy)$/;

/** The lists in which each item restricts. */
const restrictingKeys = ["drop", "except", "policyTypes", "matchExpressions"];

/** The lists that allow nothing if they are empty. Any other may then allow everything. */
const closedKeys = ["add", "subjects", "rules", "ingress", "egress"];

function mayListAllowMore(place: Place, before: ValueList, after: ValueList): boolean {
  const { snapshot, key, isGrant } = place;
  const pairs = pairItems(after, before);
  const mayItemAllowMore = (item: Value, index: number): boolean => {
    const counterpart = before[pairs.get(index) ?? -1];
    return (isGrant && counterpart === undefined) || mayAllowMore(place, counterpart, item);
  };
  if (!isGrant) return after.some(mayItemAllowMore);
  if (restrictingKeys.includes(key)) {
    const keptPairs = pairItems(before, after, { mayDiffer: () => false });
    return before.some((item, index) => !equalValues(item, after[keptPairs.get(index) ?? -1] ?? null));
  }
  const { apiVersion, kind } = snapshot.object;
  const onlyAllows = allowingKinds.test(`${apiVersion} ${kind}`) || key === "add" || key === "loadBalancerSourceRanges";
  // In another kind an item may deny, and the order of the items may matter.
  if (!onlyAllows || key === "values") return before.length + after.length > 0;
  return after.length === 0 ? before.length > 0 && !closedKeys.includes(key) : after.some(mayItemAllowMore);
}

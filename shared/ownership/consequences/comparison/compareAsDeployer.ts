/**
 * Compares a manifest with a live object as its deployer does, to decide whether an apply is due.
 * Invariant: a difference is reported only if it depends on no unknown schema, default, placeholder or ignore rule.
 * Counterparts in Go: `Diff` of gitops-engine's pkg/diff, `StateDiffs` of Argo CD, and `Unstructured` of Flux's
 * ssa/jsondiff.
 */

import { withoutLastApplied } from "../../../apply/lastApplied.ts";
import { withoutManagedFields } from "../../../apply/liveObject.ts";
import type { ServerSideApplyRequest } from "../../../apply/model.ts";
import { predictApply } from "../../../apply/predictApply.ts";
import { prepareApply } from "../../../apply/prepareApply.ts";
import { apply } from "../../../apply/updater.ts";
import { applyJsonMergePatch, createJsonMergePatch } from "../../../clientside/jsonMerge.ts";
import { parseLastApplied } from "../../../clientside/lastApplied.ts";
import type { PatchResult } from "../../../clientside/patching.ts";
import { applyStrategicPatch } from "../../../clientside/strategicApply.ts";
import { createStrategicPatch } from "../../../clientside/strategicDiff.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import { serializePathElement } from "../../../fieldpath/pathElement.ts";
import { emptySet, type FieldSet, intersection, isEmpty, union } from "../../../fieldpath/set.ts";
import { asMap, isList, isMap, type Value, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import { containsPlaceholder, hasPlaceholderAtOrBelow } from "../../../manifest/placeholders.ts";
import { withValueAtKeyPath } from "../../../manifest/setValue.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { listValueChildren } from "../../../typed/atPath.ts";
import { compare } from "../../../typed/compare.ts";
import { removeItems } from "../../../typed/remove.ts";
import { computeFieldSet } from "../../../typed/toFieldSet.ts";
import { printValidationProblems, validate } from "../../../typed/validate.ts";
import { memoize } from "../../../util/collections.ts";
import type { ComparisonPolicy, DeployerComparison, FieldDifference } from "../../model/comparison.ts";
import { withDefaults } from "../../model/defaults.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { addTrackingMetadata, getNormalizedSentObject } from "../../prediction/sentObject.ts";
import { addClientDefaults } from "./clientDefaults.ts";
import {
  applyComparisonRules,
  hasClientType,
  keepFieldsOf,
  normalizeKind,
  remarshal,
  removeSelectedFields,
} from "./normalize.ts";

/**
 * Compares the snapshot's manifest with its live object, as its deployer would. Returns undefined if the object has no
 * deployer, or if its deployer does not compare objects.
 */
export const compareAsDeployer: (snapshot: Snapshot) => DeployerComparison | undefined = memoize((snapshot) => {
  const { live, policy } = snapshot;
  if (policy?.comparison === undefined) return undefined;
  if (live.state === "absent")
    return { state: "differs", differences: [{ path: [], live: undefined, expected: snapshot.object.value }] };
  if (live.state !== "live" || live.stale !== undefined)
    return { state: "unknown", reason: "there is no live object to compare with" };
  return compareWithObject(snapshot, live.live, policy.comparison);
});

/** Compares the snapshot's manifest with any state of its object. */
export function compareWithObject(snapshot: Snapshot, live: LiveObject, policy: ComparisonPolicy): DeployerComparison {
  const { object, kind } = snapshot;
  const desired = getDesiredObject(snapshot, live.object);
  const inputs = { snapshot, policy, desired, live, trustedFields: findTrustedFields(snapshot, desired, live, policy) };
  const sides = comparersByMethod[policy.method](inputs);
  if ("state" in sides)
    return sides.state === "fails" && containsPlaceholder(object) ? { ...sides, state: "unknown" } : sides;
  const allDifferences = listDifferences({ path: [], ...sides }, kind.type);
  if (allDifferences.length === 0) return { state: "same" };
  if (policy.unmodelled !== undefined) return { state: "unknown", reason: policy.unmodelled };
  // Without a schema, the server may merge a list by key and keep items that the manifest lacks, so extra live content
  // does not count as a difference.
  const isListGuessed = kind.schemaSource === "deduced" && policy.method !== "three-way";
  const differences = allDifferences.filter(
    ({ path, live: liveValue, expected }) =>
      !hasPlaceholderAtOrBelow(object, path, kind.type) &&
      !(
        isListGuessed &&
        (expected === undefined || (isList(liveValue) && isList(expected) && liveValue.length > expected.length))
      ),
  );
  if (differences.length > 0) return { state: "differs", differences };
  return {
    state: "unknown",
    reason: isListGuessed ? `no schema was found for ${object.kind}` : "some values are set at apply time",
  };
}

/**
 * Returns the manifest with the deployer's tracking metadata added. Ignored fields keep the manifest's values, even if
 * an apply would send their live values.
 */
function getDesiredObject(snapshot: Snapshot, live: Value): Value {
  const { policy, applier, kind } = snapshot;
  const sendsLiveValues = policy?.ignore !== undefined && policy.ignore.liveValuePatchType !== "none";
  const sent = getNormalizedSentObject(
    sendsLiveValues ? { ...snapshot, policy: { ...policy, ignore: undefined } } : snapshot,
  );
  const fields = computeFieldSet(
    new Map([["metadata", valueAt(withoutManagedFields(live), "metadata") ?? null]]),
    kind.type,
  );
  return withoutManagedFields(
    addTrackingMetadata(sent, { manager: applier.decided ? applier.manager : "", fields }, live, policy),
  );
}

/**
 * Finds the differing fields that the comparison skips because an ignored field manager owns them. Counterpart in Go:
 * Argo CD's util/argo/managedfields.
 */
function findTrustedFields(
  { kind }: Snapshot,
  desired: Value,
  live: LiveObject,
  { ignoredManagers }: ComparisonPolicy,
): FieldSet {
  const ownedFields = live.managedFields
    .filter(({ manager }) => ignoredManagers.includes(manager))
    .map(({ fields }) => fields);
  if (ownedFields.length === 0 || validate(desired, kind.type, { allowDuplicates: false }).length > 0) return emptySet;
  return intersection(
    ownedFields.reduce(union),
    compare(withoutManagedFields(live.object), desired, kind.type).modified,
  );
}

interface ComparisonInputs {
  readonly snapshot: Snapshot;
  readonly policy: ComparisonPolicy;
  readonly desired: Value;
  readonly live: LiveObject;
  readonly trustedFields: FieldSet;
}

type ComparedSides =
  Readonly<Record<"live" | "expected", Value>> | Extract<DeployerComparison, { readonly reason: string }>;

const comparersByMethod: Readonly<Record<ComparisonPolicy["method"], (inputs: ComparisonInputs) => ComparedSides>> = {
  "three-way": compareByPatch,
  "structured-merge": compareByMerge,
  "dry-run": compareByDryRun,
};

function compareByPatch(inputs: ComparisonInputs): ComparedSides {
  const { snapshot, policy } = inputs;
  const live = asMap(normalizeSide(inputs, withoutManagedFields(inputs.live.object)));
  const modified = asMap(withoutEmptyAnnotations(normalizeSide(inputs, inputs.desired)));
  // Unlike the manifest, the last-applied configuration is not round-tripped through its Go type, which would drop
  // empty values. An empty value that is left only there looks like a removed field, so the patch deletes it.
  const lastApplied = parseLastApplied(inputs.live.object).value;
  const original =
    lastApplied && asMap(withoutEmptyAnnotations(applyComparisonRules(normalizeCommonParts(lastApplied), policy)));
  const patchedFromOriginal = original && patchLiveObject(snapshot, { original, modified, live });
  const patched =
    patchedFromOriginal !== undefined && "value" in patchedFromOriginal
      ? patchedFromOriginal
      : patchLiveObject(snapshot, { original: modified, modified, live });
  if ("problem" in patched)
    return { state: patched.problem.isUnpredictable ? "unknown" : "fails", reason: "no patch can be computed for it" };
  return withClientDefaults(snapshot, live, patched.value);
}

function patchLiveObject(
  { object, kind }: Snapshot,
  { original, modified, live }: Record<"original" | "modified" | "live", ValueMap>,
): PatchResult {
  if (!hasClientType(object)) {
    const patch = createJsonMergePatch({ original, modified, current: asMap(keepFieldsOf(original, live)) });
    return "problem" in patch ? patch : { value: applyJsonMergePatch(live, patch.value) };
  }
  const keys = ["spec", "volumeClaimTemplates"];
  const templates = valueAt(live, ...keys);
  const current = isList(templates)
    ? asMap(withValueAtKeyPath(live, keys, keepFieldsOf(valueAt(original, ...keys), templates)))
    : live;
  const patch = createStrategicPatch({ original, modified, current }, kind.type);
  return "problem" in patch ? patch : applyStrategicPatch(live, patch.value, kind.type);
}

function compareByMerge(inputs: ComparisonInputs): ComparedSides {
  const { snapshot } = inputs;
  const live = normalizeSide(inputs, withoutManagedFields(inputs.live.object));
  const desired = normalizeSide(inputs, inputs.desired);
  const problems = validate(desired, snapshot.kind.type, { allowDuplicates: false });
  if (problems.length > 0) return failBySchema(snapshot, printValidationProblems(problems));
  if (validate(live, snapshot.kind.type, { allowDuplicates: false }).length > 0)
    return { state: "unknown", reason: "the live object does not fit the schema" };
  const request = { ...toApplyRequest(inputs, desired, { ...inputs.live, object: live }), resetFields: emptySet };
  const outcome = apply(prepareApply(request).writeRequest, true);
  if (outcome.kind !== "written") return { state: "unknown", reason: "the merge cannot be predicted" };
  return outcome.unchanged
    ? { live, expected: live }
    : withClientDefaults(snapshot, withoutLastApplied(live), withoutLastApplied(outcome.object));
}

function compareByDryRun(inputs: ComparisonInputs): ComparedSides {
  const { snapshot, desired, live } = inputs;
  const sent = normalizeKind(hasClientType(snapshot.object) ? remarshal(desired, snapshot.kind.type) : desired);
  const outcome = predictApply(toApplyRequest(inputs, sent, live));
  if (outcome.verdict === "refused") return failBySchema(snapshot, "the API server refuses its dry run");
  if (outcome.verdict !== "accepted") return { state: "unknown", reason: "its dry run cannot be predicted" };
  const liveObject = withoutManagedFields(live.object);
  const stored = withDefaults(snapshot, [], outcome.object, liveObject).value;
  return {
    live: withoutLastApplied(normalizeSide(inputs, liveObject)),
    expected: withoutLastApplied(normalizeSide(inputs, stored)),
  };
}

/** A failed comparison is certain only with the cluster's own schema. With any other, the result is unknown. */
function failBySchema({ kind }: Snapshot, reason: string): ComparedSides {
  return { state: kind.schemaSource === "server" ? "fails" : "unknown", reason };
}

function toApplyRequest(
  { snapshot: { kind }, policy: { manager } }: ComparisonInputs,
  config: Value,
  live: LiveObject,
): ServerSideApplyRequest {
  const { type, typeAt, resetFields } = kind;
  return { live, config, type, typeAt, resetFields, manager, force: true, subresource: "" };
}

function normalizeSide({ snapshot: { object, kind }, policy, trustedFields }: ComparisonInputs, value: Value): Value {
  const untrusted = isEmpty(trustedFields) ? value : removeItems(value, trustedFields, kind.type);
  return applyComparisonRules(
    normalizeCommonParts(hasClientType(object) ? remarshal(untrusted, kind.type) : untrusted),
    policy,
  );
}

function normalizeCommonParts(object: Value): Value {
  return ["creationTimestamp", "namespace"].reduce(
    (value, key) => removeSelectedFields(value, ["metadata", key]),
    normalizeKind(object),
  );
}

function withoutEmptyAnnotations(object: Value): Value {
  const annotations = valueAt(object, "metadata", "annotations");
  const isEmptyMap = annotations === null || (isMap(annotations) && annotations.size === 0);
  return isEmptyMap ? removeSelectedFields(object, ["metadata", "annotations"]) : object;
}

/** Adds client-side defaults to both sides. The client knows none for a custom resource, whose CRD has them. */
function withClientDefaults(snapshot: Snapshot, live: Value, expected: Value): ComparedSides {
  return hasClientType(snapshot.object) && !equalValues(live, expected)
    ? addClientDefaults(snapshot, live, expected)
    : { live, expected };
}

/**
 * Lists the innermost fields in which two objects differ. Unlike the merge's comparison, it looks inside atomic values
 * and sees order.
 */
function listDifferences(pair: FieldDifference, type: SchemaType | undefined): readonly FieldDifference[] {
  const { path, live, expected } = pair;
  if (live !== undefined && expected !== undefined && (live === expected || equalValues(live, expected))) return [];
  const liveChildren = indexChildren(live, type);
  const expectedChildren = indexChildren(expected, type);
  const isByIndex = [...liveChildren.values(), ...expectedChildren.values()].some(
    ({ element }) => element.kind === "index",
  );
  const haveSameShape =
    (isMap(live) && isMap(expected)) ||
    (isList(live) && isList(expected) && (!isByIndex || live.length === expected.length));
  if (!haveSameShape) return [pair];
  const differences = [...new Map([...liveChildren, ...expectedChildren])].flatMap(([key, child]) => {
    const childPair = {
      path: [...path, child.element],
      live: liveChildren.get(key)?.value,
      expected: expectedChildren.get(key)?.value,
    };
    return listDifferences(childPair, child.type);
  });
  return differences.length > 0 ? differences : [pair];
}

function indexChildren(value: Value | undefined, type: SchemaType | undefined) {
  return new Map(listValueChildren(value, type).map((child) => [serializePathElement(child.element), child]));
}

/**
 * Tells from live objects which of several variants a cluster runs, such as the overlays of one base. The editor and
 * the command line both decide by these functions.
 */

import { parseLastApplied } from "../../../shared/clientside/lastApplied.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { getFieldName, type PathElement } from "../../../shared/fieldpath/pathElement.ts";
import { iteratePaths, leaves } from "../../../shared/fieldpath/set.ts";
import { isCollection, isList, isMap, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { mayApplyManifests } from "../../../shared/ownership/owners/managers.ts";
import { memoize } from "../../../shared/util/collections.ts";
import type { ObjectInCluster } from "../../desiredState/catalog/public.ts";
import { isTrackedBy } from "../../desiredState/deployers/public.ts";
import type { DeployerObject } from "../../io/files/public.ts";

/** A unit's objects with their live state. */
export interface UnitEvidence {
  readonly deployer: DeployerObject | undefined;
  /** Set if the deployer is known to be for another cluster. */
  readonly isOtherCluster: boolean;
  /** Set if applying the unit is known to change nothing. */
  readonly isUpToDate?: boolean;
  readonly objects: readonly ObjectInCluster[];
}

/**
 * What the cluster says about a unit compared with a competitor. `apart`: they do not apply the same live objects.
 * `contradicted`: the live objects match only the competitor in some respect, and never only this unit. `confirmed`:
 * they match only this unit in some respect. `tied`: they do not tell the two apart.
 */
export type UnitComparison = "apart" | "contradicted" | "confirmed" | "tied";

export function compareWithCompetitor(unit: UnitEvidence, competitor: UnitEvidence): UnitComparison {
  const ownObjects = indexLiveObjects(unit);
  const competitorObjects = indexLiveObjects(competitor);
  const pairs = [...ownObjects].flatMap(([id, own]) => {
    const other = competitorObjects.get(id);
    return other === undefined ? [] : { own, other };
  });
  // If the units share at most half of the smaller unit's objects, they are different applications that merely include
  // a few common objects.
  if (2 * pairs.length <= Math.min(listOwnObjects(unit).length, listOwnObjects(competitor).length)) return "apart";
  if (unit.isUpToDate || pairs.length < ownObjects.size) return "confirmed";
  if (isTracked(unit) !== isTracked(competitor)) {
    if (isTracked(unit)) return "confirmed";
    // Only the competitor tracks the live objects. That rules out this unit only if it has a deployer. A unit without
    // one may be the competitor's base, or may have been used to install the competitor in the first place.
    if (unit.deployer !== undefined) return "contradicted";
  }
  const hasField = (test: (own: boolean | undefined, other: boolean | undefined) => boolean): boolean =>
    pairs.some(({ own, other }) => {
      const ownFields = compareFields(own);
      const competitorFields = compareFields(other);
      return [...ownFields.keys(), ...competitorFields.keys()].some((field) =>
        test(ownFields.get(field), competitorFields.get(field)),
      );
    });
  if (hasField((own, other) => own === true && other !== true)) return "confirmed";
  if (hasField((own, other) => other === true && own !== true)) return "contradicted";
  // The competitor may be a plain base, and this unit an overlay that only adds fields. If the live objects do not have
  // those added values, the cluster does not run this unit.
  const addsFields = hasField((own, other) => own === false && other === undefined);
  return addsFields && !hasField((own, other) => other === false && own === undefined) ? "contradicted" : "tied";
}

/**
 * Picks the only candidate that this cluster runs, among the units that use one file. Undefined if the cluster is
 * inconclusive.
 */
export function chooseOverlayByCluster(candidates: readonly UnitEvidence[]): number | undefined {
  const [first, second] = selectOverlaysOfCluster(candidates);
  return first !== undefined && second === undefined ? candidates.indexOf(first) : undefined;
}

/** Selects the candidates that this cluster may run. Empty if it has none of them, or is still being read. */
export function selectOverlaysOfCluster<Unit extends UnitEvidence>(candidates: readonly Unit[]): readonly Unit[] {
  const possible = candidates.filter(({ isOtherCluster }) => !isOtherCluster);
  if (possible.length === 1 && candidates.length > 1) return possible;
  if (possible.some(isTracked)) return possible.filter(isTracked);
  const isLiveStateKnown = possible.every(
    ({ objects }) =>
      objects.length > 0 && objects.every(({ live }) => live.state === "live" || live.state === "absent"),
  );
  const existing = isLiveStateKnown
    ? possible.filter(({ objects }) => objects.some(({ live }) => live.state === "live"))
    : [];
  const isContradicted = (unit: Unit): boolean =>
    existing.some((competitor) => competitor !== unit && compareWithCompetitor(unit, competitor) === "contradicted");
  return existing.filter((unit) => !isContradicted(unit));
}

function isTracked({ deployer, objects }: UnitEvidence): boolean {
  return (
    deployer !== undefined && objects.some(({ live }) => "live" in live && isTrackedBy(deployer, live.live.object))
  );
}

/** Lists a unit's objects except Namespaces, which many units share and which therefore identify none. */
function listOwnObjects({ objects }: UnitEvidence): readonly ObjectInCluster[] {
  return objects.filter(({ value }) => stringAt(value, "kind") !== "Namespace");
}

interface ManifestAndLive {
  readonly manifest: Value;
  readonly live: LiveObject;
}

const indexLiveObjects = memoize((unit: UnitEvidence): ReadonlyMap<string, ManifestAndLive> => {
  const entries = listOwnObjects(unit).flatMap(({ value, live: answer }) => {
    if (!("live" in answer)) return [];
    const live = answer.live.object;
    const context = answer.source.from === "cluster" ? answer.source.context : "";
    const id = [
      context,
      stringAt(live, "kind"),
      stringAt(live, "metadata", "namespace"),
      stringAt(live, "metadata", "name"),
    ].join("\n");
    return [[id, { manifest: value, live: answer.live }] as const];
  });
  return new Map(entries);
});

/**
 * Maps each of a manifest's scalar fields to whether the cluster was given its value. A hotfix or an autoscaler may
 * have set any variant's value, so for their fields only the last-applied annotation counts.
 */
const compareFields = memoize(({ manifest, live }: ManifestAndLive): ReadonlyMap<string, boolean> => {
  const matchesByField = new Map<string, boolean>();
  const editedFields = listEditedFields(live);
  const record = editedFields.size === 0 ? undefined : parseLastApplied(live.object).value;
  function visit(field: string, value: Value, liveValue: Value | undefined, recorded: Value | undefined): void {
    const isEdited = editedFields.has(field);
    if (matchesByField.size >= maxComparedFields || ignoredFields.has(field) || (isEdited && !record)) return;
    const applied = isEdited ? recorded : liveValue;
    if (isCollection(value)) {
      const [appliedChildren, recordedChildren] = [indexChildren(applied), indexChildren(recorded)];
      for (const [key, child] of indexChildren(value))
        visit(`${field}/${key}`, child, appliedChildren.get(key), recordedChildren.get(key));
    } else if (value !== null) matchesByField.set(field, applied !== undefined && equalValues(value, applied));
  }
  // The values of a live Secret are masked.
  if (stringAt(manifest, "kind") !== "Secret") visit("", manifest, live.object, record);
  return matchesByField;
});

/** A list item goes by its name, or else by its position. */
function indexChildren(value: Value | undefined): ReadonlyMap<string | number, Value> {
  if (isMap(value)) return value;
  return new Map(isList(value) ? value.map((item, index) => [stringAt(item, "name") ?? index, item]) : []);
}

/** Lists the fields of the managers that apply no manifests, spelled as in `compareFields`. */
function listEditedFields({ managedFields }: LiveObject): ReadonlySet<string> {
  const formatStep = (step: PathElement): unknown =>
    step.kind === "key" ? step.keys.find(({ name }) => name === "name")?.value : getFieldName(step);
  const entries = managedFields.filter(
    ({ manager, operation, subresource }) =>
      subresource === "scale" || (subresource === "" && operation === "Update" && !mayApplyManifests(manager)),
  );
  const paths = entries.flatMap(({ fields }) => [...iteratePaths(leaves(fields))]);
  return new Set(paths.map((path) => `/${path.map(formatStep).join("/")}`));
}

const maxComparedFields = 5_000;
const ignoredFields: ReadonlySet<string> = new Set(["/status", "/metadata/namespace"]);

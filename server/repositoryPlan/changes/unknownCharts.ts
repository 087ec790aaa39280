/**
 * Reports what a change does to the data of a release whose chart is unknown, as when it was not fetched. Only the
 * deployer's object and the values are read. They cannot prove a loss, so each is reported as possible.
 */

import { fromPlainJson, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import {
  listStorageValues,
  listSwitchedOffStorage,
  type StorageValue,
} from "../../../shared/ownership/consequences/data/chartStorage.ts";
import {
  createPossibleLoss,
  type DeletionRow,
  toOutline,
  toReleaseKey,
} from "../../../shared/ownership/model/deletion.ts";
import { formatNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { capitalize, formatList, lowerFirst } from "../../../shared/util/text.ts";
import { createDeletionFinding } from "../../applyPlan/analysis/public.ts";
import { losesData } from "../../applyPlan/plan/public.ts";
import type { PlanFinding, PlannedObject, PredictedUnit, UnitFinding } from "../../applyPlan/types/public.ts";
import { reinstallsRelease } from "../../checks/rules/public.ts";
import {
  type ApplyUnit,
  findDeployer,
  getToolProfile,
  resolvePrunedObjects,
} from "../../desiredState/deployers/public.ts";
import { gapCauseByRefusalCode, type RenderProblem, startsWithKeys } from "../../desiredState/render/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import type { Sides } from "./changedInputs.ts";
import type { UnitContent } from "./deployedObjects.ts";
import { type ReleaseWithValues, readDeclaredValues } from "./releaseValues.ts";

/** A release of the base whose chart is unknown. */
export interface UnknownRelease {
  readonly name: string;
  /** The deployer object that installed it. */
  readonly owner: ObjectKey;
  readonly problem: RenderProblem;
  readonly storage: readonly StorageValue[];
}

/** Stands for the claims of an unknown chart, when asking what a deployer or the project config does with them. */
export const unknownClaim: Value = fromPlainJson({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: {} });

export async function listUnknownReleases(
  tree: UnitTree,
  { releases }: UnitContent,
  owner: ObjectKey,
): Promise<readonly UnknownRelease[]> {
  const unknownReleases: UnknownRelease[] = [];
  for (const release of releases) {
    const { name, problem } = release;
    if (problem === undefined) continue;
    const { values } = await readDeclaredValues(tree, release);
    unknownReleases.push({ name, owner, problem, storage: listStorageValues(values) });
  }
  return unknownReleases;
}

/** Such as "the values of db ask for storage in persistence". */
function describeStorage({ name, storage }: Pick<UnknownRelease, "name" | "storage">): string {
  const paths = formatPaths(storage);
  return `the values of ${name} ask for storage${paths && ` in ${paths}`}`;
}

/** Lists the outermost key paths. */
function formatPaths(storage: readonly StorageValue[]): string {
  const outermost: (readonly string[])[] = [];
  for (const { keys } of storage.filter(({ keys }) => keys.length > 0).slice(0, 100))
    if (!outermost.some((other) => startsWithKeys(keys, other))) outermost.push(keys);
  return formatList(outermost.map((keys) => keys.join(".")));
}

/**
 * Gives a release that is uninstalled the row that stands for its data. `cause` says why it goes. The chart may have a
 * PVC by default, so a certain uninstall is a possible loss whatever its values say. Any other needs values that ask
 * for storage, and is otherwise unknown.
 */
export function toUninstallRow(release: UnknownRelease, cause: string, isCertain = false): DeletionRow {
  const { name, owner, problem, storage } = release;
  if (storage.length > 0)
    return toLossOfClaims(owner, name, `${cause}. ${capitalize(describeStorage(release))}`, problem);
  if (isCertain) return toLossOfClaims(owner, name, cause, problem);
  const { code, message, nextStep } = problem;
  const reason = `the data of release ${name} is unknown, since ${message}`;
  const gap = { cause: gapCauseByRefusalCode[code], reason, ...(nextStep && { nextStep }) };
  const outcome = { kind: "unknown", gap, condition: capitalize(reason), isSignOfChange: true } as const;
  return { key: owner, live: toOutline(owner), outcome };
}

function toLossOfClaims(key: ObjectKey, releaseName: string, cause: string, problem: RenderProblem): DeletionRow {
  const { message, nextStep } = problem;
  return createPossibleLoss(key, {
    subject: `the PVCs of release ${releaseName}`,
    cause: `${cause}, and ${message}`,
    advice: `Back up the data first${nextStep ? `. To see what is deleted: ${lowerFirst(formatNextStep(nextStep))}` : ""}`,
  });
}

/** Whether the object's release is installed again, and no inventory says which of its objects hold data. */
export function isBlindReinstall({ findings, uninstalledKeys = [] }: PlannedObject): boolean {
  const isBlind = (finding: PlanFinding): boolean => finding.code === reinstallsRelease.code && !losesData(finding);
  return uninstalledKeys.length === 0 && findings.some(isBlind);
}

/**
 * Reports the storage that a unit which stays takes from its releases: by switching it off, or by dropping or renaming
 * a release whose objects it prunes.
 */
export async function findDroppedStorage(
  { base, head }: Sides,
  { unit }: PredictedUnit,
  before: UnitContent,
  after: UnitContent,
): Promise<readonly UnitFinding[]> {
  const isUnknown = [...before.releases, ...after.releases].some(({ problem }) => problem !== undefined);
  // A unit that was refused before it came to its releases may still have all of them.
  const isListed = after.outcome !== "unbuilt" || after.releases.some(({ problem }) => problem !== undefined);
  if (!isUnknown || !isListed || after.outcome === "fails") return [];
  const config = { controller: after.unit.deployer, release: after.release };
  const [pruned] = resolvePrunedObjects(config, [unknownClaim]);
  if (pruned === undefined || pruned.notPrunedReason !== undefined) return [];
  const { storesRelease } = getToolProfile(unit).charts;
  const releases = await Promise.all(after.releases.map((release) => readDeclaredValues(head, release)));
  const findings: UnitFinding[] = [];
  for (const declared of before.releases) {
    const former = await readDeclaredValues(base, declared);
    // Where Helm stores a release, the unit has only that one, and a new name is reported as a reinstall.
    const successor = storesRelease ? releases[0] : releases.find((release) => haveSameObjects(former, release));
    const problem = former.problem ?? successor?.problem;
    if (problem === undefined || (storesRelease && !isSameRelease(former, successor, config))) continue;
    const storage = successor ? listDroppedStorage(former, successor) : listStorageValues(former.values);
    const lost = storage.filter(({ isKept }) => !(isKept && storesRelease));
    if (lost.length === 0) continue;
    const cause = successor
      ? `its values switch off the storage in ${formatPaths(lost)}`
      : `${describeDeparture(former, before, releases)}. ${capitalize(describeStorage({ ...former, storage: lost }))}`;
    const finding = reportLossOfClaims(head, unit, former, problem, cause);
    if (finding !== undefined) findings.push({ ...finding, ...(successor && { causeKeys: lost[0]?.keys }) });
  }
  return findings;
}

export function reportLossOfClaims(
  head: UnitTree,
  { declaredAt: { file, range } }: ApplyUnit,
  release: Pick<ReleaseWithValues, "name" | "namespace">,
  problem: RenderProblem,
  cause: string,
): UnitFinding | undefined {
  const row = toLossOfClaims(toReleaseKey(release), release.name, cause, problem);
  const settings = { ...head.getRuleConfig(file), text: head.inputTexts.get(file) };
  const finding = createDeletionFinding(row, { range, path: [] }, settings);
  return finding && { ...finding, file, related: [] };
}

function isSameRelease(
  former: ReleaseWithValues,
  release: ReleaseWithValues | undefined,
  config: Parameters<typeof findDeployer>[0],
): boolean {
  return release !== undefined && (!findDeployer(config)?.mayReinstall || former.name === release.name);
}

/** Whether two releases give their objects the same names. `fullnameOverride` replaces the release's name in them. */
function haveSameObjects(former: ReleaseWithValues, release: ReleaseWithValues): boolean {
  const getPrefix = ({ values, name }: ReleaseWithValues): string => stringAt(values, "fullnameOverride") || name;
  return former.namespace === release.namespace && getPrefix(former) === getPrefix(release);
}

function describeDeparture(
  former: ReleaseWithValues,
  before: UnitContent,
  releases: readonly ReleaseWithValues[],
): string {
  const moved = releases.find(({ name, namespace }) => name === former.name && namespace !== former.namespace);
  if (moved !== undefined) return `its namespace changes from ${former.namespace} to ${moved.namespace}`;
  if (releases.some(({ name }) => name === former.name)) return "its fullnameOverride changes";
  const [added, other] = releases.filter(({ name }) => !before.releases.some((release) => release.name === name));
  return added === undefined || other !== undefined
    ? `it is no longer part of ${before.unit.name}`
    : `its name changes from ${former.name} to ${added.name}`;
}

function listDroppedStorage(former: ReleaseWithValues, release: ReleaseWithValues): readonly StorageValue[] {
  const formerStorage = listStorageValues(former.values);
  const formerPaths = new Set(formerStorage.map(({ keys }) => keys.join()));
  const gained = listStorageValues(release.values).filter(({ keys }) => !formerPaths.has(keys.join()));
  const gainedNames = new Set(gained.map(({ keys }) => keys.at(-1)));
  // An omitted value may have moved: to a source that is not read, to another parent, or to a new version's keys.
  const hasMoved = ({ keys }: StorageValue): boolean =>
    release.unreadCount > former.unreadCount ||
    gainedNames.has(keys.at(-1)) ||
    (gained.length > 0 && former.chartId !== release.chartId);
  const isOfDroppedDependency = ({ keys: [key = ""] }: StorageValue): boolean =>
    former.dependencyKeys.includes(key) && !release.dependencyKeys.includes(key);
  return [
    ...formerStorage.filter(isOfDroppedDependency),
    ...listSwitchedOffStorage(former.values, release.values, (storage) => !hasMoved(storage)),
  ];
}

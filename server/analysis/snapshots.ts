/**
 * Builds an object's snapshot, the immutable input of the rules. Its facts (every input except text, schema and settings) are
 * small enough to cache per object, so that nothing is recomputed while they are unchanged.
 */

import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { ManifestObject } from "../../shared/manifest/model.ts";
import { resolveNamespace } from "../../shared/ownership/sentObject.ts";
import type { Applier, LiveAnswer, Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatAge } from "../../shared/ownership/words.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import { areSame, isSameText } from "../common/graph.ts";
import { isSameConfig, readDeployerConfig } from "../deployers/deployedBy.ts";
import type { DeployerConfig } from "../deployers/deployer.ts";
import { optsOutOfVariables } from "../deployers/flux/substitution.ts";
import { findOtherUnit } from "../deployers/otherUnit.ts";
import { resolvePolicy, resolveRemovals } from "../deployers/policy.ts";
import { type DocumentCache, isCompared, kindId, namespaceId } from "../documents/documentCache.ts";
import type { History } from "../documents/history.ts";
import type { LocatedObject, OpenFile } from "../documents/openFile.ts";
import { getObjectId } from "../documents/targets.ts";
import type { CrdLookup } from "../live/crds.ts";
import { isReadOnlyView } from "../live/dumps.ts";
import type { Kinds } from "../live/kinds.ts";
import type { AnswerWithObject } from "../live/liveAnswers.ts";
import type { LiveStore, StoredAnswer } from "../live/liveStore.ts";
import type { Namespaces } from "../live/namespaces.ts";
import type { Releases } from "../live/releases.ts";
import type { Appliers } from "./appliers.ts";
import { type ApplySet, type DuplicateObject, isSameDuplicate } from "./applySet.ts";
import type { Pruning } from "./pruning.ts";

export interface SnapshotSources {
  readonly live: LiveStore;
  readonly kinds: Kinds;
  readonly documentCache: DocumentCache;
  readonly appliers: Appliers;
  readonly namespaces: Namespaces;
  readonly crds: CrdLookup;
  readonly history: History;
  readonly pruning: Pruning;
  /** See `Snapshot.namespaceFlag`. */
  readonly namespaceFlag: string | undefined;
  readonly releases: Pick<Releases, "complete">;
  /** The approximate time in epoch milliseconds, tracked as a graph input. */
  readonly clock: () => number;
}

/** An object's applier, and the timestamps that its findings show as ages. */
export interface ResolvedApplier {
  readonly applier: Applier;
  /** Index into the file's `deployers`; -1 if none is known to apply the object. */
  readonly deployer: number;
  readonly times: readonly (string | number)[];
}

export interface SnapshotFacts extends Pick<Snapshot, "applier" | "namespaceProblem" | "definesKind"> {
  readonly config: DeployerConfig;
  /** See `Snapshot.replaces`. */
  readonly replaces?: readonly Value[];
  /** The cluster lacks the kind, and the apply first creates its CRD from a chart's `crds/`. */
  readonly createsKind?: true;
  readonly stored: StoredAnswer;
  readonly duplicate: DuplicateObject | undefined;
  /** When these facts were computed. */
  readonly now: number;
  /** The timestamps formatted as ages. Elapsed time invalidates the facts only when this text changes. */
  readonly ages: string;
}

/**
 * Resolves an object's applier; undefined if the object is neither compared nor validated. Separate from the other facts because
 * it needs the parsed text and the full live object, which a clock tick should not reload.
 */
export function resolveObjectApplier({ live, appliers }: SnapshotSources, object: LocatedObject): ResolvedApplier | undefined {
  const { file, summary } = object;
  if (isReadOnlyView(live, file, summary)) return undefined;
  if (isCompared(summary, file.role)) {
    const answer = live.answer(file.target, summary.key);
    const deployer = appliers.findDeployer(file, answer);
    return {
      applier: appliers.resolve(object),
      deployer: deployer === undefined ? -1 : file.deployers.indexOf(deployer),
      times: "live" in answer ? listShownTimestamps(answer) : [],
    };
  }
  const { namelessReason } = summary;
  if (file.role.kind !== "manifest" || namelessReason === undefined) return undefined;
  return { applier: { decided: false, ask: false, candidates: [], evidence: namelessReason }, deployer: -1, times: [] };
}

/** Returns the deletion timestamp and, for an object that cannot be refreshed, the time it was read. */
function listShownTimestamps({ live, readAt, ...answer }: AnswerWithObject): readonly (string | number)[] {
  const deletedAt = stringAt(live.object, "metadata", "deletionTimestamp");
  return [...(deletedAt === undefined ? [] : [deletedAt]), ...(answer.state === "live" && answer.stale !== undefined ? [readAt] : [])];
}

export function collectSnapshotFacts(
  sources: SnapshotSources,
  object: LocatedObject,
  { applier, deployer, times }: ResolvedApplier,
  { duplicates, provided }: ApplySet,
): SnapshotFacts {
  const { live, crds, namespaces, pruning } = sources;
  const now = sources.clock();
  const { file, part, item, summary } = object;
  const { key, namelessReason } = summary;
  // An object whose name is not yet known can be validated, but has no live object to compare with.
  if (namelessReason !== undefined)
    return { applier, config: {}, stored: { state: "off", message: namelessReason }, duplicate: undefined, now, ages: "" };
  const stored = live.stored(file.target, key);
  const replaces = pruning.replacedBy(file, key);
  const state = "state" in stored ? stored.state : "live";
  // Don't report a missing namespace while it is unknown whether the workspace creates it.
  const isProvided = (name: string): boolean => provided.has(namespaceId(name)) || crds.hasNamespace(name) !== false;
  const namespaceProblem = state === "absent" ? namespaces.findProblem({ target: file.target, key }, isProvided) : undefined;
  const isDefined = (): boolean => provided.has(kindId(key.apiVersion, key.kind)) || crds.hasKind(key.apiVersion, key.kind) !== false;
  return {
    applier,
    stored,
    duplicate: duplicates.get(part)?.get(item),
    now,
    ages: times.map((time) => formatAge(time, now)).join(),
    config: sources.releases.complete(readDeployerConfig(live, file, file.deployers[deployer]), { target: file.target, key }),
    ...(replaces.length > 0 && { replaces }),
    ...(namespaceProblem !== undefined && { namespaceProblem }),
    ...(state === "noSuchKind" && isDefined() && !skipsCrd(sources, object) && { definesKind: true }),
    ...(state === "noSuchKind" && createsCrd(sources, object) && isDefined() && { createsKind: true }),
  };
}

/** Whether the object's CRD is one that only the first install applies, while the release already has live objects. */
function skipsCrd(sources: SnapshotSources, { file, summary }: LocatedObject): boolean {
  return file.renderFacts?.[getObjectId(summary.key)]?.crdOnUpgrade === "skip" && hasLiveObjects(sources, file);
}

function createsCrd(sources: SnapshotSources, { file, summary }: LocatedObject): boolean {
  const { crdOnUpgrade, isCrdInstalled = false } = file.renderFacts?.[getObjectId(summary.key)] ?? {};
  return crdOnUpgrade !== undefined && (hasLiveObjects(sources, file) ? crdOnUpgrade !== "skip" : isCrdInstalled);
}

function hasLiveObjects({ live, documentCache }: SnapshotSources, file: OpenFile): boolean {
  return file.parts.some((part) => documentCache.summary(part).objects.some(({ key }) => "live" in live.answer(file.target, key)));
}

export function isSameFacts(a: SnapshotFacts | undefined, b: SnapshotFacts | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return (
    (a.stored === b.stored || ("state" in a.stored && a.stored.state === "off" && isSameText(a.stored, b.stored))) &&
    a.applier === b.applier &&
    isSameConfig(a.config, b.config) &&
    areSame(a.replaces ?? [], b.replaces ?? []) &&
    a.ages === b.ages &&
    a.namespaceProblem === b.namespaceProblem &&
    a.definesKind === b.definesKind &&
    a.createsKind === b.createsKind &&
    isSameDuplicate(a.duplicate, b.duplicate)
  );
}

export function buildSnapshot(
  sources: SnapshotSources,
  { file, part, item, summary }: LocatedObject,
  facts: SnapshotFacts,
): Snapshot | undefined {
  const { live, kinds, documentCache, history, namespaceFlag } = sources;
  const document = documentCache.document(part);
  const written = document.objects[item];
  if (written === undefined) return undefined;
  const { levels, ignores, names, target, rendered } = file;
  const { applier, duplicate, stored, now, definesKind } = facts;
  const answer = "state" in stored && stored.state === "off" ? stored : live.answer(target, summary.key);
  const renderFacts = file.renderFacts?.[getObjectId(summary.key)];
  const compared: LiveAnswer =
    facts.createsKind && answer.state === "noSuchKind" ? { state: "absent", source: answer.source } : chooseLiveAnswer(answer, applier);
  return {
    document,
    object:
      renderFacts?.unsetVariables !== undefined || isSubstituted(sources, file, written) ? { ...written, substituted: true } : written,
    kind: kinds.info(target, written.apiVersion, written.kind),
    live: compared,
    applier,
    earlier: () => history.getEarlierValues(file, summary),
    levels,
    ignores,
    names,
    now,
    ...(definesKind && { definesKind }),
    ...resolveDeployment(facts, written.value, compared),
    ...(rendered !== undefined && { rendered }),
    ...(renderFacts !== undefined && { renderFacts }),
    ...(duplicate !== undefined && { duplicates: findDuplicates(documentCache, file, duplicate) }),
    ...(namespaceFlag !== undefined && { namespaceFlag }),
    ...findInLastRelease(facts.config, summary.key, written.value),
    sharedWith: "live" in compared ? findOtherUnit(restrictToController(live, file, facts.config), compared.live) : undefined,
  };
}

function findInLastRelease(
  { lastRelease }: DeployerConfig,
  key: ObjectKey,
  manifest: Value,
): Pick<Snapshot, "released" | "isInLastRelease"> {
  const released = lastRelease?.find(key);
  if (released !== undefined) return { released, isInLastRelease: true };
  // Helm compares an object that it adopts with the manifest itself. A manifest that the user gave may be that of another release.
  return lastRelease?.method === undefined ? {} : { released: manifest, isInLastRelease: false };
}

/** A file's controller is not taken for the deployer of an object that another one tracks, yet that is how a shared object looks. */
function restrictToController(live: LiveStore, file: OpenFile, config: DeployerConfig): DeployerConfig {
  return config.controller === undefined && file.deployers.length === 1 ? readDeployerConfig(live, file, file.deployers[0]) : config;
}

/** The parts of a snapshot that depend on the deployer. */
function resolveDeployment(
  { applier, config, replaces, namespaceProblem }: SnapshotFacts,
  manifest: Value,
  answer: LiveAnswer,
): Pick<Snapshot, "policy" | "possiblePolicies" | "replaces" | "namespaceProblem"> {
  const request = { ...config, manifest, live: "live" in answer ? answer.live : undefined };
  const policy = resolvePolicy(applier, request);
  const isCreated =
    namespaceProblem === "missing" && answer.state === "absent" && policy?.createdNamespace === resolveNamespace(answer.source);
  return {
    policy,
    ...(!applier.decided && applier.possible && { possiblePolicies: applier.possible.map((one) => resolvePolicy(one, request)) }),
    ...(replaces !== undefined && { replaces: resolveRemovals(config, replaces) }),
    ...(namespaceProblem !== undefined && !isCreated && { namespaceProblem }),
  };
}

/** Client-side apply ignores ownership, so a saved object without managedFields is sufficient. */
function chooseLiveAnswer(answer: LiveAnswer, applier: Applier): LiveAnswer {
  const isEnough = answer.state === "ownersUnknown" && applier.decided && applier.with !== "server-side";
  return isEnough ? { ...answer, state: "live" } : answer;
}

/** Whether Flux substitutes variables in the object, which can opt out. */
function isSubstituted({ crds }: SnapshotSources, { path }: OpenFile, { source: { text, root }, value }: ManifestObject): boolean {
  if (path === undefined || !text.slice(root.start, root.end).includes("${")) return false;
  return !optsOutOfVariables(value) && crds.hasVariables(path);
}

function findDuplicates(
  documentCache: DocumentCache,
  file: OpenFile,
  { before, after }: DuplicateObject,
): NonNullable<Snapshot["duplicates"]> {
  if (before === undefined) return { before: undefined, after };
  const value: Value = documentCache.document(before.part).objects[before.item]?.value ?? null;
  return { before: value, after, ...(before.file !== file && { beforeIn: before.file.uri }) };
}

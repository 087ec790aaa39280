/**
 * Builds an object's snapshot, the immutable input of the rules. Its facts (every input except text, schema and
 * settings) are small enough to cache per object, so that nothing is recomputed while they are unchanged.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { asMap, stringAt, type Value, valueAt, withEntry } from "../../../shared/fieldpath/value.ts";
import { dropUndeclaredFields } from "../../../shared/ownership/consequences/predictWrite.ts";
import { type CommitHistory, toEarlierVersions } from "../../../shared/ownership/model/history.ts";
import { type ReleaseState, withLikelyReleasedManifest } from "../../../shared/ownership/model/releaseState.ts";
import {
  type Applier,
  getUpToDateLiveObject,
  isSimulated,
  type LiveLookupResult,
  type Snapshot,
} from "../../../shared/ownership/model/snapshot.ts";
import { findCommittedManifest } from "../../../shared/ownership/prediction/history/fieldBase.ts";
import { getClusterLookupNamespace } from "../../../shared/ownership/prediction/sentObject.ts";
import { withOwnMemoizedResults } from "../../../shared/util/collections.ts";
import { formatAge } from "../../../shared/util/text.ts";
import {
  type DeployerConfig,
  findAppliedRevisions,
  findOtherTrackingUnit,
  findUnitApplier,
  getObjectId,
  isSameDeployerConfig,
  readDeployerConfig,
  resolveApplyPolicy,
  resolvePrunedObjects,
} from "../../desiredState/deployers/public.ts";
import { hasSameElements, isSameJson } from "../../io/caching/graph.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { isLiveDumpWithoutFindings } from "../liveState/dumps.ts";
import type { LiveAnswerWithObject } from "../liveState/liveAnswers.ts";
import type { LiveObjectStore, SavedObjectOrLiveAnswer } from "../liveState/liveStore.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { SnapshotLookups } from "../openFiles/contentStore.ts";
import { type DocumentCache, toKindId, toNamespaceId } from "../openFiles/documentCache.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";
import { type ApplierResolver, createApplierResolver } from "./appliers.ts";
import { type ApplySet, type DuplicateObject, getIdInFile, isSameDuplicate } from "./applySet.ts";
import { type CommonChangeStore, createCommonChangeStore } from "./commonChanges.ts";
import { createDryRunFactStore, type DryRunFactStore, type DryRunFacts, withDryRunFacts } from "./dryRunFacts.ts";
import type { EvidentControllerStore } from "./evidentControllers.ts";
import { createEvidentControllerStore } from "./evidentControllers.ts";
import { explainUncompared, getHookAnswer, isCreatedHook, withHookName } from "./hooks.ts";
import { findLiveCrd } from "./liveCrds.ts";
import { findOtherUnits } from "./otherUnits.ts";
import { resolvePlaceholders } from "./placeholderFacts.ts";
import { createPlacementResolver } from "./placements.ts";
import { collectPodPolicies, isSamePodPolicies, type PodPolicySources } from "./podPolicies.ts";
import { createPruneAnalyzer, type RenderWholeUnit } from "./pruning.ts";
import { findReinstall } from "./reinstalls.ts";
import type { RemovedObject } from "./removalFindings.ts";
import { createRevisionFactStore, type RevisionFactStore } from "./revisionFacts.ts";
import { fillSavedAnswer } from "./savedAnswers.ts";
import { findScalerNames } from "./scalers.ts";
import { collectSecondOwners, type SecondOwnerFacts } from "./secondOwners.ts";
import { judgeStorageClass } from "./storageClasses.ts";

export interface SnapshotDependencies extends PodPolicySources {
  readonly appliers: ApplierResolver;
  readonly evidentControllers: EvidentControllerStore;
  readonly dryRunFacts: DryRunFactStore;
  readonly commonChanges: CommonChangeStore;
  readonly revisionFacts: RevisionFactStore;
}

export function createSnapshotDependencies(sources: SessionSources, renderUnit: RenderWholeUnit): SnapshotDependencies {
  const placements = createPlacementResolver(sources);
  return {
    ...sources,
    placements,
    appliers: createApplierResolver(sources, placements),
    pruning: createPruneAnalyzer(sources, placements, renderUnit),
    evidentControllers: createEvidentControllerStore(sources),
    dryRunFacts: createDryRunFactStore(sources.graph),
    commonChanges: createCommonChangeStore(sources.graph),
    revisionFacts: createRevisionFactStore(sources),
  };
}

/** An object's applier, and the timestamps that its findings show as ages. */
export interface ResolvedApplier {
  readonly applier: Applier;
  /** Index into the file's `deployers`; -1 if none is known to apply the object. */
  readonly deployerIndex: number;
  readonly timestamps: readonly (string | number)[];
  readonly otherUnits?: Snapshot["otherUnits"];
}

export interface SnapshotFacts extends Pick<Snapshot, "applier" | "namespaceProblem" | "podPolicies"> {
  /** The inputs that are copied into the snapshot unchanged. Each is compared by identity. */
  readonly plainInputs?: Pick<
    Snapshot,
    | "precedesNamespace"
    | "definesKind"
    | "scalerName"
    | "zeroScalerName"
    | "keepsLiveCrd"
    | "storageClass"
    | "otherUnits"
    | "liveCrd"
    | "evidentControllers"
    | "release"
  > &
    SecondOwnerFacts;
  readonly config: DeployerConfig;
  readonly dryRun?: DryRunFacts | undefined;
  /** See `Snapshot.replaces`. */
  readonly replaces?: readonly RemovedObject[];
  /**
   * Set if the cluster does not serve the object's kind yet, but the apply first installs its CRD, from a chart's
   * `crds/` or an earlier unit.
   */
  readonly installsCrdFirst?: true;
  /** Set for a hook that is checked like a new object. */
  readonly isHook?: true;
  /**
   * The object's Git history. Set only if the prediction depends on it, which is when Helm 3 patches the object and the
   * last release was not read.
   */
  readonly decisiveHistory?: CommitHistory | undefined;
  readonly storedLiveAnswer: SavedObjectOrLiveAnswer;
  readonly duplicate: DuplicateObject | undefined;
  /** When these facts were computed. */
  readonly now: number;
  /** The timestamps formatted as ages. Elapsed time invalidates the facts only when this text changes. */
  readonly formattedAges: string;
}

/**
 * Resolves an object's applier; undefined if the object is neither compared nor validated. Separate from the other
 * facts because it needs the parsed text and the full live object, which a clock tick should not reload.
 */
export function resolveObjectApplier(
  sources: SnapshotDependencies,
  object: LocatedObject,
): ResolvedApplier | undefined {
  const { live, appliers } = sources;
  const { file, summary } = object;
  if (isLiveDumpWithoutFindings(live, file, summary) || file.role.kind !== "manifest") return undefined;
  const otherCluster = sources.placements.findOtherCluster(file);
  const evidence = otherCluster?.reason ?? explainUncompared(sources, file, summary);
  if (evidence !== undefined) {
    const applier: Applier = {
      decided: false,
      ask: false,
      candidates: [],
      evidence,
      ...(otherCluster && { isForOtherCluster: true }),
    };
    const hookApplier =
      otherCluster === undefined && isCreatedHook(sources, file, summary)
        ? findHookApplier(sources, object, applier)
        : undefined;
    return { applier: hookApplier ?? applier, deployerIndex: hookApplier === undefined ? -1 : 0, timestamps: [] };
  }
  const answer = live.answer(file.target, summary.key);
  const deployer = appliers.findDeployer(file, answer);
  const applier = appliers.resolve(object);
  const otherUnits = "live" in answer ? findOtherUnits(sources, object, answer.live, applier) : [];
  return {
    applier,
    ...(otherUnits.length > 0 && { otherUnits }),
    deployerIndex: deployer === undefined ? -1 : file.deployers.indexOf(deployer),
    timestamps: "live" in answer ? listShownTimestamps(answer) : [],
  };
}

function findHookApplier(
  sources: SessionSources,
  { file, yamlDocument, objectIndex }: LocatedObject,
  undecided: Applier,
): Applier | undefined {
  const manifest = sources.documentCache.document(yamlDocument).objects[objectIndex]?.value ?? null;
  const config = readDeployerConfig(sources.live, file, file.deployers[0]);
  return findUnitApplier({ ...config, manifest, live: undefined }, undecided, () => undefined);
}

/** Returns the deletion timestamp and, for an object that cannot be refreshed, the time it was read. */
function listShownTimestamps({ live, readAt, ...answer }: LiveAnswerWithObject): readonly (string | number)[] {
  const deletedAt = stringAt(live.object, "metadata", "deletionTimestamp");
  const timestamps: (string | number)[] = [];
  if (deletedAt !== undefined) timestamps.push(deletedAt);
  if (answer.state === "live" && answer.stale !== undefined) timestamps.push(readAt);
  return timestamps;
}

export function collectSnapshotFacts(
  sources: SnapshotDependencies,
  object: LocatedObject,
  { applier, deployerIndex, timestamps, otherUnits }: ResolvedApplier,
  { duplicates, provided, beforeNamespace, podPolicies: declaredPolicies, scalers }: ApplySet,
): SnapshotFacts {
  const { live, crds, namespaces, pruning } = sources;
  const now = sources.clock();
  const { file, yamlDocument, objectIndex, summary } = object;
  const { key } = summary;
  const uncomparedReason =
    sources.placements.findOtherCluster(file)?.reason ?? explainUncompared(sources, file, summary);
  const podPolicies = collectPodPolicies(sources, file, summary, declaredPolicies);
  // A hook, or an object that is for another cluster or whose name is not yet known, can be validated but has no live
  // object to compare with.
  if (uncomparedReason !== undefined && !applier.decided) {
    const storedLiveAnswer = { state: "off", message: uncomparedReason } as const;
    return { applier, config: {}, storedLiveAnswer, duplicate: undefined, now, formattedAges: "", podPolicies };
  }
  const storedAnswer = live.stored(file.target, key);
  const replacedObjects = pruning.listObjectsReplacedBy(file, key);
  const liveState = "state" in storedAnswer ? storedAnswer.state : "live";
  // Don't report a missing namespace while it is unknown whether the workspace creates it.
  const isNamespaceProvided = (name: string): boolean =>
    provided.has(toNamespaceId(name)) || crds.hasNamespace(name) !== false;
  const namespaceProblem =
    liveState === "absent" ? namespaces.findProblem({ target: file.target, key }, isNamespaceProvided) : undefined;
  const precedesNamespace =
    beforeNamespace.has(getIdInFile(file, summary)) &&
    namespaces.findProblem({ target: file.target, key }, () => false) === "missing";
  const isKindDefined = (): boolean =>
    provided.has(toKindId(key.apiVersion, key.kind)) || crds.hasCrdForKind(key.apiVersion, key.kind) !== false;
  const config = sources.releases.complete(
    readDeployerConfig(live, file, file.deployers[deployerIndex]),
    file,
    key,
    applier,
  );
  const isPatchedFromUnreadRelease = applier.decided && applier.with === "helm3" && config.lastRelease === undefined;
  return {
    applier,
    storedLiveAnswer: storedAnswer,
    duplicate: duplicates.get(yamlDocument)?.get(objectIndex),
    now,
    formattedAges: timestamps.map((time) => formatAge(time, now)).join(),
    config,
    podPolicies,
    decisiveHistory: isPatchedFromUnreadRelease ? sources.commits.getHistory(file, summary.id) : undefined,
    dryRun: sources.dryRunFacts.get(object, storedAnswer),
    plainInputs: {
      evidentControllers: sources.evidentControllers.get(),
      liveCrd: findLiveCrd(sources, file, key),
      ...findScalerNames(scalers, file, key),
      storageClass: judgeStorageClass(sources, object),
      ...(otherUnits && { otherUnits }),
      release: findUnreadReleaseState(sources, file, config),
      ...collectSecondOwners(sources, object, config),
      ...(precedesNamespace && { precedesNamespace }),
      ...(liveState === "noSuchKind" &&
        isKindDefined() &&
        !isCrdSkippedOnUpgrade(sources, object) && { definesKind: true }),
      ...((liveState === "live" || liveState === "absent") &&
        keepsLiveCrd(sources, object, applier, config) && { keepsLiveCrd: true }),
    },
    ...(uncomparedReason !== undefined && { isHook: true }),
    ...(replacedObjects.length > 0 && { replaces: replacedObjects }),
    ...(namespaceProblem !== undefined && { namespaceProblem }),
    ...(liveState === "noSuchKind" &&
      (crds.findKindAppliedEarlier(key.apiVersion, key.kind)?.isNew ||
        (installsChartCrd(sources, object) && isKindDefined())) && {
        installsCrdFirst: true,
      }),
  };
}

function findUnreadReleaseState(
  { releases }: SessionSources,
  { target }: OpenFile,
  { release }: DeployerConfig,
): ReleaseState | undefined {
  return release?.namespace === undefined
    ? undefined
    : releases.getUnreadState(target, { name: release.name, namespace: release.namespace });
}

/**
 * Whether the object's CRD is skipped: only a first install applies that CRD, and the release already has live objects,
 * so this apply is an upgrade.
 */
function isCrdSkippedOnUpgrade(sources: SnapshotDependencies, { file, summary }: LocatedObject): boolean {
  return file.renderFacts?.[getObjectId(summary.key)]?.crdOnUpgrade === "skip" && hasLiveObjects(sources, file);
}

function installsChartCrd(sources: SnapshotDependencies, { file, summary }: LocatedObject): boolean {
  const { crdOnUpgrade, isCrdInstalledByChart = false } = file.renderFacts?.[getObjectId(summary.key)] ?? {};
  return (
    crdOnUpgrade !== undefined && (hasLiveObjects(sources, file) ? crdOnUpgrade !== "skip" : isCrdInstalledByChart)
  );
}

/**
 * Whether the apply leaves a CRD from the chart's `crds/` folder unchanged if the cluster already has it. A first
 * install overwrites such a CRD only if Helm 4 installs server-side.
 */
function keepsLiveCrd(
  sources: SnapshotDependencies,
  { file, summary }: LocatedObject,
  applier: Applier,
  config: DeployerConfig,
): boolean {
  const { crdOnUpgrade, isCrdInstalledByChart = false } = file.renderFacts?.[getObjectId(summary.key)] ?? {};
  if (crdOnUpgrade === undefined || crdOnUpgrade === "replace") return false;
  // Applied server-side, Flux's policy Create overwrites a CRD that exists.
  if (crdOnUpgrade === "create" && applier.decided && applier.with === "server-side") return false;
  const isAppliedOnInstall =
    isCrdInstalledByChart && config.controller === undefined && applier.decided && applier.with === "server-side";
  return !isAppliedOnInstall || hasLiveObjects(sources, file);
}

/** Whether any of the file's objects is in the cluster. Hooks do not count, since they outlive their release. */
export function hasLiveObjects({ live, documentCache }: SnapshotDependencies, file: OpenFile): boolean {
  return file.parts.some((part) =>
    documentCache
      .summary(part)
      .objects.some(({ key, hook }) => hook === undefined && "live" in live.answer(file.target, key)),
  );
}

export function isSameFacts(a: SnapshotFacts | undefined, b: SnapshotFacts | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return (
    (a.storedLiveAnswer === b.storedLiveAnswer ||
      ("state" in a.storedLiveAnswer &&
        a.storedLiveAnswer.state === "off" &&
        isSameJson(a.storedLiveAnswer, b.storedLiveAnswer))) &&
    a.applier === b.applier &&
    isSameDeployerConfig(a.config, b.config) &&
    hasSameElements(a.replaces ?? [], b.replaces ?? []) &&
    a.formattedAges === b.formattedAges &&
    a.namespaceProblem === b.namespaceProblem &&
    hasSameElements(Object.entries(a.plainInputs ?? {}).flat(), Object.entries(b.plainInputs ?? {}).flat()) &&
    a.dryRun === b.dryRun &&
    a.isHook === b.isHook &&
    a.decisiveHistory === b.decisiveHistory &&
    isSamePodPolicies(a.podPolicies, b.podPolicies) &&
    a.installsCrdFirst === b.installsCrdFirst &&
    isSameDuplicate(a.duplicate, b.duplicate)
  );
}

export function createLookups(
  { history, commits, commonChanges }: SnapshotDependencies,
  { file, summary }: LocatedObject,
): SnapshotLookups {
  return {
    earlier: toEarlierVersions(() => history.getEarlierManifests(file, summary)),
    committed: () => commits.getHistory(file, summary.id),
    countObjectsWithChange: (changeId) => commonChanges.count(file, changeId),
  };
}

export function buildSnapshot(
  sources: SnapshotDependencies,
  { file, yamlDocument, objectIndex, summary }: LocatedObject,
  facts: SnapshotFacts,
  lookups: SnapshotLookups,
): Snapshot | undefined {
  const { live, kinds, documentCache, options } = sources;
  // A namespace from settings or `.field-ownership.yaml` is only a default. Only the `-n` flag can conflict with an
  // object's own namespace.
  const namespaceFlag = options.flags && !options.allowsAnyNamespace ? options.settings["cluster.namespace"] : "";
  const document = documentCache.document(yamlDocument);
  const writtenObject = document.objects[objectIndex];
  if (writtenObject === undefined) return undefined;
  const manifestObject = facts.isHook ? withHookName(writtenObject) : writtenObject;
  const { levels, ignores, names, target, rendered } = file;
  const { applier, duplicate, storedLiveAnswer, now } = facts;
  const ownAnswer =
    "state" in storedLiveAnswer && storedLiveAnswer.state === "off"
      ? storedLiveAnswer
      : live.answer(target, summary.key);
  const answer = facts.isHook ? getHookAnswer(sources, file, summary.key) : ownAnswer;
  const renderFacts = file.renderFacts?.[getObjectId(summary.key)];
  const kind = kinds.getKindInfo(target, manifestObject.apiVersion, manifestObject.kind);
  const effectiveAnswer: LiveLookupResult =
    facts.installsCrdFirst && answer.state === "noSuchKind"
      ? { state: "absent", source: answer.source }
      : fitSimulatedStatus(ignoreOwnersUnlessServerSide(answer, applier), kind);
  const { answer: filledAnswer, uncheckedNames } = fillSavedAnswer(effectiveAnswer, manifestObject);
  const revisions = sources.revisionFacts.get(file, effectiveAnswer);
  const asWritten = withOwnMemoizedResults<Snapshot>({
    document,
    object: manifestObject,
    live: filledAnswer,
    ...(uncheckedNames && { unsavedValueNames: uncheckedNames }),
    ...(revisions && { revisions }),
    kind,
    applier,
    ...lookups,
    appliedRevisions: findAppliedRevisions(facts.config),
    levels,
    ignores,
    names,
    dataKinds: file.dataKinds,
    ...(options.splitsAddedKeys && { splitsAddedKeys: true }),
    ...(file.applier.kubectlDefaults && { kubectlDefaults: file.applier.kubectlDefaults }),
    now,
    ...facts.plainInputs,
    ...(facts.isHook && { formerHook: getUpToDateLiveObject(ownAnswer) }),
    ...(facts.podPolicies && { podPolicies: facts.podPolicies }),
    ...resolveDeployerFields(facts, manifestObject.value, effectiveAnswer),
    ...(rendered !== undefined && { rendered }),
    ...(renderFacts !== undefined && { renderFacts }),
    ...(duplicate !== undefined && { duplicates: findDuplicates(documentCache, file, duplicate) }),
    ...(namespaceFlag !== "" && { namespaceFlag }),
    release: findInLastRelease(sources, file, facts, summary.key, manifestObject.value),
    ...(file.role.kind === "manifest" && file.role.undeployed && { undeployed: file.role.undeployed }),
    reinstall: findReinstall(sources, file, summary.key, manifestObject.value),
    sharedWith:
      "live" in effectiveAnswer
        ? findOtherTrackingUnit(fallBackToOnlyController(live, file, facts.config), effectiveAnswer.live)
        : undefined,
  });
  const snapshot = resolvePlaceholders(sources, file, asWritten);
  const likelyManifest = facts.decisiveHistory && findCommittedManifest(snapshot);
  // This comes last, because a copy of the snapshot loses the server's answer.
  return withDryRunFacts(
    likelyManifest === undefined
      ? snapshot
      : withOwnMemoizedResults(withLikelyReleasedManifest(snapshot, likelyManifest)),
    facts.dryRun,
  );
}

function findInLastRelease(
  { releases }: SessionSources,
  { target }: OpenFile,
  { config: { lastRelease, release }, plainInputs }: SnapshotFacts,
  key: ObjectKey,
  manifest: Value,
): ReleaseState | undefined {
  const history = plainInputs?.release?.history;
  const releasedManifest = lastRelease?.findManifest(key);
  if (releasedManifest !== undefined)
    return { state: "contains", manifest: releasedManifest, history, secrets: lastRelease?.secrets };
  return lastRelease && releases.isManifestOf(target, release, lastRelease)
    ? { state: "lacks", manifest, history, secrets: lastRelease.secrets }
    : plainInputs?.release;
}

/**
 * Returns the config of the file's only controller if `config` names no controller. `config` names none when a
 * different controller tracks the live object. That is exactly the case for an object that two units share, so
 * detecting such an object needs this fallback.
 */
function fallBackToOnlyController(live: LiveObjectStore, file: OpenFile, config: DeployerConfig): DeployerConfig {
  return config.controller === undefined && file.deployers.length === 1
    ? readDeployerConfig(live, file, file.deployers[0])
    : config;
}

/** The parts of a snapshot that depend on the deployer. */
function resolveDeployerFields(
  { applier, config, replaces, namespaceProblem }: SnapshotFacts,
  manifest: Value,
  answer: LiveLookupResult,
): Pick<Snapshot, "policy" | "possiblePolicies" | "replaces" | "namespaceProblem"> {
  const request = { ...config, manifest, live: "live" in answer ? answer.live : undefined };
  const policy = resolveApplyPolicy(applier, request);
  const successor = { namespace: stringAt(manifest, "metadata", "namespace") };
  const createsNamespace =
    namespaceProblem === "missing" &&
    answer.state === "absent" &&
    policy?.createdNamespace === getClusterLookupNamespace(answer.source);
  return {
    policy,
    ...(!applier.decided &&
      applier.possible && {
        possiblePolicies: applier.possible.map((possibleApplier) => resolveApplyPolicy(possibleApplier, request)),
      }),
    ...(replaces !== undefined && {
      replaces: replaces.flatMap(({ live, dataImpact }) =>
        resolvePrunedObjects(config, [live], { successor }).map((pruned) => ({ ...pruned, dataImpact })),
      ),
    }),
    ...(namespaceProblem !== undefined && !createsNamespace && { namespaceProblem }),
  };
}

/** Client-side apply ignores ownership, so a saved object without managedFields is sufficient. */
function ignoreOwnersUnlessServerSide(answer: LiveLookupResult, applier: Applier): LiveLookupResult {
  const canIgnoreOwners = answer.state === "ownersUnknown" && applier.decided && applier.with !== "server-side";
  return canIgnoreOwners ? { ...answer, state: "live" } : answer;
}

/**
 * Drops the fields of a simulated status that the CRD does not declare, as the API server would. The simulation writes
 * the status of the controller's newest version, and the CRD may be older.
 */
function fitSimulatedStatus(answer: LiveLookupResult, { type }: Snapshot["kind"]): LiveLookupResult {
  if (answer.state !== "live" || !isSimulated(answer)) return answer;
  const { object } = answer.live;
  const status = valueAt(object, "status");
  if (status === undefined) return answer;
  const declaredStatus = valueAt(dropUndeclaredFields(new Map([["status", status]]), type), "status");
  if (equalValues(status, declaredStatus ?? null)) return answer;
  return { ...answer, live: { ...answer.live, object: withEntry(asMap(object), "status", declaredStatus) } };
}

function findDuplicates(
  documentCache: DocumentCache,
  file: OpenFile,
  { previousOccurrence, nextOccurrence }: DuplicateObject,
): NonNullable<Snapshot["duplicates"]> {
  const read = (location: DuplicateObject["nextOccurrence"]): Value | undefined =>
    location && (documentCache.document(location.document).objects[location.objectIndex]?.value ?? null);
  return {
    before: read(previousOccurrence),
    after: read(nextOccurrence),
    ...(previousOccurrence && previousOccurrence.file !== file && { beforeIn: previousOccurrence.file.uri }),
  };
}

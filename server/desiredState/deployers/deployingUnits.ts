/**
 * Finds who deploys a live object, without a manifest: from its tracking metadata, the deployer's own objects and Helm's
 * release. Each tool's `Deployer` then says how its next run applies the object.
 */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { emptySet } from "../../../shared/fieldpath/set.ts";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import {
  type HelmRelease,
  readReleaseAnnotations,
  releaseNameAnnotation,
} from "../../../shared/manifest/helmMetadata.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { readMaskedByteLength } from "../../../shared/masking/tokens.ts";
import type { ApplyPolicy } from "../../../shared/ownership/model/applyPolicy.ts";
import { knownFromEvidence } from "../../../shared/ownership/model/confidence.ts";
import type {
  DeployingUnit,
  LastRun,
  OriginKind,
  OriginSource,
  Undo,
  ValueOrigin,
} from "../../../shared/ownership/model/origin.ts";
import type { ApplyMethod, DecidedApplier, LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getEntryTime } from "../../../shared/ownership/owners/appliers/applierEvidence.ts";
import {
  forcesConflicts,
  getForceConflictsOption,
  getManagerTool,
  getTypicalKind,
} from "../../../shared/ownership/owners/managers.ts";
import { kubectlClientSideManager } from "../../../shared/ownership/owners/managerTable.ts";
import { readOwnMark } from "../../../shared/ownership/owners/origin/marks.ts";
import { readPlatformOrigin } from "../../../shared/ownership/owners/origin/platformOrigins.ts";
import { readProgramClues } from "../../../shared/ownership/owners/origin/programClues.ts";
import { ownsLastAppliedAnnotation } from "../../../shared/ownership/owners/owners.ts";
import { findOwningHelmRelease } from "../../../shared/ownership/owners/owningRelease.ts";
import { classifyManager, getManagerRole } from "../../../shared/ownership/owners/roles.ts";
import { formatOriginSource } from "../../../shared/ownership/wording/originText.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { argoApplicationDeployer } from "./argo/application.ts";
import { predictSelfHealing } from "./argo/sync/selfHealing.ts";
import { guessTrackingApplication } from "./argo/tracking.ts";
import type { Deployer } from "./deployer.ts";
import { type DeployerConfig, type LastHelmRelease, type TrackingOwner, toControllerObject } from "./deployer.ts";
import { readSameClusterInventory } from "./flux/controller.ts";
import { fluxHelmRelease } from "./flux/helmRelease.ts";
import { fluxKustomization } from "./flux/kustomization.ts";
import { helmCliDeployer } from "./helm/command.ts";
import { indexObjectKeys } from "./inventory.ts";
import { findLabelledHelmRelease } from "./otherUnit.ts";

/** Each lookup returns undefined for what has not been read. */
export interface DeployerRecords extends Pick<Snapshot, "names" | "now"> {
  readonly findObject?: (key: ObjectKey) => Value | undefined;
  readonly findRelease?: (release: HelmRelease & { readonly storageNamespace: string }) => LastHelmRelease | undefined;
  /** Whether the cluster has answered that it has no such object. */
  readonly lacksObject?: (key: ObjectKey) => boolean;
  readonly lacksRelease?: (release: TrackingOwner) => boolean;
}

interface RankedUnit extends DeployingUnit {
  /** Whether the unit's inventory or release has the object. Undefined if that was not read. */
  readonly listsObject?: boolean | undefined;
  /** Whether the object's marks name the unit, and the cluster is not known to lack it. */
  readonly isMarked?: boolean;
}

/**
 * A unit that lists the object comes first, then one that its marks name, and otherwise the one that wrote last. So a
 * hotfix with `kubectl apply` does not make kubectl the deployer of a release's object.
 */
export function listDeployingUnits(live: LiveObject, records: DeployerRecords): readonly DeployingUnit[] {
  // A controller that merely adds a finalizer or the status has deployed nothing, even under a deployer's name.
  let entries = live.managedFields
    .filter((entry) => entry.subresource === "")
    .filter((entry) => embedsHelm(live, entry) || getManagerRole({ names: records.names, live }, entry) === "deployer")
    .toSorted((a, b) => getEntryTime(b) - getEntryTime(a));
  const units: RankedUnit[] = [];
  for (const tool of tools) {
    const unit = readToolUnit(tool, live, entries, records);
    if (unit === undefined) continue;
    units.push(unit);
    entries = entries.filter((entry) => !unit.entries.includes(entry));
  }
  return [...units, ...entries.flatMap((entry) => readManifestUnit(live, entry, records) ?? [])].sort(
    (a, b) => getRank(a) - getRank(b) || getEntryTime(b.origin.entry) - getEntryTime(a.origin.entry),
  );
}

function getRank({ listsObject, isMarked }: RankedUnit): number {
  if (listsObject !== undefined) return listsObject ? 0 : 3;
  return isMarked ? 1 : 2;
}

interface Tool extends Pick<DeployingUnit, "fullRun"> {
  readonly deployer: Deployer;
  readonly kind: OriginKind;
}

const tools: readonly Tool[] = [
  { deployer: fluxKustomization, kind: "fluxKustomization", fullRun: "run" },
  { deployer: fluxHelmRelease, kind: "fluxHelmRelease", fullRun: "upgrade" },
  { deployer: argoApplicationDeployer, kind: "argoApplication", fullRun: "sync" },
  { deployer: helmCliDeployer, kind: "helmRelease", fullRun: "upgrade" },
];

/** A program with Helm's library inside writes under its own name. kubectl and a restore only copy the annotation. */
function embedsHelm(live: LiveObject, entry: ManagedFieldsEntry): boolean {
  return (
    readOwnMark(live, entry, "annotations", releaseNameAnnotation) !== undefined &&
    findOwningHelmRelease(live.object) !== undefined &&
    getManagerTool(entry.manager) !== "kubectl" &&
    !["hand", "nobody"].includes(getTypicalKind(entry))
  );
}

function readToolUnit(
  tool: Tool,
  live: LiveObject,
  candidates: readonly ManagedFieldsEntry[],
  records: DeployerRecords,
): RankedUnit | undefined {
  const { deployer, kind, fullRun } = tool;
  const entries = candidates.filter(
    (entry) =>
      deployer.matchesApplier({ manager: entry.manager, with: "server-side" }) ||
      (deployer === helmCliDeployer && embedsHelm(live, entry)),
  );
  // Helm leaves no entry on an object that it adopts unchanged. Only its release then shows that it deploys it.
  const mayBeAdopted = deployer === helmCliDeployer && findLabelledHelmRelease(live.object) === undefined;
  if (entries.length === 0 && !mayBeAdopted) return undefined;
  const source = readSource(deployer, live.object);
  if (source === undefined && fullRun === "upgrade") return undefined;
  const key = readObjectKey(live.object);
  const config = readLiveConfig(tool, live.object, source, records);
  const inventory = config.lastRelease?.objectKeys ?? readLiveInventory(deployer, config.liveController);
  const listsObject = inventory && indexObjectKeys(inventory).has(key);
  if (entries.length === 0 && !listsObject) return undefined;
  const [entry = createEmptyEntry(deployer.manager, key)] = entries;
  const isGuess = source?.isGuess === true && !listsObject;
  const request = { ...(!isGuess && config), manifest: live.object, live };
  const updateMethod = fullRun === "upgrade" ? "helm3" : "client-side";
  const { method, skipOption } = deployer.chooseApply(
    request,
    entry.operation === "Apply" ? "server-side" : updateMethod,
  );
  const applier = toApplier(deployer.manager, method);
  const policy = deployer.policy(request, method);
  const dropReason =
    source && !isGuess && listsObject === false
      ? `${formatOriginSource(source)} no longer lists the object`
      : undefined;
  const pauseReason = dropReason ?? skipOption;
  const nextRun =
    pauseReason === undefined ? predictNextRun(tool, request, { applier, policy }, records.now) : { pauseReason };
  const confirmedSource = source && { kind: source.kind, name: source.name, namespace: source.namespace };
  return {
    origin: { kind, entry, source: isGuess ? source : confirmedSource, ...nextRun },
    entries,
    fullRun,
    applier,
    policy,
    released: config.lastRelease?.findManifest(key),
    storedSecrets: config.lastRelease?.secrets,
    lastRun: isGuess || listsObject === false ? undefined : findLastRun(deployer, config),
    listsObject: isGuess ? undefined : listsObject,
    isMarked: source !== undefined && !isGuess && !isKnownAbsent(deployer, source, records),
  };
}

function isKnownAbsent(deployer: Deployer, { name, namespace }: OriginSource, records: DeployerRecords): boolean {
  const key = deployer.getControllerKey?.({ name, namespace });
  return (key === undefined ? records.lacksRelease?.({ name, namespace }) : records.lacksObject?.(key)) === true;
}

function findLastRun(deployer: Deployer, { liveController, lastRelease }: DeployerConfig): LastRun | undefined {
  return (liveController === undefined ? undefined : deployer.readLastRun?.(liveController)) ?? lastRelease?.run;
}

function createEmptyEntry(manager: string, { apiVersion }: ObjectKey): ManagedFieldsEntry {
  return { manager, operation: "Update", subresource: "", apiVersion, fields: emptySet, time: undefined };
}

function readSource(deployer: Deployer, object: Value): OriginSource | undefined {
  const { kind = "release" } = deployer;
  const owner = deployer === helmCliDeployer ? findOwningHelmRelease(object) : deployer.findTrackingOwner(object, {});
  if (owner !== undefined) return readMaskedByteLength(owner.name) === undefined ? { kind, ...owner } : undefined;
  const guess = deployer === argoApplicationDeployer ? guessTrackingApplication(object) : undefined;
  return guess && { kind, ...guess, isGuess: true };
}

function readLiveConfig(
  { deployer, fullRun }: Tool,
  object: Value,
  source: OriginSource | undefined,
  { findObject, findRelease }: DeployerRecords,
): DeployerConfig {
  const readObject = (key: ObjectKey | undefined): Value | undefined => key && findObject?.(key);
  const liveController =
    source && readObject(deployer.getControllerKey?.({ name: source.name, namespace: source.namespace }));
  const controller = liveController === undefined ? undefined : toControllerObject(liveController);
  const settingsKeys = controller && deployer.getSettingsObjectKeys?.(controller);
  const release = fullRun === "upgrade" ? readReleaseAnnotations(object) : undefined;
  const storageNamespace =
    stringAt(liveController, "spec", "storageNamespace") ?? deployer.findReleaseStorageNamespace?.(object);
  return {
    controller,
    liveController,
    decision: deployer.decide?.({ controller, liveController }),
    settings: readObject(settingsKeys?.settings),
    project: readObject(settingsKeys?.project),
    lastRelease: release && findRelease?.({ ...release, storageNamespace: storageNamespace ?? release.namespace }),
  };
}

/** Undefined if the status has no inventory, which is not the same as an inventory that lacks the object. */
function readLiveInventory(deployer: Deployer, liveController: Value | undefined): readonly ObjectKey[] | undefined {
  if (liveController === undefined) return undefined;
  const keys = deployer.inventory?.(liveController) ?? [];
  return keys.length > 0 ? keys : readSameClusterInventory(liveController);
}

function predictNextRun(
  { deployer, fullRun }: Tool,
  config: DeployerConfig,
  { applier, policy }: { readonly applier: DecidedApplier; readonly policy: ApplyPolicy },
  now: number,
): Pick<ValueOrigin, "undo" | "pauseReason"> {
  if (policy.pauseReason === "suspended") return { pauseReason: policy.pauseReason };
  const { undo, pauseReason } =
    deployer === argoApplicationDeployer
      ? predictSelfHealing(config, now)
      : { undo: { ...toUndo(applier, policy.driftSchedule ? "run" : fullRun), ...policy.driftSchedule } };
  // A deployer's object that was not found may be deleted, or live in another cluster.
  const isRead = deployer.kind === undefined || config.controller !== undefined;
  const isModelled = (policy.unmodelled ?? []).length === 0 && policy.comparison?.unmodelled === undefined;
  return { undo: undo && { ...undo, isCertain: undo.isCertain && isRead && isModelled }, pauseReason };
}

/** The unit of a tool without an inventory, such as kubectl. Its record is the annotation or its Apply entry. */
function readManifestUnit(
  live: LiveObject,
  entry: ManagedFieldsEntry,
  { names }: DeployerRecords,
): DeployingUnit | undefined {
  const { manager, operation } = entry;
  if (classifyManager({ names, live }, entry).isGuess || readPlatformOrigin(live, entry) !== undefined)
    return undefined;
  const applier = toApplier(manager, operation === "Apply" ? "server-side" : "client-side");
  const hasRecord =
    operation === "Apply"
      ? applier.force === true || getForceConflictsOption(manager) !== undefined
      : ownsLastAppliedAnnotation(entry) || manager === kubectlClientSideManager;
  if (!hasRecord) return undefined;
  const fullRun = getTypicalKind(entry) === "deployer" ? "run" : "apply";
  const origin: ValueOrigin = {
    kind: "manifest",
    entry,
    undo: toUndo(applier, fullRun),
    clues: readProgramClues(live, entry, []),
  };
  return { origin, entries: [entry], fullRun, applier };
}

function toApplier(manager: string, method: ApplyMethod): DecidedApplier {
  const force = forcesConflicts(manager, method);
  return { decided: true, manager, with: method, force, confidence: knownFromEvidence, evidence: "" };
}

function toUndo({ force }: DecidedApplier, at: Undo["at"]): Undo {
  return { isCertain: true, at, ...(force === false && { conflicts: true }) };
}

/**
 * A deployer is a tool that applies units. Everything specific to one tool lives in its folder, behind this interface.
 */

import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import type { Secrets } from "../../../shared/masking/hiddenValues.ts";
import type { ApplyPolicy, PrunePolicy, ReleaseUninstall } from "../../../shared/ownership/model/applyPolicy.ts";
import type { AppliedRevisions } from "../../../shared/ownership/model/history.ts";
import type { LastRun, ReleaseRun } from "../../../shared/ownership/model/origin.ts";
import type { ApplyMethod, LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import type { ReleaseMethod } from "../../../shared/ownership/owners/appliers/releaseMethod.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { CommitView, DeployerObject, GitOpsObject } from "../../io/files/public.ts";
import type { UpgradeFlags } from "../render/helm/release.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import type { ChartIdentity } from "../render/model.ts";
import type { NotCheckedReason } from "./applyUnit.ts";
import type { UnitDiscovery } from "./discovery.ts";
import type { FieldHandover, FieldOfObject, SettlingEdits, TargetObject } from "./fieldHandover.ts";
import type { HookRequest, HookRun, OutcomeRequest, PreflightRequest, ReleaseOutcome } from "./preflight.ts";
import type { UnitGeneration } from "./unitGeneration.ts";
import type { InputHandling } from "./unitInputs.ts";
import type { UnitRuleFinding } from "./unitRuleFinding.ts";
import type { ApplyStep, ApplyTiming, StepFinding, UnitSteps } from "./unitRun.ts";

export interface Deployer {
  /** The Kubernetes kind that configures this deployer, such as "Application"; undefined for a command-line tool. */
  readonly kind: string | undefined;
  /** Finds and renders the apply units that this deployer's objects declare. */
  readonly discovery?: UnitDiscovery;
  /**
   * How the tool generates controller objects in the cluster, as an ApplicationSet does. Absent if every controller
   * object is written or rendered in a repository.
   */
  readonly generation?: UnitGeneration;
  /** Absent if the tool reads nothing but its controller object and the repository. */
  readonly inputs?: InputHandling;
  /** The Kubernetes kind whose objects limit what a unit may deploy, such as Argo CD's AppProject. */
  readonly projectKind?: string;
  /** Whether two controller objects deploy from the same repositories to the same place, whatever their paths. */
  hasSameTarget?(controller: Value, other: Value): boolean;
  /** The field manager name that this deployer applies with. */
  readonly manager: string;
  /** Whether an applier that was configured, or inferred from managedFields, is this tool. */
  matchesApplier(applier: { readonly manager: string; readonly with: ApplyMethod }): boolean;
  /**
   * Decides what the tool starts for a unit, such as an upgrade, a reinstall or nothing. Undefined if the tool simply
   * applies the unit, or if its decision cannot be known.
   */
  decide?(request: DecisionRequest): UnitDecision | undefined;
  /**
   * Models the tool's reconcile loop. Absent for a command-line tool, whose plan shows each object's result
   * independently.
   */
  run?(config: DeployerConfig, unit: UnitSteps): UnitRun;
  /** Names what the objects that were read show to bear on this run, although its effect is not predicted. */
  listUnpredicted?(config: DeployerConfig, steps: readonly ApplyStep[]): readonly string[];
  /**
   * Set if the tool starts a run only when it sees a difference from the live objects, as Argo CD does. `run` is then
   * called for each prediction, with the spec that the cluster stores.
   */
  readonly decidesByComparison?: true;
  /** Compares the commit with the last sync, to find the changes that the live controller object will not pick up. */
  compareWithLastSync?(controller: GitOpsObject, history: UnitHistory): Promise<LastSyncFacts>;
  /** Set if a change to the controller object can make the tool uninstall the release. */
  readonly mayReinstall?: true;
  /** Returns where the tool stores the release of a live object, if the object shows that. */
  findReleaseStorageNamespace?(liveObject: Value): string | undefined;
  /** Set if a pending revision fails the next upgrade, so that the release's revisions must be read. */
  readonly failsOnPendingRelease?: true;
  /** Reports what the tool checks or discards for a release as a whole, before it applies any object. */
  preflight?(request: PreflightRequest): readonly UnitRuleFinding[];
  /** Predicts what a run does beyond the writes of the release's objects. */
  predictOutcome?(request: OutcomeRequest): ReleaseOutcome;
  /** Absent if the tool applies an object with a hook annotation like any other. */
  readonly hooks?: HookHandling;
  /** Returns when the unit is applied, relative to the other units of the same commit. */
  getOrdering?(controller: ControllerObject): UnitOrdering;
  /**
   * Chooses the apply method for an object. `inferredMethod` is the method that this tool used before, for this object
   * or for the objects that are applied with it.
   */
  chooseApply(request: ApplyRequest, inferredMethod: ApplyMethod | undefined): ApplyChoice;
  policy(request: ApplyRequest, method: ApplyMethod): ApplyPolicy;
  getPrunePolicy(config: DeployerConfig, liveObject: Value): PrunePolicy;
  /**
   * Returns the Application, Kustomization or release that last applied a live object, according to its tracking labels
   * or annotations.
   */
  findTrackingOwner(liveObject: Value, config: DeployerConfig): TrackingOwner | undefined;
  /**
   * Returns the key of the controller object that an object's tracking metadata names. Absent for a command-line tool.
   */
  getControllerKey?(owner: TrackingOwner): ObjectKey;
  /** Lists the objects without which the controller applies nothing. It reads them from its own cluster. */
  listRequiredObjects?(controller: ControllerObject): readonly ObjectReference[];
  /** Returns the keys of the objects that hold the tool's settings for a controller object. */
  getSettingsObjectKeys?(controller: ControllerObject): SettingsObjectKeys;
  /** Lists the objects that the deployer last applied, from the status of its live controller object. */
  inventory?(liveController: Value): readonly ObjectKey[];
  /** Returns the commits that the deployer last applied or tried to, from the status of its live controller object. */
  readAppliedRevisions?(liveController: Value): AppliedRevisions;
  /** Returns the last run that the status of the live controller object reports. */
  readLastRun?(liveController: Value): LastRun | undefined;
  /**
   * Returns the objects that are deleted along with `owner`. Undefined if there are none, or `owner` is not one of this
   * tool's objects.
   */
  findCascadingDeletion?(owner: Value): CascadingDeletion | undefined;
  /** Returns the key path at which a controller object takes Helm values; undefined if it has no single such place. */
  findHelmValuesKeyPath?(controller: Value): KeyPath | undefined;
  readonly ignoreList?: IgnoreList;
  /** Finds the option of a controller object that makes the deployer replace every object. */
  findReplaceOption?(controller: LocatedValue): LocatedValue | undefined;
  /** Returns the edits of a controller object that leave a field of one of its objects to another manager. */
  handOverField?(controller: Value, field: FieldOfObject): FieldHandover;
  /**
   * Returns the edits of a controller object that stop it from permanently reporting these fields of `object` as out of
   * sync.
   */
  listSettlingEdits?(controller: Value, target: TargetObject, fields: readonly KeyPath[]): SettlingEdits;
  readonly migrationAdvice: MigrationAdvice;
}

export interface ApplyChoice {
  readonly method: ApplyMethod;
  /** Set if the user's options force conflicts, for a tool that does not always force. */
  readonly isForced?: boolean;
  /** Why the tool does not send the object at all. */
  readonly skipReason?: string | undefined;
  /** The option of the object that causes it, such as "ssa: Ignore". */
  readonly skipOption?: string | undefined;
}

export interface HookHandling {
  /**
   * Whether the tool runs an object with a hook annotation as a hook. `isForHelm` is true for Helm's hook annotation.
   */
  runs(hook: { readonly isForHelm: boolean }): boolean;
  /**
   * Whether the tool excludes this manifest from the unit. If the tool applied the manifest's object before, it now
   * prunes that object.
   */
  drops(manifest: Value): boolean;
  /**
   * Predicts what the tool does with a hook of a release. Undefined if the tool creates each hook as a new object, with
   * the same apply method as the unit's other objects.
   */
  readonly predict: ((request: HookRequest) => HookRun) | undefined;
}

/**
 * What a unit's controller object and repository were before the commit. Paths are relative to the repository, with
 * forward slashes.
 */
export interface UnitHistory {
  readonly inputFiles: readonly string[];
  fetchLiveController(): Promise<Value | undefined>;
  /** The paths that differ between a commit and the working tree; undefined if the clone lacks the commit. */
  listChangedFiles(commit: string): Promise<readonly string[] | undefined>;
  /** Whether the clone has no branch or tag of this name. False if git cannot be asked. */
  lacksRef(name: string): Promise<boolean>;
}

export interface LastSyncFacts extends Pick<CommitView, "spec" | "unwatchedEdits"> {
  /** Why the working tree may not be what is deployed. */
  readonly gap?: NotCheckedReason;
}

export interface DecisionRequest {
  /** The Kustomization, HelmRelease or Application, as the workspace has it. */
  readonly controller: ControllerObject | undefined;
  readonly liveController: Value | undefined;
  /** The rendered chart, if the unit is one. */
  readonly chart?: ChartIdentity | undefined;
}

/**
 * The operation that a deployer starts for a unit, such as an upgrade or a sync. If `action` is `nothing` or `blocked`,
 * the unit's plan shows what a later apply would do.
 */
export interface UnitDecision {
  readonly action: "nothing" | "blocked" | "upgrade" | "reinstall" | "sync";
  /** Callers switch on this, never on the text of `reason`. */
  readonly cause:
    | "suspended"
    | "unchanged"
    | "changed"
    | "target-changed"
    | "retries-exhausted"
    | "waiting"
    | "missing-dependency"
    | "comparison-error"
    | "apply-error"
    | "project"
    | "shared-object"
    | "would-empty"
    | "needs-confirmation"
    | "sync-window"
    | "unwatched-path"
    | "prune-disabled"
    | "self-heal-disabled";
  /**
   * The unit's final state, for a deployer that compares with the cluster before it applies, as Argo CD does. A sync
   * that starts and then stops half-way also counts as `blocked`.
   */
  readonly verdict?: "no-sync" | "syncs" | "blocked" | "stays-out-of-sync" | "may-stay-out-of-sync";
  /** The verdict that applies instead if the same commit syncs none of these child Applications. */
  readonly ifChildrenRest?: Pick<UnitDecision, "verdict" | "reason"> & { readonly children: readonly ObjectKey[] };
  /** Set if the unit's project refuses the unit itself, so that no apply is even requested. */
  readonly refusesUnit?: true;
  /** Set if the deployer waits for a person to start the apply. The plan then shows what that manual apply would do. */
  readonly isManual?: true;
  /** A clause such as "Kustomization apps is suspended". */
  readonly reason: string;
  readonly nextStep?: string;
  /** Set if the next release, now or later, begins by uninstalling the last one. */
  readonly uninstall?: ReleaseUninstall;
  /** Set if this commit suspends the unit, and the deployer may apply the commit before it sees the suspension. */
  readonly isRacy?: boolean;
  /** Set if the chart's templates are in this repository, where they can change while its version does not. */
  readonly isChartEditable?: boolean;
  /**
   * Set if Flux reuses the chart that it packaged for the last release, because the version in Chart.yaml is unchanged.
   * Edits of its templates are then not released.
   */
  readonly reusesChart?: true;
  /**
   * Set for a release for which no upgrade starts. Holds the objects that the release has deployed, whether the
   * deployer corrects their drift, and advice on how to enable drift correction.
   */
  readonly drift?: {
    readonly deployedObjects: readonly ObjectKey[];
    readonly isCorrected: boolean;
    readonly advice: string;
  };
}

export interface UnitRun {
  /** Undefined if the deployer simply applies, or if its decision cannot be known. */
  readonly decision: UnitDecision | undefined;
  /** Whether and when a step happens. Undefined if it happens now, as predicted. */
  getTiming(step: ApplyStep): ApplyTiming | undefined;
  /**
   * The action for each hook, in case the hook runs. Covers the hooks that were predicted as if they were new objects.
   */
  readonly hookActions?: ReadonlyMap<ApplyStep, HookRun["action"]>;
  /** A finding without a step is reported where the unit is declared. */
  readonly findings?: readonly StepFinding[];
}

export interface UnitOrdering {
  /**
   * Set if the unit cannot depend on other units, as with an Argo CD Application. It applies each commit on its own,
   * and retries what fails.
   */
  readonly isIndependent?: true;
  /** The controller objects that must be ready first. */
  readonly dependencies: readonly ObjectKey[];
  /** The objects that must be ready before the unit itself counts as ready. */
  readonly awaitedObjects: readonly ObjectKey[] | "all";
  /** Whether the unit is ready only once its workloads are, although it waits for no unit that it declares. */
  readonly awaitsOwnObjects?: boolean;
  /**
   * Identifies the unit's source. A dependency that has the same source must have applied the same revision before this
   * unit starts.
   */
  readonly revisionSource?: string;
  /** The namespace that the deployer creates if it is missing. */
  readonly createdNamespace?: string | undefined;
}

/** What a user must know to move the tool's objects to server-side apply and back, or to another tool. */
export interface MigrationAdvice {
  /** How the tool migrates its objects by itself; absent if the user runs a command. */
  readonly automaticMigrationNote?: string;
  /** The step that returns the tool to client-side apply, in addition to the undo script. */
  readonly rollbackStep: string;
}

/** Describes the list of ignore rules in a controller object, such as an Application's `ignoreDifferences`. */
export interface IgnoreList {
  readonly keys: readonly string[];
  /** The key path, within an entry, of the fields that select its objects, such as `kind` and `name`. */
  readonly targetKeys: readonly string[];
  /** The parts of the object's identity that certainly differ from what the entry names. */
  listMismatches(entry: Value, request: ApplyRequest): readonly (keyof ReturnType<typeof identifyObject>)[];
  /** Whether the entries keep live values, for a deployer whose entries may only hide a difference. */
  keepsLiveValues?(controller: ControllerObject): boolean;
}

export interface CascadingDeletion {
  readonly policy: Pick<
    PrunePolicy,
    "tool" | "keepAnnotation" | "race" | "preventPruneAdvice" | "protection" | "sparedBy"
  >;
  /** The objects that the owner manages. Undefined if it does not list them, or they are in another cluster. */
  readonly managedObjectKeys: readonly ObjectKey[] | undefined;
  /**
   * The number of objects that the owner manages, if its status records that separately, as an ApplicationSet's does.
   */
  readonly managedCount?: number;
  /** Set if the objects are deleted even when another apply unit has taken them over. */
  readonly ignoresTracking?: true;
  /** Without `managedObjectKeys`: the Helm release that is uninstalled, whose manifest lists them. */
  readonly release?: UninstalledRelease | undefined;
  /** Without `managedObjectKeys`: the namespace of this cluster in which its PVCs can be found by their labels. */
  readonly claimNamespace?: string | undefined;
  /**
   * Undefined if the live object does not show whether it is deleted. `isAsSent` is set if all of its fields come from
   * the deployer.
   */
  deletesObject(liveObject: Value, isAsSent?: boolean): boolean | undefined;
}

export interface UninstalledRelease {
  readonly name: string;
  readonly namespace: string;
  readonly storageNamespace: string;
  /** Whether its owner's status shows that it was installed. */
  readonly isInstalled: boolean;
  readonly isRemote: boolean;
}

export type ControllerObject = Pick<
  DeployerObject,
  "name" | "namespace" | "value" | "writtenProjects" | "writtenSettings" | "ignoreLines" | "replaceLine"
>;

/**
 * What is known of the deployer's configuration for a unit. It is empty where the tool is only inferred from
 * managedFields.
 */
export interface DeployerConfig {
  /** The Kustomization, HelmRelease or Application, as the workspace has it. */
  readonly controller?: ControllerObject | undefined;
  /**
   * The effects of the units that the same commit applies before this one. Undefined if they change nothing for this
   * unit, or if the unit is predicted on its own.
   */
  readonly commit?: CommitView | undefined;
  readonly decision?: UnitDecision | undefined;
  /**
   * The controller object in the cluster, if it could be read. Only the parts that `isSameDeployerConfig` compares are
   * kept up to date.
   */
  readonly liveController?: Value | undefined;
  /** The cluster's schema of the controller object, which shows the options that the installed version has. */
  readonly controllerType?: SchemaType | undefined;
  /**
   * The deployer's live settings, and the parameters that it is started with (see `getSettingsObjectKeys`), if they
   * could be read.
   */
  readonly settings?: Value | undefined;
  readonly parameters?: Value | undefined;
  /** The live object that limits what the unit may deploy; null if the cluster lacks it. */
  readonly project?: Value | null | undefined;
  /** The live workload that runs the deployer, whose image shows its version. */
  readonly workload?: Value | undefined;
  /** The Helm release, if the unit is a chart. */
  readonly release?: TrackingOwner | undefined;
  readonly lastRelease?: LastHelmRelease | undefined;
  /** How the release was last applied: as it records, or else as all its live objects show. */
  readonly releaseMethod?: ReleaseMethod | undefined;
  /** The field manager under which Helm, or a program that embeds it, wrote the release's objects. */
  readonly releaseManager?: string | undefined;
  readonly upgradeFlags?: UpgradeFlags | undefined;
  /** The major version of the Helm that rendered the chart. */
  readonly helmMajor?: number | undefined;
}

export type SettingsObjectKeys = { readonly [Name in "settings" | "parameters" | "project" | "workload"]?: ObjectKey };

/** The release revision that Helm last deployed. */
export interface LastHelmRelease {
  /**
   * The release's apply method. Undefined if the user supplied the manifest, which names neither the method nor the
   * release.
   */
  readonly method: "server-side" | "helm3" | undefined;
  /** The method of the newest revision, which the next upgrade keeps. That revision may have failed. */
  readonly newestMethod?: "server-side" | "helm3";
  readonly chartVersion?: string | undefined;
  /** The run that made this revision, if the release's Secret was read. */
  readonly run?: ReleaseRun | undefined;
  readonly readAt?: number;
  /** The tokens of the stored values whose name suggests a secret. */
  readonly secrets?: Secrets;
  readonly objectKeys: readonly ObjectKey[];
  findManifest(key: ObjectKey): Value | undefined;
}

/** The inputs for applying one object: its manifest, its live state and the deployer's configuration. */
export interface ApplyRequest extends DeployerConfig {
  readonly manifest: Value;
  readonly live: LiveObject | undefined;
}

/**
 * A reference from a controller object to the object `key`. It is written as item `index` of the list at the key path
 * `listKeys`.
 */
export interface ObjectReference {
  readonly key: ObjectKey;
  readonly listKeys: readonly string[];
  readonly index: number;
}

export interface TrackingOwner {
  readonly name: string;
  /** The namespace of the tracking unit; undefined if the tool does not record it. */
  readonly namespace: string | undefined;
}

export function startsNothing(decision: UnitDecision | undefined): boolean {
  return decision?.action === "nothing" || decision?.action === "blocked";
}

/** Formats a controller object's kind and name, such as "Kustomization apps" or "Application shop". */
export function describeController(controller: ControllerObject | undefined): string {
  return `${stringAt(controller?.value, "kind") ?? ""} ${controller?.name ?? ""}`;
}

export function toControllerObject(value: Value): ControllerObject {
  return {
    name: stringAt(value, "metadata", "name") ?? "",
    namespace: stringAt(value, "metadata", "namespace"),
    value,
  };
}

export function isOwnedBy(object: Value | undefined, owner: Value): boolean {
  return listAt(object, "metadata", "ownerReferences").some(
    (reference) =>
      stringAt(reference, "kind") === stringAt(owner, "kind") &&
      stringAt(reference, "name") === stringAt(owner, "metadata", "name"),
  );
}

export function isSameTrackingOwner(a: TrackingOwner, b: TrackingOwner): boolean {
  return a.name === b.name && (a.namespace === undefined || b.namespace === undefined || a.namespace === b.namespace);
}

/** The parts of an object's identity that deployers select by. */
export function identifyObject({
  manifest,
  live,
}: ApplyRequest): Record<"group" | "version" | "kind" | "name" | "namespace", string> {
  const [version = "", group = ""] = (stringAt(manifest, "apiVersion") ?? "").split("/").reverse();
  return {
    group,
    version,
    kind: stringAt(manifest, "kind") ?? "",
    name: stringAt(manifest, "metadata", "name") ?? "",
    namespace: stringAt(live?.object ?? manifest, "metadata", "namespace") ?? "",
  };
}

/** What one apply does to one object. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import type { ObjectSecrets } from "../../../shared/masking/hiddenValues.ts";
import type { ObjectState } from "../../../shared/ownership/consequences/stateAfter.ts";
import type { PrunePolicy } from "../../../shared/ownership/model/applyPolicy.ts";
import type { DeletionOutcome } from "../../../shared/ownership/model/deletion.ts";
import type {
  Applier,
  KindInfo,
  LiveLookupResult,
  LiveSource,
  ManagerNameSettings,
  RefreshFailure,
  Snapshot,
} from "../../../shared/ownership/model/snapshot.ts";
import type { DryRunVerification } from "../../../shared/ownership/prediction/verification.ts";
import type { FinalApplyOutcome } from "../../../shared/ownership/refusals/outcome.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import type { PlanRow, ReleaseAdopter } from "../../checks/rules/public.ts";
import type {
  ApplyTiming,
  ComparisonFacts,
  NotCheckedReason,
  SourceLocation,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { ObjectFinding, PlanFinding } from "./findings.ts";

/**
 * One object's entry in a plan. For an object that the unit no longer sends, `action` is the only `ObjectOutcome` field
 * that is set.
 */
export interface PlannedObject extends SourceLocation, Partial<ObjectOutcome> {
  readonly object: ObjectKey;
  readonly action: PlanAction;
  /** When the action happens, and why. Absent if it simply happens now. */
  readonly timing?: ApplyTiming | undefined;
  readonly handover?: Handover;
  /** Set for an object and its predecessor that both claim something exclusive, such as a node port. */
  readonly collides?: true;
  /**
   * Set for an object that the unit no longer contains. If the object is deleted by cascade, `owner` is the object
   * whose deletion causes that.
   */
  readonly removal?: {
    /** What the table of deletions says, if the apply runs. */
    readonly outcome: DeletionOutcome;
    readonly owner: ObjectKey | undefined;
    readonly sparedBy: PrunePolicy["sparedBy"];
    /** The new object that takes its place. */
    readonly successor: ObjectKey | undefined;
    readonly cascades: boolean;
    readonly protection?: PrunePolicy["protection"];
    /** For a CRD, as in "example.com/Widget". */
    readonly definedKind?: string;
  };
  /**
   * Set for a hook. Every upgrade or sync runs a hook, so its action counts as a change (`isCounted`) only if the hook
   * fails, loses data or differs from the base revision. `runsAgain` is set if the hook runs although it is unchanged.
   */
  readonly hook?: { readonly isCounted: boolean; readonly runsAgain?: true };
  /**
   * Set for an object that was not checked, and whose rendering differs from that of the base. Its `states` show how.
   */
  readonly differsFromBase?: true;
  readonly verified?: DryRunReport;
  /**
   * The input for further predictions, such as a migration. Must never be printed. Present only if
   * `PlanOptions.snapshots` is set.
   */
  readonly snapshot?: Snapshot;
  readonly findings: readonly ObjectFinding<PlanFinding>[];
  /** The object before and after the apply. Present only if `PlanOptions.states` is set. */
  readonly states?: BeforeAfterStates;
}

/** `outOfScope` replaces `notChecked` if the user has accepted the cause or the object's kind. */
export type PlanAction =
  "create" | "update" | "replace" | "delete" | "unchanged" | "fail" | "notChecked" | "outOfScope";

/** What the apply does to an object that it sends, and the inputs that the prediction is based on. */
export interface ObjectOutcome {
  readonly action: PlanAction;
  /**
   * Set if the apply fails, but the findings that report the failure are uncertain, or the user downgraded or ignored
   * them. The exit code follows the findings, not the action.
   */
  readonly isFailureWaived?: true;
  /** Set if the deployer deletes the live object before the write that fails. */
  readonly isDeletedFirst?: true;
  /** For an object whose change reinstalls its release: the release's objects that can hold data, and are deleted. */
  readonly uninstalledKeys?: readonly ObjectKey[];
  /** Set if the apply fails because of the live object, and would succeed without it. */
  readonly failsOnlyWhileLive?: true;
  /**
   * Set if the deployer's drift correction, which runs even without an upgrade, reverts a change that was made in the
   * cluster, or fails while trying to.
   */
  readonly hasCorrectedDrift?: true;
  /** Set if no Helm upgrade starts: the names of the controllers whose values an upgrade would overwrite. */
  readonly overwrittenControllers?: string;
  /** Why the object was not checked. Present if and only if `action` is `notChecked` or `outOfScope`. */
  readonly notChecked?: NotCheckedReason;
  /** Set if it is not known what the apply changes in the object, but only that it succeeds. */
  readonly succeedsAnyway?: true;
  readonly extent: ApplyExtent;
  /** The fields on which the apply conflicts, whether or not a finding reports them. */
  readonly conflictPaths?: readonly FieldPath[];
  /** The predicted rows, if the result is known. Read them through `listRows`, which knows what became of the object. */
  readonly rows?: readonly PlanRow[] | undefined;
  /** Whether the apply changes the pod template. An apply that conflicts counts as forced. */
  readonly restartsPods?: true;
  /** Set if the update restarts the pods unless admission puts the live values back. */
  readonly mayRestartPods?: true;
  /** The reasons why the real result may differ from the predicted `action`. Each becomes a gap of the plan. */
  readonly caveats: readonly NotCheckedReason[];
  readonly applier: Applier;
  /** Who applies the object and how, such as "server-side as team-cd" or "by Argo CD, on a manual sync". */
  readonly appliedBy: string | undefined;
  /** Whether the object was applied client-side, and so can be migrated to server-side apply. */
  readonly canMigrate: boolean;
  readonly live: LiveStatus;
  readonly schemaSource: KindInfo["schemaSource"];
  /** The predicted result of the apply; undefined if there is no live state to compare the manifest with. */
  readonly verdict: FinalApplyOutcome["verdict"] | undefined;
  /** The exact error message with which the API server would reject the apply, if it can be predicted. */
  readonly serverMessage: string | undefined;
  /** Every reason why the result of the apply could not be predicted. */
  readonly notJudged: readonly string[];
  /** The Helm release whose last manifest decides what the apply removes. */
  readonly release?: HelmReleaseStatus;
  readonly readableRelease?: ReadableHelmRelease | undefined;
  /**
   * For an object of a Helm release, set if other field managers wrote to the object. It is `displaced` if they own a
   * field that Helm sends but that Helm's last apply does not own, and otherwise `elsewhere`.
   */
  readonly otherWrites?: "elsewhere" | "displaced" | undefined;
  /**
   * The facts needed to simulate the deployer's diff. Set if the deployer compares with the live object before it
   * applies, as Argo CD does, and also for a hook or an object without a name.
   */
  readonly comparison?: ComparisonFacts | undefined;
  /** The fields that admission changed at the last apply, and is expected to change again. */
  readonly admittedPaths?: readonly FieldPath[];
  /** The other unit that tracks the live object, such as "Application shop". */
  readonly sharedWith?: string;
  /** Set if Argo CD or Flux is known to deploy the object's Helm release now. */
  readonly adopter?: ReleaseAdopter;
  /** Set if the cluster has no Secret of the object's Helm release, so that there is none to read. */
  readonly isReleaseMissing?: true;
  /**
   * For an object that declares a unit, such as a HelmRelease: the `spec` that the unit runs with if this apply does
   * not happen (`before`), and if it does (`after`).
   */
  readonly specs?: { readonly before: Value | undefined; readonly after: Value | undefined };
  /**
   * For a ConfigMap, whose keys may be a unit's values or variables: its `data` after the apply, if that is not the
   * written one.
   */
  readonly storedData?: Value;
  /** Why no live object was looked up: the name is generated or has a placeholder, or the object is a hook. */
  readonly unnamed?: string;
  /** The input of `hidePlan`, which removes it. Set only in a batch run. */
  readonly secrets?: ObjectSecrets;
}

/** How much of an object, or of several, an apply changes or fails on. */
export interface ApplyExtent {
  readonly conflicts: number;
  /** The invalid fields, which make the apply fail regardless of conflicts. */
  readonly errors: number;
  /** The fields that an update changes; 0 if they cannot be counted. */
  readonly fields: number;
}

/** A `LiveLookupResult` without the object. */
export type LiveStatus =
  | Exclude<LiveLookupResult, { readonly live: unknown }>
  | { readonly state: "live" | "ownersUnknown"; readonly source: LiveSource; readonly stale?: RefreshFailure };

export interface HelmReleaseStatus extends HelmRelease {
  /** Whether the manifest of the release's last revision was read. */
  readonly isKnown: boolean;
  /**
   * A possible side effect of the apply if the release's last manifest set the replicas, such as "cut replicas from 5
   * to 1, the default".
   */
  readonly mayReset?: string;
}

/**
 * A Helm release whose storage Secret can be read. Flux keeps that Secret in a different namespace from the release's
 * objects.
 */
export interface ReadableHelmRelease extends HelmReleaseStatus {
  readonly storageNamespace: string;
  /** See `ReleaseQuery`. */
  readonly isOfController?: true;
}

/** The result of a server-side dry run. */
export interface DryRunReport {
  /** How the dry run compares with the prediction; `failed` if the server gave no response to compare. */
  readonly outcome: DryRunVerification["outcome"] | "failed";
  /** Whether the server would accept the apply; undefined if it is not verified. */
  readonly accepted: boolean | undefined;
  /**
   * Set if the dry run failed because the cluster did not respond, rather than because it is impossible or not
   * permitted.
   */
  readonly unreachable?: true;
  readonly summary: string;
  /** One sentence per difference from the prediction. */
  readonly details: readonly string[];
}

/**
 * An object's role when objects move between two units in one commit. `renamed` marks an object that declares a unit,
 * such as an Application, whose objects another unit takes over.
 */
export interface Handover {
  readonly role: "arrives" | "leaves" | "renamed";
}

/** An object before and after the apply. `maskSecret` has replaced Secret values with tokens. */
export interface BeforeAfterStates {
  /** The live object; undefined if it does not exist or was not read. */
  readonly before: ObjectState | undefined;
  /**
   * The object after the apply, or after a forced apply if there is a conflict. Undefined if the object is deleted or
   * the result is unknown.
   */
  readonly after: ObjectState | undefined;
  /** Set if `before` and `after` are not stored objects, but the renderings of the base and of the head. */
  readonly areRenderings?: true;
  readonly type: SchemaType;
  readonly names: ManagerNameSettings;
  /** Whether a field's value after the apply is only known at apply time. */
  isUnknown(path: FieldPath): boolean;
  /**
   * Returns a field's location in the source files; undefined if the unit does not send the field. `pathType` is the
   * type by which the path names list items, if that is not `type`.
   */
  locate(path: FieldPath, pathType?: SchemaType): SourceLocation | undefined;
}

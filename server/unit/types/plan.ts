/**
 * A plan says what one apply will do to each object. Every report, diff and view reads it.
 * Invariants: every rendered object is listed, every finding has a location, and no value of a Secret is in it.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import type { LineIndex, Position } from "../../../shared/manifest/lineIndex.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import type { DataKindSettings } from "../../../shared/manifest/pathRules.ts";
import type { PlannedDryRun } from "../../../shared/messages.ts";
import type { ObjectState } from "../../../shared/ownership/consequences/stateAfter.ts";
import type { PrunePolicy } from "../../../shared/ownership/model/applyPolicy.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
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
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { CommitView, Revision } from "../../io/files/public.ts";
import type { RenderedUnit } from "../../repository/catalog/public.ts";
import type {
  ApplyUnit,
  ComparisonFacts,
  Fate,
  NotCheckedReason,
  Placement,
  SourceLocation,
  UnitDecision,
} from "../../repository/deployers/public.ts";
import type { ChangedFile } from "./changedFiles.ts";
import type { ObjectFinding, PlanFinding, UnitFinding } from "./findings.ts";
import type { UnitLinks } from "./links.ts";
import type { Recipe, ResolutionRequest } from "./resolutions.ts";
import type { LocatedUnownedField, UnitRemoval } from "./unowned.ts";

export interface Plan {
  readonly unit: ApplyUnit;
  /** The cluster that the unit deploys to, such as "clusters/prod", if the repository has several. */
  readonly environment?: string;
  /**
   * Whether the unit runs in the compared cluster, if anything shows that. If it does not, none of its objects is
   * compared.
   */
  readonly placement?: Placement;
  /** What the deployer starts. Absent if it simply applies, or if its decision cannot be known. */
  readonly decision?: UnitDecision;
  /** The unit's objects in apply order, followed by the objects that the apply deletes. */
  readonly objects: readonly PlannedObject[];
  /**
   * Findings about the unit as a whole, such as a build that fails. An error means that the apply fails, whatever the
   * objects' actions.
   */
  readonly findings: readonly UnitFinding[];
  /**
   * Effects of the apply that were not checked and are missing from `objects`, such as the whole unit, a remote base or
   * the deletions.
   */
  readonly gaps: readonly Gap[];
  /** The gaps whose cause or kinds the user has accepted. They are not in `gaps`, and do not prevent an all-clear. */
  readonly outOfScope: readonly Gap[];
  /** Input YAML documents that the apply does not send. `broken` is true if the document's text is invalid. */
  readonly leftOut: readonly (SourceLocation & {
    readonly reason: string;
    readonly broken: boolean;
    readonly isNoObject?: boolean;
    readonly syntaxError?: LocatedSyntaxError;
  })[];
  /** Settings and entries of `.field-ownership.yaml` that have no effect. */
  readonly warnings: readonly string[];
  /** Assumptions made while rendering, such as the version that a version range resolved to. */
  readonly notes?: readonly string[];
  /**
   * Those of `notes` that say how the plan relates to the base, such as why an object changes although its rendering
   * does not.
   */
  readonly comparisonNotes?: readonly string[];
  readonly texts: SourceTexts;
  /**
   * The changed inputs of whatever was not rendered, such as a chart that was not fetched. Also the changed SOPS files.
   */
  readonly inputChanges?: readonly InputChange[];
  /** What differs from the base in the unit's objects, and stays as it is in the cluster. */
  readonly unapplied?: readonly UnappliedChange[];
  /** Proposed edits to the source files. Empty unless `PlanOptions.rewrite` is set. */
  readonly rewrites?: readonly FileRewrite[];
  /**
   * The chosen resolutions together. Present if `PlanOptions.resolutions` is set and the unit has a dispute that was
   * tried.
   */
  readonly recipe?: Recipe | undefined;
  /** True if the plan covers only those objects of the unit that one open file contributes to. */
  readonly isPartial?: boolean;
  /** The ID of another unit that declares the same deployer object. What both do to one object is counted once. */
  readonly duplicateOf?: string;
  /**
   * Set if the change does not affect the unit. It is then planned as a first install, and only its problems mean
   * anything.
   */
  readonly isUnaffected?: true;
  /** The arguments that Helm rendered with. Present where `PlanOptions.snapshots` asks for it. */
  readonly release?: NonNullable<RenderedUnit["release"]>;
}

/**
 * A unit before `toPlan` has worded it: its findings are those of the predictions, whatever becomes of their objects.
 * Running it, alone or in a commit, records that as each object's `fate`.
 */
export interface PredictedUnit extends Plan {
  /** What forcing the unit's apply would destroy, even if the finding about that is ignored later. */
  readonly forceDamage?: string | undefined;
  /**
   * Set if the unit is for another cluster, and only the failures of its build are kept. They do not fail this
   * cluster's apply.
   */
  readonly isSetAside?: true;
  /** Present only if `PlanOptions.links` is set. */
  readonly links?: UnitLinks;
  /** Set if the objects were predicted for one deployer. `liveSpec` is the spec that its object has in the cluster. */
  readonly deployment?: {
    readonly settings: RuleSettings;
    readonly dataKinds?: DataKindSettings | undefined;
    readonly liveSpec: Value | undefined;
  };
}

/** Why a document does not parse. `range` is the text of the line. */
export interface LocatedSyntaxError extends Pick<SourceLocation, "range"> {
  readonly message: string;
}

/** An object that a change edits or removes, while the apply leaves the live one alone. */
export interface UnappliedChange {
  readonly object: ObjectKey;
  /** The file that has or had the object. */
  readonly file: string;
  readonly change: "edited" | "removed";
  /** The note of the plan that says so. Absent if a finding or the object's applier does. */
  readonly note?: string;
}

/** A file in base and head, as lines in which whatever may be secret is hidden. */
export type InputChange = Readonly<Record<"name" | "before" | "after", string>>;

export type RuleSettings = Pick<Snapshot, "levels" | "ignores">;

/** Something that cannot be known about an apply. A failure that is certain is a finding instead. */
export interface Gap extends NotCheckedReason, SourceLocation {
  /** Replaces `reason` in the summary line if `reason` quotes a tool's error. For example, "helm fails". */
  readonly shortReason?: string;
  /**
   * Set if the gap exists only because the plan is limited to one open file. Check Workspace covers the rest of the
   * unit.
   */
  readonly isOutsideOpenFile?: true;
  /** Set if the base of a change has the gap too, and the change does not reach it. It counts all the same. */
  readonly isPreexisting?: true;
}

/** The texts that a plan's offsets refer to. */
export interface SourceTexts {
  /** All files that were read for the unit. */
  readonly files: readonly string[];
  positionAt(file: string, offset: number): Position;
  /** Whether `text` is the content that the file had when it was planned, so that the plan's edits are still valid. */
  isCurrent(file: string, text: string): boolean;
  /** The file as a code frame may show it: whatever may be secret is blanked, and offsets are unchanged. */
  redactedLines(file: string): LineIndex;
}

/** `outOfScope` replaces `notChecked` if the user has accepted the cause or the object's kind. */
export type PlanAction =
  | "create"
  | "update"
  | "replace"
  | "delete"
  | "unchanged"
  | "fail"
  | "notChecked"
  | "outOfScope";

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
  /** Set if the deployer undoes a change made in the cluster, or fails to, even without an upgrade. */
  readonly hasCorrectedDrift?: true;
  /** Set if no Helm upgrade starts: the names of the controllers whose values an upgrade would overwrite. */
  readonly overwrittenControllers?: string;
  /** Why the object was not checked. Present if and only if `action` is `notChecked` or `outOfScope`. */
  readonly notChecked?: NotCheckedReason;
  readonly extent: ApplyExtent;
  /** Whether the update changes the pod template. */
  readonly restartsPods?: true;
  /** What may make the result differ from `action`, although that was predicted. Each becomes a gap of the plan. */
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
   * For an object of a Helm release, set if other field managers wrote to it. `displaced`: they own a field that Helm
   * sends and that Helm's last apply does not own.
   */
  readonly otherWrites?: "elsewhere" | "displaced" | undefined;
  /** Set for a hook, and if the object's deployer compares before it applies. */
  readonly comparison?: ComparisonFacts | undefined;
  /** The other unit that tracks the live object, such as "Application shop". */
  readonly sharedWith?: string;
  /**
   * For an object that declares a unit: the `spec` that the unit runs with if this apply does not happen, and if it
   * does.
   */
  readonly specs?: { readonly before: Value | undefined; readonly after: Value | undefined };
  /**
   * For a ConfigMap, whose keys may be a unit's values or variables: its `data` after the apply, if that is not the
   * written one.
   */
  readonly storedData?: Value;
  /** A key of this Secret that the live Secret lacks. Without that key the chart may refuse to upgrade. */
  readonly missingKey?: string;
  /** Why no live object was looked up: the name is generated or has a placeholder, or the object is a hook. */
  readonly unnamed?: string;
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
}

/** The result of a server-side dry run. */
export interface DryRunReport {
  /** How the dry run compares with the prediction; `failed` if the server gave no response to compare. */
  readonly outcome: DryRunVerification["outcome"] | "failed";
  /** Whether the server would accept the apply; undefined if no dry run was sent. */
  readonly accepted: boolean | undefined;
  /**
   * Set if the dry run failed because the cluster did not respond, rather than because it is impossible or not
   * permitted.
   */
  readonly unreachable?: true;
  readonly summary: string;
  /** One sentence per difference from the prediction. */
  readonly details: readonly string[];
  /** The object that the server returned, with Secrets masked. Only the plans of open files have it. */
  readonly object?: Value;
}

/**
 * An object's part in a move between two units of one commit. `renamed`: it declares a unit whose objects another one
 * takes over.
 */
export type Handover =
  | { readonly role: "arrives" | "renamed" }
  | { readonly role: "leaves"; readonly unit: string; readonly isRecreated: boolean };

/**
 * One object's entry in a plan. For an object that the unit no longer sends, `action` is the only `ObjectOutcome` field
 * that is set.
 */
export interface PlannedObject extends SourceLocation, Partial<ObjectOutcome> {
  readonly object: ObjectKey;
  readonly action: PlanAction;
  /** When the action happens, and why. Absent if it simply happens now. */
  readonly fate?: Fate | undefined;
  readonly handover?: Handover;
  /** Set for an object and its predecessor that both claim something exclusive, such as a node port. */
  readonly collides?: true;
  /** Set for an object that the unit no longer has. `owner`: the object whose deletion takes it along. */
  readonly removal?: {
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
   * Set for a hook. Every upgrade or sync runs it, so its action counts as a change only if it fails, loses data or
   * differs from the base. `runsAgain`: it runs, although it is unchanged.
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
  /** Returns a field's location in the source files; undefined if the unit does not send the field. */
  locate(path: FieldPath): SourceLocation | undefined;
}

/** Which command rewrites the files: `preferred` is "Fix all", and `unowned` is "Remove Fields I Don't Own". */
export type RewriteKind = "preferred" | "unowned" | KeepLiveRewrite;

/** Asks to write live values into the files: the fields at `keepLivePaths`, or if it is empty, the manual edits. */
export interface KeepLiveRewrite {
  readonly keepLivePaths: readonly string[];
}

/**
 * What became of a live value. Only `kept` is written; a `mentioned` field is not known to be one that the user wants
 * kept.
 */
export interface KeepLiveOutcome {
  readonly state: "kept" | "refused" | "mentioned";
  /** The field and its object. */
  readonly subject: string;
  readonly detail: string;
  readonly warnings: readonly string[];
  /** The scalars of the old and the new value, which a diff may show. None is a Secret's. */
  readonly publicTexts: readonly string[];
}

/**
 * The proposed edits of one file. `text` is not redacted, since it is written back: print it only through
 * `printFileRewrite`.
 */
export interface FileRewrite {
  readonly file: string;
  readonly text: string;
  readonly edits: readonly TextEdit[];
  readonly fields: readonly LocatedUnownedField[];
  readonly resolved: readonly Finding[];
  /** For a `KeepLiveRewrite`. `matchedPaths` are those of its paths that name a field. */
  readonly keptLive?: { readonly outcomes: readonly KeepLiveOutcome[]; readonly matchedPaths: readonly string[] };
  /** For the removal of unowned fields. `file` is set for a plain manifest, whose verdict names no unit. */
  readonly unowned?: Required<Pick<UnitRemoval, "disputes" | "verdict">> & { readonly file: string | undefined };
}

/** Enables the optional parts of a plan, which cost time or memory and which only some callers need. */
export interface PlanOptions {
  /** False leaves the findings of objects out, except losses of data, for callers that only summarize the plan. */
  readonly objectFindings?: false;
  readonly states?: boolean;
  readonly snapshots?: boolean;
  readonly rewrite?: RewriteKind;
  /**
   * Relates the objects to each other. With `unaffected`, the change does not touch the unit, whatever its predicted
   * actions.
   */
  readonly links?: "affected" | "unaffected";
  readonly commit?: CommitView;
  /**
   * Compares the unit with the cluster whatever its deployer object says, because other units prove the cluster or the
   * user named it.
   */
  readonly runsHere?: boolean;
  /** Tries the resolutions of the findings about other managers' fields, and combines the chosen ones. */
  readonly resolutions?: ResolutionRequest;
  /** If given, states and snapshots are computed only for objects for which it returns true. */
  readonly detailsFor?: (object: PlannedObject) => boolean;
  /**
   * Finds the source line of every rendered field, for `BeforeAfterStates.locate`. By default that happens only if
   * there are findings.
   */
  readonly locations?: boolean;
  /** If given, a server-side dry run is sent for each object, and this callback is called before each request. */
  readonly onDryRun?: (request: PlannedDryRun) => void;
  /** Allows reading the Secrets in which Helm keeps its releases. `onRead` is called before each is read. */
  readonly readReleases?: {
    onRead(release: string, parts: "manifest" | "manifest and values"): void;
    onProblem(problem: string): void;
  };
  /** Reports how many units have been planned. `total` grows when a unit turns out to declare further units. */
  readonly onProgress?: (done: number, total: number) => void;
  readonly signal?: AbortSignal;
}

/** A file to check. */
export interface InputFileText {
  /** The name that messages use. */
  readonly name: string;
  /** Absolute; undefined for stdin. */
  readonly path: string | undefined;
  /** True if the user named this file explicitly, false if it was found in a folder. */
  readonly isNamed?: boolean;
  /** True if the file lies directly in a folder that the user named. */
  readonly isInNamedFolder?: boolean;
  readonly text: string;
}

/** The revision that a change starts from, with the same inputs as they were then. */
export interface BaseOfChange {
  readonly revision: Revision;
  readonly inputs: readonly InputFileText[];
  readonly only: ApplyUnit | undefined;
  /** Plans against what the base would deploy to an empty cluster, in place of a real one. */
  readonly isSimulated: boolean;
  /** Plans the units that the change does not affect too, to find the problems that they already had. */
  readonly keepsUnaffected: boolean;
}

export interface UnitFilter {
  /** The causes that are out of scope, besides those of `.field-ownership.yaml`. */
  readonly accepted?: readonly string[] | undefined;
  /** Keeps the units that differ from those of the base. */
  readonly base?: BaseOfChange | undefined;
  /** Selects one of `count` shards of the units. `index` counts from 1. */
  readonly shard?: { readonly index: number; readonly count: number } | undefined;
}

export interface FileAccountRequest {
  /** The plans of the change, with their scope applied. */
  readonly plans: readonly Plan[];
  /** Whether the run reports on this changed file even if none of its units reads it. */
  isInScope(file: string): boolean;
  /** The causes that are out of scope, besides those of `.field-ownership.yaml`. */
  readonly accepted?: readonly string[] | undefined;
  /** Set if other shards have some of the plans. */
  readonly isShard?: boolean;
}

export interface PredictionCache {
  /** `view` is the data that the prediction takes from the rest of the commit. */
  getOrPredict<Result extends { readonly plan: PredictedUnit }>(
    unitId: string,
    view: unknown,
    predict: () => Promise<Result>,
  ): Promise<Result>;
  /** Forgets the units that these files reach. Returns whether there are any. */
  invalidate(files: readonly string[]): boolean;
}

/** Plans whole units, whether their files are open or not. */
export interface OwnershipService {
  /**
   * Finds the distinct units that use these files, in file order. `only` assigns all files to the given unit. `whole`
   * plans all objects of a unit even if only one of its manifests is named.
   */
  findUnits(
    files: readonly InputFileText[],
    options?: UnitFilter & { readonly only?: ApplyUnit | undefined; readonly whole?: boolean },
  ): Promise<readonly ApplyUnit[]>;
  /**
   * Plans the units concurrently, and the units that they declare in turn. `cache` supplies and keeps their
   * predictions. With `onlyUnitId`, only that unit gets the options and is reported, and the others are predicted only
   * for their effect on it.
   */
  analyze(
    units: readonly ApplyUnit[],
    options?: PlanOptions,
    reuse?: { readonly cache?: PredictionCache; readonly onlyUnitId?: string },
  ): AsyncIterable<Plan>;
  /** Finds the cluster's only release of the unit's chart. Call it after `findUnits`. */
  findOnlyRelease(unit: ApplyUnit): Promise<HelmRelease | undefined>;
  /** Says what became of each changed file that is or could be deployment input. Empty without a base. */
  accountForFiles(request: FileAccountRequest): Promise<readonly ChangedFile[]>;
  /** Plans a unit as the base has it, against the same cluster. Undefined without a base, or if the unit is new. */
  planFormerUnit(unit: ApplyUnit): Promise<Plan | undefined>;
  /** Lists the ids of a unit's objects that differ from the base. Undefined if that is not known. */
  listEditedObjects(unit: ApplyUnit): Promise<ReadonlySet<string> | undefined>;
  /** Puts out of scope what `.field-ownership.yaml` accepts, and these further causes and kinds. */
  applyScope(plan: Plan, accepted?: readonly string[]): Plan;
  dispose(): void;
}

/**
 * A plan says what one apply will do to each object. Every report, diff and view reads it.
 * Invariants: every rendered object is listed, every finding has a location, and no value of a Secret is in it.
 */

import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import type { LineIndex, Position } from "../../shared/manifest/lineIndex.ts";
import type { Range, TextEdit } from "../../shared/manifest/model.ts";
import type { PlannedDryRun } from "../../shared/messages.ts";
import type { Finding } from "../../shared/ownership/finding.ts";
import type { Outcome } from "../../shared/ownership/outcome.ts";
import type { Applier, KindInfo, LiveAnswer, LiveSource, Names, Snapshot } from "../../shared/ownership/snapshot.ts";
import type { Verification } from "../../shared/ownership/verification.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import type { HelmRelease, ObjectKey } from "../cluster/ports.ts";
import type { ApplyUnit, NotChecked, SourceLocation } from "../deployers/applyUnit.ts";
import type { Changes } from "../files/gitChanges.ts";
import type { LocatedUnownedField } from "./unowned.ts";

export interface Plan {
  readonly unit: ApplyUnit;
  /** In apply order, deletions last. */
  readonly objects: readonly PlannedObject[];
  /** What the apply does beyond `objects` and was not looked at: the whole unit, a remote base, its deletions. */
  readonly gaps: readonly Gap[];
  /** Documents among the inputs that the apply does not send. `broken`: the text is invalid. */
  readonly leftOut: readonly (SourceLocation & { readonly reason: string; readonly broken: boolean })[];
  /** Settings and entries of `.field-ownership.yaml` that have no effect. */
  readonly warnings: readonly string[];
  /** Assumptions that the rendering rests on, such as the version that a range resolved to. */
  readonly notes?: readonly string[];
  readonly texts: SourceTexts;
  /** Empty unless `PlanOptions.rewrite` asks for them. */
  readonly rewrites?: readonly FileRewrite[];
  /** The plan has only those objects of the unit that one open file contributes to. */
  readonly isPartial?: boolean;
  /** The arguments that Helm rendered with. Present where `PlanOptions.snapshots` asks for it. */
  readonly release?: NonNullable<RenderedUnit["release"]>;
}

interface Gap extends NotChecked, SourceLocation {
  /** Only the plan of an open file has this gap: a workspace check closes it. */
  readonly isOutsideOpenFile?: true;
}

/** The texts that a plan's offsets refer to. */
export interface SourceTexts {
  /** All files that were read for the unit. */
  readonly files: readonly string[];
  positionAt(file: string, offset: number): Position;
  /** Whether the plan was made from this text, so that its edits apply to it. */
  isCurrent(file: string, text: string): boolean;
  /** The file as a code frame may show it: whatever may be secret is blanked, and offsets are unchanged. */
  redactedLines(file: string): LineIndex;
}

export type PlanAction = "create" | "update" | "replace" | "delete" | "unchanged" | "fail" | "notChecked";

/** What the apply does to an object that it sends, and what the prediction rests on. */
export interface ObjectOutcome {
  readonly action: PlanAction;
  /** The apply fails, but the user lowered or ignores the findings that say so, or they are uncertain. The exit code follows them. */
  readonly isFailureWaived?: true;
  /** Present exactly where the action is `notChecked`. */
  readonly notChecked?: NotChecked;
  readonly applier: Applier;
  readonly live: LiveStatus;
  readonly schemaSource: KindInfo["schemaSource"];
  /** Undefined where there is nothing to compare with. */
  readonly verdict: Outcome["verdict"] | undefined;
  /** The API server's refusal, byte for byte, where it can be predicted. */
  readonly serverMessage: string | undefined;
  /** All reasons why there is no verdict. */
  readonly notJudged: readonly string[];
  /** The Helm release whose last manifest decides what the apply removes. */
  readonly release?: DecidingRelease;
  readonly readableRelease?: ReadableRelease | undefined;
  /** For an object of a release, whether others wrote to it. `displaced`: Helm's last apply does not own a field that they own and it sends. */
  readonly otherWrites?: "elsewhere" | "displaced" | undefined;
  /** A key of this Secret that is not in the cluster, and without which its chart may refuse to upgrade. */
  readonly missingKey?: string;
  /** Why no live object was looked up: the name is generated or has a placeholder, or the object is a hook. */
  readonly unnamed?: string;
}

/** A `LiveAnswer` without the object. */
export type LiveStatus =
  | Exclude<LiveAnswer, { readonly live: unknown }>
  | { readonly state: "live" | "ownersUnknown"; readonly source: LiveSource };

export interface DecidingRelease extends HelmRelease {
  /** Whether its last manifest was read. */
  readonly isKnown: boolean;
  /** What the apply also does if that manifest set the replicas: "cut replicas from 5 to 1, the default". */
  readonly mayReset?: string;
}

/** A release whose Secret can be read. Flux keeps it in another namespace than the objects. */
export interface ReadableRelease extends DecidingRelease {
  readonly storageNamespace: string;
}

/** The result of a server-side dry run. */
export interface VerifyReport {
  /** `failed`: there was no answer to compare. */
  readonly outcome: Verification["outcome"] | "failed";
  /** Whether the server would accept the apply; undefined if no dry run was sent. */
  readonly accepted: boolean | undefined;
  /** It failed because the cluster did not answer, not because no dry run is possible or permitted. */
  readonly unreachable?: true;
  readonly summary: string;
  /** One sentence per difference from the prediction. */
  readonly details: readonly string[];
  /** The object that the server returned, with Secrets masked. Only the plans of open files have it. */
  readonly object?: Value;
}

/** For an object that the unit no longer sends, the outcome has only the action. */
export interface PlannedObject extends SourceLocation, Partial<ObjectOutcome> {
  readonly object: ObjectKey;
  readonly action: PlanAction;
  readonly verified?: VerifyReport;
  /** The input of further predictions, such as a migration's; never for output. Present where `PlanOptions.snapshots` asks for it. */
  readonly snapshot?: Snapshot;
  readonly findings: readonly PlannedFinding[];
  /** Present where `PlanOptions.states` asks for it. */
  readonly states?: ObjectStates;
}

/** An object before and after the apply. Secret values are tokens of `maskSecret`. */
export interface ObjectStates {
  /** Undefined where the object does not exist or was not read. */
  readonly before: ObjectState | undefined;
  /**
   * For a conflict, the result of a forced apply. Undefined where the object is deleted or the result is unknown.
   */
  readonly after: ObjectState | undefined;
  readonly type: SchemaType;
  readonly names: Names;
  /** Whether a field's value after the apply is only known at apply time. */
  isUnknown(path: FieldPath): boolean;
  /** Where a field is written; undefined where the unit does not send it. */
  locate(path: FieldPath): SourceLocation | undefined;
}

export interface ObjectState {
  readonly object: Value;
  readonly managedFields: readonly ManagedFieldsEntry[];
}

export interface PlannedFinding extends Finding, SourceLocation {
  readonly object: ObjectKey;
  readonly related: readonly { readonly message: string; readonly file: string; readonly range: Range }[];
  /** In menu order. Present where `PlanOptions.fixes` asks for them. */
  readonly fixes?: readonly PlannedFix[];
}

export interface PlannedFix {
  readonly id: string;
  readonly title: string;
  readonly preferred: boolean;
  /** The file that `edits` change. */
  readonly file: string;
  readonly edits: readonly TextEdit[];
  /** A command for the user's own terminal, instead of edits. */
  readonly copies?: string;
}

/** `preferred`: "Fix all". `unowned`: "Remove Fields I Don't Own". */
export type RewriteKind = "preferred" | "unowned";

/** The proposed edits of one file. `text` is not redacted, since it is written back: print it only through `printFileRewrite`. */
export interface FileRewrite {
  readonly file: string;
  readonly text: string;
  readonly edits: readonly TextEdit[];
  readonly fields: readonly LocatedUnownedField[];
  readonly resolved: readonly Finding[];
}

/** The parts of a plan that cost time or memory, which only some readers need. */
export interface PlanOptions {
  readonly states?: boolean;
  readonly fixes?: boolean;
  readonly snapshots?: boolean;
  readonly rewrite?: RewriteKind;
  /** Limits states, fixes and snapshots to some objects. */
  readonly detailsFor?: (object: PlannedObject) => boolean;
  /** Finds the source line of every rendered field, for `ObjectStates.locate`. By default that happens only if there are findings. */
  readonly locations?: boolean;
  /** Asks for a server-side dry run of each object, and is called before each is sent. */
  readonly onDryRun?: (request: PlannedDryRun) => void;
  /** Allows reading the Secrets in which Helm keeps its releases. `onRead` is called before each is read. */
  readonly readReleases?: { onRead(release: string, parts: "manifest" | "manifest and values"): void; onProblem(problem: string): void };
  /** `total` grows as units turn out to declare others. */
  readonly onProgress?: (done: number, total: number) => void;
  readonly signal?: AbortSignal;
}

/** A file to check. */
export interface NamedText {
  /** The name that messages use. */
  readonly name: string;
  /** Absolute; undefined for stdin. */
  readonly path: string | undefined;
  /** Named by itself, as opposed to found in a folder. */
  readonly isNamed?: boolean;
  readonly text: string;
}

export interface UnitFilter {
  /** Keeps the units that these files affect; deleted files count too. */
  readonly changed?: Changes | undefined;
  /** Keeps one share of the units. `index` counts from 1. */
  readonly shard?: { readonly index: number; readonly count: number } | undefined;
}

/** Plans whole units, whether their files are open or not. */
export interface OwnershipService {
  /**
   * The units that these files are a part of, each once, in the order of the files. `only`: the unit that they all belong to.
   * `whole`: plan all objects of a unit even where only one of its manifests is named.
   */
  findUnits(
    files: readonly NamedText[],
    options?: UnitFilter & { readonly only?: ApplyUnit | undefined; readonly whole?: boolean },
  ): Promise<readonly ApplyUnit[]>;
  /** Plans the units on all cores, and the units that they declare in turn. */
  analyze(units: readonly ApplyUnit[], options?: PlanOptions): AsyncIterable<Plan>;
  dispose(): void;
}

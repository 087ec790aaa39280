/**
 * A plan says what one apply will do to each object. Every report, diff and view reads it.
 * Invariants: every rendered object is listed, every finding has a location, and no value of a Secret is in it.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import type { LineIndex, Position } from "../../../shared/manifest/lineIndex.ts";
import type { DataKindSettings } from "../../../shared/manifest/pathRules.ts";
import type { SettingTexts } from "../../../shared/masking/chartValues.ts";
import type { Masking } from "../../../shared/masking/hiddenValues.ts";
import type { SourceRedactor } from "../../../shared/masking/sourceValues.ts";
import type { DeletionDoubt } from "../../../shared/ownership/model/deletion.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type {
  ApplyUnit,
  NotCheckedReason,
  Placement,
  SourceLocation,
  UnitDecision,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { UnitFinding } from "./findings.ts";
import type { UnitLinks } from "./links.ts";
import type { PlannedObject } from "./plannedObject.ts";
import type { Recipe } from "./resolutions.ts";
import type { Rewrite } from "./rewrites.ts";

export interface Plan {
  readonly unit: ApplyUnit;
  /** The cluster that the unit deploys to, such as "clusters/prod", if the repository has several. */
  readonly environment?: string;
  /**
   * Whether the unit runs in the compared cluster, if anything shows that. If it does not, none of its objects is
   * compared.
   */
  readonly placement?: Placement;
  /**
   * What the deployer decides to do, such as upgrade, sync or nothing. Absent if the deployer always applies, or if its
   * decision cannot be known.
   */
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
    readonly isObject?: boolean;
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
  /** Lists what the rendering has outside its Secrets, for the lines of a file that are printed. Not for output. */
  readonly listRenderedSettings?: () => SettingTexts;
  /**
   * The changed inputs of whatever was not rendered, such as a chart that was not fetched. Also the changed SOPS files.
   */
  readonly inputChanges?: readonly InputChange[];
  /** The objects that the change edits or removes in the files, but that the apply leaves unchanged in the cluster. */
  readonly unapplied?: readonly UnappliedChange[];
  /** Proposed edits to the source files. Empty unless `PlanOptions.rewrite` is set. */
  readonly rewrites?: readonly Rewrite[];
  /**
   * The combined steps of the chosen resolutions. Present if `PlanOptions.resolutions` is set and the resolutions of at
   * least one dispute were simulated.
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
  /** Set by `hidePlan`: its decision, for what a command predicts from the plan's snapshots. */
  readonly masking?: Masking;
  /** What the deployer leaves in the cluster after the predicted failure of an object, as a sentence. */
  readonly afterFailure?: string | undefined;
  /** What else the apply needs to succeed, and is not predicted. Each is a clause that follows "if". */
  readonly successConditions?: readonly string[] | undefined;
  /** Set if the unit is a Helm release. */
  readonly chart?: PlannedChart | undefined;
  /** The arguments that Helm rendered with. Present where `PlanOptions.snapshots` asks for it. */
  readonly release?: NonNullable<RenderedUnit["release"]>;
}

/** The entry of an object with data whose outcome is unknown, should the plan report it. */
export interface UnknownDeletion extends Pick<DeletionDoubt, "isSignOfChange"> {
  readonly planned: PlannedObject;
}

interface PlannedChart {
  readonly release: string;
  readonly name: string;
  readonly version: string;
  /** The version in the last release, if that was read. */
  readonly lastVersion: string | undefined;
  /** Whether the user's values are known to be those of the last release. */
  readonly hasSameValues: boolean;
  readonly helmMajor: number | undefined;
}

/**
 * A unit's plan before `toPlan` has reworded its findings. The findings are still as predicted, whether or not the
 * deployer goes on to apply their objects. Running the unit, alone or as part of a commit, records in each object's
 * `timing` whether and when its action is taken.
 */
export interface PredictedUnit extends Plan {
  /** What forcing the unit's apply would destroy, even if the finding about that is ignored later. */
  readonly forceDamage?: string | undefined;
  /**
   * Set if the unit is for another cluster, and only the failures of its build are kept. They do not fail this
   * cluster's apply.
   */
  readonly isSetAside?: true;
  /** The objects with data that may be deleted. `toPlan` adds them to `objects` if the apply changes something. */
  readonly unknownDeletions?: readonly UnknownDeletion[];
  /** Why deletions are not known. The plan leaves out their gaps if it already says that no object was checked. */
  readonly deletionGapCauses?: readonly GapCause[];
  /** Whether the base revision was rendered in full, and has no object that the unit now lacks. */
  readonly hasAllObjectsOfBase?: boolean;
  /** Set if the unit could not be rendered at all: the unit, with its deployer object as its parent builds it. */
  readonly unrenderedUnit?: ApplyUnit;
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
  /** The plan's note that reports this unapplied change. Absent if a finding or the object's applier explains it. */
  readonly note?: string;
}

/** A file in base and head, as lines in which whatever may be secret is hidden. */
export type InputChange = Readonly<Record<"name" | "before" | "after", string>>;

export type RuleSettings = Pick<Snapshot, "levels" | "ignores">;

/** Something that cannot be known about an apply. A failure that is certain is a finding instead. */
export interface Gap extends NotCheckedReason, SourceLocation {
  /** Replaces `reason` in the summary line and the status bar, if it has a tool's error or advice. For example, "helm fails". */
  readonly shortReason?: string;
  /**
   * Set if the gap exists only because the plan is limited to one open file. Check Workspace covers the rest of the
   * unit.
   */
  readonly isOutsideOpenFile?: true;
  /** The file that the read policy refuses, if that is the cause. */
  readonly refusedFile?: string;
  /** Set if only the objects that the apply deletes are unknown, and not those that it sends. */
  readonly isAboutDeletions?: true;
  /** Set if PVCs are among the kinds that could not be searched for deleted objects. */
  readonly hidesClaims?: true;
  /** Set if the base revision has this gap too, and the change does not affect it. It still counts as a gap. */
  readonly isPreexisting?: true;
}

/** The texts that a plan's offsets refer to. */
export interface SourceTexts {
  /** All files that were read for the unit. */
  readonly files: readonly string[];
  positionAt(file: string, offset: number): Position;
  /** Whether `text` is the content that the file had when it was planned, so that the plan's edits are still valid. */
  isCurrent(file: string, text: string): boolean;
  /** The file as a code frame may show it. `hidePlan` supplies `redact`, and without one every line is blank. */
  redactedLines(file: string, redact?: SourceRedactor): LineIndex;
}

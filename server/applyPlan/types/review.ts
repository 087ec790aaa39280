import type { ManagerIdentity } from "../../../shared/apply/model.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Reversion } from "../../../shared/intents.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { UnitSecrets } from "../../../shared/masking/hiddenValues.ts";
import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { ReviewFocus, UnitChoice, VerdictAfterEdits } from "../../../shared/protocol/review.ts";
import type { UnownedField } from "../../checks/fixes/public.ts";
import type { RemovalCost } from "../../checks/resolutions/public.ts";
import type { Approved } from "./change.ts";
import type { ObjectFinding, PlanFinding } from "./findings.ts";
import type { DisputeReport, Preview } from "./resolutions.ts";

export interface RemoveUnownedFieldsOptions {
  /** An offset in the object to clean up. Absent: all objects of the file, or of its overlay or release. */
  readonly offset?: number | undefined;
  /** The ID of the unit to fix, if the file belongs to several. */
  readonly unit?: string | undefined;
  /** Set if the user reviews the result. Without it, the safe removals and additions are made, and nothing is asked. */
  readonly review?: ReviewRequest | undefined;
  /** Plans only what deleting lines of this file achieves. For requests that editors send as the cursor moves. */
  readonly skipsRendering?: boolean;
  /** Leaves a field unticked if removing it requires running a command. For editors that cannot copy a command. */
  readonly skipsCommands?: boolean;
}

export interface ReviewRequest {
  /**
   * The user's choice for each row of the review, keyed by row ID. A value is an intent or `removeChoice`, and any
   * other value means "do nothing". Rows without an entry get the recommended choice.
   */
  readonly choices: ReadonlyMap<string, string>;
  /** The field from which the review was opened. Fields that nobody contests are then left alone. */
  readonly focus?: ReviewFocus | undefined;
  /** Set if removals start chosen, and no other resolution. */
  readonly onlyRemoves?: boolean | undefined;
  /** Adds the files of a plain manifest's folder whose apply fails. */
  readonly includesSiblings?: boolean | undefined;
  /** The folder in which the user runs the review's commands. Without it, their paths are absolute. */
  readonly commandFolder?: string | undefined;
}

/** What a review was computed from. It is not for output. */
interface ReviewBasis {
  readonly files: readonly string[];
  readonly snapshotsById: ReadonlyMap<string, Snapshot>;
}

/** What "Remove Fields I Don't Own" does to a plain file, an overlay or a release. */
export interface UnitRemoval {
  readonly isExportedLiveObject: boolean;
  /** Why the owners of some objects are not known, one sentence each. */
  readonly problems: readonly string[];
  readonly unknownAppliers: readonly UnknownApplier[];
  /** The values of an export that stay because its owners are not known, although the server may have assigned them. */
  readonly keptAssignments?: readonly { readonly object: string; readonly names: readonly string[] }[] | undefined;
  readonly fields: readonly LocatedUnownedField[];
  readonly disputes: readonly ReviewedDispute[];
  /** Only a review has them. */
  readonly notices?: readonly ReviewNotice[];
  /** Only a review has it. */
  readonly basis?: ReviewBasis;
  readonly files: Approved;
  /** All steps and what they change. Absent if they were not simulated together, or do not work together. */
  readonly preview?: Preview | undefined;
  /** The whole command of the apply, if it needs an option and is known. */
  readonly applyLine?: string | undefined;
  /** The kubeconfig context of the live objects. Absent if they are saved ones. */
  readonly clusterName?: string | undefined;
  /** Absent if the edits were not simulated. */
  readonly verdict?: VerdictAfterEdits;
}

/** An object that keeps the fields of all its managers, because it is not known which of them is the user's. */
export interface UnknownApplier {
  readonly objectId: string;
  /** The object's display name, such as "Deployment shop/web". */
  readonly object: string;
  readonly managers: readonly ManagerIdentity[];
}

export interface ReviewedDispute {
  /** The ID of the `ContestedField`. */
  readonly id: string;
  /** The field's ID in the list of unowned fields, in case it is listed there too. */
  readonly fieldId: string;
  readonly objectId: string;
  /** The ID of the field whose choice decides this one too, since their values are valid only together. */
  readonly leadId: string | undefined;
  /** The other managers' names, and the time of their last write. */
  readonly writer: string;
  readonly writtenAt: string | undefined;
  /** Names the items or keys that only the live value has: "/webhooks", or "3 rules". */
  readonly theirItems: string | undefined;
  /** The live value, if it is a short one that may be shown. */
  readonly theirValue: string | undefined;
  readonly hasAllTheirChanges: boolean;
  /** Undefined unless the chosen resolution edits files. */
  readonly edit: ReviewedEdit | undefined;
  readonly finding: ObjectFinding<PlanFinding> & { readonly dispute: DisputeReport };
}

/** A change that the apply undoes, or an edit that does not arrive, for which the review has no choice. */
export interface ReviewNotice {
  readonly id: string;
  readonly finding: ObjectFinding<PlanFinding>;
  readonly reversion: Reversion | undefined;
  /** Set for a note about another manager's field that the apply leaves alone. Its quick fixes have the choices. */
  readonly isHarmless: boolean;
}

export interface ReviewedEdit {
  readonly paths: readonly string[];
  /** Whether it edits only the plain manifest that is reviewed. */
  readonly isInOpenFile: boolean;
  /** Whether it does no more than write the field's value, or delete the field from a plain manifest. */
  readonly isPlain: boolean;
  /** How the field is left, if that edit was found by rendering: "add the switch omitReplicas to the template". */
  readonly instruction: string | undefined;
}

/** The removal as seen from an open file. */
export interface UnownedFieldRemoval extends UnitRemoval {
  /** The ID of the unit that is fixed. */
  readonly unit: string;
  /** The name of that unit; undefined for a plain manifest. */
  readonly unitName: string | undefined;
  readonly isHelmRelease: boolean;
  /** Set if nothing is planned, because the user must first choose among these units. */
  readonly choices?: readonly UnitChoice[];
  /**
   * The command to run before the next apply, if a ticked field needs one. It includes the commands that earlier edits
   * still need.
   */
  readonly copies?: string;
  /** The open files that the unit is made from. */
  readonly sourceUris: readonly string[];
  /** The names of the other files in a plain manifest's folder whose apply fails. Only a review looks for them. */
  readonly siblings?: { readonly names: readonly string[]; readonly areIncluded: boolean };
  readonly version: number;
  readonly secrets: UnitSecrets;
}

export interface OtherManagers {
  /** Their names, if they keep writing the field. */
  readonly keeper: string | undefined;
  readonly cost: RemovalCost;
  /** Whether "Remove all" starts with the field ticked, even if no command removes it unasked. */
  readonly isPlainlyRemovable: boolean;
  /** Whether the light bulb must show more than a title before it removes the field. */
  readonly needsReview: boolean;
}

export interface LocatedUnownedField
  extends Pick<UnownedField, "cause" | "state" | "reason" | "isUsersContent" | "changesLiveValue"> {
  readonly id: string;
  readonly objectId: string;
  /** The object's display name, such as "Deployment shop/web". */
  readonly object: string;
  readonly name: string;
  /** Set if other managers own the field. */
  readonly otherManagers?: OtherManagers | undefined;
  /** Whether it is removed unless the user chooses otherwise. */
  readonly isSafeToRemove: boolean;
  readonly path: FieldPath;
  /** The file that sets the field, and the field's range in it. */
  readonly file: string;
  readonly range: Range;
  /** What the object would lack if it were created on a new cluster without this field. */
  readonly lack: string | undefined;
  /** Whether a simulated creation without the object's ticked fields showed that the removal makes no difference. */
  readonly isRecreated: boolean;
  /** The edit that removes the field, as an instruction, if it is more than deleting the line. */
  readonly instruction?: string;
  /** The command to run before the first apply without this field. */
  readonly command?: AdvisedCommand | undefined;
}

/**
 * The resolutions of a plan's findings, and the recipe that combines the chosen ones. All of them have passed their
 * simulation.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Hunk } from "../../../shared/hunks/hunks.ts";
import type { Intent } from "../../../shared/intents.ts";
import type { ObjectKey } from "../../../shared/manifest/model.ts";
import type { AdvisedCommand, Finding } from "../../../shared/ownership/model/finding.ts";
import type { ChangedBy } from "../../../shared/ownership/prediction/history/authorship.ts";
import type {
  Adoption,
  Dispute,
  LaterEdit,
  LiveOutcome,
  NextApply,
  OptionText,
  PlannedCommand,
  RemovalCost,
} from "../../checks/resolutions/public.ts";
import type { Consequence } from "../../checks/rules/public.ts";
import type { Approved, EditPolicy } from "./change.ts";

/** Asks a plan for resolutions. Trying one may render the unit several times. */
export interface ResolutionRequest {
  /** If dry runs are sent at all, each object reports that of its resolved version. */
  readonly verifiesResult?: true;
  /**
   * Whether the recipe also has the steps that no choice asks for: the commands that are left, and the merge of a change
   * of the chart or the values into a patch that pins a whole text.
   */
  readonly listsAllSteps?: true;
  /**
   * Which resolutions to simulate. `all` means every resolution of each field. `needed` means only the resolutions that
   * the advice mentions or that are chosen.
   */
  readonly tries: "all" | "needed";
  /** The intent to put into the recipe. With `recommended`, the field stays open if no resolution is recommended. */
  choose(finding: Finding & { readonly object: ObjectKey }): Intent | "recommended" | undefined;
  /** Whether the user chose for this very field, as a choice needs that writes a hidden value. By default they did. */
  readonly isNamed?: (finding: Finding & { readonly object: ObjectKey }) => boolean;
  /** What the edits may do. By default, all that a user may choose. */
  readonly policy?: EditPolicy;
  /**
   * Lets the resolutions of an object's many fields share the `files` and the optional commands of their joint trial,
   * which cover all these fields. This is only for a caller that does not show them.
   */
  readonly sharesEdits?: boolean;
  /** The folder in which the commands are run. Without it, they name files by their absolute paths. */
  readonly commandFolder?: string | undefined;
  /** Is called before each search of a chart, which may take seconds. `position` starts at 1. */
  readonly onChartSearch?: (position: number, fieldCount: number) => void;
  /** Whether a unit with this many disputed fields is tried. By default each is. */
  readonly admits?: (unitId: string, disputeCount: number) => boolean;
}

/** What a plan knows of a finding about another manager's field. */
export interface DisputeReport {
  readonly kind: Dispute["kind"];
  readonly changedBy: ChangedBy;
  /** What shows who changed it, such as "Helm's release". */
  readonly evidence: string | undefined;
  /** Set if the other manager may have adopted the Helm release. Its advice comes before any choice. */
  readonly adoption: Adoption | undefined;
  /** The short name of the field, or of all its fields. */
  readonly subject: string;
  /** Differs between two plans if the field has changed in a way that bears on the choice. It is not for output. */
  readonly fingerprint: string;
  /** The places in which the two values differ, with paths that start at the object. Secret values are tokens. */
  readonly hunks: readonly Hunk[];
  /** The resolutions that passed their simulation, in the order of `orderIntents`. */
  readonly resolutions: readonly Resolution[];
  /** The reason why an intent is missing from `resolutions`, for an intent that failed or a withheld merge. */
  readonly failures: ReadonlyMap<Intent, string>;
  /** Whether only a harmless force is left to do. It is chosen unasked, once the apply's other conflicts are decided. */
  readonly needsNoQuestion: boolean;
  /** Whether there is a recommendation that `--yes` takes. */
  readonly isRecommendationUnasked: boolean;
  /** Set if the only choice undoes a writer that will come back. It is shown in place of a question. */
  readonly fight?: string | undefined;
  /** Set if no choice keeps their change, and an edit by hand can. */
  readonly handEdit?: EditPlace | undefined;
  /** Set if neither can: what then follows from the `restoration`, as a sentence. */
  readonly deadEnd?: string | undefined;
  /** Set if no choice keeps their change: the command that puts it back after the apply. */
  readonly restoration?: AdvisedCommand | undefined;
  readonly chosen: Intent | undefined;
  /** Set if a choice was made, but does not hold in the whole result, so that the field is open again. A sentence. */
  readonly refusal?: string;
}

export interface EditPlace {
  readonly file: string;
  /** Starts at 1. */
  readonly line: number;
  /** The chart value from which a text is built, if that is the place. */
  readonly valueName?: string | undefined;
}

export interface Resolution extends Preview {
  readonly intent: Intent;
  /** Both are set if it takes the field out of the files. */
  readonly isRemoval?: true;
  readonly removalCost?: RemovalCost;
  readonly liveOutcome: LiveOutcome;
  readonly isRecommended: boolean;
  /** Whether the files or the cluster may then allow more than they do now. */
  readonly mayWidenAccess: boolean;
  /** Whether an answer for all fields of a manager leaves this one out. */
  readonly needsOwnQuestion: boolean;
  /** Whether it discards an edit that the user made to the field. */
  readonly dropsEdit: boolean;
  /** Whether it would discard such an edit, which cannot be ruled out without the last applied value. */
  readonly mayDropEdit: boolean;
  /** False if the file only differs from the live value, and no version shows that the user has edited the field. */
  readonly isEditKnown: boolean;
  /** Whether a patch overrides the chart's value from then on. */
  readonly pinsValue: boolean;
  /** Says that the field stops following the chart, if it does. */
  readonly chartCaveat?: string | undefined;
  /** Says which later edits of the base an overlay's patch hides or fails on, if any. */
  readonly baseCaveat?: string | undefined;
  /** Names the other units that use an edited file, if there are any. */
  readonly sharedFileCaveat?: string | undefined;
  /** The object's other contested fields that it decides too, since their values are valid only together. */
  readonly coupledPaths: readonly FieldPath[];
  /** The paths of the object's other findings whose fields its take-over deletes, so that they need no question. */
  readonly deletedPaths: readonly FieldPath[];
  readonly nextApply: NextApply;
  /** Set if nothing suggests that the other manager writes again, so that `nextApply` needs no remark. */
  readonly isAgainstSingleWrite: boolean;
  readonly laterEdit: LaterEdit;
  /** The apply's other conflicts, which the steps either leave open or force too. */
  readonly otherConflicts: number;
}

/** The steps of a resolution, in order, and all the changes that the steps and the following apply make. */
export interface Preview {
  readonly files: Approved;
  /** What the edits do, such as "remove replicas". */
  readonly editTexts: readonly string[];
  /** The files in which the edits add a `lookup`, so that a template reads a value from the cluster. */
  readonly lookupFiles: readonly string[];
  /** Set if an edit has a value that reports hide. `hidePlan` also finds one that a patch only repeats. */
  readonly writesHiddenValue?: boolean;
  readonly commands: readonly PlannedCommand[];
  readonly options: readonly OptionText[];
  readonly effects: readonly ObjectEffects[];
}

export interface ObjectEffects {
  readonly object: ObjectKey;
  readonly consequences: readonly Consequence[];
  /** For a single resolution: the `consequences` that the apply has anyway, or that a conflict's choice decides. */
  readonly incidental?: ReadonlySet<Consequence>;
}

/** The chosen resolutions of one apply, simulated together. */
export interface Recipe extends Preview {
  /** Whether the server is known to accept every object that the steps bear on, and no error remains in them. */
  readonly isAccepted: boolean;
  /** Whether a conflict is left, which may be one that only the edits cause. */
  readonly hasOpenConflict: boolean;
  /** Set if the edits merge a change into a pinned text, which no field's choice asks for. */
  readonly mergesPatch?: true;
  /** The other units that the edits change, or may. Listed only if the request verifies its result. */
  readonly reachedUnitIds: readonly string[];
}

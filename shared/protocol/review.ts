/**
 * Messages for resolving a contested field, which is a field that another manager also sets, and for the review of the
 * proposed edits. "Remove Fields I Don't Own", Preview Apply and taking over a field all use the same review.
 */

import type { FieldDiff } from "../fieldDiff.ts";
import type { Intent } from "../intents.ts";
import type { ApplierChoice, RequestType, TextPosition, TextRange } from "../messages.ts";

/** The command that opens the review. Its optional argument is a `ReviewScope`; the default is the active file. */
export const reviewCommand = "fieldOwnership.removeUnownedFields";

export interface ReviewScope {
  readonly uri: string;
  /**
   * A position in the object to fix; absent for all objects of the file, or of the overlay or release that it belongs
   * to.
   */
  readonly position?: TextPosition;
  /** The id of the unit to fix, if the file belongs to several. */
  readonly unit?: string;
  readonly focus?: ReviewFocus;
  /** Set if the review lists only what can be removed. The rows of `clickedIds` come first. */
  readonly removal?: { readonly clickedIds: readonly string[] } | undefined;
  /** For a plain manifest: whether the review also covers the other files in its folder whose apply fails. */
  readonly includesSiblings?: boolean;
  /** What the user has chosen, by the id of a row. The other rows start with their recommendation. */
  readonly choices?: Readonly<Record<string, string>>;
}

/** A contested field, as a finding names it. */
export interface ReviewFocus {
  readonly unitName?: string | undefined;
  /** The id of the `ContestedField`, which is also that of its row. */
  readonly field: string;
}

/** Focuses a review on no field, so that it removes nothing and lists only what is left to do. */
export const stepsFocus: ReviewFocus = { field: "" };

/** The choices for an uncontested field. A contested field's choices are `Intent` values. */
export const removeChoice = "remove";
export const keepChoice = "keep";
/** Clears the choice of a review row. */
export const noChoice = "none";

export const reviewRequest: RequestType<ReviewScope, Review | ReviewProblem> = "fieldOwnership/review";

/**
 * The reason why no review could be built. If `choices` is set, the user must pick one, and the client sends the
 * request again with the chosen `unit`.
 */
export interface ReviewProblem {
  readonly problem: string;
  readonly choices?: readonly UnitChoice[];
  readonly applierQuestion?: ApplierQuestion | undefined;
}

/** Asks whose fields to keep, where the applier is unknown. The answer is saved like the status menu's "Applied by". */
export interface ApplierQuestion {
  /** A sentence without a final period. */
  readonly text: string;
  readonly choices: readonly ApplierChoice[];
}

/** One of several units of a file that have something to fix. */
export interface UnitChoice {
  readonly unit: string;
  readonly name: string;
  /** Such as "replicas and tolerations". */
  readonly description: string;
}

export interface Review {
  readonly title: string;
  /** How much is left to decide: "1 of 5 conflicts is open". */
  readonly heading: string;
  /** What is reviewed, and against which cluster: "orders.yaml · prod-eu". */
  readonly subject: string;
  /** The id of the unit, to be sent with further requests. */
  readonly unit: string;
  readonly unitName?: string | undefined;
  readonly verdict: VerdictAfterEdits;
  /**
   * Set if the apply succeeds, but undoes a change or leaves out an edit for which nothing is chosen. A sentence that
   * names those rows. The verdict then has no tick.
   */
  readonly caution?: string | undefined;
  /** Set if an apply of the whole folder fails on files that the review leaves out. A sentence that names them. */
  readonly folderWarning?: string | undefined;
  /** Set if an export keeps values that the server may have assigned. Sentences that name them. */
  readonly keptValuesWarning?: string | undefined;
  readonly applierQuestion?: ApplierQuestion | undefined;
  readonly rows: readonly ReviewRow[];
  /** Set if the rows are only removals. */
  readonly removal?: RemovalSummary;
  /** What the apply will change in the cluster once the user has carried out `steps`, most serious first. */
  readonly consequences: readonly ConsequenceGroup[];
  /** The same in one line: "1 traffic change · pods restart · 2 other changes". Empty if there is nothing to say. */
  readonly consequenceSummary: string;
  readonly files: readonly EditedFile[];
  /**
   * The URIs of the open files that the verdict depends on. They must be saved, because an apply reads them from disk.
   */
  readonly sourceUris: readonly string[];
  /** What is left to the user once the files are saved. */
  readonly steps: readonly ReviewStep[];
  /** The name of the workspace folder, if the paths of the steps start there. */
  readonly commandFolder?: string | undefined;
  /** Differs between two answers if the files or the live objects have changed in a way that bears on the review. */
  readonly fingerprint: string;
}

export interface RemovalSummary {
  readonly tickedCount: number;
  /** A sentence about the contested fields that are left out, and the text of the link to their choices. */
  readonly rest: { readonly text: string; readonly linkText: string } | undefined;
}

export interface ConsequenceGroup {
  /** The objects that the lines are about. Absent if they are about the review's only object, or about no object. */
  readonly objects?: string | undefined;
  readonly lines: readonly string[];
}

/** What the next apply does once the steps are carried out. */
export interface VerdictAfterEdits {
  readonly outcome: "succeeds" | "losesData" | "fails" | "notChecked";
  /** Set if an apply that succeeds undoes a change, overwrites a value or leaves out an edit. */
  readonly isHarmful?: true;
  /** A sentence without a final period. */
  readonly text: string;
}

/** One question: a field, or the contested fields whose values are valid only together. */
export interface ReviewRow {
  readonly id: string;
  /** The ids of the row's other fields. They follow the choice for `id`, unless they have one of their own. */
  readonly coupledIds: readonly string[];
  readonly name: string;
  /** Set if the heading counts the row more than once: "2 conflicts". */
  readonly count?: string | undefined;
  /** The object's display name, such as "Deployment shop/web". */
  readonly object: string;
  /** Who else wrote a contested field, such as "kubectl edit", and that manager's last write in RFC 3339. */
  readonly writer?: string | undefined;
  readonly writtenAt?: string | undefined;
  readonly diff: FieldDiff;
  /** Whether Compare shows more than `diff`, as for a text or a list. */
  readonly isComparable: boolean;
  /** Set if Compare shows a value that `diff` hides. */
  readonly hasHiddenValue?: boolean;
  readonly choices: readonly ReviewChoice[];
  readonly chosen?: string | undefined;
  /** Set if the row is a checkbox: the choice that ticks it. */
  readonly tickChoice?: string;
  /** The harm that the chosen resolution does. */
  readonly warnings: readonly string[];
  /** What else the lines do not show, such as an edit of another file. */
  readonly remarks: readonly string[];
  /** Why a resolution is not among the choices, one sentence each. */
  readonly obstacles: readonly string[];
  /** For each change that no choice keeps, the command that restores it after the apply. It is no step of a choice. */
  readonly restorations?: readonly Restoration[];
  readonly isContested: boolean;
  /** Whether the apply fails until the field has a choice. */
  readonly needsChoice: boolean;
  /** The page of the manual that the remarks point to: its path below docs/, without the extension. */
  readonly guide?: string | undefined;
  /** Set if the row only reports what the apply does, and so has no choices. */
  readonly isNotice?: true;
  /** Set if force takes nothing from anybody. This sentence then stands in place of the lines and choices. */
  readonly settlement?: string | undefined;
  /** The heading under which rows that need no attention are folded. */
  readonly group?: string | undefined;
}

export interface Restoration {
  /** Says when to run `line`. A sentence without a final period. */
  readonly text: string;
  readonly line: string;
}

export interface ReviewChoice {
  readonly id: string;
  readonly label: string;
  /** What the choice does, for its tooltip and for a screen reader: "Copies the live 5 into your files". */
  readonly effect: string;
  readonly isRecommended: boolean;
}

export interface EditedFile {
  readonly uri: string;
  /** The text that the edits apply to. */
  readonly text: string;
  readonly edits: readonly { readonly range: TextRange; readonly newText: string }[];
}

export interface ReviewStep {
  /**
   * The type of step. `command`: a complete command line to run in a terminal. `option`: an option to add to the user's
   * own apply command. `undo`: a command line that reverts an earlier step, in case the user changes their mind.
   */
  readonly kind: "command" | "option" | "undo" | "instruction";
  readonly text: string;
  /**
   * The text for the user to copy. A command with a patch gets it only once the review is accepted, because the patch
   * file is not written until then.
   */
  readonly line?: string | undefined;
  /** What the user must read before running `line`. */
  readonly note?: string | undefined;
}

/**
 * Accepts a review: writes the patch files of its commands, and answers with their lines. The client makes the edits.
 */
export const acceptReviewRequest: RequestType<AcceptReviewParams, Review | ReviewProblem> =
  "fieldOwnership/acceptReview";

export interface AcceptReviewParams extends ReviewScope {
  /** The fingerprint of the review that the user has seen. If the response has another one, nothing was written. */
  readonly fingerprint: string;
}

/** Asks what has become of the review that was accepted last. The client sends it first when it has saved the edits. */
export const reviewProgressRequest: RequestType<
  Pick<Review, "fingerprint">,
  ReviewStatus
> = "fieldOwnership/reviewProgress";

export interface ReviewStatus {
  readonly progress: ReviewProgress;
  /** For `differs`, what is not as chosen. For `applied`, the values that their other manager has changed since. */
  readonly differences?: readonly ReviewDifference[];
  /** For `pending`, the steps that are still left. */
  readonly steps?: readonly ReviewStep[];
}

/** A live value that is not the chosen one. */
export interface ReviewDifference {
  /** Such as "replicas is 1, and you chose to keep 6". */
  readonly text: string;
  /** The command that restores the chosen value. */
  readonly line?: string;
  /** Shown instead of a command. */
  readonly note?: string;
}

/**
 * The verdict and the commands of an accepted review hold only while it is `pending`. `filesChanged` includes a change
 * of who applies the files, and where. `unknown`: the file is closed, or the cluster does not answer. `differs`:
 * a live value is not the chosen one, as after an apply without the step before it. `editedAfterApply`: the review
 * was `applied` when the user went on editing.
 */
export type ReviewProgress =
  "pending" | "applied" | "editedAfterApply" | "differs" | "filesChanged" | "clusterChanged" | "unknown";

export interface FieldParams extends ReviewFocus {
  readonly uri: string;
}

/** The command that a code lens or a hover runs to resolve a contested field. Takes `ResolveFieldParams`. */
export const resolveFieldCommand = "fieldOwnership.resolveField";

export interface ResolveFieldParams extends FieldParams {
  readonly intent: Intent;
}

/**
 * Simulates a resolution of a contested field, and returns its edits. Returns null if the user must go through the
 * review instead. If the resolution is not possible, the review explains why.
 */
export const resolveFieldRequest: RequestType<ResolveFieldParams, ResolvedField | null> = "fieldOwnership/resolveField";

export interface ResolvedField {
  readonly files: readonly EditedFile[];
  /** What the user must know for later applies. */
  readonly message?: string | undefined;
}

/** The `data` of a quick fix, which says what it does whatever its title is. */
export interface QuickFixData {
  /** Set for a choice in a contested field, also for one that is refused. */
  readonly intent?: Intent | undefined;
  /** Set for a choice that discards the user's edit of the field. */
  readonly dropsEdit?: true | undefined;
  /** The kind of any other fix, such as "remove-unowned". */
  readonly fix?: string;
}

/** The `data` of a disabled quick fix that the extension shows all the same. */
export interface RefusedFixData extends QuickFixData {
  /** A title that does not read like an offer: "Can't remove image: a container needs one". */
  readonly refusal: string;
}

/** The command that shows the file's value of a field beside the other manager's value. Takes `FieldParams`. */
export const compareFieldCommand = "fieldOwnership.compareField";

export const compareFieldRequest: RequestType<FieldParams, FieldComparison | null> = "fieldOwnership/compareField";

/** The two sides of one diff. Secret values are masked in both. */
export interface FieldComparison {
  readonly title: string;
  readonly theirs: string;
  readonly mine: string;
  /** What an apply would do now, such as "Apply will fail: conflict with kubectl edit". */
  readonly outcome?: string;
  /** The commands of the field's choices. Empty if the field is in another file. */
  readonly choices: readonly {
    readonly title: string;
    readonly tooltip?: string;
    readonly command: string;
    readonly arguments?: readonly unknown[];
  }[];
}

/**
 * The command of a decided conflict's lens. It takes a `ReviewScope`, and copies the forced apply if nothing else is left
 * to do. Otherwise it opens the review.
 */
export const copyApplyCommand = "fieldOwnership.copyApplyCommand";

/** The command that follows a quick fix which edits or creates other files. Takes the URIs of all its files. */
export const saveEditedCommand = "fieldOwnership.saveEdited";

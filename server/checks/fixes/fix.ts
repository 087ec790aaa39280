/** The quick fix interface: given a finding, a provider proposes fixes that resolve it. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { FieldRemoval } from "../../../shared/manifest/dropFields.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";

/** The input of a provider: a finding, identified by its data rather than its position, and the current snapshot. */
export interface FindingToFix {
  readonly code: string;
  readonly path: FieldPath;
  /** The index of the path's occurrence, if the path appears more than once in the text. */
  readonly ordinal: number;
  readonly snapshot: Snapshot;
  /** Set if the finding has a dispute, whose resolutions take the place of some fixes. */
  readonly isDisputed?: true | undefined;
  /** Whether some object of the file has a conflict, which a force flag would override too. */
  readonly hasConflictInFile?: boolean;
  /** Replaces `simulateEdits`, so that the caller can cache its results. */
  readonly simulate?: (snapshot: Snapshot, edits: readonly TextEdit[]) => Snapshot | undefined;
  /** Only a preferred fix is needed, so the provider can skip computing others. */
  readonly wantsPreferredOnly?: true;
  /** Only proposals with a `link` are wanted, so a fix that has none need not compute any. */
  readonly wantsHoverLinksOnly?: true;
}

/** A quick fix: one way to resolve a finding. `PlanFix` and `FileFix` extend it with the files that it edits. */
export interface Fix {
  /** The kind of fix: the id of its provider, if it has one. */
  readonly id: string;
  /** At most 60 characters (see titles.ts). It states whether the fix edits the file or copies a command. */
  readonly title: string;
  /** The title without its remark in parentheses, which a drawback replaces. Unset if it has none. */
  readonly bareTitle?: string;
  /** The title without its remarks and details. */
  readonly shortTitle?: string;
  /** The link text in the field's hover; absent if the fix belongs only in menus. */
  readonly link?: string;
  /** Marks the recommended fix. At most one per finding is preferred. */
  readonly preferred: boolean;
  /** Set by the provider or the simulation if the fix undoes the user's edit. The title says so. */
  readonly discardsEdit?: true | undefined;
  /** Empty if the fix only copies a command. */
  readonly edits: readonly TextEdit[];
  /** A command or flag that the fix copies for the user to run. With edits, it must run before the next apply. */
  readonly copies?: string | undefined;
}

/**
 * A fix as a provider states it: it edits the document, removes fields from it, or has a command for the user to copy.
 */
export type FixProposal = Pick<Fix, "title" | "bareTitle" | "shortTitle" | "link" | "discardsEdit"> &
  Partial<Pick<Fix, "preferred" | "edits">> &
  FixMechanics &
  (NoCommand | ModelledCommand);

interface NoCommand {
  readonly copies?: undefined;
  readonly afterCommand?: undefined;
}

interface ModelledCommand {
  /** A command or flag that is copied to the clipboard for the user to run. It never contains a secret. */
  readonly copies: string;
  /** The snapshot after the command has run, and after the fix's edits. Undefined if the command would fail. */
  readonly afterCommand: () => Snapshot | undefined;
}

/** The properties of a fix that say which edits it makes, when it may run, and how its simulation is judged. */
interface FixMechanics {
  /** Preferred on explicit request, but never applied automatically on save. */
  readonly isSkippedOnSave?: boolean;
  /**
   * Set if the fix only declares how or whether the object is applied. Findings that appear after such a fix do not
   * count as caused by it.
   */
  readonly isDeclarationOnly?: true;
  /** The fields to remove. The fix is not offered if the text cannot be edited that way. */
  readonly fieldRemovals?: readonly FieldRemoval[];
  /**
   * The values to write. The fix is not offered if writing them leaves the text unchanged, or if the text cannot be
   * edited that way.
   */
  readonly writes?: readonly FieldValueWrite[];
  /** All findings that the fix resolves, if there are more than the requested one. */
  readonly resolves?: ObjectFix["resolves"];
}

export type IdentifiedFixProposal = FixProposal & Pick<Fix, "id">;

/** A fix for the document of one object: its proposal, with defaults filled in for the optional properties. */
export interface ObjectFix extends Fix, FixMechanics {
  readonly afterCommand?: ModelledCommand["afterCommand"] | undefined;
  readonly resolves: readonly { readonly snapshot: Snapshot; readonly code: string; readonly path: FieldPath }[];
}

/** Proposes one kind of fix. None does what an intent does: a dispute's resolutions come from `checks/resolutions`. */
export interface FixProvider {
  readonly id: string;
  /** The codes of the findings that its fixes can resolve. */
  readonly findingCodes: readonly string[];
  propose(target: FindingToFix): FixProposal | readonly FixProposal[];
}

/** The quick fix interface: given a finding, a fix offers ways to resolve it. */
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Removal } from "../../shared/manifest/dropFields.ts";
import type { TextEdit } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";

/** The input of a fix: a finding, identified by its data rather than its position, and the current snapshot. */
export interface FixTarget {
  readonly code: string;
  readonly path: FieldPath;
  /** Which occurrence of the path, if the text has several. */
  readonly ordinal: number;
  readonly snapshot: Snapshot;
  /** The objects of the same apply that have conflicts: a force flag applies to all of them. */
  readonly conflicting?: () => readonly Snapshot[];
  /** The saved file, if a command can refer to it. Commands apply the saved content. */
  readonly file?: () => SavedFile | undefined;
  /** Only a preferred offer is needed, so the fix can skip computing others. */
  readonly preferredOnly?: true;
  /** Only proposals with a `link` are wanted, so a fix that has none need not compute any. */
  readonly linkedOnly?: true;
}

/** A saved file or kustomization folder that is applied as a unit, with all its objects. */
export interface SavedFile {
  /** kubectl's input flag and its argument. */
  readonly source: readonly ["-f" | "-k", string];
  readonly objects: readonly Snapshot[];
}

/** One way to resolve a finding: by edits of its document's text, by taking fields out of it, or by a command to copy. */
export interface Proposal {
  /** At most 60 characters (see titles.ts). It states whether the fix edits the file or copies a command. */
  readonly title: string;
  /** The consequences that the title names in brackets, as far as they fit. */
  readonly remarks?: readonly string[];
  /** The title without its remarks. */
  readonly shortTitle?: string;
  /** The link text in the field's hover; absent if the fix belongs only in menus. */
  readonly link?: string;
  /** Marks the recommended fix. At most one per finding is preferred. */
  readonly preferred?: boolean;
  /** Preferred on explicit request, but never applied automatically on save. */
  readonly isExplicitOnly?: boolean;
  /** The fix permanently drops list items that other managers added, so it is listed last. */
  readonly drops?: boolean;
  /** The fix keeps a value that the user has just typed, so it is listed before fixes that would undo the edit. */
  readonly keepsEdit?: boolean;
  /** The snapshot once the command has run. Edits are simulated from the text. */
  readonly afterCommand?: () => Snapshot;
  /** The fix only declares how or whether the object is applied, so new findings after it do not count as caused by it. */
  readonly declares?: true;
  readonly edits?: readonly TextEdit[];
  /** The fields to remove. The fix is not offered if the text cannot be edited that way. */
  readonly removes?: readonly Removal[];
  /** A command for the user's own terminal; nothing in it is secret. */
  readonly copies?: string;
  /** All findings that the fix resolves, if there are more than the requested one. */
  readonly resolves?: Offer["resolves"];
}

/** A proposal with defaults filled in for its optional properties. */
export interface Offer extends Proposal {
  /** The id of the fix that made the offer. */
  readonly id: string;
  readonly preferred: boolean;
  /** Empty if the offer copies a command. */
  readonly edits: readonly TextEdit[];
  readonly resolves: readonly { readonly snapshot: Snapshot; readonly code: string; readonly path: FieldPath }[];
}

export interface Fix {
  readonly id: string;
  /** The codes of the findings that it can resolve. */
  readonly codes: readonly string[];
  offer(target: FixTarget): Proposal | readonly Proposal[];
}

/** What a quick-fix is: it is asked about a finding, and offers ways to resolve it. */
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Removal } from "../../shared/manifest/dropFields.ts";
import type { TextEdit } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";

/** What a fix is asked about: a finding by its data, never by its position, and the snapshot of now. */
export interface FixTarget {
  readonly code: string;
  readonly path: FieldPath;
  /** Which place of the path, where the text has several. */
  readonly ordinal: number;
  readonly snapshot: Snapshot;
  /** The objects of the same apply that have conflicts: a force flag applies to all of them. */
  readonly conflicting?: () => readonly Snapshot[];
  /** The whole file, where a command can name it: what is saved of it is what is applied. */
  readonly file?: () => SavedFile | undefined;
  /** Only a preferred offer is wanted: others need not be worked out. */
  readonly preferredOnly?: true;
}

/** What is saved on disk and applied as one, a file or the folder of a kustomization, with all its objects. */
export interface SavedFile {
  /** As kubectl takes it. */
  readonly source: readonly ["-f" | "-k", string];
  readonly objects: readonly Snapshot[];
}

/** One way to resolve a finding: by edits of its document's text, by taking fields out of it, or by a command to copy. */
export interface Proposal {
  /** At most 60 characters (titles.ts), and what it touches: the file, or a command to copy. */
  readonly title: string;
  /** The consequences that the title names in brackets, as far as they fit. */
  readonly remarks?: readonly string[];
  /** The same in a hover, where it stands below the field; none where a menu is the better place. */
  readonly link?: string;
  /** The way to go, where nothing else is known. At most one for a finding is preferred. */
  readonly preferred?: boolean;
  /** Preferred where the user asks for fixes, but never done by itself when a file is saved. */
  readonly onlyWhenAsked?: boolean;
  /** What others added to a list goes with it, and nobody adds it again: it comes last in every menu. */
  readonly drops?: boolean;
  /** It keeps a value that the user has just typed, so it comes before the fixes that would undo that. */
  readonly keepsEdit?: boolean;
  /** The snapshot once the command has run. Edits are simulated from the text. */
  readonly afterCommand?: () => Snapshot;
  /** It declares how or whether the object is applied. The findings that follow describe that apply; the fix does not cause them. */
  readonly declares?: true;
  readonly edits?: readonly TextEdit[];
  /** What to take out. Where that cannot be done as text, nothing is offered. */
  readonly removes?: readonly Removal[];
  /** A command for the user's own terminal; nothing in it is secret. */
  readonly copies?: string;
  /** The findings that it resolves, where that is not only the one that it was asked about. */
  readonly resolves?: Offer["resolves"];
}

/** A proposal with all that can be left out of it. */
export interface Offer extends Proposal {
  /** Of its fix. */
  readonly id: string;
  readonly preferred: boolean;
  /** None where there is something to copy. */
  readonly edits: readonly TextEdit[];
  readonly resolves: readonly { readonly snapshot: Snapshot; readonly code: string; readonly path: FieldPath }[];
}

/** One quick-fix. */
export interface Fix {
  readonly id: string;
  /** The codes of the findings that it can resolve. */
  readonly codes: readonly string[];
  offer(target: FixTarget): Proposal | readonly Proposal[];
}

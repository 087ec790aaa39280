/** The edits that strategies propose, as whole texts for a renderer to try. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { ListAddition } from "../../desiredState/deployers/public.ts";
import type { FieldSource, RenderedObject } from "../../desiredState/render/public.ts";
import type { ValueWrite } from "./strategies/valueSlots.ts";

export type CandidateTexts = ReadonlyMap<string, string>;

/** A field to leave to its owner, in the complete rendering of its unit. */
export interface RenderedField {
  readonly unit: RenderedUnit;
  readonly object: RenderedObject;
  readonly snapshot: Snapshot;
  readonly path: FieldPath;
  readonly keys: KeyPath;
  readonly source: FieldSource | undefined;
  /** The field's key. */
  readonly name: string;
}

/** What a candidate adds to a patch. */
export interface WrittenPatch {
  readonly object: RenderedObject;
  readonly changes: readonly { readonly keys: KeyPath; readonly value: Value | undefined }[];
  /** Empty for a strategic merge patch. */
  readonly operations: readonly Value[];
  /** Set for an overlay's patch or image that hides what the base sets. */
  readonly isOverride?: boolean;
}

export interface Candidate {
  /** The whole new text of each edited file. */
  readonly texts: CandidateTexts;
  /**
   * Set if the field was not traced to the edited place. An edit of a kustomization is then accepted only if its side
   * effects are checksums.
   */
  readonly isGuess?: boolean;
  /** An edited file that other units also use, but whose edit does not change what those units render. */
  readonly neutralFile?: string | undefined;
  /** Set if the edited lines of a loop print something else only for an entry that has a new key. */
  readonly readsEntry?: boolean;
  readonly patch?: WrittenPatch | undefined;
  /**
   * Called if the edit has reached its goal, or the chart's own check has rejected it. The strategy then need not
   * propose other spellings of the same edit.
   */
  readonly onSettled?: (() => void) | undefined;
}

/** A candidate that stops a unit from sending a field. */
export interface CandidateEdit extends Candidate {
  /** Set if lines of a template are removed or put under a condition. */
  readonly editsTemplate?: boolean;
  /** The edit as an instruction: "set autoscaling.external: true in values.yaml". */
  readonly instruction: string;
  /** Set if `instruction` is "remove it" followed by these words, so that a caller can name the field instead. */
  readonly removalPlace?: string;
  /** The list items that the edit adds to the deployer's object. */
  readonly additions?: readonly ListAddition[];
  /** Set if the field is still rendered, and the deployer ignores it. */
  readonly keepsField?: boolean;
  /** Set if a new release still gets the field. */
  readonly isKeptOnInstall?: true;
  /** The chart value that the edit sets, as "KEY: VALUE". */
  readonly chartValue?: string;
  /** That value, if it is only guessed to switch the field off. */
  readonly switchWrite?: ValueWrite;
}

/** Adds the edit of one file to earlier edits; undefined if that edit cannot be made. */
export function editFile(
  { rendering }: RenderedUnit,
  texts: CandidateTexts,
  file: string,
  edit: (text: string) => string | undefined,
): CandidateTexts | undefined {
  const text = texts.get(file) ?? rendering.files.get(file);
  const editedText = text === undefined ? undefined : edit(text);
  return editedText === undefined || editedText === text ? undefined : new Map(texts).set(file, editedText);
}

/** Words an edit that removes the field. `place` follows "remove it": "from web.yaml". */
export function describeRemoval(place: string): Pick<CandidateEdit, "instruction" | "removalPlace"> {
  return { instruction: `remove it ${place}`, removalPlace: place };
}

export interface EditedText {
  readonly file: string;
  /** The whole new text of the file. */
  readonly text: string;
  readonly patch?: WrittenPatch | undefined;
}

export function toGuess({ file, text, patch }: EditedText): Candidate {
  return { texts: new Map([[file, text]]), isGuess: true, patch };
}

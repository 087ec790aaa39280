/**
 * Defines the candidate edits that may leave a field to the manager that owns it. The other modules in this folder
 * propose such edits, and `search.ts` tests each by rendering the unit.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isGeneratedFile } from "../../../shared/manifest/generatedFiles.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { RenderedUnit } from "../../repository/catalog/public.ts";
import type { ListAddition } from "../../repository/deployers/public.ts";
import type { FieldSource, RenderedObject } from "../../repository/render/public.ts";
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

export interface CandidateEdit {
  /** Set if lines of a template are removed or put under a condition. */
  readonly editsTemplate?: boolean;
  /** The edit as an instruction: "set autoscaling.external: true in values.yaml". */
  readonly instruction: string;
  /** Set if `instruction` is "remove it" followed by these words, so that a caller can name the field instead. */
  readonly removalPlace?: string;
  /** The whole new text of each edited file. */
  readonly texts: CandidateTexts;
  /** An edited file that other units also use, but whose edit does not change what those units render. */
  readonly neutralFile?: string;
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

/** Adds the edit of one file to earlier edits; undefined if that edit cannot be made, or the file is generated. */
export function editFile(
  { rendering }: RenderedUnit,
  texts: CandidateTexts,
  file: string,
  edit: (text: string) => string | undefined,
): CandidateTexts | undefined {
  const text = texts.get(file) ?? rendering.files.get(file);
  const editedText = text === undefined || isGeneratedFile(text) ? undefined : edit(text);
  return editedText === undefined || editedText === text ? undefined : new Map(texts).set(file, editedText);
}

export function findGeneratedFile({ rendering }: RenderedUnit, { texts }: CandidateEdit): string | undefined {
  return [...texts.keys()].find((file) => isGeneratedFile(rendering.files.get(file)));
}

/** Words an edit that removes the field. `place` follows "remove it": "from web.yaml". */
export function describeRemoval(place: string): Pick<CandidateEdit, "instruction" | "removalPlace"> {
  return { instruction: `remove it ${place}`, removalPlace: place };
}

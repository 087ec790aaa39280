/** Defines a change of one rendered field, and the candidate edits that may carry it out. */
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { FieldChange } from "../../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../../repository/catalog/public.ts";
import type { RenderedObject } from "../../../repository/render/public.ts";
import type { FileAnalyzer } from "../../analysis/analysis.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import type { CandidateTexts } from "../candidate.ts";
import { pairRenderedObjects } from "../compareRenderings.ts";
import type { SideEffect } from "../judge/rendering.ts";

export interface FieldToChange {
  readonly snapshot: Snapshot;
  /** The object's position in the build. */
  readonly objectIndex: number;
  readonly field: FieldChange;
  /** The field's siblings that cannot stay beside its new value, such as `value` beside `valueFrom`. */
  readonly displaced?: readonly FieldPath[];
  /** Set if the value is not this cluster's, so that it may be added to a template that other releases use too. */
  readonly suitsEveryRelease?: boolean;
}

export interface KeepScope {
  readonly analysis: FileAnalyzer;
  readonly build: UnitBuild;
  readonly fileAt: (path: string, text: string) => OpenFile;
  /** Whether a file that other units use is edited if no other will do. Those units are then named as side effects. */
  readonly mayEditSharedFiles?: boolean;
  /** The file texts produced by earlier edits. The new edits are made on top of them. */
  readonly earlierTexts: CandidateTexts;
  /** Whether a chart may print the wanted flags in another order. The list then still differs from the live one. */
  readonly mayMoveFlags?: boolean;
  /** Whether a post-renderer may be written. The caller must then tell the user its flags. */
  readonly mayPostRender?: boolean;
}

/** A change, with the object as the unit renders it so far and as it is to render it. */
export interface PendingChange extends FieldToChange {
  readonly unit: RenderedUnit;
  readonly object: RenderedObject;
  readonly fixedObject: Value;
}

export interface Candidate {
  readonly texts: CandidateTexts;
  /**
   * Set if the field was not traced to the edited place. An edit of a kustomization is then accepted only if its side
   * effects are checksums.
   */
  readonly isGuess: boolean;
  /** An edited file that other units also use, but whose edit does not change what those units render. */
  readonly neutralFile?: string | undefined;
}

export interface VerifiedEdit extends Candidate {
  readonly sideEffects: readonly SideEffect[];
  readonly movesFlags?: boolean;
}

export function renderWithEdits(
  { build, earlierTexts }: KeepScope,
  ...edits: readonly CandidateTexts[]
): Promise<RenderedUnit> {
  return build.renderEdited({
    texts: new Map([earlierTexts, ...edits].flatMap((texts) => [...texts])),
    trace: build.release === undefined ? "fields" : "objects",
  });
}

/**
 * Finds an object of the build in another rendering of its unit. A generated object has another name once its content
 * changes.
 */
export function findCounterpart(build: UnitBuild, objectIndex: number, unit: RenderedUnit): RenderedObject | undefined {
  const known = build.rendering.objects[objectIndex];
  return known && pairRenderedObjects(build, unit).counterparts.get(known);
}

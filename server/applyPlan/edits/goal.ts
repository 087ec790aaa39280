/** What a search starts from, and what it looks for. */

import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { RenderedObject } from "../../desiredState/render/public.ts";
import type { EditPolicy } from "../types/change.ts";
import type { Candidate, CandidateTexts } from "./candidate.ts";
import type { AffectedField, RenderingDiff } from "./compareRenderings.ts";
import type { Effect } from "./judge/policy.ts";

export interface SearchScope {
  /** The unit as the caller has it. It may hold only some of its objects, and no source locations. */
  readonly knownUnit: RenderedUnit;
  /** The file texts that earlier edits produced. Each candidate is made on top of them. */
  readonly earlierTexts: CandidateTexts;
  /** The snapshots of the unit's objects, to judge what an edit does to them. */
  readonly snapshots: readonly Snapshot[];
  readonly policy: EditPolicy;
}

/** A candidate, with the unit as it renders it. */
export interface Attempt<Tried extends Candidate = Candidate> {
  readonly candidate: Tried;
  readonly edited: RenderedUnit;
  readonly diff: RenderingDiff;
  /** The differing fields that the goal does not ask for, and that do not get their live value. */
  readonly otherFields: readonly AffectedField[];
}

/** What is wanted of a unit's rendered objects. */
export interface Goal<Tried extends Candidate = Candidate> {
  /** The whole unit, rendered with the earlier edits. */
  readonly unit: RenderedUnit;
  /** Starts a sentence on what else the edit does: "the edit that sets it would also". */
  introduce(candidate: Tried): string;
  isReached(attempt: Attempt<Tried>): boolean;
  isIntended(field: AffectedField): boolean;
  /** The object that is to be no longer rendered. */
  readonly omittedObject?: RenderedObject;
  /** Whether the candidate may change no other field, apart from checksums. */
  isExact(candidate: Tried): boolean;
  /** Rules a candidate out at less cost than a rendering. */
  judgeDraft?(candidate: Tried): Promise<Effect | undefined>;
  /** The effects that only this kind of goal has. */
  listEffects?(attempt: Attempt<Tried>): readonly Effect[];
  /** Whether no later candidate is worth a rendering. By default, that is so if it changes no other field. */
  endsSearch?(attempt: Attempt<Tried>): boolean;
  /** Orders the accepted candidates, the lowest first. By default, those that change other fields come last. */
  rank?(attempt: Attempt<Tried>): number;
}

export function renderWithEdits(
  { knownUnit, earlierTexts }: SearchScope,
  trace: "objects" | "fields",
  texts: CandidateTexts = new Map(),
): Promise<RenderedUnit> {
  return knownUnit.renderEdited({ texts: new Map([...earlierTexts, ...texts]), trace });
}

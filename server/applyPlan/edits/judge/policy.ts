/** The one table of what an edit may do. The judge lists an edit's effects, and this says which of them stop it. */

import { formatList } from "../../../../shared/util/text.ts";
import type { EditPolicy } from "../../types/change.ts";

export type Hazard =
  /** It edits a generated file. */
  | "forbiddenFile"
  /** It copies a private value into a file that Git tracks. */
  | "forbiddenValue"
  /** The unit no longer renders, or not as wanted. */
  | "missedGoal"
  /** It changes something that its goal must leave alone. */
  | "overreach"
  /** An object is no longer rendered. */
  | "deletion"
  /** It makes the apply fail, or lose data, beyond the field that it is meant for. */
  | "newFailure"
  /** A patch overrides the chart's value from then on. */
  | "pinsValue"
  /** A value of the user's replaces one that later versions of the chart would have updated. */
  | "overridesChart"
  /** An overlay's patch hides a later change of the base, or fails on it. */
  | "overridesBase"
  /** An overlay overrides a single value of the base, which a title has room to say. */
  | "pinsInOverlay"
  /** It gives one use of a YAML anchor a value of its own. */
  | "splitsAlias"
  /** It works only with further flags of the apply. */
  | "needsFlags"
  /** The apply after it undoes somebody's change or drops an edit. It may do that without the edit too. */
  | "undoesChange"
  /** The apply takes the field's live value away, and its owner is not known to write it again at once. */
  | "losesValue"
  /** It costs something once, such as a reset of the value, or makes the chart read the cluster. */
  | "drawback"
  /** It changes another overlay or release. */
  | "otherUnits"
  /** It changes other fields of this unit, apart from checksums. */
  | "otherFields";

/** `say`: the route tells the user. `allow`: it has no room for that, and the next check reports what matters. */
type Ruling = "refuse" | "say" | "allow";

const never = {
  silent: "refuse",
  unasked: "refuse",
  recommended: "refuse",
  quickFix: "refuse",
  chosen: "refuse",
} as const;

const rulingsByHazard: Readonly<Record<Hazard, Readonly<Record<EditPolicy, Ruling>>>> = {
  forbiddenFile: never,
  forbiddenValue: never,
  missedGoal: never,
  overreach: never,
  deletion: never,
  newFailure: never,
  pinsValue: { ...never, chosen: "say" },
  overridesChart: { silent: "allow", unasked: "allow", recommended: "say", quickFix: "allow", chosen: "say" },
  overridesBase: { silent: "allow", unasked: "say", recommended: "say", quickFix: "allow", chosen: "say" },
  pinsInOverlay: { silent: "allow", unasked: "say", recommended: "say", quickFix: "allow", chosen: "say" },
  splitsAlias: { ...never, recommended: "say", chosen: "say" },
  needsFlags: { ...never, recommended: "say", chosen: "say" },
  undoesChange: { ...never, unasked: "allow", quickFix: "allow", chosen: "say" },
  losesValue: { ...never, quickFix: "say", chosen: "say" },
  drawback: { ...never, recommended: "say", quickFix: "say", chosen: "say" },
  otherUnits: { ...never, quickFix: "say", chosen: "say" },
  otherFields: { ...never, unasked: "say", quickFix: "allow", chosen: "say" },
};

/** Something that an edit does besides reaching its goal. */
export interface Effect {
  readonly hazard: Hazard;
  /** Phrased to end a sentence. */
  readonly text: string;
  /** The other units or fields that it changes, phrased to follow "changes". */
  readonly names?: readonly string[];
  /** Set if the flag that it needs is the one that forces the apply. */
  readonly needsForce?: true;
}

export function isRefusedBy(policy: EditPolicy, hazard: Hazard): boolean {
  return rulingsByHazard[hazard][policy] === "refuse";
}

export function findRefusedEffect(effects: readonly Effect[], policy: EditPolicy): Effect | undefined {
  return effects.find(({ hazard }) => isRefusedBy(policy, hazard));
}

export function selectEffects(effects: readonly Effect[], ...hazards: readonly Hazard[]): readonly Effect[] {
  return effects.filter(({ hazard }) => hazards.includes(hazard));
}

export function hasHazard(effects: readonly Effect[], ...hazards: readonly Hazard[]): boolean {
  return selectEffects(effects, ...hazards).length > 0;
}

export function listAffectedNames(effects: readonly Effect[]): readonly string[] {
  return effects.flatMap(({ names = [] }) => names);
}

export function toFieldEffects(names: readonly string[]): readonly Effect[] {
  return names.length === 0
    ? []
    : [{ hazard: "otherFields", text: `the edit also changes ${formatList(names)}`, names }];
}

/**
 * The edits that prevent a loss of data. They are functions, so that they cost nothing until asked for and no report
 * can print their texts.
 */

import type { UserChosenPathRule } from "../../../shared/manifest/pathRules.ts";
import type { FileEdits } from "./change.ts";

/** Makes one edit on top of earlier ones. Undefined if it cannot be made safely. */
export type FixStep = (files: readonly FileEdits[]) => readonly FileEdits[] | undefined;

export interface LossFixes {
  /** Reverts the edit that causes the loss. Findings with the same cause share this function. */
  readonly undo: FixStep | undefined;
  readonly keep: KeepFix | undefined;
  /** What the causing edit removed, if it is a removal: "claim.yaml", "an entry" or "a document". */
  readonly removed?: string | undefined;
  /** The path of the deleted file that causes the loss, if no line refers to it. */
  readonly deletedFile?: string | undefined;
}

/** The entry of `.field-ownership.yaml` that accepts the loss of one object. */
export interface AcceptingEntry {
  readonly file: string;
  readonly isNewFile: boolean;
  readonly rule: Extract<UserChosenPathRule, { readonly ignores: unknown }>;
  /** Adds the entry to the file. */
  readonly step: FixStep;
}

/** Keeps the data of all objects that one finding loses. */
export interface KeepFix {
  readonly title: string;
  /**
   * Whether the deployer must apply `steps` before the change that causes the loss. If so, that change is undone for
   * now.
   */
  readonly needsUndo: boolean;
  readonly steps: readonly FixStep[];
}

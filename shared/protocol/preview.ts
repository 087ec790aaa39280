/** Messages for Preview Apply: live objects beside what the apply makes of them. */
import type { NoLiveObject, TextPosition } from "../messages.ts";
import type { RequestType } from "./request.ts";

/** Its argument is a `PreviewTarget`; without one it previews the unit of the active editor. */
export const previewApplyCommand = "fieldOwnership.previewApply";

export interface PreviewTarget {
  /** A source file. While it is open, the preview follows its edits and the cluster. */
  readonly uri: string;
  /** The id of one unit; absent for all units of the file. */
  readonly unit?: string;
  /** The id of one object; absent for all that change. */
  readonly object?: string;
}

export const previewRequest: RequestType<PreviewApplyParams, ApplyPreview | NoLiveObject> = { method: "fieldOwnership/preview" };

export interface PreviewApplyParams extends PreviewTarget {
  /** Selects the object by its position in the file. */
  readonly position?: TextPosition;
  /** Ids of the diffs on screen. They stay in the preview even if they no longer show a change. */
  readonly shown?: readonly string[];
}

export interface ApplyPreview {
  readonly title: string;
  readonly target: PreviewTarget;
  /** One diff per object; never empty. */
  readonly diffs: readonly ObjectDiff[];
}

export interface ObjectDiff {
  readonly id: string;
  /** The object's kind and name, such as "Deployment storefront". */
  readonly title: string;
  readonly before: string;
  readonly after: string;
  readonly problems?: readonly PreviewProblem[];
}

/** A conflict, or another error or warning. */
export interface PreviewProblem {
  readonly id: string;
  /** The zero-based line of its comment in `after`. The field is below it. */
  readonly line: number;
  readonly message: string;
  readonly source: FileLocation;
  /** `title` identifies a choice; `label` is its short form, absent for those that only a menu lists. */
  readonly choices: readonly { readonly title: string; readonly label?: string }[];
}

export interface FileLocation {
  readonly uri: string;
  readonly range: Readonly<Record<"start" | "end", TextPosition>>;
}

/** Carries out a choice if it is still offered: edits the source, or returns the command to copy. */
export const chooseRequest: RequestType<ChooseParams, ChooseResult> = { method: "fieldOwnership/choose" };

export interface ChooseParams {
  readonly target: PreviewTarget;
  readonly diff: string;
  readonly problem: string;
  readonly title: string;
}

export type ChooseResult =
  | { readonly edited: readonly string[]; readonly warning?: string }
  | { readonly copies: string }
  | { readonly problem: string };

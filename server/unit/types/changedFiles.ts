/** What became of the files that differ from the base. */
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";

/** A changed file that is or could be deployment input. */
export interface ChangedFile {
  /** The path in the working tree. For a renamed file, the one that it had. */
  readonly file: string;
  readonly change: "added" | "changed" | "deleted" | "renamed";
  readonly renamedTo?: string;
  /**
   * `shown`: a plan has its effect. `noEffect`: what reads it was built on both sides. `unread`: no known unit reads
   * it.
   */
  readonly status: "shown" | "noEffect" | "notChecked" | "unread" | "outOfScope";
  readonly cause?: GapCause;
  readonly reason?: string;
  /** Set if the reason is a gap of a plan, and so is counted already. */
  readonly isCountedInPlan?: true;
  /** The objects as they are written in a manifest that is not checked or unread. */
  readonly gains?: readonly ObjectKey[];
  readonly loses?: readonly ObjectKey[];
  readonly edits?: readonly ObjectKey[];
  /**
   * What goes with the Flux and Argo CD objects that the file loses, if someone deletes those. `isIncomplete`: not all
   * was rendered.
   */
  readonly cascade?: {
    readonly withData: readonly ObjectKey[];
    readonly others: readonly ObjectKey[];
    readonly isIncomplete?: true;
  };
}

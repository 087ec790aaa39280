/** What became of the files that differ from the base. */
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";

/** A changed file that is or could be deployment input. */
export interface ChangedFile {
  /** The file's path in the working tree. For a renamed file, this is the old path. */
  readonly file: string;
  readonly change: "added" | "changed" | "deleted" | "renamed";
  readonly renamedTo?: string;
  /**
   * How the file is accounted for. `shown`: a plan shows the effect of the change. `noEffect`: the units that read the
   * file were built both before and after the change, and no plan shows an effect. `unread`: no known unit reads the
   * file.
   */
  readonly status: "shown" | "noEffect" | "notChecked" | "unread" | "outOfScope";
  readonly cause?: GapCause;
  readonly reason?: string;
  /** Set if the reason is a gap of a plan, and so is counted already. */
  readonly isCountedInPlan?: true;
  /**
   * For a manifest whose status is `notChecked` or `unread`, `gains`, `loses` and `edits` list the objects that the
   * change adds, removes and edits, as they are written in the file.
   */
  readonly gains?: readonly ObjectKey[];
  readonly loses?: readonly ObjectKey[];
  readonly edits?: readonly ObjectKey[];
  /**
   * If the change removes Flux or Argo CD objects from the file, this lists the objects that would be deleted by
   * cascade if someone deleted those from the cluster. `isIncomplete` is set if some of them could not be rendered.
   */
  readonly cascade?: {
    readonly withData: readonly ObjectKey[];
    readonly others: readonly ObjectKey[];
    readonly isIncomplete?: true;
  };
}

/** The one shape in which edits travel to the command line and the editor. */

import type { TextEdit } from "../../../shared/manifest/model.ts";
import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import type { ApplyOption } from "../../checks/resolutions/public.ts";

/** The edits of one file. */
export interface FileEdits {
  readonly path: string;
  /** Set if the file is known to be open. */
  readonly uri?: string | undefined;
  /** The text that `edits` apply to. It is not redacted, so print it only through `printFileRewrite`. */
  readonly text: string;
  readonly edits: readonly TextEdit[];
  /** Set if the editor must first create the file: empty, or by renaming another. */
  readonly creation?: { readonly renamedFrom: string | undefined };
}

/** What is done before an apply, and its options. */
export interface Change {
  readonly files: readonly FileEdits[];
  /** The commands to run before the apply, keyed by the ID of the object that they change. */
  readonly commands: ReadonlyMap<string, readonly AdvisedCommand[]>;
  readonly options: readonly ApplyOption[];
}

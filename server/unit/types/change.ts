import type { TextEdit } from "../../../shared/manifest/model.ts";

/** The edits of one file. `uri` is set if the file is open. */
export interface FileEdits {
  readonly path: string;
  readonly uri: string | undefined;
  /** The text that `edits` apply to. */
  readonly text: string;
  readonly edits: readonly TextEdit[];
}

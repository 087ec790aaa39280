/** A file to open. Its initial text counts as saved. */
export interface SourceFile {
  /** The caller's identifier for the file, used in all queries. */
  readonly uri: string;
  /** Its path on disk; undefined where it has none (an unsaved buffer, stdin). */
  readonly path: string | undefined;
  readonly text: string;
  readonly version: number;
  /** False if the file was found in a folder. Otherwise the user has opened or named it. */
  readonly isNamed?: boolean;
  /** Set for live objects without a path, whose sources may be anywhere in the workspace. */
  readonly tracesSources?: true;
}

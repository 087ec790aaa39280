/** Why no Application or Kustomization reads a file, although its place suggests that one should. */
export interface UndeployedFile {
  readonly reason: string;
  readonly advice: string;
  /** Whether the file lies below the folder of a source, and not only beside one. */
  readonly isInSource: boolean;
}

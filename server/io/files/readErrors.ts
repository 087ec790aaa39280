/**
 * Classifies the errors of failed file reads. After an error that is not classified here, the file's content is
 * unknown.
 */

export function getErrorCode(error: unknown): string {
  return error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : "error";
}

/** Whether nothing is at the path. */
export function isMissingPathError(error: unknown): boolean {
  return ["ENOENT", "ENOTDIR"].includes(getErrorCode(error));
}

/** Whether no regular file is at the path: nothing is, or a folder, a device or a pipe. */
export function isNoFileError(error: unknown): boolean {
  return isMissingPathError(error) || getErrorCode(error) === "ENOTFILE";
}

/**
 * Whether the error says that the path is too long, or that its symlinks form a loop. Only a file search may treat this
 * as a missing file: if Git lists a file under such a path, the deployer still gets that file.
 */
export function isUnusablePathError(error: unknown): boolean {
  return ["ENAMETOOLONG", "ELOOP"].includes(getErrorCode(error));
}

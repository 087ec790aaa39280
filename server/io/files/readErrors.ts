/** What the error of a failed read says about the file. After an error that is not named here, its content is unknown. */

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
 * Whether the path is too long, or its links form a loop. Only a search may take this for "no file": a file that Git
 * lists under such a path still reaches its deployer.
 */
export function isUnusablePathError(error: unknown): boolean {
  return ["ENAMETOOLONG", "ELOOP"].includes(getErrorCode(error));
}

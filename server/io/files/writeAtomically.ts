import { randomUUID } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { withSignalsCaught } from "../process/exitHandlers.ts";
import { createErrorWithCode } from "./fileCalls.ts";
import { findMountedPath } from "./mounts.ts";

/**
 * Replaces or creates a file, so that it has either its old or its new content at every moment. An existing file keeps
 * its mode and owner, and a symbolic link stays one. It is synchronous so that neither a signal handler nor a closed
 * pipe can end the process halfway.
 */
export function writeAtomically(file: string, content: Uint8Array | string, newFileMode = 0o666): void {
  const stagedFile = stageFile(file, content, newFileMode);
  try {
    stagedFile.commit();
  } finally {
    stagedFile.discard();
  }
}

/** `writeAtomically` for a running command, which a signal could otherwise end before the temporary file is gone. */
export function writeWholeFile(file: string, content: string, newFileMode?: number): Promise<void> {
  return withSignalsCaught(() => writeAtomically(file, content, newFileMode));
}

/** A file's new content, in a temporary file beside it. */
export interface StagedFile {
  /** Replaces the file by a rename, which needs no free space. */
  readonly commit: () => void;
  /** Removes the temporary file, if it is still there. */
  readonly discard: () => void;
}

/** The first half of `writeAtomically`: writes the content to a temporary file, and leaves `file` itself unchanged. */
export function stageFile(namedFile: string, content: Uint8Array | string, newFileMode = 0o666): StagedFile {
  // A link that Git has checked out as text must stay one too.
  const mounted = findMountedPath(namedFile);
  const file =
    typeof mounted === "object" && mounted.mount.folder === mounted.mount.root ? mounted.diskPath : namedFile;
  const existingStats = fs.statSync(file, { throwIfNoEntry: false });
  if (existingStats?.isFile() === false) throw createErrorWithCode(existingStats.isDirectory() ? "EISDIR" : "EINVAL");
  // Check write permission explicitly, because a rename would also replace a read-only file.
  if (existingStats !== undefined) fs.accessSync(file, fs.constants.W_OK);
  const target = existingStats === undefined ? file : fs.realpathSync(file);
  const temporaryFile = path.join(path.dirname(target), `.${randomUUID()}.tmp`);
  const discard = (): void => fs.rmSync(temporaryFile, { force: true });
  try {
    const descriptor = fs.openSync(temporaryFile, "wx", existingStats === undefined ? newFileMode : 0o600);
    try {
      fs.writeFileSync(descriptor, content);
      if (existingStats !== undefined) copyPermissions(descriptor, existingStats);
      fs.fsyncSync(descriptor);
    } finally {
      fs.closeSync(descriptor);
    }
  } catch (error) {
    discard();
    throw error;
  }
  return { commit: () => fs.renameSync(temporaryFile, target), discard };
}

function copyPermissions(descriptor: number, { uid, gid, mode }: fs.Stats): void {
  try {
    fs.fchownSync(descriptor, uid, gid);
  } catch {
    // Ignore the failure: only root may change a file's owner to another user.
  }
  fs.fchmodSync(descriptor, mode);
}

import { randomUUID } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { createErrorWithCode } from "./regularFile.ts";

/**
 * Replaces or creates a file, so that it has either its old or its new content at every moment. An existing file keeps its mode and owner,
 * and a symbolic link stays one. It is synchronous so that neither a signal handler nor a closed pipe can end the process halfway.
 */
export function writeAtomically(file: string, content: Uint8Array | string, newFileMode = 0o666): void {
  const existing = fs.statSync(file, { throwIfNoEntry: false });
  if (existing?.isFile() === false) throw createErrorWithCode(existing.isDirectory() ? "EISDIR" : "EINVAL");
  // A rename would replace a read-only file too.
  if (existing !== undefined) fs.accessSync(file, fs.constants.W_OK);
  const target = existing === undefined ? file : fs.realpathSync(file);
  const draft = path.join(path.dirname(target), `.${randomUUID()}.tmp`);
  try {
    const descriptor = fs.openSync(draft, "wx", existing === undefined ? newFileMode : 0o600);
    try {
      fs.writeFileSync(descriptor, content);
      if (existing !== undefined) copyPermissions(descriptor, existing);
      fs.fsyncSync(descriptor);
    } finally {
      fs.closeSync(descriptor);
    }
    fs.renameSync(draft, target);
  } finally {
    fs.rmSync(draft, { force: true });
  }
}

function copyPermissions(descriptor: number, { uid, gid, mode }: fs.Stats): void {
  try {
    fs.fchownSync(descriptor, uid, gid);
  } catch {
    // Only root may give a file to another user.
  }
  fs.fchmodSync(descriptor, mode);
}

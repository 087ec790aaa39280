/**
 * A vitest global setup: gives the run its own temp directory, which workers and child processes inherit, and removes
 * it at the end.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";

export default function setup(): () => void {
  // A short name, because the path of a Unix socket is limited to about 100 bytes.
  const root = mkdtempSync(path.join(tmpdir(), "fo-"));
  for (const name of process.platform === "win32" ? ["TEMP", "TMP"] : ["TMPDIR"]) process.env[name] = root;
  return () => rmSync(root, { recursive: true, force: true, maxRetries: 3 });
}

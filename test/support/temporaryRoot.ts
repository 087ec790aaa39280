/**
 * A vitest global setup: gives the run its own temp directory, which workers and child processes inherit, and removes
 * it at the end.
 */
import { mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";

export default function setup(): () => Promise<void> {
  // A short name, because the path of a Unix socket is limited to about 100 bytes.
  const root = mkdtempSync(path.join(tmpdir(), "fo-"));
  for (const name of process.platform === "win32" ? ["TEMP", "TMP"] : ["TMPDIR"]) process.env[name] = root;
  // Vitest is still stopping its last worker. If the removal blocked, it would report that the worker does not stop.
  return () => rm(root, { recursive: true, force: true, maxRetries: 3 });
}

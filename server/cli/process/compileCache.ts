/**
 * Runs a CommonJS bundle with Node's compile cache. The cache holds executable code, so it is stored beside the bundle.
 * Node's default, the temporary folder, is shared with other users, and CI jobs often move the user's cache folder into
 * the checkout.
 */
import { mkdirSync } from "node:fs";
import nodeModule from "node:module";

export function runWithCompileCache(bundlePath: string): void {
  enableCompileCache(`${bundlePath}.compiled`);
  nodeModule.createRequire(bundlePath)(bundlePath);
}

function enableCompileCache(folder: string): void {
  // Node before 22.8 cannot enable the cache from within a program.
  if (nodeModule.enableCompileCache === undefined) return;
  try {
    // Node would leave the folder's permissions to the umask.
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    nodeModule.enableCompileCache(folder);
  } catch {
    // A read-only installation runs without a cache.
  }
}

/**
 * Runs a CommonJS bundle from V8's code cache, since compiling it takes longer than checking a file. Node's own compile
 * cache lacks the functions that V8 compiles at their first call, which makes a small check 0.15 s slower. A bundle that
 * is run this way cannot use `import()`.
 *
 * The cache holds executable code, so it is stored beside the bundle. The temporary folder is shared with other users,
 * and CI jobs often move the user's cache folder into the checkout.
 */
import fs from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { cachedDataVersionTag } from "node:v8";
import { Script } from "node:vm";
import zlib from "node:zlib";
import { writeAtomically } from "../../io/files/writeAtomically.ts";

interface CodeCache {
  readonly cachedData: Buffer;
  /** The number of runs that have updated this cache. */
  readonly runCount: number;
  readonly writtenAt: number;
}

/**
 * How many initial runs update the cache. V8 compiles a function on its first call, so each run can add code.
 * Afterwards, the cache is updated once a day.
 */
export const warmUpRuns = 5;
const maxAgeMs = 86_400_000;
/**
 * The size of the cache file's header: the checksums of the source and of the compiled code, then the run count. V8
 * verifies neither, and crashes on corrupt code.
 */
const headerBytes = 12;

export function runWithCompileCache(bundlePath: string): void {
  const require = createRequire(bundlePath);
  const sourceBytes = fs.readFileSync(bundlePath);
  const sourceChecksum = zlib.crc32(sourceBytes);
  const v8VersionTag = cachedDataVersionTag();
  const cacheFile = path.join(`${bundlePath}.compiled`, `${process.arch}-${v8VersionTag.toString(16)}`);
  const cache = readCache(cacheFile, sourceChecksum);
  const script = new Script(`(function (require, module, __filename, __dirname) {${sourceBytes}\n})`, {
    filename: bundlePath,
    cachedData: cache?.cachedData,
  });
  const runCount = script.cachedDataRejected ? 0 : (cache?.runCount ?? 0);
  if (runCount < warmUpRuns || Date.now() - (cache?.writtenAt ?? 0) > maxAgeMs) {
    // Save the cache at exit, but only if the V8 flags are unchanged: cached code is valid only under the flags that it
    // was saved with. A long run changes a flag to limit its heap, so it saves no cache.
    process.once(
      "exit",
      () => cachedDataVersionTag() === v8VersionTag && writeCache(cacheFile, sourceChecksum, script, runCount + 1),
    );
  }
  script.runInThisContext()(require, { exports: {} }, bundlePath, path.dirname(bundlePath));
}

/** Reads the code cache. Returns undefined if it is missing, corrupt or compiled from a different source. */
function readCache(file: string, sourceChecksum: number): CodeCache | undefined {
  try {
    const content = fs.readFileSync(file);
    const cachedData = content.subarray(headerBytes);
    if (content.readUInt32BE(0) !== sourceChecksum || content.readUInt32BE(4) !== zlib.crc32(cachedData))
      return undefined;
    return { cachedData, runCount: content.readUInt32BE(8), writtenAt: fs.statSync(file).mtimeMs };
  } catch {
    return undefined;
  }
}

function writeCache(file: string, sourceChecksum: number, script: Script, runCount: number): void {
  try {
    fs.mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    fs.accessSync(path.dirname(file), fs.constants.W_OK);
    const cachedData = script.createCachedData();
    const header = Buffer.alloc(headerBytes);
    for (const [index, field] of [sourceChecksum, zlib.crc32(cachedData), runCount].entries())
      header.writeUInt32BE(field, 4 * index);
    writeAtomically(file, Buffer.concat([header, cachedData]), 0o600);
  } catch {
    // A read-only installation runs without a cache.
  }
}

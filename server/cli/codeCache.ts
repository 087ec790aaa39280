/**
 * Runs a CommonJS bundle from V8's code cache, since compiling the bundle takes longer than checking a file.
 * The cache is executable, so it lies only beside the bundle: CI jobs often move the user's cache folder into the checkout.
 */
import fs from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { cachedDataVersionTag } from "node:v8";
import { Script } from "node:vm";
import zlib from "node:zlib";
import { writeAtomically } from "../files/writeAtomically.ts";

interface CodeCache {
  readonly cachedData: Buffer;
  /** The number of runs that have added to it. */
  readonly runs: number;
  readonly writtenAt: number;
}

/** V8 compiles a function at its first call, so the first runs add theirs to the cache, and after them one run a day. */
export const warmUpRuns = 5;
const maxAgeMs = 86_400_000;
/** The checksums of the source and of the code, then the run count. V8 verifies neither content, and crashes on damaged code. */
const headerBytes = 12;

export function runWithCodeCache(bundle: string): void {
  const require = createRequire(bundle);
  // zlib has checksums since Node 20.15.
  if (zlib.crc32 === undefined) return void require(bundle);
  const bytes = fs.readFileSync(bundle);
  const [sourceSum, tag] = [zlib.crc32(bytes), cachedDataVersionTag()];
  const file = path.join(`${bundle}.compiled`, `${process.arch}-${tag.toString(16)}`);
  const cache = readCache(file, sourceSum);
  const script = new Script(`(function (require, module) {${bytes}\n})`, { filename: bundle, cachedData: cache?.cachedData });
  const runs = script.cachedDataRejected ? 0 : (cache?.runs ?? 0);
  if (runs < warmUpRuns || Date.now() - (cache?.writtenAt ?? 0) > maxAgeMs) {
    // Code is valid only for the V8 flags under which it is saved, and a long run changes them.
    process.once("exit", () => cachedDataVersionTag() === tag && writeCache(file, sourceSum, script, runs + 1));
  }
  script.runInThisContext()(require, { exports: {} });
}

/** Undefined where the cache is missing, damaged or of another source. */
function readCache(file: string, sourceSum: number): CodeCache | undefined {
  try {
    const content = fs.readFileSync(file);
    const cachedData = content.subarray(headerBytes);
    if (content.readUInt32BE(0) !== sourceSum || content.readUInt32BE(4) !== zlib.crc32(cachedData)) return undefined;
    return { cachedData, runs: content.readUInt32BE(8), writtenAt: fs.statSync(file).mtimeMs };
  } catch {
    return undefined;
  }
}

function writeCache(file: string, sourceSum: number, script: Script, runs: number): void {
  try {
    fs.mkdirSync(path.dirname(file), { recursive: true, mode: 0o755 });
    fs.accessSync(path.dirname(file), fs.constants.W_OK);
    const cachedData = script.createCachedData();
    const header = Buffer.alloc(headerBytes);
    for (const [index, field] of [sourceSum, zlib.crc32(cachedData), runs].entries()) header.writeUInt32BE(field, 4 * index);
    writeAtomically(file, Buffer.concat([header, cachedData]), 0o644);
  } catch {
    // A read-only installation runs without a cache.
  }
}

/**
 * Runs a CommonJS bundle from V8's code cache, since compiling the bundle takes longer than checking a file.
 * The cache is executable, so it lies only beside the bundle: CI jobs often move the user's cache folder into the checkout.
 */
import fs from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import v8 from "node:v8";
import { Script } from "node:vm";
import zlib from "node:zlib";
import { writeAtomically } from "../files/writeAtomically.ts";

/** Two checksums precede the code: V8 verifies neither the source's content nor the cache's, and crashes on a damaged one. */
const headerBytes = 8;

export function runWithCodeCache(bundle: string): void {
  const require = createRequire(bundle);
  // zlib has checksums since Node 20.15.
  if (zlib.crc32 === undefined) return void require(bundle);
  const bytes = fs.readFileSync(bundle);
  const source = `(function (require, module) {${bytes}\n})`;
  const cacheFile = path.join(`${bundle}.compiled`, `${process.arch}-${v8.cachedDataVersionTag().toString(16)}`);
  const script =
    loadCached(source, bundle, cacheFile, zlib.crc32(bytes)) ??
    compileAndCache(source, bundle, cacheFile, zlib.crc32(bytes)) ??
    new Script(source, { filename: bundle });
  script.runInThisContext()(require, { exports: {} });
}

function loadCached(source: string, filename: string, cacheFile: string, sourceSum: number): Script | undefined {
  try {
    const content = fs.readFileSync(cacheFile);
    const cachedData = content.subarray(headerBytes);
    if (content.readUInt32BE(0) !== sourceSum || content.readUInt32BE(4) !== zlib.crc32(cachedData)) return undefined;
    const script = new Script(source, { filename, cachedData });
    return script.cachedDataRejected ? undefined : script;
  } catch {
    return undefined;
  }
}

/** Undefined where the cache cannot be written, as in a read-only installation. */
function compileAndCache(source: string, filename: string, cacheFile: string, sourceSum: number): Script | undefined {
  try {
    fs.mkdirSync(path.dirname(cacheFile), { recursive: true, mode: 0o755 });
    fs.accessSync(path.dirname(cacheFile), fs.constants.W_OK);
    const script = compileEagerly(source, filename);
    const cachedData = script.createCachedData();
    const header = Buffer.alloc(headerBytes);
    header.writeUInt32BE(sourceSum, 0);
    header.writeUInt32BE(zlib.crc32(cachedData), 4);
    writeAtomically(cacheFile, Buffer.concat([header, cachedData]), 0o644);
    return script;
  } catch {
    return undefined;
  }
}

/** V8 compiles a function at its first call, so a cache would otherwise hold only what one command happened to run. */
function compileEagerly(source: string, filename: string): Script {
  v8.setFlagsFromString("--no-lazy");
  try {
    return new Script(source, { filename });
  } finally {
    v8.setFlagsFromString("--lazy");
  }
}

/**
 * The entry point of the installed executable. It is bundled separately, so that it can load the bundle of `main.ts`
 * from V8's code cache.
 */
import path from "node:path";
import { runWithCodeCache } from "./process/codeCache.ts";

runWithCodeCache(path.join(import.meta.dirname, "commands.cjs"));

/** The installed executable. It is a bundle of its own, so that it can load the bundle of `main.ts` from the code cache. */
import path from "node:path";
import { runWithCodeCache } from "./codeCache.ts";

runWithCodeCache(path.join(import.meta.dirname, "commands.cjs"));

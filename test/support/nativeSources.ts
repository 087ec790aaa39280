/**
 * Lets Node load `shared/` and `server/` itself. Vitest's module runner would transform all of those files on each run,
 * and make each call of an import go through a getter.
 */
import path from "node:path";

const root = path.resolve(import.meta.dirname, "../..").replaceAll("\\", "/");
const escapedRoot = root.replace(/[$()*+.?[\]^{|}]/g, "\\$&");

/** The value for `server.deps.external`. It is empty in watch mode, because Node cannot load a changed file again. */
export const nativeSources: RegExp[] = process.argv.includes("run")
  ? [new RegExp(`^${escapedRoot}/(?:server|shared)/.*\\.ts$`, "i")]
  : [];

/** The entry point of kubectl_complete-ownership in the npm package. Its bundle lies beside that of `main.ts`. */
import path from "node:path";
import { runWithCompileCache } from "../process/compileCache.ts";
import { completionRequest } from "./protocol.ts";

process.argv.splice(2, 0, completionRequest);
runWithCompileCache(path.join(import.meta.dirname, "commands.cjs"));

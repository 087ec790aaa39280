/** The entry point of kubectl_complete-ownership in the npm package. Its bundle lies beside that of `main.ts`. */
import path from "node:path";
import { runWithCodeCache } from "../process/codeCache.ts";
import { completionRequest } from "./protocol.ts";

process.argv.splice(2, 0, completionRequest);
runWithCodeCache(path.join(import.meta.dirname, "commands.cjs"));

/** Entry of the server bundle: one process, one editor, over stdio or Node's IPC as the arguments say. */

import { setFlagsFromString } from "node:v8";
import { createConnection } from "vscode-languageserver/node";
import { cleanUpOnSignals } from "../common/exitHandlers.ts";
import { safeStack } from "../common/safeStack.ts";
import { logTo } from "./log.ts";
import { serve } from "./serve.ts";

// Parsing a long file makes much garbage at once. V8 would answer by growing its young generation to 130 MB and keep it. So it stays as large
// as it was at the start: see `serverFlags`.
setFlagsFromString("--semi-space-growth-factor=1");

cleanUpOnSignals();

const connection = createConnection();

/** Whatever we did wrong, the editor keeps its server. */
const survive = (error: unknown): void => logTo(connection)("error", safeStack(error));
process.on("uncaughtException", survive);
process.on("unhandledRejection", survive);

serve(connection, { loadCluster: async (log) => (await import("../cluster/main.ts")).createCluster(log), now: Date.now });
connection.listen();
// Over Node's IPC this is all that is heard of an editor that is gone; on stdio the connection ends the process itself.
process.on("disconnect", () => process.exit());

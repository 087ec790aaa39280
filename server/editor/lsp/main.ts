/** The language server's entry point: one process per editor, over stdio or Node IPC depending on the arguments. */

import { setFlagsFromString } from "node:v8";
import { createConnection } from "vscode-languageserver/node";
import { cleanUpOnSignals } from "../../io/process/exitHandlers.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import { createConnectionLog } from "./log.ts";
import { runLanguageServer } from "./serve.ts";

// Parsing a long file allocates heavily, and V8 would permanently grow its young generation to 130 MB. Keep it at its initial
// size; see `getServerNodeFlags`.
setFlagsFromString("--semi-space-growth-factor=1");
// Each plan of the changes leaves garbage in the old generation, which V8 would let grow to four times its live size.
setFlagsFromString("--heap-growing-percent=100");

cleanUpOnSignals();

const connection = createConnection();

/** Log unexpected errors instead of crashing the server. */
const logUnexpectedError = (error: unknown): void => createConnectionLog(connection)("error", formatStackWithoutMessage(error));
process.on("uncaughtException", logUnexpectedError);
process.on("unhandledRejection", logUnexpectedError);

runLanguageServer(connection, { loadCluster: async (log) => (await import("../../io/cluster/main.ts")).createCluster(log), now: Date.now });
connection.listen();
// Over Node IPC, `disconnect` is the only sign that the editor is gone. On stdio the connection exits the process itself.
process.on("disconnect", () => process.exit());

/** The language server's entry point: one process per editor, over stdio or Node IPC depending on the arguments. */

import { createConnection } from "vscode-languageserver/node";
import { setShellForPlatform } from "../../../shared/util/shellQuoting.ts";
import { cleanUpOnSignals } from "../../io/process/exitHandlers.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import { createConnectionLog } from "./log.ts";
import { runLanguageServer } from "./serve.ts";

cleanUpOnSignals();
setShellForPlatform(process.platform, process.env);

const connection = createConnection();

/** Log unexpected errors instead of crashing the server. */
const logUnexpectedError = (error: unknown): void =>
  createConnectionLog(connection)("error", formatStackWithoutMessage(error));
process.on("uncaughtException", logUnexpectedError);
process.on("unhandledRejection", logUnexpectedError);

runLanguageServer(connection, {
  loadCluster: async (log, signInHost) =>
    (await import("../../io/cluster/main.ts")).createEditorCluster(log, signInHost),
  now: Date.now,
});
connection.listen();
// Over Node IPC, `disconnect` is the only sign that the editor is gone. On stdio the connection exits the process
// itself.
process.on("disconnect", () => process.exit());

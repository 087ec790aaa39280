/**
 * Loads the client's bundle with a fake `vscode`, activates it and prints how many milliseconds of CPU time that took.
 * Run in a process of its own.
 */
import { createRequire, registerHooks } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const fake = pathToFileURL(join(import.meta.dirname, "fakeVscode.cjs")).href;
registerHooks({
  resolve: (specifier, context, next) =>
    specifier === "vscode" ? { url: fake, shortCircuit: true } : next(specifier, context),
});
const load = createRequire(import.meta.url);
const root = join(import.meta.dirname, "..", "..");

const start = process.cpuUsage();
const { activate } = load(join(root, "dist", "client.cjs")) as { readonly activate: (context: object) => void };
activate({ subscriptions: [], asAbsolutePath: (path: string) => join(root, path) });
const { user, system } = process.cpuUsage(start);
console.log((user + system) / 1000);
// The client would start the language server now, which is measured elsewhere.
process.exit();

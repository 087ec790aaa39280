/**
 * `npm run soak [-- --minutes N] [--seed N]`: a simulated user works with the built language server while two clusters
 * fail now and then. At the end it checks that memory did not grow, that there was no uncaught error, that only the
 * selected context was asked, and that the conflicts shown are those that the API server reports. Builds first; ends
 * with a line "N passed, N failed".
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { deserializePath } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { verdictOf } from "../cluster/play.ts";
import { startServer, type TestServer } from "../cluster/server.ts";
import type { LspClient } from "../support/lspClient.ts";
import { startClusters } from "./clusters.ts";
import { createObjects, files, inNamespace, type Namespace, namespaces, secretValues } from "./objects.ts";
import { type Memory, type SoakedServer, startSoakedServer } from "./server.ts";
import { createUser, uriOf } from "./user.ts";

const { values } = parseArgs({
  options: { minutes: { type: "string", default: "30" }, seed: { type: "string", default: "1" } },
});
const minuteMs = 60_000;
const workMs = Number(values.minutes) * minuteMs;
/** Memory is compared from then on: before, the JavaScript engine still compiles. */
const warmUpMs = Math.max(minuteMs, workMs / 10);
/** The share by which memory may grow. */
const maxGrowth = 0.2;
/** After faults the language server waits up to two minutes before it asks again. */
const recoveryMs = 180_000;

const outcomes: boolean[] = [];
function check(what: string, ok: boolean, details: readonly string[] = []): void {
  outcomes.push(ok);
  console.log(`${ok ? "ok    " : "FAILED"} ${what}`);
  if (!ok) for (const detail of details.slice(0, 20)) console.log(`       ${detail}`);
}

execFileSync(process.execPath, [join(import.meta.dirname, "..", "..", "esbuild.mjs")], { stdio: "inherit" });
const folder = mkdtempSync(join(tmpdir(), "field-ownership-soak-"));
const server = await startServer();
try {
  await soak();
} finally {
  await server.stop();
  rmSync(folder, { recursive: true, force: true });
}
const passed = outcomes.filter((ok) => ok).length;
console.log(`${passed} passed, ${outcomes.length - passed} failed`);
process.exitCode = passed === outcomes.length ? 0 : 1;

async function soak(): Promise<void> {
  await createObjects(server);
  const clusters = await startClusters(server, folder);
  // The kubeconfig's current context is one that the user never connected to.
  const soaked = await startSoakedServer(folder, secretValues, {
    connected: [],
    settings: { cluster: { kubeconfig: clusters.kubeconfig }, apply: { manager: "team-cd", with: "server-side" } },
  });
  const { editor, troubles } = soaked;
  const user = createUser({ editor, clusters, server, seed: Number(values.seed) });

  await user.work(warmUpMs);
  const before = await atRest(soaked, () => user.tidyUp("east"));
  console.log(`warm: ${inMegabytes(before)}`);
  const trend: string[] = [];
  for (let left = workMs; left > 0; left -= minuteMs) {
    await user.work(Math.min(left, minuteMs));
    trend.push(megabytes((await soaked.memory()).heapBytes));
  }
  console.log(`minute by minute, at work: ${trend.join(" ")} MB`);
  const counts = Object.entries(user.done).map(([name, count]) => `${count} ${name}`);
  console.log(`did ${counts.join(", ")}; ${clusters.count()} requests`);

  for (const namespace of namespaces) {
    await user.tidyUp(namespace);
    const wrong = await differences(editor, namespace);
    check(`the answers in ${namespace} are those of the server`, wrong.length === 0, wrong);
  }
  const after = await atRest(soaked, () => user.tidyUp("east"));
  const growth = after.heapBytes / before.heapBytes - 1;
  console.log(`at the end: ${inMegabytes(after)}`);
  check(`memory grew by ${Math.round(growth * 100)} %, at most ${maxGrowth * 100} %`, growth <= maxGrowth);
  await soaked.stop();

  const { unselected, writes } = clusters.broken();
  check("no request to a context that was not selected", unselected.length === 0, unselected);
  check("only reads, dry runs and access reviews", writes.length === 0, writes);
  check("no uncaught exception, stderr output or logged error, and no Secret value", troubles.length === 0, troubles);
  await clusters.close();
}

/** Memory when all files are open and their live objects were read. */
async function atRest(soaked: SoakedServer, tidyUp: () => Promise<void>): Promise<Memory> {
  await tidyUp();
  await differences(soaked.editor, "east");
  return soaked.memory();
}

/** Files whose conflicts differ from those that the API server reports, even after time to recover. */
async function differences(editor: LspClient, namespace: Namespace): Promise<readonly string[]> {
  const all = await Promise.all(
    Object.entries(files).map(async ([name, text]) => {
      const expected = await conflictsOnServer(server, text, namespace);
      const shown = async (): Promise<readonly string[]> =>
        (await editor.diagnostics(uriOf(name))).filter(isConflict).map(printedPath);
      try {
        await editor.until(shown, (paths) => paths.join() === expected.join(), recoveryMs);
        return [];
      } catch {
        return [
          `${name}: ${(await shown()).join(", ")} instead of ${expected.join(", ")}; ${editor.statuses.get(uriOf(name))?.tooltip}`,
        ];
      }
    }),
  );
  return all.flat();
}

async function conflictsOnServer(asked: TestServer, text: string, namespace: Namespace): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const document of text.split("---\n")) {
    if (!/^apiVersion: (?!example)/.test(document)) continue;
    paths.push(
      ...(await verdictOf(asked, inNamespace(document, namespace), "team-cd")).conflicts.map(({ path }) => path),
    );
  }
  return paths;
}

function isConflict({ code }: { readonly code?: number | string }): boolean {
  return code === "apply-conflict";
}

function printedPath({ data }: { readonly data?: unknown }): string {
  const path = deserializePath((data as { readonly path: string[] }).path);
  return path === undefined ? "(unreadable)" : printPath(path);
}

function inMegabytes({ heapBytes, residentBytes }: Memory): string {
  return `${megabytes(heapBytes)} MB in use after garbage collection, ${megabytes(residentBytes, 0)} MB resident`;
}

function megabytes(bytes: number, digits = 1): string {
  return (bytes / 1e6).toFixed(digits);
}

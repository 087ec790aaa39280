/** A repository applied by Flux's own library, on a dedicated server: where `check` reports a manual edit. */
import { cpSync, readFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import type { JsonReport } from "../../server/cli/jsonReport.ts";
import { folderWith } from "../support/folder.ts";
import { define } from "./play.ts";
import { type Programs, programsIn } from "./repositories/programs.ts";
import { startServer, type TestServer } from "./server.ts";

let server: TestServer;
const timeout = 300_000;

beforeAll(async () => {
  server = await startServer(path.dirname(inject("clusterAddress").kubectlPath));
  await define(server, readFileSync(path.join(import.meta.dirname, "data/fluxKustomization.yaml"), "utf8"));
}, timeout);
afterAll(() => server.stop());

async function check(programs: Programs, folder: string): Promise<JsonReport> {
  const environment = { PATH: path.dirname(server.kubectlPath) };
  return JSON.parse((await programs.run("check", ["-f", folder, "-R", "-o", "json"], { environment })).stdout);
}

test("apps patched by a root Kustomization have no findings until a manual edit, which is reported at the value's source", {
  timeout,
}, async () => {
  const { root } = folderWith();
  cpSync(path.join(import.meta.dirname, "../data/gitops"), root, { recursive: true });
  const programs = programsIn(root, server, inject("deployers"));
  const [, ...objects] = readFileSync(path.join(root, "applied.txt"), "utf8").split("---\n");
  const apply = (name: string, namespace: string, kinds: RegExp): Promise<string> =>
    programs.must("flux", [name, namespace], { input: objects.filter((text) => kinds.test(text)).join("---\n") });
  await apply("cluster-apps", "flux-system", /^kind: (Namespace|Kustomization)/m);
  await apply("player", "media", /^kind: (Deployment|ConfigMap|PersistentVolumeClaim)/m);
  await apply("player-tools", "media", /^kind: CronJob/m);
  const first = await check(programs, "kubernetes/apps");
  expect(first.findings).toEqual([]);
  expect(new Set(first.objects.map(({ verdict }) => verdict))).toEqual(new Set(["unchanged"]));

  await programs.must("kubectl", ["set", "image", "deployment/player", "player=ghcr.io/example/player:9", "-n", "media"]);
  await programs.must("kubectl", ["patch", "cronjob/cleanup", "-p", '{"spec":{"schedule":"0 4 * * *"}}', "-n", "media"]);
  const lines = (await check(programs, "kubernetes/apps")).findings.map(
    ({ file, range }) => `${path.basename(file)}: ${readFileSync(path.join(root, file), "utf8").split("\n")[range.start.line - 1]?.trim()}`,
  );
  expect(lines).toEqual(["ks.yaml: newTag: 2.1.0", expect.stringMatching(/^cleanup.yaml: schedule:/)]);
});

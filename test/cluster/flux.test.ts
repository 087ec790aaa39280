/** Repositories applied by Flux's own library, on a dedicated server: the output of `check` against what the next apply really does. */
import { cpSync, readFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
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

describe("objects removed from the files", () => {
  const role = (name: string, marks = ""): string =>
    `apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: "${name}", ${marks}}\n`;
  const key = "kustomize.toolkit.fluxcd.io";

  test.each([
    { name: "removed", before: role("old"), isDeleted: true },
    { name: "renamed", before: role("shop:old"), after: role("new"), isDeleted: true },
    { name: "prune-off", before: role("old"), prune: false, isDeleted: false },
    { name: "annotated", before: role("old", `annotations: {${key}/prune: Disabled}`), isDeleted: false },
    { name: "labelled", before: role("old", `labels: {${key}/prune: disabled}`), isDeleted: false },
    { name: "ignored", before: role("old"), meanwhile: `annotate role/old ${key}/reconcile=disabled`, isDeleted: false },
    { name: "moved", before: role("old"), meanwhile: `label role/old ${key}/name=other --overwrite`, isDeleted: false },
  ])("$name", { timeout }, async ({ name, before, after = "", prune = true, meanwhile, isDeleted }) => {
    const deployer = {
      apiVersion: `${key}/v1`,
      kind: "Kustomization",
      metadata: { name, namespace: name },
      spec: { path: "./apps", prune },
    };
    const { root, write } = folderWith({
      "clusters/apps.yaml": JSON.stringify(deployer),
      "apps/kustomization.yaml": `namespace: ${name}\nresources: [roles.yaml]\n`,
      "apps/roles.yaml": `${role("stays")}---\n${before}`,
    });
    const programs = programsIn(root, server, inject("deployers"));
    const kubectl = (command: string): Promise<string> => programs.must("kubectl", [...command.split(" "), "-n", name]);
    const reconcile = async (inventory: unknown): Promise<unknown> => {
      const input = await programs.must("kubectl", ["kustomize", "apps"]);
      const entries = JSON.parse(await programs.must("flux", [name, name, JSON.stringify({ prune, inventory })], { input }));
      await programs.must("kubectl", ["apply", "-f", "-"], { input: JSON.stringify({ ...deployer, status: { inventory: { entries } } }) });
      return entries;
    };
    await kubectl(`create namespace ${name}`);
    const inventory = await reconcile([]);
    expect((await check(programs, "apps")).findings).toEqual([]);

    if (meanwhile !== undefined) await kubectl(meanwhile);
    write("apps/roles.yaml", `${role("stays")}---\n${after}`);
    const warnings = (await check(programs, "apps")).findings.filter(({ severity }) => severity === "warning");
    expect(warnings.map(({ code }) => code)).toEqual(isDeleted ? ["removes-object"] : []);
    await reconcile(inventory);
    expect((await kubectl("get roles -o name")).includes("old")).toBe(!isDeleted);
    expect((await check(programs, "apps")).findings).toEqual([]);
  });
});

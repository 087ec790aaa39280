/**
 * Source paths that start with a slash or leave the repository. Argo CD refuses them, and Flux resolves them within the
 * repository.
 */
import { expect, test } from "vitest";
import {
  check,
  config,
  createApplication,
  createManifest,
  type Json,
  print,
  run,
  showInEditor,
} from "../../support/argoCommit.ts";
import { checkEnvironments, claim, fluxKustomization, toYaml } from "../../support/environments.ts";
import { folderWith } from "../../support/folder.ts";

const before = [config("a")];
const source = { repoURL: "https://git.example.com/acme/fleet.git", path: "app" };
const files = { ".git/config": `[remote "origin"]\n\turl = ${source.repoURL}\n` };

test.each<[Json, string]>([
  [{ source: { ...source, path: "/app" } }, "Argo CD refuses the absolute path /app"],
  [{ source: { ...source, path: "app/../../app" } }, "the path app/../../app leaves the repository"],
  [
    { source: { repoURL: "https://git.example.com/vendor/other.git", path: "/" } },
    "Argo CD refuses the absolute path /",
  ],
  [{ sources: [source, { ...source, path: "/app" }] }, "Argo CD refuses the absolute path /app"],
  [{ source: { ...source, helm: { version: "v2" } } }, "Argo CD does not support this helm.version"],
])("Argo CD refuses %j", async (newSpec, reason) => {
  const commit = { before, newSpec, files };
  const { code, stdout } = await run(commit, "check -R -f .");
  expect(stdout).toContain(`✗ Sync of shop will fail: ${reason}`);
  expect([code, stdout.includes("Sync is blocked: shop")]).toEqual([1, true]);
  expect((await showInEditor(commit, "argo/app.yaml")).join()).toContain(`error: Sync of shop will fail: ${reason}`);
});

test("a path must name a folder", async () => {
  const { code, stdout } = await run(
    { before, newSpec: { source: { ...source, path: "app/all.yaml" } }, files },
    "check -f argo",
  );
  expect([code, stdout.includes("app/all.yaml is a file, not a folder")]).toEqual([1, true]);
});

test("a generated Application is refused too", async () => {
  const template = {
    metadata: { name: "shop" },
    spec: createApplication({ source: { ...source, path: "{{folder}}/app" } }).spec,
  };
  const set = createManifest("argoproj.io/v1alpha1", "ApplicationSet", "set", {
    spec: { generators: [{ list: { elements: [{ folder: "" }] } }], template },
  });
  const { code, stdout } = await run({ before, files: { ...files, "argo/app.yaml": print(set) } }, "check -R -f .");
  expect([code, stdout.includes("Drop the slash: write app")]).toEqual([1, true]);
});

test.each(["./app/", "argo/../app"])("Argo CD takes the path %s", async (path) => {
  expect(await check({ before, newSpec: { source: { ...source, path } }, files })).toEqual(["no-sync unchanged"]);
});

test.each(["/app", "../app"])("Flux takes the path %s", async (path) => {
  const { root } = folderWith({
    ".git/HEAD": "",
    "flux/app.yaml": toYaml(fluxKustomization("app", path)),
    "app/claim.yaml": toYaml(claim("ssd")),
  });
  const { code, units } = await checkEnvironments(root, "-f flux/app.yaml", {});
  expect(units).toContain("app: create");
  expect(code).toBe(0);
});

/**
 * A repository as Flux applies it: one Kustomization applies and patches the others, which set variables, components,
 * images and a namespace. We must render the same objects as Flux's own library, and trace their fields to the source.
 */
import { cpSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, inject, test, vi } from "vitest";
import { createCatalog } from "../../server/desiredState/catalog/catalog.ts";
import { createWorkspaceFiles } from "../../server/io/files/files.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { folderWith } from "../support/folder.ts";

const repository = path.join(import.meta.dirname, "../data/gitops");
const apps = "kubernetes/apps/media";

/** Fields of the Deployment, each with the file and line that sets it, and what is written there. */
const places: Readonly<Record<string, string>> = {
  "/spec/replicas": `${apps}/player/ks.yaml:22 2`,
  "/spec/revisionHistoryLimit": "kubernetes/flux/cluster/ks.yaml:28 3",
  "/spec/template/spec/containers/0/image": `${apps}/player/ks.yaml:17 2.1.0`,
  "/spec/template/spec/containers/0/env/0/value": "kubernetes/flux/vars/cluster-settings.yaml:8 Europe/Vienna",
  "/spec/template/spec/containers/0/env/0/name": `${apps}/player/app/deployment.yaml:19 TZ`,
  "/metadata/namespace": `${apps}/player/ks.yaml:12 media`,
};

test("the rendered fields of a Flux repository are traced to their source lines", { timeout: 600_000 }, async () => {
  vi.stubEnv("PATH", path.dirname(inject("clusterAddress").kubectlPath));
  const { root } = folderWith();
  cpSync(repository, root, { recursive: true });
  const files = createWorkspaceFiles({ roots: [root], liveGlobs: [] });
  const names = ["kustomization.yaml", "player/app/deployment.yaml", "player/tools/cleanup.yaml"].map((name) =>
    path.join(root, apps, name),
  );
  const catalog = createCatalog(files);
  await files.refreshRepositoryIndex();
  await files.refresh(names);
  const found = await catalog.findUnitsByFile(new Map(names.map((name) => [name, readFileSync(name, "utf8")])));
  const wholes = names.flatMap((name) => {
    const part = found.get(name);
    if (part === undefined || "problem" in part) throw new Error(part?.problem ?? `${name} is part of nothing`);
    return part;
  });
  const objects = wholes.flatMap(({ rendering }) => rendering.objects);
  const applied = readDocumentsAsKubectl(readFileSync(path.join(repository, "applied.txt"), "utf8")).documents;
  expect(objects.map(({ value }) => textOf(value)).sort()).toEqual(applied.map(textOf).sort());

  // The Kustomization that applies it is itself patched.
  expect(
    wholes.map(({ deployer }) => valueAt(deployer?.value, "spec", "postBuild", "substituteFrom") !== undefined),
  ).toContain(true);

  const deployment = objects.find(({ value }) => stringAt(value, "kind") === "Deployment");
  const written = Object.keys(places).map((at) => {
    const { file = "", value = { start: 0, end: 0 } } = deployment?.sources.get(at) ?? {};
    const text = file === "" ? "" : readFileSync(file, "utf8");
    const line = text.slice(0, value.start).split("\n").length;
    return [at, `${path.relative(root, file).replaceAll("\\", "/")}:${line} ${text.slice(value.start, value.end)}`];
  });
  expect(Object.fromEntries(written)).toEqual(places);
});

/** Equal for equal objects, whatever the order of their keys. */
function textOf(value: Value): string {
  const sorted = (one: Value): Value => {
    if (isList(one)) return one.map(sorted);
    return isMap(one)
      ? new Map([...one].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, below]) => [key, sorted(below)]))
      : one;
  };
  return printJson(sorted(value));
}

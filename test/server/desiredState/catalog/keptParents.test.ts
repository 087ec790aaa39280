import path from "node:path";
import { expect, test } from "vitest";
import { createKeptParents } from "../../../../server/desiredState/catalog/keptParents.ts";
import { fromPlainJson, stringAt } from "../../../../shared/fieldpath/value.ts";
import { configMap, deployerObject, namesOf, openCatalog } from "../../../support/catalog.ts";

const source = "sourceRef: {kind: GitRepository, name: flux-system}";
const tree: Record<string, string> = {
  "cluster/root.yaml": deployerObject("Kustomization", "root", source, "path: ./apps"),
  "apps/kustomization.yaml": "namespace: flux-system\nresources: [web.yaml]\n",
  "apps/web.yaml": deployerObject("Kustomization", "web", source, "path: ./web", "targetNamespace: shop"),
  "web/settings.yaml": configMap("settings"),
  "former/old.yaml": configMap("old"),
};

async function start() {
  const { root, catalog, using } = await openCatalog(tree);
  const [web] = using("web/settings.yaml");
  if (web?.parent === undefined) throw new Error("web has no parent");
  const parents = createKeptParents({ findFilesWithObject: () => [] });
  const withTexts = (texts: Record<string, string> = {}) => ({
    parents,
    open: new Map(Object.entries(texts).map(([name, text]) => [path.join(root, name), text])),
  });
  return { catalog, web, parent: web.parent, parents, withTexts };
}

test("a parent is not rendered again for an edit of its child, or for a file that is only opened", async () => {
  const { catalog, web, parent, parents, withTexts } = await start();
  const first = await catalog.render(parent, withTexts());
  const edited = { ...tree, "web/settings.yaml": configMap("renamed") };
  expect(namesOf(await catalog.render(web, withTexts(edited)))).toEqual(["renamed"]);
  expect(await catalog.render(parent, withTexts(edited))).toBe(first);
  parents.clear();
  expect(await catalog.render(parent, withTexts(edited))).not.toBe(first);
});

test("an edit of what the parent reads reaches the child, and closing the file takes it back", async () => {
  const { catalog, web, withTexts } = await start();
  const renderNamespace = async (texts = {}) =>
    stringAt((await catalog.render(web, withTexts(texts))).rendering.objects[0]?.value, "metadata", "namespace");
  expect(await renderNamespace()).toBe("shop");
  expect(await renderNamespace({ "apps/web.yaml": tree["apps/web.yaml"]?.replace("shop", "store") })).toBe("store");
  expect(await renderNamespace({ "apps/web.yaml": "a: [" })).toBeUndefined();
  expect(await renderNamespace()).toBe("shop");
});

test("a parent that is rendered with its spec in the cluster neither gets nor replaces the kept rendering", async () => {
  const { catalog, parent, withTexts } = await start();
  const context = withTexts();
  const first = await catalog.render(parent, context);
  const spec = fromPlainJson({ path: "./former", sourceRef: { kind: "GitRepository", name: "flux-system" } });
  const deployer = parent.deployer && { ...parent.deployer, commit: { spec } };
  expect(namesOf(await catalog.render({ ...parent, ...(deployer && { deployer }) }, context))).toEqual(["old"]);
  expect(await catalog.render(parent, context)).toBe(first);
});

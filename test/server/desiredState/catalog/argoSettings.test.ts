/** What the repository's own configuration of Argo CD changes about a build. */
import { expect, test } from "vitest";
import { configMap, deployerObject, namesOf, openCatalog } from "../../../support/catalog.ts";

const application = (source: string): string => deployerObject("Application", "shop", `source: {path: app, ${source}}`);
const app = { "app/kustomization.yaml": "resources: [a.yaml]", "app/a.yaml": configMap("a") };
const inValues = (spec: string): string => `configs:\n  cmp:\n    plugins:\n      build: ${spec}\n`;
const generate = (command: string): string => `generate: {command: [sh, -c], args: ["${command}"]}`;
const inConfigMap = (key: string, text: string): string => configMap("argocd", JSON.stringify({ [key]: text }));

test.each([
  inValues(`{${generate("kustomize build --enable-helm")}}`),
  inConfigMap(
    "plugin.yaml",
    `kind: ConfigManagementPlugin\nmetadata: {name: build}\nspec: {${generate("kustomize build .")}}`,
  ),
  inConfigMap("configManagementPlugins", "- name: build\n  generate: {command: [kubectl, kustomize]}"),
])("a plugin that only calls kustomize is built like a kustomization: %#", async (settings) => {
  const it = await openCatalog({ ...app, "argocd.yaml": settings, "shop.yaml": application("plugin: {name: build}") });
  expect(namesOf(await it.render("shop.yaml"))).toEqual(["a"]);
});

test.each([
  [inValues(`{${generate("kustomize build . | envsubst")}}`)],
  [inValues(`{${generate("kustomize build overlays/prod")}}`)],
  [inValues(`{${generate("kustomize build --enable-exec")}}`)],
  [inValues(`{generate: {command: [kustomize, build, ${"., ".repeat(20)}--enable-exec]}}`)],
  [inValues(`{init: {command: [make]}, ${generate("kustomize build")}}`)],
  [inValues(`{${generate("kustomize build")}}`), inValues(`{${generate("make")}}`)],
])("a plugin that may do more is not checked: %#", async (...settings) => {
  const files = Object.fromEntries(settings.map((text, index) => [`argocd${index}.yaml`, text]));
  const it = await openCatalog({ ...app, ...files, "shop.yaml": application("plugin: {name: build}") });
  expect((await it.render("shop.yaml")).rendering).toMatchObject({ objects: [], refusal: { code: "plugin" } });
});

test.each([
  ["--enable-helm --load-restrictor LoadRestrictionsNone", ["a"]],
  ["--enable-helm", []],
])("kustomize.buildOptions %s decides about files outside the folder", async (options, names) => {
  const it = await openCatalog({
    "app/kustomization.yaml": "resources: [../shared/a.yaml]",
    "shared/a.yaml": configMap("a"),
    "argocd.yaml": inConfigMap("kustomize.buildOptions", options),
    "shop.yaml": application(""),
  });
  expect(namesOf(await it.render("shop.yaml"))).toEqual(names);
});

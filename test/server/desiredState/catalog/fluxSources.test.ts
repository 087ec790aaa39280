/** Which folder of the repository a Flux source stands for. */
import { expect, test } from "vitest";
import { configMap, deployerObject, namesOf, openCatalog } from "../../../support/catalog.ts";

const kustomization = (path: string, kind: string, name: string): string =>
  deployerObject("Kustomization", "web", `path: ${path}`, `sourceRef: {kind: ${kind}, name: ${name}}`);
const generator = (name: string, copies: string, source = "kind: GitRepository, name: flux-system"): string =>
  deployerObject(
    "ArtifactGenerator",
    "all",
    `sources: [{alias: repo, ${source}}]`,
    `artifacts: [{name: "${name}", copy: [${copies}]}]`,
  );
const apps = { "k8s/apps/web/prod/map.yaml": configMap("prod"), "k8s/apps/web/test/map.yaml": configMap("test") };

test.each([
  ["flux-system", ["prod"]],
  ["platform", ["prod"]],
  ["vendor", []],
])("the image %s may be built from a subfolder only if it is the repository's own", async (name, names) => {
  const image = deployerObject("OCIRepository", name, `url: oci://registry.example.org/manifests/${name}`);
  const it = await openCatalog({
    ...apps,
    "k8s/cluster/web.yaml": kustomization("./apps/web/prod", "OCIRepository", name) + image,
  });
  expect(namesOf(await it.render("k8s/cluster/web.yaml"))).toEqual(names);
});

test.each([
  ["./prod", generator("web-prod", '{from: "@repo/k8s/apps/web/**", to: "@artifact/", exclude: ["*.md"]}')],
  ["./web/prod", generator("web-prod", '{from: "@repo/k8s/apps/web/", to: "@artifact/"}')],
  ["./app", generator("web-prod", '{from: "@repo/k8s/apps/web/prod/", to: "@artifact/app/"}')],
  ["./", generator("{app}-{env}", '{from: "@repo/k8s/apps/{app}/{env}/**", to: "@artifact/"}')],
  [
    "./",
    generator(
      "web-prod",
      '{from: "@repo/apps/web/prod/**", to: "@artifact/"}',
      "kind: OCIRepository, name: flux-system",
    ),
  ],
])("the path %s of a generated artifact leads to the copied folder: %#", async (path, made) => {
  const it = await openCatalog({
    ...apps,
    "k8s/web.yaml": kustomization(path, "ExternalArtifact", "web-prod"),
    "k8s/all.yaml": made,
  });
  expect(namesOf(await it.render("k8s/web.yaml"))).toEqual(["prod"]);
  expect(it.using("k8s/apps/web/prod/map.yaml").map(({ name }) => name)).toEqual(["web"]);
});

test.each([
  '{from: "@repo/k8s/apps/web/prod/**", to: "@artifact/"}, {from: "@repo/k8s/apps/web/test/map.yaml", to: "@artifact/map.yaml"}',
  '{from: "@repo/k8s/apps/web/**", to: "@artifact/", exclude: ["test/**"]}',
  '{from: "@repo/k8s/apps/*/prod/**", to: "@artifact/"}',
])("an artifact that is not a copy of one folder is not checked: %#", async (copies) => {
  const it = await openCatalog({
    ...apps,
    "web.yaml": kustomization("./", "ExternalArtifact", "web") + generator("web", copies),
  });
  expect((await it.render("web.yaml")).rendering.refusal?.message).toContain("not one folder of this repository");
});

test("an artifact from another Git repository is fetched, even if this one has the same path", async () => {
  const made = generator(
    "web",
    '{from: "@repo/k8s/apps/web/prod/**", to: "@artifact/"}',
    "kind: GitRepository, name: vendor",
  );
  const vendor = deployerObject("GitRepository", "vendor", "url: https://git.example.org/vendor/apps");
  const it = await openCatalog({ ...apps, "web.yaml": kustomization("./", "ExternalArtifact", "web") + made + vendor });
  expect((await it.render("web.yaml")).rendering).toMatchObject({ objects: [], refusal: { code: "remote" } });
  expect(it.using("k8s/apps/web/prod/map.yaml")).toEqual([]);
});

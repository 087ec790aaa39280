/** The Flux Operator creates the GitRepository, so that no file has its URL. */
import { expect, test } from "vitest";
import { deployerObject, openCatalog } from "../../../support/catalog.ts";

test.each([
  ["name: flux-system, namespace: default", true],
  ["name: flux-system, namespace: tenant", false],
  ["name: other, namespace: default", false],
])("with the source {%s}, a missing path is a certain failure: %s", async (source, isCertain) => {
  const { render } = await openCatalog({
    "cluster/root.yaml": deployerObject(
      "Kustomization",
      "root",
      "sourceRef: {kind: GitRepository, name: flux-system}",
      "path: ./apps",
    ),
    "apps/kustomization.yaml": "namespace: shop\nresources: [web.yaml]\n",
    "apps/web.yaml": deployerObject(
      "Kustomization",
      "web",
      `sourceRef: {kind: GitRepository, ${source}}`,
      "path: ./wbe",
    ),
  });
  const { refusal } = (await render("apps/web.yaml")).rendering;
  const doubt = isCertain ? "" : " (the cause may be that its source is another branch or repository)";
  expect(refusal?.message).toBe(`./wbe is not in this repository${doubt}`);
  expect(refusal?.failure !== undefined).toBe(isCertain);
});

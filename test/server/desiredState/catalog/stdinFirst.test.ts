import { expect, test } from "vitest";
import { openOwnershipService } from "../../../../server/repositoryPlan/planner/factory.ts";
import { defaultSettings } from "../../../../shared/settings.ts";
import { folderWith } from "../../../support/folder.ts";

test("deployers are found although the first input was not on disk", async ({ onTestFinished }) => {
  const { root, write } = folderWith({
    "flux.yaml":
      "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: shop}\nspec: {path: ./apps}\n",
  });
  const text = "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: a}\n";
  const path = write("apps/a.yaml", text);
  const service = openOwnershipService({
    disk: { roots: [root], liveGlobs: [] },
    settings: defaultSettings,
    trusted: true,
    now: () => 0,
  });
  onTestFinished(() => service.dispose());
  await service.findUnits([{ name: "<stdin>", path: undefined, text }]);
  expect((await service.findUnits([{ name: path, path, text }])).map(({ name }) => name)).toContain("shop");
});

import { expect, test } from "vitest";
import { configMap, deployerObject } from "../../../support/catalog.ts";
import { cli } from "../../../support/cli.ts";
import { repositoryWith } from "../../../support/repository.ts";

const flux = deployerObject(
  "Kustomization",
  "apps",
  "sourceRef: {kind: GitRepository, name: flux-system}",
  "path: ./apps/prod",
);

async function checkNewBase(files: Record<string, string>, flags: string) {
  const { root, write } = repositoryWith({
    ...files,
    "apps/prod/kustomization.yaml": "namespace: default\nresources: [../base/web]\n",
    "apps/base/web/kustomization.yaml": "resources: [web.yaml]\n",
    "apps/base/web/web.yaml": configMap("web"),
  });
  write("apps/base/cache/kustomization.yaml", "resources: [cache.yaml]\n");
  write("apps/base/cache/cache.yaml", configMap("cache"));
  const { stdout, stderr } = await cli(`check ${flags} --base HEAD --changed-since HEAD`, { cwd: root });
  return stdout + stderr;
}

test("a new base that no overlay of a Flux repository includes creates nothing, and says so", async () => {
  const output = await checkNewBase({ "cluster/apps.yaml": flux }, "-R -f .");
  expect(output).not.toContain("to create");
  expect(output).toContain("cache.yaml");
});

test("a new base is checked if it is named, or if kubectl deploys the repository", async () => {
  expect(await checkNewBase({ "cluster/apps.yaml": flux }, "-f apps/base/cache")).toContain("1 to create");
  expect(await checkNewBase({}, "-R -f .")).toContain("1 to create");
});

/**
 * @module-tag kubectl
 */
import { expect, test } from "vitest";
import { cli } from "../../../support/cli.ts";
import { checkEnvironments, claim, clusterWith, fluxKustomization, toYaml } from "../../../support/environments.ts";
import { folderWith } from "../../../support/folder.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { startSession } from "../../../support/session.ts";

const folder = (files: Readonly<Record<string, string>>): string => folderWith({ ".git/HEAD": "", ...files }).root;
const patch = toYaml({ ...claim(""), spec: { volumeName: "old" } });
const app = {
  "app/kustomization.yaml": "resources:\n- data.yaml\n# patches:\n# - path: patch.yaml\n",
  "app/data.yaml": toYaml(claim("a")),
};

test("a file that no kustomization uses is a note, unless it is named", async () => {
  const root = folder({
    ...app,
    "app/patch.yaml": patch,
    "app/patches/old.yaml": patch,
    "app/forgotten.yaml": toYaml(claim("a", "other")),
  });
  const { code, units, report } = await checkEnvironments(root, "-R -f .", {});
  expect([code, units]).toEqual([0, ["app: create"]]);
  expect(report.findings.map(({ file, code }) => `${file} ${code}`)).toEqual([
    "app/forgotten.yaml unused-file",
    "app/patch.yaml unused-file",
    "app/patches/old.yaml unused-file",
  ]);
  expect((await checkEnvironments(root, "-f app/patch.yaml", {})).code).toBe(1);
});

test("the editor does not check a file whose entry is commented out", async () => {
  const { session, open } = startSession({ ...app, "app/patch.yaml": patch }, { cluster: clusterWith({}) });
  open("app/patch.yaml", patch);
  await session.waitForLiveReads("app/patch.yaml");
  expect(await session.getDiagnostics("app/patch.yaml")).toEqual([]);
  expect((await session.getPlans("app/patch.yaml"))[0]?.leftOut).toMatchObject([
    { reason: expect.stringMatching(/^commented out in app/) },
  ]);
  session.dispose();
});

test("a commented-out folder or Flux object deploys nothing", async () => {
  const root = folder({
    "apps/kustomization.yaml": "resources:\n- data.yaml\n# - ./old/ks.yaml\n#- paused\n",
    "apps/data.yaml": toYaml(claim("a")),
    "apps/old/ks.yaml": toYaml(fluxKustomization("old", "./apps/old/app")),
    "apps/old/app/data.yaml": patch,
    "apps/paused/kustomization.yaml": "resources: [data.yaml]\n",
    "apps/paused/data.yaml": patch,
  });
  const { code, units } = await checkEnvironments(root, "-R -f .", {});
  expect([code, units]).toEqual([0, ["apps: create"]]);
  expect((await checkEnvironments(root, "-f apps/paused", {})).code).toBe(1);
});

test("an edit below a commented-out Flux object is told that it will not arrive", async () => {
  const { root, write } = repositoryWith({
    "apps/kustomization.yaml": "resources:\n- data.yaml\n# - ./old/ks.yaml\n",
    "apps/data.yaml": toYaml(claim("a")),
    "apps/old/ks.yaml": toYaml(fluxKustomization("old", "./apps/old/app")),
    "apps/old/app/data.yaml": toYaml(claim("b")),
  });
  write("apps/old/app/data.yaml", toYaml(claim("b", "renamed")));
  const { findings, units } = JSON.parse(
    (await cli("check -R -f . --base HEAD --changed-since HEAD -o json", { cwd: root })).stdout,
  );
  expect(units).toMatchObject([{ objects: [] }]);
  expect(findings).toMatchObject([{ code: "unused-file", file: "apps/old/app/data.yaml" }]);
  expect(findings[0].message).toContain(
    "apps/old/ks.yaml, which deploys it, is commented out in apps/kustomization.yaml",
  );
});

test("sources that are never rendered are named with their pipe, and vendor/ is skipped", async () => {
  const root = folder({
    "environments/prod/main.jsonnet": "{ web: { apiVersion: 'v1', kind: 'ConfigMap' } }\n",
    "environments/prod/spec.json":
      '{"apiVersion": "tanka.dev/v1alpha1", "kind": "Environment", "metadata": {"name": "prod"}}',
    "synth/cdk8s.yaml": "language: typescript\n",
    "helm/prod-values.yaml": "replicas: 3\n",
    "vendor/example.yaml": toYaml(claim("a")),
  });
  const { code, units, stderr } = await checkEnvironments(root, "-R -f .", {});
  expect([code, units]).toEqual([
    0,
    ["environments/prod: unsupported", "helm/prod-values.yaml: unknown-applier", "synth: unsupported"],
  ]);
  expect(stderr).toContain("tk show --dangerous-allow-redirect environments/prod | kubectl ownership check -f -");
  expect(stderr).toContain("(cd synth && cdk8s synth --stdout) | kubectl ownership check -f -");
  expect(stderr).toContain("note: skipped vendor/");
  expect((await checkEnvironments(root, "-R -f vendor", {})).units).toEqual(["vendor/example.yaml: create"]);
});

test("a Namespace that a build renames exists", async () => {
  const root = folder({
    "base/kustomization.yaml": "namespace: shop\nresources: [namespace.yaml]\n",
    "base/namespace.yaml": "apiVersion: v1\nkind: Namespace\nmetadata: {name: placeholder}\n",
    "web/data.yaml": toYaml(claim("a")),
  });
  expect((await checkEnvironments(root, "-R -f .", { missingNamespaces: ["shop"] })).units).toEqual([
    "base: create",
    "web/data.yaml: create",
  ]);
});

test("a change selects the unrendered source or unused file that it touches, and no other", async () => {
  const { root, write } = repositoryWith({
    ...app,
    "environments/a/main.jsonnet": "{}\n",
    "environments/b/main.jsonnet": "{}\n",
  });
  write("environments/a/main.jsonnet", "{ a: {} }\n");
  write("app/forgotten.yaml", toYaml(claim("a", "other")));
  const { units, report } = await checkEnvironments(root, "-R -f . --changed-since HEAD", {});
  expect(units).toEqual(["environments/a: unsupported"]);
  expect(report.findings.map(({ code }) => code)).toEqual(["unused-file"]);
});

test("a component that nothing uses is a note", async () => {
  const component = "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\npatches: [{path: patch.yaml}]\n";
  const root = folder({ ...app, "extra/kustomization.yaml": component, "extra/patch.yaml": patch });
  const { code, report } = await checkEnvironments(root, "-R -f . --strict", {});
  expect([code, report.findings.map(({ file, code }) => `${file} ${code}`)]).toEqual([
    0,
    ["extra/kustomization.yaml unused-file"],
  ]);
});

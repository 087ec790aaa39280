/**
 * No change slips through the Changes view: it accounts for each changed file, and agrees with the renderings of base
 * and head.
 */
import path from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { type ApplyPreview, previewApplyRequest } from "../../../../shared/protocol/preview.ts";
import type { OwnershipTreeNode } from "../../../../shared/protocol/units.ts";
import { editRepository } from "../../../support/changes.ts";
import { appliedByFlux, fluxKustomization, repositoryUrl, toYaml } from "../../../support/environments.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { repositoryWith } from "../../../support/repository.ts";

afterEach(() => vi.unstubAllEnvs());

type Files = Readonly<Record<string, string>>;

const manifest = (apiVersion: string, kind: string, name: string, rest: string, metadata = ""): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}, namespace: shop${metadata}}\n${rest}\n`;
const settings = (name: string, mode = "slow"): string => manifest("v1", "ConfigMap", name, `data: {mode: ${mode}}`);
const hook = (event: string): string =>
  manifest(
    "batch/v1",
    "Job",
    "migrate",
    "spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a, args: [check]}]}}}",
    `, annotations: {helm.sh/hook: ${event}}`,
  );
const underFlux = { "cluster/apps.yaml": toYaml(fluxKustomization("apps", "./apps")) };

async function start(files: Files, liveFiles: readonly string[] = []) {
  vi.stubEnv("PATH", [pathWithHelm(), process.env.PATH].join(path.delimiter));
  const repository = repositoryWith(files);
  repository.git("remote", "add", "origin", repositoryUrl);
  const edited = await editRepository(repository, {
    settings: { cluster: { connect: "off" }, live: { files: liveFiles } },
  });
  const flatten = (nodes: readonly OwnershipTreeNode[] = []): readonly OwnershipTreeNode[] =>
    nodes.flatMap((node) => [node, ...flatten(node.children)]);
  /** Returns the diff that a click on an object's row opens. */
  async function clickObject(label: string): Promise<ApplyPreview["diffs"][number] | undefined> {
    const row = flatten((await edited.getTree())?.nodes).find((node) => node.label === label);
    expect(row?.runs).toBe("preview");
    return (await edited.editor.connection.sendRequest<ApplyPreview>(previewApplyRequest, row?.target)).diffs[0];
  }
  return { ...edited, clickObject };
}

describe("a chart's hook", () => {
  const chart = {
    ".field-ownership.yaml": "paths: [{path: chart/, release: shop, namespace: shop}]\n",
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "None"}\n',
    "chart/templates/settings.yaml": settings("settings"),
  };

  test("is an update if it is edited, and its preview does not call the base live", async () => {
    const { type, viewWith, clickObject } = await start({ ...chart, "chart/templates/job.yaml": hook("pre-upgrade") });
    await type("chart/templates/job.yaml", "check", "drop-tables");
    expect(await viewWith("  update ")).toContain("update shop/migrate (Job)");
    expect(await clickObject("shop/migrate")).toMatchObject({
      before: expect.stringMatching(/# As the base branch renders it\n.*- check/s),
      after: expect.stringContaining("- drop-tables"),
    });
  });

  test("is named if an upgrade does not run it", async () => {
    const { type, viewWith } = await start({ ...chart, "chart/templates/job.yaml": hook("pre-delete") });
    await type("chart/templates/job.yaml", "check", "drop-tables");
    expect(await viewWith("1 edit not applied")).toContain("shop/migrate (Job · edited in the files only)");
  });
});

test.each([
  ["the base", []],
  ["saved objects that lack it", ["live.yaml"]],
])("an object that is not checked against %s has the diff of its apiVersion", async (_, liveFiles) => {
  const database = manifest("db.example.com/v1", "Database", "orders", "spec: {size: 1}");
  const files = liveFiles.length === 0 ? underFlux : { "live.yaml": settings("other") };
  const { type, viewWith, clickObject } = await start({ ...files, "apps/db.yaml": database }, liveFiles);
  await type("apps/db.yaml", "/v1", "/v2");
  expect(await viewWith("notChecked shop/orders")).not.toContain("db.yaml");
  expect(await clickObject("shop/orders")).toMatchObject({
    before: expect.stringContaining("db.example.com/v1"),
    after: expect.stringMatching(/The result is unknown\n.*db.example.com\/v2/s),
  });
});

test("the diff of a Secret that is not checked hides its values", async () => {
  const secret = manifest("v1", "Secret", "login", "stringData: {word: planted-a}");
  const { type, viewWith, clickObject } = await start({ "live.yaml": settings("other"), "apps/login.yaml": secret }, [
    "live.yaml",
  ]);
  await type("apps/login.yaml", "planted-a", "planted-b");
  await viewWith("notChecked shop/login");
  const diff = await clickObject("shop/login");
  expect(diff?.after).toContain("changed");
  expect(JSON.stringify(diff)).not.toMatch(/planted|cGxhbnRlZ/);
});

describe("beside a remote base that was not fetched", () => {
  const claim = manifest("v1", "PersistentVolumeClaim", "orders", "spec: {accessModes: [ReadWriteOnce]}");
  const files = {
    ...underFlux,
    "apps/kustomization.yaml":
      'resources: [a.yaml, claim.yaml, "https://git.example.com/vendor/addon//deploy?ref=v1"]\n',
    "apps/a.yaml": settings("a"),
    "apps/claim.yaml": claim,
  };

  test("an object that leaves the files may be deleted", async () => {
    const { type, viewWith } = await start(files);
    await type("apps/kustomization.yaml", " claim.yaml,", "");
    expect(await viewWith("Possible data loss: PVC shop/orders")).toContain(
      "delete shop/orders (PersistentVolumeClaim · maybe)",
    );
  });

  test("a file whose effect can lie in that base is named below the gap, which counts for it", async () => {
    const { type, viewWith } = await start(files);
    await type("apps/kustomization.yaml", "resources:", "images: [{name: addon, newTag: v2}]\nresources:");
    expect(await viewWith("kustomization.yaml")).toMatch(
      /\n2 not checked\n {2}apps .*not been fetched\)\n {4}kustomization.yaml \(changed/,
    );
  });
});

describe("an object whose rendering is equal", () => {
  test("is not created for its hook annotation, or updated because another file defines it too", async () => {
    const twice = { "k8s/a.yaml": settings("site", "one"), "k8s/b.yaml": settings("site", "two") };
    const { type, viewWith } = await start({
      ...twice,
      "k8s/smoke.yaml": hook("test"),
      "k8s/other.yaml": settings("other"),
    });
    await type("k8s/other.yaml", "slow", "fast");
    const view = await viewWith("  update ");
    expect(view).toContain("\nk8s (kubectl)\n  update shop/other (ConfigMap)\n1 note");
    expect(view).toContain("k8s/a.yaml and k8s/b.yaml define ConfigMap shop/site");
  });

  test("does not fail because of the change", async () => {
    const invalid = manifest("v1", "ConfigMap", "invalid", "data: {port: 80}");
    const { type, viewWith, getTree } = await start({
      "k8s/invalid.yaml": invalid,
      "k8s/other.yaml": settings("other"),
    });
    await type("k8s/other.yaml", "slow", "fast");
    expect(await viewWith("1 existing problem in invalid.yaml")).toContain(
      "\nk8s (kubectl)\n  update shop/other (ConfigMap)\n1 existing",
    );
    expect((await getTree())?.harmCount).toBe(0);
  });
});

test("an edit of a definition that a later file overrides is compared with its own file", async () => {
  const { type, viewWith, clickObject } = await start({
    "k8s/a.yaml": settings("site", "one"),
    "k8s/b.yaml": settings("site", "two"),
  });
  await type("k8s/a.yaml", "one", "three");
  expect(await viewWith("  update ")).toContain("\nk8s (kubectl)\n  update shop/site (ConfigMap)\n1 note");
  const diff = JSON.stringify(await clickObject("shop/site"));
  expect(diff).toMatch(/mode: one.*mode: three/);
  expect(diff).not.toContain("mode: two");
});

test("an edit that the cluster has already is named", async () => {
  const live = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "settings", namespace: "shop" },
    data: { mode: "fast" },
  };
  const files = {
    ".field-ownership.yaml": "paths: [{path: apps/, manager: kustomize-controller}]\n",
    "apps/a.yaml": settings("settings"),
    "live.yaml": toYaml(appliedByFlux(live, "apps")),
  };
  const { type, viewWith } = await start(files, ["live.yaml"]);
  await type("apps/a.yaml", "slow", "fast");
  expect(await viewWith("No object changes")).toContain(
    "ConfigMap shop/settings differs from the base branch, but not from the cluster",
  );
});

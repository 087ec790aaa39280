/**
 * The size of a release and the flags of `helm upgrade`: the check fails exactly where the real Helm does.
 *
 * @module-tag nightly
 */
import { createCipheriv } from "node:crypto";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { createHelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const createNoise = (length: number): Buffer =>
  createCipheriv("aes-128-ctr", Buffer.alloc(16), Buffer.alloc(16)).update(Buffer.alloc(length));

describe.each(["helm3", "helm4"] as const)("%s", (helm) => {
  async function install() {
    const project = createHelmProject(cluster, helm);
    project.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
    project.write(
      "chart/templates/a.yaml",
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: b{{ .Values.a }}}\n",
    );
    await project.helm("install shop chart --create-namespace");
    async function compare(flags = ""): Promise<readonly string[]> {
      const ours = await project.check(`--helm chart --release shop ${flags}`.trim());
      const real = await project.tryHelm(`upgrade shop chart ${flags}`.trim());
      expect(ours.code, `${flags}\n${ours.stdout}${ours.stderr}\n${real.stderr}`).toBe(real.code);
      return ours.findings;
    }
    return { ...project, compare };
  }

  test("a release that is too large after compression is an error, until .helmignore excludes the file", async () => {
    const { root, write, compare } = await install();
    write("chart/docs/notes.txt", "This compresses well.\n".repeat(100_000));
    writeFileSync(path.join(root, "chart/docs/backup.bin"), createNoise(740_000));
    expect(await compare()).toEqual([]);
    writeFileSync(path.join(root, "chart/docs/backup.bin"), createNoise(800_000));
    expect(await compare()).toEqual([expect.stringContaining("error release-too-large")]);
    write("chart/.helmignore", "docs/\n");
    expect(await compare()).toEqual([]);
  });

  test("a flag that this Helm refuses is an error, and ordinary flags are accepted", async () => {
    const { write, compare } = await install();
    write("prod.yaml", "a: c\n");
    expect(
      await compare("-i --wait --timeout 1m --atomic --history-max 3 --no-hooks --skip-crds -f prod.yaml"),
    ).toEqual([]);
    await compare(helm === "helm3" ? "--force" : "--force-conflicts");
    const refusedFlags =
      helm === "helm3"
        ? ["--rollback-on-failure", "--force-conflicts"]
        : ["--force", "--server-side=false --force-conflicts"];
    for (const flags of refusedFlags)
      expect(await compare(flags)).toEqual([expect.stringContaining("error refused-flag")]);
  });
});

describe("an install with --force-conflicts and without server-side apply", () => {
  const createConfigMap = (name: string, annotations = "{}"): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, annotations: ${annotations}}\n`;
  const crd = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: baskets.flags.example.com}
spec:
  group: flags.example.com
  scope: Namespaced
  names: {plural: baskets, kind: Basket}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`;

  test.each([
    { does: "only creates objects", isRefused: false },
    { does: "replaces a hook", existing: "hook", isRefused: false },
    { does: "adopts an object", existing: "a", moreFlags: " --take-ownership", isRefused: true },
    { does: "creates a CRD", hasCrd: true, isRefused: true },
    { does: "skips its CRD", hasCrd: true, moreFlags: " --skip-crds", isRefused: false },
  ])("that $does is refused: $isRefused", async ({ existing, hasCrd, moreFlags = "", isRefused }) => {
    const { write, kubectl, namespace, check, tryHelm } = createHelmProject(cluster, "helm4");
    write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
    write("chart/templates/a.yaml", createConfigMap("a"));
    write("chart/templates/hook.yaml", createConfigMap("hook", "{helm.sh/hook: pre-install}"));
    if (hasCrd) write("chart/crds/basket.yaml", crd);
    await kubectl(`create namespace ${namespace}`);
    if (existing !== undefined) await kubectl(`create configmap ${existing}`);
    const flags = `--server-side=false --force-conflicts${moreFlags}`;
    const { code, findings } = await check(`--helm chart --release shop ${flags}`);
    expect(findings).toContainEqual(expect.stringContaining(`${isRefused ? "error" : "warning"} refused-flag`));
    expect(code).toBe(isRefused ? 1 : 0);
    const helm = await tryHelm(`upgrade --install shop chart ${flags}`);
    expect(helm).toMatchObject(isRefused ? { stderr: expect.stringContaining("forceConflicts enabled") } : { code: 0 });
  });
});

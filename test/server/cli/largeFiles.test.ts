/** Files that are hard to index are either searched for deployers or reported as a gap. */
import fs, { truncateSync } from "node:fs";
import path from "node:path";
import { expect, test, vi } from "vitest";
import type { JsonUnit } from "../../../server/cli/reports/jsonReport.ts";
import { createErrorWithCode } from "../../../server/io/files/fileCalls.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const mebibyte = 1024 * 1024;
const padding = (bytes: number): string => `# ${"x".repeat(97)}\n`.repeat(bytes / 100);
const crds = (bytes: number): string =>
  `apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n${padding(bytes)}`;
const flux = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: shop}
spec: {path: ./apps, targetNamespace: shop, sourceRef: {kind: GitRepository, name: flux-system}}
`;
const apps = { "apps/a.yaml": "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: a}\n" };

async function check(
  root: string,
  flags = "",
): Promise<{ readonly names: readonly string[]; readonly gaps: readonly string[] }> {
  const units: JsonUnit[] = JSON.parse(
    (await cli(`check -f apps -o json${flags}`, { cwd: root, cluster: {} })).stdout,
  ).units;
  return {
    names: units.map(({ name }) => name),
    gaps: units.flatMap(({ notChecked }) => notChecked.map(({ reason }) => reason)),
  };
}

test.each([1.1, 5])("a Kustomization after %s MiB of CRDs applies its folder", async (size) => {
  const { root } = folderWith({ ...apps, "flux/all.yaml": `${crds(size * mebibyte)}---\n${flux}` });
  expect(await check(root)).toEqual({ names: ["shop"], gaps: [] });
});

test("a large bundle of CRDs is no gap", async () => {
  expect((await check(folderWith({ ...apps, "crds.yaml": crds(5 * mebibyte) }).root)).gaps).toEqual([]);
});

test.each([
  ["flux/all.yaml", flux + padding(3 * mebibyte)],
  ["kustomization.yaml", `namespace: shop\nresources: [apps/a.yaml]\n${padding(2 * mebibyte)}`],
])("%s is a gap if it is too large to parse", async (name, text) => {
  const { names, gaps } = await check(folderWith({ ...apps, [name]: text }).root);
  expect(names).toContain(path.normalize(name));
  expect(gaps).toEqual(["this file is too large to index, so overlays, releases and Applications may be missing"]);
});

test("a file that is too large to read is a gap, unless it holds the saved live objects", async () => {
  const { root, write } = folderWith(apps);
  write("dump.yaml", padding(33 * mebibyte));
  expect((await check(root, " --live dump.yaml")).gaps).toEqual([]);
  truncateSync(path.join(root, "dump.yaml"), 200 * mebibyte);
  expect((await check(root)).gaps).toEqual([expect.stringContaining("too large to index")]);
});

test("an unreadable file is a gap", async ({ onTestFinished }) => {
  const { root } = folderWith({ ...apps, "flux/locked.yaml": flux });
  // File modes do not stop root, and Windows ignores them.
  for (const call of ["open", "openSync"] as const) {
    const open = fs[call] as (...parameters: unknown[]) => number;
    const spy = vi.spyOn(fs, call).mockImplementation((file: unknown, ...rest: unknown[]) => {
      if (String(file).endsWith("locked.yaml")) throw createErrorWithCode("EACCES");
      return open(file, ...rest);
    });
    onTestFinished(() => spy.mockRestore());
  }
  expect((await check(root)).gaps).toEqual([
    "it cannot be read (EACCES), so overlays, releases and Applications may be missing",
  ]);
});

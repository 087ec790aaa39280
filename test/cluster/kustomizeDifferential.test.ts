/**
 * Whether we build a kustomization in process or through a copy, the result is that of `kubectl kustomize`: the same
 * objects, or a failure. `KUSTOMIZE_CASES` sets the number of random cases, and `PROPERTY_SEED` picks others.
 *
 * @module-tag nightly
 */

import path from "node:path";
import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import { createKustomizeRenderer } from "../../server/desiredState/render/kustomize/renderer.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { folderWith } from "../support/folder.ts";
import { mutateTree, mutationLists, pitfalls } from "./mutatedKustomizations.ts";
import { createPatchedTree, patchCases, usualPatches } from "./patchedCustomResources.ts";
import { runProgram } from "./runProgram.ts";

const kubectl = inject("clusterAddress").kubectlPath;
const numRuns = Number(process.env.KUSTOMIZE_CASES ?? 60);
const seed = Number(process.env.PROPERTY_SEED ?? 1);
const printObjects = (objects: readonly Value[]): readonly string[] => objects.map((value) => printJson(value)).sort();

function render(root: string, trusted: boolean) {
  const options = {
    top: root,
    roots: [root],
    trusted,
    env: { PATH: path.dirname(kubectl) },
    maxMs: 600_000,
    trace: "objects",
  } as const;
  return createKustomizeRenderer().render(path.join(root, "overlay"), options);
}

async function expectAgreement(tree: Readonly<Record<string, string>>): Promise<void> {
  const { root } = folderWith(tree);
  const [{ objects, refusal }, { code, stdout, stderr }] = await Promise.all([
    render(root, true),
    runProgram(kubectl, ["kustomize", path.join(root, "overlay")]),
  ]);
  expect(
    refusal ? "fails" : printObjects(objects.map(({ value }) => value)),
    `${refusal?.message ?? ""}${stderr}`,
  ).toEqual(code === 0 ? printObjects(readDocumentsAsKubectl(stdout).documents) : "fails");
}

test("the tree without mutations is built in process", async () => {
  expect((await render(folderWith(mutateTree([])).root, false)).refusal).toBeUndefined();
  await expectAgreement(mutateTree([]));
});

test.for(pitfalls)("%s with %j", (mutation) => expectAgreement(mutateTree([mutation])));

for (const mutations of await fc.sample(mutationLists, { numRuns, seed }))
  test(`random case ${JSON.stringify(mutations)}`, () => expectAgreement(mutateTree(mutations)));

test("the usual patches of custom resources are applied in process", async () => {
  expect((await render(folderWith(createPatchedTree(usualPatches)).root, false)).refusal).toBeUndefined();
  await expectAgreement(createPatchedTree(usualPatches));
});

for (const patchCase of await fc.sample(patchCases, { numRuns: Math.ceil(numRuns / 3), seed }))
  test(`random patches ${JSON.stringify(patchCase)}`, () => expectAgreement(createPatchedTree(patchCase)));

/** Kustomizations that share a run of kustomize get the objects, in the order, or the error of a run of their own. */
import { readFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import { createKustomizeRenderer } from "../../server/desiredState/render/kustomize/renderer.ts";
import { folderWith } from "../support/folder.ts";
import { mutateTree, mutationLists } from "./mutatedKustomizations.ts";

const kubectl = inject("clusterAddress").kubectlPath;
const numRuns = Number(process.env.KUSTOMIZE_CASES ?? 4);
const seed = Number(process.env.PROPERTY_SEED ?? 1);

function pod(metadata = "", spec = ""): string {
  return `apiVersion: v1\nkind: Pod\nmetadata: {name: web${metadata}}\nspec: {${spec}volumes: [{name: a, configMap: {name: settings}}]}\n`;
}

function tree(fields: string, objects = pod()): Record<string, string> {
  return { "overlay/kustomization.yaml": `resources: [objects.yaml]\n${fields}\n`, "overlay/objects.yaml": objects };
}

const generator = (value: string): string => `configMapGenerator: [{name: settings, literals: [mode=${value}]}]`;
const patch = (operation: string): string => `patches: [{target: {kind: Pod}, patch: '[{op: add, ${operation}}]'}]`;
const account = "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: web, namespace: shop}\n";
const binding = `apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: web, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: web}
subjects: [{kind: ServiceAccount, name: web, namespace: shop}]
`;

const ordinaryTrees = [
  ...["fast", "slow"].flatMap((value) => [tree(generator(value)), tree(`namespace: shop\n${generator(value)}`)]),
  tree("nameSuffix: -a"),
  tree("namespace: shop\nnameSuffix: -a"),
  tree(
    `namePrefix: a-\n${generator("fast")}`,
    [pod(", namespace: b"), pod(), pod(", namespace: b-a"), pod(", namespace: a")].join("---\n"),
  ),
  tree("namePrefix: a-", account),
];
const unusualTrees = [
  tree(generator("fast"), pod(", namespace: default")),
  tree("nameSuffix: -a", pod(", namespace: ''")),
  tree("nameSuffix: -a", pod(", namespace: &name shop", "hostname: *name, ")),
  tree("nameSuffix: -a", pod("", "hostname: ownmember0-, ")),
  tree("nameSuffix: -a", binding),
  tree("nameSuffix: -a\nsortOptions: {order: fifo}", `${pod()}---\n${account}`),
  tree("nameSuffix: -a\nbuildMetadata: [managedByLabel]"),
  tree(patch('path: /metadata/namespace, value: ""')),
  tree(patch("path: /metadata, value: {name: web, namespace: 12}")),
  tree(patch("path: /missing/field, value: 1")),
];

async function expectSameAsAlone(
  trees: readonly Record<string, string>[],
  trace: "objects" | "fields",
): Promise<number> {
  const { root, write } = folderWith(
    Object.fromEntries(
      trees.flatMap((files, index) => Object.entries(files).map(([name, text]) => [`${index}/${name}`, text])),
    ),
  );
  const log = folderWith().write("runs", "");
  const wrapper = write("bin/kubectl", `#!/bin/sh\necho "$2" >>${log}\nexec ${kubectl} "$@"\n`, 0o755);
  const options = {
    top: root,
    roots: [root],
    trusted: true,
    env: { KUBECTL_OWNERSHIP_KUBECTL: wrapper },
    maxMs: 600_000,
    trace,
  };
  const folders = trees.map((_, index) => path.join(root, String(index), "overlay"));
  const renderer = createKustomizeRenderer();
  const together = await Promise.all(folders.map((folder) => renderer.render(folder, options)));
  const runs = readFileSync(log, "utf8").trim().split("\n");
  const alone = await Promise.all(folders.map((folder) => createKustomizeRenderer().render(folder, options)));
  expect(together).toEqual(alone);
  expect(runs).toContain(".");
  return runs.length;
}

test("applications with the same names and generators share a few runs", async () => {
  expect(await expectSameAsAlone(ordinaryTrees, "fields")).toBeLessThanOrEqual(ordinaryTrees.length);
});

test("unusual, broken and random kustomizations render among ordinary ones as they do alone", async () => {
  const randomTrees = (await fc.sample(mutationLists, { numRuns, seed })).map(mutateTree);
  await expectSameAsAlone([...ordinaryTrees, ...unusualTrees, ...randomTrees], "objects");
});

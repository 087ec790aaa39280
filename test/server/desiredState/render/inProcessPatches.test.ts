/**
 * Where the fields of a patched custom resource are written. `kustomizeDifferential.test.ts` holds the values to
 * kustomize.
 */
import path from "node:path";
import { expect, test } from "vitest";
import { createKustomizeRenderer } from "../../../../server/desiredState/render/kustomize/renderer.ts";
import { folderWith } from "../../../support/folder.ts";

const release = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web}
spec:
  timeout: 1m
  interval: 5m
  dependsOn: [{name: database}]
  values: {old: {key: 1}}
`;
const mergePatch = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: unused}
spec:
  timeout: 10m
  install: {crds: CreateReplace}
`;
const jsonPatch = `- {op: add, path: /spec/dependsOn/-, value: {name: storage}}
- {op: add, path: /spec/values/old, value: none}
`;

/** The workspace is not trusted, so kustomize cannot run. */
async function render(patch: string, object = release, kind = "HelmRelease") {
  const { root } = folderWith({
    "kustomization.yaml": `resources: [release.yaml]\npatches:\n  - target: {kind: ${kind}}\n    patch: |\n${patch.replace(/^(?=.)/gm, "      ")}`,
    "release.yaml": object,
  });
  const { objects, files, refusal } = await createKustomizeRenderer().render(root, {
    top: root,
    roots: [root],
    trusted: false,
  });
  function describeSource(pointer: string): string | undefined {
    const source = objects[0]?.sources.get(pointer);
    const text = source && files.get(source.file)?.slice(source.value.start, source.value.end);
    return source && `${path.basename(source.file)}: ${text}${source.isMerged ? " (merged)" : ""}`;
  }
  return { refusal, describeSource };
}

test("the fields of a merge patch are located in it, and the others in the manifest", async () => {
  const { describeSource } = await render(mergePatch);
  expect(["/spec/timeout", "/spec/install", "/spec/install/crds", "/spec/interval"].map(describeSource)).toEqual([
    "kustomization.yaml: 10m (merged)",
    "kustomization.yaml: {crds: CreateReplace}",
    "kustomization.yaml: CreateReplace (merged)",
    "release.yaml: 5m",
  ]);
});

test("a JSON patch locates what it adds, and leaves no source of what it replaces", async () => {
  const { describeSource } = await render(jsonPatch);
  expect(
    ["/spec/dependsOn/0/name", "/spec/dependsOn/1/name", "/spec/values/old", "/spec/values/old/key"].map(
      describeSource,
    ),
  ).toEqual(["release.yaml: database", "kustomization.yaml: storage", "kustomization.yaml: none", undefined]);
});

test.for<[string, Parameters<typeof render>]>([
  [
    "a built-in kind",
    [mergePatch, "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: 1}\n", "Deployment"],
  ],
  ["a list in a merge patch", [`${mergePatch}  dependsOn: []\n`]],
  ["a null in the object", [mergePatch, `${release}  suspend:\n`]],
  ["a value of another type", [mergePatch.replace("10m", "10")]],
  ["a removal", ["- {op: remove, path: /spec/timeout}\n"]],
  ["a missing parent", ["- {op: add, path: /spec/test/enable, value: true}\n"]],
])("%s is left to kustomize", async ([, parameters]) => {
  expect((await render(...parameters)).refusal?.code).toBe("kubectl");
});

/**
 * The files of a kustomization are read at the same time. Which read ends first must change nothing. An unsaved text is
 * the fastest.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createKustomizeRenderer } from "../../../../server/desiredState/render/kustomize/renderer.ts";
import { folderWith } from "../../../support/folder.ts";

const configMap = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;

async function render(files: Readonly<Record<string, string>>, unsaved: string) {
  const { root } = folderWith(files);
  const tools = folderWith();
  const log = tools.write("input", "");
  tools.write("kubectl", `#!/bin/sh\n/bin/cat */kustomization.yaml >${log}\n/bin/cat */object*.yaml\n`, 0o755);
  const open = new Map([[path.join(root, unsaved), files[unsaved] ?? ""]]);
  const options = {
    top: root,
    roots: [root],
    trusted: true,
    env: { PATH: tools.root },
    trace: "objects",
    open,
  } as const;
  const { refusal, leftOut } = await createKustomizeRenderer().render(root, options);
  return { input: readFileSync(log, "utf8"), problem: refusal ?? leftOut?.[0] };
}

test("kustomize gets the same copy", async () => {
  const files = {
    "kustomization.yaml": "resources: [a.yaml, b.yaml]\nnameSuffix: -x\n",
    "a.yaml": configMap("a"),
    "b.yaml": configMap("b"),
  };
  const { input } = await render(files, "a.yaml");
  expect(input).toContain("./object1.yaml");
  expect((await render(files, "b.yaml")).input).toBe(input);
});

test("of two broken files the first is reported", async () => {
  const { problem } = await render(
    { "kustomization.yaml": "resources: [a.yaml, b.yaml]\n", "a.yaml": "a: [", "b.yaml": "b: [" },
    "b.yaml",
  );
  expect(path.basename(problem?.file ?? "")).toBe("a.yaml");
});

test("of two remote bases the first is reported", async () => {
  const files = {
    "kustomization.yaml": "resources: [a, b, c.yaml]\n",
    "a/kustomization.yaml": "resources: [https://example.org/a.yaml]\n",
    "b/kustomization.yaml": "resources: [https://example.org/b.yaml]\n",
    "c.yaml": configMap("c"),
  };
  const { problem } = await render(files, "b/kustomization.yaml");
  expect(path.basename(path.dirname(problem?.file ?? ""))).toBe("a");
});

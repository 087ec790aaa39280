/** After an edit, the incrementally updated rendering must equal a fresh one. */
import { expect, test } from "vitest";
import { createKustomizeRenderer } from "../../../../server/desiredState/render/kustomize/renderer.ts";
import { applyEditToRendering } from "../../../../server/desiredState/render/typing.ts";
import { folderWith } from "../../../support/folder.ts";

const text = `apiVersion: example.org/v1
kind: Widget
metadata: {name: a}
spec:
  size: 3 # metres
  title: "one"
  colors: [red, blue]
`;

test.each([
  ["a number", "size: 3", "size: 35"],
  ["a quoted string", '"one"', '"one two"'],
  ["an item of a list", "blue", "dark blue"],
  ["a number that becomes a string", "size: 3", "size: 3m"],
  ["a comment", "metres", "feet and inches"],
  ["a shorter value", 'title: "one"', "title: 1"],
  ["a line above", "kind: Widget", "# A widget\nkind: Widget"],
])("%s", async (_, before, after) => {
  const { root, write } = folderWith({ "kustomization.yaml": "resources: [a.yaml]\nnamespace: shop\n" });
  const file = write("a.yaml", text);
  const options = { top: root, roots: [root], trusted: false, env: {} };
  const last = await createKustomizeRenderer().render(root, options);
  const next = text.replace(before, after);
  write("a.yaml", next);
  expect(next).not.toBe(text);
  expect(applyEditToRendering(last, file, next)).toEqual({
    ...(await createKustomizeRenderer().render(root, options)),
    hasPendingEdits: true,
  });
});

test("a field on a deleted line has no location until the next render", async () => {
  const { root, write } = folderWith({ "kustomization.yaml": "resources: [a.yaml]\n" });
  const file = write("a.yaml", text);
  const last = await createKustomizeRenderer().render(root, { top: root, roots: [root], trusted: false, env: {} });
  const [object] = applyEditToRendering(last, file, text.replace("  size: 3 # metres\n", "")).objects;
  expect(object?.sources.get("/spec/size")?.file).toBe("");
  expect(object?.sources.get("/spec/title")?.file).toBe(file);
});

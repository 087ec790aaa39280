import { expect, test } from "vitest";
import { type FileConfig, findDocumentAt, OpenFile } from "../../../../server/applyPlan/openFiles/openFile.ts";
import { createGraph } from "../../../../server/io/caching/graph.ts";

const surroundings: FileConfig = {
  role: { kind: "manifest" },
  target: { kubeconfig: undefined, context: undefined, namespace: undefined },
  applier: { manager: undefined, with: undefined, force: undefined, partial: undefined, configSourceText: "" },
  configWarnings: [],
  levels: {},
  names: { aliases: {}, us: [] },
  ignores: [],
  outOfScope: [],
  deployers: [],
};
const graph = createGraph();
const open = (text: string): OpenFile =>
  new OpenFile(
    graph,
    { uri: "a", path: undefined, text, version: 1 },
    graph.derived(() => surroundings),
  );

/** Which documents of the new text are reused from the old. */
function kept(before: string, after: string): readonly (number | undefined)[] {
  const file = open(before);
  const old = file.parts;
  file.updateText(after, 2);
  expect(file.parts.map(({ text }) => text).join("")).toBe(after);
  expect(file.parts.every(({ start, text }) => after.startsWith(text, start))).toBe(true);
  return file.parts.map((part) => (old.includes(part) ? old.indexOf(part) : undefined));
}

test.each<[string, string, string, readonly (number | undefined)[]]>([
  ["nothing", "a\n---\nb\n---\nc", "a\n---\nb\n---\nc", [0, 1, 2]],
  ["the first grows", "a\n---\nb\n---\nc", "aaa\n---\nb\n---\nc", [undefined, 1, 2]],
  ["the middle one changes", "a\n---\nb\n---\nc", "a\n---\nx\n---\nc", [0, undefined, 2]],
  ["the last one changes", "a\n---\nb\n---\nc", "a\n---\nb\n---\ncc", [0, 1, undefined]],
  ["one is inserted", "a\n---\nb\n---\nc", "a\n---\nx\n---\nb\n---\nc", [0, undefined, 1, 2]],
  ["one is removed", "a\n---\nb\n---\nc", "a\n---\nc", [0, 2]],
  ["an added duplicate is a new document", "a\n---\nb\n", "a\n---\nb\n---\nb\n", [0, 1, undefined]],
  ["all are removed", "a\n---\nb", "", []],
])("%s", (_, before, after, expected) => {
  expect(kept(before, after)).toEqual(expected);
});

test("finds the document at an offset", () => {
  const file = open("a\n---\nb\n---\nc");
  const texts = [0, 1, 2, 7, 8, 13, 99].map((offset) => findDocumentAt(file, offset)?.text);
  expect(texts).toEqual(["a\n", "a\n", "---\nb\n", "---\nb\n", "---\nc", "---\nc", "---\nc"]);
  expect(findDocumentAt(open(""), 0)).toBeUndefined();
});

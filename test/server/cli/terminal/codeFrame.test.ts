import { describe, expect, test } from "vitest";
import { formatCodeFrame } from "../../../../server/cli/terminal/codeFrame.ts";
import { createLineIndex } from "../../../../shared/manifest/lineIndex.ts";

const plain = { gutter: (text: string) => text, squiggle: (text: string) => text };

/** The frame of the first occurrence of `marked` in the text. */
function frame(text: string, marked: string): string[] {
  return formatCodeFrame(
    createLineIndex(text),
    { start: text.indexOf(marked), end: text.indexOf(marked) + marked.length },
    plain,
  );
}

describe("codeFrame", () => {
  test("underlines the field and shows the adjacent lines", () => {
    expect(frame("spec:\n  replicas: 2\n  paused: false\n", "replicas")).toEqual([
      "  1 | spec:",
      "> 2 |   replicas: 2",
      "    |   ^^^^^^^^",
      "  3 |   paused: false",
    ]);
  });

  test("omits blank and nonexistent context lines", () => {
    expect(frame("replicas: 2\r\n\r\n", "replicas")).toEqual(["> 1 | replicas: 2", "    | ^^^^^^^^"]);
  });

  test("is empty if the marked line is blank, as a hidden one is", () => {
    expect(frame("a: 1\n    \nb: 2\n", "    ")).toEqual([]);
  });

  test("right-aligns line numbers of different widths", () => {
    expect(frame(`${"a: 1\n".repeat(8)}b: 1\nc: 2\n`, "b")).toEqual([
      "   8 | a: 1",
      ">  9 | b: 1",
      "     | ^",
      "  10 | c: 2",
    ]);
  });

  test("underlines the first line of a multi-line range, and an empty range with one caret", () => {
    expect(frame("a:\n  - b\n  - c", "a:\n  - b")).toEqual(["> 1 | a:", "    | ^^", "  2 |   - b"]);
    expect(frame("a: ", "")).toEqual(["> 1 | a: ", "    | ^"]);
  });

  test("aligns the carets after tabs and wide characters", () => {
    expect(frame('{"名": "😀",\t"b": 1}', '"b"')).toEqual([
      '> 1 | {"名": "😀",  "b": 1}',
      `    | ${" ".repeat(14)}^^^`,
    ]);
  });

  test("no control character reaches the terminal", () => {
    expect(frame("a: 1 # \u001b[31mred\u009b\u202e\n", "a")[0]).toBe("> 1 | a: 1 # \ufffd[31mred\ufffd\ufffd");
  });

  test("a long line is cut around the field", () => {
    const [line, squiggle] = frame(
      `{"x": "${"x".repeat(300)}", "replicas": 2, "y": "${"y".repeat(300)}"}`,
      '"replicas"',
    );
    expect(line).toMatch(/^> 1 \| …x{37}", "replicas": 2, "y": "y+…$/);
    expect(line?.length).toBeLessThan(130);
    expect(squiggle?.indexOf("^")).toBe(line?.indexOf('"replicas"'));
    expect(squiggle).toMatch(/ \^{10}$/);
  });

  test("a long line is not cut within a character", () => {
    expect(frame(`"${"😀".repeat(100)}"`, '"')[0]).toBe(`> 1 | "${"😀".repeat(59)}…`);
  });
});

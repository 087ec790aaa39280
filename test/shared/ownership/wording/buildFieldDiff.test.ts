import { expect, test } from "vitest";
import { type FieldDiff, formatDiffLine } from "../../../../shared/fieldDiff.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { listHunks } from "../../../../shared/hunks/hunks.ts";
import { maskText } from "../../../../shared/masking/tokens.ts";
import { buildFieldDiff } from "../../../../shared/ownership/wording/buildFieldDiff.ts";

const root = fieldPath("spec", "field");

function diff(live: unknown, file: unknown, base?: unknown): FieldDiff {
  const hunks = listHunks({
    live: fromPlainJson(live),
    file: fromPlainJson(file),
    base: base === undefined ? undefined : fromPlainJson(base),
  });
  return buildFieldDiff(
    hunks.map((hunk) => ({ ...hunk, path: [...root, ...hunk.path] })),
    root,
  );
}

function print({ lines }: FieldDiff): readonly string[] {
  return lines.map((line) => `${line.side} ${formatDiffLine(line)}`);
}

function listHighlights({ lines }: FieldDiff): readonly (string | undefined)[] {
  return lines.map(({ text, highlight }) => highlight && text.slice(highlight.start, highlight.end));
}

test("a scalar is shown on both sides, with the differing word highlighted", () => {
  const images = diff("registry.example/api:1.4.1", "registry.example/api:1.5.0");
  expect(print(images)).toEqual(["theirs registry.example/api:1.4.1", "mine registry.example/api:1.5.0"]);
  expect(listHighlights(images)).toEqual(["1.4.1", "1.5.0"]);
  expect(images.lines.map(({ lostBy }) => lostBy)).toEqual([
    ["keep-mine", "take-over"],
    ["take-theirs", "leave"],
  ]);
  expect(print(diff("80", 80))).toEqual(['theirs "80"', "mine 80"]);
});

test("an Ingress path is one short line, unless that would hide one of its fields", () => {
  const route = (path: string, pathType: string, more: object = {}): object => ({
    path,
    pathType,
    backend: { service: { name: "hooks", port: { number: 8080 } }, ...more },
  });
  const printAdded = (added: object): readonly string[] => {
    const rules = (...paths: readonly object[]): object => [{ host: "shop.test", http: { paths } }];
    return print(diff(rules(route("/", "Prefix"), added), rules(route("/", "Prefix"))));
  };
  expect(printAdded(route("/a", "Prefix"))).toEqual(["theirs + shop.test: /a → hooks:8080"]);
  expect(printAdded(route("/a", "Exact"))).toEqual(["theirs + shop.test: /a (Exact) → hooks:8080"]);
  expect(printAdded(route("/a", "Prefix", { weight: 7 }))[0]).toContain("weight: 7");
});

test("if each side changed its own line, each line is shown once, and a merge loses neither", () => {
  const text = diff("a=1\nsize=40\nb=1\nrate=1\n", "a=1\nsize=10\nb=1\nrate=2\n", "a=1\nsize=10\nb=1\nrate=1\n");
  expect(print(text)).toEqual(["theirs size=40", "mine rate=2"]);
  expect(listHighlights(text)).toEqual(["40", "2"]);
  expect(text.lines.map(({ textLine }) => textLine)).toEqual([2, 4]);
  expect(text.lines.flatMap(({ lostBy }) => lostBy)).not.toContain("merge");
});

test("a nested item is labelled with its place, and a removal is shown on the side that made it", () => {
  const rules = (...paths: string[]): unknown => [{ host: "shop.example", paths: paths.map((path) => ({ path })) }];
  const routes = diff(rules("/", "/old", "/hooks"), rules("/"), rules("/", "/old"));
  expect(print(routes)).toEqual([
    "theirs + [shop.example].paths: {path: /hooks}",
    "mine removed [shop.example].paths: {path: /old}",
  ]);
  expect(routes.lines.map(({ itemName }) => itemName)).toEqual(["/hooks", "/old"]);
});

test("a long value is cut between words, around its difference", () => {
  const words = (middle: string): string => `${"before ".repeat(40)}${middle}${" after".repeat(40)}`;
  const long = diff(words("theirs"), words("mine"));
  expect(listHighlights(long)).toEqual(["theirs", "mine"]);
  for (const { text } of long.lines) expect(text).toMatch(/^…(before ){1,6}\w+( after){1,12} …$/);
});

test("each side has a few lines, and the others are counted", () => {
  const lines = (name: string): string => Array.from({ length: 10 }, (_, index) => `${name}${index}\n`).join("");
  const { lines: shown, omittedCount } = diff(lines("live"), lines("file"));
  expect(shown.map(({ side }) => side)).toEqual([...Array(4).fill("theirs"), ...Array(4).fill("mine")]);
  expect(omittedCount).toBe(12);
});

test("a Secret's value stays hidden, and control characters are replaced", () => {
  const hide = (text: string): string => maskText(text, () => `digest${text.length}`);
  expect(print(diff(hide("old"), hide("newer")))).toEqual(["theirs (hidden, 3 bytes)", "mine (hidden, 5 bytes)"]);
  expect(JSON.stringify(diff([{ name: hide("a") }], []))).not.toContain("digest");
  expect(print(diff({ "a\u001b": "\u001b[2J" }, {}))[0]).not.toContain("\u001b");
});

test("lines that differ only in whitespace say so", () => {
  expect(print(diff("a\n  b\n", "a\nb\n"))).toEqual(["theirs b (whitespace differs)", "mine b (whitespace differs)"]);
});

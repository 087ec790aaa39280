/**
 * Any of our regular expressions may get input crafted to hang it. Each is run on strings built from its own
 * characters, and must take linear time.
 *
 * @module-tag cpu-ratio
 */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parseSync, Visitor } from "vite";
import { expect, test } from "vitest";
import { cpuMsOf } from "./support/cpuTime.ts";

const root = path.resolve(import.meta.dirname, "..");

interface Pattern {
  readonly place: string;
  readonly pattern: RegExp;
}

function patternsIn(file: string): Pattern[] {
  const source = readFileSync(path.join(root, file), "utf8");
  const found: Pattern[] = [];
  new Visitor({
    Literal(node) {
      if (!("regex" in node)) return;
      const line = source.slice(0, node.start).split("\n").length;
      found.push({ place: `${file}:${line}`, pattern: new RegExp(node.regex.pattern, node.regex.flags) });
    },
  }).visit(parseSync(file, source).program);
  return found;
}

/** Characters and short strings that the pattern mentions, literally or by class. */
function pieces({ source }: RegExp): readonly string[] {
  const words = source.replace(/\\[a-zA-Z]/g, " ").match(/[A-Za-z]{2,}/g) ?? [];
  const marks = source.replace(/\\[a-zA-Z]/g, " ").match(/[^\w\s\\]/g) ?? [];
  return [...new Set(["a", "0", " ", "\n", "\u2028", ...marks, ...words.slice(0, 6)])];
}

/** A prefix, a repeated part, and a suffix that matches nothing. */
function* textsFor(pattern: RegExp, length: number): Generator<string, void, undefined> {
  const all = pieces(pattern);
  const repeated = (part: string): string => part.repeat(Math.ceil(length / part.length));
  for (const one of all) {
    for (const other of all) {
      yield `${one}${repeated(other)}\0`;
      yield `${repeated(one + other)}\0`;
      yield `${repeated(one.repeat(8) + other)}\0`;
    }
  }
}

/** Whether a text costs over five times as much as sixteen texts of a sixteenth of its length. */
function growsTooFast(work: (text: string) => () => unknown, text: string): boolean {
  const short = `${text.slice(0, text.length / 16)}\0`;
  const repeated = (one: string, times: number): number => cpuMsOf(() => Array.from({ length: times }, work(one)), 3);
  return repeated(text, 12) > 5 * Math.max(repeated(short, 12 * 16), 4);
}

/**
 * Texts get longer in small steps, so that exponential work is found before it hangs. The clock only picks the texts to
 * compare.
 */
function worstText(pattern: RegExp): string | undefined {
  const work = (text: string) => (): unknown => (pattern.global ? text.replace(pattern, "") : text.search(pattern));
  for (const length of [16, 20, 24, 28, 32, 40, 50, 64, 80, 100, 128, 4096]) {
    for (const text of textsFor(pattern, length)) {
      const started = performance.now();
      work(text)();
      if (performance.now() - started > 1 && growsTooFast(work, text))
        return `${JSON.stringify(text.slice(0, 24))}…, ${text.length} characters`;
    }
  }
  return undefined;
}

const files = ["shared", "server", "client"].flatMap((folder) =>
  readdirSync(path.join(root, folder), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts"))
    .map((file) => path.posix.join(folder, file.split(path.sep).join("/"))),
);

const repeating = files.flatMap(patternsIn).filter(({ pattern }) => /[*+]|,\d*\}/.test(pattern.source));

test("the scan finds the regular expressions in the sources", () => expect(repeating.length).toBeGreaterThan(100));

test.each(repeating)("$pattern runs in linear time on worst-case input: $place", ({ pattern }) =>
  expect(worstText(pattern)).toBeUndefined(),
);

test.each([
  /^(a+)+$/,
  /^[+-]?\d*(?:\.\d*)?([eE]*[-+]?\d*)$/,
  /\$\{[^}]*\}/,
  /<.+>/,
  /^((\d{1,18}\.?\d{0,9})(ms|s|m|h))+$/,
  /\s+$/,
  /^[^"]*\{\{(?!x)/m,
])("%s is detected as superlinear", (pattern) => expect(worstText(pattern)).toBeDefined());

test.each([/^(?:[\d.]+(?:h|m|s))+$/, /\{\{[^{}]*\}\}/, /^\s*#.*$/])("%s is accepted as linear", (pattern) =>
  expect(worstText(pattern)).toBeUndefined(),
);

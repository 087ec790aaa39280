/**
 * Input from files, clusters and settings is untrusted. Each exported function of shared/ that takes a string gets 100
 * kB of worst-case input, and must run in linear time. New functions are covered automatically.
 *
 * @module-tag cpu-ratio
 */

import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parseSync } from "vite";
import { expect, test } from "vitest";
import { escapeMarkdown, formatCode } from "../server/checks/printers/markdown.ts";
import { countColumns, sanitizeLine } from "../server/cli/terminal/printable.ts";
import { findUnparsableValues } from "../shared/apply/goValues.ts";
import { matchesSelectorRequirement } from "../shared/manifest/labelSelector.ts";
import { maskLikelySecrets } from "../shared/masking/likelySecrets.ts";
import { maskSecret } from "../shared/masking/maskSecret.ts";
import { findMostSimilarName } from "../shared/ownership/wording/nearestName.ts";
import { findBundledType } from "../shared/schema/bundled.ts";
import type { SchemaType } from "../shared/schema/model.ts";
import { cpuMsOf } from "./support/cpuTime.ts";

type Reader = (text: string) => unknown;

const folder = path.resolve(import.meta.dirname, "../shared");
const quantity = findBundledType("io.k8s.apimachinery.pkg.api.resource.Quantity") as SchemaType;

/** Further readers: those of the server, and those with parameters other than strings, numbers and booleans. */
const others: Readonly<Record<string, Reader>> = {
  columns: countColumns,
  maskLikelySecrets: (text) => maskLikelySecrets(text, [], () => ""),
  printable: sanitizeLine,
  code: formatCode,
  escaped: escapeMarkdown,
  matchesSelectorRequirement: (text) => matchesSelectorRequirement(text, () => "a"),
  nearestName: (text) => findMostSimilarName(text, [text.slice(1), "replicas"]),
  "unreadableValues of a quantity": (text) => findUnparsableValues(text, quantity),
  "maskSecret of a value": (text) =>
    maskSecret(
      new Map([
        ["kind", "Secret"],
        ["data", text],
      ]),
      () => "",
    ),
};

interface Exported {
  readonly name: string;
  readonly file: string;
  /** The types of its parameters as they are written. */
  readonly parameters: readonly string[];
}

/** The exported functions whose first parameter is a string. */
function functionsIn(file: string): Exported[] {
  const source = readFileSync(path.join(folder, file), "utf8");
  return parseSync(file, source).program.body.flatMap((statement) => {
    const declared = statement.type === "ExportNamedDeclaration" ? statement.declaration : null;
    if (declared?.type !== "FunctionDeclaration") return [];
    const parameters = declared.params.map((parameter) =>
      source.slice(parameter.start, parameter.end).replace(/^\w+\??(: )?/, ""),
    );
    return /^string\b/.test(parameters[0] ?? "") ? [{ name: declared.id?.name ?? "", file, parameters }] : [];
  });
}

const units = [
  ..." \n\t0a=#-[{<_`\"\\':?,/.+%*&!|>~é\r\u2028\ufeff",
  ...[
    "{{ ",
    "${",
    "$(",
    "__a",
    "<a",
    "` ",
    "\\u",
    "---\n",
    "...\n",
    "# \n",
    "- ",
    "a: ",
    "a:\n",
    "a: 1\n",
    "&a ",
    "*a ",
    "<<: ",
    "? ",
    "[]",
    "1m",
    "1.",
    "1e",
    "a ",
    "\n ",
    '{"a":',
    "😀",
    "--- ",
  ],
];
const heads = ["", "---", "a: ", '"', "{", "a: |\n", "apiVersion: v1\nkind: A\nmetadata: {name: a}\na: "];

function textsOf(length: number): string[] {
  return heads.flatMap((head) => units.map((unit) => `${head}${unit.repeat(Math.ceil(length / unit.length))}!`));
}

const short = textsOf(2_000);

/** Those of the slowest inputs that exceed the limit at full length. */
function slowTexts(read: Reader): string[] {
  const times = short.map((text, index) => ({ index, time: cpuMsOf(() => read(text)) }));
  const longest = times.toSorted((a, b) => b.time - a.time).slice(0, 3);
  return longest.flatMap(({ index }) => {
    const timeOf = (length: number, runs: number): number => {
      const text = textsOf(length)[index] ?? "";
      return cpuMsOf(() => read(text), runs);
    };
    // Quadratic work takes seconds, and four times as long for twice the input. Suspected cases are measured again more
    // carefully.
    const grows = (runs: number, factor: number): boolean => {
      const time = timeOf(100_000, runs);
      return time >= 100 && time > factor * timeOf(50_000, runs);
    };
    if (!grows(1, 2.5) || !grows(5, 3)) return [];
    return [
      JSON.stringify(short[index]?.slice(0, 60)).replace(
        /[^ -~]/g,
        (character) => `\\u${character.charCodeAt(0).toString(16)}`,
      ),
    ];
  });
}

const exported = readdirSync(folder, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".ts"))
  .flatMap(functionsIn);

/**
 * The functions whose parameters are all strings, numbers or booleans, or have defaults. `parseJsonTree` is left out
 * because it throws on bad input, which `readJsonStream` catches.
 */
const plain = exported.filter(
  ({ name, parameters }) =>
    name !== "parseJsonTree" && parameters.every((type) => /^(?:string|number|boolean)\b|^[^{]+=(?!>)/.test(type)),
);

test.each(plain)("$name($parameters) of $file", async ({ name, file, parameters }) => {
  const read = (await import(path.join(folder, file)))[name];
  expect(
    slowTexts((text) =>
      read(...parameters.map((type) => (type.startsWith("string") ? text : type.startsWith("number") ? 0 : true))),
    ),
  ).toEqual([]);
});

test.each(Object.entries(others))("%s", (_, read) => expect(slowTexts(read)).toEqual([]));

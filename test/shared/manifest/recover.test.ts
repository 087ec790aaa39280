/** What can be read of a manifest while one of its lines is wrong. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseDocumentTrees, splitDocuments } from "../../../shared/manifest/documents.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import { recoverFromSyntaxErrors } from "../../../shared/manifest/recover.ts";
import { evaluateYaml } from "../../../shared/yaml/evaluate.ts";
import { resolveAlias, type YamlNode } from "../../../shared/yaml/node.ts";

const examples = path.join(import.meta.dirname, "..", "..", "..", "examples", "shop");
const documents = readdirSync(examples)
  .flatMap((name) => splitDocuments(readFileSync(path.join(examples, name), "utf8")))
  .map(({ text }) => text);

/** Where each field starts, list items known by their name where they have one. */
function fieldsOf(text: string): ReadonlyMap<string, number> {
  const fields = new Map<string, number>();
  const walk = (node: YamlNode, at: string): void => {
    const target = resolveAlias(node);
    if (target.kind === "scalar") return;
    for (const [index, { name, value, start }] of target.entries.entries()) {
      const item = resolveAlias(value);
      const named = item.kind === "map" ? item.entries.find((entry) => entry.name === "name")?.value : undefined;
      const below = target.kind === "map" ? `${at}.${name}` : `${at}[${named?.kind === "scalar" ? named.text : index}]`;
      if (target.kind === "map") fields.set(below, start);
      walk(value, below);
    }
  };
  for (const root of parseDocumentTrees(text).roots) {
    evaluateYaml(root);
    walk(root, "");
  }
  return fields;
}

/** Ways in which typing breaks a line. */
const broken: Readonly<Record<string, (line: string) => string>> = {
  "its end is missing": (line) => line.slice(0, line.search(/\S/) + 2),
  "a quote is open": (line) => line.replace(/: ?["']?/, ': "').replace(/["']$/, ""),
  "a bracket is open": (line) => line.replace(/:( |$)/, ": ["),
  "a brace is open": (line) => line.replace(/:( |$)/, ": {"),
  "a key without colon stands above": (line) => `${/^ */.exec(line)}nam\n${line}`,
  "an unfinished item stands above": (line) => `${/^ */.exec(line)}- na\n${line}`,
  "a tab stands above": (line) => `\t\n${line}`,
  "it starts with a tab": (line) => `\t${line}`,
  "it is indented too far": (line) => `   ${line}`,
  "an anchor is not there yet": (line) => `${/^ */.exec(line)}labels: *com\n${line}`,
};

test.each(Object.keys(broken))("wherever %s, most other fields are still located", (how) => {
  let all = 0;
  let placed = 0;
  for (const text of documents) {
    const lines = text.split("\n");
    const before = fieldsOf(text);
    for (const [index, line] of lines.entries()) {
      if (!/^[ -]*[^\s#-]/.test(line)) continue;
      const now = broken[how]?.(line) ?? "";
      const typed = lines.with(index, now).join("\n");
      if (parseDocument(typed).kind !== "broken") continue;
      const start = lines.slice(0, index).join("\n").length;
      const after = fieldsOf(recoverFromSyntaxErrors(typed)?.text ?? "");
      for (const [field, offset] of before) {
        if (offset >= start && offset <= start + line.length) continue;
        all++;
        if (after.get(field) === (offset < start ? offset : offset + now.length - line.length)) placed++;
      }
    }
  }
  expect(placed / all).toBeGreaterThan(0.85);
});

test("for any input the recovered text parses, keeps its length, and differs only in the gaps", async () => {
  const anyText = fc
    .tuple(
      fc.constantFrom(...documents),
      fc.array(fc.tuple(fc.nat(), fc.constantFrom("[", "{", '"', "'", "\n", "\t", "- ", ":", "*a", "|", "%", "#"))),
    )
    .map(([text, typed]) =>
      typed.reduce((now, [at, what]) => now.slice(0, at % now.length) + what + now.slice(at % now.length), text),
    );
  await fc.assert(
    fc.property(anyText, (text) => {
      const recovered = recoverFromSyntaxErrors(text);
      if (recovered === undefined) return;
      expect(parseDocument(recovered.text).kind).not.toBe("broken");
      const blanked = recovered.gaps.reduce(
        (now, { start, end }) => now.slice(0, start) + now.slice(start, end).replace(/[^\r\n]/g, " ") + now.slice(end),
        text,
      );
      expect(recovered.text).toBe(blanked);
    }),
    { numRuns: 300 },
  );
});

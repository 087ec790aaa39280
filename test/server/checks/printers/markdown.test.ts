import * as fc from "fast-check";
import { marked } from "marked";
import { expect, test } from "vitest";
import { buildHover } from "../../../../server/checks/hovers/hover.ts";
import { escapeMarkdown, formatCode } from "../../../../server/checks/printers/markdown.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import type { LiveLookupResult } from "../../../../shared/ownership/model/snapshot.ts";
import { applier, documentsOf, savedLive, snapshot } from "../../../support/snapshots.ts";

test.each([
  ["plain", "`plain`"],
  ["", '`""`'],
  ["a`b", "`` a`b ``"],
  ["``", "``` `` ```"],
  ["two\nlines", "`two lines`"],
  ["a\u202egpj.exe\u0007", "`a\ufffdgpj.exe\ufffd`"],
])("%j as code", (text, markdown) => expect(formatCode(text)).toBe(markdown));

test.each([
  ["**b** _i_ `c`", "\\*\\*b\\*\\* \\_i\\_ \\`c\\`"],
  ["[a](b) ![i](j)", "\\[a\\]\\(b\\) \\!\\[i\\]\\(j\\)"],
  ["<b>&amp;", "\\<b\\>&amp;amp;"],
  ["https://evil.test www.evil.test", "https:&#47;&#47;evil.test www&#46;evil.test"],
  ["a\n# b", "a \\# b"],
  ["ops@example.com", "ops&#64;example.com"],
  ["\u2066a\u2069\u200bb", "\ufffda\ufffd\ufffdb"],
])("%j as escaped text", (text, markdown) => expect(escapeMarkdown(text)).toBe(markdown));

/** Pieces that mean something to Markdown, between ordinary ones; in any order. */
const pieces = [
  "`",
  "``",
  "```",
  "[",
  "](command:evil)",
  "![x](http://e.test)",
  "<a href='command:evil'>",
  "<",
  ">",
  "\\",
  "\n",
  "\n\n",
];
const more = [
  "*",
  "_",
  "~~",
  "|",
  "#",
  "- ",
  "1. ",
  ": ",
  "&#91;",
  "&lt;",
  "http://e.test",
  "www.e.test",
  "a@e.test",
  "[x]: ",
  " ",
  "",
  "a",
  "é",
];
const hostile = fc.array(fc.constantFrom(...pieces, ...more), { maxLength: 8 }).map((parts) => parts.join(""));

/** What VS Code would make a link, a picture or HTML of. */
function active(markdown: string): string[] {
  const found: string[] = [];
  marked.walkTokens(marked.lexer(markdown), (token) => {
    if (["link", "image", "html", "def"].includes(token.type)) found.push(token.raw);
  });
  return found;
}

test("untrusted text never produces a link", async () => {
  const link = "[Refresh](command:fieldOwnership.refresh)";
  await fc.assert(
    fc.property(fc.array(hostile, { minLength: 2, maxLength: 5 }), (texts) => {
      const line = texts.map((text, index) => (index % 2 === 0 ? formatCode(text) : escapeMarkdown(text))).join(" · ");
      expect(active(`${line}  \n${texts.map(escapeMarkdown).join(" ")}  \n${link}`)).toEqual([link]);
      expect(
        active(
          `${texts.map((text) => `${escapeMarkdown(text)}${formatCode(text)}`).join(" ")}**${escapeMarkdown(texts[0] ?? "")}** ${link}`,
        ),
      ).toEqual([link]);
    }),
    { numRuns: 3_000 },
  );
});

test("hovers of an object whose every name is hostile hold no link", async () => {
  const names = fc.record({
    manager: hostile,
    subresource: hostile,
    name: hostile,
    label: hostile,
    context: hostile,
    message: hostile,
  });
  await fc.assert(
    fc.property(names, ({ manager, subresource, name, label, context, message }) => {
      const metadata = { name: `n${name}`, labels: { [label]: "here" } };
      const object = { apiVersion: "v1", kind: "ConfigMap", metadata, data: { [label]: "here" } };
      const fields = { "f:metadata": { "f:labels": { [`f:${label}`]: {} } }, "f:data": { [`f:${label}`]: {} } };
      const record = {
        manager,
        subresource,
        operation: "Update",
        apiVersion: "v1",
        fieldsType: "FieldsV1",
        fieldsV1: fields,
      };
      const theirs = {
        ...object,
        metadata: { ...metadata, labels: { [label]: message }, managedFields: [record] },
        data: { [label]: message },
      };
      const [document] = documentsOf(JSON.stringify(object, undefined, 1));
      const own = document?.objects[0];
      if (document === undefined || own === undefined) throw new Error("no object");
      const source = { from: "cluster", context, namespace: context, namespaceAssumed: true } as const;
      const live = { ...savedLive(parseJson(JSON.stringify(theirs)).value), source } as LiveLookupResult;
      for (const answer of [live, { state: "denied", source, message } as const, { state: "off", message } as const]) {
        const seen = snapshot(document, own, answer, applier(manager));
        const hovers = ["kind", "name", "labels", "here", "data"].map(
          (word) => buildHover(seen, document.text.lastIndexOf(word))?.markdown ?? "",
        );
        expect(hovers.flatMap(active)).toEqual([]);
      }
    }),
    { numRuns: 300 },
  );
});

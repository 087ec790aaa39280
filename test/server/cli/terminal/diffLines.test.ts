import { expect, test } from "vitest";
import { formatDiffLines } from "../../../../server/cli/terminal/diffLines.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { listHunks } from "../../../../shared/hunks/hunks.ts";
import { buildFieldDiff } from "../../../../shared/ownership/wording/buildFieldDiff.ts";

function print(item: object) {
  const toValue = (...items: object[]) => parseJson(JSON.stringify([{ name: "first" }, ...items])).value;
  const diff = buildFieldDiff(listHunks({ base: toValue(), file: toValue(), live: toValue(item) }), []);
  return formatDiffLines(diff, { useColor: false });
}

const policy = {
  name: "metrics",
  from: [{ namespaceSelector: { matchLabels: { team: "observability" } }, podSelector: { matchLabels: { app: "a" } } }],
  ports: [{ port: 9090 }],
};

test("a long list item is a block, with nothing cut off", () => {
  expect(print(policy)).toEqual([
    "  theirs  + name: metrics",
    "            from:",
    "              - namespaceSelector: {matchLabels: {team: observability}}",
    "                podSelector: {matchLabels: {app: a}}",
    "            ports: [{port: 9090}]",
  ]);
});

test("a short item stays on one line", () => {
  expect(print({ name: "b", port: 80 })).toEqual(["  theirs  + {name: b, port: 80}"]);
});

test("a block is bounded, and its control characters stay text", () => {
  const lines = print(Object.fromEntries(Array.from({ length: 500 }, (_, index) => [`\u001b[2J${index}`, "a"])));
  expect([lines.length, lines.at(-1)?.trim()]).toEqual([13, "…"]);
  expect(lines.join()).not.toContain("\u001b");
});

/** Which values files explain a release's stored values. */

import { expect, onTestFinished, test, vi } from "vitest";
import { findInHelmRepositories } from "../../../../server/editor/setup/helmRepositories.ts";
import { digestValuesFile } from "../../../../server/editor/setup/valueDigests.ts";
import { matchValuesFiles } from "../../../../server/editor/setup/valuesFiles.ts";
import { folderWith } from "../../../support/folder.ts";

function match(texts: Record<string, string>, stored: string) {
  const candidates = Object.entries(texts).map(([path, text]) => ({ path, values: digestValuesFile(`---\n${text}`) }));
  const result = matchValuesFiles(candidates, digestValuesFile(`---\n${stored}`));
  return result && [result.files.map(({ path }) => path), result.changedKeys, result.missingKeys].map(String);
}

test.each([
  ["another order of keys", { a: "{l: [{p: 1, q: 2}], e: {}, z: null}" }, "{l: [{q: 2, p: 1}]}", ["a", "", ""]],
  ["a closer neighbour", { a: "{p: 1, q: 2}", b: "{p: 1, q: 3}" }, "{p: 1, q: 3}", ["b", "", ""]],
  ["layers", { prod: "{p: 2, q: 2}", all: "{p: 1, r: 1}" }, "{p: 2, q: 2, r: 1}", ["all,prod", "", ""]],
  [
    "a layer that only overrides",
    { prod: "{p: 2}", all: "{p: 1, q: 1, r: 1}" },
    "{p: 2, q: 1, r: 1}",
    ["all,prod", "", ""],
  ],
  ["an edit and a flag", { a: "{p: 1, q: 2}" }, "{p: 1, q: 3, i: {a.b: 1}}", ["a", "q", "i.a\\.b"]],
  ["tokens as keys", { a: "{p: 1}" }, "{p: 1, users: {a8f3k1m9q7z4x6b2c5: admin}}", ["a", "", "users"]],
  ["one common value", { a: "{p: 1}" }, "{p: 1, q: 1, r: 1, s: 1}", undefined],
  ["mostly other values", { a: "{p: 1, q: 2, r: 2}" }, "{p: 1, q: 1, r: 1}", undefined],
  ["no values", { a: "{}" }, "{}", undefined],
])("%s", (_, texts, stored, expected) => expect(match(texts, stored)).toEqual(expected));

test("a chart is found in the only Helm repository that has its version", async () => {
  const { root } = folderWith({
    "acme-charts.txt": "cache\n",
    "acme-index.yaml": "- oci://example.com/cache:1.0.0\n- https://example.com/cache-2.0.0.tgz\n",
    "fork-charts.txt": "cache\n",
    "fork-index.yaml": "- cache-2.0.0.tgz\n",
  });
  vi.stubEnv("HELM_REPOSITORY_CACHE", root);
  onTestFinished(() => void vi.unstubAllEnvs());
  const found = await Promise.all(
    ["1.0.0", "2.0.0", "3.0.0"].map((version) => findInHelmRepositories("cache", version)),
  );
  expect(found).toEqual(["acme/cache", undefined, undefined]);
});

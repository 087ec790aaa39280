/**
 * The closed loop's oracle must notice each kind of wrong announcement, and its generator must reach each dimension.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Json } from "../controllers/manifest.ts";
import { cells } from "./generate/catalog.ts";
import { drawHistory } from "./generate/history.ts";
import { listSubjects } from "./generate/manifests.ts";
import { subjects } from "./generate/subjects.ts";
import { listNewAccess, parseGrants } from "./judge/access.ts";
import { judgeConsequences } from "./judge/differences.ts";
import { listConflictPaths } from "./judge/outcome.ts";
import type { Consequence } from "./model.ts";
import { hasParentItems, readAt } from "./paths.ts";
import { applyEdits } from "./play/steps.ts";

function judge(before: Json, after: Json, ...announced: readonly Partial<Consequence>[]): readonly string[] {
  const object = { kind: "Route", name: "shop" };
  const consequences = announced.map((part): Consequence => ({ category: "value", object, text: "", ...part }));
  return judgeConsequences({ ...object, ...before }, { ...object, ...after }, consequences).map(({ kind }) => kind);
}

const stable = { name: "stable", weight: 100 };
const canary = { name: "canary", weight: 10 };

test("an exact announcement passes, by key, by value, by index or for the whole list", () => {
  const before = { list: [stable], hosts: ["a"], labels: { a: "1", "a.b/c": "1" } };
  expect(judge(before, { ...before, list: [canary, stable] }, { path: '.list[name="canary"]', after: canary })).toEqual(
    [],
  );
  expect(judge(before, { ...before, list: [stable, canary] }, { path: ".list[1]", after: canary })).toEqual([]);
  expect(judge(before, { ...before, list: [canary] }, { path: ".list", before: [stable], after: [canary] })).toEqual(
    [],
  );
  expect(judge(before, { ...before, hosts: ["a", "b]"] }, { path: '.hosts[="b]"]', after: "b]" })).toEqual([]);
  expect(judge(before, { ...before, labels: { a: "1" } }, { path: ".labels.a.b/c", before: "1" })).toEqual([]);
});

test("a change beside the announced one is found, and so is a new order", () => {
  const announced = { path: '.list[name="stable"].weight', before: 100, after: 90 };
  expect(judge({ list: [stable, canary] }, { list: [{ ...stable, weight: 90 }] }, announced)).toEqual([
    "unannounced-change",
  ]);
  expect(judge({ list: [stable, canary] }, { list: [canary, stable] })).toEqual(["unannounced-change"]);
});

test("an announcement that does not come true is found", () => {
  expect(judge({ size: 1 }, { size: 1 }, { path: ".size", before: 1, after: 2 })).toEqual(["announced-change-missing"]);
  expect(judge({ size: 1 }, { size: 3 }, { path: ".size", before: 1, after: 2 })).toEqual(["announced-value-wrong"]);
  expect(judge({ size: 1 }, { size: 3 }, { path: ".size", before: 1 })).toEqual(["announced-value-wrong"]);
  expect(judge({ size: 1 }, { size: 1 }, { category: "restart" })).toEqual(["announced-change-missing"]);
});

test("a restart and deleted claims must be announced beside the values that cause them", () => {
  const toWorkload = (image: string, replicas: number): Json => ({
    kind: "StatefulSet",
    spec: { replicas, template: { image }, persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } },
  });
  const image = { path: ".spec.template.image", before: "a", after: "b" };
  const replicas = { path: ".spec.replicas", before: 5, after: 3 };
  expect(judge(toWorkload("a", 5), toWorkload("b", 3), image, replicas)).toEqual([
    "unannounced-restart",
    "unannounced-data-loss",
  ]);
  expect(
    judge(toWorkload("a", 5), toWorkload("b", 3), image, replicas, { category: "restart" }, { category: "data" }),
  ).toEqual([]);
});

test("the conflicts of an apply are read from both forms of its error", () => {
  expect(
    listConflictPaths('Apply failed with 1 conflict: conflict with "a" using v1: .data.mode\nPlease review'),
  ).toEqual([".data.mode"]);
  expect(listConflictPaths('conflicts with "a":\n- .spec.ports[port=80]\n- .rules')).toEqual([
    ".spec.ports[port=80]",
    ".rules",
  ]);
});

test("access is new if neither side had it, also where a rule lost its names", () => {
  const toGrants = (names: string, verbs: string) =>
    parseGrants(
      "probe",
      `Resources  URLs  Names  Verbs\nsecrets   []   [${names}]   [${verbs}]\n   [/api]   []   [get]\n`,
    );
  const sides = [...toGrants("a", "get update"), ...toGrants("a b", "get")];
  expect(listNewAccess(toGrants("b", "get"), sides)).toEqual([]);
  expect(listNewAccess(toGrants("", "get"), sides)).toEqual(["probe can get secrets/*"]);
  expect(listNewAccess(toGrants("a b", "get update"), sides)).toEqual(["probe can update secrets/b"]);
  expect(listNewAccess(sides, toGrants("", "get update"))).toEqual([]);
});

test("edits refer to the original text, and may not overlap", () => {
  const toEdit = (line: number, from: number, to: number, newText: string) => ({
    range: { start: { line, column: from }, end: { line, column: to } },
    newText,
  });
  expect(applyEdits("a: 1\nb: 2\n", [toEdit(2, 4, 5, "3"), toEdit(1, 1, 1, "c: 0\n")])).toBe("c: 0\na: 1\nb: 3\n");
  expect(() => applyEdits("a: 1\n", [toEdit(1, 1, 4, ""), toEdit(1, 3, 5, "")])).toThrow("overlap");
});

test("a manifest has its values and items, and lacks its additions and defaults", () => {
  const misplaced = cells.filter(({ kind, path, place }) => {
    const manifest = place.subject.create("s1");
    return (
      !hasParentItems(manifest, path) ||
      (readAt(manifest, path) !== undefined) !== (kind === "value" || kind === "item")
    );
  });
  expect(misplaced.map(({ name }) => name)).toEqual([]);
});

test("a thousand histories have every object with every tool, and every behavior under both kinds of name", () => {
  const histories = Array.from({ length: 1000 }, (_, seed) => drawHistory(seed));
  const pairs = histories.flatMap((history) => listSubjects(history).map(({ name }) => `${history.tool} ${name}`));
  expect(new Set(pairs).size).toBe(5 * subjects.length);
  expect(
    new Set(
      histories.flatMap(({ writers }) => writers.map(({ behavior, isWellKnown }) => `${behavior} ${isWellKnown}`)),
    ).size,
  ).toBe(14);
  expect(new Set(histories.map(({ tool, layout }) => `${tool} ${layout}`)).size).toBe(10);
});

test("the oracle imports no code of the product", () => {
  const files = globSync(join(import.meta.dirname, "{judge/*.ts,paths.ts,model.ts}"));
  expect(files.length).toBeGreaterThan(2);
  expect(files.filter((file) => /from "[./]+(?:server|shared)\//.test(readFileSync(file, "utf8")))).toEqual([]);
});

import { expect, test } from "vitest";
import { fromPlainJson, listAt } from "../../../../../shared/fieldpath/value.ts";
import { listHunks } from "../../../../../shared/hunks/hunks.ts";
import { mergeThreeWays } from "../../../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { compareCollections } from "../../../../../shared/ownership/wording/changeText.ts";
import type { SchemaType } from "../../../../../shared/schema/model.ts";
import { expectLinearGrowth } from "../../../../support/cpuTime.ts";

const type: SchemaType = { schema: { types: new Map() }, type: { inlined: { scalar: "string" } } };
const context = {
  object: { apiVersion: "example.dev/v1", kind: "Widget" },
  kind: { type, schemaSource: "server" },
} as const;

test("a list in which each side changed every item and added others is merged and described in linear time", {
  tags: "cpu-ratio",
}, () => {
  expectLinearGrowth(2_400, (length) => {
    const createItems = (prefix: string, ...ports: readonly number[]) =>
      Array.from({ length }, (_, index) => ({ name: `${prefix}${index}`, ports }));
    const base = fromPlainJson(createItems("old", 1));
    const file = fromPlainJson([...createItems("old", 1, 2), ...createItems("mine", 1)]);
    const live = fromPlainJson([...createItems("theirs", 1), ...createItems("old", 1, 3)]);
    return () => {
      const { value, hasConflict } = mergeThreeWays(context, { path: [], base, file, live }, "applied");
      expect([listAt(value).length, hasConflict]).toEqual([3 * length, false]);
      expect(listHunks({ base, file, live }).filter(({ changedBy }) => changedBy === "them").length).toBe(2 * length);
      expect(compareCollections(live, file)?.lacks.length).toBe(2 * length);
    };
  });
});

test("a script inside a list merges by lines", () => {
  const toArgs = (script: string) => ["-c", script];
  const versions = { base: toArgs("a\nb\nc\nd\n"), file: toArgs("A\nb\nc\nd\n"), live: toArgs("a\nb\nc\nD\n") };
  expect(mergeThreeWays(context, { path: [], ...versions }, "applied")).toEqual({
    value: toArgs("A\nb\nc\nD\n"),
    hasConflict: false,
  });
});

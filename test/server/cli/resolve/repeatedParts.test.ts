import { expect, test } from "vitest";
import { createRepeatCounter } from "../../../../server/cli/reports/repeatedCommands.ts";
import { referToFirstCopies } from "../../../../server/cli/resolve/repeatedParts.ts";
import type { JsonResolution } from "../../../../server/cli/resolve/resolutionJson.ts";
import type { KeyPath } from "../../../../shared/manifest/setValue.ts";

test("many fields point to the first copy of their patch and their consequences", () => {
  const object = { apiVersion: "v1", kind: "ConfigMap", namespace: "shop", name: "texts" };
  const keys = Array.from({ length: 500 }, (_, index) => `key${index}`);
  const resolution: JsonResolution = {
    intent: "take-over",
    title: "Take over",
    recommended: true,
    steps: [{ kind: "command", description: "Take over", command: `kubectl patch ${keys.join()}` }],
    consequences: keys.map((key) => ({ category: "value", object, text: `changes ${key}` })),
    dropsEdit: false,
    nextApply: "holds",
    laterEdit: "arrives",
    otherConflicts: 0,
  };
  const countRepeat = createRepeatCounter<KeyPath>();
  const text = JSON.stringify(keys.map((_, index) => referToFirstCopies(resolution, [index], countRepeat)));
  const printed = JSON.parse(text);
  expect(text.length).toBeLessThan(2_500_000);
  expect(printed[0]).toEqual(resolution);
  expect(printed.at(-1).steps[0].commandAt).toEqual([0, "steps", 0, "command"]);
  expect(printed.at(-1).consequencesAt).toEqual([0, "consequences"]);
});

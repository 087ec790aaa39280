import { expect, test } from "vitest";
import { buildOwnerColumn } from "../../client/owners/column.ts";
import type { LineOwners } from "../../shared/protocol/owners.ts";

/** Each entry lists the managers of one line, with "." for this file. */
function toOwners(lines: readonly string[]): readonly LineOwners[] {
  return lines.flatMap((text, line) => {
    const names = text.split(",");
    return text === ""
      ? []
      : { line, others: names.filter((name) => name !== "."), isOwn: names.includes("."), isRepeated: false };
  });
}

const owners = toOwners([".", ".", "Helm", "Helm", "Helm", ".", "", "Helm", "Helm,."]);

test("a run of lines is labelled once, and so is this file", () => {
  expect([...buildOwnerColumn(owners, 0).labelsByLine]).toEqual([
    [0, "this file"],
    [2, "Helm"],
    [7, "Helm"],
    [8, "Helm + this file"],
  ]);
});

test("a run that starts above the viewport is labelled at its top, and the width stays", () => {
  const { labelsByLine, width } = buildOwnerColumn(owners, 3);
  expect([3, 4, 5].map((line) => labelsByLine.get(line))).toEqual(["Helm", undefined, "this file"]);
  expect(width).toBe(buildOwnerColumn(owners, 0).width);
});

test.each([
  ["kubectl edit,.", "kubectl edit + this file"],
  ["a-very-long-operator-name,.", "a-very-long-ope… + this file"],
  ["the autoscaler,kubectl scale", "the autoscaler + 1 other"],
  ["the autoscaler,kubectl scale,.", "the autoscaler + 2 others"],
])("a shared line says with whom: %s", (managers, label) => {
  expect(buildOwnerColumn(toOwners([managers]), 0).labelsByLine.get(0)).toBe(label);
});

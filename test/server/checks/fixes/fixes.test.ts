/** Invariants of every fix, checked on the examples of all rules. */

import { describe, expect, test } from "vitest";
import { fixes, listSimulatedFixes } from "../../../../server/checks/fixes/fixes.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import {
  fitFieldIntoTitle,
  fitTextIntoTitle,
  fitValueIntoTitle,
  maxTitleLength,
} from "../../../../server/checks/resolutions/titles.ts";
import { rules } from "../../../../server/checks/rules/rules.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { getItemDisplayName } from "../../../../shared/ownership/wording/hunkText.ts";
import { readFixture } from "../../../support/fixture.ts";
import { ruleExamples } from "../../../support/ruleExamples.ts";

describe.each(ruleExamples)("%s", (_, source) => {
  const { snapshots } = readFixture(source);
  const asked = snapshots.flatMap((snapshot) => checkSnapshot(snapshot).map((finding) => ({ ...finding, snapshot })));

  test("at most one fix is preferred, and it comes first", () => {
    for (const target of asked) {
      const preferred = listSimulatedFixes(target).map((offer) => offer.preferred);
      expect(preferred.lastIndexOf(true)).toBeLessThanOrEqual(0);
    }
  });

  test("each fix has either edits or a command to copy", () => {
    for (const target of asked) {
      for (const { edits, copies } of listSimulatedFixes(target)) expect(edits.length > 0).toBe(copies === undefined);
    }
  });
});

describe("a title fits a menu", () => {
  const long = "a-very-long-name-".repeat(6);
  const steps = fieldPath("spec", "template", long);

  test.each([
    ["on every example", ...titlesOfExamples()],
    ["with a long text", fitTextIntoTitle(long, (text) => `Applied by ${text}`)],
    [
      "with long values",
      ...[undefined, `${long}:1`, long].map((other) =>
        fitValueIntoTitle(`${long}:${long}`, other, (value) => `Change to ${value}`),
      ),
    ],
  ])("%s", (_, ...titles) => {
    for (const title of titles) expect(title.length, title).toBeLessThanOrEqual(maxTitleLength);
  });

  test("unless a name is too long, which stays whole", () => {
    const remove = (name: string) => `Remove ${name} from the file`;
    const item = { kind: "key", keys: [{ name: "name", value: long }] } as const;
    expect(fitFieldIntoTitle(steps, remove, ["5 stays", long])).toBe(remove(long));
    expect(fitFieldIntoTitle([item], remove)).toBe(remove(long));
    expect(fitFieldIntoTitle([...fieldPath("env"), item, ...fieldPath("value")], remove)).toBe(remove(`${long}.value`));
    expect(getItemDisplayName(`--${long}=${long}`)).toBe(`"--${long}=…"`);
  });

  test("keeps the end of a long path, and the differing part of long values", () => {
    const path = fieldPath("spec", "revisionHistory", "limitOfEverything", "perNamespaceAndCluster");
    expect(fitFieldIntoTitle(path, (name) => `Remove ${name} from the file`)).toBe(
      "Remove perNamespaceAndCluster from the file",
    );
    const image = "registry.example.dev/shop/web";
    expect(fitValueIntoTitle(`${image}:1.5.0`, `${image}:1.4.1`, (value) => `Change to ${value}`)).toBe(
      "Change to …:1.5.0",
    );
  });
});

function titlesOfExamples(): readonly string[] {
  return ruleExamples.flatMap(([, source]) => {
    const { snapshots } = readFixture(source);
    const targets = snapshots.flatMap((snapshot) =>
      checkSnapshot(snapshot).map((finding) => ({ ...finding, snapshot })),
    );
    return targets.flatMap((target) => listSimulatedFixes(target).map(({ title }) => title));
  });
}

test("every fix refers to existing rules", () => {
  const codes = rules.map(({ code }) => code);
  for (const fix of fixes) expect(codes).toEqual(expect.arrayContaining([...fix.findingCodes]));
});

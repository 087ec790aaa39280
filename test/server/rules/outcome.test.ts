/** One verdict: what is shown as an error is an apply that fails, and an apply that fails is shown as an error. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { check } from "../../../server/rules/check.ts";
import { getOutcome } from "../../../shared/ownership/outcome.ts";
import type { Applier } from "../../../shared/ownership/snapshot.ts";
import { readFixture } from "../../support/fixture.ts";
import { applier } from "../../support/snapshots.ts";

const folder = path.resolve(import.meta.dirname, "../../data/rules");

/** Who applies makes a difference to what is refused, and none to that both agree. */
const appliers: readonly (Applier | undefined)[] = [
  undefined,
  applier("ci", { with: "client-side", force: null }),
  { decided: false, ask: true, candidates: [], evidence: "why" },
];

test.each(readdirSync(folder).flatMap((file) => appliers.map((as) => [file, as] as const)))("%s, %o", (file, as) => {
  for (const given of readFixture(readFileSync(path.join(folder, file), "utf8")).snapshots) {
    const snapshot = as === undefined ? given : { ...given, applier: as };
    const found = check(snapshot);
    const fails = ["conflict", "refused"].includes(getOutcome(snapshot).verdict);
    if (found.some(({ severity }) => severity === "error")) expect(fails).toBe(true);
    // What only a schema of another version says is a warning, and what kubectl alone refuses a note.
    if (fails) expect(found.filter(({ severity }) => severity !== "hint")).not.toEqual([]);
  }
});

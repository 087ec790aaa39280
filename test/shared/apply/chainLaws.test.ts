/**
 * Laws of the whole apply chain: managedFields are decoded from a stored object, predicted, encoded and decoded again.
 */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  decodeManagedFields,
  encodeManagedFields,
  serializeManagerIdentity,
} from "../../../shared/apply/managedFields.ts";
import type { ApplyOutcome, ManagedFieldsEntry, ObjectWithManagedFields } from "../../../shared/apply/model.ts";
import { predictApply } from "../../../shared/apply/predictApply.ts";
import { predictUpdate } from "../../../shared/apply/predictUpdate.ts";
import { parseJson, printJson } from "../../../shared/fieldpath/json.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { emptySet, equalSets, type FieldSet, has, union } from "../../../shared/fieldpath/set.ts";
import { isMap, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { anyWidget, type Plain, widgetType } from "./anyObject.ts";
import { takenFromOthers } from "./keptOthers.ts";
import { value } from "./object.ts";

interface Step {
  readonly by: string;
  readonly verb: "apply" | "force" | "update";
  readonly object: Plain;
}
// Without the last-applied annotation `kubectl` is a manager like any other.
const anyStep: fc.Arbitrary<Step> = fc.record({
  by: fc.constantFrom("me", "ci", "kubectl"),
  verb: fc.constantFrom("apply", "force", "update"),
  object: anyWidget,
});

type Live = ObjectWithManagedFields | undefined;

function applyStep(live: Live, step: Step, time: string): ApplyOutcome {
  return predictApply({
    live,
    config: value(step.object),
    type: widgetType,
    typeAt: () => widgetType,
    manager: step.by,
    force: step.verb === "force",
    subresource: "",
    resetFields: emptySet,
    time,
  });
}

/** Serialised, as a server stores it. */
function toStoredObject(object: Value, records: readonly ManagedFieldsEntry[]): ObjectWithManagedFields {
  const metadata = valueAt(object, "metadata");
  const encoded = encodeManagedFields(records);
  const kept = new Map([
    ...(isMap(metadata) ? metadata : []),
    ...(encoded === undefined ? [] : [["managedFields", encoded] as const]),
  ]);
  const whole = new Map([...(isMap(object) ? object : []), ["metadata", kept] as const]);
  const read = parseJson(printJson(whole)).value;
  const { entries: managedFields, problems } = decodeManagedFields(read);
  return { object: read, managedFields, problems };
}

function after(live: Live, step: Step, at: number): Live {
  const time = `2026-01-01T00:00:0${at}Z`;
  if (step.verb === "update") {
    const object = value(step.object);
    const written = { live, object, type: widgetType, manager: step.by, subresource: "", resetFields: emptySet, time };
    return toStoredObject(object, predictUpdate(written));
  }
  const outcome = applyStep(live, step, time);
  return outcome.verdict === "accepted" ? toStoredObject(outcome.object, outcome.managedFields) : live;
}

const check = async (law: (live: ObjectWithManagedFields, step: Step) => void): Promise<void> => {
  const states = fc.array(anyStep, { minLength: 1, maxLength: 5 }).map((steps) => steps.reduce<Live>(after, undefined));
  const last = anyStep.map((step) => ({ ...step, verb: "apply" as const }));
  await fc.assert(
    fc.property(states, last, (live, step) => {
      if (live !== undefined) law(live, step);
    }),
    { numRuns: 300 },
  );
};

const now = "2026-02-01T00:00:00Z";

function collectFields(
  entries: readonly ManagedFieldsEntry[],
  wanted: (entry: ManagedFieldsEntry) => boolean,
): FieldSet {
  return entries.filter(wanted).reduce((set, { fields }) => union(set, fields), emptySet);
}

describe("laws of the whole chain", () => {
  test("managedFields round-trip through storage, in order", () =>
    check((live) => {
      const again = toStoredObject(live.object, live.managedFields);
      expect(live.problems).toEqual([]);
      expect(again.managedFields.map(serializeManagerIdentity)).toEqual(
        live.managedFields.map(serializeManagerIdentity),
      );
      expect(
        again.managedFields.every(({ fields }, at) => equalSets(fields, live.managedFields[at]?.fields ?? emptySet)),
      ).toBe(true);
    }));

  test("an apply predicted clean has no conflict when it is replayed, and then changes nothing", () =>
    check((live, step) => {
      const first = applyStep(live, step, now);
      if (first.verdict !== "accepted") return;
      const result = toStoredObject(first.object, first.managedFields);
      expect(applyStep(result, step, "2026-03-01T00:00:00Z")).toMatchObject({ verdict: "accepted", unchanged: true });
      const forced = applyStep(result, { ...step, verb: "force" }, "2026-03-01T00:00:00Z");
      expect(forced).toMatchObject({ verdict: "accepted", unchanged: true, managedFields: result.managedFields });
    }));

  test("force changes nothing about an apply that is clean without it", () =>
    check((live, step) => {
      const outcome = applyStep(live, step, now);
      if (outcome.verdict === "accepted") expect(applyStep(live, { ...step, verb: "force" }, now)).toEqual(outcome);
    }));

  test("without force no other manager's field changes, or is removed except with a parent that only the applier owned", () =>
    check((live, step) => {
      const outcome = applyStep(live, step, now);
      if (outcome.verdict !== "accepted") return;
      const isSelf = (entry: ManagedFieldsEntry): boolean => entry.manager === step.by && entry.operation === "Apply";
      const observed = {
        before: toStoredObject(live.object, []).object,
        after: toStoredObject(outcome.object, []).object,
        last: collectFields(live.managedFields, isSelf),
        now: collectFields(outcome.managedFields, isSelf),
        others: collectFields(live.managedFields, (entry) => !isSelf(entry)),
      };
      expect(takenFromOthers(observed, widgetType)).toEqual([]);
    }));

  test("every conflicting field has another owner, is named in the message, and loses that owner after force", () =>
    check((live, step) => {
      const outcome = applyStep(live, step, now);
      if (outcome.verdict !== "conflict") return;
      const forced = applyStep(live, { ...step, verb: "force" }, now);
      // Pruning may leave a null behind that validation refuses.
      if (forced.verdict === "refused") return;
      if (forced.verdict !== "accepted") throw new Error(`force: ${forced.verdict}`);
      for (const { manager, path } of outcome.conflicts) {
        const identity = serializeManagerIdentity(manager);
        const isOther = (entry: ManagedFieldsEntry): boolean => serializeManagerIdentity(entry) === identity;
        const isInvented = live.managedFields.length === 0 && manager.manager === "before-first-apply";
        expect(isInvented || has(collectFields(live.managedFields, isOther), path)).toBe(true);
        expect(has(collectFields(forced.managedFields, isOther), path)).toBe(false);
        expect(outcome.message).toContain(printPath(path));
      }
    }));
});

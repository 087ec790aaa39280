/**
 * Plans a unit from its controller object as the cluster will hold it. That differs from the written one if the apply drops a null, keeps
 * what somebody set in the cluster, or does not happen.
 */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import type { Plan } from "../model/plan.ts";

export interface StoredControllers {
  /** Remembers the controller objects that a plan applies. */
  record(plan: Plan): void;
  /** The `spec` that the unit's controller object will have; undefined if it is the planned one, or is not known. */
  findStoredSpec(plan: Plan): Value | undefined;
}

export function createStoredControllers(): StoredControllers {
  const specsById = new Map<string, { readonly parentId: string; readonly spec: Value }[]>();
  return {
    record({ unit, objects }) {
      for (const { object, file, specs, isDeferred, action } of objects) {
        const spec = isDeferred || action === "fail" || action === "unchanged" ? specs?.before : specs?.after;
        const id = [file, object.kind, object.name].join("\n");
        if (spec !== undefined) specsById.set(id, [...(specsById.get(id) ?? []), { parentId: unit.id, spec }]);
      }
    },
    findStoredSpec({ unit: { deployer, declaredAt, parent } }) {
      const entries = specsById.get([declaredAt.file, stringAt(deployer?.value, "kind"), deployer?.name].join("\n")) ?? [];
      const [entry, ...otherEntries] = entries.filter(({ parentId }) => parent === undefined || parentId === parent.id);
      const isAsPlanned = equalValues(entry?.spec ?? null, valueAt(deployer?.value, "spec") ?? null);
      return otherEntries.length > 0 || isAsPlanned ? undefined : entry?.spec;
    },
  };
}

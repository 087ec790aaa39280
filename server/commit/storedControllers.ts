/**
 * Finds a unit's controller object, project and ConfigMaps as the cluster will hold them. They differ from the written ones if an overlay
 * patches them, or if their apply drops a null, keeps what somebody set in the cluster, or does not happen.
 */

import { getOrCompute } from "../../shared/fieldpath/collections.ts";
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { isMap, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { getObjectId, type ObjectId } from "../deployers/objectId.ts";
import { getSettingsObjectKeys, listValueSources } from "../deployers/registry.ts";
import type { CommitView } from "../files/index/gitOps.ts";
import type { Plan } from "../model/plan.ts";
import { projectRefuses } from "../rules/deployment/projectRefuses.ts";

export interface StoredControllers {
  /** Remembers those that a plan applies. */
  record(plan: Plan): void;
  /** Empty if planning the unit with them would change nothing. */
  findStoredSpecs(plan: Plan): CommitView;
}

interface StoredObject {
  readonly parentId: string;
  readonly file: string;
  readonly spec: Value;
  readonly isChanged: boolean;
}

export function createStoredControllers(): StoredControllers {
  const objectsByName = new Map<string, StoredObject[]>();
  const dataById = new Map<ObjectId, Value>();

  /** An object that several units apply is not known. */
  function findOnly(name: string, isCandidate: (object: StoredObject) => boolean): StoredObject | undefined {
    const candidates = objectsByName.get(name)?.filter(isCandidate);
    return candidates?.length === 1 ? candidates[0] : undefined;
  }

  return {
    record({ unit, objects }) {
      for (const { object, file, specs, storedData, fate, action } of objects) {
        if (storedData !== undefined) dataById.set(getObjectId(object), storedData);
        const isChanged = fate?.when !== "later" && action !== "fail" && action !== "unchanged";
        const spec = isChanged ? specs?.after : specs?.before;
        if (spec !== undefined)
          getOrCompute(objectsByName, `${object.kind} ${object.name}`, () => []).push({ parentId: unit.id, file, spec, isChanged });
      }
    },
    findStoredSpecs({ unit: { deployer, declaredAt, parent }, findings }) {
      if (deployer === undefined) return {};
      const ownSpec = findOnly(
        `${stringAt(deployer.value, "kind")} ${deployer.name}`,
        ({ file, parentId }) => file === declaredAt.file && parentId === (parent?.id ?? parentId),
      )?.spec;
      const projectKey = getSettingsObjectKeys(deployer).project;
      const project = projectKey && findOnly(`${projectKey.kind} ${projectKey.name}`, () => true);
      const own = ownSpec !== undefined && !isSameSpec(ownSpec, valueAt(deployer.value, "spec") ?? null) ? ownSpec : undefined;
      const needsProject = project !== undefined && (project.isChanged || findings.some(({ code }) => code === projectRefuses.code));
      const storedData = new Map<string, Value>();
      for (const key of listValueSources(valueAt(deployer.value, "spec"), deployer.namespace)) {
        const data = dataById.get(getObjectId(key));
        if (data !== undefined) storedData.set(key.name, data);
      }
      return {
        ...((own !== undefined || needsProject) && { spec: own, projectSpec: project?.spec }),
        ...(storedData.size > 0 && { storedData }),
      };
    },
  };
}

/** A controller writes its object back without zero values, which is no reason to plan it again. */
export function isSameSpec(a: Value, b: Value): boolean {
  return equalValues(withoutZeroValues(a), withoutZeroValues(b));
}

/** Helm values and `enabled` are left as they are, since false counts there. */
function withoutZeroValues(value: Value): Value {
  if (!isMap(value)) return value;
  const fields = [...value].filter(([key, child]) => key === "enabled" || (child !== false && child !== ""));
  return new Map(fields.map(([key, child]) => [key, key === "helm" ? child : withoutZeroValues(child)]));
}

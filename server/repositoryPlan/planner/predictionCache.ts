/** Keeps the predictions of a run, so that the next one renders only the units that an edit reaches. */
import path from "node:path";
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { PredictedUnit, PredictionCache } from "../../applyPlan/types/public.ts";
import { listUnitAndAncestors } from "../../desiredState/catalog/public.ts";
import { isWithin, projectConfigName } from "../../io/files/public.ts";
import { listUnitPaths } from "../changes/changedInputs.ts";
import { printKey } from "./printKey.ts";

export function createPredictionCache(): PredictionCache {
  /** Each unit's predictions, keyed by unit ID and then by the view of the commit that the prediction used. */
  const resultsByUnitId = new Map<string, Map<string, { readonly plan: PredictedUnit }>>();
  return {
    async getOrPredict<Result extends { readonly plan: PredictedUnit }>(
      unitId: string,
      view: unknown,
      predict: () => Promise<Result>,
    ) {
      // Get the unit's map before predicting. An edit during the prediction removes that map from the cache, so the
      // outdated result is never served.
      const results = getOrCompute(resultsByUnitId, unitId, () => new Map());
      const key = printKey(view);
      const result = (results.get(key) as Result | undefined) ?? (await predict());
      results.set(key, result);
      return result;
    },
    invalidate(files) {
      const changedFiles = new Set(files);
      // A new entry of the project config changes a unit that has read nothing of that file so far.
      const isConfigChanged = files.some((file) => path.basename(file) === projectConfigName);
      const readsChange = ({ texts, unit }: PredictedUnit): boolean =>
        isConfigChanged ||
        texts.files.some((file) => changedFiles.has(file)) ||
        listUnitPaths(unit, path.dirname(unit.declaredAt.file)).some((target) =>
          files.some((file) => isWithin(file, target)),
        );
      const listPlans = (unitId: string): readonly PredictedUnit[] =>
        [...(resultsByUnitId.get(unitId)?.values() ?? [])].map(({ plan }) => plan);
      const unitIds = [...resultsByUnitId.keys()];
      // A unit without a result is still being predicted, perhaps from the old text, so count it as edited.
      const editedIds = new Set(unitIds.filter((id) => listPlans(id).length === 0 || listPlans(id).some(readsChange)));
      // A parent's build can patch the object that declares a unit.
      const hasEditedParent = ({ unit }: PredictedUnit): boolean =>
        listUnitAndAncestors(unit.parent).some(({ id }) => editedIds.has(id));
      for (const id of unitIds)
        if (editedIds.has(id) || listPlans(id).some(hasEditedParent)) resultsByUnitId.delete(id);
      return editedIds.size > 0;
    },
  };
}

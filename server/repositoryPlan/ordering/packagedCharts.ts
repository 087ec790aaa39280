/**
 * Flux packages a chart from Git only when its version changes. An upgrade for other values therefore uses the old
 * templates, while the prediction shows those of the working tree. Whether the two differ is found by predicting the
 * release with its spec in the cluster.
 */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../shared/util/text.ts";
import { createUnitFinding } from "../../applyPlan/builds/public.ts";
import { markUnknown, runUnit } from "../../applyPlan/plan/public.ts";
import type { PredictedUnit, RuleSettings } from "../../applyPlan/types/public.ts";
import { deferredApply } from "../../checks/rules/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import type { PredictWithLiveSpec } from "./model.ts";

/**
 * Adds a warning if the unit's upgrade leaves out edits of its chart, and withdraws the predictions of the edited
 * objects.
 */
export async function markUnpackagedEdits(
  unit: PredictedUnit,
  predictWithLiveSpec: PredictWithLiveSpec,
  getSettings: (file: string) => RuleSettings,
): Promise<PredictedUnit> {
  const withLiveSpec = unit.decision?.reusesChart ? await predictWithLiveSpec(unit, { isProbe: true }) : undefined;
  // Ignore creations: an object may be missing because someone deleted it by hand, and not because the chart added it.
  const edits = (withLiveSpec ? runUnit(withLiveSpec).objects : []).filter(
    ({ timing, action }) => timing?.cause === "unreleased" && action !== "create",
  );
  if (edits.length === 0) return unit;
  const { name, declaredAt } = unit.unit;
  const editedNames = edits.map(({ object }) => formatObjectKey(object));
  const nextStep = "Raise the version in Chart.yaml, or set reconcileStrategy: Revision";
  const detail = `The chart's edits of ${formatList(editedNames)} are not released: its version is unchanged, so Flux keeps the old templates`;
  const finding = createUnitFinding(
    { rule: deferredApply, ...declaredAt, verdict: "note", severity: "warning", detail, advice: nextStep },
    getSettings(declaredAt.file),
  );
  const reason = `${name} is upgraded with the templates of its last release, which differ from these`;
  const editedIds = new Set(edits.map(({ object }) => getObjectId(object)));
  const objects = unit.objects.map((object) =>
    // Keep a predicted deletion or replacement, since the new values alone may cause it.
    editedIds.has(getObjectId(object.object)) && object.action !== "delete" && object.action !== "replace"
      ? markUnknown(object, { when: "unknown", cause: "unpackaged" }, reason, nextStep)
      : object,
  );
  return { ...unit, objects, findings: finding === undefined ? unit.findings : [...unit.findings, finding] };
}

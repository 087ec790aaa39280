/** Searches the texts that Helm may evaluate, so that the cluster is asked only for what a chart uses. */
import { getChartFileText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";

type EvaluatedInputs = Pick<HelmInputs, "release" | "templates" | "layers">;

/** Lists the templates, and the values and flags, which a template may pass to `tpl`. */
export function listEvaluatedTexts({ release, templates, layers }: EvaluatedInputs): readonly string[] {
  return [...[...templates.values()].map(getChartFileText), ...layers.map(({ content }) => content), ...release.flags];
}

/** Whether an install and an upgrade of the chart may render differently. */
export function dependsOnOperation(inputs: EvaluatedInputs): boolean {
  return listEvaluatedTexts(inputs).some((text) => /\b(?:IsInstall|IsUpgrade|Revision)\b/.test(text));
}

/** Searches the texts that Helm may evaluate, so that the cluster is asked only for what a chart uses. */
import { isInChartFile, isInText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";

type EvaluatedInputs = Pick<HelmInputs, "release" | "templates" | "layers">;

/** Searches the templates, and the values and flags, which a template may pass to `tpl`. */
export function isInEvaluatedTexts({ release, templates, layers }: EvaluatedInputs, wanted: string | RegExp): boolean {
  return (
    [...templates.values()].some((file) => isInChartFile(file, wanted)) ||
    [...layers.map(({ content }) => content), ...release.flags].some((text) => isInText(text, wanted))
  );
}

/** Whether an install and an upgrade of the chart may render differently. */
export function dependsOnOperation(inputs: EvaluatedInputs): boolean {
  return isInEvaluatedTexts(inputs, /\b(?:IsInstall|IsUpgrade|Revision)\b/);
}

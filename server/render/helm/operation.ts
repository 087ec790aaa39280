import { getChartFileText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";

/** Whether an install and an upgrade of the chart may render differently. */
export function dependsOnOperation({ release, templates, layers }: Pick<HelmInputs, "release" | "templates" | "layers">): boolean {
  const texts = [...[...templates.values()].map(getChartFileText), ...layers.map(({ content }) => content), ...release.flags];
  return texts.some((text) => /\b(?:IsInstall|IsUpgrade|Revision)\b/.test(text));
}

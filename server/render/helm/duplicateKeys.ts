/** Helm keeps the last of two equal keys, but a post-renderer that is built on kustomize refuses the whole output. */
import { evaluateYaml } from "../../../shared/yaml/evaluate.ts";
import { RenderError } from "../model.ts";
import { findTemplate } from "./chart.ts";
import { getChartFileText } from "./chartFiles.ts";
import { createTemplateSourceLocator } from "./locator.ts";
import type { HelmInputs } from "./model.ts";
import type { HelmObject } from "./yaml.ts";

export function throwIfDuplicateKey(objects: readonly HelmObject[], inputs: HelmInputs): void {
  for (const { locatedValue, template } of objects) {
    const [duplicate] = evaluateYaml(locatedValue.node).overriddenKeys;
    if (duplicate === undefined) continue;
    const found = findTemplate(inputs.chart, template);
    const templateFile = found?.scope.isReadOnly ? undefined : found?.file;
    const start = templateFile === undefined ? -1 : getChartFileText(templateFile).indexOf(`${duplicate.name}:`);
    const { file, value } = createTemplateSourceLocator(inputs)(template).locateLine();
    const range = start < 0 || file !== templateFile?.file ? value : { start, end: start + duplicate.name.length };
    const message = `${template} renders the key ${duplicate.name} twice, which Flux's post-rendering refuses`;
    const nextStep = "Remove one of the two from the template or from the values";
    throw new RenderError("failed", message, { file, range }, { nextStep, failure: {} });
  }
}

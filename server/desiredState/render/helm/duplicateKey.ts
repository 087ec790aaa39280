/** Helm keeps the last of two equal keys, but a post-renderer that is built on kustomize refuses the whole output. */

import { evaluateYaml } from "../../../../shared/yaml/evaluate.ts";
import { RenderError } from "../model.ts";
import { findTemplate } from "./chart.ts";
import { getChartFileText } from "./chartFiles.ts";
import { createTemplateSourceLocator } from "./locator.ts";
import type { HelmInputs } from "./model.ts";
import type { HelmObject } from "./yaml.ts";

export interface DuplicateKey extends Pick<HelmObject, "template"> {
  readonly name: string;
}

export function listRepeatedKeys(objects: readonly HelmObject[]): readonly DuplicateKey[] {
  return objects.flatMap(({ locatedValue, template }) =>
    evaluateYaml(locatedValue.node).overriddenKeys.map(({ name }) => ({ name, template })),
  );
}

export function throwDuplicateKeyError({ name, template }: DuplicateKey, inputs: HelmInputs): never {
  const found = findTemplate(inputs.chart, template);
  const templateFile = found?.scope.isReadOnly ? undefined : found?.file;
  const start = templateFile === undefined ? -1 : getChartFileText(templateFile).indexOf(`${name}:`);
  const { file, value } = createTemplateSourceLocator(inputs)(template).locateLine();
  const range = start < 0 || file !== templateFile?.file ? value : { start, end: start + name.length };
  const refuser = inputs.release.deployer === undefined ? "kustomize in a post-renderer" : "Flux's post-rendering";
  const message = `${template} renders the key ${name} twice, which ${refuser} refuses`;
  const nextStep = "Remove one of the two from the template or from the values";
  throw new RenderError("failed", message, { file, range }, { nextStep, failure: {} });
}

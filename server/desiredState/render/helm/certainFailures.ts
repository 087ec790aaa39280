/** Decides whether the real Helm fails as our isolated run did, and finds the value that makes a chart refuse. */

import { createLineIndex } from "../../../../shared/manifest/lineIndex.ts";
import { kubePatchInputName, storedCredentialInputName } from "../../../../shared/ownership/model/renderFacts.ts";
import { locateKey } from "../locatedValues.ts";
import type { RenderProblem } from "../model.ts";
import { getChartFileText } from "./chartFiles.ts";
import { explainHelmFailure, findTemplatesInHelmError, type TemplateInError, toHelmRenderError } from "./failures.ts";
import type { HelmFailure, HelmInputs } from "./model.ts";
import { analyzeTaint, type TaintedTemplateBody } from "./taint.ts";
import { findValueReferences, listOpenBlocks, listTemplateActions, type TemplateAction } from "./templateSyntax.ts";
import { listLookupTaintedBodies, type UnknownChartInput } from "./unknownInputs.ts";
import { type ChartValueNode, findEffectiveChartValue, mayBeSetByFlag, toReleaseKeyPath } from "./values.ts";

/** Errors of templates and values that do not depend on Helm's version. */
const templateErrorPattern =
  /nil pointer evaluating|can't evaluate field|wrong type for value|parse error (?:at|on)|no template ".{1,200}" associated|has a nested reference name|exceeded maximum template depth/;
const versionDependentPattern = /function "\w+" not defined|HelmVersion|\bhelm (?:version|v?\d)/i;
/**
 * Text in values that something replaces before the real Helm sees it: variables, SOPS, vals and argocd-vault-plugin.
 */
const unresolvedValuePattern = /\$\{|\$ARGOCD_|ENC\[|\bref\+\w+:|<path:/;

export const unansweredLookupMessage = "the chart needs the answer to a lookup that this check does not make";

/**
 * Converts a Helm failure to a problem, and marks it as certain if the real Helm must fail too. `relaxedFailure` is the
 * failure of the last retry, in which the checks that read unknown inputs were disabled.
 */
export function judgeHelmFailure(
  failure: HelmFailure,
  relaxedFailure: HelmFailure,
  inputs: HelmInputs,
  unknownInputs: readonly UnknownChartInput[],
): RenderProblem {
  const problem = toHelmRenderError(failure, inputs).refusal;
  const error = readError(failure);
  const relaxedError = readError(relaxedFailure);
  if (problem.code !== "failed") return problem;
  const [failingLine] = findTemplatesInHelmError(error, inputs.chart).slice(-1);
  if (!error.includes("execution error at (") && isLineTainted(failingLine, listLookupTaintedBodies(unknownInputs)))
    return {
      ...problem,
      code: "helm",
      message: unansweredLookupMessage,
      nextStep: "Compare with helm upgrade --dry-run=server",
    };
  const inspections = unknownInputs.filter(({ name }) => name === storedCredentialInputName);
  if (inspections.some(({ bodies }) => isLineTainted(failingLine, bodies)))
    return {
      ...problem,
      code: "helm",
      message: `the chart cannot be rendered with a stand-in for ${storedCredentialInputName}`,
      shortMessage: "the chart needs a stored credential",
      nextStep: inputs.withheld?.nextStep ?? "Compare with helm upgrade --dry-run=server",
    };
  if (error !== relaxedError || versionDependentPattern.test(error)) return problem;
  const quotedError = explainHelmFailure(failure.stderr, inputs).quote ?? problem.message;
  if (error.includes("chart requires kubeVersion"))
    return inputs.capabilities.kubeVersion === undefined
      ? problem
      : {
          ...problem,
          failure: { detail: quotedError },
          nextStep: "Use a version of the chart that supports this cluster",
        };
  if (error.includes("library charts are not installable"))
    return {
      ...problem,
      failure: { detail: quotedError },
      nextStep: "Deploy a chart that depends on it, or remove type: library",
    };
  const unparsableLayer = inputs.layers.find(({ name }) => error.includes(`failed to parse ${name}`));
  if (unparsableLayer !== undefined) {
    const line = Number(/yaml: line (\d{1,9})/.exec(error)?.[1] ?? 1) - 1;
    const start = createLineIndex(unparsableLayer.text).offsetAt({ line, column: 0 });
    return hasUnresolvedValues(inputs) || unparsableLayer.text.includes("{{")
      ? problem
      : { ...problem, range: { start, end: start }, failure: { detail: quotedError } };
  }
  if (hasUnresolvedValues(inputs)) return problem;
  const hasUnknownValues = inputs.layers.some(({ unknown }) => unknown !== undefined);
  const callStack = findTemplatesInHelmError(error, inputs.chart);
  const failingTemplates = new Set(callStack.map((template) => template?.name));

  if (error.includes("execution error at (")) {
    const value = findRejectedValue(error, inputs);
    // Tracing misses some ways in which a template reads a value. So if some values are unknown, the failure is certain
    // only if the failing check reads a value that the user is known to set.
    if (hasUnknownValues && value === undefined) return problem;
    const detail = quotedError.replace(/^execution error at \([^)]*\): /, "").replace(/\.$/, "");
    const isGuard =
      inputs.lookups?.edits.some(({ name }) => failingTemplates.has(name)) === true ||
      dependsOnAnsweredLookup(error, inputs);
    return {
      ...problem,
      ...(value && locateKey(value.locatedValue)),
      ...(isGuard
        ? { failure: { detail, isGuard }, nextStep: "Do what the chart asks before you upgrade" }
        : {
            failure: { detail },
            nextStep: value === undefined ? "Set the values that the chart asks for" : "Change or remove the value",
          }),
    };
  }
  // An unknown Kubernetes patch version does not count, since a template that only prints it cannot fail on it.
  const readsUnknownInput = unknownInputs.some(
    (input) => input.name !== kubePatchInputName && callStack.some((line) => isLineTainted(line, input.bodies)),
  );
  return templateErrorPattern.test(error) && !hasUnknownValues && !readsUnknownInput
    ? { ...problem, failure: { detail: quotedError }, nextStep: "Correct the template, or the values that it reads" }
    : problem;
}

/** Whether the failing line depends on an answer to `lookup`, also through a template that it includes. */
function dependsOnAnsweredLookup(error: string, { chart, templates, lookups }: HelmInputs): boolean {
  const [template] = findTemplatesInHelmError(error, chart);
  if (lookups === undefined || template === undefined) return false;
  return isLineTainted(
    template,
    analyzeTaint(templates, ({ start }, name) => lookups.actions.has(`${start} ${name}`)),
  );
}

function isLineTainted(template: TemplateInError | undefined, bodies: readonly TaintedTemplateBody[]): boolean {
  if (template === undefined) return false;
  const lines = createLineIndex(getChartFileText(template.file));
  const getLine = (offset: number): number => lines.positionAt(offset).line + 1;
  return bodies
    .flatMap(({ name, actions }) => (name === template.name ? [...actions] : []))
    .some(({ start, end }) => getLine(start) <= template.line && template.line <= getLine(end));
}

export function hasUnresolvedValues({ layers, release }: Pick<HelmInputs, "layers" | "release">): boolean {
  const userTexts = layers.filter(({ scope }) => scope === undefined).map(({ content }) => content);
  return [...userTexts, ...release.flags].some((text) => unresolvedValuePattern.test(text));
}

/** Returns Helm's error without columns, which the edits of a retry shift. */
function readError({ stderr }: HelmFailure): string {
  return stderr.slice(Math.max(0, stderr.search(/^Error: /m))).replace(/(:\d{1,9}):\d{1,9}/g, "$1");
}

/** Finds a value that the user sets and that the failing line, or else a condition around it, reads. */
function findRejectedValue(error: string, { chart, layers, release }: HelmInputs): ChartValueNode | undefined {
  const [template] = findTemplatesInHelmError(error, chart);
  if (template === undefined) return undefined;
  const lines = createLineIndex(getChartFileText(template.file));
  const getLine = ({ start }: TemplateAction): number => lines.positionAt(start).line + 1;
  const readers = listTemplateActions(template.file).filter((action) => getLine(action) === template.line);
  const innermostBlock =
    listOpenBlocks(listTemplateActions(template.file).filter((action) => getLine(action) < template.line)).at(-1) ?? [];
  // The value that made the chart fail may be on the failing line, or in the condition of the block around that line. A
  // `required` call fails because of its own argument, so ignore the condition in that case.
  const conditions = readers.some(({ code }) => /\brequired\b/.test(code)) ? [] : innermostBlock.slice(-1);
  return [...readers, ...conditions]
    .flatMap(({ code }) => findValueReferences(code))
    .map((keys) => toReleaseKeyPath(template.scope, keys))
    .map((keys) =>
      keys.length === 0 || mayBeSetByFlag(release, keys) ? undefined : findEffectiveChartValue(layers, keys),
    )
    .find((value) => value !== undefined && value.layer.scope === undefined && value.layer.file !== "");
}

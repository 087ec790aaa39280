/**
 * Judges a failed run of Helm. Invariant: the real Helm fails too, whatever the error says, unless `findDoubt` names
 * another possible cause. Known errors only get a better message and place.
 */

import path from "node:path";
import { createLineIndex } from "../../../../shared/manifest/lineIndex.ts";
import { kubePatchInputName, storedCredentialInputName } from "../../../../shared/ownership/model/renderFacts.ts";
import { locateKey } from "../locatedValues.ts";
import type { RenderProblem } from "../model.ts";
import { withDoubt } from "../refusals.ts";
import { getChartFileText } from "./chartFiles.ts";
import { readChartMetadata } from "./dependencies.ts";
import { explainHelmFailure, findTemplatesInHelmError, type TemplateInError, toHelmRenderError } from "./failures.ts";
import type { HelmFailure, HelmInputs } from "./model.ts";
import type { Release } from "./release.ts";
import { analyzeTaint, type TaintedTemplateBody } from "./taint.ts";
import { findValueReferences, listOpenBlocks, listTemplateActions, type TemplateAction } from "./templateSyntax.ts";
import {
  createReadsPathsPredicate,
  describeValuesOrigin,
  findValuesWithText,
  listLookupTaintedBodies,
  type UnknownChartInput,
} from "./unknownInputs.ts";
import { listFlagAssignments } from "./valueFlags.ts";
import {
  type ChartValueNode,
  findEffectiveChartValue,
  mayBeSetByFlag,
  toReleaseKeyPath,
  type ValuesLayer,
} from "./values.ts";

/** The errors of loading and parsing a chart, which Helm does before it uses any values. */
const loadErrorPattern =
  /^Error: (?:parse error (?:at|in) |.{0,300}(?:validation: |cannot load )|library charts|release name )/;
const versionDependentPattern = /function "\w+" not defined|HelmVersion|\bhelm (?:version|v?\d)/i;
/** The errors that come from how this check runs Helm, and whose messages say so. */
const ownErrorPattern = /^Error: unknown flag: |missing in charts\/ directory: /;
/**
 * Text in values that something replaces before the real Helm sees it: variables, SOPS, vals and argocd-vault-plugin.
 */
const unresolvedValuePattern = /\$\{|\$ARGOCD_|ENC\[|\bref\+\w+:|<path:/;

export const unresolvedValueDoubt = "a variable or an encrypted text in the values";
export const unansweredLookupMessage = "the chart needs the answer to a lookup that this check does not make";

/**
 * Converts a Helm failure to a problem, which is certain unless it names a doubt. `relaxedFailure` is the failure of the
 * last retry, in which the checks that read unknown inputs were disabled.
 */
export function judgeHelmFailure(
  failure: HelmFailure,
  relaxedFailure: HelmFailure,
  inputs: HelmInputs,
  unknownInputs: readonly UnknownChartInput[],
): RenderProblem {
  const problem = toHelmRenderError(failure, inputs).refusal;
  const error = readError(failure);
  // A wrapper that finds no Helm ends without any of these.
  const isRefusal = /^(?:Error|panic|fatal error): /m.test(error) && !ownErrorPattern.test(error);
  if (problem.code !== "failed" || !isRefusal) return problem;
  const [failingLine] = loadErrorPattern.test(error) ? [] : findTemplatesInHelmError(error, inputs.chart).slice(-1);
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
  const doubt = findDoubt(error, readError(relaxedFailure), inputs, unknownInputs);
  if (doubt !== undefined) return withDoubt({ ...problem, failure: {} }, doubt);
  const quotedError = explainHelmFailure(failure.stderr, inputs).quote ?? problem.message;
  return { ...problem, ...explainHelmError(error, quotedError, inputs) };
}

/** Names what the real Helm gets in another form than ours, if that may be the cause of the error. */
function findDoubt(
  error: string,
  relaxedError: string,
  inputs: HelmInputs,
  unknownInputs: readonly UnknownChartInput[],
): string | undefined {
  const { release, chart, layers, capabilities } = inputs;
  if (hasOtherHelm(release) && versionDependentPattern.test(error))
    return "another version of Helm than your deployment has";
  const isNamedAfterChart = [path.basename(release.chart), readChartMetadata(chart.files, "")?.name].includes(
    release.name,
  );
  if (error.startsWith("Error: release name ") && isNamedAfterChart && !hasOtherHelm(release))
    return "that the release was named after its chart";
  if (loadErrorPattern.test(error)) return undefined;
  if (error.includes("chart requires kubeVersion"))
    return capabilities.kubeVersion === undefined ? "the cluster's version, which is not known" : undefined;
  const unparsableLayer = findUnparsableLayer(error, inputs);
  if (unparsableLayer !== undefined)
    return unresolvedValuePattern.test(unparsableLayer.text) || unparsableLayer.text.includes("{{")
      ? "a variable or a template in that file"
      : undefined;

  const callStack = findTemplatesInHelmError(error, chart);
  // The line in this error is one of the template's output, so any of its actions may have printed it.
  const isAboutOutput = error.startsWith("Error: YAML parse error on ");
  const reaches = (bodies: readonly TaintedTemplateBody[]): boolean =>
    callStack.some((template) =>
      isAboutOutput
        ? bodies.some(({ name, actions }) => name === template?.name && actions.size > 0)
        : isLineTainted(template, bodies),
    );
  // A template that only prints the Kubernetes patch version cannot fail on it.
  const candidates = unknownInputs.filter(({ name }) => name !== kubePatchInputName);
  const readInput = candidates.find(({ bodies }) => reaches(bodies));
  if (error !== relaxedError) return (readInput ?? candidates[0])?.name ?? "a password that only the real upgrade has";
  if (hasUnresolvedValues(inputs) && (callStack.length === 0 || reaches(traceUnresolvedValues(inputs))))
    return unresolvedValueDoubt;
  // The retry has disabled the chart's checks that read an unknown input, and this one has still failed.
  const isCheck = error.includes("execution error at (");
  // Tracing misses some ways in which a template reads a value. So if some values are unknown, the failure is certain
  // only if the failing check reads a value that the user is known to set.
  const unknownValues = layers.find(({ unknown }) => unknown !== undefined)?.unknown;
  if (unknownValues !== undefined && !(isCheck && findRejectedValue(error, inputs)))
    return describeValuesOrigin(unknownValues.unknown);
  return isCheck ? undefined : readInput?.name;
}

/** Words a certain failure, and locates it at the value that causes it, if the error tells that. */
function explainHelmError(error: string, quotedError: string, inputs: HelmInputs): Partial<RenderProblem> {
  if (error.includes("chart requires kubeVersion"))
    return {
      failure: { detail: quotedError, precedesValues: true },
      nextStep: "Use a version of the chart that supports this cluster",
    };
  if (loadErrorPattern.test(error))
    return {
      failure: { detail: quotedError, precedesValues: true },
      nextStep: error.includes("library charts")
        ? "Deploy a chart that depends on it, or remove type: library"
        : "Correct this and check again",
    };
  const unparsableLayer = findUnparsableLayer(error, inputs);
  if (unparsableLayer !== undefined) {
    const line = Number(/yaml: line (\d{1,9})/.exec(error)?.[1] ?? 1) - 1;
    const start = createLineIndex(unparsableLayer.text).offsetAt({ line, column: 0 });
    return { range: { start, end: start }, failure: { detail: quotedError, precedesValues: true } };
  }
  if (!error.includes("execution error at ("))
    return { failure: { detail: quotedError }, nextStep: "Correct the template, or the values that it reads" };
  const value = findRejectedValue(error, inputs);
  const failingTemplates = new Set(findTemplatesInHelmError(error, inputs.chart).map((template) => template?.name));
  const complaint = quotedError.replace(/^execution error at \([^)]*\): /, "").replace(/\.$/, "");
  const isGuard =
    inputs.lookups?.edits.some(({ name }) => failingTemplates.has(name)) === true ||
    dependsOnAnsweredLookup(error, inputs);
  return {
    ...(value && locateKey(value.locatedValue)),
    ...(isGuard
      ? { failure: { detail: complaint, isGuard }, nextStep: "Do what the chart asks before you upgrade" }
      : {
          failure: { detail: complaint },
          nextStep: value === undefined ? "Set the values that the chart asks for" : "Change or remove the value",
        }),
  };
}

/** Whether the release is rendered by a controller's own Helm, whose version may differ from the user's. */
export function hasOtherHelm({ deployer, operation }: Release): boolean {
  return deployer !== undefined || operation === "template";
}

function findUnparsableLayer(error: string, { layers }: HelmInputs): ValuesLayer | undefined {
  return layers.find(({ name }) => error.includes(`failed to parse ${name}`));
}

function traceUnresolvedValues(inputs: HelmInputs): readonly TaintedTemplateBody[] {
  const isUnresolved = (text: string): boolean => unresolvedValuePattern.test(text);
  const paths = [
    ...findValuesWithText(
      inputs.layers.filter(({ scope }) => scope === undefined),
      isUnresolved,
    ),
    ...listFlagAssignments(inputs.release.flags).flatMap(({ keys, source }) => (isUnresolved(source) ? [keys] : [])),
  ];
  return analyzeTaint(inputs.templates, createReadsPathsPredicate(inputs.chart, paths));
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

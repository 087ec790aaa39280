/**
 * The inputs that a chart gets at apply time and that an offline render lacks, each with the template lines that depend
 * on it.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isMap } from "../../../../shared/fieldpath/value.ts";
import { kubeVersionStep, type NextStep } from "../../../../shared/ownership/model/nextStep.ts";
import {
  chartDigestInputName,
  kubePatchInputName,
  secretValueInputName,
  storedCredentialInputName,
  timeInputName,
  type UnknownTemplateInput,
} from "../../../../shared/ownership/model/renderFacts.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { type Chart, findChartScopesOfFile } from "./chart.ts";
import { isInChartFile } from "./chartFiles.ts";
import { findInspections, getActionId } from "./inspectedStandIns.ts";
import type { HelmInputs, TemplateEdits } from "./model.ts";
import { analyzeTaint, type TaintedTemplateBody, type TemplateActionPredicate } from "./taint.ts";
import { findValueReferences, listTemplateActions, type TemplateAction } from "./templateSyntax.ts";
import { listFlagAssignments } from "./valueFlags.ts";
import {
  type ChartValueNode,
  findEffectiveChartValue,
  getChildValuesByKey,
  getValueKeyPath,
  listRootValues,
  mayBeSetByFlag,
  startsWithKeys,
  toReleaseKeyPath,
  unknownValuePlaceholder,
  type ValuesLayer,
} from "./values.ts";

export interface UnknownChartInput {
  /** `inspection`: a stand-in that the chart inspects where the last release's chart did not. */
  readonly kind: "lookup" | "capabilities" | "time" | "chartVersion" | "values" | "inspection";
  /** The input's description in messages, worded to follow "depends on". */
  readonly name: string;
  readonly nextStep?: NextStep | undefined;
  readonly bodies: readonly TaintedTemplateBody[];
  /**
   * Set if the first run of Helm gets a realistic value for the input. The second run then gets another, by this
   * replacement in the templates, and only what differs between the two depends on the input.
   */
  readonly variation?: { readonly pattern: RegExp; readonly text: string } | undefined;
}

export const lookupInputName = "what the chart looks up in the cluster";
/** Takes the place of `lookupInputName` if nothing else is missing, so that `--out-of-scope Secret` can accept it. */
export const deniedSecretInputName = "a Secret that the chart looks up and you may not read";
export const lookupCallPattern: RegExp = /(?<![\w.$])lookup\b/g;
const nowCallPattern = /(?<![\w.$])now\b/g;
/** 402 days, an hour, a minute and a second later, every part of a printed time is different. */
const laterTimeCode = '(dateModify "9649h1m1s" now)';
const failCallPattern = /(?<![\w.$])fail\b/g;

export const findUnknownInputs: (inputs: HelmInputs) => readonly UnknownChartInput[] = memoize((inputs) => {
  const { release, capabilities, layers, templates, chart } = inputs;
  const taintedInputs: UnknownChartInput[] = [];

  const areValuesKnown = layers.every((layer) => layer.unknown === undefined);
  const isConditionFalse: TemplateActionPredicate = (action, name) =>
    areValuesKnown &&
    findValuesRequiredTruthy(action).some(
      (keys) =>
        !mayBeSetByFlag(release, keys) &&
        findChartScopesOfFile(chart, name).every(
          (scope) => findEffectiveChartValue(layers, toReleaseKeyPath(scope, keys))?.locatedValue.value === false,
        ),
    );

  function addInputIfUsed(pattern: RegExp, input: Omit<UnknownChartInput, "bodies">): void {
    const matches = (text: string): boolean => text.search(pattern) >= 0;
    const isUsedIn: TemplateActionPredicate = (action, name) =>
      matches(action.code) && !(input.kind === "lookup" && inputs.lookups?.actions.has(`${action.start} ${name}`));
    const templatedValuePaths = findValuesWithTemplateCode(inputs, matches);
    const isUsed = [...templates].some(
      ([name, file]) =>
        isInChartFile(file, pattern) && listTemplateActions(file).some((action) => isUsedIn(action, name)),
    );
    if (!isUsed && templatedValuePaths.length === 0) return;
    const readsTemplatedValue = createReadsPathsPredicate(chart, templatedValuePaths);
    const isTaintSource: TemplateActionPredicate = (action, name) =>
      isUsedIn(action, name) || (templatedValuePaths.length > 0 && readsTemplatedValue(action, name));
    // Template code in values cannot be edited.
    const variation = templatedValuePaths.length === 0 ? input.variation : undefined;
    taintedInputs.push({ ...input, variation, bodies: analyzeTaint(templates, isTaintSource, isConditionFalse) });
  }

  const lookupName = inputs.lookups?.lacksOnlySecrets ? deniedSecretInputName : lookupInputName;
  if (release.operation !== "template") addInputIfUsed(lookupCallPattern, { kind: "lookup", name: lookupName });
  if ((release.operation ?? "upgrade") === "upgrade" && release.revision === undefined)
    addInputIfUsed(/\.Release\.Revision\b/, { kind: "time", name: "the release's revision" });
  // No taint analysis is needed: probe.ts finds the dependent fields by rendering with a different chart version.
  if (release.hasUnknownVersion) taintedInputs.push({ kind: "chartVersion", name: chartDigestInputName, bodies: [] });
  addInputIfUsed(nowCallPattern, {
    kind: "time",
    name: timeInputName,
    variation: { pattern: nowCallPattern, text: laterTimeCode },
  });
  if (release.helm?.kind === "mismatch")
    addInputIfUsed(/\.HelmVersion\b|\bto(?:Yaml|Json) \$?\.Chart(?![.\w])/, {
      kind: "capabilities",
      ...release.helm.input,
    });
  if (capabilities.kubeVersion === undefined)
    addInputIfUsed(/\.KubeVersion\b/, {
      kind: "capabilities",
      name: "the cluster's version",
      nextStep: kubeVersionStep,
    });
  // Only the patch number of the cluster's version is unknown. Version comparisons rarely depend on it, so match only
  // the actions that print the version.
  else if (release.hasUnknownKubePatch)
    addInputIfUsed(
      /(?:^|\{\{)[-\s]{0,9}\$?\.Capabilities\.KubeVersion(?:\.(?:Git)?Version)?(?: ?\| ?s?quote)?[-\s]{0,9}(?:$|\}\})/,
      {
        kind: "capabilities",
        name: kubePatchInputName,
      },
    );
  if (capabilities.apiVersions === undefined)
    addInputIfUsed(/\.APIVersions\b/, {
      kind: "capabilities",
      name: "the cluster's API versions",
      nextStep: { text: "Connect to the cluster, or pass --api-versions", flag: "api-versions" },
    });

  for (const [index, { unknown }] of layers.entries()) {
    if (unknown === undefined) continue;
    // Unknown values with known paths come from flags themselves, such as `--set-file`, and may win over the others.
    const flagAssignments = unknown.paths === undefined ? listFlagAssignments(release.flags) : [];
    const isOverridden = (keys: readonly string[]): boolean =>
      flagAssignments.some((assignment) => assignment.value !== undefined && startsWithKeys(keys, assignment.keys)) ||
      !isMap(findEffectiveChartValue(layers.slice(index + 1), keys)?.locatedValue.value ?? new Map());
    const readsUnknownValue = createReadsValuesPredicate(
      chart,
      (keys) =>
        (unknown.paths ?? [[]]).some((unknownPath) => doKeyPathsOverlap(unknownPath, keys)) && !isOverridden(keys),
    );
    // `tpl` renders a string as a template, which may read any value.
    const isTaintSource: TemplateActionPredicate = (action, name) =>
      readsUnknownValue(action, name) || (/\btpl\b/.test(action.code) && unknown.paths === undefined);
    taintedInputs.push({
      kind: "values",
      name: describeValuesOrigin(unknown.unknown),
      nextStep: unknown.nextStep,
      bodies: analyzeTaint(templates, isTaintSource),
    });
  }
  return [...taintedInputs, ...findInspectedStandIns(inputs, isConditionFalse)];
});

function createReadsValuesPredicate(chart: Chart, test: (keys: readonly string[]) => boolean): TemplateActionPredicate {
  return ({ code }, name) =>
    findValueReferences(code).some((keys) =>
      findChartScopesOfFile(chart, name).some((scope) => test(toReleaseKeyPath(scope, keys))),
    );
}

export function createReadsPathsPredicate(
  chart: Chart,
  paths: readonly (readonly string[])[],
): TemplateActionPredicate {
  return createReadsValuesPredicate(chart, (keys) => paths.some((path) => doKeyPathsOverlap(path, keys)));
}

/** Finds what depends on the stored credentials that the chart inspects. A second run finds what merely copies them. */
function findInspectedStandIns(
  inputs: HelmInputs,
  isConditionFalse: TemplateActionPredicate,
): readonly UnknownChartInput[] {
  const { withheld, chart, templates } = inputs;
  if (withheld === undefined) return [];
  // `tpl` counts as inspecting a value whose own code reads a stand-in.
  const readsStandIn = (code: string): boolean =>
    findValueReferences(code).some((keys) => withheld.keyPaths.some((path) => doKeyPathsOverlap(path, keys)));
  const keyPaths = [...withheld.keyPaths, ...findValuesWithTemplateCode(inputs, readsStandIn)];
  const { inspectingActions } = findInspections(templates, (name) =>
    findChartScopesOfFile(chart, name).flatMap(({ valuesPath }) =>
      keyPaths.flatMap((keys) => {
        if (startsWithKeys(keys, valuesPath)) return [keys.slice(valuesPath.length)];
        return keys[0] === "global" ? [keys] : [];
      }),
    ),
  );
  if (inspectingActions.size === 0) return [];
  const lastTemplates = withheld.lastRelease.values?.templates ?? [];
  // A release does not hold its subcharts. One that cannot be edited here is taken to be the same.
  const wasInLastRelease: TemplateActionPredicate = ({ text }, name) =>
    findChartScopesOfFile(chart, name).some(({ folder, isReadOnly }) => folder !== "" && isReadOnly) ||
    lastTemplates.some((template) => template.includes(text));
  return (["values", "inspection"] as const).flatMap((kind) => {
    const isTaintSource: TemplateActionPredicate = (action, name) =>
      inspectingActions.has(getActionId(action, name)) && wasInLastRelease(action, name) === (kind === "values");
    const bodies = analyzeTaint(templates, isTaintSource, isConditionFalse);
    return bodies.some(({ actions }) => actions.size > 0) ? { kind, ...describeStandIns(inputs), bodies } : [];
  });
}

/**
 * Returns the key paths of the values that must be truthy for an `if` to hold. That is `a` for `if .Values.a`, and both
 * `a` and `b` for `if and .Values.a .Values.b`. Nested expressions are ignored.
 */
function findValuesRequiredTruthy({ code }: TemplateAction): readonly (readonly string[])[] {
  const operands = /^\{\{-? *if (and [^|]*|\$?\.Values[.\w]+ *-?)\}\}$/.exec(code)?.[1] ?? "";
  let depth = 0;
  return operands
    .replace(/\((\$?\.Values[.\w]+)\)/g, " $1 ")
    .split(/([()])/)
    .flatMap((segment) => {
      depth += segment === "(" ? 1 : segment === ")" ? -1 : 0;
      return depth === 0 ? findValueReferences(segment) : [];
    });
}

/** Names the unknown input that a chart's stand-ins are. */
export function describeStandIns({
  withheld,
}: Pick<HelmInputs, "withheld">): Pick<UnknownTemplateInput, "name" | "nextStep"> {
  if (withheld === undefined) return { name: secretValueInputName };
  return { name: storedCredentialInputName, ...(withheld.nextStep && { nextStep: withheld.nextStep }) };
}

export function describeValuesOrigin(origin: string): string {
  return origin.startsWith("values ") ? origin : `values from ${origin}`;
}

function doKeyPathsOverlap(keys: readonly string[], otherKeys: readonly string[]): boolean {
  return startsWithKeys(keys, otherKeys) || startsWithKeys(otherKeys, keys);
}

/** Finds the key paths of values that contain a matching template action. A chart may pass such values to `tpl`. */
export function findValuesWithTemplateCode(
  { layers }: HelmInputs,
  matches: (text: string) => boolean,
): readonly (readonly string[])[] {
  const hasAction = (text: string): boolean =>
    text.split("{{").some((afterBraces, index) => index > 0 && matches(afterBraces.split("}}", 1)[0] ?? ""));
  return findValuesWithText(layers, hasAction);
}

/** Lists the key paths of the scalars and lists whose JSON matches. */
export function findValuesWithText(
  layers: readonly ValuesLayer[],
  matches: (text: string) => boolean,
): readonly (readonly string[])[] {
  const visit = (value: ChartValueNode): readonly (readonly string[])[] => {
    if (isMap(value.locatedValue.value)) return [...getChildValuesByKey(value).values()].flatMap(visit);
    return matches(printJson(value.locatedValue.value))
      ? [toReleaseKeyPath(value.layer.scope, getValueKeyPath(value))]
      : [];
  };
  return layers
    .filter(({ content }) => matches(content))
    .flatMap(listRootValues)
    .flatMap(visit);
}

type ActionsInTemplate = { readonly name: string; readonly actions: Iterable<TemplateAction> };

/** Edits that replace the matches of a global pattern in these actions. */
export function replaceInActions(bodies: readonly ActionsInTemplate[], pattern: RegExp, text: string): TemplateEdits {
  return bodies.flatMap(({ name, actions }) =>
    [...actions].flatMap(({ start, code }) =>
      [...code.matchAll(pattern)].map(({ index, 0: match }) => ({
        name,
        start: start + index,
        end: start + index + match.length,
        text,
      })),
    ),
  );
}

export function replaceInAllActions({ templates }: HelmInputs, pattern: RegExp, text: string): TemplateEdits {
  const bodies = [...templates]
    .filter(([, file]) => isInChartFile(file, pattern))
    .map(([name, file]) => ({ name, actions: listTemplateActions(file) }));
  return replaceInActions(bodies, pattern, text);
}

/** Disables the `fail` and `required` calls among these actions. */
export function disableFailAndRequiredCalls(bodies: readonly ActionsInTemplate[]): TemplateEdits {
  return [
    ...replaceInActions(bodies, failCallPattern, 'and ""'),
    ...replaceInActions(
      bodies,
      /(?<![\w.$])required +(?:" *"|\([^()]{0,500}\)|\$\w+)/g,
      `default "${unknownValuePlaceholder}"`,
    ),
  ];
}

/**
 * Disables the `fail` and `required` calls that depend on a `lookup`. They would fail here only because `lookup` finds
 * nothing offline.
 */
export function disableLookupValidations(taintedInputs: readonly UnknownChartInput[]): TemplateEdits {
  return listLookupTaintedBodies(taintedInputs).flatMap(disableLookupValidationsInBody);
}

export function listLookupTaintedBodies(taintedInputs: readonly UnknownChartInput[]): readonly TaintedTemplateBody[] {
  return taintedInputs.find(({ kind }) => kind === "lookup")?.bodies ?? [];
}

function disableLookupValidationsInBody(body: TaintedTemplateBody): TemplateEdits {
  if (![...body.actions].some(({ code }) => code.search(lookupCallPattern) >= 0)) return [];
  // An included helper may only validate and print nothing, guarded by `.IsUpgrade`. Disable the `include` rather than
  // the helper itself, which must keep failing for its other callers.
  const upgradeHelpers = [...body.includedTemplates].filter(({ allActions }) =>
    allActions().some(({ code }) => code.includes(".IsUpgrade")),
  );
  const skippedHelperNames = new Set(
    upgradeHelpers.filter(isValidationOnlyTemplate).map(({ definedName }) => definedName),
  );
  const skippedIncludes = [...body.actions].filter(({ text }) =>
    skippedHelperNames.has(/^\{\{-? *include "([^"]*)"/.exec(text)?.[1] ?? ""),
  );
  const printingHelpers = upgradeHelpers.filter((helper) => !isValidationOnlyTemplate(helper));
  return [
    ...skippedIncludes.flatMap((action) =>
      replaceInActions([{ name: body.name, actions: [action] }], /\binclude\b/g, 'and ""').slice(0, 1),
    ),
    ...disableFailAndRequiredCalls([
      body,
      ...printingHelpers.map(({ name, allActions }) => ({ name, actions: allActions() })),
    ]),
  ];
}

function isValidationOnlyTemplate({ allActions, hasLiteralText }: TaintedTemplateBody): boolean {
  return (
    !hasLiteralText && allActions().every(({ hasOutput, code }) => !hasOutput || code.search(failCallPattern) >= 0)
  );
}

/** Disables the `fail` and `required` calls that depend on `.Release.IsUpgrade` or `.Release.IsInstall`. */
export function disableUpgradeValidations({ templates }: HelmInputs): TemplateEdits {
  return disableFailAndRequiredCalls(
    analyzeTaint(templates, ({ code }) => /\.Release\.Is(?:Upgrade|Install)\b/.test(code)),
  );
}

/** Disables all `fail` calls for traced runs, since a chart that validates its values would reject the sentinels. */
export function disableFailCalls(inputs: HelmInputs): TemplateEdits {
  return replaceInAllActions(inputs, failCallPattern, 'and ""');
}

/**
 * Returns edits that make the render fail if it reaches a `lookup`. Undefined if the values contain a `lookup`, since
 * that one cannot be edited.
 */
export function replaceLookupsWithFail(inputs: HelmInputs): TemplateEdits | undefined {
  if (findValuesWithTemplateCode(inputs, (text) => text.search(lookupCallPattern) >= 0).length > 0) return undefined;
  return replaceInAllActions(inputs, lookupCallPattern, "fail");
}

/**
 * Returns edits that make `lookup` return a stub object. They are for templates that read fields of the result without
 * first checking that an object was found.
 */
export function stubLookups(taintedInputs: readonly UnknownChartInput[]): TemplateEdits {
  return listLookupTaintedBodies(taintedInputs).flatMap((body) =>
    replaceInActions([body], lookupCallPattern, createLookupStub(body.actions)),
  );
}

/**
 * Builds a replacement for `lookup` that returns a stub object with every key that these actions mention. It uses `or`,
 * which returns the stub and ignores the original arguments.
 */
function createLookupStub(actions: ReadonlySet<TemplateAction>): string {
  const keys = new Set(
    [...actions].flatMap(({ text }) =>
      [...text.matchAll(/\.(\w+)|"([\w./-]{1,253})"/g)].map(([, field, key]) => field ?? key),
    ),
  );
  const mapAllKeysTo = (value: string): Record<string, string> =>
    Object.fromEntries([...keys].slice(0, 200).map((key) => [key, value]));
  const stringStubs = mapAllKeysTo("unknown");
  const stub = {
    data: mapAllKeysTo(btoa("unknown")),
    metadata: { ...stringStubs, labels: stringStubs, annotations: stringStubs },
    spec: stringStubs,
    status: stringStubs,
    items: [],
  };
  return `or (fromJson ${JSON.stringify(JSON.stringify(stub))})`;
}

/** The inputs that a chart gets at apply time and that an offline render lacks, each with the template lines that depend on it. */
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap } from "../../../shared/fieldpath/value.ts";
import { groupBy } from "../../common/groupBy.ts";
import { findScopes } from "./chart.ts";
import { getText } from "./chartFiles.ts";
import type { HelmInputs, TemplateEdits } from "./model.ts";
import { type ActionTest, analyzeTaint, type TaintedBody } from "./taint.ts";
import { type Action, findValueReferences, listActions, type Replacement, replaceInAction } from "./templateSyntax.ts";
import {
  findValue,
  listChildren,
  listKeys,
  listRoots,
  mayBeSetByFlag,
  qualifyKeys,
  startsWith,
  unknownValue,
  type WrittenValue,
} from "./values.ts";

export interface TaintedInput {
  readonly kind: "lookup" | "capabilities" | "time" | "chartVersion" | "values";
  /** Completes "depends on …". */
  readonly name: string;
  readonly nextStep?: string | undefined;
  readonly bodies: readonly TaintedBody[];
}

const lookupCall = /(?<![\w.$])lookup\b/g;
const failCall = /(?<![\w.$])fail\b/g;

export function findUnknownInputs(inputs: HelmInputs): readonly TaintedInput[] {
  const { release, capabilities, layers, templates, chart } = inputs;
  const found: TaintedInput[] = [];

  function readsValues(test: (keys: readonly string[]) => boolean): ActionTest {
    return ({ code }, name) =>
      findValueReferences(code).some((keys) => findScopes(chart, name).some((scope) => test(qualifyKeys(scope, keys))));
  }

  const areValuesKnown = layers.every((layer) => layer.unknown === undefined);
  const isFalse: ActionTest = (action, name) =>
    areValuesKnown &&
    findRequiredValues(action).some(
      (keys) =>
        !mayBeSetByFlag(release, keys) &&
        findScopes(chart, name).every((scope) => findValue(layers, qualifyKeys(scope, keys))?.part.value === false),
    );

  function addCalls(pattern: RegExp, input: Omit<TaintedInput, "bodies">): void {
    const matches = (text: string): boolean => text.search(pattern) >= 0;
    const paths = findTemplatedValues(inputs, matches);
    const isUsed = [...templates.values()].some((file) => matches(getText(file)) && listActions(file).some(({ code }) => matches(code)));
    if (!isUsed && paths.length === 0) return;
    const viaValues = readsValues((keys) => paths.some((one) => overlaps(one, keys)));
    found.push({
      ...input,
      bodies: analyzeTaint(templates, (action, name) => matches(action.code) || (paths.length > 0 && viaValues(action, name)), isFalse),
    });
  }

  if (release.operation !== "template") addCalls(lookupCall, { kind: "lookup", name: "what the chart looks up in the cluster" });
  if ((release.operation ?? "upgrade") === "upgrade") addCalls(/\.Release\.Revision\b/, { kind: "time", name: "the release's revision" });
  // The probe run finds its fields by rendering with another version.
  if (release.hasUnknownVersion) found.push({ kind: "chartVersion", name: "the digest in the chart's version", bodies: [] });
  addCalls(/(?<![\w.$])now\b/, { kind: "time", name: "the time of the apply" });
  if (capabilities.kubeVersion === undefined)
    addCalls(/\.KubeVersion\b/, {
      kind: "capabilities",
      name: "the cluster's version",
      nextStep: "Connect to the cluster, or pass --kube-version",
    });
  if (capabilities.apiVersions === undefined)
    addCalls(/\.APIVersions\b/, {
      kind: "capabilities",
      name: "the cluster's API versions",
      nextStep: "Connect to the cluster, or pass --api-versions",
    });

  for (const [index, { unknown }] of layers.entries()) {
    if (unknown === undefined) continue;
    const isOverridden = (keys: readonly string[]): boolean => !isMap(findValue(layers.slice(index + 1), keys)?.part.value ?? new Map());
    const reads = readsValues((keys) => (unknown.paths ?? [[]]).some((one) => overlaps(one, keys)) && !isOverridden(keys));
    // A template that is computed may read any value.
    const isSource: ActionTest = (action, name) => reads(action, name) || (/\btpl\b/.test(action.code) && unknown.paths === undefined);
    found.push({
      kind: "values",
      name: describeValues(unknown.unknown),
      nextStep: unknown.nextStep,
      bodies: analyzeTaint(templates, isSource),
    });
  }
  return found;
}

/** The values that must be true for a condition to hold: its only operand, or those of an outermost `and`. */
function findRequiredValues({ code }: Action): readonly (readonly string[])[] {
  const operands = /^\{\{-? *if (and [^|]*|\$?\.Values[.\w]+ *-?)\}\}$/.exec(code)?.[1] ?? "";
  let depth = 0;
  return operands
    .replace(/\((\$?\.Values[.\w]+)\)/g, " $1 ")
    .split(/([()])/)
    .flatMap((part) => {
      depth += part === "(" ? 1 : part === ")" ? -1 : 0;
      return depth === 0 ? findValueReferences(part) : [];
    });
}

export function describeValues(origin: string): string {
  return origin.startsWith("values ") ? origin : `values from ${origin}`;
}

function overlaps(one: readonly string[], other: readonly string[]): boolean {
  return startsWith(one, other) || startsWith(other, one);
}

/** The keys of values that hold a matching action, for charts that pass them to `tpl`. */
export function findTemplatedValues({ layers }: HelmInputs, matches: (text: string) => boolean): readonly (readonly string[])[] {
  const hasAction = (text: string): boolean => text.split("{{").some((rest, index) => index > 0 && matches(rest.split("}}", 1)[0] ?? ""));
  const visit = (value: WrittenValue): readonly (readonly string[])[] => {
    if (isMap(value.part.value)) return [...listChildren(value).values()].flatMap(visit);
    return hasAction(printJson(value.part.value)) ? [qualifyKeys(value.layer.scope, listKeys(value))] : [];
  };
  return layers
    .filter(({ content }) => hasAction(content))
    .flatMap(listRoots)
    .flatMap(visit);
}

/** Disables the `fail` and `required` calls among these actions. */
export function disableChecks(bodies: readonly { readonly name: string; readonly actions: Iterable<Action> }[]): TemplateEdits {
  return bodies.flatMap(({ name, actions }) => [...actions].flatMap(disableCheck).map((edit) => ({ name, ...edit })));
}

/** Disables the checks next to a `lookup`, which only fail because it finds nothing offline. */
export function disableLookupChecks(unknown: readonly TaintedInput[]): TemplateEdits {
  return listLookupBodies(unknown).flatMap(disableOwnLookupChecks);
}

function listLookupBodies(unknown: readonly TaintedInput[]): readonly TaintedBody[] {
  return unknown.find(({ kind }) => kind === "lookup")?.bodies ?? [];
}

function disableOwnLookupChecks(body: TaintedBody): TemplateEdits {
  if (![...body.actions].some(({ code }) => code.search(lookupCall) >= 0)) return [];
  // A shared helper must keep failing for its other callers. An upgrade-only helper that prints nothing is skipped
  // at this call.
  const helpers = [...body.callees].filter(({ allActions }) => allActions().some(({ code }) => code.includes(".IsUpgrade")));
  const skipped = new Set(helpers.filter(isPureCheck).map(({ defines }) => defines));
  const calls = [...body.actions].filter(({ text }) => skipped.has(/^\{\{-? *include "([^"]*)"/.exec(text)?.[1] ?? ""));
  return [
    ...calls
      .flatMap((action) => replaceInAction(action, /\binclude\b/g, 'and ""').slice(0, 1))
      .map((edit) => ({ name: body.name, ...edit })),
    ...disableChecks([
      body,
      ...helpers.filter((one) => !isPureCheck(one)).map(({ name, allActions }) => ({ name, actions: allActions() })),
    ]),
  ];
}

function isPureCheck({ allActions, hasText }: TaintedBody): boolean {
  return !hasText && allActions().every(({ prints, code }) => !prints || code.search(failCall) >= 0);
}

/** The templates that reach one of the checks next to a `lookup`. The real upgrade makes them, and may fail there. */
export function findDemandingBodies(unknown: readonly TaintedInput[]): ReadonlySet<TaintedBody> {
  const bodies = listLookupBodies(unknown);
  const calls = groupBy(
    bodies.flatMap((caller) => [...caller.callees].map((callee) => ({ caller, callee }))),
    ({ callee }) => callee,
  );
  const found = new Set(bodies.filter((body) => disableOwnLookupChecks(body).length > 0));
  for (const body of found) for (const { caller } of calls.get(body) ?? []) found.add(caller);
  return found;
}

/** Disables the checks that only an upgrade makes. */
export function disableUpgradeChecks({ templates }: HelmInputs): TemplateEdits {
  return disableChecks(analyzeTaint(templates, ({ code }) => /\.Release\.Is(?:Upgrade|Install)\b/.test(code)));
}

/** For traced runs: a chart that validates its values would reject the sentinels. */
export function disableFailCalls({ templates }: HelmInputs): TemplateEdits {
  return [...templates].flatMap(([name, file]) =>
    listActions(file).flatMap((action) => replaceInAction(action, failCall, 'and ""').map((edit) => ({ name, ...edit }))),
  );
}

function disableCheck(action: Action): readonly Replacement[] {
  return [
    ...replaceInAction(action, failCall, 'and ""'),
    ...replaceInAction(action, /(?<![\w.$])required +(?:" *"|\([^()]{0,500}\)|\$\w+)/g, `default "${unknownValue}"`),
  ];
}

/** Makes the render fail if it reaches a `lookup`. Undefined where values hold one, which cannot be edited. */
export function trapLookups(inputs: HelmInputs): TemplateEdits | undefined {
  if (findTemplatedValues(inputs, (text) => text.search(lookupCall) >= 0).length > 0) return undefined;
  return [...inputs.templates].flatMap(([name, file]) =>
    listActions(file).flatMap((action) => replaceInAction(action, lookupCall, "fail").map((edit) => ({ name, ...edit }))),
  );
}

/** Makes `lookup` find a stub, for templates that read its result without testing it. */
export function stubLookups(unknown: readonly TaintedInput[]): TemplateEdits {
  return listLookupBodies(unknown).flatMap(({ name, actions }) =>
    [...actions].flatMap((action) => replaceInAction(action, lookupCall, stubLookup(actions)).map((edit) => ({ name, ...edit }))),
  );
}

/** An object that has every key that these actions name. `or` returns it and ignores the arguments of `lookup`. */
function stubLookup(actions: ReadonlySet<Action>): string {
  const keys = new Set(
    [...actions].flatMap(({ text }) => [...text.matchAll(/\.(\w+)|"([\w./-]{1,253})"/g)].map(([, field, key]) => field ?? key)),
  );
  const fill = (value: string): Record<string, string> => Object.fromEntries([...keys].slice(0, 200).map((key) => [key, value]));
  const strings = fill("unknown");
  const stub = {
    data: fill(btoa("unknown")),
    metadata: { ...strings, labels: strings, annotations: strings },
    spec: strings,
    status: strings,
  };
  return `or (fromJson ${JSON.stringify(JSON.stringify(stub))})`;
}

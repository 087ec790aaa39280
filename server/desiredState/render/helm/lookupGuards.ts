/**
 * Finds a `fail` or `required` that depends on an unanswered `lookup`. The real upgrade may stop there, although the
 * chart renders here.
 */

import { hasSecretKind } from "../../../../shared/masking/maskSecret.ts";
import { collectReachable } from "../../../../shared/util/collections.ts";
import { findTemplate } from "./chart.ts";
import type { HelmInputs, HelmRunner, TemplateEdits } from "./model.ts";
import type { ObjectWithUnknownInputs } from "./probe.ts";
import type { TaintedTemplateBody } from "./taint.ts";
import type { TemplateAction } from "./templateSyntax.ts";
import {
  deniedSecretInputName,
  listLookupTaintedBodies,
  lookupCallPattern,
  lookupInputName,
  replaceInActions,
  type UnknownChartInput,
} from "./unknownInputs.ts";

export interface LookupGuard {
  /** The template's name in the chart. */
  readonly template: string;
  readonly action: TemplateAction;
}

export async function findLookupGuard(
  inputs: HelmInputs,
  taintedInputs: readonly UnknownChartInput[],
  objects: readonly ObjectWithUnknownInputs[],
  edits: TemplateEdits,
  runHelm: HelmRunner,
): Promise<LookupGuard | undefined> {
  const bodies = listLookupTaintedBodies(taintedInputs);
  // Skip the templates of Secrets that look up their own passwords. If Secrets cannot be read, each is a gap already.
  const passwordTemplates = new Set(
    (inputs.lookups?.hasWithheldSecret ? [] : objects)
      .filter(
        ({ value, unknownInputs }) =>
          hasSecretKind(value) &&
          unknownInputs?.some(({ name }) => name === lookupInputName || name === deniedSecretInputName),
      )
      .map(({ template }) => findTemplate(inputs.chart, template)?.name),
  );
  const passwordBodies = listWithIncludes(
    bodies.filter(({ name, isTopLevel }) => isTopLevel && passwordTemplates.has(name)),
  );
  const guards = bodies.flatMap((body) => {
    const action = passwordBodies.has(body) ? undefined : [...body.actions].find(mayStopRendering);
    return action === undefined ? [] : { body, template: body.name, action };
  });
  if (guards.length === 0) return undefined;
  const trapEdits = replaceInActions([...listWithIncludes(guards.map(({ body }) => body))], lookupCallPattern, "fail");
  // If the templates contain no `lookup` call to replace, the call is inside a chart value that a template passes to
  // `tpl`.
  if (trapEdits.length === 0) return guards[0];
  // A disabled `fail` skips its arguments, so it would hide a `lookup` among them.
  const guardsWithLookup = guards.filter(({ action }) => action.code.search(lookupCallPattern) >= 0);
  const otherEdits = edits.filter(
    ({ name, start }) =>
      !guardsWithLookup.some(
        ({ template, action }) => template === name && action.start <= start && start < action.end,
      ),
  );
  const result = await runHelm({ edits: [...trapEdits, ...otherEdits] });
  if ("output" in result) return undefined;
  return guards.findLast(({ template }) => result.stderr.includes(`/${template}:`)) ?? guards[0];
}

/**
 * Whether an action calls `fail`, or calls `required` on what may be the result of a `lookup`. `required` on `.Values`
 * does not count, since a missing value fails the local rendering too.
 */
function mayStopRendering({ code }: TemplateAction): boolean {
  if (/(?<![\w.$])fail\b/.test(code)) return true;
  return /(?<![\w.$])required\b/.test(code) && /\blookup\b|\$\w/.test(code) && !code.includes(".Values.");
}

function listWithIncludes(bodies: readonly TaintedTemplateBody[]): ReadonlySet<TaintedTemplateBody> {
  return collectReachable(bodies, (body) => body.includedTemplates);
}

/**
 * The ignore rules of a Kustomization and of a HelmRelease's drift detection. Counterpart in Go: `jsondiff.IgnoreRule`
 * of fluxcd/pkg/ssa.
 */

import { listAt, stringAt, stringsAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { matchesSelectorRequirement, splitSelectorRequirements } from "../../../../shared/manifest/labelSelector.ts";
import type { FieldSelector } from "../../../../shared/ownership/model/fieldSelector.ts";
import { matchesGoRegexp } from "../../../../shared/schema/pattern.ts";
import { type ApplyRequest, type IgnoreList, identifyObject } from "../deployer.ts";
import { formatRuleTarget, toObjectSelector } from "../fieldHandover.ts";
import { maxFieldSelectors, parseJsonPointer } from "../fieldSelectors.ts";
import { describeEntrySource } from "../ignoreEntries.ts";

interface IgnoredFields {
  readonly selectors: readonly FieldSelector[];
  /** True if a rule that certainly matches has the empty JSON pointer, which ignores the whole object. */
  readonly ignoresWholeObject: boolean;
  /** False where a rule that may concern the object could not be evaluated. */
  readonly areAllRulesEvaluated: boolean;
  /** Names the controller object and the lines of the matching rules. */
  readonly source: string;
}

export function createIgnoreList(...keys: readonly string[]): IgnoreList {
  // An object with an empty namespace matches any namespace, since a chart's object may get its namespace only when the
  // release is installed.
  const listMismatches: IgnoreList["listMismatches"] = (rule, request) =>
    (["group", "version", "kind", "name", "namespace"] as const).filter((key) => {
      const text = identifyObject(request)[key];
      return matchesTarget(rule, key, text) === false && (key !== "namespace" || text !== "");
    });
  return { keys, targetKeys: ["target"], listMismatches };
}

/** Words the target that selects the object in an ignore rule. */
export function describeIgnoreTarget(request: ApplyRequest): string {
  return formatRuleTarget(toObjectSelector(identifyObject(request), []));
}

function matchesTarget(rule: Value, key: string, text: string): boolean | undefined {
  const pattern = stringAt(rule, "target", key) ?? "";
  return pattern === "" || matchesGoRegexp(`^(?:${pattern})$`, text);
}

/**
 * Selects the fields that the ignore rules exclude from the object. `keys` is the rules' path in the controller object.
 */
export function selectIgnoredFields(request: ApplyRequest, ...keys: readonly string[]): IgnoredFields {
  const rules = listAt(request.controller?.value, ...keys);
  const candidateRules = rules
    .slice(0, maxFieldSelectors)
    .map((rule) => ({ rule, checks: evaluateTargetConditions(rule, request) }))
    .filter(({ checks }) => !checks.includes(false));
  const pointers = candidateRules.flatMap(({ rule }) => stringsAt(rule, "paths"));
  const selectors = pointers
    .slice(0, maxFieldSelectors)
    .map(parseJsonPointer)
    .filter((selector) => selector !== undefined);
  const isEvaluated =
    rules.length <= maxFieldSelectors && candidateRules.every(({ checks }) => !checks.includes(undefined));
  const isWholeObject = candidateRules.some(
    ({ rule, checks }) => !checks.includes(undefined) && stringsAt(rule, "paths").includes(""),
  );
  return {
    selectors,
    ignoresWholeObject: isWholeObject,
    areAllRulesEvaluated: isEvaluated && selectors.length === pointers.length,
    source: describeEntrySource(request.controller, rules, (entry) =>
      candidateRules.some(({ rule }) => rule === entry),
    ),
  };
}

/**
 * Evaluates each condition of an ignore rule's `target` against the object. A condition that cannot be evaluated yields
 * undefined.
 */
function evaluateTargetConditions(rule: Value, request: ApplyRequest): readonly (boolean | undefined)[] {
  const identityMatches = Object.entries(identifyObject(request)).map(([key, text]) => matchesTarget(rule, key, text));
  const selectorMatches = ["label", "annotation"].flatMap((metadataKind) =>
    splitSelectorRequirements(stringAt(rule, "target", `${metadataKind}Selector`) ?? "").map((requirement) =>
      matchesSelectorRequirement(requirement.trim(), (key) =>
        stringAt(request.manifest, "metadata", `${metadataKind}s`, key),
      ),
    ),
  );
  return [...identityMatches, ...selectorMatches];
}

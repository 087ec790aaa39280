/** `ignoreDifferences` of an Application and of argocd-cm. Counterpart in Go: Argo CD's `normalizeTargetResources`. */

import { listAt, stringAt, stringsAt, type Value } from "../../../../shared/fieldpath/value.ts";
import type { IgnoredFieldsPolicy, IgnoredFieldsRule } from "../../../../shared/ownership/model/applyPolicy.ts";
import { type ApplyRequest, describeController, type IgnoreList, identifyObject } from "../deployer.ts";
import { formatRuleTarget } from "../fieldHandover.ts";
import { maxFieldSelectors, parseJqPath, parseJsonPointer } from "../fieldSelectors.ts";
import { matchesArgoGlob } from "../globs.ts";
import { describeEntrySource, findCorrection } from "../ignoreEntries.ts";
import { respectOption } from "./fieldHandover.ts";
import { readResourceSettings } from "./settings.ts";
import { readAppSyncOptions } from "./sync/syncOptions.ts";
import { isVersionAtLeast } from "./version.ts";

export function readIgnoreDifferences(request: ApplyRequest): {
  readonly ignore?: IgnoredFieldsPolicy;
  readonly unmodelled: readonly string[];
} {
  const { controller, live } = request;
  if (controller === undefined || live === undefined) return { unmodelled: [] };
  const applicationLabel = describeController(controller);
  const respectsIgnoreDifferences = readAppSyncOptions(request).includes("RespectIgnoreDifferences=true");
  const ruleSets = listIgnoreRuleSets(request);
  const rules = ruleSets.map(({ source, selectors, managers }) => ({
    selectors,
    managers,
    because: respectsIgnoreDifferences
      ? `Argo CD leaves it alone (ignoreDifferences of ${source})`
      : `ignoreDifferences does not keep it: ${applicationLabel} lacks RespectIgnoreDifferences=true`,
  }));
  const incompleteRuleSets = respectsIgnoreDifferences ? ruleSets.filter(({ isComplete }) => !isComplete) : [];
  return {
    ignore: {
      rules,
      liveValuePatchType: respectsIgnoreDifferences ? "merge-patch" : "none",
      // Counterpart in Go: restoreNonIgnoredFields.
      ...(respectsIgnoreDifferences && isVersionAtLeast(request, 3, 6) && { sparesUntouchedLists: true }),
    },
    unmodelled: incompleteRuleSets.map(
      ({ source }) => `an expression in ignoreDifferences of ${source} is not modelled`,
    ),
  };
}

/** The rules of one source that apply to the object. `isComplete` is false if one of them is not modelled. */
interface IgnoreRuleSet extends Pick<IgnoredFieldsRule, "selectors" | "managers"> {
  readonly source: string;
  readonly isComplete: boolean;
}

export function listIgnoreRuleSets(request: ApplyRequest): readonly IgnoreRuleSet[] {
  const { controller, settings } = request;
  const entries = listAt(controller?.value, ...ignoreDifferences.keys);
  const source = describeEntrySource(controller, entries, (entry) => ruleMatchesObject(entry, request));
  return [
    parseIgnoreRules(source, entries, request),
    parseIgnoreRules("argocd-cm", readResourceSettings(settings).ignoreDifferences, request),
  ];
}

function parseIgnoreRules(sourceLabel: string, rules: readonly Value[], request: ApplyRequest): IgnoreRuleSet {
  const matchingRules = rules.slice(0, maxFieldSelectors).filter((rule) => ruleMatchesObject(rule, request));
  const collectStrings = (key: string): readonly string[] => matchingRules.flatMap((rule) => stringsAt(rule, key));
  const jsonPointers = collectStrings("jsonPointers");
  const jqExpressions = collectStrings("jqPathExpressions");
  const parsedSelectors = [
    ...jsonPointers.slice(0, maxFieldSelectors).map(parseJsonPointer),
    ...jqExpressions.slice(0, maxFieldSelectors).map(parseJqPath),
  ];
  const selectors = parsedSelectors.filter((selector) => selector !== undefined);
  const isComplete =
    rules.length <= maxFieldSelectors && selectors.length === jsonPointers.length + jqExpressions.length;
  return { source: sourceLabel, selectors, managers: collectStrings("managedFieldsManagers"), isComplete };
}

function ruleMatchesObject(rule: Value, request: ApplyRequest): boolean {
  return ignoreDifferences.listMismatches(rule, request).length === 0;
}

export const ignoreDifferences: IgnoreList = {
  keys: ["spec", "ignoreDifferences"],
  targetKeys: [],
  // Group and kind are globs; name and namespace must match exactly, if set.
  listMismatches(rule, request) {
    const identity = identifyObject(request);
    // A new object without a namespace gets the namespace of the Application's destination.
    if (request.live === undefined)
      identity.namespace ||= stringAt(request.controller?.value, "spec", "destination", "namespace") ?? "";
    return [
      ...(["group", "kind"] as const).filter(
        (key) => matchesArgoGlob(stringAt(rule, key) ?? "", identity[key]) === false,
      ),
      ...(["name", "namespace"] as const).filter((key) => !["", identity[key]].includes(stringAt(rule, key) ?? "")),
    ];
  },
  keepsLiveValues: ({ value }) => stringsAt(value, "spec", "syncPolicy", "syncOptions").includes(respectOption),
};

/** Advises to correct the entry that the user seems to have meant for the object, or else to add one. */
export function adviseOnIgnoring(request: ApplyRequest): string {
  const entries = listAt(request.controller?.value, ...ignoreDifferences.keys).slice(0, maxFieldSelectors);
  const correction = entries
    .map((entry) => findCorrection(ignoreDifferences, entry, request))
    .find((found) => found?.isAlwaysWrong);
  const option = readAppSyncOptions(request).includes("RespectIgnoreDifferences=true")
    ? ""
    : ", with RespectIgnoreDifferences=true";
  const edit = correction
    ? `write ${correction.text} in its entry of ignoreDifferences`
    : `add it to ignoreDifferences of the Application (${formatRuleTarget(identifyObject(request))})`;
  return `To keep the live value, ${edit}${option}`;
}

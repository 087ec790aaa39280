/** `ignoreDifferences` of an Application and of argocd-cm. Counterpart in Go: Argo CD's `normalizeTargetResources`. */
import { listAt, stringAt, stringsAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { IgnoredFieldsPolicy } from "../../../shared/ownership/applyPolicy.ts";
import { type ApplyRequest, describeController, identifyObject } from "../deployer.ts";
import { maxFieldSelectors, parseJqPath, parseJsonPointer } from "../fieldSelectors.ts";
import { matchesGlob, readResourceSettings } from "./settings.ts";
import { readAppSyncOptions } from "./syncOptions.ts";

export function readIgnoreDifferences(request: ApplyRequest): {
  readonly ignore?: IgnoredFieldsPolicy;
  readonly unmodelled: readonly string[];
} {
  const { controller, settings, live } = request;
  if (controller === undefined || live === undefined) return { unmodelled: [] };
  const applicationLabel = describeController(controller);
  const respectsIgnoreDifferences = readAppSyncOptions(request).includes("RespectIgnoreDifferences=true");
  const ruleSets = [
    parseIgnoreRules(applicationLabel, listAt(controller.value, "spec", "ignoreDifferences"), request),
    parseIgnoreRules("argocd-cm", readResourceSettings(settings).ignoreDifferences, request),
  ];
  const rules = ruleSets.map(({ source, selectors, managers }) => ({
    selectors,
    managers,
    because: respectsIgnoreDifferences
      ? `Argo CD leaves it alone (ignoreDifferences of ${source})`
      : `ignoreDifferences does not keep it: ${applicationLabel} lacks RespectIgnoreDifferences=true`,
  }));
  const incompleteRuleSets = respectsIgnoreDifferences ? ruleSets.filter(({ isComplete }) => !isComplete) : [];
  return {
    ignore: { rules, liveValuePatchType: respectsIgnoreDifferences ? "merge-patch" : "none" },
    unmodelled: incompleteRuleSets.map(({ source }) => `an expression in ignoreDifferences of ${source} is not modelled`),
  };
}

function parseIgnoreRules(sourceLabel: string, rules: readonly Value[], request: ApplyRequest) {
  const matchingRules = rules.slice(0, maxFieldSelectors).filter((rule) => ruleMatchesObject(rule, request));
  const collectStrings = (key: string): readonly string[] => matchingRules.flatMap((rule) => stringsAt(rule, key));
  const [jsonPointers, jqExpressions] = [collectStrings("jsonPointers"), collectStrings("jqPathExpressions")];
  const parsedSelectors = [
    ...jsonPointers.slice(0, maxFieldSelectors).map(parseJsonPointer),
    ...jqExpressions.slice(0, maxFieldSelectors).map(parseJqPath),
  ];
  const selectors = parsedSelectors.filter((selector) => selector !== undefined);
  const isComplete = rules.length <= maxFieldSelectors && selectors.length === jsonPointers.length + jqExpressions.length;
  return { source: sourceLabel, selectors, managers: collectStrings("managedFieldsManagers"), isComplete };
}

/** Whether an ignoreDifferences rule applies to the object. Group and kind are globs; name and namespace must match exactly, if set. */
function ruleMatchesObject(rule: Value, request: ApplyRequest): boolean {
  const identity = identifyObject(request);
  return (
    (["group", "kind"] as const).every((key) => matchesGlob(stringAt(rule, key) ?? "", identity[key])) &&
    (["name", "namespace"] as const).every((key) => ["", identity[key]].includes(stringAt(rule, key) ?? ""))
  );
}

/** `ignoreDifferences` of an Application and of argocd-cm. Counterpart in Go: Argo CD's `normalizeTargetResources`. */
import { listAt, stringAt, textsAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { IgnorePolicy } from "../../../shared/ownership/applyPolicy.ts";
import { type ApplyRequest, describeController, identifyObject } from "../deployer.ts";
import { maxSelectors, parseJqPath, parseJsonPointer } from "../fieldSelectors.ts";
import { matchesGlob, readResourceSettings } from "./settings.ts";
import { readApplicationOptions } from "./syncOptions.ts";

export function readIgnoreDifferences(request: ApplyRequest): { readonly ignore?: IgnorePolicy; readonly unmodelled: readonly string[] } {
  const { controller, settings, live } = request;
  if (controller === undefined || live === undefined) return { unmodelled: [] };
  const unit = describeController(controller);
  const isRespected = readApplicationOptions(request).includes("RespectIgnoreDifferences=true");
  const sources = [
    parseRules(unit, listAt(controller.value, "spec", "ignoreDifferences"), request),
    parseRules("argocd-cm", readResourceSettings(settings).ignoreDifferences, request),
  ];
  const rules = sources.map(({ source, selectors, managers }) => ({
    selectors,
    managers,
    because: isRespected
      ? `Argo CD leaves it alone (ignoreDifferences of ${source})`
      : `ignoreDifferences does not keep it: ${unit} lacks RespectIgnoreDifferences=true`,
  }));
  const incomplete = isRespected ? sources.filter(({ isComplete }) => !isComplete) : [];
  return {
    ignore: { rules, preservedBy: isRespected ? "merge-patch" : "none" },
    unmodelled: incomplete.map(({ source }) => `an expression in ignoreDifferences of ${source} is not modelled`),
  };
}

function parseRules(source: string, rules: readonly Value[], request: ApplyRequest) {
  const targeted = rules.slice(0, maxSelectors).filter((rule) => isTarget(rule, request));
  const read = (key: string): readonly string[] => targeted.flatMap((rule) => textsAt(rule, key));
  const [pointers, expressions] = [read("jsonPointers"), read("jqPathExpressions")];
  const parsed = [...pointers.slice(0, maxSelectors).map(parseJsonPointer), ...expressions.slice(0, maxSelectors).map(parseJqPath)];
  const selectors = parsed.filter((selector) => selector !== undefined);
  const isComplete = rules.length <= maxSelectors && selectors.length === pointers.length + expressions.length;
  return { source, selectors, managers: read("managedFieldsManagers"), isComplete };
}

/** Groups and kinds are globs; a name or namespace is compared as it is. */
function isTarget(rule: Value, request: ApplyRequest): boolean {
  const identity = identifyObject(request);
  return (
    (["group", "kind"] as const).every((key) => matchesGlob(stringAt(rule, key) ?? "", identity[key])) &&
    (["name", "namespace"] as const).every((key) => ["", identity[key]].includes(stringAt(rule, key) ?? ""))
  );
}

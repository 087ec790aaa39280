/** The ignore rules of a Kustomization and of a HelmRelease's drift detection. Counterpart in Go: `jsondiff.IgnoreRule` of fluxcd/pkg/ssa. */
import { stringAt, textsAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { FieldSelector } from "../../../shared/ownership/applyPolicy.ts";
import { matches } from "../../../shared/schema/pattern.ts";
import { type ApplyRequest, identifyObject } from "../deployer.ts";
import { maxSelectors, parseJsonPointer } from "../fieldSelectors.ts";

interface SelectedFields {
  readonly selectors: readonly FieldSelector[];
  /** A rule has the empty pointer, which means the whole object. */
  readonly isWholeObject: boolean;
  /** False where a rule that may concern the object could not be evaluated. */
  readonly isComplete: boolean;
}

export function selectIgnoredFields(rules: readonly Value[], request: ApplyRequest): SelectedFields {
  const targeted = rules
    .slice(0, maxSelectors)
    .map((rule) => ({ rule, checks: checkTarget(rule, request) }))
    .filter(({ checks }) => !checks.includes(false));
  const pointers = targeted.flatMap(({ rule }) => textsAt(rule, "paths"));
  const selectors = pointers
    .slice(0, maxSelectors)
    .map(parseJsonPointer)
    .filter((selector) => selector !== undefined);
  const isEvaluated = rules.length <= maxSelectors && targeted.every(({ checks }) => !checks.includes(undefined));
  return { selectors, isWholeObject: pointers.includes(""), isComplete: isEvaluated && selectors.length === pointers.length };
}

/** The result of each condition of the rule's target; undefined for one that cannot be evaluated. */
function checkTarget(rule: Value, request: ApplyRequest): readonly (boolean | undefined)[] {
  const byIdentity = Object.entries(identifyObject(request)).map(([key, text]) => {
    const pattern = stringAt(rule, "target", key) ?? "";
    return pattern === "" || matches(`^(?:${pattern})$`, text);
  });
  const byMetadata = ["label", "annotation"].flatMap((map) =>
    splitRequirements(stringAt(rule, "target", `${map}Selector`) ?? "").map((requirement) =>
      checkRequirement(requirement.trim(), (key) => stringAt(request.manifest, "metadata", `${map}s`, key)),
    ),
  );
  return [...byIdentity, ...byMetadata];
}

/** Splits a label selector at the commas outside parentheses. */
function splitRequirements(selector: string): readonly string[] {
  return selector.match(/[^,(]+(?:\([^()]*\))?/g) ?? [];
}

function checkRequirement(requirement: string, read: (key: string) => string | undefined): boolean | undefined {
  const [head, not, key = ""] = /^(!?)([\w./-]+)\s*/.exec(requirement) ?? [];
  if (head === undefined) return undefined;
  const [rest, actual] = [requirement.slice(head.length), read(key)];
  if (rest === "") return (actual === undefined) === (not === "!");
  const [operator] = /^(?:==?|!=|in\b|notin\b)/.exec(rest) ?? [];
  if (operator === undefined) return undefined;
  const values = rest
    .slice(operator.length)
    .replace(/[()\s]/g, "")
    .split(",");
  return (actual !== undefined && values.includes(actual)) !== (operator === "!=" || operator === "notin");
}

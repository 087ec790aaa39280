/**
 * Checks a merged list of allow rules by what it grants. A rule grants every combination of its fields' values, so one
 * side's new verb and the other side's new resource would together grant something that neither side did.
 */

import { isList, isMap, listAt, type Value, type ValueMap, withEntry } from "../../../fieldpath/value.ts";
import { printContent } from "../../../hunks/pairItems.ts";
import { memoize } from "../../../util/collections.ts";

/** One printed value for each field of a rule. A field that is left out stands for all values. */
type Grant = ReadonlyMap<string, string>;

/** Bounds the comparisons of a grant with a rule. A merge that needs more counts as granting too much. */
const maxComparisons = 1_000_000;

interface RuleVersions {
  readonly base: Value | undefined;
  readonly file: Value;
  readonly live: Value;
  readonly merged: Value;
}

/**
 * Whether a merge grants something that neither side granted, or that one side has revoked. What the live value lacks
 * counts as revoked only if the base is known to have been applied.
 */
export function grantsTooMuch(kind: string, versions: RuleVersions, isBaseApplied: boolean): boolean {
  if (!/(?:Role|RoleBinding|NetworkPolicy|AuthorizationPolicy)$/.test(kind)) return false;
  const base = readRules(versions.base);
  const file = readRules(versions.file);
  const live = readRules(versions.live);
  const merged = readRules(versions.merged);
  const contents = [file, live].map((rules) => new Set(rules.map(printContent)));
  const isInBoth = (rule: ValueMap): boolean => contents.every((content) => content.has(printContent(rule)));
  const newRules = merged.filter((rule) => !isInBoth(rule));
  const oldRules = base.filter((rule) => !isInBoth(rule));
  if (newRules.length * oldRules.length > maxComparisons / 100) return true;
  // A new rule and a revoked one can overlap in a grant that neither spells out, if each leaves another field open.
  const overlaps = newRules.flatMap((rule) => oldRules.map((oldRule) => fillOpenFields(rule, oldRule)));
  const changedRules = [...newRules, ...oldRules, ...overlaps];
  const grantCount = changedRules.reduce((sum, rule) => sum + countGrants(rule), 0);
  if (grantCount * (base.length + file.length + live.length + merged.length) > maxComparisons) return true;
  return changedRules.flatMap(listGrants).some((grant) => {
    const isIn = (rules: readonly ValueMap[]): boolean => rules.some((rule) => allows(rule, grant));
    if (!isIn(merged)) return false;
    return isIn(file) ? isBaseApplied && isIn(base) && !isIn(live) : isIn(base) || !isIn(live);
  });
}

/** Reads the rules without the server's defaults, which the file may omit: a subject's group and a port's protocol. */
function readRules(rules: Value | undefined): readonly ValueMap[] {
  const withoutProtocol = (port: Value): Value =>
    isMap(port) && port.get("protocol") === "TCP" ? withEntry(port, "protocol", undefined) : port;
  return listAt(rules)
    .filter(isMap)
    .map((rule) =>
      withEntry(withEntry(rule, "apiGroup", undefined), "ports", listAt(rule, "ports").map(withoutProtocol)),
    );
}

function fillOpenFields(rule: ValueMap, other: ValueMap): ValueMap {
  return new Map([...other, ...[...rule].filter(([, value]) => listValues(value).length > 0)]);
}

function listValues(value: Value): readonly Value[] {
  if (value === null) return [];
  return isList(value) ? value : [value];
}

function countGrants(rule: ValueMap): number {
  return [...rule.values()].reduce((count: number, value) => count * Math.max(1, listValues(value).length), 1);
}

function listGrants(rule: ValueMap): readonly Grant[] {
  let grants: readonly Grant[] = [new Map()];
  for (const { key, values } of listConditions(rule))
    grants = grants.flatMap((grant) => [...values].map((one) => new Map(grant).set(key, one)));
  return grants;
}

/** The fields that narrow a rule, each with its printed values, since a rule may list thousands. */
const listConditions = memoize((rule: ValueMap) =>
  [...rule]
    .map(([key, value]) => ({ key, values: new Set(listValues(value).map(printContent)) }))
    .filter(({ values }) => values.size > 0),
);

function allows(rule: ValueMap, grant: Grant): boolean {
  return listConditions(rule).every(({ key, values }) => {
    const wanted = grant.get(key);
    // RBAC has no wildcard for names.
    const hasWildcard = key !== "resourceNames" && key !== "name" && values.has('"*"');
    return wanted !== undefined && (hasWildcard || values.has(wanted));
  });
}

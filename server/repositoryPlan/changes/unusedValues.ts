/**
 * Finds the chart values that a change leaves without effect: the new chart no longer reads them, or they are new and
 * it never did. A search of the chart's text yields the candidates, and each is reported only if test renderings prove
 * that it has no effect.
 */

import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap } from "../../../shared/fieldpath/value.ts";
import { findMostSimilarName } from "../../../shared/ownership/wording/nearestName.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { unusedValue } from "../../checks/rules/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { UnitFindingDraft } from "../../desiredState/deployers/public.ts";
import { type GivenValue, type Rendering, startsWithKeys, type ValuesProbe } from "../../desiredState/render/public.ts";

const toId = (keys: readonly string[]): string => keys.join("\n");
const printObjects = memoize(({ objects }: Rendering): string => objects.map(({ value }) => printJson(value)).join());

/** `former` is the unit in the base, or undefined if the change adds it. */
export async function findUnusedValues(
  head: RenderedUnit,
  former: RenderedUnit | undefined,
): Promise<readonly UnitFindingDraft[]> {
  const { chart, probeValues, leftOut, errors } = head.rendering;
  if (
    leftOut !== undefined ||
    errors !== undefined ||
    (former !== undefined && former.rendering.probeValues === undefined)
  )
    return [];
  const probe = probeValues?.();
  const formerProbe = former?.rendering.probeValues?.();
  if (probe === undefined) return [];
  const formerIds = new Set(formerProbe?.given.map(({ keys }) => toId(keys)));
  const printGiven = ({ given }: ValuesProbe): string =>
    printJson(given.flatMap(({ keys, value }) => (keys.length === 1 ? [[...keys, value]] : [])));
  const hasSameValues = formerProbe !== undefined && printGiven(formerProbe) === printGiven(probe);

  function isSuspect(probe: ValuesProbe, { keys, value, file }: GivenValue): boolean {
    if (isMap(value) || value === null || keys[0] === "global") return false;
    if (former === undefined || formerProbe === undefined || !formerIds.has(toId(keys))) {
      // Skip a values file that other releases use too, since the value may be meant for one of them.
      const isShared = file !== head.unit.declaredAt.file && head.listOtherUnitNamesUsing(file).length > 0;
      return !isShared && !isDeclared(probe, keys) && !probe.isMentioned(keys);
    }
    const isPrinted = ({ rendering }: RenderedUnit): boolean =>
      typeof value === "string" && printObjects(rendering).includes(value);
    return (
      (isDeclared(formerProbe, keys) && !isDeclared(probe, keys)) ||
      (formerProbe.isMentioned(keys) && !probe.isMentioned(keys)) ||
      (hasSameValues && isPrinted(former) && !isPrinted(head))
    );
  }

  const unused: GivenValue[] = [];
  for (const suspect of probe.given.filter((value) => isSuspect(probe, value))) {
    if (unused.some(({ keys }) => startsWithKeys(suspect.keys, keys))) continue;
    // A whole section that was renamed is one finding.
    const section =
      probe.given.find(({ keys }) => startsWithKeys(suspect.keys, keys) && !probe.defaults.has(toId(keys))) ?? suspect;
    for (const candidate of new Set([section, suspect])) {
      if ((await probe.hasEffect(candidate.keys)) !== false) continue;
      if (formerIds.has(toId(candidate.keys)) && !(await formerProbe?.hasEffect(candidate.keys))) continue;
      unused.push(candidate);
      break;
    }
  }
  return unused.map(({ keys, file, range }) => {
    const isLost = formerIds.has(toId(keys));
    const formerVersion = former?.rendering.chart?.version;
    const history = isLost
      ? `, although it had one ${formerVersion === chart?.version ? "before" : `in ${formerVersion}`}`
      : "";
    const nearest = findNearestKey(keys, probe, isLost ? formerProbe : undefined);
    return {
      rule: unusedValue,
      unitName: head.name,
      verdict: "note",
      detail: `${keys.join(".")} has no effect in chart ${chart?.name} ${chart?.version}${history}`,
      advice:
        nearest === undefined
          ? "Look for its key in the chart's values.yaml, or remove it"
          : `The nearest key is ${nearest}`,
      file,
      range,
    };
  });
}

/**
 * Whether the chart's default values declare the key. A parent key that is left empty for the user to fill, such as
 * `annotations: {}`, declares every key below it.
 */
function isDeclared({ defaults }: ValuesProbe, keys: readonly string[]): boolean {
  return keys.some((_, index) => {
    const { value } = defaults.get(toId(keys.slice(0, index + 1))) ?? {};
    return value !== undefined && (index === keys.length - 1 || !isMap(value) || value.size === 0);
  });
}

/**
 * Suggests a key for an unused value: a sibling with a similar name, or else the same name elsewhere. Keys that the
 * former chart had too are skipped, since they cannot be the new name.
 */
function findNearestKey(
  keys: readonly string[],
  { defaults }: ValuesProbe,
  former: ValuesProbe | undefined,
): string | undefined {
  const name = keys.at(-1) ?? "";
  const parent = keys.slice(0, -1);
  const candidates = [...defaults].flatMap(([id, value]) =>
    former?.defaults.has(id) || id === toId(keys) ? [] : [value.keys],
  );
  const siblings = candidates.flatMap((other) => (toId(other.slice(0, -1)) === toId(parent) ? other.slice(-1) : []));
  const sibling =
    findMostSimilarName(name, siblings) ??
    siblings.find((other) => name.length > 5 && other.startsWith(name.slice(0, -1)));
  if (sibling !== undefined) return [...parent, sibling].join(".");
  const measureDistance = (other: readonly string[]): number =>
    new Set([...other, ...keys]).size - other.filter((key) => keys.includes(key)).length;
  const [nearest, next] = candidates
    .filter((other) => other.at(-1) === name)
    .sort((a, b) => measureDistance(a) - measureDistance(b));
  return nearest && !(next && measureDistance(next) === measureDistance(nearest)) ? nearest.join(".") : undefined;
}

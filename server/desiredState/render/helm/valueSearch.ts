/**
 * Finds the value behind a field that no sentinel reached, such as a boolean or a loop count, by the names in its
 * template line.
 */

import { isCollection, isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { getOrCompute, groupBy, memoize } from "../../../../shared/util/collections.ts";
import type { ChartScope } from "./chart.ts";
import { type ChartFile, getChartFileText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import type { TemplateLine } from "./templateLines.ts";
import { findValueReferences, listOpenBlocks, listTemplateActions, readControlKeyword } from "./templateSyntax.ts";
import {
  type ChartValueNode,
  findEffectiveChartValue,
  getChildValuesByKey,
  getValueKeyPath,
  listItemValues,
  listRootValues,
  mayBeSetByFlag,
  startsWithKeys,
  toReleaseKeyPath,
} from "./values.ts";

export interface ChartValueSearch {
  /**
   * Finds the value that a template line refers to and that equals the rendered value. If the line computes its key, a
   * value named like the field also qualifies.
   */
  findValueReferencedOnLine(
    line: TemplateLine,
    name: string,
    renderedValue: Value,
    scope: ChartScope | undefined,
  ): ChartValueNode | undefined;
  /** The only value that a line computes its output from, such as the name of a resources preset. */
  findOnlyValueUsedOnLine(line: TemplateLine, scope: ChartScope | undefined): ChartValueNode | undefined;
  /** The keys of the value that a line prints with a fallback, as in `.Values.replicas | default 1`. */
  findKeyPathWithDefault(line: TemplateLine, scope: ChartScope | undefined): readonly string[] | undefined;
  /**
   * If the line starts a conditional block, finds the user's value that the condition tests, such as
   * `persistence.enabled`.
   */
  findEnablingValue(line: TemplateLine, scope: ChartScope | undefined): ChartValueNode | undefined;
  /** Finds the effective value whose last key is `name`; undefined unless there is exactly one. */
  findValueByLastKey(name: string, scope: ChartScope | undefined): ChartValueNode | undefined;
}

export function createChartValueSearch({ templates, layers, release }: HelmInputs): ChartValueSearch {
  const templatesByFile = new Map([...templates.values()].map((file) => [file.file, file]));
  const scalarsByName = groupBy(layers.flatMap(listRootValues).flatMap(listScalars), ({ name }) => name);
  const getQualifiedKeys = (value: ChartValueNode): readonly string[] =>
    toReleaseKeyPath(value.layer.scope, getValueKeyPath(value));

  function findReferencedValues(code: string, scope: ChartScope | undefined): readonly ChartValueNode[] {
    return findValueReferences(code).flatMap(
      (keys) => findEffectiveChartValue(layers, toReleaseKeyPath(scope, keys)) ?? [],
    );
  }

  const effectiveValuesByName = new Map<string, readonly ChartValueNode[]>();
  const findEffectiveValues = (name: string, scope: ChartScope | undefined): readonly ChartValueNode[] =>
    getOrCompute(effectiveValuesByName, JSON.stringify([name, scope?.valuesPath]), () =>
      listEffectiveValues(name, scope),
    );

  function listEffectiveValues(name: string, scope: ChartScope | undefined): readonly ChartValueNode[] {
    const valuesInScope = (scalarsByName.get(name) ?? [])
      .slice(-maxCandidates)
      .filter((value) => startsWithKeys(getQualifiedKeys(value), scope?.valuesPath ?? []));
    return [...new Map(valuesInScope.map((value) => [JSON.stringify(getQualifiedKeys(value)), value])).values()];
  }

  /** Returns the code of a line's actions, followed by the action that last set each variable or `.` that they use. */
  const readLineActions = memoize(({ file, value }: TemplateLine): readonly string[] => {
    const template = templatesByFile.get(file);
    const actions = template === undefined ? [] : listTemplateActions(template);
    const lineActions = actions
      .filter(({ start, end, hasOutput }) => hasOutput && start >= value.start && end <= value.end)
      .map(({ code }) => code);
    const setterMarkers = lineActions.flatMap((code) => {
      const markers = (code.match(/\$\w+(?![\w.])/g) ?? []).map((name) => `${name} :=`);
      if (/[ {]\.[ }|]/.test(code)) markers.push("with ");
      return markers;
    });
    return [
      ...lineActions,
      ...setterMarkers.flatMap(
        (text) => actions.findLast(({ end, code }) => end <= value.start && code.includes(text))?.code ?? [],
      ),
    ];
  });

  function hasComputedKey({ file, key }: TemplateLine): boolean {
    const template = templatesByFile.get(file);
    return (
      template !== undefined &&
      listTemplateActions(template).some(({ start, end }) => start === key.start && end === key.end)
    );
  }

  return {
    findValueReferencedOnLine(line, name, renderedValue, scope) {
      const code = readLineActions(line).join(" ");
      const isEqual = ({ locatedValue }: ChartValueNode): boolean =>
        !isList(locatedValue.value) && String(locatedValue.value) === String(renderedValue);
      const referencedValue = findReferencedValues(code, scope).find(isEqual);
      if (referencedValue !== undefined) return referencedValue;
      const relativeReferences = (code.match(/[$.][\w.]*/g) ?? []).filter(
        (chain) => !/\.[A-Z]/.test(chain) && chain.includes("."),
      );
      const names = relativeReferences.map((chain) => chain.slice(chain.lastIndexOf(".") + 1));
      if (name !== "" && hasComputedKey(line)) names.push(name);
      const candidates = names.flatMap((candidateName) => findEffectiveValues(candidateName, scope)).filter(isEqual);
      return candidates.length === 1 ? candidates[0] : undefined;
    },
    findOnlyValueUsedOnLine(line, scope) {
      const [keys, secondReference] = findValueReferences(readLineActions(line).join(" "));
      return keys && secondReference === undefined
        ? findEffectiveChartValue(layers, toReleaseKeyPath(scope, keys))
        : undefined;
    },
    findKeyPathWithDefault(line, scope) {
      const [code = "", secondAction] = readLineActions(line);
      const isSimpleDefault =
        /^\{\{-? *(?:\$?\.Values[.\w]+ *\| *default (?:[\w.]+|" *")|default (?:[\w.]+|" *") \$?\.Values[.\w]+) *(?:\| *quote *)?\}\}$/.test(
          code,
        );
      const [keys, secondReference] = findValueReferences(code);
      const isWholeValue = secondAction === undefined && code.length === line.value.end - line.value.start;
      if (!isSimpleDefault || !isWholeValue || keys === undefined || secondReference !== undefined) return undefined;
      // A `--set` flag or a stored value would override an edit of the values files, so return no keys to edit.
      const qualifiedKeys = toReleaseKeyPath(scope, keys);
      return mayBeSetByFlag(release, qualifiedKeys) ||
        findEffectiveChartValue(layers, qualifiedKeys)?.layer.storedRelease
        ? undefined
        : qualifiedKeys;
    },
    findEnablingValue({ file, key }, scope) {
      const template = templatesByFile.get(file);
      const conditions = template === undefined ? [] : readConditionsBefore(template, key.start);
      return findReferencedValues(conditions.join(" "), scope).find(
        (value) =>
          !isMap(value.locatedValue.value) &&
          (value.layer.scope === undefined || mayBeSetByFlag(release, getQualifiedKeys(value))),
      );
    },
    findValueByLastKey(name, scope) {
      const [firstMatch, secondMatch] = name === "" ? [] : findEffectiveValues(name, scope);
      return secondMatch === undefined ? firstMatch : undefined;
    },
  };
}

const maxCandidates = 200;

/**
 * If a branch of an `if` begins right before the offset, returns its condition and the conditions of the earlier
 * branches.
 */
function readConditionsBefore(template: ChartFile, offset: number): readonly string[] {
  const actions = listTemplateActions(template);
  const index = actions.findLastIndex(({ end }) => end <= offset);
  const precedingAction = actions[index];
  if (
    precedingAction === undefined ||
    !["if", "else"].includes(readControlKeyword(precedingAction) ?? "") ||
    getChartFileText(template).slice(precedingAction.end, offset).trim() !== ""
  )
    return [];
  const block = listOpenBlocks(actions.slice(Math.max(0, index - maxCandidates), index + 1)).at(-1) ?? [];
  return block.map(({ code }) => code).reverse();
}

function listScalars(parent: ChartValueNode): readonly ChartValueNode[] {
  if (!isCollection(parent.locatedValue.value)) return [parent];
  return [...getChildValuesByKey(parent).values(), ...listItemValues(parent)].flatMap(listScalars);
}

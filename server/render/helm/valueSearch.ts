/** Finds the value behind a field that no sentinel reached, such as a boolean or a loop count, by the names in its template line. */
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { groupBy } from "../../common/groupBy.ts";
import { listItems } from "../locatedValues.ts";
import type { ChartScope } from "./chart.ts";
import { type ChartFile, getText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import type { TemplateLine } from "./templateLines.ts";
import { findValueReferences, listActions, readKeyword } from "./templateSyntax.ts";
import { findValue, listChildren, listKeys, listRoots, mayBeSetByFlag, qualifyKeys, startsWith, type WrittenValue } from "./values.ts";

export interface ValueSearch {
  /** The value that a line names and that equals what it rendered. If the line computes its key, the field's name counts too. */
  findOnLine(line: TemplateLine, name: string, rendered: Value, scope: ChartScope | undefined): WrittenValue | undefined;
  /** The only value that a line computes its output from, such as the name of a resources preset. */
  findArgument(line: TemplateLine, scope: ChartScope | undefined): WrittenValue | undefined;
  /** The keys of the value that a line prints with a fallback, as in `.Values.replicas | default 1`. */
  findDefaulted(line: TemplateLine, scope: ChartScope | undefined): readonly string[] | undefined;
  /** For the first line of a conditional block, the user's value that the condition tests, such as `persistence.enabled`. */
  findSwitch(line: TemplateLine, scope: ChartScope | undefined): WrittenValue | undefined;
  /** The effective value with this last key, where there is only one. */
  findByName(name: string, scope: ChartScope | undefined): WrittenValue | undefined;
}

export function createValueSearch({ templates, layers, release }: HelmInputs): ValueSearch {
  const files = new Map([...templates.values()].map((file) => [file.file, file]));
  const byName = groupBy(layers.flatMap(listRoots).flatMap(listScalars), ({ name }) => name);
  const getQualifiedKeys = (value: WrittenValue): readonly string[] => qualifyKeys(value.layer.scope, listKeys(value));

  function findEffective(name: string, scope: ChartScope | undefined): readonly WrittenValue[] {
    const visible = (byName.get(name) ?? [])
      .slice(-maxCandidates)
      .filter((value) => startsWith(getQualifiedKeys(value), scope?.valuesPath ?? []));
    return [...new Map(visible.map((value) => [JSON.stringify(getQualifiedKeys(value)), value])).values()];
  }

  /** The actions of a line, and for a variable or a dot in them the action that last set it. */
  function readCode({ file, value }: TemplateLine): readonly string[] {
    const template = files.get(file);
    const actions = template === undefined ? [] : listActions(template);
    const own = actions.filter(({ start, end, prints }) => prints && start >= value.start && end <= value.end).map(({ code }) => code);
    const setters = own.flatMap((code) => [
      ...(code.match(/\$\w+(?![\w.])/g) ?? []).map((name) => `${name} :=`),
      ...(/[ {]\.[ }|]/.test(code) ? ["with "] : []),
    ]);
    return [
      ...own,
      ...setters.flatMap((text) => actions.findLast(({ end, code }) => end <= value.start && code.includes(text))?.code ?? []),
    ];
  }

  function hasComputedKey({ file, key }: TemplateLine): boolean {
    const template = files.get(file);
    return template !== undefined && listActions(template).some(({ start, end }) => start === key.start && end === key.end);
  }

  return {
    findOnLine(line, name, rendered, scope) {
      const code = readCode(line).join(" ");
      const isEqual = ({ part }: WrittenValue): boolean => !isList(part.value) && String(part.value) === String(rendered);
      const named = findValueReferences(code)
        .flatMap((keys) => findValue(layers, qualifyKeys(scope, keys)) ?? [])
        .find(isEqual);
      if (named !== undefined) return named;
      const relative = (code.match(/[$.][\w.]*/g) ?? []).filter((chain) => !/\.[A-Z]/.test(chain) && chain.includes("."));
      const names = relative.map((chain) => chain.slice(chain.lastIndexOf(".") + 1));
      const candidates = [...names, ...(name !== "" && hasComputedKey(line) ? [name] : [])]
        .flatMap((one) => findEffective(one, scope))
        .filter(isEqual);
      return candidates.length === 1 ? candidates[0] : undefined;
    },
    findArgument(line, scope) {
      const [keys, other] = findValueReferences(readCode(line).join(" "));
      return keys && other === undefined ? findValue(layers, qualifyKeys(scope, keys)) : undefined;
    },
    findDefaulted(line, scope) {
      const [code = "", other] = readCode(line);
      const isPlain =
        /^\{\{-? *(?:\$?\.Values[.\w]+ *\| *default (?:[\w.]+|" *")|default (?:[\w.]+|" *") \$?\.Values[.\w]+) *(?:\| *quote *)?\}\}$/.test(
          code,
        );
      const [keys, second] = findValueReferences(code);
      const isWhole = other === undefined && code.length === line.value.end - line.value.start;
      if (!isPlain || !isWhole || keys === undefined || second !== undefined) return undefined;
      // A flag or a stored value would win over an edit of the files.
      const qualified = qualifyKeys(scope, keys);
      return mayBeSetByFlag(release, qualified) || findValue(layers, qualified)?.layer.storedIn ? undefined : qualified;
    },
    findSwitch({ file, key }, scope) {
      const template = files.get(file);
      const tested = template === undefined ? [] : readConditionsBefore(template, key.start).flatMap(findValueReferences);
      return tested
        .flatMap((keys) => findValue(layers, qualifyKeys(scope, keys)) ?? [])
        .find((one) => !isMap(one.part.value) && (one.layer.scope === undefined || mayBeSetByFlag(release, getQualifiedKeys(one))));
    },
    findByName(name, scope) {
      const [only, other] = name === "" ? [] : findEffective(name, scope);
      return other === undefined ? only : undefined;
    },
  };
}

const maxCandidates = 200;

/** If a branch of an `if` begins right before the offset, its condition and those of the branches before it. */
function readConditionsBefore(template: ChartFile, offset: number): readonly string[] {
  const actions = listActions(template);
  const index = actions.findLastIndex(({ end }) => end <= offset);
  const last = actions[index];
  if (last === undefined || !["if", "else"].includes(readKeyword(last) ?? "") || getText(template).slice(last.end, offset).trim() !== "")
    return [];
  const conditions: string[] = [];
  let depth = 0;
  for (const action of actions.slice(Math.max(0, index - maxCandidates), index + 1).toReversed()) {
    const keyword = readKeyword(action);
    if (keyword === undefined) continue;
    if (depth === 0 && keyword !== "end") conditions.push(action.code);
    if (keyword !== "else") depth += keyword === "end" ? 1 : -1;
    if (depth < 0) break;
  }
  return conditions;
}

function listScalars(parent: WrittenValue): readonly WrittenValue[] {
  const { part, layer } = parent;
  if (isMap(part.value)) return [...listChildren(parent).values()].flatMap(listScalars);
  return isList(part.value) ? listItems(part).flatMap((item) => listScalars({ part: item, name: "", parent, layer })) : [parent];
}

/** The parameters that an ApplicationSet's generators give, as far as the repository tells. Counterpart in Go: applicationset/generators. */
import path from "node:path";
import {
  isList,
  isMap,
  listAt,
  plainValue,
  stringAt,
  textsAt,
  type Value,
  type ValueMap,
  valueAt,
} from "../../../shared/fieldpath/value.ts";
import type { Repository } from "../../files/declarations.ts";
import { parseFlatGlob, parsePathGlob } from "../globs.ts";
import { parseData } from "../locatedFields.ts";
import { mayBeOwnRepository } from "../sourceFolders.ts";
import type { Budget, TemplateData } from "./goTemplate.ts";
import { normalizeName } from "./templateFunctions.ts";

export interface Expansion {
  readonly repository: Repository;
  readonly usesGoTemplate: boolean;
  readonly budget: Budget;
  /** The git generators for this working tree that match nothing in it; filled while expanding. */
  readonly emptyGenerators: Value[];
  /** Renders all strings of a value; those that cannot be rendered keep their `{{ }}`. */
  substitute(value: Value, data: TemplateData): Value;
}

/** The result of a generator that needs the cluster or another service. */
const unknownRows: readonly TemplateData[] = [{ parameters: new Map(), isPartial: true }];
/** The budget cost of one set of parameters. */
const rowCost = 500;

export async function generateParameters(generator: Value, expansion: Expansion): Promise<readonly TemplateData[]> {
  if (expansion.budget.left < 0) return unknownRows;
  const [type = "", settings = null] = (isMap(generator) ? [...generator] : []).find(([name]) => name !== "selector") ?? [];
  const rows = await generate(type, settings, expansion);
  expansion.budget.left -= (rows.length + 1) * rowCost;
  const values = valueAt(settings, "values");
  const withValues = (row: TemplateData): TemplateData =>
    isMap(values) ? { ...row, parameters: mergeValues(row.parameters, new Map([["values", expansion.substitute(values, row)]])) } : row;
  const selector = valueAt(generator, "selector");
  return rows
    .map(withValues)
    .filter((row) => selector === undefined || row.isPartial || matchesSelector(flatten(row.parameters), selector));
}

async function generate(type: string, settings: Value, expansion: Expansion): Promise<readonly TemplateData[]> {
  if (type === "git") return generateFromGit(settings, expansion);
  if (type === "matrix") return expandMatrix(listAt(settings, "generators"), expansion);
  if (type === "merge") return mergeByKeys(settings, expansion);
  if (type !== "list") return unknownRows;
  const text = stringAt(settings, "elementsYaml") ?? "";
  const yamlElements = text.includes("{{") ? undefined : parseData(text);
  return yamlElements === undefined ? unknownRows : [...listAt(settings, "elements"), ...listAt(yamlElements)].map(toCompleteRow);
}

async function expandMatrix([first = null, second = null]: readonly Value[], expansion: Expansion): Promise<readonly TemplateData[]> {
  const rows: TemplateData[] = [];
  for (const outer of await generateParameters(first, expansion)) {
    if (expansion.budget.left < 0) return unknownRows;
    for (const inner of await generateParameters(expansion.substitute(second, { ...outer, isPartial: true }), expansion))
      rows.push({ parameters: mergeValues(inner.parameters, outer.parameters), isPartial: outer.isPartial || inner.isPartial });
  }
  return rows;
}

async function mergeByKeys(settings: Value, expansion: Expansion): Promise<readonly TemplateData[]> {
  const results = await Promise.all(listAt(settings, "generators").map((generator) => generateParameters(generator, expansion)));
  if (results.flat().some((row) => row.isPartial)) return unknownRows;
  const getMergeKey = ({ parameters }: TemplateData): string => {
    const flat = flatten(parameters);
    return JSON.stringify(textsAt(settings, "mergeKeys").map((key) => flat.get(key)));
  };
  const [base = [], ...overrides] = results;
  const merged = new Map(base.map((row) => [getMergeKey(row), row.parameters]));
  for (const row of overrides.flat()) {
    const before = merged.get(getMergeKey(row));
    if (before !== undefined) merged.set(getMergeKey(row), mergeValues(before, row.parameters));
  }
  return [...merged.values()].map(toCompleteRow);
}

async function generateFromGit(
  git: Value,
  { repository, budget, usesGoTemplate, emptyGenerators }: Expansion,
): Promise<readonly TemplateData[]> {
  if (!mayBeOwnRepository(stringAt(git, "repoURL"), repository.remotes)) return unknownRows;
  const isDirectoryGenerator = listAt(git, "directories").length > 0;
  const patterns = listAt(git, isDirectoryGenerator ? "directories" : "files").map((entry) => {
    const pattern = stringAt(entry, "path") ?? "";
    const glob = pattern.includes("{{")
      ? undefined
      : isDirectoryGenerator
        ? parsePathGlob(pattern.replace(/\*+/g, "*"))
        : parseFlatGlob(pattern);
    return { glob, excludes: valueAt(entry, "exclude") === true };
  });
  const files = await repository.listFiles();
  budget.left -= files.length * patterns.length * 10;
  if (budget.left < 0 || patterns.some(({ glob }) => glob === undefined)) return unknownRows;
  const chosen = (isDirectoryGenerator ? listVisibleFolders(files) : files).filter((name) => {
    const matching = patterns.filter(({ glob }) => glob?.test(name));
    return matching.length > 0 && !matching.some(({ excludes }) => excludes);
  });
  // Only YAML and JSON files are listed, and the address may be another repository's.
  if (
    chosen.length === 0 &&
    !files.some((name) => patterns.some(({ glob }) => glob?.test(isDirectoryGenerator ? path.posix.dirname(name) : name)))
  ) {
    const followsDefaultBranch = ["", "HEAD", "main", "master"].includes(stringAt(git, "revision") ?? "");
    if (repository.remotes.length > 0 && followsDefaultBranch) emptyGenerators.push(git);
    return unknownRows;
  }
  const prefix = stringAt(git, "pathParamPrefix");
  const withPath = (content: Value, folder: string, filename?: string): TemplateData => {
    const parameters = buildPathParameters(folder, filename, usesGoTemplate);
    return toCompleteRow(mergeValues(content, prefix ? new Map([[prefix, parameters]]) : parameters));
  };
  if (isDirectoryGenerator) return chosen.map((folder) => withPath(null, folder));
  const rows: TemplateData[] = [];
  for (const file of chosen) {
    const text = budget.left < 0 ? undefined : await repository.readText(path.join(repository.top, file));
    if (text === undefined) return unknownRows;
    budget.left -= text.length;
    const content = parseData(text);
    if (content === undefined) return unknownRows;
    for (const item of isList(content) ? content : [content])
      rows.push(withPath(item, path.posix.dirname(file), path.posix.basename(file)));
  }
  return rows;
}

/** Argo CD leaves out hidden folders. */
function listVisibleFolders(files: readonly string[]): readonly string[] {
  const folders = new Set(files.map((file) => path.posix.dirname(file)));
  for (const folder of folders) folders.add(path.posix.dirname(folder));
  return [...folders].filter((folder) => !/(?:^|\/)\./.test(folder)).sort();
}

function buildPathParameters(folder: string, filename: string | undefined, usesGoTemplate: boolean): Value {
  const [segments, basename] = [folder.split("/"), path.posix.basename(folder)];
  const names = {
    basename,
    basenameNormalized: normalizeName(basename),
    ...(filename && { filename, filenameNormalized: normalizeName(filename) }),
  };
  if (usesGoTemplate) return plainValue({ path: { path: folder, segments, ...names } });
  return new Map([
    ["path", folder],
    ...Object.entries(names).map(([name, text]) => [`path.${name}`, text] as const),
    ...segments.map((segment, index) => [`path[${index}]`, segment] as const),
  ]);
}

function matchesSelector(labels: ReadonlyMap<string, string>, selector: Value): boolean {
  const matchesExpression = (expression: Value): boolean => {
    const [value, operator] = [labels.get(stringAt(expression, "key") ?? ""), stringAt(expression, "operator")];
    if (operator === "Exists" || operator === "DoesNotExist") return (value !== undefined) === (operator === "Exists");
    return (value !== undefined && textsAt(expression, "values").includes(value)) === (operator === "In");
  };
  const wanted = [...flatten(valueAt(selector, "matchLabels") ?? null)];
  return wanted.every(([key, value]) => labels.get(key) === value) && listAt(selector, "matchExpressions").every(matchesExpression);
}

/** The scalars of a value by their dotted paths. */
export function flatten(value: Value): ReadonlyMap<string, string> {
  const flat = new Map<string, string>();
  const visit = (node: Value, name: string): void => {
    if (isMap(node) || isList(node)) for (const [key, child] of node.entries()) visit(child, name === "" ? String(key) : `${name}.${key}`);
    else if (node !== null) flat.set(name, String(node));
  };
  visit(value, "");
  return flat;
}

/** Applies a JSON merge patch. */
export function mergeValues(base: Value | undefined, patch: Value): Value {
  if (!isMap(patch)) return patch;
  const before: ValueMap = isMap(base) ? base : new Map();
  const merged = new Map(before);
  for (const [key, value] of patch) {
    if (value === null) merged.delete(key);
    else merged.set(key, mergeValues(before.get(key), value));
  }
  return merged;
}

function toCompleteRow(parameters: Value): TemplateData {
  return { parameters, isPartial: false };
}

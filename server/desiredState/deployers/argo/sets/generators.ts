/**
 * Computes the parameter sets of an ApplicationSet's generators, as far as they can be determined from the repository.
 * Counterpart in Go: applicationset/generators.
 */

import path from "node:path";
import { printJson } from "../../../../../shared/fieldpath/json.ts";
import {
  fromPlainJson,
  isList,
  isMap,
  listAt,
  mergeValues,
  stringAt,
  stringsAt,
  type Value,
  valueAt,
} from "../../../../../shared/fieldpath/value.ts";
import { collectReachable, memoize } from "../../../../../shared/util/collections.ts";
import { listMissingSubmodules, type Repository } from "../../../../io/files/public.ts";
import { parsePathGlob, parseSlashMatchingGlob } from "../../globs.ts";
import { parseFirstYamlValue } from "../../locatedFields.ts";
import { isDefaultBranch, looksPinned, mayBeThisRepository } from "../../sourceFolders.ts";
import type { TemplateData, WorkBudget } from "./goTemplate.ts";
import { GenerationError, quoteBriefly } from "./setRejection.ts";
import { normalizeName } from "./templateFunctions.ts";

export interface GeneratorContext {
  readonly repository: Repository;
  readonly usesGoTemplate: boolean;
  readonly budget: WorkBudget;
  /** The git generators for this working tree that match nothing in it; filled while expanding. */
  readonly gitGeneratorsWithoutMatch: Value[];
  /** Renders all strings of a value; those that cannot be rendered keep their `{{ }}`. */
  renderTemplateStrings(value: Value, data: TemplateData): Value;
}

/** The result of a generator that needs the cluster or another service. */
const unknownParameterSets: readonly TemplateData[] = [{ parameters: new Map(), isPartial: true }];
/** The budget cost of one set of parameters. */
const parameterSetCost = 500;

export async function generateParameters(
  generator: Value,
  expansion: GeneratorContext,
): Promise<readonly TemplateData[]> {
  if (expansion.budget.remaining < 0) return unknownParameterSets;
  const [generatorType = "", settings = null] =
    (isMap(generator) ? [...generator] : []).find(([name]) => name !== "selector") ?? [];
  const parameterSets = await runGenerator(generatorType, settings, expansion);
  expansion.budget.remaining -= (parameterSets.length + 1) * parameterSetCost;
  const extraValues = valueAt(settings, "values");
  const addExtraValues = (parameterSet: TemplateData): TemplateData => {
    if (!isMap(extraValues)) return parameterSet;
    const renderedValues = expansion.renderTemplateStrings(new Map([["values", extraValues]]), parameterSet);
    return { ...parameterSet, parameters: mergeValues(parameterSet.parameters, renderedValues) };
  };
  const selector = valueAt(generator, "selector");
  return parameterSets
    .map(addExtraValues)
    .filter(
      (parameterSet) =>
        selector === undefined ||
        parameterSet.isPartial ||
        matchesSelector(flattenToDottedPaths(parameterSet.parameters), selector),
    );
}

async function runGenerator(
  generatorType: string,
  settings: Value,
  expansion: GeneratorContext,
): Promise<readonly TemplateData[]> {
  if (generatorType === "git") return generateFromGit(settings, expansion);
  if (generatorType === "matrix") return expandMatrixGenerator(settings, expansion);
  if (generatorType === "merge") return expandMergeGenerator(settings, expansion);
  if (generatorType !== "list") return unknownParameterSets;
  if (!expansion.usesGoTemplate) for (const element of listAt(settings, "elements")) requireStrings(element, true);
  const elementsYaml = stringAt(settings, "elementsYaml") ?? "";
  const yamlElements = elementsYaml.includes("{{") ? undefined : parseFirstYamlValue(elementsYaml);
  return yamlElements === undefined
    ? unknownParameterSets
    : [...listAt(settings, "elements"), ...listAt(yamlElements)].map(toCompleteParameterSet);
}

/** Without goTemplate, a list element has only strings, apart from the map `values`. */
function requireStrings(element: Value, allowsValues: boolean): void {
  if (!isMap(element)) return;
  for (const [key, value] of element) {
    if (key === "values" && allowsValues && isMap(value)) requireStrings(value, false);
    // A client-side apply drops a null before the controller sees it.
    else if (typeof value !== "string" && value !== null)
      throw new GenerationError({
        reason: `has a list element whose ${quoteBriefly(key)} is no string`,
        nextStep:
          isMap(value) || isList(value) ? "Flatten it into strings, or use goTemplate" : "Put the value in quotes",
        cause: element,
        key,
      });
  }
}

function rejectGenerator(settings: Value, key: string, reason: string, nextStep: string): never {
  throw new GenerationError({ reason, nextStep, cause: settings, key });
}

async function expandMatrixGenerator(settings: Value, expansion: GeneratorContext): Promise<readonly TemplateData[]> {
  const [outerGenerator, innerGenerator, ...furtherGenerators] = listAt(settings, "generators");
  if (outerGenerator === undefined || innerGenerator === undefined || furtherGenerators.length > 0)
    rejectGenerator(
      settings,
      "generators",
      "has a matrix without exactly two generators",
      "Give it two; one of them may be a matrix",
    );
  const parameterSets: TemplateData[] = [];
  for (const outerSet of await generateParameters(outerGenerator, expansion)) {
    if (expansion.budget.remaining < 0) return unknownParameterSets;
    for (const innerSet of await generateParameters(
      expansion.renderTemplateStrings(innerGenerator, { ...outerSet, isPartial: true }),
      expansion,
    )) {
      const clashingKey = expansion.usesGoTemplate
        ? undefined
        : findClashingKey(outerSet.parameters, innerSet.parameters);
      if (clashingKey !== undefined) {
        const nextStep = clashingKey.startsWith("path")
          ? "Give one of them a pathParamPrefix"
          : "Rename it in one of them";
        rejectGenerator(
          settings,
          "generators",
          `has a matrix whose generators both set ${quoteBriefly(clashingKey)}`,
          nextStep,
        );
      }
      parameterSets.push({
        // Unlike a JSON merge patch, `mergeValues` keeps a key whose value is null. That matters with the template
        // option missingkey=error.
        parameters: mergeValues(innerSet.parameters, outerSet.parameters),
        isPartial: outerSet.isPartial || innerSet.isPartial,
      });
    }
  }
  return parameterSets;
}

function findClashingKey(outerParameters: Value, innerParameters: Value): string | undefined {
  const outerValues = flattenToDottedPaths(outerParameters);
  const isClash = ([key, text]: readonly [string, string]): boolean =>
    (outerValues.get(key) ?? text) !== text && !text.includes("{{");
  return [...flattenToDottedPaths(innerParameters)].find(isClash)?.[0];
}

async function expandMergeGenerator(settings: Value, expansion: GeneratorContext): Promise<readonly TemplateData[]> {
  const setsPerGenerator = await Promise.all(
    listAt(settings, "generators").map((generator) => generateParameters(generator, expansion)),
  );
  const mergeKeys = stringsAt(settings, "mergeKeys");
  if (setsPerGenerator.length < 2)
    rejectGenerator(settings, "generators", "has a merge with fewer than two generators", "Add a generator");
  if (mergeKeys.length === 0)
    rejectGenerator(settings, "mergeKeys", "has a merge without mergeKeys", "Name the keys to match elements by");
  const getMergeKey = ({ parameters }: TemplateData): string => {
    // With goTemplate, parameters stay nested, and a dotted key matches nothing.
    const values = expansion.usesGoTemplate ? parameters : flattenToDottedPaths(parameters);
    return printJson(mergeKeys.map((key) => valueAt(values, key) ?? null));
  };
  for (const parameterSets of setsPerGenerator) {
    const knownSets = parameterSets.filter(({ isPartial }) => !isPartial);
    if (new Set(knownSets.map(getMergeKey)).size === knownSets.length) continue;
    const isNested = expansion.usesGoTemplate && mergeKeys.some((key) => key.includes("."));
    rejectGenerator(
      settings,
      "mergeKeys",
      `has two elements with the same mergeKeys${isNested ? ": with goTemplate, a nested key is not read" : ""}`,
      isNested
        ? "Merge by a key at the top level of the parameters"
        : "Choose keys that tell the elements of each generator apart",
    );
  }
  if (setsPerGenerator.flat().some((parameterSet) => parameterSet.isPartial)) return unknownParameterSets;
  const [baseSets = [], ...overrideSets] = setsPerGenerator;
  const parametersByMergeKey = new Map(baseSets.map((baseSet) => [getMergeKey(baseSet), baseSet.parameters]));
  for (const overrideSet of overrideSets.flat()) {
    const baseParameters = parametersByMergeKey.get(getMergeKey(overrideSet));
    if (baseParameters !== undefined)
      parametersByMergeKey.set(getMergeKey(overrideSet), mergeValues(baseParameters, overrideSet.parameters));
  }
  return [...parametersByMergeKey.values()].map(toCompleteParameterSet);
}

async function searchesMissingSubmodule(gitGenerator: Value, root: string): Promise<boolean> {
  const entries = [...listAt(gitGenerator, "directories"), ...listAt(gitGenerator, "files")];
  const searchedPaths = entries.map((entry) =>
    path.join(root, (stringAt(entry, "path") ?? "").split(/[*?[{]/, 1)[0] ?? ""),
  );
  return (await listMissingSubmodules(root)).some((submodule) =>
    searchedPaths.some(
      (searchedPath) => submodule.startsWith(searchedPath) || searchedPath.startsWith(submodule + path.sep),
    ),
  );
}

async function generateFromGit(
  gitGenerator: Value,
  { repository, budget, usesGoTemplate, gitGeneratorsWithoutMatch }: GeneratorContext,
): Promise<readonly TemplateData[]> {
  if (!mayBeThisRepository(stringAt(gitGenerator, "repoURL"), repository.remoteUrls)) return unknownParameterSets;
  // The result is unknown if the generator reads a pinned revision or a submodule that is not checked out, since the
  // working tree has the files of neither.
  if (
    looksPinned(stringAt(gitGenerator, "revision") ?? "") ||
    (await searchesMissingSubmodule(gitGenerator, repository.top))
  )
    return unknownParameterSets;
  const isDirectoryGenerator = listAt(gitGenerator, "directories").length > 0;
  const patterns = listAt(gitGenerator, isDirectoryGenerator ? "directories" : "files").map((entry) => {
    const pattern = stringAt(entry, "path") ?? "";
    const glob = pattern.includes("{{")
      ? undefined
      : isDirectoryGenerator
        ? parsePathGlob(pattern.replace(/\*+/g, "*"))
        : parseSlashMatchingGlob(pattern);
    return { glob, isDataFile: /\.(?:ya?ml|json)$/.test(pattern), excludes: valueAt(entry, "exclude") === true };
  });
  const needsAllFiles = isDirectoryGenerator || patterns.some(({ isDataFile }) => !isDataFile);
  const files = await (needsAllFiles ? repository.listAllFiles() : repository.listFiles());
  const candidates = isDirectoryGenerator ? listNonHiddenFolders(files) : files;
  budget.remaining -= candidates.length * patterns.length * 10;
  if (budget.remaining < 0 || patterns.some(({ glob }) => glob === undefined)) return unknownParameterSets;
  const matchedPaths = candidates.filter((name) => {
    const matchingPatterns = patterns.filter(({ glob }) => glob?.test(name));
    return matchingPatterns.length > 0 && !matchingPatterns.some(({ excludes }) => excludes);
  });
  // If no path matches, the result is unknown rather than empty, since `repoURL` may name another repository.
  if (
    matchedPaths.length === 0 &&
    !files.some((name) =>
      patterns.some(({ glob }) => glob?.test(isDirectoryGenerator ? path.posix.dirname(name) : name)),
    )
  ) {
    const followsDefaultBranch = isDefaultBranch(stringAt(gitGenerator, "revision"));
    if (repository.remoteUrls.length > 0 && followsDefaultBranch) gitGeneratorsWithoutMatch.push(gitGenerator);
    return unknownParameterSets;
  }
  const pathParamPrefix = stringAt(gitGenerator, "pathParamPrefix");
  const addPathParameters = (content: Value, folder: string, filename?: string): TemplateData => {
    const parameters = buildPathParameters(folder, filename, usesGoTemplate);
    return toCompleteParameterSet(
      mergeValues(content, pathParamPrefix ? new Map([[pathParamPrefix, parameters]]) : parameters),
    );
  };
  if (isDirectoryGenerator) return matchedPaths.map((folder) => addPathParameters(null, folder));
  const parameterSets: TemplateData[] = [];
  for (const file of matchedPaths) {
    if (budget.remaining < 0) return unknownParameterSets;
    const read = await repository.readText(path.join(repository.top, file));
    if (read.kind !== "text") return unknownParameterSets;
    budget.remaining -= read.text.length;
    const content = parseFirstYamlValue(read.text);
    if (content === undefined) return unknownParameterSets;
    for (const item of isList(content) ? content : [content])
      parameterSets.push(addPathParameters(item, path.posix.dirname(file), path.posix.basename(file)));
  }
  return parameterSets;
}

/** Lists all folders that contain the given files, except hidden ones, which Argo CD skips. */
const listNonHiddenFolders = memoize((files: readonly string[]): readonly string[] => {
  const folders = collectReachable(files.map(path.posix.dirname), (folder) => [path.posix.dirname(folder)]);
  return [...folders].filter((folder) => !/(?:^|\/)\./.test(folder)).sort();
});

function buildPathParameters(folder: string, filename: string | undefined, usesGoTemplate: boolean): Value {
  const segments = folder.split("/");
  const basename = path.posix.basename(folder);
  const nameParameters = {
    basename,
    basenameNormalized: normalizeName(basename),
    ...(filename && { filename, filenameNormalized: normalizeName(filename) }),
  };
  if (usesGoTemplate) return fromPlainJson({ path: { path: folder, segments, ...nameParameters } });
  return new Map([
    ["path", folder],
    ...Object.entries(nameParameters).map(([name, text]) => [`path.${name}`, text] as const),
    ...segments.map((segment, index) => [`path[${index}]`, segment] as const),
  ]);
}

function matchesSelector(labels: ReadonlyMap<string, string>, selector: Value): boolean {
  const matchesExpression = (expression: Value): boolean => {
    const value = labels.get(stringAt(expression, "key") ?? "");
    const operator = stringAt(expression, "operator");
    if (operator === "Exists" || operator === "DoesNotExist") return (value !== undefined) === (operator === "Exists");
    return (value !== undefined && stringsAt(expression, "values").includes(value)) === (operator === "In");
  };
  const requiredLabels = [...flattenToDottedPaths(valueAt(selector, "matchLabels") ?? null)];
  return (
    requiredLabels.every(([key, value]) => labels.get(key) === value) &&
    listAt(selector, "matchExpressions").every(matchesExpression)
  );
}

/** The scalars of a value by their dotted paths. */
export function flattenToDottedPaths(value: Value): ReadonlyMap<string, string> {
  const scalarsByPath = new Map<string, string>();
  const visit = (node: Value, dottedPath: string): void => {
    if (isMap(node) || isList(node))
      for (const [key, child] of node.entries()) visit(child, dottedPath === "" ? String(key) : `${dottedPath}.${key}`);
    else if (node !== null) scalarsByPath.set(dottedPath, String(node));
  };
  visit(value, "");
  return scalarsByPath;
}

function toCompleteParameterSet(parameters: Value): TemplateData {
  return { parameters, isPartial: false };
}

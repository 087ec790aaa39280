/**
 * Parses `.field-ownership.yaml` into path rules and problems.
 * Invariant: never throws. Unknown settings are skipped with a warning, for forward compatibility. Invalid content is
 * an error that disables all of the file's rules, because the broken rule may be the one that selects the right
 * cluster.
 */

import { parseStoredFlags } from "../deployCommand/storedFlags.ts";
import { type FieldPath, field, fieldPath } from "../fieldpath/pathElement.ts";
import { fromPlainJson, isList, isMap, type Value, type ValueMap } from "../fieldpath/value.ts";
import type { DeploymentChoice } from "../messages.ts";
import { deducedType } from "../schema/deduced.ts";
import { type CollectionEntry, resolveAlias, YamlError, type YamlNode } from "../yaml/node.ts";
import { applyEdits } from "./applyEdits.ts";
import { evaluateTrees, parseDocumentTrees } from "./documents.ts";
import { findEndAfterComments } from "./dropFields.ts";
import { isScopeName, scopeNameHint } from "./gapCause.ts";
import { findGlobLimitError } from "./glob.ts";
import { createLineIndex, type LineIndex, startOfLine } from "./lineIndex.ts";
import { findFieldLocations } from "./locate.ts";
import type { ManifestProblem, Range, TextEdit } from "./model.ts";
import { describeDuplicateKey, toDiagnosticRange } from "./parseDocument.ts";
import { printFlowStyleYaml } from "./printYaml.ts";
import { detectNewline } from "./writeValues.ts";

/** The settings for files that match a path glob. */
export interface PathRule {
  /** A glob, relative to the config file's folder. */
  readonly path: string;
  readonly context?: string;
  readonly namespace?: string;
  readonly manager?: string;
  readonly applyWith?: (typeof applyMethods)[number];
  readonly force?: boolean;
  /** Whether the manager applies more fields than these files contain. */
  readonly partial?: boolean;
  /** The folder of the kustomization to check these files in, relative to the config file's folder. */
  readonly overlay?: string;
  /** The Helm release name for the chart at `path`. */
  readonly release?: string;
  /**
   * The Helm chart of the release, for a rule whose `path` matches values files rather than a chart. `range` locates
   * the rule's `version` key, or else its `chart` key.
   */
  readonly chart?: { readonly reference: string; readonly version?: string; readonly range: Range };
  /** The release's values files, relative to the config file's folder; the last wins. */
  readonly values?: readonly string[];
  /** The release's other flags of `helm upgrade`, each as `--name` or `--name=VALUE`. */
  readonly helmFlags?: readonly string[];
  /** The dotted keys of the chart values that are set only at deploy time. "*" stands for any key. */
  readonly unknownValues?: readonly string[];
  /** Severity overrides, keyed by finding code. */
  readonly severities?: Readonly<Record<string, (typeof severityLevels)[number]>>;
  readonly ignores?: readonly FindingSuppression[];
  /** Display names by field manager name. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** Additional field manager names that belong to the user. */
  readonly us?: readonly string[];
  /** Corrected roles by field manager name. */
  readonly roles?: Readonly<Record<string, ConfigurableRole>>;
  /** The gap causes (such as `encrypted`) and the object kinds that the user accepts as not checked. */
  readonly outOfScope?: readonly string[];
  readonly dataKinds?: DataKindSettings;
  /** If false, these files are left out of the report's list of changed files that were not checked. */
  readonly deploymentInput?: boolean;
}

/**
 * The user's settings for whether the objects of a kind hold data, keyed by `Kind` or `Kind.group`. A setting overrides
 * all other evidence.
 */
export type DataKindSettings = Readonly<Record<string, boolean>>;

/** A suppression of findings. */
interface FindingSuppression {
  readonly code: string;
  /** A field path in kubectl's notation; if absent, all fields. */
  readonly field?: string;
  /** The last day on which the suppression applies, as YYYY-MM-DD. */
  readonly until?: string;
  /** The one object that is meant, as in "PersistentVolumeClaim shop/scratch", and the entry's line, counted from 1. */
  readonly object?: { readonly name: string; readonly line: number };
}

export interface ParsedPathRules {
  /** The rules in file order; empty if the config file has an error. */
  readonly rules: readonly PathRule[];
  readonly problems: readonly ProjectConfigProblem[];
}

/** A problem in the config file itself. */
export type ProjectConfigProblem = Omit<ManifestProblem, "code">;

export const applyMethods = ["server-side", "client-side", "helm3"] as const;
const configurableRoles = ["deployer", "hand", "controller", "unknown"] as const;
export type ConfigurableRole = (typeof configurableRoles)[number];
const severityLevels = ["error", "warning", "information", "hint", "off"] as const;

/** Parses the config file's single document. An empty file has no rules. */
export function parsePathRules(text: string): ParsedPathRules {
  const trees = evaluateTrees(parseDocumentTrees(text));
  if (trees instanceof YamlError)
    return {
      rules: [],
      problems: [{ severity: "error", message: trees.message, range: toDiagnosticRange(text, trees.start, trees.end) }],
    };
  const [tree] = trees;
  if (tree === undefined || tree.value === null) return { rules: [], problems: [] };
  const reader = new PathRulesReader(text, resolveAlias(tree.node));
  const rules = reader.readRules(tree.value);
  const problems = [...tree.overriddenKeys.map((key) => describeDuplicateKey(text, key)), ...reader.problems];
  return { rules: problems.some(({ severity }) => severity === "error") ? [] : rules, problems };
}

/**
 * A user's choice for the files that match a glob: their applier, namespace, apply unit or a manager's role. Keys are
 * written in this order.
 */
export type UserChosenPathRule = Pick<PathRule, "path"> &
  (
    | Required<Pick<PathRule, "manager" | "applyWith">>
    | Required<Pick<PathRule, "namespace">>
    | Required<Pick<PathRule, "overlay">>
    | Required<Pick<PathRule, "roles">>
    | DeploymentChoice
    | { readonly ignores: readonly [Readonly<Record<"code" | "object" | "reason", string> & { field?: string }>] }
  );

/**
 * The edits that add a rule to `.field-ownership.yaml`, preserving existing content. The rule goes last, so it takes
 * precedence. Undefined if the file is invalid.
 */
export function computeEditsToAddPathRule(text: string, rule: UserChosenPathRule): readonly TextEdit[] | undefined {
  const isBroken = parsePathRules(text).problems.some(({ severity }) => severity === "error");
  const edits = isBroken ? undefined : buildPathRuleEdits(text, rule);
  if (edits === undefined) return undefined;
  const addedRule = parsePathRules(applyEdits(text, edits)).rules.at(-1);
  const addedValuesByKey = new Map(
    Object.entries({ ...addedRule, chart: addedRule?.chart?.reference, version: addedRule?.chart?.version }),
  );
  // An entry of `ignores` is read without its reason, so its object stands for it.
  const isAdded = ([key, value]: [string, unknown]): boolean =>
    "ignores" in rule && key === "ignores"
      ? addedRule?.ignores?.[0]?.object?.name === rule.ignores[0].object
      : printSetting(addedValuesByKey.get(key)) === printSetting(value);
  return Object.entries(rule).every(isAdded) ? edits : undefined;
}

/** Prints a setting for comparison. A list of one item prints like that item, since `values: a` is read as `[a]`. */
function printSetting(value: unknown): string {
  return typeof value === "object" && !Array.isArray(value) ? JSON.stringify(value) : String(value);
}

/** Builds the edits that write a rule into the config file, in text order. */
function buildPathRuleEdits(text: string, rule: UserChosenPathRule): readonly TextEdit[] | undefined {
  const newline = detectNewline(text);
  const printedEntries = Object.entries(rule).map(
    ([key, value]) => `${key}: ${printFlowStyleYaml(fromPlainJson(value))}`,
  );
  const printRuleItem = (column: number): string =>
    `${" ".repeat(column)}- ${printedEntries.join(`${newline}${" ".repeat(column + 2)}`)}`;
  const createInsertion = (offset: number, newText: string, end = offset): readonly TextEdit[] => [
    { range: { start: offset, end }, newText },
  ];
  /** Inserts whole lines, terminating the previous line if necessary. */
  const insertLines = (offset: number, lines: string): readonly TextEdit[] =>
    createInsertion(offset, offset === 0 || text[offset - 1] === "\n" ? `${lines}${newline}` : `${newline}${lines}`);

  const [node] = parseDocumentTrees(text).roots;
  const root = node && resolveAlias(node);
  const isEmpty = root === undefined || (root.kind === "scalar" && root.style === "absent");
  if (!isEmpty && (root.kind !== "map" || root.flow)) return undefined;
  const pathsEntry =
    root?.kind === "map" ? root.entries.find(({ key }) => key?.kind === "scalar" && key.text === "paths") : undefined;
  if (pathsEntry === undefined) return insertLines(text.length, `paths:${newline}${printRuleItem(0)}`);
  const list = pathsEntry.value;
  const lastRuleEntry = list.kind === "list" ? list.entries.at(-1) : undefined;
  if (lastRuleEntry === undefined) {
    const offsetAfterColon = text.indexOf(":", pathsEntry.key?.end) + 1;
    return createInsertion(offsetAfterColon, `${newline}${printRuleItem(0)}`, Math.max(list.end, offsetAfterColon));
  }
  if (list.kind === "list" && list.flow)
    return createInsertion(lastRuleEntry.value.end, `, {${printedEntries.join(", ")}}`);
  const inPlaceEdits = buildEditsToUpdateLastRule(lastRuleEntry, rule);
  if (inPlaceEdits !== undefined) return inPlaceEdits;
  const column = lastRuleEntry.start - startOfLine(text, lastRuleEntry.start);
  return insertLines(findEndAfterComments(text, lastRuleEntry, column), printRuleItem(column));
}

/** Updates the last rule in place if it has the same path and sets exactly these keys. */
function buildEditsToUpdateLastRule(
  { value }: CollectionEntry,
  { path, ...chosenSettings }: UserChosenPathRule,
): readonly TextEdit[] | undefined {
  const valueNodesByKey = new Map(
    value.kind === "map"
      ? value.entries.map(({ key, value: valueNode }) => [key?.kind === "scalar" ? key.text : "", valueNode])
      : [],
  );
  const pathNode = valueNodesByKey.get("path");
  const entries = Object.entries(chosenSettings);
  if (valueNodesByKey.size !== entries.length + 1 || pathNode?.kind !== "scalar" || pathNode.text !== path)
    return undefined;
  // A rule with different values files describes another release of the same chart, so the last rule must not be
  // overwritten.
  const valuesNode = valueNodesByKey.get("values");
  if ("release" in chosenSettings && valuesNode?.kind === "scalar" && valuesNode.text !== chosenSettings.values)
    return undefined;
  const edits: TextEdit[] = [];
  for (const [key, setting] of entries) {
    const node = valueNodesByKey.get(key);
    if (node?.kind !== "scalar") return undefined;
    edits.push({ range: { start: node.start, end: node.end }, newText: printFlowStyleYaml(fromPlainJson(setting)) });
  }
  return edits.sort((a, b) => a.range.start - b.range.start);
}

const plainStringKeys = ["context", "namespace", "manager", "overlay", "release"] as const;
const stringValuedRuleKeys = ["path", "applyWith", "chart", "version", ...plainStringKeys];
const knownRuleKeys = [
  ...stringValuedRuleKeys,
  "values",
  "helmFlags",
  "unknownValues",
  "force",
  "partial",
  "severities",
  "ignores",
  "aliases",
  "us",
  "roles",
  "outOfScope",
  "dataKinds",
  "deploymentInput",
];
const knownIgnoreKeys = ["code", "reason", "object", "field", "until"];

class PathRulesReader {
  readonly problems: ProjectConfigProblem[] = [];
  private readonly text: string;
  private readonly root: YamlNode;
  private lineIndex: LineIndex | undefined;

  constructor(text: string, root: YamlNode) {
    this.text = text;
    this.root = root;
  }

  readRules(value: Value): readonly PathRule[] {
    if (!isMap(value)) return this.reportError([], 'must be a map with the key "paths"') ?? [];
    this.reportUnknownKeys([], value, ["paths"]);
    const list = value.get("paths") ?? [];
    if (!isList(list)) return this.reportError(fieldPath("paths"), "paths must be a list") ?? [];
    return list.flatMap((item, index) => this.readRule([field("paths"), { kind: "index", index }], item) ?? []);
  }

  private readRule(rulePath: FieldPath, item: Value): PathRule | undefined {
    if (!isMap(item)) return this.reportError(rulePath, "an item of paths must be a map");
    this.reportUnknownKeys(rulePath, item, knownRuleKeys);
    const path = this.readString(rulePath, item, "path");
    if (path === undefined)
      return item.has("path") ? undefined : this.reportError(rulePath, "an item of paths needs the key path");
    const globProblem = findGlobLimitError(path);
    if (globProblem !== undefined) return this.reportError([...rulePath, field("path")], `path ${globProblem}`);
    const applyWith = this.readString(rulePath, item, "applyWith");
    const method = applyMethods.find((knownMethod) => knownMethod === applyWith);
    if (applyWith !== undefined && method === undefined)
      this.reportError([...rulePath, field("applyWith")], `applyWith is ${applyMethods.join(", ")}`);
    const force = this.readBoolean(rulePath, item, "force");
    const partial = this.readBoolean(rulePath, item, "partial");
    const readIfSet = <T>(key: string, read: (settingPath: FieldPath, value: Value) => T): T | undefined =>
      item.has(key) ? read.call(this, [...rulePath, field(key)], item.get(key) ?? null) : undefined;
    const settings: { [Key in keyof PathRule]?: PathRule[Key] | undefined } = {
      applyWith: method,
      force,
      partial,
      severities: readIfSet("severities", this.readSeverities),
      ignores: readIfSet("ignores", this.readIgnores),
      aliases: readIfSet("aliases", this.readAliases),
      us: readIfSet("us", this.readUserManagerNames),
      roles: readIfSet("roles", this.readRoles),
      ...Object.fromEntries(plainStringKeys.map((key) => [key, this.readString(rulePath, item, key)])),
      values: readIfSet("values", this.readValuesFiles),
      helmFlags: readIfSet("helmFlags", this.readHelmFlags),
      unknownValues: readIfSet("unknownValues", this.readUnknownValues),
      outOfScope: readIfSet("outOfScope", this.readScopeNames),
      dataKinds: readIfSet("dataKinds", this.readDataKinds),
      deploymentInput: this.readBoolean(rulePath, item, "deploymentInput"),
      chart: this.readChart(rulePath, item),
    };
    return { path, ...Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)) };
  }

  /**
   * Reads a rule's `chart` and `version`. Invalid values are only warnings, like unknown keys, so they do not disable
   * the file.
   */
  private readChart(rulePath: FieldPath, item: ValueMap): PathRule["chart"] {
    const reference = item.get("chart");
    const version = item.get("version");
    const keyPath = [...rulePath, field(version === undefined ? "chart" : "version")];
    if (reference === undefined)
      return version === undefined ? undefined : this.reportWarning(keyPath, "version needs the key chart");
    if (typeof reference !== "string" || reference === "")
      return this.reportWarning(keyPath, "chart must be REPO/NAME, an address or a path");
    if (version !== undefined && typeof version !== "string")
      return this.reportWarning(keyPath, "version must be a string: put it in quotes");
    return { reference, ...(version !== undefined && { version }), range: this.findKeyOrItemRange(keyPath) };
  }

  /** Invalid severities are only warnings, because presentation settings should not disable the whole file. */
  private readSeverities(settingPath: FieldPath, value: Value): PathRule["severities"] {
    if (!isMap(value)) return this.reportWarning(settingPath, "severities must be a map of codes");
    const entries: [string, (typeof severityLevels)[number]][] = [];
    for (const [code, rawLevel] of value) {
      // YAML 1.1 reads off as false.
      const level = severityLevels.find((knownLevel) => knownLevel === (rawLevel === false ? "off" : rawLevel));
      if (level !== undefined) entries.push([code, level]);
      else this.reportWarning([...settingPath, field(code)], `the severity of ${code} is ${severityLevels.join(", ")}`);
    }
    return Object.fromEntries(entries);
  }

  private readIgnores(settingPath: FieldPath, value: Value): readonly FindingSuppression[] | undefined {
    if (!isList(value)) return this.reportWarning(settingPath, "ignores must be a list");
    return value.flatMap((item, index) => this.readIgnore([...settingPath, { kind: "index", index }], item) ?? []);
  }

  private readIgnore(ignorePath: FieldPath, item: Value): FindingSuppression | undefined {
    if (!isMap(item)) return this.reportWarning(ignorePath, "an item of ignores must be a map");
    this.reportUnknownKeys(ignorePath, item, knownIgnoreKeys);
    const code = item.get("code");
    const reason = item.get("reason");
    const field = item.get("field");
    const until = item.get("until");
    const name = item.get("object");
    if (typeof code !== "string") return this.reportWarning(ignorePath, "an item of ignores needs the key code");
    if (typeof reason !== "string" || reason.trim() === "")
      return this.reportWarning(ignorePath, `${code} is not ignored: add a reason`);
    if (field !== undefined && typeof field !== "string") return this.reportWarning(ignorePath, "field must be a text");
    if (name !== undefined && typeof name !== "string")
      return this.reportWarning(ignorePath, `${code} is not ignored: object is a text, KIND NAMESPACE/NAME`);
    if (until !== undefined && (typeof until !== "string" || !/^\d{4}-\d{2}-\d{2}$/.test(until)))
      return this.reportWarning(ignorePath, `${code} is not ignored: until is a day, YYYY-MM-DD`);
    return {
      code,
      ...(until !== undefined && { until }),
      ...(field !== undefined && { field }),
      ...(name !== undefined && { object: { name, line: this.findLine(ignorePath) } }),
    };
  }

  private findLine(path: FieldPath): number {
    this.lineIndex ??= createLineIndex(this.text);
    return this.lineIndex.positionAt(this.findKeyOrItemRange(path).start).line + 1;
  }

  private readAliases(settingPath: FieldPath, value: Value): PathRule["aliases"] {
    if (!isMap(value)) return this.reportWarning(settingPath, "aliases must be a map of managers' names");
    const entries: [string, string][] = [];
    for (const [name, displayName] of value) {
      if (typeof displayName === "string" && displayName.trim() !== "") entries.push([name, displayName]);
      else this.reportWarning([...settingPath, field(name)], `the alias of ${name} must be a text`);
    }
    return Object.fromEntries(entries);
  }

  private readDataKinds(settingPath: FieldPath, value: Value): PathRule["dataKinds"] {
    if (!isMap(value))
      return this.reportWarning(settingPath, "dataKinds must be a map of kinds, such as {Ledger.example.com: true}");
    const entries: [string, boolean][] = [];
    for (const [kind, holdsData] of value) {
      if (typeof holdsData === "boolean" && /^[A-Za-z][\w.-]*$/.test(kind)) entries.push([kind, holdsData]);
      else
        this.reportWarning(
          [...settingPath, field(kind)],
          "an entry of dataKinds is Kind or Kind.group, with true or false",
        );
    }
    return Object.fromEntries(entries);
  }

  private readRoles(settingPath: FieldPath, value: Value): PathRule["roles"] {
    // The block that `audit -o roles` prints may hold only comments.
    if (value === null) return {};
    if (!isMap(value))
      return this.reportWarning(settingPath, "roles must be a map of managers' names, such as {jenkins: deployer}");
    const entries: [string, ConfigurableRole][] = [];
    for (const [name, rawRole] of value) {
      const role = configurableRoles.find((knownRole) => knownRole === rawRole);
      if (role !== undefined) entries.push([name, role]);
      else
        this.reportWarning(
          [...settingPath, field(name)],
          `the type of ${name} must be one of ${configurableRoles.join(", ")}`,
        );
    }
    return Object.fromEntries(entries);
  }

  private readUserManagerNames(settingPath: FieldPath, value: Value): PathRule["us"] {
    if (!isList(value)) return this.reportWarning(settingPath, "us must be a list of managers' names");
    const names: string[] = [];
    for (const [index, name] of value.entries()) {
      if (typeof name === "string" && name !== "") names.push(name);
      else this.reportWarning([...settingPath, { kind: "index", index }], "a manager's name must be a text");
    }
    return names;
  }

  private readScopeNames(settingPath: FieldPath, value: Value): PathRule["outOfScope"] {
    if (!isList(value))
      return this.reportWarning(settingPath, "outOfScope must be a list, such as [Secret, encrypted]");
    const names: string[] = [];
    for (const [index, name] of value.entries()) {
      if (typeof name === "string" && isScopeName(name)) names.push(name);
      else this.reportWarning([...settingPath, { kind: "index", index }], `an item of outOfScope is ${scopeNameHint}`);
    }
    return names;
  }

  /** Reads a string or a list of strings. */
  private readValuesFiles(settingPath: FieldPath, value: Value): readonly string[] | undefined {
    const files = isList(value) ? value : [value];
    if (files.every((file) => typeof file === "string")) return files;
    return this.reportError(settingPath, "values must be a file, or a list of files");
  }

  /** An invalid flag is an error, since the release would be checked with other values than it is deployed with. */
  private readHelmFlags(settingPath: FieldPath, value: Value): PathRule["helmFlags"] {
    if (!isList(value) || !value.every((flag) => typeof flag === "string"))
      return this.reportError(settingPath, "helmFlags must be a list, such as [--set=image.tag=2]");
    const index = value.findIndex((flag) => parseStoredFlags([flag]) === undefined);
    if (index < 0) return value;
    const message = "an item of helmFlags is one flag that sets a value or an option, such as --set=KEY=VALUE";
    return this.reportError([...settingPath, { kind: "index", index }], message);
  }

  private readUnknownValues(settingPath: FieldPath, value: Value): PathRule["unknownValues"] {
    if (isList(value) && value.every((key) => typeof key === "string")) return value;
    return this.reportError(settingPath, "unknownValues must be a list of keys, such as [image.tag]");
  }

  private readBoolean(rulePath: FieldPath, item: ValueMap, key: string): boolean | undefined {
    const value = item.get(key) ?? undefined;
    if (value === undefined || typeof value === "boolean") return value;
    return this.reportError([...rulePath, field(key)], `${key} is true or false`);
  }

  private readString(rulePath: FieldPath, item: ValueMap, key: string): string | undefined {
    const value = item.get(key);
    if (value === undefined || (typeof value === "string" && value !== "")) return value;
    return this.reportError(
      [...rulePath, field(key)],
      `${key} must be a text${typeof value === "string" ? " that is not empty" : ""}`,
    );
  }

  private reportUnknownKeys(path: FieldPath, map: ValueMap, knownKeys: readonly string[]): void {
    for (const key of map.keys())
      if (!knownKeys.includes(key)) this.reportWarning([...path, field(key)], `unknown key "${key}": it is left out`);
  }

  private reportWarning(path: FieldPath, message: string): undefined {
    this.problems.push({ severity: "warning", message, range: this.findKeyOrItemRange(path) });
  }

  private reportError(path: FieldPath, message: string): undefined {
    this.problems.push({ severity: "error", message, range: this.findKeyOrItemRange(path) });
  }

  /** Returns the range of the key, or of the list item. */
  private findKeyOrItemRange(path: FieldPath): Range {
    const { text, root } = this;
    const location =
      root.kind === "map"
        ? findFieldLocations({ source: { text, root } }, path, deducedType).find(({ effective }) => effective)
        : undefined;
    const valueOrEntryRange = location?.value.start === location?.value.end ? location?.entry : location?.value;
    const range = location?.key ?? valueOrEntryRange ?? root;
    return toDiagnosticRange(text, range.start, range.end);
  }
}

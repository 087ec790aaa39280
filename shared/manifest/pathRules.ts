/**
 * Parses `.field-ownership.yaml` into path rules and problems.
 * Invariant: never throws. Unknown settings are skipped with a warning, for forward compatibility. Invalid content is an error that
 * disables all of the file's rules, because the broken rule may be the one that selects the right cluster.
 */
import { type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueMap } from "../fieldpath/value.ts";
import { deducedType } from "../schema/deduced.ts";
import { evaluate } from "../yaml/evaluate.ts";
import { type Entry, resolveAlias, YamlError, type YamlNode } from "../yaml/node.ts";
import { readTrees } from "./documents.ts";
import { findEndAfterComments } from "./dropFields.ts";
import { checkGlob } from "./glob.ts";
import { startOfLine } from "./lineIndex.ts";
import { locate } from "./locate.ts";
import type { ManifestProblem, Range, TextEdit } from "./model.ts";
import { describeLostKey, wordRange } from "./parseDocument.ts";
import { printFlow } from "./printYaml.ts";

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
  /** The release's chart where `path` names its values instead. `range` is that of the key `version`, or else `chart`. */
  readonly chart?: { readonly reference: string; readonly version?: string; readonly range: Range };
  /** The release's values files, relative to the config file's folder; the last wins. */
  readonly values?: readonly string[];
  /** The severity of findings, by code. */
  readonly severities?: Readonly<Record<string, (typeof levels)[number]>>;
  readonly ignores?: readonly PathIgnore[];
  /** Display names by field manager name. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** Additional field manager names that belong to the user. */
  readonly us?: readonly string[];
}

/** A suppression of findings. */
interface PathIgnore {
  readonly code: string;
  /** A field path in kubectl's notation; if absent, all fields. */
  readonly field?: string;
  /** The last day on which the suppression applies, as YYYY-MM-DD. */
  readonly until?: string;
}

export interface PathRules {
  /** In text order; empty where there is an error. */
  readonly rules: readonly PathRule[];
  readonly problems: readonly RulesProblem[];
}

/** A problem in the config file itself. */
export type RulesProblem = Omit<ManifestProblem, "code">;

export const applyMethods = ["server-side", "client-side", "helm3"] as const;
const levels = ["error", "warning", "information", "hint", "off"] as const;

/** Parses the config file's single document. An empty file has no rules. */
export function readPathRules(text: string): PathRules {
  try {
    const { roots, error } = readTrees(text);
    if (error !== undefined) throw error;
    const [node] = roots;
    if (node === undefined) return { rules: [], problems: [] };
    const { value, lostKeys } = evaluate(node);
    const lost = lostKeys.map((key) => describeLostKey(text, key));
    if (value === null) return { rules: [], problems: lost };
    const root = resolveAlias(node);
    const reading = new RulesReader(text, root);
    const rules = reading.rules(value);
    const problems = [...lost, ...reading.problems];
    return { rules: problems.some(({ severity }) => severity === "error") ? [] : rules, problems };
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    return { rules: [], problems: [{ severity: "error", message: error.message, range: wordRange(text, error.start, error.end) }] };
  }
}

/** A user's choice for the files that match a glob: their applier, namespace or apply unit. Keys are written in this order. */
export type ChosenRule = Pick<PathRule, "path"> &
  (
    | Required<Pick<PathRule, "manager" | "applyWith">>
    | Required<Pick<PathRule, "namespace">>
    | Required<Pick<PathRule, "overlay">>
    | (Required<Pick<PathRule, "release">> & Partial<Record<"namespace" | "values" | "chart" | "version", string>>)
  );

/**
 * The edits that add a rule to `.field-ownership.yaml`, preserving existing content. The rule goes last, so it takes precedence. Undefined
 * if the file is invalid.
 */
export function addRule(text: string, rule: ChosenRule): readonly TextEdit[] | undefined {
  const isBroken = readPathRules(text).problems.some(({ severity }) => severity === "error");
  const edits = isBroken ? undefined : buildRuleEdits(text, rule);
  if (edits === undefined) return undefined;
  const after = edits.reduceRight((old, { range, newText }) => old.slice(0, range.start) + newText + old.slice(range.end), text);
  const added = readPathRules(after).rules.at(-1);
  const last = new Map(Object.entries({ ...added, chart: added?.chart?.reference, version: added?.chart?.version }));
  return Object.entries(rule).every(([key, value]) => String(last.get(key)) === String(value)) ? edits : undefined;
}

/** The edits that write the rule, in text order. */
function buildRuleEdits(text: string, rule: ChosenRule): readonly TextEdit[] | undefined {
  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  const printed = Object.entries(rule).map(([key, value]) => `${key}: ${printFlow(value)}`);
  const item = (column: number): string => `${" ".repeat(column)}- ${printed.join(`${newline}${" ".repeat(column + 2)}`)}`;
  const insert = (at: number, newText: string, end = at): readonly TextEdit[] => [{ range: { start: at, end }, newText }];
  /** Inserts whole lines, terminating the previous line if necessary. */
  const insertLines = (at: number, lines: string): readonly TextEdit[] =>
    insert(at, at === 0 || text[at - 1] === "\n" ? `${lines}${newline}` : `${newline}${lines}`);

  const [node] = readTrees(text).roots;
  const root = node && resolveAlias(node);
  if (root === undefined || (root.kind === "scalar" && root.style === "absent")) {
    return insertLines(text.length, `paths:${newline}${item(0)}`);
  }
  if (root.kind !== "map" || root.flow) return undefined;
  const paths = root.entries.find(({ key }) => key?.kind === "scalar" && key.text === "paths");
  if (paths === undefined) return insertLines(text.length, `paths:${newline}${item(0)}`);
  const list = paths.value;
  const last = list.kind === "list" ? list.entries.at(-1) : undefined;
  if (last === undefined) {
    const behindKey = text.indexOf(":", paths.key?.end) + 1;
    return insert(behindKey, `${newline}${item(0)}`, Math.max(list.end, behindKey));
  }
  if (list.kind === "list" && list.flow) return insert(last.value.end, `, {${printed.join(", ")}}`);
  const same = updateLastRule(last, rule);
  if (same !== undefined) return same;
  const column = last.start - startOfLine(text, last.start);
  return insertLines(findEndAfterComments(text, last, column), item(column));
}

/** Updates the last rule in place if it has the same path and sets exactly these keys. */
function updateLastRule({ value }: Entry, { path, ...chosen }: ChosenRule): readonly TextEdit[] | undefined {
  const writtenNodes = new Map(
    value.kind === "map" ? value.entries.map(({ key, value: own }) => [key?.kind === "scalar" ? key.text : "", own]) : [],
  );
  const own = writtenNodes.get("path");
  const entries = Object.entries(chosen);
  if (writtenNodes.size !== entries.length + 1 || own?.kind !== "scalar" || own.text !== path) return undefined;
  // A release with other values is one more release of the chart.
  const values = writtenNodes.get("values");
  if ("release" in chosen && values?.kind === "scalar" && values.text !== chosen.values) return undefined;
  const edits = entries.flatMap(([key, text]): readonly TextEdit[] => {
    const written = writtenNodes.get(key);
    return written?.kind === "scalar" ? [{ range: { start: written.start, end: written.end }, newText: printFlow(text) }] : [];
  });
  return edits.length === entries.length ? edits.sort((a, b) => a.range.start - b.range.start) : undefined;
}

const textKeys = ["path", "context", "namespace", "manager", "applyWith", "overlay", "release", "chart", "version"];
const knownKeys: ReadonlySet<string> = new Set([...textKeys, "values", "force", "partial", "severities", "ignores", "aliases", "us"]);
const ignoreKeys: ReadonlySet<string> = new Set(["code", "reason", "field", "until"]);

class RulesReader {
  readonly problems: RulesProblem[] = [];
  private readonly text: string;
  private readonly root: YamlNode;

  constructor(text: string, root: YamlNode) {
    this.text = text;
    this.root = root;
  }

  rules(value: Value): readonly PathRule[] {
    if (!isMap(value)) return this.reportError([], 'must be a map with the key "paths"') ?? [];
    for (const key of value.keys()) if (key !== "paths") this.reportUnknownKey(fieldPath(key), key);
    const list = value.get("paths") ?? [];
    if (!isList(list)) return this.reportError(fieldPath("paths"), "paths must be a list") ?? [];
    return list.flatMap((item, index) => this.rule([...fieldPath("paths"), { kind: "index", index }], item) ?? []);
  }

  private rule(at: FieldPath, item: Value): PathRule | undefined {
    if (!isMap(item)) return this.reportError(at, "an item of paths must be a map");
    for (const key of item.keys()) if (!knownKeys.has(key)) this.reportUnknownKey([...at, ...fieldPath(key)], key);
    const path = this.readString(at, item, "path");
    if (path === undefined) return item.has("path") ? undefined : this.reportError(at, "an item of paths needs the key path");
    const unusable = checkGlob(path);
    if (unusable !== undefined) return this.reportError([...at, ...fieldPath("path")], `path ${unusable}`);
    const applyWith = this.readString(at, item, "applyWith");
    const method = applyMethods.find((one) => one === applyWith);
    if (applyWith !== undefined && method === undefined)
      this.reportError([...at, ...fieldPath("applyWith")], `applyWith is ${applyMethods.join(", ")}`);
    const [force, partial] = ["force", "partial"].map((key) => this.readBoolean(at, item, key));
    const severities = item.has("severities")
      ? this.severities([...at, ...fieldPath("severities")], item.get("severities") ?? null)
      : undefined;
    const ignores = item.has("ignores") ? this.ignores([...at, ...fieldPath("ignores")], item.get("ignores") ?? null) : undefined;
    const aliases = item.has("aliases") ? this.aliases([...at, ...fieldPath("aliases")], item.get("aliases") ?? null) : undefined;
    const us = item.has("us") ? this.us([...at, ...fieldPath("us")], item.get("us") ?? null) : undefined;
    const [context, namespace, manager, overlay, release] = ["context", "namespace", "manager", "overlay", "release"].map((key) =>
      this.readString(at, item, key),
    );
    const values = item.has("values") ? this.texts([...at, ...fieldPath("values")], item.get("values") ?? null) : undefined;
    const chart = this.chart(at, item);
    return {
      path,
      ...(chart !== undefined && { chart }),
      ...(context !== undefined && { context }),
      ...(namespace !== undefined && { namespace }),
      ...(manager !== undefined && { manager }),
      ...(method !== undefined && { applyWith: method }),
      ...(force !== undefined && { force }),
      ...(partial !== undefined && { partial }),
      ...(overlay !== undefined && { overlay }),
      ...(release !== undefined && { release }),
      ...(values !== undefined && { values }),
      ...(severities !== undefined && { severities }),
      ...(ignores !== undefined && { ignores }),
      ...(aliases !== undefined && { aliases }),
      ...(us !== undefined && { us }),
    };
  }

  /** Mistakes are warnings, as they were while these keys were unknown. */
  private chart(at: FieldPath, item: ValueMap): PathRule["chart"] {
    const [reference, version] = [item.get("chart"), item.get("version")];
    const key = [...at, ...fieldPath(version === undefined ? "chart" : "version")];
    if (reference === undefined) return version === undefined ? undefined : this.reportWarning(key, "version needs the key chart");
    if (typeof reference !== "string" || reference === "") return this.reportWarning(key, "chart must be REPO/NAME, an address or a path");
    if (version !== undefined && typeof version !== "string") return this.reportWarning(key, "version must be a string: put it in quotes");
    return { reference, ...(version !== undefined && { version }), range: this.findRange(key) };
  }

  /** Invalid severities are only warnings, because presentation settings should not disable the whole file. */
  private severities(at: FieldPath, value: Value): PathRule["severities"] {
    if (!isMap(value)) return this.reportWarning(at, "severities must be a map of codes");
    const entries = [...value].flatMap(([code, written]) => {
      // YAML 1.1 reads off as false.
      const level = levels.find((one) => one === (written === false ? "off" : written));
      if (level === undefined) this.reportWarning([...at, ...fieldPath(code)], `the severity of ${code} is ${levels.join(", ")}`);
      return level === undefined ? [] : [[code, level] as const];
    });
    return Object.fromEntries(entries);
  }

  private ignores(at: FieldPath, value: Value): readonly PathIgnore[] | undefined {
    if (!isList(value)) return this.reportWarning(at, "ignores must be a list");
    return value.flatMap((item, index) => this.ignore([...at, { kind: "index", index }], item) ?? []);
  }

  private ignore(at: FieldPath, item: Value): PathIgnore | undefined {
    if (!isMap(item)) return this.reportWarning(at, "an item of ignores must be a map");
    for (const key of item.keys()) if (!ignoreKeys.has(key)) this.reportUnknownKey([...at, ...fieldPath(key)], key);
    const [code, reason, field, until] = ["code", "reason", "field", "until"].map((key) => item.get(key));
    if (typeof code !== "string") return this.reportWarning(at, "an item of ignores needs the key code");
    if (typeof reason !== "string" || reason.trim() === "") return this.reportWarning(at, `${code} is not ignored: add a reason`);
    if (field !== undefined && typeof field !== "string") return this.reportWarning(at, "field must be a text");
    if (until === undefined) return { code, ...(field !== undefined && { field }) };
    if (typeof until !== "string" || !/^\d{4}-\d{2}-\d{2}$/.test(until))
      return this.reportWarning(at, `${code} is not ignored: until is a day, YYYY-MM-DD`);
    return { code, until, ...(field !== undefined && { field }) };
  }

  private aliases(at: FieldPath, value: Value): PathRule["aliases"] {
    if (!isMap(value)) return this.reportWarning(at, "aliases must be a map of managers' names");
    const entries = [...value].flatMap(([name, meaning]) => {
      if (typeof meaning === "string" && meaning.trim() !== "") return [[name, meaning] as const];
      this.reportWarning([...at, ...fieldPath(name)], `the alias of ${name} must be a text`);
      return [];
    });
    return Object.fromEntries(entries);
  }

  private us(at: FieldPath, value: Value): PathRule["us"] {
    if (!isList(value)) return this.reportWarning(at, "us must be a list of managers' names");
    return value.flatMap((name, index) => {
      if (typeof name === "string" && name !== "") return [name];
      this.reportWarning([...at, { kind: "index", index }], "a manager's name must be a text");
      return [];
    });
  }

  /** Reads a string or a list of strings. */
  private texts(at: FieldPath, value: Value): readonly string[] | undefined {
    const texts = isList(value) ? value : [value];
    if (texts.every((one) => typeof one === "string")) return texts;
    return this.reportError(at, "values must be a file, or a list of files");
  }

  private readBoolean(at: FieldPath, item: ValueMap, key: string): boolean | undefined {
    const value = item.get(key) ?? undefined;
    if (value === undefined || typeof value === "boolean") return value;
    this.reportError([...at, ...fieldPath(key)], `${key} is true or false`);
    return undefined;
  }

  private readString(at: FieldPath, item: ValueMap, key: string): string | undefined {
    const value = item.get(key);
    if (value === undefined || (typeof value === "string" && value !== "")) return value;
    this.reportError([...at, ...fieldPath(key)], `${key} must be a text${typeof value === "string" ? " that is not empty" : ""}`);
    return undefined;
  }

  private reportUnknownKey(path: FieldPath, key: string): void {
    this.add("warning", path, `unknown key "${key}": it is left out`);
  }

  private reportWarning(path: FieldPath, message: string): undefined {
    this.add("warning", path, message);
  }

  private reportError(path: FieldPath, message: string): undefined {
    this.add("error", path, message);
  }

  private add(severity: RulesProblem["severity"], path: FieldPath, message: string): void {
    this.problems.push({ severity, message, range: this.findRange(path) });
  }

  /** Returns the range of the key, or of the list item. */
  private findRange(path: FieldPath): Range {
    const { text, root } = this;
    const location =
      root.kind === "map" ? locate({ source: { text, root } }, path, deducedType).find(({ effective }) => effective) : undefined;
    const written = location?.value.start === location?.value.end ? location?.entry : location?.value;
    const range = location?.key ?? written ?? root;
    return wordRange(text, range.start, range.end);
  }
}

/**
 * From a Helm chart and its values to the objects of a release, and for each of their fields the value that sets it or the line of the template that
 * writes it.
 * Invariant: Helm never sees the user's folder, only copies of what we read. It fetches nothing and asks no cluster.
 */
import { createHash } from "node:crypto";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { bundledVersion } from "../../../shared/schema/bundled.ts";
import type { YamlNode } from "../../../shared/yaml/node.ts";
import { createLatestResultCache } from "../../common/lruCache.ts";
import { createSemaphore } from "../../common/semaphore.ts";
import { findTool } from "../../files/findTool.ts";
import type { DeployerObject } from "../../files/gitOps.ts";
import type { ReadOptions } from "../kustomize/layers.ts";
import { documentsIn, fieldsOf, itemsOf, type LocatedValue, wholeFile } from "../locatedValues.ts";
import { pointer, Refused, type RenderedObject, type Rendering } from "../model.ts";
import { type IsolationOptions, inPrivateFolder, lastError, runIsolated, whatHappened } from "../runIsolated.ts";
import { type ChartFile, type ChartInputs, readChart, valuesName, type WrittenValues } from "./chart.ts";
import { type HelmObject, helmObjects, withChartSources } from "./chartSources.ts";
import { createTemplateLines } from "./templateLines.ts";
import { createValueSentinels, type WrittenValue } from "./valueSentinels.ts";

/** What `helm upgrade --install` is told. */
export interface Release extends ChartInputs {
  /** `--set` and its like, as they are given to Helm. */
  readonly flags: readonly string[];
  readonly name: string;
  readonly namespace: string;
  /** The Flux or Argo CD object that makes it, where Helm isn't told by hand. */
  readonly by?: DeployerObject;
}

export interface ChartOptions extends Pick<ReadOptions, "top" | "open">, IsolationOptions {
  /** Until the workspace is trusted nothing is run. */
  readonly trusted: boolean;
}

export interface ChartRenderer {
  /** Renders a release; the files are read each time, and what they gave before is kept. */
  render(release: Release, options: ChartOptions): Promise<Rendering>;
}

/** The renderings of a chart at once. */
const turns = createSemaphore(3);

export function createChartRenderer(): ChartRenderer {
  const kept = createLatestResultCache<readonly RenderedObject[]>();
  return {
    async render(release, options) {
      try {
        const inputs = await readInputs(release, options);
        if (!options.trusted)
          throw new Refused("kubectl", "Not checked: a chart needs helm, which runs in trusted workspaces only", release.chart);
        const name = [release.chart, release.namespace, release.name].join("\n");
        const objects = await kept(name, digestOf(release, inputs), () => build(release, inputs, options));
        return { objects, files: inputs.texts };
      } catch (error) {
        if (error instanceof Refused) return { objects: [], files: new Map(), refusal: error.refusal };
        throw error;
      }
    },
  };
}

interface Inputs {
  /** What Helm gets, by the path in its folder. */
  readonly copies: ReadonlyMap<string, ChartFile>;
  /** By absolute path. */
  readonly texts: ReadonlyMap<string, string>;
}

async function readInputs(release: Release, options: ChartOptions): Promise<Inputs> {
  const copies = await readChart(release, options);
  return {
    copies,
    texts: new Map([...copies.values()].map(({ file, content, within }) => [file, within?.text ?? content.toString("utf8")])),
  };
}

/** Equal for equal files and flags. */
function digestOf({ flags, name, namespace }: Release, { copies }: Inputs): string {
  const hash = createHash("sha256").update(JSON.stringify([flags, name, namespace]));
  for (const [at, { file, content, within }] of copies) {
    hash.update(`${at}\0${file}\0${content.length}\0`).update(content);
    // The places are another there once anything before it is.
    hash.update(within?.text ?? "");
  }
  return hash.digest("base64");
}

/** What Helm prints, or why it prints nothing; `said`: all that it says then. */
type Printed = { readonly text: string } | { readonly problem: string; readonly said: string; readonly isMissing: boolean };

async function build(release: Release, { copies, texts }: Inputs, options: ChartOptions): Promise<readonly RenderedObject[]> {
  const contents = new Map<string, string | Buffer>([...copies].map(([name, { content }]) => [name, content]));
  const print = (changes: readonly (readonly [name: string, text: string])[] = []): Promise<Printed> =>
    runHelm(release, new Map([...contents, ...changes]), options);
  const plain = await print();
  if ("problem" in plain) throw new Refused(plain.isMissing ? "kubectl" : "failed", `Not checked: ${plain.problem}`, release.chart);
  const all = [...copies].map(([name, { file, within }]): ChartText => ({ name, file, text: texts.get(file) ?? "", within }));

  const templates = all.filter(({ name }) => name.includes("/templates/") && /\.(?:ya?ml|tpl|txt)$/.test(name));
  const byFile = new Map(templates.map((one) => [one.file, one]));
  const lines = createTemplateLines();
  const marked = templates.map(({ name, file, text }) => [name, lines.marked(text, file)] as const);
  const withLines = withoutDisliked(
    (disliked: ReadonlySet<string>) => print(marked.filter(([name]) => !disliked.has(name))),
    (said) => said.split(/[\s:()"]/).flatMap((word) => (word.includes("/templates/") ? `chart${word.slice(word.indexOf("/"))}` : [])),
  );

  const written = all
    .filter(({ name }) => /(?:^|\/)values\d*\.yaml$/.test(name))
    .map((file): WrittenFile => ({ ...file, documents: valuesIn(file) }));
  const values = createValueSentinels();
  const withValues = [new Set<string>(), comparedIn(templates)].map((kept) =>
    withoutDisliked(
      (disliked: ReadonlySet<YamlNode>) => {
        const isKept = ({ name, part }: WrittenValue): boolean => kept.has(name) || isIdentity(name) || disliked.has(part.node);
        return print(written.map(({ name, documents }) => [name, values.marked(documents, isKept)]));
      },
      (said) => values.named(said).map(({ part }) => part.node),
    ),
  );

  const isSteady = !templates.some(({ text }) => makesNewValues.test(text)) && ![...copies.keys()].some((name) => name.endsWith(".tgz"));
  const again = isSteady ? undefined : print();
  const objects = withChartSources({
    plain: helmObjects(plain.text),
    withLines: await withLines,
    withValues: await Promise.all(withValues),
    lines,
    values,
    valueOn: ({ file, value }) => {
      const template = byFile.get(file);
      return template && valueNamed(template.text.slice(value.start, value.end), template.name, written);
    },
    onlyValueOf: onlyValues(written),
    startOf(template) {
      const found = templates.find(({ name }) => name === template.replace(/^[^/]*/, "chart"));
      const line = found && /^[ \t]*(?!\{\{-? ?\/\*)\S.*$/m.exec(found.text);
      const range = line && { start: line.index, end: line.index + line[0].length };
      return found && range ? { file: found.file, key: range, value: range } : undefined;
    },
  });
  const printed = await again;
  const others = printed !== undefined && "text" in printed ? helmObjects(printed.text) : [];
  return objects.map((object, index) => {
    const other = others[index]?.part.value;
    return other === undefined ? object : { ...object, value: steadyPart(object.value, other) };
  });
}

interface ChartText {
  /** In Helm's folder. */
  readonly name: string;
  readonly file: string;
  readonly text: string;
  readonly within: WrittenValues | undefined;
}

interface WrittenFile extends ChartText {
  readonly documents: readonly LocatedValue[];
}

/** Of whole objects among the values: they are found by it. */
function isIdentity(name: string): boolean {
  return name === "apiVersion" || name === "kind";
}

const maxTries = 8;

/** Marks may make a template fail. Helm says where, and in the next try that stays as it is written. */
async function withoutDisliked<T>(
  print: (disliked: ReadonlySet<T>) => Promise<Printed>,
  named: (said: string) => readonly T[],
): Promise<readonly HelmObject[]> {
  const disliked = new Set<T>();
  for (let left = maxTries; left > 0; left--) {
    const printed = await print(disliked);
    if ("text" in printed) return helmObjects(printed.text);
    const before = disliked.size;
    for (const one of named(printed.said)) disliked.add(one);
    if (printed.isMissing || disliked.size === before) return [];
  }
  return [];
}

function valuesIn({ text, file, within }: ChartText): readonly LocatedValue[] {
  if (within !== undefined) return [within.part];
  try {
    return documentsIn(text, wholeFile(file, text));
  } catch (error) {
    // Helm may read it all the same, or says what is wrong.
    if (error instanceof Refused) return [];
    throw error;
  }
}

const action = /\{\{[^{}]*\}\}/g;
const comparing = /\b(?:eq|ne|lt|gt|le|ge|has|contains|semver\w*|regex\w*|hasPrefix|hasSuffix|int|int64|atoi|until)\b/;

/** The names of values that templates compare with something. */
function comparedIn(templates: readonly ChartText[]): ReadonlySet<string> {
  const actions = templates.flatMap(({ text }) => text.match(action) ?? []).filter((one) => comparing.test(one));
  return new Set(actions.flatMap((one) => [...one.matchAll(/\.(\w+)(?![\w.])/g)].map(([, name = ""]) => name)));
}

const makesNewValues = /\b(?:rand[A-Z]\w+|gen[A-Z]\w+|uuidv4|now|htpasswd|bcrypt|encryptAES|shuffle)\b/;
const newValue = "<made by Helm>";

/** What Helm makes anew each time, such as passwords, has no value that anybody could compare. */
function steadyPart(value: Value, other: Value): Value {
  if (isMap(value) && isMap(other))
    return new Map([...value].map(([key, below]) => [key, other.has(key) ? steadyPart(below, other.get(key) ?? null) : below]));
  if (isList(value) && isList(other)) return value.map((item, index) => steadyPart(item, other[index] ?? null));
  return equalValues(value, other) ? value : newValue;
}

/**
 * The value that a line of a template names, if it names just one. `files`: the last of which wins; a chart within the chart sees only what stands
 * under its name.
 */
function valueNamed(text: string, template: string, files: readonly WrittenFile[]): LocatedValue | undefined {
  const found = [...text.matchAll(/\.Values((?:\.\w+)+)/g)];
  if (found.length !== 1) return undefined;
  const whole = [...chartsAbove(template), ...(found[0]?.[1] ?? "").split(".").slice(1)];
  for (const { name, documents } of files.toReversed()) {
    const above = chartsAbove(name);
    if (above.some((one, index) => one !== whole[index])) continue;
    const [root] = documents;
    const part = whole.slice(above.length).reduce<LocatedValue | undefined>((at, key) => at && fieldsOf(at).get(key), root);
    if (part !== undefined) return part;
  }
  return undefined;
}

/** The fields with values that have a name of their own, in the last file that sets them. */
function onlyValues(files: readonly WrittenFile[]): (name: string) => LocatedValue | undefined {
  const byName = new Map<string, { readonly at: string; readonly part: LocatedValue } | undefined>();
  const visit = (part: LocatedValue, above: string): void => {
    for (const item of itemsOf(part)) visit(item, `${above}/`);
    for (const [name, field] of fieldsOf(part)) {
      const at = pointer(above, name);
      byName.set(name, byName.has(name) && byName.get(name)?.at !== at ? undefined : { at, part: field });
      visit(field, at);
    }
  };
  for (const { name, documents } of files) {
    for (const document of documents) visit(document, chartsAbove(name).reduce(pointer, ""));
  }
  return (name) => byName.get(name)?.part;
}

function chartsAbove(name: string): readonly string[] {
  return [...name.matchAll(/\/charts\/([^/]+)(?=\/)/g)].map(([, chart = ""]) => chart);
}

async function runHelm(
  { flags, name, namespace, values, written = [] }: Release,
  files: ReadonlyMap<string, string | Buffer>,
  options: ChartOptions,
): Promise<Printed> {
  const tool = await findTool("helm", options);
  if ("problem" in tool) return { problem: tool.problem, said: "", isMissing: true };
  const args = [
    ...[
      "template",
      "--is-upgrade",
      "--no-hooks",
      "--skip-schema-validation",
      `--namespace=${namespace}`,
      `--kube-version=${bundledVersion}`,
    ],
    ...[...values, ...written].map((_, index) => `--values=${valuesName(index)}`),
    ...flags,
    ...["--", name, "./chart"],
  ];
  return turns.run(async () => {
    const made = await inPrivateFolder(files, async (folder): Promise<Printed> => {
      const { output, stderr: said, exitCode, failure } = await runIsolated(tool, args, folder, options);
      if (exitCode === 0 && failure === undefined) return { text: output.toString("utf8") };
      return { problem: whatHelmSays(failure, said, options.maxMs), said, isMissing: failure !== undefined };
    });
    return "unusable" in made ? { problem: made.unusable, said: "", isMissing: true } : made;
  });
}

function whatHelmSays(failure: string | undefined, said: string, maxMs: number | undefined): string {
  const [, missing] = /missing in charts\/ directory: (.*)/.exec(said) ?? [];
  if (missing !== undefined) return `charts/ lacks ${missing}, and nothing is fetched: run "helm dependency build" first`;
  if (said.includes("unknown flag: --skip-schema-validation")) return "this needs Helm 3.16 or newer";
  return `helm ${whatHappened(failure, maxMs) ?? lastError(said.replace("Use --debug flag to render out invalid YAML", ""))}`;
}

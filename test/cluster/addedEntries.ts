/**
 * The oracle for edits of a template: with one more entry in every map and list of the values, the edited chart prints
 * those entries as the unedited one does. It uses the real Helm, and none of the product's code.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, inject } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { folderWith } from "../support/folder.ts";
import { runProgram } from "./runProgram.ts";

type Files = Readonly<Record<string, string>>;
type Entries = Record<string, unknown>;

const valuesFile = "prod.yaml";

/** Runs `edit`, and checks the chart if that has changed one of its templates. The release's values are prod.yaml. */
export async function checkingAddedEntries<Result>(
  root: string,
  chart: string,
  edit: () => Promise<Result>,
): Promise<Result> {
  const before = readFiles(root, chart);
  const result = await edit();
  const after = readFiles(root, chart);
  if (Object.keys(after).some((name) => name.includes("/templates/") && after[name] !== before[name])) {
    const additions = createAdditions(readValues(before, chart));
    expect(await listAddedFields(after, chart, additions)).toEqual(await listAddedFields(before, chart, additions));
  }
  return result;
}

function readFiles(root: string, chart: string): Files {
  const folder = path.join(root, chart);
  const entries = existsSync(folder) ? readdirSync(folder, { recursive: true, withFileTypes: true }) : [];
  const files = entries.flatMap((entry) => (entry.isFile() ? path.join(entry.parentPath, entry.name) : []));
  return Object.fromEntries(
    [...files, path.join(root, valuesFile)]
      .filter(existsSync)
      .map((file) => [path.relative(root, file), readFileSync(file, "utf8")]),
  );
}

function isMap(value: unknown): value is Entries {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function readValues(files: Files, chart: string): Entries {
  const merge = (defaults: Entries, own: Entries): Entries => ({
    ...defaults,
    ...Object.fromEntries(
      Object.entries(own).map(([key, value]) => {
        const fallback = defaults[key];
        return [key, isMap(value) && isMap(fallback) ? merge(fallback, value) : value];
      }),
    ),
  });
  return merge(parse(files[`${chart}/values.yaml`] ?? "") ?? {}, parse(files[valuesFile] ?? "") ?? {});
}

interface Addition {
  readonly keys: readonly string[];
  readonly isList: boolean;
  readonly entry: unknown;
}

/** A new entry has the shape of the last one, so that the template can print it. */
function createAdditions(value: unknown, keys: readonly string[] = []): readonly Addition[] {
  const vary = (model: unknown): unknown => {
    if (Array.isArray(model)) return model.map(vary);
    if (isMap(model)) return Object.fromEntries(Object.entries(model).map(([key, child]) => [key, vary(child)]));
    return typeof model === "string" ? `${model}-added` : (model ?? "added");
  };
  if (Array.isArray(value)) return [{ keys, isList: true, entry: vary(value.at(-1) ?? { name: "new" }) }];
  if (!isMap(value)) return [];
  return [
    { keys, isList: false, entry: vary(Object.values(value).at(-1)) },
    ...Object.entries(value).flatMap(([key, child]) => createAdditions(child, [...keys, key])),
  ];
}

/** Lists the fields that the chart prints only with the additions. */
async function listAddedFields(files: Files, chart: string, additions: readonly Addition[]): Promise<string[]> {
  const values = readValues(files, chart);
  for (const { keys, isList, entry } of additions) {
    let parent = values;
    for (const key of isList ? keys.slice(0, -1) : keys) {
      parent[key] ??= {};
      parent = parent[key] as Entries;
    }
    const key = isList ? (keys.at(-1) ?? "") : "zzAdded";
    parent[key] = isList ? [...((parent[key] as unknown[] | undefined) ?? []), entry] : entry;
  }
  const { root } = folderWith({ [valuesFile]: "", ...files, "grown.json": JSON.stringify(values) });
  const render = async (file: string): Promise<readonly string[]> => {
    const args = ["template", "web", chart, "--is-upgrade", "-f", file];
    const helm = path.join(inject("deployers"), "helm4");
    const { code, stdout, stderr } = await runProgram(helm, args, { folder: root, environment: { HOME: root } });
    expect(code, stderr).toBe(0);
    return parseAllDocuments(stdout).flatMap((document) => {
      const object = document.toJS();
      return object === null ? [] : listFields(object, `${object.kind}/${object.metadata.name}`);
    });
  };
  const present = new Set(await render(valuesFile));
  // A random value differs between any two renderings.
  const [first, second] = [await render("grown.json"), new Set(await render("grown.json"))];
  return first.filter((field) => second.has(field) && !present.has(field)).sort();
}

function listFields(value: unknown, at: string): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => listFields(item, `${at}[${item?.name ?? ""}]`));
  if (!isMap(value)) return [`${at}: ${JSON.stringify(value)}`];
  return Object.entries(value).flatMap(([key, child]) => listFields(child, `${at}.${key}`));
}

/**
 * The tree of kustomizations below a folder, as the files say it: what each lists, and the texts of all that is named. Nothing is run or fetched.
 * Invariants: only regular files are read whose real path lies in the repository; a key that we don't know refuses the whole, because kustomize
 * may read a path or a command from it.
 */
import { lstat, readdir, realpath, stat } from "node:fs/promises";
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { createSemaphore } from "../../common/semaphore.ts";
import { foldersFrom, isWithin } from "../../files/findFiles.ts";
import type { GitOpsObject } from "../../files/gitOps.ts";
import { kustomizationNames } from "../../files/kustomization.ts";
import { codeOf, inTime, readRegularFile } from "../../files/regularFile.ts";
import {
  documentsIn,
  fieldsAt,
  fieldsOf,
  inPlaceOf,
  itemsOf,
  type LocatedValue,
  mapOf,
  placeOf,
  wholeFile,
  withValues,
} from "../locatedValues.ts";
import { type Refusal, Refused } from "../model.ts";
import { type Applying, withAdditions } from "./additions.ts";

/** One kustomization. */
export interface Layer {
  readonly file: string;
  /** Its place among all layers: a number that names it in copies. */
  readonly id: number;
  /** With what Flux or Argo CD add. */
  readonly fields: ReadonlyMap<string, LocatedValue>;
  readonly isComponent: boolean;
  /** What it lists, in its order. */
  readonly resources: readonly (Layer | NamedFile)[];
  readonly components: readonly Layer[];
  /** Patches, sources of generators and the like, by the path as it is written. */
  readonly inputs: ReadonlyMap<string, NamedFile>;
}

export interface NamedFile {
  readonly file: string;
  readonly id: number;
  readonly content: Buffer;
  readonly text: string;
  /** Of files that are YAML to kustomize. */
  readonly documents: readonly LocatedValue[];
}

export interface ReadOptions {
  /** The repository: nothing outside of it is read. */
  readonly top: string;
  /** The texts of open files, which may not be saved. */
  readonly open?: ReadonlyMap<string, string>;
  /** The Flux or Argo CD object that applies the folder. */
  readonly by?: GitOpsObject;
  /** The same as it is applied itself, where something changes it first. */
  readonly byAsApplied?: LocatedValue;
  /** The file of a ConfigMap or Secret from which the object takes variables. */
  readonly valuesFile?: (kind: string, name: string) => string | undefined;
}

const maxFiles = 10_000;
const maxLayers = 1_000;
const maxBytes = 32 * 1024 * 1024;
const maxValues = 1_000_000;
/** What a layer takes besides the files that it lists. */
const layerBytes = 1_000;

export function isLayer(one: Layer | NamedFile): one is Layer {
  return "inputs" in one;
}

/** Something that a kustomization names. */
interface Named {
  /** As it is written. */
  readonly path: string;
  /** `yaml`: a patch or the like. `raw`: what a generator reads. */
  readonly role: "resource" | "component" | "yaml" | "raw";
  readonly part: LocatedValue;
}

/** A kustomization whose folders are not read yet. */
interface ReadLayer extends Omit<Layer, "resources" | "components"> {
  /** A string is a folder. */
  readonly resources: readonly (string | NamedFile)[];
  readonly components: readonly string[];
}

/** Throws `Refused`. */
export async function readLayers(
  folder: string,
  options: ReadOptions,
): Promise<{
  readonly root: Layer;
  readonly files: ReadonlyMap<string, string>;
  readonly applying: Applying | undefined;
  readonly leftOut: Refused | undefined;
}> {
  const reader = await createReader(options);
  const applying = await reader.applying();
  const read = new Map<string, ReadLayer>();
  for (let next = new Map<string, LocatedValue | undefined>([[folder, undefined]]); next.size > 0; ) {
    const found = await Promise.all(
      [...next].map(async ([at, by]) => [at, await reader.layer(at, by, at === folder ? applying : undefined)] as const),
    );
    next = new Map();
    for (const [at, { layer, folders }] of found) {
      read.set(at, layer);
      for (const [below, by] of folders) next.set(below, by);
    }
    for (const at of read.keys()) next.delete(at);
    const [by] = next.values();
    if (by !== undefined && read.size + next.size > maxLayers)
      refuse("tooLarge", `more than ${maxLayers} kustomizations belong to this one`, by);
  }
  const layers = new Map<string, Layer>();
  /** Of all that a layer is made of, each as often as it is used: two that use the same two below them, and so on, double it at each step. */
  const sizes = new Map<Layer, number>();
  const assemble = (at: string, above: readonly string[]): Layer => {
    const known = layers.get(at);
    if (known !== undefined) return known;
    const layer = read.get(at) as ReadLayer;
    // A folder around one that uses it counts as that one too.
    if (above.some((user) => isWithin(user, at)))
      throw new Refused("broken", "Not checked: kustomize refuses a kustomization that uses itself or a folder around it", layer.file);
    const users = [...above, at];
    const resources = layer.resources.map((one) => (typeof one === "string" ? assemble(one, users) : one));
    const components = layer.components.map((one) => assemble(one, users));
    const whole = { ...layer, resources, components };
    const below = [...resources, ...components].map((one) => (isLayer(one) ? (sizes.get(one) ?? 0) : one.content.length));
    const size = below.reduce((sum, one) => sum + one, layerBytes);
    if (size > maxBytes) throw new Refused("tooLarge", "Not checked: this kustomization uses others too many times over", layer.file);
    sizes.set(whole, size);
    layers.set(at, whole);
    return whole;
  };
  return { root: assemble(folder, []), files: reader.texts, applying, leftOut: reader.leftOut[0] };
}

interface Reader {
  readonly texts: ReadonlyMap<string, string>;
  /** Why resources are missing that lie elsewhere. */
  readonly leftOut: readonly Refused[];
  applying(): Promise<Applying | undefined>;
  /** The kustomization in a folder, and the folders that it names. */
  layer(
    folder: string,
    by: LocatedValue | undefined,
    applying: Applying | undefined,
  ): Promise<{ readonly layer: ReadLayer; readonly folders: readonly (readonly [folder: string, by: LocatedValue])[] }>;
}

async function createReader({ top, open = new Map<string, string>(), by: applier, byAsApplied, valuesFile }: ReadOptions): Promise<Reader> {
  const realTop = await inTime(() => realpath(top)).catch(() => top);
  const texts = new Map<string, string>();
  const leftOut: Refused[] = [];
  const known = new Map<string, Promise<NamedFile>>();
  // Who waits for other files does not wait for the disk.
  const turns = createSemaphore(8);
  let [ids, bytes, values] = [0, 0, 0];

  async function read(file: string, isYaml: boolean, by: LocatedValue | undefined): Promise<NamedFile> {
    const name = path.basename(file);
    const unsaved = open.get(file);
    // What was not saved yet has no real path.
    const there = inTime(() => realpath(file)).catch((error: unknown) =>
      unsaved === undefined ? Promise.reject(error) : realFolderOf(file),
    );
    const real = await there.catch((error: unknown) => refuse("broken", `${name} ${unreadWords(error)}`, by, file));
    if (!isWithin(real, realTop)) refuse("outside", `${name} lies outside of the repository`, by, file);
    const content =
      unsaved === undefined
        ? await readRegularFile(file, maxBytes).catch((error: unknown) => refuse("broken", `${name} ${unreadWords(error)}`, by, file))
        : Buffer.from(unsaved);
    bytes += content.length;
    if (bytes > maxBytes || known.size > maxFiles)
      refuse("tooLarge", "the files of this kustomization are too many or too large", by, file);
    const text = content.toString("utf8");
    texts.set(file, text);
    const documents = isYaml ? documentsIn(text, wholeFile(file, text)) : [];
    for (const { value } of documents) values += countValues(value, maxValues - values);
    if (values >= maxValues) refuse("tooLarge", "with its aliases this file is too large", undefined, file);
    return { file, id: ids++, content, text, documents };
  }

  function readOnce(file: string, isYaml: boolean, by: LocatedValue | undefined): Promise<NamedFile> {
    const id = `${isYaml} ${file}`;
    const found = known.get(id) ?? turns.run(() => read(file, isYaml, by));
    known.set(id, found);
    return found;
  }

  /** What is named, where it is: relative to the folder and in the repository. */
  function locate({ path: name, part }: Named, folder: string): string {
    if (isRemote(name)) throw elsewhere(name, part);
    if (path.isAbsolute(name)) refuse("outside", `${name} is an absolute path`, part);
    return path.resolve(folder, name);
  }

  async function input(one: Named, folder: string): Promise<readonly [string, NamedFile]> {
    const file = locate(one, folder);
    // Flux lets it name files outside of its own folder.
    if (applier?.tool !== "flux" && !isWithin(file, folder))
      refuse("outside", `kubectl refuses ${one.path}, which lies outside of the kustomization's folder`, one.part);
    return [one.path, await readOnce(file, one.role !== "raw", one.part)];
  }

  async function refusePlugin(part: LocatedValue, folder: string): Promise<void> {
    const one: Named = { path: String(part.value), role: "yaml", part };
    const isOneFile = typeof part.value === "string" && !isInline(part.value) && (await isFile(locate(one, folder)));
    const [, file] = isOneFile ? await input(one, folder) : [];
    if (file?.documents.every(({ value }) => isHarmlessTransformer(value)) !== true)
      refuse("plugin", "of transformers only kustomize's own for labels, annotations, names, images and replicas are run", part);
  }

  /** The fields of the kustomization in a folder, and its file. */
  async function kustomizationIn(
    folder: string,
    by: LocatedValue | undefined,
    applying: Applying | undefined,
  ): Promise<Pick<Layer, "file" | "id" | "fields">> {
    const there = await Promise.all(kustomizationNames.map((name) => isFile(path.join(folder, name))));
    const [name, other] = kustomizationNames.filter((_, index) => there[index]);
    if (name === undefined) {
      const isOpen = [...open.keys()].some((file) => isWithin(file, folder));
      const missing = isOpen ? noKustomization : await inTime(() => stat(folder)).then(() => noKustomization, unreadWords);
      if (applying === undefined || missing !== noKustomization) refuse("broken", `${path.basename(folder)} ${missing}`, by, folder);
      // Flux and Argo CD make one that lists all files.
      const all = await looseFilesIn(folder, applying, open);
      const names = all.filter((one) => !one.endsWith(".jsonnet"));
      if (names.length < all.length) leftOut.push(new Refused("plugin", "Not checked: Jsonnet is never run", folder));
      const [made] = documentsIn(
        printJson(new Map([["resources", names]])),
        inPlaceOf(fieldsOf(applying.settings).get("path") ?? applying.settings),
      );
      return { file: path.join(folder, "kustomization.yaml"), id: ids++, fields: made === undefined ? new Map() : fieldsOf(made) };
    }
    if (other !== undefined) refuse("broken", `${path.basename(folder)} has both ${name} and ${other}`, by, folder);
    const file = path.join(folder, name);
    const { id, documents } = await readOnce(file, true, by);
    const [document] = documents;
    if (document === undefined || documents.length > 1 || !isMap(document.value))
      throw new Refused("broken", "Not checked: a kustomization is one YAML document", file);
    return { file, id, fields: fieldsOf(document) };
  }

  async function variablesFrom(kind: string, name: string): Promise<Applying["variables"][number]> {
    const file = valuesFile?.(kind, name);
    const { documents } = file === undefined ? { documents: [] } : await readOnce(file, true, undefined);
    const object = documents.find(({ value }) => stringAt(value, "kind") === kind && stringAt(value, "metadata", "name") === name);
    if (object === undefined) return undefined;
    const said = ["data", "stringData"].flatMap((field) => [...fieldsAt(object, field)]);
    return new Map(said.map(([key, part]) => [key, kind === "ConfigMap" ? part : undefined]));
  }

  return {
    texts,
    leftOut,
    async applying() {
      if (applier === undefined) return undefined;
      const { documents } = await readOnce(applier.file, true, undefined);
      const { value: own, madeBy = own } = applier;
      const written = byAsApplied ?? documents.find(({ value }) => isSameObject(value, madeBy));
      const template = written && (madeBy === own ? written : fieldsAt(written, "spec").get("template"));
      const said = template && fieldsOf(template).get("spec");
      const spec = said && (madeBy === own ? said : withValues(said, valueAt(own, "spec") ?? null));
      const documentsOf = async (file: string): Promise<readonly LocatedValue[]> => (await readOnce(file, true, undefined)).documents;
      const settings = spec && (applier.tool === "flux" ? spec : await argoSource(spec, applier, documentsOf));
      if (spec === undefined || settings === undefined) return undefined;
      const sources = listAt(spec.value, "postBuild", "substituteFrom");
      const variables = sources.map((one) => variablesFrom(stringAt(one, "kind") ?? "", stringAt(one, "name") ?? ""));
      return { tool: applier.tool, settings, spec, variables: await Promise.all(variables) };
    },
    async layer(folder, by, applying) {
      const { fields: own, ...kustomization } = await kustomizationIn(folder, by, applying);
      const fields = applying === undefined ? own : withAdditions(own, applying);
      refuseUnknown(fields);
      const transformers = fields.get("transformers");
      for (const entry of transformers === undefined ? [] : itemsOf(transformers)) await refusePlugin(entry, folder);
      const named = namedIn(fields);
      const folders: (readonly [string, LocatedValue])[] = [];
      const components = named.flatMap((one) => {
        if (one.role !== "component") return [];
        const at = locate(one, folder);
        folders.push([at, one.part]);
        return at;
      });
      const resources = named
        .filter(({ role }) => role === "resource")
        .map(async (one) => {
          if (isRemote(one.path)) {
            leftOut.push(elsewhere(one.path, one.part));
            return [];
          }
          const at = locate(one, folder);
          if (open.has(at) || (await isFile(at))) return (await input(one, folder))[1];
          folders.push([at, one.part]);
          return at;
        });
      const inputs = named.filter(({ role }) => role === "yaml" || role === "raw").map((one) => input(one, folder));
      const isComponent = fields.get("kind")?.value === "Component";
      // Together, so that nobody misses it where several are refused.
      const [listed, read] = await Promise.all([Promise.all(resources), Promise.all(inputs)]);
      return {
        layer: { ...kustomization, fields, isComponent, resources: listed.flat(), components, inputs: new Map(read) },
        folders,
      };
    },
  };
}

/** Who edits it keeps its name. */
export function isSameObject(one: Value, other: Value): boolean {
  const isSame = (...at: readonly string[]): boolean => stringAt(one, ...at) === stringAt(other, ...at);
  return isSame("kind") && isSame("metadata", "name") && isSame("metadata", "namespace");
}

/** The source of an Argo CD Application that names the folder, with what files there say instead: the image updater writes them. */
export async function argoSource(
  spec: LocatedValue,
  { settings, folder, name }: GitOpsObject,
  documentsOf: (file: string) => Promise<readonly LocatedValue[]>,
): Promise<LocatedValue | undefined> {
  const sources = ["source", "sources"].flatMap((key) => {
    const part = fieldsOf(spec).get(key);
    return part === undefined ? [] : isList(part.value) ? itemsOf(part) : [part];
  });
  let source = sources.find(({ value }) => stringAt(value, "path") === stringAt(settings, "path"));
  for (const own of [".argocd-source.yaml", `.argocd-source-${name}.yaml`]) {
    const file = path.join(folder, own);
    // No name and no link leads out of the folder.
    const isThere = path.basename(file) === own && (await inTime(() => lstat(file)).catch(() => undefined))?.isFile() === true;
    const [patch] = isThere ? await documentsOf(file) : [];
    if (source !== undefined && patch !== undefined) source = merged(source, patch);
  }
  return source;
}

/** As a JSON merge patch does it. */
function merged(part: LocatedValue | undefined, patch: LocatedValue): LocatedValue {
  if (part === undefined || !isMap(patch.value)) return patch;
  const fields = new Map(fieldsOf(part));
  for (const [name, field] of fieldsOf(patch)) {
    if (field.value === null) fields.delete(name);
    else fields.set(name, merged(fields.get(name), field));
  }
  return mapOf(fields, part);
}

/** Open files and their folders, which may not be saved yet: by the folder in which each lies, its name and whether it is a folder. */
function newFilesBelow(top: string, open: ReadonlyMap<string, string>): ReadonlyMap<string, ReadonlyMap<string, boolean>> {
  const found = new Map<string, Map<string, boolean>>();
  for (const file of open.keys()) {
    for (let at = file; at !== top && isWithin(at, top); at = path.dirname(at)) {
      const around = found.get(path.dirname(at)) ?? new Map<string, boolean>();
      found.set(path.dirname(at), around.set(path.basename(at), at !== file));
    }
  }
  return found;
}

/** What is applied of a folder without a kustomization, as such a one would list it: files, and for Flux the kustomizations further down. */
async function looseFilesIn(top: string, { tool, settings }: Applying, open: ReadonlyMap<string, string>): Promise<readonly string[]> {
  const isDeep = tool === "flux" || valueAt(settings.value, "directory", "recurse") === true;
  const extensions = tool === "flux" ? /\.ya?ml$/ : /\.(?:ya?ml|json|jsonnet)$/;
  const names = new Set<string>();
  const folders = [top];
  const newIn = newFilesBelow(top, open);
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    const at = folder;
    const nameOf = (name: string): string => `./${path.relative(top, path.join(at, name)).split(path.sep).join("/")}`;
    const entries = await inTime(() => readdir(at, { withFileTypes: true })).catch(() => []);
    if (tool === "flux" && at !== top && entries.some(({ name }) => kustomizationNames.includes(name))) {
      names.add(nameOf("."));
      continue;
    }
    const saved = new Set(entries.map(({ name }) => name));
    const unsaved = [...(newIn.get(at) ?? [])].flatMap(([name, isFolder]) =>
      saved.has(name) ? [] : [{ name, isFile: () => !isFolder, isDirectory: () => isFolder }],
    );
    for (const entry of [...entries, ...unsaved]) {
      // The sources of Flux leave out what belongs to Git and to CI.
      if (entry.name.startsWith(".")) continue;
      if (entry.isDirectory() && isDeep) folders.push(path.join(at, entry.name));
      if (entry.isFile() && extensions.test(entry.name)) names.add(nameOf(entry.name));
    }
    if (names.size + folders.length > maxFiles) refuse("tooLarge", `${path.basename(top)} holds too many files`, settings);
  }
  return [...names].sort();
}

const noKustomization = "has no kustomization.yaml";

function elsewhere(name: string, part: LocatedValue): Refused {
  const { file, value } = placeOf(part);
  return new Refused("remote", `Not checked: ${name} is elsewhere, and nothing is fetched. Copy it into the repository`, file, value);
}

function refuse(code: Refusal["code"], message: string, by: LocatedValue | undefined, file?: string): never {
  const place = by && placeOf(by);
  throw new Refused(code, `Not checked: ${message}`, place?.file ?? file ?? "", place?.value);
}

/** Why a file can't be read, behind its name. */
export function unreadWords(error: unknown): string {
  const code = codeOf(error);
  if (code === "ENOENT" || code === "ENOTDIR") return "is not there";
  return code === "EFBIG" ? "is too large" : `cannot be read (${code})`;
}

/** Of a new file, which may lie in a new folder. */
async function realFolderOf(file: string): Promise<string> {
  for (const folder of foldersFrom(path.dirname(file))) {
    const real = await inTime(() => realpath(folder)).catch(() => undefined);
    if (real !== undefined) return real;
  }
  return file;
}

async function isFile(file: string): Promise<boolean> {
  return inTime(() => stat(file)).then(
    (stats) => !stats.isDirectory(),
    () => false,
  );
}

/** What kustomize would fetch: it knows repositories by their hosts too. */
function isRemote(name: string): boolean {
  return /^(?:[a-z][a-z0-9+.-]*:|[\w.-]+@|(?:www\.)?github\.com[/:])/i.test(name) || /[?]ref=/.test(name);
}

/** How many values there are, each counted as often as an alias repeats it, up to a limit. */
function countValues(value: Value, limit: number): number {
  let count = 1;
  if (isMap(value) || isList(value)) for (const item of value.values()) if (count < limit) count += countValues(item, limit - count);
  return count;
}

/** Keys by which a kustomization runs programs or fetches, with what to do about them. */
const refusedKeys: ReadonlyMap<string, readonly [Refusal["code"], string]> = new Map([
  ["generators", ["plugin", "generators are plugins, which are never run"]],
  ["validators", ["plugin", "validators are plugins, which are never run"]],
  ["helmCharts", ["helm", "its Helm charts are not rendered. Check what kustomize build --enable-helm prints"]],
  ["helmGlobals", ["helm", "its Helm charts are not rendered. Check what kustomize build --enable-helm prints"]],
  ["helmChartInflationGenerator", ["helm", "its Helm charts are not rendered. Check what kustomize build --enable-helm prints"]],
]);

/** Whether it is built into kustomize and names no file. An annotation would make it a program. */
function isHarmlessTransformer(value: Value): boolean {
  const metadata = valueAt(value, "metadata");
  return (
    stringAt(value, "apiVersion") === "builtin" &&
    /^(?:Label|Annotations|Namespace|Prefix|Suffix|PrefixSuffix|ImageTag|ReplicaCount)Transformer$/.test(stringAt(value, "kind") ?? "") &&
    hasOnly(value, transformerKeys) &&
    hasOnly(metadata, ["name", "namespace"])
  );
}

function hasOnly(value: Value | undefined, keys: readonly string[]): boolean {
  return isMap(value) && [...value.keys()].every((key) => keys.includes(key));
}

const transformerKeys: readonly string[] = [
  ...["apiVersion", "kind", "metadata", "fieldSpecs", "labels", "annotations", "prefix", "suffix", "imageTag", "replica"],
  ...["unsetOnly", "setRoleBindingSubjects"],
];
const generatorKeys: readonly string[] = ["name", "namespace", "behavior", "type", "literals", "files", "envs", "env", "options"];
const patchKeys: readonly string[] = ["path", "patch", "target", "options"];

/**
 * All keys that are understood, with those of their entries where these name files. kustomize takes keys in any case, so `Path` would be a path too:
 * what is not here as it stands refuses the whole.
 */
const knownKeys: ReadonlyMap<string, readonly string[] | undefined> = new Map([
  ...["apiVersion", "kind", "metadata", "namespace", "namePrefix", "nameSuffix", "sortOptions", "buildMetadata"].map(plain),
  ...["resources", "bases", "components", "crds", "configurations", "patchesStrategicMerge", "transformers"].map(plain),
  ...["commonLabels", "commonAnnotations", "labels", "images", "imageTags", "replicas", "vars", "generatorOptions"].map(plain),
  ["openapi", ["path", "version"]],
  ["patches", patchKeys],
  ["patchesJson6902", patchKeys],
  ["replacements", ["path", "source", "targets", "sourceValue"]],
  ["configMapGenerator", generatorKeys],
  ["secretGenerator", generatorKeys],
]);

function plain(name: string): [string, undefined] {
  return [name, undefined];
}

function refuseUnknown(fields: ReadonlyMap<string, LocatedValue>): void {
  for (const [name, part] of fields) {
    const refused = refusedKeys.get(name);
    if (refused !== undefined && !isEmpty(part.value)) refuse(...refused, part);
    if (!knownKeys.has(name) && refused === undefined) refuse("broken", `"${name}" is no key of a kustomization`, part);
    // They would name the files of our copy.
    if (name === "buildMetadata" && isList(part.value) && part.value.some((one) => one !== "managedByLabel"))
      refuse("broken", "its buildMetadata would write into each object where it comes from", part);
    const keys = knownKeys.get(name);
    if (keys === undefined) continue;
    for (const entry of isMap(part.value) ? [part] : itemsOf(part)) {
      for (const [key, at] of fieldsOf(entry)) if (!keys.includes(key)) refuse("broken", `"${key}" is no key of ${name}`, at);
    }
  }
}

function isEmpty(value: Value): boolean {
  return value === null || (isList(value) && value.length === 0);
}

function namedIn(fields: ReadonlyMap<string, LocatedValue>): readonly Named[] {
  const entries = (...names: readonly string[]): readonly LocatedValue[] =>
    names.flatMap((name) => {
      const part = fields.get(name);
      return part === undefined ? [] : itemsOf(part);
    });
  const named = (
    role: Named["role"],
    parts: readonly (LocatedValue | undefined)[],
    pathIn = (text: string): string => text,
  ): readonly Named[] =>
    parts.flatMap((part) => (typeof part?.value === "string" && part.value !== "" ? { path: pathIn(part.value), role, part } : []));
  const below = (name: string, parts: readonly LocatedValue[]): readonly (LocatedValue | undefined)[] =>
    parts.map((part) => fieldsOf(part).get(name));
  const generators = entries("configMapGenerator", "secretGenerator");
  const lists = (name: string): readonly LocatedValue[] =>
    below(name, generators).flatMap((part) => (part === undefined ? [] : itemsOf(part)));
  const openapi = fields.get("openapi");
  return [
    ...named("resource", entries("resources", "bases")),
    ...named("component", entries("components")),
    // Before the others: what is a patch too is read as one.
    ...named("raw", openapi === undefined ? [] : [fieldsOf(openapi).get("path")]),
    ...named("raw", [...lists("envs"), ...below("env", generators)]),
    ...named("raw", lists("files"), (text) => fileSource(text).path),
    ...named("yaml", entries("crds", "configurations", "transformers")),
    ...named(
      "yaml",
      entries("patchesStrategicMerge").filter(({ value }) => !isInline(value)),
    ),
    ...named("yaml", below("path", entries("patches", "patchesJson6902", "replacements"))),
  ];
}

/** A patch that is written where its path could be. */
export function isInline(value: Value): boolean {
  return typeof value === "string" && /[\n{]/.test(value);
}

/** An entry of a generator's `files`: the path, and the key that its content gets. */
export function fileSource(text: string): { readonly key: string; readonly path: string } {
  const at = text.indexOf("=");
  return at < 0 ? { key: path.posix.basename(text), path: text } : { key: text.slice(0, at), path: text.slice(at + 1) };
}

/**
 * The objects by which Flux and Argo CD apply folders of a repository: Flux `Kustomization` and `HelmRelease`, Argo CD `Application` and
 * `ApplicationSet`. They stand anywhere in it, so all its files are searched. Nothing is run or fetched for them.
 */
import path from "node:path";
import { isList, isMap, listAt, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { documentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { applicationsIn } from "./applicationSets.ts";
import { foldersFrom, isWithin, levelsBetween, toSlashes } from "./findFiles.ts";
import { createParsedFiles } from "./parsedFiles.ts";
import type { OnUnread } from "./regularFile.ts";
import { createRepositoryFolders } from "./repositoryFolders.ts";

/** An object by which Flux or Argo CD apply others. */
export interface DeployerObject {
  /** The file in which it is written. */
  readonly file: string;
  readonly tool: "flux" | "argo";
  readonly name: string;
  /** Undefined where the file doesn't say it, but what applies the file. */
  readonly namespace: string | undefined;
  /** The whole object. */
  readonly value: Value;
  /** The objects of this name in the workspace, itself included: there may be one for each cluster. */
  readonly sameName: ReadonlySet<Value>;
}

/** One such object as it is written, for one folder that it applies. */
export interface GitOpsObject extends DeployerObject {
  /** The folder, whether that is there or not. */
  readonly folder: string;
  /** The Argo CD ApplicationSet that makes it, where the file holds that instead. */
  readonly madeBy?: Value;
  /** What it says of this folder: the `spec` for Flux, one of its sources for Argo CD. */
  readonly settings: Value;
}

type Written = Omit<GitOpsObject, "file" | "folder" | "sameName">;

export interface GitOps {
  /** Searches what changed on disk, all of it or only these files; true where there may be other objects than before. */
  refresh(repositoryRoots: readonly string[], within: readonly string[] | undefined, changed?: readonly string[]): Promise<boolean>;
  /** Those that apply this folder. */
  appliersOf(folder: string): readonly GitOpsObject[];
  /** Those that are written in a file. */
  writtenIn(file: string): readonly GitOpsObject[];
  /** The Flux HelmReleases of the chart in a folder, or those that are written in a file. */
  helmReleasesOf(place: string): readonly GitOpsObject[];
  hasHelmReleases(): boolean;
  /** The file of the ConfigMap or Secret from which an object takes variables: of several of this name the one that lies nearest to it. */
  valuesFile(by: GitOpsObject, kind: string, name: string): string | undefined;
  /** Whether Flux fills in the variables of a file. Until the first search nobody knows, which counts as yes: then nothing is claimed. */
  substitutesIn(file: string): boolean;
}

const [maxBytes, maxInAll] = [1024 * 1024, 256 * 1024 * 1024];
const maxFiles = 20_000;
/** More clusters than anybody has one folder each for. */
const maxSameName = 200;
/** More than any repository has. */
const [maxObjects, maxSources] = [20_000, 1_000];

/** `isSaved`: whether a file holds saved live objects, which apply nothing. */
export function createGitOps(onUnread: OnUnread, isSaved: (file: string) => boolean): GitOps {
  const files = createParsedFiles({ parse: objectsIn, maxBytes, maxInAll, onUnread });
  /** By the folders that they apply. */
  let objects: ReadonlyMap<string, readonly GitOpsObject[]> | undefined;
  let byFile: ReadonlyMap<string, readonly GitOpsObject[]> = new Map();
  /** The files of ConfigMaps and Secrets, by kind and name. */
  let values: ReadonlyMap<string, readonly string[]> = new Map();
  /** Flux HelmReleases by their files and by the folders of their charts. */
  let releases: ReadonlyMap<string, readonly GitOpsObject[]> = new Map();
  let hasSets = false;
  let savedBefore = "";

  return {
    async refresh(repositoryRoots, within, changed) {
      const isOther = await files.search({ globs: ["**/*.{yaml,yml}"], roots: repositoryRoots, within, max: maxFiles }, changed);
      const saved = new Set([...files.all()].flatMap(([file, { parsed }]) => (parsed?.objects.length && isSaved(file) ? file : [])));
      // A set may look at which folders there are.
      if (!isOther && objects !== undefined && !hasSets && savedBefore === [...saved].join()) return false;
      savedBefore = [...saved].join();
      const sources = [...files.all()].flatMap(([file, { parsed }]) => (parsed?.sources ?? []).map((value) => ({ file, value })));
      let count = 0;
      const folders = createRepositoryFolders(repositoryRoots, sources.slice(0, maxSources));
      const found = new Map<string, GitOpsObject[]>();
      const written = new Map<string, GitOpsObject[]>();
      const named = new Map<string, string[]>();
      const released = new Map<string, GitOpsObject[]>();
      const ofName = new Map<string, Set<Value>>();
      const inRepository = createFolderLists([...files.all()].map(([file]) => file));
      for (const [file, { parsed }] of files.all()) {
        if (saved.has(file)) continue;
        const made = (parsed?.sets ?? []).map(async (madeBy) => {
          const applications = applicationsIn(madeBy, inRepository(await folders.topOf(file)));
          return applications.flatMap(foldersOf).map((object) => ({ ...object, madeBy }));
        });
        for (const object of [...(parsed?.objects ?? []), ...(await Promise.all(made)).flat()]) {
          if (++count > maxObjects) break;
          const folder = await folders.find(object.folder, object.settings, file);
          const id = `${object.tool} ${object.name}`;
          const sameName = ofName.get(id) ?? new Set();
          ofName.set(id, sameName);
          if (sameName.size < maxSameName) sameName.add(object.value);
          const whole = { ...object, file, folder, sameName };
          const isRelease = stringAt(object.value, "kind") === "HelmRelease";
          addTo(isRelease ? released : found, folder, whole);
          addTo(isRelease ? released : written, file, whole);
        }
        for (const id of new Set(parsed?.values)) addTo(named, id, file);
      }
      hasSets = [...files.all()].some(([, { parsed }]) => (parsed?.sets ?? []).length > 0);
      [objects, byFile, values, releases] = [found, written, named, released];
      return true;
    },
    appliersOf: (folder) => objects?.get(folder) ?? [],
    writtenIn: (file) => byFile.get(file) ?? [],
    helmReleasesOf: (place) => releases.get(place) ?? [],
    hasHelmReleases: () => releases.size > 0,
    valuesFile({ file }, kind, name) {
      const all = values.get(`${kind} ${name}`) ?? [];
      const levels = all.map((one) => levelsBetween(file, one));
      const nearest = Math.min(...levels);
      const [one, other] = all.filter((_, index) => levels[index] === nearest);
      return other === undefined ? one : undefined;
    },
    substitutesIn: (file) =>
      objects === undefined || foldersFrom(path.dirname(file)).some((folder) => objects?.get(folder)?.some(hasVariables) === true),
  };
}

function addTo<T>(lists: Map<string, T[]>, id: string, item: T): void {
  const list = lists.get(id);
  if (list === undefined) lists.set(id, [item]);
  else list.push(item);
}

/** All folders below a top that hold one of these files, as paths from there. */
function createFolderLists(files: readonly string[]): (top: string) => readonly string[] {
  const known = new Map<string, readonly string[]>();
  return (top) => {
    const found = known.get(top) ?? foldersBelow(top, files);
    known.set(top, found);
    return found;
  };
}

function foldersBelow(top: string, files: readonly string[]): readonly string[] {
  const folders = new Set<string>();
  for (const file of files) {
    for (let at = path.dirname(file); at !== top && isWithin(at, top) && !folders.has(at); at = path.dirname(at)) folders.add(at);
  }
  return [...folders].map((folder) => toSlashes(path.relative(top, folder))).sort();
}

/** Whether an object keeps its `${…}`, whatever Flux fills in elsewhere. */
export function optsOutOfVariables(object: Value): boolean {
  return ["labels", "annotations"].some(
    (marks) => stringAt(object, "metadata", marks, "kustomize.toolkit.fluxcd.io/substitute") === "disabled",
  );
}

/** Whether a Flux Kustomization fills in variables itself or has others do it, which it patches. */
function hasVariables({ tool, settings }: GitOpsObject): boolean {
  const patches = valueAt(settings, "patches");
  const hasOthers = isList(patches) && patches.some((patch) => stringAt(patch, "patch")?.includes("postBuild") === true);
  return tool === "flux" && (isMap(valueAt(settings, "postBuild")) || hasOthers);
}

/** Whether it applies its folder's objects otherwise than their files say. */
export function changesObjects({ tool, value, settings }: GitOpsObject): boolean {
  if (tool === "flux") return fluxChanges.some((name) => valueAt(settings, name) !== undefined);
  return isMap(valueAt(settings, "kustomize")) || (stringAt(value, "spec", "destination", "namespace") ?? "") !== "";
}

const fluxChanges: readonly string[] = [
  ...["targetNamespace", "namePrefix", "nameSuffix", "patches", "images", "components", "commonMetadata", "postBuild"],
];

interface Found {
  /** Each with the folder as it names it. */
  readonly objects: readonly (Written & { readonly folder: string })[];
  readonly sets: readonly Value[];
  /** Where Flux gets folders from. */
  readonly sources: readonly Value[];
  /** "ConfigMap cluster-settings": what variables may come from. */
  readonly values: readonly string[];
}

function objectsIn(text: string): Found | undefined {
  if (!groups.test(text) && !valueKinds.test(text)) return undefined;
  const documents = splitDocuments(text);
  const ofTools = documents.filter((document) => groups.test(document.text));
  const all = ofTools.flatMap((document) => documentsAsKubectl(document.text).documents);
  const ofKind = (...kinds: readonly string[]): readonly Value[] => all.filter((object) => kinds.includes(stringAt(object, "kind") ?? ""));
  const [objects, sets, sources] = [all.flatMap(foldersOf), ofKind("ApplicationSet"), ofKind("GitRepository", "ArtifactGenerator")];
  const values = documents.flatMap((document) => {
    const [kind, name] = [valueKinds.exec(document.text)?.[1], /^[ \t]+name:[ \t]*["']?([\w.-]+)/m.exec(document.text)?.[1]];
    return kind === undefined || name === undefined ? [] : [`${kind} ${name}`];
  });
  return [objects, sets, sources, values].every(({ length }) => length === 0) ? undefined : { objects, sets, sources, values };
}

const valueKinds = /^kind:[ \t]*["']?(ConfigMap|Secret)\b/m;
const groups = /apiVersion["']?:[ \t]?["']?(?:(?:kustomize|source|helm)\.(?:toolkit|extensions)\.fluxcd|argoproj)\.io\//;

function foldersOf(value: Value): readonly (Written & { readonly folder: string })[] {
  const [group, kind, name] = [stringAt(value, "apiVersion")?.split("/")[0], stringAt(value, "kind"), stringAt(value, "metadata", "name")];
  const spec = valueAt(value, "spec") ?? null;
  if (name === undefined || !isMap(spec)) return [];
  const object = { name, namespace: stringAt(value, "metadata", "namespace"), value };
  if (group === "kustomize.toolkit.fluxcd.io" && kind === "Kustomization")
    return [{ ...object, tool: "flux", settings: spec, folder: stringAt(spec, "path") ?? "" }];
  if (group === "helm.toolkit.fluxcd.io" && kind === "HelmRelease") {
    const settings = valueAt(spec, "chart", "spec") ?? null;
    const chart = stringAt(settings, "sourceRef", "kind") === "GitRepository" ? stringAt(settings, "chart") : undefined;
    return chart === undefined ? [] : [{ ...object, tool: "flux", settings, folder: chart }];
  }
  if (group !== "argoproj.io" || kind !== "Application") return [];
  return [spec.get("source") ?? null, ...listAt(spec, "sources")].flatMap((source) => {
    const folder = stringAt(source, "path");
    return folder === undefined ? [] : [{ ...object, tool: "argo" as const, settings: source, folder }];
  });
}

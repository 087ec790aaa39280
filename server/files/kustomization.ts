/**
 * Determines how kustomizations use the files that they reference. If one only lists resources, its files are applied unmodified,
 * unless an overlay that includes it changes names, namespaces, labels or images.
 * Invariant: a file referenced as a patch, transformer or similar input is never applied itself.
 */
import path from "node:path";
import { isList, isMap, listAt, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { findMatchingFiles, listFolderAndAncestors } from "./findFiles.ts";
import { createParsedFiles, type ParsedFile } from "./parsedFiles.ts";
import { type OnUnread, tooManyCode } from "./regularFile.ts";

export const kustomizationNames: readonly string[] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

export interface Kustomizations {
  /**
   * Reads the kustomizations in these folders and above. If one is found, or with `everywhere`, also reads all
   * below the roots.
   */
  refresh(
    folders: Iterable<string>,
    repositoryRoots: readonly string[],
    within: readonly string[] | undefined,
    everywhere: boolean,
  ): Promise<unknown>;
  /** Whether the file is named as a patch or another input, and never as a resource. */
  isFragment(file: string): boolean;
  /** Returns the kustomization that modifies or consumes the file, or else the one that lists it unmodified. */
  findUsage(file: string): Usage | undefined;
  /** Lists the folders of all kustomizations that include a file, nearest first. A kustomization includes itself. */
  listIncludingFolders(file: string): readonly string[];
  /** Whether another kustomization lists a folder. */
  isListed(folder: string): boolean;
  /** Whether a kustomization has been found in the folder. */
  existsIn(folder: string): boolean;
}

/** What a kustomization does with a file or folder. */
interface Usage {
  /** The kustomization's path. */
  readonly kustomization: string;
  readonly changes: boolean;
  readonly isResource: boolean;
}

/** A kustomization's reference to an absolute path. A folder refers to the kustomization in it. */
interface PathReference {
  readonly path: string;
  /** True if the referenced file is modified before it is applied, or is not applied itself. */
  readonly changes: boolean;
  readonly isResource: boolean;
}

const maxFoldersUp = 12;
const maxFiles = 50_000;
const [maxBytes, maxTotalBytes] = [1024 * 1024, 64 * 1024 * 1024];

/** `isDiskFixed`: the repository is searched only once. */
export function createKustomizations(onUnread: OnUnread, isDiskFixed: boolean): Kustomizations {
  const kustomizations = createParsedFiles({ parse: listReferences, maxBytes, maxTotalBytes, onUnread });
  let usages: ReadonlyMap<string, readonly Usage[]> = new Map();
  let ownFolders: ReadonlySet<string> = new Set();
  let others: readonly string[] = [];

  return {
    async refresh(folders, repositoryRoots, within, everywhere) {
      if (isDiskFixed && others.length > 0) return;
      const around = new Set([...folders].flatMap((folder) => listFolderAndAncestors(folder).slice(0, maxFoldersUp)));
      const near = [...around].flatMap((folder) => kustomizationNames.map((name) => path.join(folder, name)));
      if (!everywhere && others.length === 0) await kustomizations.refresh(near, within);
      // An overlay anywhere in the workspace may modify a listed file.
      if (everywhere || others.length > 0 || near.some((file) => (kustomizations.get(file) ?? []).length > 0)) {
        others = await findMatchingFiles([`**/{${kustomizationNames.join(",")}}`], repositoryRoots, within, onUnread);
        const firstSkipped = others[maxFiles];
        if (firstSkipped !== undefined) onUnread(firstSkipped, tooManyCode);
        await kustomizations.refresh(new Set([...near, ...others.slice(0, maxFiles)]), within);
      }
      usages = indexUsages(kustomizations.all());
      ownFolders = new Set(Array.from(kustomizations.all(), ([file]) => path.dirname(file)));
    },
    findUsage(file) {
      // Follow the file, then the folders of the kustomizations that list it, since overlays reference folders.
      const names = new Set([file]);
      let last: Usage | undefined;
      for (const name of names) {
        for (const usage of usages.get(name) ?? []) {
          if (usage.changes) return usage;
          last = usage;
          names.add(path.dirname(usage.kustomization));
        }
      }
      return last;
    },
    listIncludingFolders(file) {
      const isKustomization = kustomizationNames.includes(path.basename(file));
      const folders = new Set(
        isKustomization ? [path.dirname(file)] : (usages.get(file) ?? []).map(({ kustomization }) => path.dirname(kustomization)),
      );
      for (const folder of folders) for (const { kustomization } of usages.get(folder) ?? []) folders.add(path.dirname(kustomization));
      return [...folders];
    },
    isFragment: (file) => usages.get(file)?.every(({ isResource }) => !isResource) === true,
    isListed: (folder) => usages.has(folder),
    existsIn: (folder) => ownFolders.has(folder),
  };
}

/** Indexes usages by the path of the referenced file or folder. */
function indexUsages(all: Iterable<readonly [file: string, ParsedFile<readonly PathReference[]>]>): Map<string, Usage[]> {
  const usages = new Map<string, Usage[]>();
  for (const [kustomization, { parsed = [] }] of all) {
    for (const { path: name, ...usage } of parsed) {
      const group = usages.get(name);
      if (group === undefined) usages.set(name, [{ kustomization, ...usage }]);
      else group.push({ kustomization, ...usage });
    }
  }
  return usages;
}

/** Kustomization fields that don't modify resources. */
const nonModifyingFields: ReadonlySet<string> = new Set([
  "apiVersion",
  "kind",
  "metadata",
  "resources",
  "bases",
  "sortOptions",
  "crds",
  "openapi",
]);
const inputLists: readonly string[] = [
  "components",
  "configurations",
  "generators",
  "patches",
  "patchesJson6902",
  "patchesStrategicMerge",
  "replacements",
  "transformers",
  "validators",
];

function listReferences(text: string, file: string): readonly PathReference[] {
  const [kustomization] = readDocumentsAsKubectl(text).documents;
  if (!isMap(kustomization)) return [];
  const isChanging = [...kustomization].some(([name, value]) => !nonModifyingFields.has(name) && !isEmpty(value));
  const toReferences = (lists: readonly string[], changes: boolean): readonly PathReference[] =>
    lists
      .flatMap((list) => listPathEntries(valueAt(kustomization, list)))
      .map((name) => ({ path: path.resolve(path.dirname(file), name), changes, isResource: lists !== inputLists }));
  const generators = ["configMapGenerator", "secretGenerator"].flatMap((name) => listAt(kustomization, name));
  const sources = ["files", "envs"].flatMap((name) => generators.flatMap((entry) => listPathEntries(valueAt(entry, name))));
  return [
    ...toReferences(["resources", "bases"], isChanging),
    ...toReferences(inputLists, true),
    ...listChartInputs(kustomization).map((name) => ({ path: path.resolve(path.dirname(file), name), changes: true, isResource: false })),
    // "key=path" or the path alone.
    ...sources.map((source) => ({
      path: path.resolve(path.dirname(file), source.replace(/^[^=]*=/, "")),
      changes: true,
      isResource: false,
    })),
  ];
}

/** The values files of `helmCharts`, and where each chart's Chart.yaml is if it is local. */
function listChartInputs(kustomization: Value): readonly string[] {
  const home = stringAt(kustomization, "helmGlobals", "chartHome") || "charts";
  return listAt(kustomization, "helmCharts").flatMap((chart) => {
    const [name = "", version] = [stringAt(chart, "name"), stringAt(chart, "repo") && stringAt(chart, "version")];
    const values = listPathEntries([valueAt(chart, "valuesFile") ?? null, ...listAt(chart, "additionalValuesFiles")]);
    return [...values, path.join(home, version ? `${name}-${version}` : "", name, "Chart.yaml")];
  });
}

/** Paths, and the `path` of patches. An inline patch is several lines of text, never a file's name. */
function listPathEntries(list: Value | undefined): readonly string[] {
  if (!isList(list)) return [];
  return list
    .flatMap((entry) => (typeof entry === "string" ? [entry] : (stringAt(entry, "path") ?? [])))
    .filter((name) => !name.includes("\n"));
}

function isEmpty(value: Value): boolean {
  return value === null || value === "" || (isList(value) && value.length === 0) || (isMap(value) && value.size === 0);
}

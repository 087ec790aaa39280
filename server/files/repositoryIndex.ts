/**
 * The index of what deployers apply in a workspace. Their objects can be anywhere, so all YAML files are searched
 * once; lookups then need no disk. Patches and templates declare nothing: what they produce is added with `setBuilt`.
 */
import path from "node:path";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { createUniqueNames, getOrCompute, indexBy } from "../common/maps.ts";
import type { Declaration, DeclarationReader, Repository } from "./declarations.ts";
import { countLevelsBetween, findMatchingFiles, isWithin, listFolderAndAncestors } from "./findFiles.ts";
import { indexFile, type WrittenObject } from "./indexedFile.ts";
import { type Kustomizations, kustomizationNames } from "./kustomization.ts";
import { createParsedFiles } from "./parsedFiles.ts";
import { type OnUnread, tooManyCode } from "./regularFile.ts";
import { createRepositoryFinder } from "./repository.ts";

export interface RepositoryIndex {
  /** Searches what changed on disk, all of it or only these files; true where the declarations may have changed. */
  refresh(repositoryRoots: readonly string[], within: readonly string[] | undefined, changed?: readonly string[]): Promise<boolean>;
  isSearched(): boolean;
  /** Grows whenever the disk may have changed. */
  countSearches(): number;
  /** All declarations that are written in the workspace, patches included. */
  listWritten(): readonly Declaration[];
  /** All of the deployers' own objects, also those that declare nothing. */
  listWrittenObjects(): readonly (WrittenObject & { readonly file: string })[];
  findDeclaredIn(file: string): readonly Declaration[];
  /** The declarations that name this path as their folder or as an input. */
  findNaming(target: string): readonly Declaration[];
  /** The declarations that take values or a version from an object in this file. */
  findReferringTo(file: string): readonly Declaration[];
  /** The declarations that are made from this file by a build, or are located in it. */
  findBuiltFrom(file: string): readonly Declaration[];
  /** Returns the file itself, or the file that best represents a folder. */
  findFirstFile(target: string): string | undefined;
  /** The files that may hold an object, patches included. */
  findFilesWith(kind: string, name: string): readonly string[];
  /** Whether a kustomization takes the file as a patch or another input, and none as a resource. */
  isFragment(file: string): boolean;
  readonly listIncludingFolders: Kustomizations["listIncludingFolders"];
  /** The templates, patches and incomplete objects whose declarations only a build shows. */
  listIndirectFiles(): readonly string[];
  /** Declarations that builds or the cluster showed, and the written ones whose folders they correct. */
  setBuilt(built: readonly Declaration[], replaced: ReadonlySet<Declaration>): void;
  getRepository(file: string): Promise<Repository>;
  /** What an object declares, whether it is written in the file or built from it. */
  declare(object: Omit<WrittenObject, "start">, file: string): Promise<readonly Declaration[]>;
}

export interface IndexOptions {
  readonly readers: () => readonly DeclarationReader[];
  readonly kustomizations: Pick<Kustomizations, "isFragment" | "findUsage" | "listIncludingFolders">;
  /** Saved live objects apply nothing. */
  readonly isSavedLive: (file: string) => boolean;
  readonly onUnread: OnUnread;
}

const [maxBytes, maxTotalBytes] = [1024 * 1024, 256 * 1024 * 1024];
const [maxFiles, maxDeclarations] = [50_000, 20_000];
/** Objects of one name are compared pairwise to tell clusters apart. */
const maxSameName = 200;
const noDeclarations: readonly Declaration[] = [];

export function createRepositoryIndex({ readers, kustomizations, isSavedLive, onUnread }: IndexOptions): RepositoryIndex {
  const files = createParsedFiles({ parse: (text, file) => indexFile(text, file, readers()), maxBytes, maxTotalBytes, onUnread });
  let findRepository = createRepositoryFinder([], undefined, async () => []);
  let written: readonly Declaration[] | undefined;
  let [byFile, byPath, builtByPath] = [indexByPath([]), indexByPath([]), indexByPath([])];
  let [byReference, builtByFile] = [indexByPath([]), indexByPath([])];
  let replaced: ReadonlySet<Declaration> = new Set();
  let filesByName: ReadonlyMap<string, readonly string[]> = new Map();
  let settings: ReadonlyMap<string, readonly { readonly file: string; readonly value: string }[]> = new Map();
  let sameNames = new Map<string, Set<Value>>();
  /** Set once a generator has listed the files, since any change on disk may then matter. */
  let hasListedFiles = false;
  let indexedFiles = "";
  let searches = 0;

  const objectsIn = (file: string): readonly WrittenObject[] => files.get(file)?.objects ?? [];
  const isTemplate = (file: string): boolean =>
    listFolderAndAncestors(file).some(
      (at) => path.basename(at) === "templates" && files.get(path.join(at, "..", "Chart.yaml")) !== undefined,
    );
  const needsBuild = ({ file, isIncomplete }: Declaration): boolean =>
    isIncomplete === true && kustomizations.findUsage(file)?.changes === true;

  async function getRepository(file: string): Promise<Repository> {
    const findObjects = (kind: string, name?: string): readonly Value[] =>
      (filesByName.get(name === undefined ? kind : `${kind} ${name}`) ?? [])
        .slice(0, maxSameName)
        .map((other) => ({ other, distance: other === file ? -1 : countLevelsBetween(file, other) }))
        .sort((a, b) => a.distance - b.distance)
        .flatMap(({ other }) => objectsIn(other).map(({ value }) => value))
        .filter((value) => stringAt(value, "kind") === kind && (name === undefined || stringAt(value, "metadata", "name") === name));
    const repository = await findRepository(file);
    const findSetting = (name: string): readonly string[] =>
      (settings.get(name) ?? []).flatMap((one) => (isWithin(one.file, repository.top) ? one.value : []));
    return { ...repository, folder: path.dirname(file), findObjects, findSetting };
  }

  const declare: RepositoryIndex["declare"] = async ({ value, key, range }, file) => {
    const repository = await getRepository(file);
    const declared = await Promise.all(readers().map((reader) => reader.declare(value, file, repository)));
    const unique = createUniqueNames();
    return declared.flat().map(({ deployer, ...one }) => ({
      ...one,
      file,
      range,
      objectKey: key,
      isManifest: stringAt(value, "kind") !== undefined,
      variant: unique(one.value === value ? "" : one.name),
      ...(deployer && { deployer: { ...deployer, file, sameName: sameNames.get(`${one.tool} ${one.name}`) ?? new Set([one.value]) } }),
    }));
  };

  async function declareAll(names: readonly string[]): Promise<readonly Declaration[]> {
    const all: Declaration[] = [];
    const groups = new Map<string, Set<Value>>();
    for (const file of names) {
      for (const object of objectsIn(file)) {
        if (all.length >= maxDeclarations) onUnread(file, tooManyCode);
        else for (const one of await declare(object, file)) all.push(withSameName(one, groups));
      }
    }
    sameNames = groups;
    return all;
  }

  return {
    async refresh(roots, within, changed) {
      const hasChanged = await files.search({ globs: ["**/*.{yaml,yml,gotmpl}"], roots, within, max: maxFiles }, changed);
      searches++;
      const names = [...files.all()].flatMap(([file, { parsed }]) =>
        parsed?.names.length && !isSavedLive(file) && !isTemplate(file) ? file : [],
      );
      const indexed = [...roots, ...names].join();
      if (!hasChanged && written !== undefined && !hasListedFiles && indexedFiles === indexed) return false;
      [indexedFiles, hasListedFiles] = [indexed, false];
      findRepository = createRepositoryFinder(roots, within, (folder) => {
        hasListedFiles = true;
        return findMatchingFiles(["**/*.{yaml,yml,json}"], [folder], within, onUnread);
      });
      filesByName = indexBy(names, (file) => (files.get(file)?.names ?? []).flatMap((name) => [name, ...name.split(" ", 1)]));
      const configured = [...files.all()].flatMap(([file, { parsed }]) => (parsed?.settings ?? []).map((one) => ({ ...one, file })));
      settings = indexBy(configured, ({ name }) => [name]);
      written = await declareAll(names);
      [byFile, byPath] = [indexBy(written, ({ file }) => [file]), indexByPath(written)];
      byReference = indexBy(written, ({ references = [] }) => references);
      searches++;
      return true;
    },
    countSearches: () => searches,
    isSearched: () => written !== undefined,
    listWritten: () => written ?? [],
    listWrittenObjects: () =>
      [...files.all()].flatMap(([file]) => (isSavedLive(file) ? [] : objectsIn(file).map((one) => ({ ...one, file })))),
    findDeclaredIn: (file) => (kustomizations.isFragment(file) ? [] : (byFile.get(file) ?? [])),
    findNaming(target) {
      const naming = byPath.get(target);
      const built = builtByPath.get(target) ?? noDeclarations;
      const applying = naming?.filter((one) => !replaced.has(one) && !kustomizations.isFragment(one.file) && !needsBuild(one));
      return applying === undefined ? built : [...applying, ...built];
    },
    findReferringTo: (file) =>
      (files.get(file)?.names ?? []).flatMap((name) => byReference.get(name) ?? []).filter((one) => !kustomizations.isFragment(one.file)),
    findBuiltFrom: (file) => builtByFile.get(file) ?? [],
    findFirstFile: (target) =>
      [...kustomizationNames, "Chart.yaml"].map((name) => path.join(target, name)).find((file) => files.get(file) !== undefined) ??
      [...files.all()].find(([file]) => file.startsWith(target) && isWithin(file, target))?.[0],
    findFilesWith: (kind, name) => filesByName.get(`${kind} ${name}`) ?? [],
    isFragment: kustomizations.isFragment,
    listIncludingFolders: kustomizations.listIncludingFolders,
    listIndirectFiles: () =>
      [...files.all()].flatMap(([file, { parsed }]) => {
        if (parsed === undefined) return [];
        const declared = byFile.get(file) ?? [];
        const isPatch = kustomizations.isFragment(file) && declared.some((one) => listDeclaredPaths(one).length > 0);
        const makesObjects = parsed.objects.length > 0 && isTemplate(file);
        return parsed.needsBuild || isPatch || makesObjects || declared.some((one) => one.isIncomplete) ? file : [];
      }),
    setBuilt(built, corrected) {
      [builtByPath, builtByFile, replaced] = [indexByPath(built), indexBy(built, ({ file }) => [file]), corrected];
    },
    getRepository,
    declare,
  };
}

/** The folders and files of the repository that a declaration names. */
export function listDeclaredPaths({ sources }: Declaration): readonly string[] {
  return sources.flatMap(({ folder, inputs }) => [folder ?? [], inputs].flat());
}

function indexByPath(declarations: readonly Declaration[]): ReadonlyMap<string, readonly Declaration[]> {
  return indexBy(declarations, listDeclaredPaths);
}

function withSameName(declaration: Declaration, groups: Map<string, Set<Value>>): Declaration {
  const { deployer, tool, name, value } = declaration;
  if (deployer === undefined || deployer.folder === "") return declaration;
  const sameName = getOrCompute(groups, `${tool} ${name}`, () => new Set<Value>());
  if (sameName.size < maxSameName) sameName.add(value);
  return { ...declaration, deployer: { ...deployer, sameName } };
}

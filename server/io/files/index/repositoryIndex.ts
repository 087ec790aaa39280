/**
 * The index of what the deployers in a workspace apply. Deployer objects can be in any file, so all YAML files are
 * searched once. Lookups then need no disk access.
 *
 * Patches and templates are not indexed as declarations. The declarations that result from rendering them are added
 * with `setBuilt`.
 */

import path from "node:path";
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { maxFileBytes } from "../../../../shared/inputLimits.ts";
import { kustomizationNames } from "../../../../shared/manifest/kustomizationNames.ts";
import { createNameDeduplicator, getOrCompute, groupByEachKey, memoize } from "../../../../shared/util/collections.ts";
import { countLevelsToCommonFolder, findMatchingFiles, isWithin, listFolderAndAncestors } from "../findFiles.ts";
import { createIgnoreLookup } from "../git/ignoredFiles.ts";
import { createRepositoryFinder } from "../git/repository.ts";
import { createParsedFileCache, type GetUnsavedText, type SharedParses } from "../parsedFiles.ts";
import { omitIgnored } from "../readPolicy.ts";
import { limitExceededCode, type UnreadableFileHandler } from "../regularFile.ts";
import type { ApplyDeclaration, ApplyDeclarationReader, DeployerSetting, Repository } from "./declarations.ts";
import { type IndexedFile, type IndexedObject, indexFile } from "./indexedFile.ts";
import type { KustomizationIndex } from "./kustomization.ts";

export interface RepositoryIndex extends Omit<KustomizationIndex, "refresh"> {
  /** Rescans all files, or only `changedFiles`. Returns true if the declarations may have changed. */
  refresh(
    repositoryRoots: readonly string[],
    allowedRoots: readonly string[] | undefined,
    changedFiles?: readonly string[],
  ): Promise<boolean>;
  hasCompletedFirstScan(): boolean;
  /** Returns a counter that increases on every refresh, so that callers can tell when files may have changed. */
  getScanCount(): number;
  /** Lists all declarations as written in the workspace's files, including those in patches. */
  listUnrenderedDeclarations(): readonly ApplyDeclaration[];
  /** Lists the written declarations, and those added with `setBuilt`. */
  listDeclarations(): readonly ApplyDeclaration[];
  /**
   * Lists the files that can make a deployer read further files which no declaration lists. They are Jsonnet files, and
   * some templates and override files.
   */
  listFilesReadingOthers(): readonly string[];
  /** Lists all deployer objects in the workspace's files, including those that declare no apply. */
  listUnrenderedObjects(): readonly (IndexedObject & { readonly file: string })[];
  findDeclaredIn(file: string): readonly ApplyDeclaration[];
  /** Whether any declaration, written or rendered, names a chart or a values file in the repository. */
  namesChartInputs(): boolean;
  /** Finds the declarations whose source folder, or one of whose inputs, is this path. */
  findNaming(target: string): readonly ApplyDeclaration[];
  /** The declarations that take values or a version from an object in this file. */
  findDeclarationsReferringTo(file: string): readonly ApplyDeclaration[];
  /** Finds the declarations added with `setBuilt` that were rendered from this file or are located in it. */
  findDeclarationsRenderedFrom(file: string): readonly ApplyDeclaration[];
  /** Returns the file itself, or the file that best represents a folder. */
  findRepresentativeFile(target: string): string | undefined;
  /** Finds the files that may contain an object of this kind and name, including patches. */
  findFilesWithObject(kind: string, name: string): readonly string[];
  /** Lists the files whose declarations are known only after rendering: templates, patches and incomplete objects. */
  listFilesNeedingRendering(): readonly string[];
  /**
   * Stores the declarations that were found by rendering or in the cluster. `replacedDeclarations` are the declarations
   * as written in files that these supersede, because the written source folder turned out to be wrong.
   */
  setBuilt(builtDeclarations: readonly ApplyDeclaration[], replacedDeclarations: ReadonlySet<ApplyDeclaration>): void;
  getRepository(file: string): Promise<Repository>;
  /** Returns the declarations of an object that is written in `file` or rendered from it. */
  readDeclarations(object: Omit<IndexedObject, "start">, file: string): Promise<readonly ApplyDeclaration[]>;
}

export interface RepositoryIndexOptions {
  readonly getDeclarationReaders: () => readonly ApplyDeclarationReader[];
  readonly kustomizations: Omit<KustomizationIndex, "refresh">;
  /** Whether a file holds saved live objects. Such files are not indexed, because they declare no applies. */
  readonly holdsSavedLiveObjects: (file: string) => boolean;
  /**
   * The repository roots to use before the first `refresh`. If the input is piped to the CLI, `refresh` is not called.
   */
  readonly initialRoots?: readonly string[] | undefined;
  readonly onUnread: UnreadableFileHandler;
  readonly getUnsavedText?: GetUnsavedText;
}

const maxTotalBytes = 512 * 1024 * 1024;
const maxFiles = 50_000;
const maxDeclarations = 20_000;
/** Limits the deployer objects that share a name, because they are compared pairwise to tell their clusters apart. */
const maxSameNameObjects = 200;

/**
 * Shares the indexed files between the base revision and the working tree. The two have almost all files in common, so
 * each file is indexed only once.
 */
const getIndexedFiles = memoize(
  (_readers: readonly ApplyDeclarationReader[]): SharedParses<IndexedFile> => new WeakMap(),
);

export function createRepositoryIndex({
  getDeclarationReaders,
  kustomizations,
  holdsSavedLiveObjects,
  initialRoots = [],
  onUnread,
  getUnsavedText,
}: RepositoryIndexOptions): RepositoryIndex {
  const parsedFiles = createParsedFileCache({
    parse: (text, file) => indexFile(text, file, getDeclarationReaders()),
    maxBytes: maxFileBytes.repositoryIndex,
    maxTotalBytes,
    onUnread,
    getUnsavedText,
    getSharedParses: () => getIndexedFiles(getDeclarationReaders()),
  });
  let findRepository = createRepositoryFinder(initialRoots, undefined, async () => []);
  let writtenDeclarations: readonly ApplyDeclaration[] | undefined;
  let declarationsByFile = indexByPath([]);
  let declarationsByPath = indexByPath([]);
  let renderedDeclarationsByPath = indexByPath([]);
  let declarationsByReference = indexByPath([]);
  let renderedDeclarationsByFile = indexByPath([]);
  let replacedDeclarations: ReadonlySet<ApplyDeclaration> = new Set();
  let filesByName: ReadonlyMap<string, readonly string[]> = new Map();
  let settings: readonly (DeployerSetting & { readonly file: string })[] = [];
  let objectsByToolAndName = new Map<string, Set<Value>>();
  /**
   * Set once a generator, such as an ApplicationSet's, has listed the repository's files. Any change on disk may then
   * affect the declarations.
   */
  let hasListedFiles = false;
  let hasWrittenCharts = false;
  let hasRenderedCharts = false;
  let indexedFilesKey = "";
  let searchCount = 0;

  const listObjectsIn = (file: string): readonly IndexedObject[] => parsedFiles.get(file)?.objects ?? [];
  const isTemplate = (file: string): boolean =>
    file.includes("templates") &&
    listFolderAndAncestors(file).some(
      (ancestor) =>
        path.basename(ancestor) === "templates" &&
        parsedFiles.get(path.join(ancestor, "..", "Chart.yaml")) !== undefined,
    );
  const needsBuild = ({ file, isIncomplete }: ApplyDeclaration): boolean =>
    isIncomplete === true && kustomizations.findUsage(file)?.changes === true;

  async function getRepository(file: string): Promise<Repository> {
    const findObjects = (kind: string, name?: string): readonly Value[] =>
      (filesByName.get(name === undefined ? kind : `${kind} ${name}`) ?? [])
        .slice(0, maxSameNameObjects)
        .map((other) => ({ other, distance: other === file ? -1 : countLevelsToCommonFolder(file, other) }))
        .sort((a, b) => a.distance - b.distance)
        .flatMap(({ other }) => listObjectsIn(other).map(({ value }) => value))
        .filter(
          (value) =>
            stringAt(value, "kind") === kind && (name === undefined || stringAt(value, "metadata", "name") === name),
        );
    const repository = await findRepository(file);
    const findSetting = (name: string): readonly string[] =>
      settings.flatMap((setting) =>
        setting.name === name && isWithin(setting.file, repository.top) ? setting.value : [],
      );
    const readText: Repository["readText"] = async (name, maxBytes) => {
      const text = getUnsavedText?.(name);
      return text === undefined ? repository.readText(name, maxBytes) : { kind: "text", text };
    };
    return { ...repository, folder: path.dirname(file), findObjects, findSetting, readText };
  }

  const declare: RepositoryIndex["readDeclarations"] = async ({ value, key, range }, file) => {
    const repository = await getRepository(file);
    const declaredByReader = await Promise.all(
      getDeclarationReaders().map((reader) => reader.readDeclaredApplies(value, file, repository)),
    );
    const makeUnique = createNameDeduplicator();
    return declaredByReader.flat().map(({ deployer, ...declaredApply }) => ({
      ...declaredApply,
      file,
      range,
      objectKey: key,
      isManifest: stringAt(value, "kind") !== undefined,
      variant: makeUnique(declaredApply.value === value ? "" : declaredApply.name),
      ...(deployer && {
        deployer: {
          ...deployer,
          file,
          sameName:
            objectsByToolAndName.get(`${declaredApply.tool} ${declaredApply.name}`) ?? new Set([declaredApply.value]),
        },
      }),
    }));
  };

  async function collectDeclarations(declaringFiles: readonly string[]): Promise<readonly ApplyDeclaration[]> {
    const declarations: ApplyDeclaration[] = [];
    const sameNameGroups = new Map<string, Set<Value>>();
    for (const file of declaringFiles) {
      for (const object of listObjectsIn(file)) {
        if (declarations.length >= maxDeclarations) onUnread(file, limitExceededCode);
        else
          for (const declaration of await declare(object, file))
            declarations.push(addToSameNameGroup(declaration, sameNameGroups));
      }
    }
    objectsByToolAndName = sameNameGroups;
    return declarations;
  }

  return {
    ...kustomizations,
    async refresh(roots, allowedRoots, changedFiles) {
      const hasChanged = await parsedFiles.refreshByGlobs(
        { globs: ["**/*.{yaml,yml,gotmpl,jsonnet}"], roots, allowedRoots },
        maxFiles,
        changedFiles,
      );
      searchCount++;
      for (const [file, { parsedContent }] of parsedFiles.all()) if (parsedContent?.isTooLarge) onUnread(file, "EFBIG");
      const filesWithObjects = [...parsedFiles.all()].flatMap(([file, { parsedContent }]) =>
        parsedContent?.objectKindsAndNames.length && !holdsSavedLiveObjects(file) && !isTemplate(file) ? file : [],
      );
      const filesKey = [...roots, ...filesWithObjects].join();
      if (!hasChanged && writtenDeclarations !== undefined && !hasListedFiles && indexedFilesKey === filesKey)
        return false;
      indexedFilesKey = filesKey;
      hasListedFiles = false;
      findRepository = createRepositoryFinder(roots, allowedRoots, async (folder, glob) => {
        hasListedFiles = true;
        const files = await findMatchingFiles({ globs: [glob], roots: [folder], allowedRoots }, onUnread);
        // Drop the files that Git ignores, since a deployer sees only committed files. Skip this step in an untrusted
        // workspace, where git must not run.
        return allowedRoots === undefined
          ? omitIgnored(files, folder, createIgnoreLookup({ roots, env: process.env }))
          : files;
      });
      filesByName = groupByEachKey(filesWithObjects, (file) =>
        (parsedFiles.get(file)?.objectKindsAndNames ?? []).flatMap((name) => [name, ...name.split(" ", 1)]),
      );
      settings = [...parsedFiles.all()].flatMap(([file, { parsedContent }]) =>
        (parsedContent?.settings ?? []).map((setting) => ({ ...setting, file })),
      );
      writtenDeclarations = await collectDeclarations(filesWithObjects);
      declarationsByFile = groupByEachKey(writtenDeclarations, ({ file }) => [file]);
      declarationsByPath = indexByPath(writtenDeclarations);
      hasWrittenCharts = writtenDeclarations.some(hasLocalChartInput);
      declarationsByReference = groupByEachKey(writtenDeclarations, ({ references = [] }) => references);
      searchCount++;
      return true;
    },
    getScanCount: () => searchCount,
    hasCompletedFirstScan: () => writtenDeclarations !== undefined,
    listUnrenderedDeclarations: () => writtenDeclarations ?? [],
    listDeclarations: () => [...(writtenDeclarations ?? []), ...[...renderedDeclarationsByFile.values()].flat()],
    listFilesReadingOthers: () =>
      [...parsedFiles.all()].flatMap(([file, { parsedContent }]) => (parsedContent?.readsOtherFiles ? file : [])),
    listUnrenderedObjects: () =>
      [...parsedFiles.all()].flatMap(([file, { parsedContent }]) =>
        parsedContent?.objects.length && !holdsSavedLiveObjects(file)
          ? parsedContent.objects.map((object) => ({ ...object, file }))
          : [],
      ),
    findDeclaredIn: (file) =>
      declarationsByFile.has(file) && !kustomizations.isFragment(file) ? (declarationsByFile.get(file) ?? []) : [],
    namesChartInputs: () => hasWrittenCharts || hasRenderedCharts,
    findNaming(target) {
      if (!declarationsByPath.has(target)) return renderedDeclarationsByPath.get(target) ?? [];
      const writtenMatches = (declarationsByPath.get(target) ?? []).filter(
        (declaration) =>
          !replacedDeclarations.has(declaration) &&
          !kustomizations.isFragment(declaration.file) &&
          !needsBuild(declaration),
      );
      return [...writtenMatches, ...(renderedDeclarationsByPath.get(target) ?? [])];
    },
    findDeclarationsReferringTo: (file) =>
      (parsedFiles.get(file)?.objectKindsAndNames ?? [])
        .flatMap((name) => declarationsByReference.get(name) ?? [])
        .filter((declaration) => !kustomizations.isFragment(declaration.file)),
    findDeclarationsRenderedFrom: (file) => renderedDeclarationsByFile.get(file) ?? [],
    findRepresentativeFile: (target) =>
      [...kustomizationNames, "Chart.yaml"]
        .map((name) => path.join(target, name))
        .find((file) => parsedFiles.get(file) !== undefined) ??
      [...parsedFiles.all()].find(([file]) => file.startsWith(target) && isWithin(file, target))?.[0],
    findFilesWithObject: (kind, name) => filesByName.get(`${kind} ${name}`) ?? [],
    listFilesNeedingRendering: () =>
      [...parsedFiles.all()].flatMap(([file, { parsedContent }]) => {
        if (parsedContent === undefined) return [];
        const declarations = declarationsByFile.get(file) ?? [];
        const isPatch =
          declarations.some((declaration) => listDeclaredPaths(declaration).length > 0) &&
          kustomizations.isFragment(file);
        const isDeployerTemplate = parsedContent.objects.length > 0 && isTemplate(file);
        return parsedContent.needsBuild ||
          isPatch ||
          isDeployerTemplate ||
          declarations.some((declaration) => declaration.isIncomplete)
          ? file
          : [];
      }),
    setBuilt(builtDeclarations, correctedDeclarations) {
      renderedDeclarationsByPath = indexByPath(builtDeclarations);
      hasRenderedCharts = builtDeclarations.some(hasLocalChartInput);
      renderedDeclarationsByFile = groupByEachKey(builtDeclarations, ({ file }) => [file]);
      replacedDeclarations = correctedDeclarations;
    },
    getRepository,
    readDeclarations: declare,
  };
}

/** Lists the repository folders and input files that a declaration's sources refer to. */
export function listDeclaredPaths({ sources }: ApplyDeclaration): readonly string[] {
  return sources.flatMap(({ folder, inputs }) => (folder === undefined ? inputs : [folder, ...inputs]));
}

function hasLocalChartInput({ sources }: ApplyDeclaration): boolean {
  return sources.some(
    ({ readMode, folder, inputs }) => readMode === "chart" && (folder !== undefined || inputs.length > 0),
  );
}

function indexByPath(declarations: readonly ApplyDeclaration[]): ReadonlyMap<string, readonly ApplyDeclaration[]> {
  return groupByEachKey(declarations, listDeclaredPaths);
}

function addToSameNameGroup(declaration: ApplyDeclaration, sameNameGroups: Map<string, Set<Value>>): ApplyDeclaration {
  const { deployer, tool, name, value } = declaration;
  if (deployer === undefined || deployer.folder === "") return declaration;
  const sameName = getOrCompute(sameNameGroups, `${tool} ${name}`, () => new Set<Value>());
  if (sameName.size < maxSameNameObjects) sameName.add(value);
  return { ...declaration, deployer: { ...deployer, sameName } };
}

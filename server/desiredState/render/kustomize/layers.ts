/**
 * Reads the tree of kustomizations below a folder, with all files that they name. Remote entries and charts become
 * ordinary resources.
 */

import path from "node:path";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isMap, stringAt } from "../../../../shared/fieldpath/value.ts";
import { kustomizationNames } from "../../../../shared/manifest/kustomizationNames.ts";
import { isLackedByDeployer, isWithin, statPath } from "../../../io/files/public.ts";
import { getFields, type LocatedValue, locateGeneratedText, parseLocatedDocuments } from "../locatedValues.ts";
import { RenderError, type RenderProblem } from "../model.ts";
import { refuseBackslash } from "../refusals.ts";
import { refusePlugin, replaceGenerator } from "./generators.ts";
import type { ChartInflater } from "./helmCharts.ts";
import {
  createKustomizeInputReader,
  isFile,
  type KustomizeInputReader,
  maxKustomizeInputBytes,
  throwInputError,
  throwReadError,
} from "./inputFiles.ts";
import {
  assertOnlySupportedKeys,
  hasNoContent,
  isInlinePatch,
  isRemoteReference,
  isSafeBuiltinTransformer,
  listPathReferences,
  type PathReference,
  refuseMalformedLists,
} from "./kustomizationFields.ts";
import {
  type DeployerBuildOptions,
  isLayer,
  type KustomizationFields,
  type KustomizeLayer,
  type KustomizeReadOptions,
  listEntries,
  type ReferencedFile,
} from "./layerModel.ts";
import { createRemoteResourceResolver, type RemoteResourceResolver } from "./remoteEntries.ts";
import { isSecretInput, standInForSecretInput, type UnreadSecretInput } from "./secretInputs.ts";

const maxLayers = 1_000;
/** The bytes that each layer counts against the size limit, in addition to its files. */
const layerOverheadBytes = 1_000;

/** A kustomization whose nested kustomizations are still folder paths rather than layers. */
interface UnresolvedLayer extends Omit<KustomizeLayer, "resources" | "components" | "isIncomplete"> {
  /** The listed resources. A string is the path of a nested kustomization's folder. */
  readonly resources: readonly (string | ReferencedFile)[];
  readonly components: readonly string[];
  /** The folders in `resources` and `components`, each with the kustomization entry that names it. */
  readonly folders: readonly (readonly [folder: string, by: LocatedValue])[];
  /** The error for the first chart that was omitted or, if no chart was, for the first omitted resource. */
  readonly leftOut: RenderError | undefined;
  readonly generatorGaps: readonly RenderProblem[];
  readonly unreadSecretInputs: readonly UnreadSecretInput[];
}

export interface KustomizationTree {
  readonly root: KustomizeLayer;
  readonly files: ReadonlyMap<string, string>;
  readonly leftOut: RenderError | undefined;
  /** What is missing because generator plugins are not run. */
  readonly generatorGaps: readonly RenderProblem[];
  readonly unreadSecretInputs: readonly UnreadSecretInput[];
}

/** Supplies the inputs that are not plain files of the repository: remote entries and rendered Helm charts. */
export interface ExternalInputs {
  readonly remoteResolver: RemoteResourceResolver;
  readonly charts?: ChartInflater;
}

/**
 * Reads the kustomization in a folder and everything that it references. Throws `RenderError` if the tree cannot be
 * built.
 */
export async function readKustomizationTree(
  folder: string,
  options: KustomizeReadOptions,
  external: ExternalInputs = { remoteResolver: createRemoteResourceResolver({}) },
): Promise<KustomizationTree> {
  const inputReader = await createKustomizeInputReader(options, external.remoteResolver.findFetchedRoot);
  const readLayer = createLayerReader(options, inputReader, external);
  const unresolvedByFolder = new Map<string, UnresolvedLayer>();
  for (
    let pendingFolders = new Map<string, LocatedValue | undefined>([[folder, undefined]]);
    pendingFolders.size > 0;
  ) {
    const layers = await awaitInOrder(
      [...pendingFolders].map(([name, referrer]) =>
        readLayer(name, referrer, name === folder ? options.overrides : undefined),
      ),
    );
    for (const [index, name] of [...pendingFolders.keys()].entries())
      unresolvedByFolder.set(name, layers[index] as UnresolvedLayer);
    pendingFolders = new Map(layers.flatMap(({ folders }) => folders));
    for (const layerFolder of unresolvedByFolder.keys()) pendingFolders.delete(layerFolder);
    const [referrer] = pendingFolders.values();
    if (referrer !== undefined && unresolvedByFolder.size + pendingFolders.size > maxLayers)
      throwInputError("tooLarge", `more than ${maxLayers} kustomizations belong to this one`, referrer);
  }
  /** `size` is the expanded size, counting shared layers once per use. Diamond-shaped includes grow exponentially. */
  type SizedLayer = KustomizeLayer & { readonly size: number };
  const layersByFolder = new Map<string, SizedLayer>();
  const assembleLayer = (layerFolder: string, includingFolders: readonly string[]): SizedLayer => {
    const cachedLayer = layersByFolder.get(layerFolder);
    if (cachedLayer !== undefined) return cachedLayer;
    const layer = unresolvedByFolder.get(layerFolder) as UnresolvedLayer;
    // Including an ancestor folder also counts as a cycle.
    if (includingFolders.some((includingFolder) => isWithin(includingFolder, layerFolder)))
      throwInputError(
        "broken",
        "kustomize refuses a kustomization that uses itself or a folder around it",
        layer.file,
        {},
      );
    const includeChain = [...includingFolders, layerFolder];
    const resources = layer.resources.map((resource) =>
      typeof resource === "string" ? assembleLayer(resource, includeChain) : resource,
    );
    const components = layer.components.map((componentFolder) => assembleLayer(componentFolder, includeChain));
    const childSizes = [...resources, ...components].map((child) =>
      isLayer(child) ? child.size : child.content.length,
    );
    const size = childSizes.reduce((sum, childSize) => sum + childSize, layerOverheadBytes);
    if (size > maxKustomizeInputBytes)
      throw new RenderError("tooLarge", "this kustomization uses others too many times over", layer.file);
    const isIncomplete =
      layer.leftOut !== undefined ||
      [...resources, ...components].some((child) => isLayer(child) && child.isIncomplete);
    const assembledLayer = { ...layer, resources, components, size, isIncomplete };
    layersByFolder.set(layerFolder, assembledLayer);
    return assembledLayer;
  };
  const layers = [...unresolvedByFolder.values()];
  const generatorGaps = layers
    .flatMap((layer) => layer.generatorGaps)
    .sort((a, b) => (a.file + a.message < b.file + b.message ? -1 : 1));
  const leftOut = layers.find((layer) => layer.leftOut !== undefined)?.leftOut;
  const unreadSecretInputs = layers
    .flatMap((layer) => layer.unreadSecretInputs)
    .sort((a, b) => (a.marker < b.marker ? -1 : 1));
  return { root: assembleLayer(folder, []), files: inputReader.texts, leftOut, generatorGaps, unreadSecretInputs };
}

/** Like `Promise.all`, but of several errors it gives the first in the list, not the fastest. */
async function awaitInOrder<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises);
  return Promise.all(promises);
}

/** A remote or encrypted resource is a gap, so that the other resources are still checked. Rethrows any other error. */
function toGap(error: unknown): RenderError {
  if (error instanceof RenderError && ["remote", "encrypted"].includes(error.refusal.code)) return error;
  throw error;
}

/** Returns the function that reads the kustomization in a folder. */
function createLayerReader(
  options: KustomizeReadOptions,
  inputReader: KustomizeInputReader,
  { remoteResolver, charts }: ExternalInputs,
) {
  /** The namespace that each folder's `helmCharts` inherit from the including kustomization. */
  const namespaceByFolder = new Map<string, string | undefined>();
  const namespaceConflictFolders = new Set<string>();
  const isPlainKubectl = options.isBuiltByKubectl === true && options.overrides === undefined;

  async function resolveReference({ path: name, entry }: PathReference, folder: string): Promise<string> {
    if (isRemoteReference(name)) return remoteResolver.resolve(name, entry);
    if (path.isAbsolute(name)) throwInputError("outside", `${name} is an absolute path`, entry);
    const target = path.resolve(name.includes("..") ? await inputReader.resolveSymlinks(folder) : folder, name);
    if (options.gitSource !== undefined) await refuseBackslash(name, target, entry);
    if (remoteResolver.findFetchedRoot(target) !== remoteResolver.findFetchedRoot(folder))
      throwInputError("outside", `${name} lies outside of the repository`, entry);
    return target;
  }

  async function inflateCharts(
    fields: KustomizationFields,
    folder: string,
    namespace?: string,
  ): Promise<(ReferencedFile | RenderError)[]> {
    const chartHomePath = stringAt(fields.get("helmGlobals")?.value, "chartHome") || "charts";
    const resolveValuesFile = async (valuesFileEntry: LocatedValue): Promise<string> =>
      (await readInput({ path: String(valuesFileEntry.value), role: "raw", entry: valuesFileEntry }, folder)).file;
    const files: (ReferencedFile | RenderError)[] = [];
    for (const entry of listEntries(fields, "helmCharts")) {
      if (charts === undefined) throwInputError("helm", "its Helm charts are not rendered", entry);
      if (namespaceConflictFolders.has(folder) && !stringAt(entry.value, "namespace"))
        throwInputError("helm", "the chart inherits several namespaces in one build", entry);
      const chartHome = await resolveReference({ path: chartHomePath, role: "raw", entry }, folder);
      const text = inputReader.texts.get(entry.text.file) ?? "";
      const top = remoteResolver.findFetchedRoot(folder) ?? options.top;
      const generatedFile = await charts
        .inflate({ entry, text, chartHome, top, namespace, resolveValuesFile })
        .catch(toGap);
      files.push(
        generatedFile instanceof RenderError
          ? generatedFile
          : inputReader.addInMemoryFile(generatedFile.file, generatedFile.text),
      );
    }
    return files;
  }

  function inheritNamespace(parentFolder: string, childFolder: string, namespace: string | undefined): void {
    if (
      namespaceConflictFolders.has(parentFolder) ||
      (namespaceByFolder.has(childFolder) && namespaceByFolder.get(childFolder) !== namespace)
    )
      namespaceConflictFolders.add(childFolder);
    namespaceByFolder.set(childFolder, namespace);
  }

  async function readInput(reference: PathReference, folder: string): Promise<ReferencedFile> {
    const file = await resolveReference(reference, folder);
    if (!options.loadsOutsideRoot && !isRemoteReference(reference.path) && !isWithin(file, folder))
      throwInputError(
        "outside",
        `kubectl refuses ${reference.path}, which lies outside of the kustomization's folder`,
        reference.entry,
        isPlainKubectl ? {} : undefined,
      );
    return inputReader.read(file, reference.role !== "raw", reference.entry);
  }

  /** Returns a file, or the path of a nested kustomization's folder. */
  async function readResource(reference: PathReference, folder: string): Promise<ReferencedFile | string> {
    const resourcePath = await resolveReference(reference, folder);
    return options.open?.has(resourcePath) || (await isFile(resourcePath))
      ? readInput(reference, folder)
      : resourcePath;
  }

  async function assertNotPluginTransformer(entry: LocatedValue, folder: string): Promise<void> {
    const reference: PathReference = { path: String(entry.value), role: "yaml", entry };
    const isOneFile =
      typeof entry.value === "string" &&
      !isInlinePatch(entry.value) &&
      (await isFile(await resolveReference(reference, folder)));
    if (
      !isOneFile ||
      !(await readInput(reference, folder)).documents.every(({ value }) => isSafeBuiltinTransformer(value))
    )
      throwInputError(
        "plugin",
        "of transformers only kustomize's own for labels, annotations, names, images and replicas are run",
        entry,
      );
  }

  /**
   * Reads the kustomization file in a folder, or generates a kustomization if there is none and the deployer would do
   * so.
   */
  async function readKustomization(
    folder: string,
    referrer: LocatedValue | undefined,
    overrides: DeployerBuildOptions | undefined,
  ): Promise<Pick<KustomizeLayer, "file" | "fields">> {
    // Flux generates a kustomization if its source artifact contains none. A kustomization file that Git ignores is not
    // in the artifact, and so counts as missing.
    const scope = { root: options.top, gitSource: overrides?.listResources && options.gitSource };
    const isPresent = async (file: string): Promise<boolean> =>
      options.restoredFiles?.includes(file) || ((await isFile(file)) && !(await isLackedByDeployer(file, scope)));
    const existenceFlags = await Promise.all(kustomizationNames.map((name) => isPresent(path.join(folder, name))));
    const [name, secondName] = kustomizationNames.filter((_, index) => existenceFlags[index]);
    if (name === undefined) {
      if (overrides?.listResources === undefined) {
        const entry = referrer ?? overrides?.declaration;
        await statPath(folder).catch((error: unknown) => throwReadError(error, entry, folder));
        const failure = { missingPath: path.join(folder, "kustomization.yaml") };
        throwInputError("broken", `${path.basename(folder)} has no kustomization.yaml`, entry ?? folder, failure);
      }
      const [generatedDocument] = parseLocatedDocuments(
        printJson(new Map([["resources", await overrides.listResources()]])),
        locateGeneratedText(overrides.declaration),
      );
      return { file: path.join(folder, "kustomization.yaml"), fields: getFields(generatedDocument) };
    }
    if (secondName !== undefined)
      throwInputError("broken", `${path.basename(folder)} has both ${name} and ${secondName}`, referrer ?? folder, {});
    const file = path.join(folder, name);
    const { documents } = await inputReader.read(file, true, referrer);
    const [document] = documents;
    if (documents.length > 1) throw new RenderError("broken", "a kustomization is one YAML document", file);
    if (document !== undefined && !isMap(document.value))
      throwInputError("broken", "a kustomization must be a map", file, {});
    return { file, fields: getFields(document) };
  }

  return async (
    folder: string,
    referrer: LocatedValue | undefined,
    overrides?: DeployerBuildOptions,
  ): Promise<UnresolvedLayer> => {
    const { file, fields: originalFields } = await readKustomization(folder, referrer, overrides);
    const fields = overrides?.editKustomization(originalFields) ?? originalFields;
    const { toolWithoutPlugins } = options.overrides ?? {
      toolWithoutPlugins: isPlainKubectl ? { name: "kubectl apply -k" } : undefined,
    };
    if (toolWithoutPlugins !== undefined)
      for (const entry of listEntries(fields, "generators", "transformers", "validators"))
        await refusePlugin(entry, toolWithoutPlugins, (name, role) => readInput({ path: name, role, entry }, folder));
    const isRewritten = overrides?.rewritesKustomization === true;
    assertOnlySupportedKeys(fields, referrer === undefined, isRewritten);
    refuseMalformedLists(fields);
    if (!isRewritten && hasNoContent(fields))
      throwInputError("broken", "kustomize refuses an empty kustomization", file, {});
    for (const entry of listEntries(fields, "transformers")) await assertNotPluginTransformer(entry, folder);
    const references = listPathReferences(fields);
    const folders: (readonly [string, LocatedValue])[] = [];
    for (const reference of references.filter(({ role }) => role === "component"))
      folders.push([await resolveReference(reference, folder), reference.entry]);
    const components = folders.map(([componentFolder]) => componentFolder);
    const namespace = stringAt(fields.get("namespace")?.value) || namespaceByFolder.get(folder);
    const generatedFiles = await inflateCharts(fields, folder, namespace);
    const generatorGaps: RenderProblem[] = [];
    for (const entry of listEntries(fields, "generators"))
      for (const result of await replaceGenerator(entry, (name, role) =>
        readInput({ path: name, role, entry }, folder),
      ))
        if ("code" in result) generatorGaps.push(result);
        else generatedFiles.push(result);
    const resourceReferences = references.filter(({ role }) => role === "resource");
    const resources = resourceReferences.map((reference) => readResource(reference, folder).catch(toGap));
    const unreadSecretInputs: UnreadSecretInput[] = [];
    async function standInOrThrow(error: unknown, reference: PathReference): Promise<ReferencedFile> {
      if (!isSecretInput(fields, reference.entry)) throw error;
      const inputPath = await resolveReference(reference, folder);
      // kustomize refuses a file outside of the folder, whether or not it exists.
      if (!options.loadsOutsideRoot && !isWithin(inputPath, folder)) throw error;
      const input = await standInForSecretInput(error, inputPath, reference.entry, {
        root: options.top,
        gitSource: options.gitSource,
      });
      unreadSecretInputs.push(input);
      return input.standIn;
    }
    const inputs = references
      .filter(({ role }) => role === "yaml" || role === "raw")
      .map(
        async (reference) =>
          [
            reference.path,
            await readInput(reference, folder).catch((error: unknown) => standInOrThrow(error, reference)),
          ] as const,
      );
    await awaitInOrder<unknown>([...resources, ...inputs]);
    const parts = [...(await Promise.all(resources)), ...generatedFiles];
    for (const [index, { entry }] of resourceReferences.entries())
      if (typeof parts[index] === "string") folders.push([parts[index], entry]);
    for (const [childFolder] of folders) inheritNamespace(folder, childFolder, namespace);
    return {
      file,
      // Drop these fields, for which kustomize would run Helm or plugins. Their objects are already among the
      // resources.
      fields: new Map([...fields].filter(([name]) => !["helmCharts", "helmGlobals", "generators"].includes(name))),
      isEditedByDeployer: [...fields].some(([name, field]) => originalFields.get(name) !== field),
      isComponent: fields.get("kind")?.value === "Component",
      resources: parts.flatMap((part) => (part instanceof RenderError ? [] : part)),
      components,
      inputs: new Map(await Promise.all(inputs)),
      folders,
      leftOut: [...generatedFiles, ...parts].find((part) => part instanceof RenderError),
      generatorGaps,
      unreadSecretInputs,
    };
  };
}

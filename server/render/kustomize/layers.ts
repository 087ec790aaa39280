/** Reads the tree of kustomizations below a folder, with all files that they name. Remote entries and charts become ordinary resources. */
import { stat } from "node:fs/promises";
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap, stringAt } from "../../../shared/fieldpath/value.ts";
import { isWithin } from "../../files/findFiles.ts";
import { kustomizationNames } from "../../files/kustomization.ts";
import { withDiskTimeout } from "../../files/regularFile.ts";
import { getFields, type LocatedValue, listItems, locateGeneratedText, parseLocatedDocuments } from "../locatedValues.ts";
import { Refused } from "../model.ts";
import type { ChartInflater } from "./helmCharts.ts";
import { createInputFiles, describeReadError, isFile, maxBytes, refuse } from "./inputFiles.ts";
import { isHarmlessTransformer, isInline, isRemote, listReferences, type PathReference, refuseUnknown } from "./kustomizationFields.ts";
import { type BuildOverrides, isLayer, type Layer, type NamedFile, type ReadOptions } from "./layerModel.ts";
import { createRemoteEntries, type RemoteEntries } from "./remoteEntries.ts";

const maxLayers = 1_000;
/** The size charged for each layer in addition to its files. */
const layerBytes = 1_000;

/** A kustomization whose folders are not read yet. */
interface ReadLayer extends Omit<Layer, "resources" | "components"> {
  /** A string is a folder. */
  readonly resources: readonly (string | NamedFile)[];
  readonly components: readonly string[];
}

/** Supplies what is not in the repository. */
export interface ExternalInputs {
  readonly remotes: RemoteEntries;
  readonly charts?: ChartInflater;
}

/** Throws `Refused`. */
export async function readLayers(
  folder: string,
  options: ReadOptions,
  external: ExternalInputs = { remotes: createRemoteEntries({}) },
): Promise<{
  readonly root: Layer;
  readonly files: ReadonlyMap<string, string>;
  readonly leftOut: Refused | undefined;
}> {
  const reader = await createReader(options, external);
  const read = new Map<string, ReadLayer>();
  for (let next = new Map<string, LocatedValue | undefined>([[folder, undefined]]); next.size > 0; ) {
    const found = await Promise.all(
      [...next].map(
        async ([at, referrer]) => [at, await reader.layer(at, referrer, at === folder ? options.overrides : undefined)] as const,
      ),
    );
    next = new Map();
    for (const [at, { layer, folders }] of found) {
      read.set(at, layer);
      for (const [below, referrer] of folders) next.set(below, referrer);
    }
    for (const at of read.keys()) next.delete(at);
    const [referrer] = next.values();
    if (referrer !== undefined && read.size + next.size > maxLayers)
      refuse("tooLarge", `more than ${maxLayers} kustomizations belong to this one`, referrer);
  }
  const layers = new Map<string, Layer>();
  /** The expanded size of each layer, counting shared layers once per use. Diamond-shaped includes grow exponentially. */
  const sizes = new Map<Layer, number>();
  const assemble = (at: string, above: readonly string[]): Layer => {
    const cached = layers.get(at);
    if (cached !== undefined) return cached;
    const layer = read.get(at) as ReadLayer;
    // Including an ancestor folder also counts as a cycle.
    if (above.some((user) => isWithin(user, at)))
      throw new Refused("broken", "kustomize refuses a kustomization that uses itself or a folder around it", layer.file);
    const users = [...above, at];
    const resources = layer.resources.map((one) => (typeof one === "string" ? assemble(one, users) : one));
    const components = layer.components.map((one) => assemble(one, users));
    const assembled = { ...layer, resources, components };
    const below = [...resources, ...components].map((one) => (isLayer(one) ? (sizes.get(one) ?? 0) : one.content.length));
    const size = below.reduce((sum, one) => sum + one, layerBytes);
    if (size > maxBytes) throw new Refused("tooLarge", "this kustomization uses others too many times over", layer.file);
    sizes.set(assembled, size);
    layers.set(at, assembled);
    return assembled;
  };
  return { root: assemble(folder, []), files: reader.texts, leftOut: reader.leftOut[0] };
}

interface Reader {
  readonly texts: ReadonlyMap<string, string>;
  /** The reasons why remote resources were omitted. */
  readonly leftOut: readonly Refused[];
  /** The kustomization in a folder, and the folders that it names. */
  layer(
    folder: string,
    referrer: LocatedValue | undefined,
    overrides: BuildOverrides | undefined,
  ): Promise<{ readonly layer: ReadLayer; readonly folders: readonly (readonly [folder: string, by: LocatedValue])[] }>;
}

async function createReader(options: ReadOptions, { remotes, charts }: ExternalInputs): Promise<Reader> {
  const { open = new Map<string, string>() } = options;
  const { texts, read: readOnce, add, nextId, resolveLinks } = await createInputFiles(options, remotes.findRoot);
  /** By folder, the namespace that it inherits for its charts. */
  const namespaces = new Map<string, string | undefined>();
  const conflicting = new Set<string>();
  const leftOut: Refused[] = [];

  async function locate({ path: name, part }: PathReference, folder: string): Promise<string> {
    if (isRemote(name)) return remotes.resolve(name, part);
    if (path.isAbsolute(name)) refuse("outside", `${name} is an absolute path`, part);
    const target = path.resolve(name.includes("..") ? await resolveLinks(folder) : folder, name);
    if (remotes.findRoot(target) !== remotes.findRoot(folder)) refuse("outside", `${name} lies outside of the repository`, part);
    return target;
  }

  /** A remote resource that is not available leaves the others to be checked. */
  function leaveOut(error: unknown): undefined {
    if (!(error instanceof Refused) || error.refusal.code !== "remote") throw error;
    leftOut.push(error);
  }

  async function inflateCharts(fields: Layer["fields"], folder: string, namespace: string | undefined): Promise<readonly NamedFile[]> {
    const list = fields.get("helmCharts");
    const home = stringAt(fields.get("helmGlobals")?.value, "chartHome") || "charts";
    const locateValues = async (part: LocatedValue): Promise<string> =>
      (await readInput({ path: String(part.value), role: "raw", part }, folder))[1].file;
    const files: NamedFile[] = [];
    for (const entry of list === undefined ? [] : listItems(list)) {
      if (charts === undefined) refuse("helm", "its Helm charts are not rendered", entry);
      if (conflicting.has(folder) && !stringAt(entry.value, "namespace"))
        refuse("helm", "the chart inherits several namespaces in one build", entry);
      const chartHome = await locate({ path: home, role: "raw", part: entry }, folder);
      const [text = "", top = options.top] = [texts.get(entry.text.file), remotes.findRoot(folder)];
      const generated = await charts.inflate({ entry, text, chartHome, top, namespace, locate: locateValues }).catch(leaveOut);
      if (generated !== undefined) files.push(add(generated.file, generated.text));
    }
    return files;
  }

  function passNamespace(from: string, to: string, namespace: string | undefined): void {
    if (conflicting.has(from) || (namespaces.has(to) && namespaces.get(to) !== namespace)) conflicting.add(to);
    namespaces.set(to, namespace);
  }

  async function readInput(one: PathReference, folder: string): Promise<readonly [string, NamedFile]> {
    const file = await locate(one, folder);
    if (!options.loadsOutsideRoot && !isRemote(one.path) && !isWithin(file, folder))
      refuse("outside", `kubectl refuses ${one.path}, which lies outside of the kustomization's folder`, one.part);
    return [one.path, await readOnce(file, one.role !== "raw", one.part)];
  }

  async function refusePlugin(part: LocatedValue, folder: string): Promise<void> {
    const one: PathReference = { path: String(part.value), role: "yaml", part };
    const isOneFile = typeof part.value === "string" && !isInline(part.value) && (await isFile(await locate(one, folder)));
    const [, file] = isOneFile ? await readInput(one, folder) : [];
    if (file?.documents.every(({ value }) => isHarmlessTransformer(value)) !== true)
      refuse("plugin", "of transformers only kustomize's own for labels, annotations, names, images and replicas are run", part);
  }

  /** The fields of the kustomization in a folder, and its file. */
  async function readKustomization(
    folder: string,
    referrer: LocatedValue | undefined,
    overrides: BuildOverrides | undefined,
  ): Promise<Pick<Layer, "file" | "id" | "fields">> {
    const exists = await Promise.all(kustomizationNames.map((name) => isFile(path.join(folder, name))));
    const [name, other] = kustomizationNames.filter((_, index) => exists[index]);
    if (name === undefined) {
      if (overrides?.listResources === undefined) {
        const problem = await withDiskTimeout(() => stat(folder)).then(() => "has no kustomization.yaml", describeReadError);
        refuse("broken", `${path.basename(folder)} ${problem}`, referrer ?? overrides?.at, folder);
      }
      const [generated] = parseLocatedDocuments(
        printJson(new Map([["resources", await overrides.listResources()]])),
        locateGeneratedText(overrides.at),
      );
      return {
        file: path.join(folder, "kustomization.yaml"),
        id: nextId(),
        fields: generated === undefined ? new Map() : getFields(generated),
      };
    }
    if (other !== undefined) refuse("broken", `${path.basename(folder)} has both ${name} and ${other}`, referrer, folder);
    const file = path.join(folder, name);
    const { id, documents } = await readOnce(file, true, referrer);
    const [document] = documents;
    if (document === undefined || documents.length > 1 || !isMap(document.value))
      throw new Refused("broken", "a kustomization is one YAML document", file);
    return { file, id, fields: getFields(document) };
  }

  return {
    texts,
    leftOut,
    async layer(folder, referrer, overrides) {
      const { fields: own, ...kustomization } = await readKustomization(folder, referrer, overrides);
      const fields = overrides?.edit(own) ?? own;
      refuseUnknown(fields);
      const transformers = fields.get("transformers");
      for (const entry of transformers === undefined ? [] : listItems(transformers)) await refusePlugin(entry, folder);
      const named = listReferences(fields);
      const folders: (readonly [string, LocatedValue])[] = [];
      const components: string[] = [];
      for (const one of named.filter(({ role }) => role === "component")) {
        const at = await locate(one, folder);
        folders.push([at, one.part]);
        components.push(at);
      }
      const namespace = stringAt(fields.get("namespace")?.value) || namespaces.get(folder);
      const inflated = await inflateCharts(fields, folder, namespace);
      const resources = named
        .filter(({ role }) => role === "resource")
        .map(async (one) => {
          const at = await locate(one, folder).catch(leaveOut);
          if (at === undefined) return [];
          if (open.has(at) || (await isFile(at))) return (await readInput(one, folder))[1];
          folders.push([at, one.part]);
          return at;
        });
      const inputs = named.filter(({ role }) => role === "yaml" || role === "raw").map((one) => readInput(one, folder));
      const isComponent = fields.get("kind")?.value === "Component";
      // Awaited together, so that no rejection goes unhandled.
      const [listed, read] = await Promise.all([Promise.all(resources), Promise.all(inputs)]);
      for (const [below] of folders) passNamespace(folder, below, namespace);
      const withoutCharts = new Map([...fields].filter(([name]) => name !== "helmCharts" && name !== "helmGlobals"));
      return {
        layer: {
          ...kustomization,
          fields: withoutCharts,
          isEdited: [...fields].some(([name, part]) => own.get(name) !== part),
          isComponent,
          resources: [...listed.flat(), ...inflated],
          components,
          inputs: new Map(read),
        },
        folders,
      };
    },
  };
}

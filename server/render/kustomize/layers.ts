/** Reads the tree of kustomizations below a folder, with all files that they name. Nothing is run or fetched. */
import { stat } from "node:fs/promises";
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap } from "../../../shared/fieldpath/value.ts";
import { isWithin } from "../../files/findFiles.ts";
import { kustomizationNames } from "../../files/kustomization.ts";
import { inTime } from "../../files/regularFile.ts";
import { documentsIn, fieldsOf, inPlaceOf, itemsOf, type LocatedValue, placeOf } from "../locatedValues.ts";
import { Refused } from "../model.ts";
import { createInputFiles, isFile, maxBytes, refuse, unreadWords } from "./inputFiles.ts";
import { isHarmlessTransformer, isInline, isRemote, type Named, namedIn, refuseUnknown } from "./kustomizationFields.ts";
import { type BuildOverrides, isLayer, type Layer, type NamedFile, type ReadOptions } from "./layerModel.ts";

const maxLayers = 1_000;
/** What a layer takes besides the files that it lists. */
const layerBytes = 1_000;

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
  readonly leftOut: Refused | undefined;
}> {
  const reader = await createReader(options);
  const read = new Map<string, ReadLayer>();
  for (let next = new Map<string, LocatedValue | undefined>([[folder, undefined]]); next.size > 0; ) {
    const found = await Promise.all(
      [...next].map(async ([at, by]) => [at, await reader.layer(at, by, at === folder ? options.overrides : undefined)] as const),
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
  return { root: assemble(folder, []), files: reader.texts, leftOut: reader.leftOut[0] };
}

interface Reader {
  readonly texts: ReadonlyMap<string, string>;
  /** Why resources are missing that lie elsewhere. */
  readonly leftOut: readonly Refused[];
  /** The kustomization in a folder, and the folders that it names. */
  layer(
    folder: string,
    by: LocatedValue | undefined,
    overrides: BuildOverrides | undefined,
  ): Promise<{ readonly layer: ReadLayer; readonly folders: readonly (readonly [folder: string, by: LocatedValue])[] }>;
}

async function createReader(options: ReadOptions): Promise<Reader> {
  const { open = new Map<string, string>() } = options;
  const { texts, read: readOnce, nextId } = await createInputFiles(options);
  const leftOut: Refused[] = [];

  /** What is named, where it is: relative to the folder and in the repository. */
  function locate({ path: name, part }: Named, folder: string): string {
    if (isRemote(name)) throw elsewhere(name, part);
    if (path.isAbsolute(name)) refuse("outside", `${name} is an absolute path`, part);
    return path.resolve(folder, name);
  }

  async function input(one: Named, folder: string): Promise<readonly [string, NamedFile]> {
    const file = locate(one, folder);
    if (!options.overrides?.loadsOutsideRoot && !isWithin(file, folder))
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
    overrides: BuildOverrides | undefined,
  ): Promise<Pick<Layer, "file" | "id" | "fields">> {
    const there = await Promise.all(kustomizationNames.map((name) => isFile(path.join(folder, name))));
    const [name, other] = kustomizationNames.filter((_, index) => there[index]);
    if (name === undefined) {
      if (overrides?.listResources === undefined) {
        const problem = await inTime(() => stat(folder)).then(() => "has no kustomization.yaml", unreadWords);
        refuse("broken", `${path.basename(folder)} ${problem}`, by ?? overrides?.at, folder);
      }
      const [made] = documentsIn(printJson(new Map([["resources", await overrides.listResources()]])), inPlaceOf(overrides.at));
      return { file: path.join(folder, "kustomization.yaml"), id: nextId(), fields: made === undefined ? new Map() : fieldsOf(made) };
    }
    if (other !== undefined) refuse("broken", `${path.basename(folder)} has both ${name} and ${other}`, by, folder);
    const file = path.join(folder, name);
    const { id, documents } = await readOnce(file, true, by);
    const [document] = documents;
    if (document === undefined || documents.length > 1 || !isMap(document.value))
      throw new Refused("broken", "Not checked: a kustomization is one YAML document", file);
    return { file, id, fields: fieldsOf(document) };
  }

  return {
    texts,
    leftOut,
    async layer(folder, by, overrides) {
      const { fields: own, ...kustomization } = await kustomizationIn(folder, by, overrides);
      const fields = overrides?.edit(own) ?? own;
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
      // Awaited together, so that no rejection goes unhandled.
      const [listed, read] = await Promise.all([Promise.all(resources), Promise.all(inputs)]);
      return {
        layer: { ...kustomization, fields, isComponent, resources: listed.flat(), components, inputs: new Map(read) },
        folders,
      };
    },
  };
}

function elsewhere(name: string, part: LocatedValue): Refused {
  const { file, value } = placeOf(part);
  return new Refused("remote", `Not checked: ${name} is elsewhere, and nothing is fetched. Copy it into the repository`, file, value);
}

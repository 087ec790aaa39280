/**
 * Builds the sanitized copy of a kustomization tree that kustomize runs on. Kustomizations are regenerated from their parsed form
 * and files are renamed, so that nothing can reference a path outside the copy.
 */
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { extractEmbeddedText, getFields, type LocatedValue, listItems, parseLocatedDocuments } from "../locatedValues.ts";
import { Refused } from "../model.ts";
import { isInline, parseFileSource } from "./kustomizationFields.ts";
import { isLayer, type Layer, type NamedFile } from "./layerModel.ts";
import type { Sentinels } from "./sentinels.ts";

const maxCopies = 12;

/** File contents by path, and the folder to build. */
export interface Copy {
  readonly folder: string;
  readonly files: ReadonlyMap<string, string | Buffer>;
  /** Returns the original of a copied path, given relative to `folder`. */
  findOriginal(path: string): Layer | NamedFile | undefined;
}

/**
 * `isLeftOut`: files to omit from the copy. `sentinels`: replaces values with sentinels that identify their source;
 * with "origins", objects get origin annotations instead.
 */
export function createCopy(
  root: Layer,
  isLeftOut: (documents: readonly LocatedValue[]) => boolean,
  sentinels?: Sentinels | "origins",
): Copy {
  return buildCopy(root, isLeftOut, sentinels === "origins" ? undefined : sentinels, sentinels === "origins");
}

function buildCopy(
  root: Layer,
  isLeftOut: (documents: readonly LocatedValue[]) => boolean,
  sentinels: Sentinels | undefined,
  addsOrigins: boolean,
): Copy {
  const files = new Map<string, string | Buffer>();
  const origins = new Map<string, Layer | NamedFile>();
  const done = new Set<Layer>();
  let copies = 0;

  /** Counts JSON patch `copy` operations, each of which can double an object's size. */
  function countCopies(patches: readonly LocatedValue[]): void {
    copies += patches.flatMap(listItems).filter(({ value }) => stringAt(value, "op") === "copy").length;
    if (copies > maxCopies) throw new Refused("tooLarge", `its patches copy more than ${maxCopies} times`, root.file);
  }

  function write(layer: Layer): void {
    if (done.has(layer)) return;
    done.add(layer);
    // Write outer layers last, so that their sentinels get the higher numbers.
    for (const below of [...layer.resources, ...layer.components]) if (isLayer(below)) write(below);
    const at = `${getFolderName(layer)}/kustomization.yaml`;
    origins.set(at, layer);
    files.set(at, `${printJson(regenerate(layer))}\n`);
  }

  function regenerate(layer: Layer): Value {
    const put = (file: NamedFile, kind: string, marked: ((sentinels: Sentinels) => string) | undefined): string => {
      const name = `${kind}${file.id}.yaml`;
      const at = `${getFolderName(layer)}/${name}`;
      origins.set(at, file);
      if (!files.has(at)) files.set(at, sentinels === undefined || marked === undefined ? file.content : marked(sentinels));
      return `./${name}`;
    };
    const input = (name: Value, kind: string, marked?: (sentinels: Sentinels, file: NamedFile) => string): Value => {
      const file = typeof name === "string" ? layer.inputs.get(name) : undefined;
      return file === undefined ? name : put(file, kind, marked && ((marker) => marked(marker, file)));
    };
    const patchFile = (name: Value): Value => {
      countCopies((typeof name === "string" && layer.inputs.get(name)?.documents) || []);
      return input(name, "patch", (marker, { documents }) => marker.documents(documents, "patches"));
    };
    const patchText = (part: LocatedValue): Value => {
      const { text, location } = extractEmbeddedText(part);
      const documents = parseLocatedDocuments(text, location);
      countCopies(documents);
      return sentinels === undefined ? part.value : sentinels.documents(documents, "patches");
    };
    const marked = (part: LocatedValue): Value => sentinels?.value(part) ?? part.value;
    const markedFields = (part: LocatedValue): Value => mapFieldValues(part, marked);
    const patch = (entry: LocatedValue): Value =>
      mapFieldValues(entry, (part, name) => (name === "path" ? patchFile(part.value) : name === "patch" ? patchText(part) : part.value));
    const options = (part: LocatedValue): Value =>
      mapFieldValues(part, (below, name) => (name === "labels" || name === "annotations" ? markedFields(below) : below.value));

    const literal = (part: LocatedValue): Value => {
      const [key = ""] = String(part.value).split("=", 1);
      return sentinels === undefined ? part.value : `${key}=${sentinels.literal(part)}`;
    };
    const content = (part: LocatedValue): Value => {
      const { key, path } = parseFileSource(String(part.value));
      return `${key}=${String(input(path, "content", (marker, file) => marker.content(file)))}`;
    };
    const variables = (part: LocatedValue): Value => input(part.value, "variables", (marker, file) => marker.variables(file));
    const generator = (entry: LocatedValue): Value => {
      const written = mapFieldValues(entry, (part, name) => {
        if (name === "literals") return listItems(part).map(literal);
        if (name === "files") return listItems(part).map(content);
        if (name === "envs") return listItems(part).map(variables);
        if (name === "env") return variables(part);
        return name === "options" ? options(part) : part.value;
      });
      if (sentinels === undefined || !isMap(written)) return written;
      const literals = written.get("literals");
      return new Map([...written, ["literals", [...(Array.isArray(literals) ? (literals as Value[]) : []), `${sentinels.key(entry)}=`]]]);
    };
    const image = (entry: LocatedValue): Value =>
      mapFieldValues(entry, (part, name) => (name === "newTag" || name === "digest" || name === "tagSuffix" ? marked(part) : part.value));
    const count = (entry: LocatedValue): Value => mapFieldValues(entry, (part, name) => (name === "count" ? marked(part) : part.value));
    const inTransformer = (part: LocatedValue, name: string): Value => {
      if (name === "labels" || name === "annotations") return markedFields(part);
      return name === "imageTag" ? image(part) : name === "replica" ? count(part) : part.value;
    };
    /** Regenerate transformers too, so that kustomize sees only what we parsed. */
    const transformer = ({ value }: LocatedValue): Value => {
      const { id, documents = [] } = layer.inputs.get(String(value)) ?? {};
      const name = `transformer${id}.yaml`;
      files.set(
        `${getFolderName(layer)}/${name}`,
        documents.map((one) => `${printJson(mapFieldValues(one, inTransformer))}\n`).join("---\n"),
      );
      return `./${name}`;
    };

    const resource = (one: Layer | NamedFile): string =>
      isLayer(one) ? `../${getFolderName(one)}` : put(one, "object", (marker) => marker.documents(one.documents, "objects"));
    const resources = layer.resources.filter((one) => isLayer(one) || !isLeftOut(one.documents));
    const written = new Map<string, Value>([
      ["resources", (addsOrigins ? resources : joinConsecutiveFiles(resources)).map(resource)],
      ["components", layer.components.map((one) => `../${getFolderName(one)}`)],
    ]);
    for (const [name, part] of layer.fields) {
      const entries = (write: (entry: LocatedValue) => Value): Value => listItems(part).map(write);
      if (part.value === null) continue;
      switch (name) {
        case "resources":
        case "bases":
        case "components":
          break;
        case "crds":
        case "configurations":
          written.set(
            name,
            entries(({ value }) => input(value, "other")),
          );
          break;
        case "openapi":
          written.set(
            name,
            mapFieldValues(part, ({ value }, key) => (key === "path" ? input(value, "other") : value)),
          );
          break;
        case "patches":
        case "patchesJson6902":
          written.set(name, entries(patch));
          break;
        case "patchesStrategicMerge":
          written.set(
            name,
            entries((entry) => (isInline(entry.value) ? patchText(entry) : patchFile(entry.value))),
          );
          break;
        case "replacements":
          written.set(
            name,
            entries((entry) => mapFieldValues(entry, ({ value }, key) => (key === "path" ? input(value, "other") : value))),
          );
          break;
        case "configMapGenerator":
        case "secretGenerator":
          written.set(name, entries(generator));
          break;
        case "generatorOptions":
          written.set(name, options(part));
          break;
        case "images":
        case "imageTags":
          written.set(name, entries(image));
          break;
        case "replicas":
          written.set(name, entries(count));
          break;
        case "transformers":
          written.set(name, entries(transformer));
          break;
        case "labels":
          written.set(
            name,
            entries((entry) => mapFieldValues(entry, (below, key) => (key === "pairs" ? markedFields(below) : below.value))),
          );
          break;
        case "commonLabels":
        case "commonAnnotations":
          written.set(name, markedFields(part));
          break;
        default:
          written.set(name, part.value);
      }
    }
    if (addsOrigins && layer === root) written.set("buildMetadata", ["originAnnotations"]);
    return written;
  }

  write(root);
  return { folder: getFolderName(root), files, findOriginal: (name) => origins.get(path.posix.join(getFolderName(root), name)) };
}

/** Concatenates consecutive files, since many small files are slow to write, read and delete. */
function joinConsecutiveFiles(resources: Layer["resources"]): Layer["resources"] {
  const groups: (Layer | NamedFile | [NamedFile, ...NamedFile[]])[] = [];
  for (const one of resources) {
    const last = groups.at(-1);
    if (isLayer(one) || !canConcatenate(one)) groups.push(one);
    else if (Array.isArray(last)) last.push(one);
    else groups.push([one]);
  }
  return groups.map((group) => {
    if (!Array.isArray(group)) return group;
    const text = group.map((file) => file.text).join("---\n");
    return { ...group[0], text, content: Buffer.from(text), documents: group.flatMap((file) => file.documents) };
  });
}

/**
 * Whether concatenation preserves a file's meaning. It doesn't if a trailing newline would join a value or the bytes differ from
 * the decoded text. kustomize also treats a lone List, and content after `---` on the first line, differently.
 */
function canConcatenate({ text, documents }: NamedFile): boolean {
  const areObjects = documents.every(({ value }) => stringAt(value, "kind")?.endsWith("List") === false);
  return documents.length > 0 && areObjects && text.endsWith("\n") && !/^--- |[\uFEFF\uFFFD]/.test(text);
}

/** Transforms each field value of a map. */
function mapFieldValues(part: LocatedValue, change: (field: LocatedValue, name: string) => Value): Value {
  if (!isMap(part.value)) return part.value;
  return new Map([...getFields(part)].map(([name, field]) => [name, change(field, name)]));
}

function getFolderName({ id }: Layer): string {
  return `layer${id}`;
}

/** Collects the fields and delimiters that sentinels must preserve because the tree matches on them. */
export function collectComparedFields(layers: Iterable<Layer>): {
  readonly kept: ReadonlySet<string>;
  readonly delimiters: readonly string[];
} {
  const kept = new Set<string>();
  const delimiters = new Set<string>();
  const scan = (value: Value): void => {
    const visit = (name: string, found: Value): void => {
      if (name === "labelSelector" && found !== "") kept.add("labels");
      if (name === "annotationSelector" && found !== "") kept.add("annotations");
      if (name === "delimiter" && typeof found === "string" && found !== "") delimiters.add(found);
      if (typeof found === "string") for (const [, key = ""] of found.matchAll(/\[([\w./-]+)=/g)) kept.add(key);
      scan(found);
    };
    if (isMap(value)) for (const [name, below] of value) visit(name, below);
    else if (Array.isArray(value)) for (const item of value as readonly Value[]) visit("", item);
  };
  for (const { fields, inputs } of layers) {
    for (const name of ["patches", "patchesJson6902", "replacements"]) scan(fields.get(name)?.value ?? null);
    for (const { documents } of inputs.values()) for (const { value } of documents) if (stringAt(value, "kind") === undefined) scan(value);
  }
  return { kept, delimiters: [...delimiters] };
}

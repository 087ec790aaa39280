/** Parses the YAML that Helm reads and prints. Helm reports invalid input itself, and accepts duplicate keys. */
import { isList, isMap, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { readTrees, splitDocuments } from "../../../shared/manifest/documents.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { memoize } from "../../../shared/ownership/memoize.ts";
import { evaluate } from "../../../shared/yaml/evaluate.ts";
import { YamlError } from "../../../shared/yaml/node.ts";
import { groupBy } from "../../common/groupBy.ts";
import { getFields, type LocatedValue, listItems, locateWholeFile, type TextLocation } from "../locatedValues.ts";
import { type ChartFile, getText } from "./chartFiles.ts";

/** An object as Helm prints it. */
export interface HelmObject {
  readonly part: LocatedValue;
  /** The document that the part's offsets refer to. */
  readonly text: string;
  /** The source template, such as "shop/templates/deployment.yaml". */
  readonly template: string;
}

export interface HelmOutput {
  readonly objects: readonly HelmObject[];
  /** The templates whose output could not be parsed. */
  readonly unreadable: readonly string[];
}

/** The valid, non-empty documents of a file. */
export const parseFile: (file: ChartFile) => readonly LocatedValue[] = memoize((file) => {
  const location = locateWholeFile(file.file, getText(file));
  return splitDocuments(getText(file)).flatMap(({ text, start: offset }) => {
    const toFileRange = ({ start, end }: Range): Range => ({ start: start + offset, end: end + offset });
    return parseDocument(text, { ...location, toFileRange }) ?? [];
  });
});

/** Documents that are also in `previous` are not parsed again. */
export function parseOutput(output: string, previous: readonly HelmObject[] = []): HelmOutput {
  const parsed = groupBy(previous, ({ text }) => text);
  const unreadable: string[] = [];
  let template = "";
  const objects = splitDocuments(output).flatMap(({ text }) => {
    // A file in crds/ has one such comment for all its documents.
    template = /^# Source: (.*)$/m.exec(text)?.[1] ?? template;
    const same = parsed.get(text);
    if (same?.length === 1) return same;
    const roots = parseDocument(text, locateWholeFile("", text));
    if (roots === undefined) unreadable.push(template);
    return (roots ?? []).flatMap(flattenList).map((part) => ({ part, text, template }));
  });
  return { objects, unreadable };
}

/** For each object, the same one in another run's output. */
export function matchObjects(objects: readonly HelmObject[], others: readonly HelmObject[]): readonly (HelmObject | undefined)[] {
  const kindKey = ({ part, template }: HelmObject): string => `${template} ${stringAt(part.value, "kind")}`;
  const nameKey = (one: HelmObject): string =>
    [kindKey(one), ...["namespace", "name"].map((key) => stringAt(one.part.value, "metadata", key))].join(" ");
  const [ownByKind, othersByKind, othersByName] = [groupBy(objects, kindKey), groupBy(others, kindKey), groupBy(others, nameKey)];
  return objects.map((one) => {
    const [own = [], theirs = []]: readonly (readonly HelmObject[] | undefined)[] = [
      ownByKind.get(kindKey(one)),
      othersByKind.get(kindKey(one)),
    ];
    const named = othersByName.get(nameKey(one));
    // A sentinel or a random value may be a part of the name.
    return named?.length === 1 ? named[0] : own.length === theirs.length ? theirs[own.indexOf(one)] : undefined;
  });
}

/** The rest of the line on which a field begins, where the comments of an instrumented template are. */
export function readLineEnd(text: string, { key, node }: LocatedValue): string {
  const from = key?.end ?? node.start;
  const feed = text.indexOf("\n", from);
  const end = feed < 0 ? text.length : feed;
  return text.slice(node.kind === "scalar" && node.end <= end ? node.end : from, end);
}

function flattenList(part: LocatedValue): readonly LocatedValue[] {
  const value: Value = part.value;
  if (!isMap(value)) return [];
  if (!isList(value.get("items")) && value.get("kind") !== "List") return [part];
  const items = getFields(part).get("items");
  return items === undefined ? [] : listItems(items).flatMap(flattenList);
}

function parseDocument(text: string, location: TextLocation): readonly LocatedValue[] | undefined {
  const { roots, error } = readTrees(text);
  if (error !== undefined) return undefined;
  try {
    return roots
      .map((node) => ({ value: evaluate(node).value, node, key: undefined, text: location }))
      .filter(({ value }) => value !== null);
  } catch (thrown) {
    if (thrown instanceof YamlError) return undefined;
    throw thrown;
  }
}

/**
 * Parses the YAML that Helm reads and prints. Like Helm, it accepts duplicate keys. Invalid input is left for Helm to
 * report.
 */

import { isList, isMap, listAt, stringAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import { evaluateTrees, parseDocumentTrees, splitDocuments } from "../../../../shared/manifest/documents.ts";
import { groupBy, memoize } from "../../../../shared/util/collections.ts";
import { YamlError } from "../../../../shared/yaml/node.ts";
import {
  getFields,
  type LocatedValue,
  listItems,
  locateWholeFile,
  shiftLocation,
  type TextLocation,
} from "../locatedValues.ts";
import { type ChartFile, getChartFileText } from "./chartFiles.ts";

/** An object as Helm prints it. */
export interface HelmObject {
  readonly locatedValue: LocatedValue;
  /** The text of the YAML document that the offsets in `locatedValue` refer to. */
  readonly text: string;
  /** The source template, such as "shop/templates/deployment.yaml". */
  readonly template: string;
}

export interface HelmOutput {
  readonly objects: readonly HelmObject[];
  /** The templates whose output could not be parsed. */
  readonly unparsableTemplates: readonly string[];
}

/** The valid, non-empty documents of a file. */
export const parseChartYamlFile: (file: ChartFile) => readonly LocatedValue[] = memoize((file) => {
  const location = locateWholeFile(file.file, getChartFileText(file));
  return splitDocuments(getChartFileText(file)).flatMap(
    ({ text, start }) => parseDocument(text, shiftLocation(location, start)) ?? [],
  );
});

/** Parses Helm's output into objects. Documents that are identical in `previousObjects` are not parsed again. */
export function parseHelmOutput(output: string, previousObjects: readonly HelmObject[] = []): HelmOutput {
  const previousByText = groupBy(previousObjects, ({ text }) => text);
  const unparsableTemplates: string[] = [];
  let template = "";
  const objects = splitDocuments(output).flatMap(({ text }) => {
    // A file in crds/ has one `# Source:` comment for all its documents, so a document without one keeps the previous
    // template.
    template = /^# Source: (.*)$/m.exec(text)?.[1] ?? template;
    const previousMatches = previousByText.get(text);
    if (previousMatches?.length === 1) return previousMatches;
    const roots = parseDocument(text, locateWholeFile("", text));
    if (roots === undefined || roots.some(hasNestedList)) unparsableTemplates.push(template);
    return (roots ?? []).flatMap(flattenList).map((part) => ({ locatedValue: part, text, template }));
  });
  return { objects, unparsableTemplates };
}

/** Finds each object's counterpart in the output of another run of Helm. */
export function matchObjectsAcrossRuns(
  objects: readonly HelmObject[],
  otherRunObjects: readonly HelmObject[],
): readonly (HelmObject | undefined)[] {
  const getKindKey = ({ locatedValue, template }: HelmObject): string =>
    `${template} ${stringAt(locatedValue.value, "kind")}`;
  const getNameKey = (object: HelmObject): string =>
    [
      getKindKey(object),
      ...["namespace", "name"].map((key) => stringAt(object.locatedValue.value, "metadata", key)),
    ].join(" ");
  const objectsByKind = groupBy(objects, getKindKey);
  const othersByKind = groupBy(otherRunObjects, getKindKey);
  const othersByName = groupBy(otherRunObjects, getNameKey);
  return objects.map((object) => {
    const namesakes = othersByName.get(getNameKey(object));
    if (namesakes?.length === 1) return namesakes[0];
    // If the name does not identify one object, match by position, since a sentinel or a random value may be part of
    // the name.
    const own = objectsByKind.get(getKindKey(object));
    const others = othersByKind.get(getKindKey(object));
    return own !== undefined && own.length === others?.length ? others[own.indexOf(object)] : undefined;
  });
}

/**
 * Returns the rest of the line on which a field begins, which is where an instrumented template prints its marker
 * comments.
 */
export function readRestOfFieldLine(text: string, { key, node }: LocatedValue): string {
  const keyEnd = key?.end ?? node.start;
  const newlineOffset = text.indexOf("\n", keyEnd);
  const end = newlineOffset < 0 ? text.length : newlineOffset;
  return text.slice(node.kind === "scalar" && node.end <= end ? node.end : keyEnd, end);
}

/**
 * Whether a `List` object has another `List` among its items. Helm prints such a document, but cannot parse it into
 * objects during an install.
 */
function hasNestedList({ value }: LocatedValue): boolean {
  return listAt(value, "items").some((item) => isList(valueAt(item, "items")));
}

function flattenList(locatedValue: LocatedValue): readonly LocatedValue[] {
  const { value } = locatedValue;
  if (!isMap(value)) return [];
  if (!isList(value.get("items")) && value.get("kind") !== "List") return [locatedValue];
  return listItems(getFields(locatedValue).get("items")).flatMap(flattenList);
}

function parseDocument(text: string, location: TextLocation): readonly LocatedValue[] | undefined {
  const trees = evaluateTrees(parseDocumentTrees(text));
  if (trees instanceof YamlError) return undefined;
  return trees.flatMap(({ value, node }) => (value === null ? [] : { value, node, key: undefined, text: location }));
}

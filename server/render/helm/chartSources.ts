/** From a plain and several marked renderings of the same chart to the places of all fields. */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, isMap, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { readTrees, splitDocuments } from "../../../shared/manifest/documents.ts";
import { evaluate } from "../../../shared/yaml/evaluate.ts";
import { YamlError } from "../../../shared/yaml/node.ts";
import { sourceOfPart } from "../kustomize/sources.ts";
import { fieldsOf, itemsOf, type LocatedValue, wholeFile } from "../locatedValues.ts";
import { pointer, type RenderedObject, type Source } from "../model.ts";
import type { TemplateLine, TemplateLines } from "./templateLines.ts";
import { type FoundValue, isMarkable, type ValueSentinels, type WrittenValue } from "./valueSentinels.ts";

/** An object as Helm prints it. */
export interface HelmObject {
  readonly part: LocatedValue;
  /** The text that the part's offsets are of. */
  readonly text: string;
  /** "shop/templates/deployment.yaml" */
  readonly template: string;
}

export interface ChartRenderings {
  readonly plain: readonly HelmObject[];
  readonly withLines: readonly HelmObject[];
  readonly withValues: readonly (readonly HelmObject[])[];
  readonly lines: TemplateLines;
  readonly values: ValueSentinels;
  /** The value that a line of a template names, where it names one. */
  readonly valueOn: (line: TemplateLine) => LocatedValue | undefined;
  /** The value of this name, where there is only one. */
  readonly onlyValueOf: (name: string) => LocatedValue | undefined;
  /** Where a template begins. */
  readonly startOf: (template: string) => TemplateLine | undefined;
}

export function helmObjects(rendered: string): readonly HelmObject[] {
  return splitDocuments(rendered).flatMap(({ text }) => {
    const template = /^# Source: (.*)$/m.exec(text)?.[1] ?? "";
    return readTrees(text).roots.flatMap((node) => {
      const value = evaluated(node);
      const part: LocatedValue = { value, node, key: undefined, text: wholeFile("", text) };
      const items = fieldsOf(part).get("items");
      const objects = items !== undefined && isList(items.value) ? itemsOf(items) : isMap(value) ? [part] : [];
      return objects.map((object) => ({ part: object, text, template }));
    });
  });
}

function evaluated(node: LocatedValue["node"]): Value {
  try {
    return evaluate(node).value;
  } catch (error) {
    if (error instanceof YamlError) return null;
    throw error;
  }
}

export function withChartSources(renderings: ChartRenderings): readonly RenderedObject[] {
  const { plain, withLines, withValues } = renderings;
  const alike = byKindInTemplate(plain);
  const twinsIn = (others: readonly HelmObject[]): ((one: HelmObject) => HelmObject | undefined) => {
    const byName = new Map(others.map((one) => [identityOf(one), one]));
    const byKind = byKindInTemplate(others);
    return (one) => {
      const [own = [], theirs = []] = [alike.get(kindInTemplate(one)), byKind.get(kindInTemplate(one))];
      // A mark may be a part of its name.
      return byName.get(identityOf(one)) ?? (own.length === theirs.length ? theirs[own.indexOf(one)] : undefined);
    };
  };
  const [lineTwin, valueTwins] = [twinsIn(withLines), withValues.map(twinsIn)];
  return plain.map((one) => {
    const twins = valueTwins.flatMap((twin) => twin(one) ?? []).map(({ part }) => part.value);
    const marked = twins.filter((twin) => !equalValues(twin, one.part.value));
    return { value: one.part.value, sources: sourcesOf(one, lineTwin(one), marked, renderings) };
  });
}

function identityOf(object: HelmObject): string {
  const { value } = object.part;
  return [kindInTemplate(object), stringAt(value, "metadata", "namespace"), stringAt(value, "metadata", "name")].join(" ");
}

function byKindInTemplate(objects: readonly HelmObject[]): ReadonlyMap<string, readonly HelmObject[]> {
  const found = new Map<string, HelmObject[]>();
  for (const object of objects) {
    const alike = found.get(kindInTemplate(object));
    if (alike === undefined) found.set(kindInTemplate(object), [object]);
    else alike.push(object);
  }
  return found;
}

function kindInTemplate({ part, template }: HelmObject): string {
  return `${template} ${stringAt(part.value, "kind")}`;
}

/** A field in all renderings. */
interface Field {
  readonly value: Value;
  readonly withLine: LocatedValue | undefined;
  readonly withValues: readonly Value[];
}

function sourcesOf(
  { part, template }: HelmObject,
  lineTwin: HelmObject | undefined,
  valueTwins: readonly Value[],
  { lines, values, valueOn, onlyValueOf, startOf }: ChartRenderings,
): ReadonlyMap<string, Source> {
  const sources = new Map<string, Source>();
  const isSecret = stringAt(part.value, "kind") === "Secret";
  const isEncoded = (at: string): boolean => isSecret && at.startsWith("/data/");

  function ownLine({ key, node }: LocatedValue): TemplateLine | undefined {
    const text = lineTwin?.text ?? "";
    const from = key?.end ?? node.start;
    const feed = text.indexOf("\n", from);
    const end = feed < 0 ? text.length : feed;
    return lines.in(text.slice(node.kind === "scalar" && node.end <= end ? node.end : from, end));
  }

  function markIn({ value, withValues }: Field, at: string): FoundValue | undefined {
    const plain = isEncoded(at) ? decoded : (one: Value): Value => one;
    for (const marked of withValues) {
      const found = values.in(plain(marked), plain(value));
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** `own`: the line that writes just this. `near`: what stands under this name where the values around it are written. */
  function valueSource(
    field: Field,
    at: string,
    name: string,
    own: TemplateLine | undefined,
    near: LocatedValue | undefined,
  ): Source | undefined {
    const found = markIn(field, at);
    if (found !== undefined) {
      // What was encoded or quoted on the way is another value there.
      const isSame = !isEncoded(at) && typeof found.part.value === typeof field.value;
      return { ...sourceOfPart(found.part, field.value), around: isSame ? found.around : undefined };
    }
    const written = own === undefined ? (near ?? (isMarkable(field.value) ? undefined : onlyValueOf(name))) : valueOn(own);
    return written !== undefined && equalValues(written.value, field.value) ? sourceOfPart(written, field.value) : undefined;
  }

  /** The written map or list that a rendered one was made of, as far as what is in it has kept its names. */
  function originOf({ value, withValues }: Field, at: string): WrittenValue | undefined {
    const isItem = isList(value);
    for (const [name, below] of isMap(value) ? value : isItem ? value.entries() : []) {
      const twins = present(withValues, (one) => partIn(one, name));
      const field = { value: below, withLine: undefined, withValues: twins };
      const path = pointer(at, String(name));
      const found = isMap(below) || isList(below) ? originOf(field, path) : markIn(field, path);
      if (found !== undefined && found.name === (isItem ? "" : name)) return found.holder;
    }
    return undefined;
  }

  function visit(field: Field, at: string, name: string, above: TemplateLine | undefined, near: LocatedValue | undefined): void {
    const { value, withLine, withValues } = field;
    const own = withLine && ownLine(withLine);
    const line = own ?? above;
    const byTemplate: Source | undefined = line && { ...line, isText: false, around: undefined };
    const origin = isMap(value) || isList(value) ? originOf(field, at) : undefined;
    const isWhole = origin?.holder !== undefined && equalValues(origin.part.value, value);
    const written = isWhole
      ? sourceOfPart(origin.part, value)
      : isMap(value) || isList(value)
        ? undefined
        : valueSource(field, at, name, own, near);
    const source = written === undefined ? byTemplate : { ...written, ...(line !== undefined && { writtenBy: line }) };
    if (source !== undefined) sources.set(at, source);
    if (isMap(value)) {
      const lineFields = withLine && fieldsOf(withLine);
      const around = origin?.part ?? near;
      const nearby = around && fieldsOf(around);
      for (const [key, below] of value) {
        const twins = { withLine: lineFields?.get(key), withValues: present(withValues, (one) => partIn(one, key)) };
        visit({ value: below, ...twins }, pointer(at, key), key, line, nearby?.get(key));
      }
    } else if (isList(value)) {
      const lineItems = withLine === undefined ? [] : itemsOf(withLine);
      const alike = withValues.filter((one) => isList(one) && one.length === value.length);
      for (const [index, below] of value.entries()) {
        const twins = { withLine: lineItems[index], withValues: present(alike, (one) => partIn(one, index)) };
        visit({ value: below, ...twins }, `${at}/${index}`, "", line, undefined);
      }
    }
  }
  // What a template reads and prints anew has lost the marks of its lines.
  visit({ value: part.value, withLine: lineTwin?.part, withValues: valueTwins }, "", "", startOf(template), undefined);
  return sources;
}

function present<T>(all: readonly T[], look: (one: T) => Value | undefined): readonly Value[] {
  return all.map(look).filter((one) => one !== undefined);
}

function partIn(value: Value, name: string | number): Value | undefined {
  if (typeof name === "number") return isList(value) ? value[name] : undefined;
  return isMap(value) ? value.get(name) : undefined;
}

function decoded(value: Value): Value {
  return typeof value === "string" ? Buffer.from(value, "base64").toString("utf8") : value;
}

/** Compares an object from the plain run with the same object from the traced runs, to find the source of each field. */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, isMap, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { toValueSource } from "../kustomize/sources.ts";
import { getFields, type LocatedValue, listItems } from "../locatedValues.ts";
import { appendToPointer, type Source } from "../model.ts";
import type { Locator } from "./locator.ts";
import type { LineSentinels, TemplateLine } from "./templateLines.ts";
import type { ValueSearch } from "./valueSearch.ts";
import { type FoundValue, isEmpty, isTraceable, type ValueSentinels } from "./valueSentinels.ts";
import { listChildren, type WrittenValue } from "./values.ts";
import { type HelmObject, readLineEnd } from "./yaml.ts";

export interface Tracers {
  readonly lines: LineSentinels;
  readonly values: ValueSentinels;
  readonly search: ValueSearch;
  readonly locator: Locator;
}

/** A field as it appears in the plain run and in each traced run. */
interface Field {
  /** Its JSON pointer. */
  readonly at: string;
  /** Empty for a list item. */
  readonly name: string;
  readonly value: Value;
  readonly withLine: LocatedValue | undefined;
  readonly withValues: readonly Value[];
}

export function locateFields(
  { part }: HelmObject,
  lineTwin: HelmObject | undefined,
  valueTwins: readonly HelmObject[],
  { lines, values, search, locator }: Tracers,
): ReadonlyMap<string, Source> {
  const sources = new Map<string, Source>();
  const isSecret = stringAt(part.value, "kind") === "Secret";

  function findSentinel({ value, withValues, at }: Field): FoundValue | undefined {
    const isEncoded = isSecret && at.startsWith("/data/");
    const all = withValues.flatMap((traced) => (isEncoded ? values.find(decode(traced), decode(value)) : values.find(traced, value)) ?? []);
    const [first] = all;
    // In "repository:tag" an empty tag is still the value to change.
    const found =
      (first?.around?.after ? all.find(({ written, around }) => isEmpty(written.part.value) && around?.before) : first) ?? first;
    if (found === undefined) return undefined;
    const isSameType = isEmpty(found.written.part.value) || typeof found.written.part.value === typeof value;
    return isEncoded || !isSameType ? { ...found, around: undefined } : found;
  }

  /** `sibling`: the value of the same name in the map that the field's parent was made of. */
  function findScalar(field: Field, line: TemplateLine | undefined, sibling: WrittenValue | undefined): FoundValue | undefined {
    const { value, name } = field;
    const traced = findSentinel(field);
    if (traced !== undefined) return traced;
    if (line !== undefined) return asFound(search.findOnLine(line, name, value, locator.scope), value);
    const written = sibling ?? (isTraceable(value) && typeof value === "string" ? undefined : search.findByName(name, locator.scope));
    return written !== undefined && equalValues(written.part.value, value) ? asFound(written, value) : undefined;
  }

  /** The written map or list that a rendered one was made of, as far as its contents kept their names. */
  function findOrigin(field: Field): WrittenValue | undefined {
    for (const child of field.withValues.length === 0 ? [] : listFields({ ...field, withLine: undefined })) {
      const found = isCollection(child.value) ? findOrigin(child) : findSentinel(child)?.written;
      if (found?.name === child.name) return found.parent;
    }
    return undefined;
  }

  function visit(field: Field, parentLine: TemplateLine | undefined, sibling: WrittenValue | undefined): void {
    const { value, withLine, at } = field;
    const ownLine = withLine && lineTwin && lines.find(readLineEnd(lineTwin.text, withLine));
    const line = ownLine ?? parentLine;
    const origin = isCollection(value) ? findOrigin(field) : undefined;
    const isCopy = origin?.parent !== undefined && equalValues(origin.part.value, value);
    const found = isCollection(value) ? asFound(isCopy ? origin : undefined, value) : findScalar(field, ownLine, sibling);
    const enabling = found === undefined && isCollection(value) && ownLine ? search.findSwitch(ownLine, locator.scope) : undefined;
    if (found !== undefined) {
      sources.set(at, locator.locateValue(found, value, line));
    } else if (enabling !== undefined) {
      // The value only turns the field on, so no fix may write the field's contents there.
      const { chartValue: _, ...source } = locator.locateValue({ written: enabling, around: undefined }, value, line);
      sources.set(at, { ...source, isDeclaration: true });
    } else {
      const path = ownLine && !isCollection(value) ? search.findDefaulted(ownLine, locator.scope) : undefined;
      const written =
        line && !isCollection(value) && (ownLine !== undefined || line.isBlock) ? search.findArgument(line, locator.scope) : undefined;
      sources.set(at, {
        ...(written === undefined || isCollection(written.part.value)
          ? locator.locateLine(line)
          : locator.locateValue({ written, around: undefined }, value, line)),
        ...(path && { chartValue: { path, around: { before: "", after: "" }, isDefault: true } }),
      });
    }
    const parent = origin ?? (ownLine?.isBlock ? search.findArgument(ownLine, locator.scope) : sibling);
    for (const child of listFields(field)) visit(child, line, parent && listChildren(parent).get(child.name));
  }

  const withValues = valueTwins.map((twin) => twin.part.value);
  visit({ at: "", name: "", value: part.value, withLine: lineTwin?.part, withValues }, undefined, undefined);
  return sources;
}

function listFields({ at, value, withLine, withValues }: Field): readonly Field[] {
  if (isMap(value)) {
    const fields = withLine && getFields(withLine);
    const maps = withValues.filter(isMap);
    return [...value].map(([name, child]) => ({
      at: appendToPointer(at, name),
      name,
      value: child,
      withLine: fields?.get(name),
      withValues: maps.map((map) => map.get(name)).filter((one) => one !== undefined),
    }));
  }
  if (!isList(value)) return [];
  const items = withLine && listItems(withLine);
  const lists = withValues.filter(isList).filter(({ length }) => length === value.length);
  return value.map((child, index) => ({
    at: `${at}/${index}`,
    name: "",
    value: child,
    withLine: items?.[index],
    withValues: lists.map((list) => list[index] ?? null),
  }));
}

function asFound(written: WrittenValue | undefined, rendered: Value): FoundValue | undefined {
  return written && { written, around: toValueSource(written.part, rendered).around };
}

function isCollection(value: Value): boolean {
  return isMap(value) || isList(value);
}

function decode(value: Value): Value {
  return typeof value === "string" ? Buffer.from(value, "base64").toString("utf8") : value;
}

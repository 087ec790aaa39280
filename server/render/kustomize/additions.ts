/**
 * What Flux and Argo CD add to the kustomization of a folder that they apply.
 * Counterpart in Go: `Generator` of Flux's pkg/kustomize, `Build` of Argo CD's util/kustomize.
 */
import { isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { fieldsAt, fieldsOf, itemsOf, type LocatedValue, listOf, mapOf, textIn } from "../locatedValues.ts";

type Fields = ReadonlyMap<string, LocatedValue>;

/** The object that applies a folder. */
export interface Applying {
  readonly tool: "flux" | "argo";
  /** The `spec` of a Flux Kustomization, or the source of an Argo CD Application. */
  readonly settings: LocatedValue;
  /** The `spec` of either. */
  readonly spec: LocatedValue;
  /** Of each source of variables, in their order, what it sets: undefined where that is secret, or the source is not there. */
  readonly variables: readonly (ReadonlyMap<string, LocatedValue | undefined> | undefined)[];
}

/** The fields of a kustomization as they are built. */
export function withAdditions(own: Fields, { tool, settings }: Applying): Fields {
  const said = fieldsOf(settings);
  return tool === "flux" ? withFlux(own, said) : withArgo(own, fieldsAt(settings, "kustomize"));
}

function withFlux(own: Fields, said: Fields): Fields {
  return new Map([
    ...own,
    ...renamed(said, "targetNamespace", "namespace"),
    ...renamed(said, "namePrefix"),
    ...renamed(said, "nameSuffix"),
    ...renamed(said, "buildMetadata"),
    ...appended(own, said, "patches"),
    ...appended(own, said, "components"),
    ...merged(own, "images", itemsIn(said, "images"), overImage),
  ]);
}

function withArgo(own: Fields, said: Fields): Fields {
  const isSet = ([, { value }]: readonly [string, LocatedValue]): boolean => value !== "" && value !== null;
  const labels = said.get("commonLabels");
  const withoutSelector = said.get("labelWithoutSelector")?.value === true;
  const templates = said.get("labelIncludeTemplates");
  const apart = (pairs: LocatedValue): LocatedValue =>
    mapOf(new Map([["pairs", pairs], ...(templates === undefined ? [] : [["includeTemplates", templates] as const])]), pairs);
  return new Map([
    ...own,
    ...[...renamed(said, "namePrefix"), ...renamed(said, "nameSuffix"), ...renamed(said, "namespace")].filter(isSet),
    ...appended(own, said, "patches"),
    ...appended(own, said, "components"),
    ...merged(own, "images", itemsIn(said, "images").map(imageIn), overImage),
    ...merged(own, "replicas", itemsIn(said, "replicas"), (_, replica) => replica),
    ...(labels === undefined || !withoutSelector ? joined(own, said, "commonLabels") : listed(own, "labels", [apart(labels)])),
    ...joined(own, said, "commonAnnotations"),
  ]);
}

type Entries = readonly (readonly [string, LocatedValue])[];

function renamed(said: Fields, name: string, as = name): Entries {
  const part = said.get(name);
  return part === undefined ? [] : [[as, part]];
}

function appended(own: Fields, said: Fields, name: string): Entries {
  return listed(own, name, itemsIn(said, name));
}

function listed(own: Fields, name: string, more: readonly LocatedValue[]): Entries {
  const [first] = more;
  return first === undefined ? [] : [[name, listOf([...itemsIn(own, name), ...more], own.get(name) ?? first)]];
}

function joined(own: Fields, said: Fields, name: string): Entries {
  const part = said.get(name);
  return part === undefined ? [] : [[name, mapOf(new Map([...fieldsIn(own, name), ...fieldsOf(part)]), own.get(name) ?? part)]];
}

/** A list whose entries are known by their names. `over`: an entry with what another says of it. */
function merged(
  own: Fields,
  name: string,
  more: readonly LocatedValue[],
  over: (entry: LocatedValue, other: LocatedValue) => LocatedValue,
): Entries {
  const nameOf = (entry: LocatedValue): Value | undefined => (isMap(entry.value) ? entry.value.get("name") : undefined);
  const [before, others] = [itemsIn(own, name), new Map(more.map((entry) => [nameOf(entry), entry]))];
  const changed = before.map((entry) => {
    const other = others.get(nameOf(entry));
    return other === undefined ? entry : over(entry, other);
  });
  const names = new Set(before.map(nameOf));
  const added = more.filter((entry) => !names.has(nameOf(entry)));
  return more.length === 0 ? [] : listed(new Map(), name, [...changed, ...added]);
}

/** An image has a tag or a digest: a new one replaces whichever was there. */
function overImage(entry: LocatedValue, other: LocatedValue): LocatedValue {
  const [before, said] = [fieldsOf(entry), fieldsOf(other)];
  const isSet = (name: string): boolean => (said.get(name)?.value ?? "") !== "";
  const versions = ["newTag", "digest"];
  const isVersioned = versions.some(isSet);
  const kept = [...before].filter(([name]) => !(isVersioned && versions.includes(name)));
  return mapOf(new Map([...kept, ...[...said].filter(([name]) => isSet(name))]), entry);
}

/** An image as Argo CD names it: `name=other:tag`, `name:tag`, `name@digest`. */
function imageIn(part: LocatedValue): LocatedValue {
  const text = String(part.value);
  const at = text.indexOf("=") + 1;
  const version = /[:@][^/]*$/.exec(text.slice(at));
  const end = version === null ? text.length : at + version.index;
  const fields: [string, LocatedValue][] = [["name", textIn(part, 0, at === 0 ? end : at - 1)]];
  if (at > 0) fields.push(["newName", textIn(part, at, end)]);
  if (version !== null) fields.push([version[0].startsWith("@") ? "digest" : "newTag", textIn(part, end + 1, text.length)]);
  return mapOf(new Map(fields), part);
}

function itemsIn(fields: Fields, name: string): readonly LocatedValue[] {
  const part = fields.get(name);
  return part === undefined ? [] : itemsOf(part);
}

function fieldsIn(fields: Fields, name: string): Fields {
  const part = fields.get(name);
  return part === undefined ? new Map() : fieldsOf(part);
}

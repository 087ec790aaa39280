/** Random objects of the built-in kinds: applied, wanted and live ones, and strategic merge patches. */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { isList, isMap, type Value, type ValueMap } from "../../shared/fieldpath/value.ts";
import { findBundledKind, listBundledKinds } from "../../shared/schema/bundled.ts";
import type { SchemaType, TypeRef } from "../../shared/schema/model.ts";
import { resolveSchemaType } from "../../shared/schema/resolve.ts";
import type { Draws } from "./draws.ts";
import { drawVersions, named } from "./patches.ts";
import { drawChanged, drawName, drawNumber, drawString, drawValue, mapOf } from "./values.ts";

/** The three objects of a merge. */
export function drawThreeBuiltIns(draws: Draws): ValueMap {
  const all = drawBuiltIn(draws);
  const objects = drawVersions(draws, () => drawVersion(draws, all));
  return draws.chance(15) ? new Map([...objects, ["overwrite", false]]) : objects;
}

/** An object of a built-in kind and a patch with directives, some of them where they belong. */
export function drawStrategicPatch(draws: Draws): ValueMap {
  const all = drawBuiltIn(draws);
  const current = drawVersion(draws, all);
  return mapOf({ current, patch: withDirectives(draws, drawVersion(draws, all), current) });
}

function withDirectives(draws: Draws, patch: Value, live: Value | undefined): Value {
  if (isList(patch)) return patch.map((item, at) => withDirectives(draws, item, isList(live) ? live[at] : undefined));
  if (!isMap(patch)) return draws.chance(4) ? null : patch;
  const directed = new Map<string, Value>();
  for (const [key, value] of patch) {
    const liveValue = isMap(live) ? live.get(key) : undefined;
    const liveItems = isList(liveValue) ? liveValue : [];
    const order = isList(value) && draws.chance(30) ? drawOrder(draws, value, liveItems) : undefined;
    if (order !== undefined) directed.set(`$setElementOrder/${key}`, order);
    // The result is nondeterministic for an item that a patch both adds and deletes.
    const others = liveItems.filter((item) => !isList(value) || !value.some((one) => equalValues(one, item)));
    if (isList(value) && draws.chance(5)) directed.set(`$deleteFromPrimitiveList/${key}`, draws.some(others, 50));
    if (!isList(value) || draws.chance(90)) directed.set(key, withDirectives(draws, value, liveValue));
  }
  if (draws.chance(3)) directed.set("$patch", draws.pick(["delete", "delete", "replace", "merge", "x"]));
  if (draws.chance(3)) directed.set("$retainKeys", draws.chance(5) ? "x" : draws.some(patch.keys(), 5));
  return directed;
}

/** The order of a patch's items among some live ones, by merge key. Go panics at an order of maps without one. */
function drawOrder(draws: Draws, items: readonly Value[], live: readonly Value[]): Value | undefined {
  const all = [...draws.some(live, 50), ...items];
  const key = mergeKeys.find((name) => all.some((item) => isMap(item) && item.has(name)));
  if (key === undefined && all.some(isMap)) return undefined;
  const order = all.map((item) => (isMap(item) && key !== undefined ? mapOf({ [key]: item.get(key) }) : item));
  return draws.chance(5) ? order.reverse() : order;
}

const mergeKeys = [
  "containerPort",
  "port",
  "mountPath",
  "devicePath",
  "topologyKey",
  "ip",
  "uid",
  "type",
  "name",
  "key",
];

function drawVersion(draws: Draws, all: ValueMap): ValueMap {
  return named(drawChanged(draws, all, 3), String(all.get("apiVersion")), String(all.get("kind")));
}

function drawBuiltIn(draws: Draws): ValueMap {
  const all = listBundledKinds();
  const kinds = draws.chance(60) ? all.filter((one) => frequentKinds.includes(one.kind)) : all;
  const { apiVersion, kind } = kinds[draws.below(kinds.length)] ?? { apiVersion: "v1", kind: "Pod" };
  const type = findBundledKind(apiVersion, kind)?.type;
  return named(type === undefined ? null : drawOf(draws, type, 11), apiVersion, kind);
}

const frequentKinds = ["Deployment", "Pod", "Service", "ServiceAccount", "Node", "CronJob", "Ingress"];

/**
 * A value of a type of the bundled schemas, mostly with the merge keys of a list's items. Where there is more below a
 * field, it is drawn more often.
 */
function drawOf(draws: Draws, { schema, type }: SchemaType, depth: number, keys: readonly string[] = []): Value {
  const { map, list, scalar } = resolveSchemaType({ schema, type }) ?? {};
  const below = (ref: TypeRef, itemKeys?: readonly string[]): Value =>
    drawOf(draws, { schema, type: ref }, depth - 1, itemKeys);
  if (draws.below(1000) === 999) return drawValue(draws, 2);
  if (map !== undefined) {
    if (depth <= 0) return new Map();
    const fields = [...map.fields.values()];
    const deep = fields.filter((field) => resolveSchemaType({ schema, type: field.type })?.scalar === undefined);
    const chosen = draws.list(
      5,
      () => {
        const some = draws.chance(70) && deep.length > 0 ? deep : fields;
        return some[draws.below(some.length)]?.name ?? "";
      },
      fields.length > 0 ? 1 : 0,
    );
    const names = new Set([...draws.some(keys, 2), ...chosen]);
    const { element } = map;
    const free = element === undefined ? [] : draws.list(3, () => [drawName(draws), below(element)] as const);
    return new Map([
      ...free,
      ...fields.filter(({ name }) => names.has(name)).map((field) => [field.name, below(field.type)] as const),
    ]);
  }
  if (list !== undefined) return depth <= 0 ? [] : draws.list(4, () => below(list.element, list.keys));
  return scalar === "numeric" ? drawNumber(draws) : scalar === "boolean" ? draws.chance(50) : drawString(draws);
}

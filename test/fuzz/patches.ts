/**
 * Random objects that were applied, are wanted and are live, and random patches: what kubectl works with when it
 * applies client-side.
 */
import { lastAppliedAnnotation } from "../../shared/apply/lastApplied.ts";
import { isList, isMap, type Value, type ValueMap } from "../../shared/fieldpath/value.ts";
import type { Draws } from "./draws.ts";
import { drawChanged, drawName, drawScalar, drawString, drawValue, mapOf } from "./values.ts";

/** The three objects of a merge, of a custom kind. */
export function drawThreeObjects(draws: Draws): ValueMap {
  const all = drawCustom(draws);
  return drawVersions(draws, () => {
    const changed = drawChanged(draws, all);
    return draws.chance(4) ? changed : named(changed, "x.io/v1", draws.chance(1) ? "Bar" : "Foo");
  });
}

/** Often the manifest is still what was applied, or the live object is. */
export function drawVersions(draws: Draws, draw: () => Value): ValueMap {
  const modified = draw();
  const original = draws.chance(30) ? modified : draw();
  return mapOf({ original, modified, current: draws.chance(20) ? original : draw() });
}

export function drawMergePatch(draws: Draws): ValueMap {
  const current = drawCustom(draws);
  return mapOf({
    current,
    patch: withNulls(draws, drawChanged(draws, draws.chance(80) ? current : drawCustom(draws))),
  });
}

function withNulls(draws: Draws, value: Value): Value {
  if (isList(value)) return value.map((item) => withNulls(draws, item));
  if (!isMap(value)) return value;
  return new Map([...value].map(([key, part]) => [key, draws.chance(10) ? null : withNulls(draws, part)]));
}

/** A manifest as it is applied. */
export function drawApplied(draws: Draws): ValueMap {
  const annotations = new Map<string, Value>(
    draws.list(3, () => [drawName(draws), draws.chance(5) ? drawScalar(draws) : drawString(draws)] as const),
  );
  if (draws.chance(25)) annotations.set(lastAppliedAnnotation, drawString(draws));
  const metadata = mapOf({ name: "x", annotations: draws.chance(70) ? annotations : draws.pick([undefined, null]) });
  return mapOf({ object: new Map<string, Value>([...drawCustom(draws), ["metadata", metadata]]) });
}

function drawCustom(draws: Draws): ValueMap {
  const content = draws.list(5, () => [drawName(draws), drawValue(draws, 4)] as const, 1);
  return named(new Map([...content, ["metadata", mapOf({ labels: drawValue(draws, 1) })]]), "x.io/v1", "Foo");
}

/** The value as an object of this kind. */
export function named(value: Value, apiVersion: string, kind: string): ValueMap {
  const object = new Map(isMap(value) ? value : []);
  const metadata = object.get("metadata");
  return object
    .set("apiVersion", apiVersion)
    .set("kind", kind)
    .set("metadata", new Map<string, Value>([...(isMap(metadata) ? metadata : []), ["name", "x"]]));
}

/** An object and operations on it, mostly at existing paths. */
export function drawJsonPatch(draws: Draws): ValueMap {
  const current = drawCustom(draws);
  // Go treats a copy of a null that a patch added as an empty map. It does so for no other null, and nothing relies on
  // it.
  const copies = draws.chance(60);
  const patch = draws.list(4, () => {
    const { path, value } = drawPlace(draws, current);
    const given = draws.chance(50) ? value : drawValue(draws, 2);
    return mapOf({
      op: draws.chance(2) ? "x" : draws.pick(["add", "remove", "replace", "test", "move", copies ? "copy" : "add"]),
      path: draws.chance(1) ? drawScalar(draws) : path,
      from: draws.chance(90) ? drawPlace(draws, current).path : undefined,
      value: copies && given === null ? "a" : given,
    });
  });
  return mapOf({ current, patch: draws.chance(2) ? drawValue(draws, 1) : patch });
}

function drawPlace(draws: Draws, within: Value): { readonly path: string; readonly value: Value } {
  if (draws.chance(2)) return { path: draws.pick(["", "a", "x/a"]), value: within };
  let path = "";
  let value: Value | undefined = within;
  do {
    const steps: readonly string[] = isMap(value)
      ? [...value.keys()]
      : isList(value)
        ? [...value.keys(), "-", "-1", "+0"].map(String)
        : [];
    const step = steps.length === 0 || draws.chance(4) ? drawName(draws) : (steps[draws.below(steps.length)] ?? "");
    path += `/${step.replaceAll("~", "~0").replaceAll("/", "~1")}`;
    value = isMap(value) ? value.get(step) : isList(value) ? value.at(Number(step)) : undefined;
  } while ((isMap(value) || isList(value)) && draws.chance(60));
  return { path, value: value ?? null };
}

/** Indexes the values that a release has or that its chart accepts. */
import type { Value } from "../../../../shared/fieldpath/value.ts";
import type { ValuesProbe } from "../../../desiredState/render/public.ts";
import type { ValueKeys } from "./valueSlots.ts";

export interface KnownValues {
  /** The effective value. Null for a key that the chart accepts and nothing sets, and undefined for an unknown key. */
  get(keys: ValueKeys): Value | undefined;
  /** Whether the user sets the key, in a file or with a flag. */
  isGiven(keys: ValueKeys): boolean;
  /** Whether the chart documents the key, outside the values that all its parts share. */
  isPreferred(keys: ValueKeys): boolean;
  /**
   * Lists the documented keys of the same name that lie in fewer sections of other components, such as `podAnnotations`
   * for `metrics.podAnnotations`.
   */
  listCloserNamesakes(keys: ValueKeys): readonly ValueKeys[];
  /** Lists the keys that pass the test, the likeliest for the object first. */
  listKeys(test: (lastKey: string, value: Value) => boolean): readonly ValueKeys[];
}

interface KnownValue {
  readonly keys: ValueKeys;
  readonly value: Value;
  /** Whether values.yaml has the key, if only in a comment, or the user sets it. */
  readonly isDocumented: boolean;
}

/** Limits the keys for one field, which are probed together. */
const maxKeys = 200;

export function indexKnownValues(probe: ValuesProbe, objectName: string): KnownValues {
  const given = [...probe.passed, ...probe.given];
  const givenKeys = new Set(given.map(({ keys }) => keys.join("\n")));
  const knownValues: readonly KnownValue[] = [
    ...probe.listReferencedKeys().map((keys) => ({ keys, value: null, isDocumented: false })),
    ...probe.listCommentedKeys().map((keys) => ({ keys, value: null, isDocumented: true })),
    ...[...probe.defaults.values(), ...given].map(({ keys, value }) => ({ keys, value, isDocumented: true })),
  ];
  const valuesByKey = new Map(knownValues.map((known) => [known.keys.join("\n"), known]));
  // A chart with several workloads has a section for each, which is usually named like the object.
  const countForeignSections = ({ keys }: Pick<KnownValue, "keys">): number =>
    keys.slice(0, -1).filter((key) => !objectName.replaceAll("-", "").includes(key.replaceAll("-", "").toLowerCase()))
      .length;
  const isGlobal = ({ keys }: KnownValue): boolean => keys.includes("global");
  const compareLikelihood = (a: KnownValue, b: KnownValue): number =>
    Number(b.isDocumented) - Number(a.isDocumented) ||
    Number(isGlobal(a)) - Number(isGlobal(b)) ||
    countForeignSections(a) - countForeignSections(b) ||
    b.keys.length - a.keys.length ||
    String(a.keys.at(-1)).length - String(b.keys.at(-1)).length;
  return {
    get: (keys) => valuesByKey.get(keys.join("\n"))?.value,
    isGiven: (keys) => givenKeys.has(keys.join("\n")),
    isPreferred(keys) {
      const known = valuesByKey.get(keys.join("\n"));
      return known?.isDocumented === true && !isGlobal(known);
    },
    listCloserNamesakes: (keys) =>
      [...valuesByKey.values()]
        .filter((known) => known.keys.at(-1) === keys.at(-1) && known.isDocumented && !isGlobal(known))
        .filter((known) => countForeignSections(known) < countForeignSections({ keys }))
        .sort(compareLikelihood)
        .map((known) => known.keys),
    listKeys: (test) =>
      [...valuesByKey.values()]
        .filter(({ keys, value }) => test(keys.at(-1) ?? "", value))
        .sort(compareLikelihood)
        .slice(0, maxKeys)
        .map(({ keys }) => keys),
  };
}

/**
 * Returns the value that makes a template print `wanted`, if it prints `rendered` for `current` with other text around
 * it or with a constant added. A number stays a number, since the chart's schema may demand that.
 */
export function deriveValue(current: Value | undefined, rendered: Value, wanted: Value): Value | undefined {
  if (typeof current === "number" && typeof rendered === "number" && typeof wanted === "number")
    return current + wanted - rendered;
  if (!["string", "number", "boolean"].includes(typeof current) || current === "") return undefined;
  if (typeof rendered !== "string" || typeof wanted !== "string") return undefined;
  const start = rendered.lastIndexOf(String(current));
  const after = rendered.slice(start + String(current).length);
  if (start < 0 || !wanted.startsWith(rendered.slice(0, start)) || !wanted.slice(start).endsWith(after))
    return undefined;
  const text = wanted.slice(start, wanted.length - after.length);
  if (typeof current === "boolean" && ["true", "false"].includes(text)) return text === "true";
  return typeof current === "number" && String(Number(text)) === text ? Number(text) : text;
}

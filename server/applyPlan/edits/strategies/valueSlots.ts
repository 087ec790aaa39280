/**
 * Finds out which chart values reach a field. Many values get a marker of their own, and one run of Helm shows which
 * markers arrive. The result only selects guesses: each is still verified by rendering the unit.
 */
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { isList, isMap, listScalarTexts, stringAt, type Value, withEntry } from "../../../../shared/fieldpath/value.ts";
import { withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { SchemaType } from "../../../../shared/schema/model.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { type RenderedObject, startsWithKeys } from "../../../desiredState/render/public.ts";
import { findSameValue } from "../../builds/sameObject.ts";

export type ValueKeys = readonly string[];

/** Some charts keep their defaults under a private key, such as Istio's `_internal_defaults_do_not_set`. */
export function isUnderPrivateKey(keys: ValueKeys): boolean {
  return keys.length > 1 && keys[0]?.startsWith("_") === true;
}

export interface ValueWrite {
  readonly keys: ValueKeys;
  /** Undefined deletes the value from the user's file. */
  readonly value: Value | undefined;
}

/** One candidate edit: a set of writes to chart values that are tried together. */
export type Guess = readonly ValueWrite[];

/** Guesses that differ only in how they spell one edit. Once one of them works, the others would do the same. */
export type Spellings = readonly Guess[];

/** A chart value that may reach the field. */
export interface ValueSlot {
  readonly keys: ValueKeys;
  /** A write of the right shape. Its last string or number is replaced by the marker. */
  readonly sample: ValueWrite;
  /** Where the marker must arrive in the object. */
  readonly path: FieldPath;
  readonly guesses: readonly Spellings[];
}

export interface ChartObject {
  readonly unit: RenderedUnit;
  readonly object: RenderedObject;
  readonly type: SchemaType;
}

const maxProbeRuns = 8;
/** Markers have five digits, so that they are valid ports. */
const firstMarker = 57_100;

/**
 * Yields the slots that reach the field, followed by those that could not be probed. The slots of one group are probed
 * together. A value can hide another, as `args` often hides `extraArgs`, so the rest of a group is probed again if the
 * caller asks for more.
 */
export async function* selectSlots(
  target: ChartObject,
  groups: readonly (readonly ValueSlot[])[],
): AsyncGenerator<ValueSlot> {
  // A template may loop over a count, so a count gets no large number.
  const canBeMarked = ({ sample }: ValueSlot): boolean =>
    withMarker(sample.value ?? null, firstMarker) !== undefined && !/replica|count/i.test(sample.keys.at(-1) ?? "");
  const queue: (readonly ValueSlot[])[] = groups.map((group) => group.filter(canBeMarked));
  // A single slot is tried as quickly as it is probed.
  let remainingRuns = queue.flat().length > 1 ? maxProbeRuns : 0;
  for (let slots = queue.shift(); slots !== undefined; slots = queue.shift()) {
    if (slots.length === 0) continue;
    if (remainingRuns-- <= 0) {
      yield* slots;
      continue;
    }
    const batch = selectIndependentSlots(slots);
    const deferred = slots.filter((slot) => !batch.includes(slot));
    const arrived = await probeSlots(target, batch);
    if (arrived === undefined) {
      const middle = Math.ceil(batch.length / 2);
      queue.unshift(...(batch.length > 1 ? [batch.slice(0, middle), batch.slice(middle)] : []), deferred);
    } else {
      yield* arrived;
      queue.unshift(arrived.length === 0 ? deferred : slots.filter((slot) => !arrived.includes(slot)));
    }
  }
  yield* groups.flat().filter((slot) => !canBeMarked(slot));
}

/** Selects slots whose samples do not overwrite each other. */
function selectIndependentSlots(slots: readonly ValueSlot[]): readonly ValueSlot[] {
  const selected: ValueSlot[] = [];
  for (const slot of slots) {
    const { keys } = slot.sample;
    if (!selected.some(({ sample }) => startsWithKeys(keys, sample.keys) || startsWithKeys(sample.keys, keys)))
      selected.push(slot);
  }
  return selected;
}

/** Returns the slots whose markers arrive. Undefined if a marker makes Helm fail, or renames the object. */
async function probeSlots(target: ChartObject, slots: readonly ValueSlot[]): Promise<readonly ValueSlot[] | undefined> {
  const draft = await renderDraft(
    target,
    slots.map(({ sample }, index) => ({ ...sample, value: withMarker(sample.value ?? null, firstMarker + index) })),
  );
  if (draft === undefined) return undefined;
  return slots.filter(({ path }, index) =>
    listScalarTexts(valueAtPath(draft.object, path, target.type)).some((text) =>
      text.includes(String(firstMarker + index)),
    ),
  );
}

/** Replaces the last string or number in a value. Undefined if it has none, or if its last list item has none. */
function withMarker(value: Value, marker: number): Value | undefined {
  if (isList(value)) {
    const item = withMarker(value.at(-1) ?? null, marker);
    return item === undefined ? undefined : value.with(-1, item);
  }
  // A string becomes a valid version, since templates pass a tag to `semverCompare`.
  if (typeof value === "string") return `999.720.${marker}`;
  if (!isMap(value)) return typeof value === "number" ? marker : undefined;
  for (const [key, child] of [...value].toReversed()) {
    const marked = withMarker(child, marker);
    if (marked !== undefined) return withEntry(value, key, marked);
  }
  return undefined;
}

/** The objects as Helm prints them with some writes, and the counterpart of the object in question. */
export interface Draft {
  readonly objects: readonly Value[];
  readonly object: Value;
}

/** Renders a draft with one run of Helm. Undefined if Helm fails or does not print the object. */
export async function renderDraft(
  { unit, object }: Omit<ChartObject, "type">,
  writes: Guess,
): Promise<Draft | undefined> {
  const values = writes.reduce<Value>(
    (all, { keys, value }) => withValueAtKeyPath(all, keys, value ?? null),
    new Map(),
  );
  const objects = (await unit.rendering.renderDraft?.(values, stringAt(object.value, "kind"))) ?? [];
  const counterpart = findSameValue(objects, object.value);
  return counterpart === undefined ? undefined : { objects, object: counterpart };
}

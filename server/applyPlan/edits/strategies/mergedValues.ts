/** Lets a strategy edit a release's values as one tree, whichever files they come from. */

import type { Value } from "../../../../shared/fieldpath/value.ts";
import { isMap } from "../../../../shared/fieldpath/value.ts";
import { withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { ValuesProbe } from "../../../desiredState/render/public.ts";
import { flagValuesName } from "../../../desiredState/render/public.ts";
import type { EditedText } from "../candidate.ts";
import { writeValues } from "./chartValues.ts";
import { listDifferingWrites } from "./tracedValues.ts";
import type { Guess } from "./valueSlots.ts";
import type { YamlLocation } from "./valuesLocation.ts";
import { listValuesLocations } from "./valuesLocation.ts";
export interface MergedValues {
  readonly values: Value;
  /** Lists the edits of the user's files after which the templates see these values, the best first. */
  write(values: Value): readonly EditedText[];
}

/** Undefined unless the unit is a release. */
export function readMergedValues(unit: RenderedUnit): MergedValues | undefined {
  const probe = unit.release && unit.rendering.probeValues?.();
  if (probe === undefined) return undefined;
  const original = mergeValues(probe);
  return {
    values: original,
    write(values) {
      // Only a null removes one of the chart's defaults.
      const writes = listDifferingWrites(original, values, []).map(({ keys, value }) => ({
        keys,
        value: value ?? (probe.defaults.has(keys.join("\n")) ? null : undefined),
      }));
      return listLocations(unit, probe, writes).flatMap((location) => {
        const text = writeValues(unit, location, writes);
        return text === undefined ? [] : { file: location.file, text };
      });
    },
  };
}

/** The values as the templates see them. An empty map overrides nothing, but tells that a loop runs over a map. */
function mergeValues({ defaults, given, passed }: ValuesProbe): Value {
  const values = [...defaults.values(), ...given, ...passed];
  const emptyMaps = values.filter(({ value }) => isMap(value) && value.size === 0);
  return [...emptyMaps, ...values.filter(({ value }) => !isMap(value))].reduce<Value>(
    (all, { keys, value }) => withValueAtKeyPath(all, keys, value),
    new Map(),
  );
}

/** Helm replaces a list, so a copy in a later values file would hide the next edit of the file that has it. */
function listLocations(unit: RenderedUnit, { given }: ValuesProbe, writes: Guess): readonly YamlLocation[] {
  const keyPaths = writes.map(({ keys }) => keys);
  const locations = listValuesLocations(unit, keyPaths);
  const [file, otherFile] = new Set(
    keyPaths.map((keys) => given.findLast((value) => value.keys.join("\n") === keys.join("\n"))?.file),
  );
  const isEarlierFile =
    unit.release?.values.includes(file ?? "") &&
    locations.every((last) => last.file !== file && last.file !== flagValuesName);
  if (file === undefined || otherFile !== undefined || !isEarlierFile) return locations;
  return [{ file, offset: unit.rendering.files.get(file)?.length ?? 0, keys: [] }, ...locations];
}

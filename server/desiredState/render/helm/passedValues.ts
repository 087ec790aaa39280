/** Collects the values that reach Helm from no file: those of `--set` flags, and the stored ones that it reuses. */

import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { createCopyDetector } from "../../../../shared/masking/privateInputs.ts";
import type { RenderedObject, Rendering } from "../model.ts";
import type { HelmInputs } from "./model.ts";
import { listFlagAssignments } from "./valueFlags.ts";

/** Passwords are often passed like this, to keep them out of Git. Undefined if no value is. */
export function markPassedValues(
  { release, layers }: Pick<HelmInputs, "release" | "layers">,
  objects: readonly RenderedObject[],
): Rendering["passedValues"] {
  const stored = layers.find(({ storedRelease }) => storedRelease !== undefined)?.storedRelease?.values?.supplied;
  if (stored === undefined && release.flags.length === 0) return undefined;
  const readValues = (): Value => [
    stored ?? null,
    ...listFlagAssignments(release.flags).map(({ flag, text, value }) => {
      if (value !== undefined) return value;
      return flag === "--set-json" ? parseJson(text).value : text.split(/[{,}]/);
    }),
  ];
  const listPublicTexts = (): readonly string[] => [
    ...layers.map(({ text }) => text),
    // A patch must name its object.
    ...objects.flatMap(({ value }) => stringAt(value, "metadata", "name") ?? []),
    release.namespace,
  ];
  return {
    name: release.flags.length > 0 ? "a --set flag" : "the release's stored values",
    isCopiedBy: createCopyDetector(readValues, listPublicTexts),
  };
}

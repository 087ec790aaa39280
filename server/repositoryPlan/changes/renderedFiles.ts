/** Decides which of the files that a build has loaded can affect its rendered objects. */
import path from "node:path";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { isWithin, toSlashes } from "../../io/files/public.ts";

const chartPartPattern =
  /^(?:(?:templates|crds|charts)\/|(?:Chart|values|requirements)\.(?:yaml|lock|schema\.json)$|\.helmignore$|\.\.\/)/;

/**
 * Whether a loaded file can affect the rendering. Helm loads every file in a chart's folder, including the values files
 * of other releases.
 */
export function isRenderedFrom({ release, rendering, deployerInputs }: RenderedUnit, file: string): boolean {
  if (
    release === undefined ||
    !path.isAbsolute(release.chart) ||
    release.values.includes(file) ||
    deployerInputs?.has(file) ||
    (rendering.postRenderer?.state === "used" && isWithin(file, rendering.postRenderer.folder))
  )
    return true;
  const name = toSlashes(path.relative(release.chart, file));
  if (chartPartPattern.test(name)) return true;
  const isTemplate = (other: string): boolean => other.split(path.sep).includes("templates");
  return (
    !/^values\b/.test(name) &&
    [...rendering.files].some(([other, text]) => isTemplate(other) && text.includes(".Files"))
  );
}

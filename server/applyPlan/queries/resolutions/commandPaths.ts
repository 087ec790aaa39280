/** Writes the paths of a command for the folder in which it is run. */

import path from "node:path";
import { isWithin, toSlashes } from "../../../io/files/public.ts";

/**
 * Returns the path from `folder`, or the absolute one if the folder is unknown or does not hold the file. A relative
 * path starts with a dot if it could be read as an option.
 */
export function toCommandPath(file: string, folder: string | undefined): string {
  if (folder === undefined || !isWithin(file, folder)) return file;
  return toSlashes(path.relative(folder, file)).replace(/^-/, "./-") || ".";
}

/** Like `toCommandPath`. Helm would take `shop/web` for a repository's chart in a folder that lacks it. */
export function toChartPath(chart: string, folder: string | undefined): string {
  const commandPath = toCommandPath(chart, folder);
  return path.isAbsolute(commandPath) ? commandPath : commandPath.replace(/^(?!\.(?:\/|$))/, "./");
}

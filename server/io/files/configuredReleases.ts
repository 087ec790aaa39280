/** Reads the Helm releases that are configured in a `.field-ownership.yaml`. */
import path from "node:path";
import { getGlobBaseFolder } from "../../../shared/manifest/glob.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { PathRule } from "../../../shared/manifest/pathRules.ts";
import { isWithin } from "./findFiles.ts";
import { choosePostRendererFolder } from "./postRendererFolder.ts";
import { pathExistsSync } from "./regularFile.ts";

export interface ReleaseEntry extends Pick<PathRule, "helmFlags" | "unknownValues"> {
  /** The index of the release's entry in the `.field-ownership.yaml`. */
  readonly index: number;
  readonly name: string;
  /** The absolute path of a local chart; empty for a remote one. */
  readonly chart: string;
  readonly remote?: (ChartReference | { readonly isInstalled: true }) & {
    readonly version?: string;
    readonly range: Range;
  };
  readonly values: readonly string[];
  /**
   * The file that stands for the release when its settings are looked up. A `.field-ownership.yaml` entry applies to
   * the release if the entry's path matches this file.
   */
  readonly anchor: string;
}

/** As `chart`: the copy that the release holds. */
export const installedChartReference = "installed";

interface ChartReference {
  readonly repository: string;
  readonly chart: string;
}

/**
 * Parses a remote chart reference: "repo/name", "oci://host/path/name" or "https://host/path/name". Returns undefined
 * for a local chart; as in Helm, an existing path takes precedence.
 */
export function parseChartReference(
  reference: string,
  folder: string,
): (ChartReference & { readonly version?: string }) | undefined {
  const isUrl = /^[a-z][a-z0-9+.-]+:\/\//i.test(reference);
  const isRepoAndName =
    /^\w[\w.-]*\/\w[\w.-]*$/.test(reference) &&
    !reference.endsWith(".tgz") &&
    !pathExistsSync(path.resolve(folder, reference));
  if (!isUrl && !isRepoAndName) return undefined;
  const lastSlashIndex = reference.lastIndexOf("/");
  const name = reference.slice(lastSlashIndex + 1);
  const [chart = "", version] = name.includes("@") ? [name] : name.split(":");
  return { repository: reference.slice(0, lastSlashIndex), chart, ...(version !== undefined && { version }) };
}

/**
 * Lists the releases that the entries of a `.field-ownership.yaml` configure. `folder` is the folder that contains that
 * file.
 */
export function listReleaseEntries(rules: readonly PathRule[], folder: string): readonly ReleaseEntry[] {
  return rules.flatMap((rule, index): readonly ReleaseEntry[] => {
    const { path: pattern, release, chart, values, helmFlags, unknownValues } = rule;
    const flags = { ...(helmFlags && { helmFlags }), ...(unknownValues && { unknownValues }) };
    const relativePattern = pattern.replace(/^\//, "");
    const globBaseFolder = path.resolve(folder, getGlobBaseFolder(relativePattern));
    const valuesFiles = values?.map((file) => path.resolve(folder, file));
    if (chart === undefined)
      return release === undefined
        ? []
        : [
            {
              index,
              name: release,
              chart: globBaseFolder,
              values: valuesFiles ?? [],
              ...flags,
              anchor: path.join(globBaseFolder, "Chart.yaml"),
            },
          ];
    const entryFiles = /[*?{]|\/$/.test(relativePattern) ? [] : [path.resolve(folder, relativePattern)];
    const { reference, ...chartOptions } = chart;
    const published = parseChartReference(reference, folder);
    const isInstalled =
      reference === installedChartReference && !pathExistsSync(path.resolve(folder, reference, "Chart.yaml"));
    const remote = isInstalled ? { isInstalled } : published;
    return [
      {
        index,
        name: release ?? published?.chart ?? path.basename(reference),
        chart: remote === undefined ? path.resolve(folder, reference) : "",
        ...(remote !== undefined && { remote: { ...remote, ...chartOptions } }),
        values: valuesFiles ?? entryFiles,
        ...flags,
        anchor: entryFiles[0] ?? valuesFiles?.at(-1) ?? path.join(globBaseFolder, "values.yaml"),
      },
    ];
  });
}

/**
 * Selects the releases that a file affects. A values file affects the releases that list it, and a post-renderer its own;
 * any other file of a chart affects all releases of that chart.
 */
export function selectReleasesUsingFile<T extends Pick<ReleaseEntry, "name" | "chart" | "values">>(
  releases: readonly T[],
  file: string,
): readonly T[] {
  return releases.filter(({ name, chart, values }) => {
    if (values.includes(file)) return true;
    const postRenderer = file.includes("post-renderer") ? choosePostRendererFolder({ name, chart, values }) : undefined;
    if (postRenderer !== undefined && isWithin(file, postRenderer)) return true;
    if (chart === "" || !isWithin(file, chart)) return false;
    const pathInChart = path.relative(chart, file).replaceAll("\\", "/");
    if (pathInChart === "values.yaml" || /^(?:templates|charts|crds)\//.test(pathInChart)) return true;
    return (
      !(pathInChart.includes("values") && /\.ya?ml$/.test(pathInChart)) &&
      !releases.some((release) => release.values.includes(file))
    );
  });
}

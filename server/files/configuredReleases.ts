/** The Helm releases that a `.field-ownership.yaml` names. */
import { existsSync } from "node:fs";
import path from "node:path";
import { getGlobBase } from "../../shared/manifest/glob.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { PathRule } from "../../shared/manifest/pathRules.ts";
import { isWithin } from "./findFiles.ts";

export interface ReleaseEntry {
  /** Its position among the file's entries. */
  readonly index: number;
  readonly name: string;
  /** The absolute path of a local chart; empty for a remote one. */
  readonly chart: string;
  readonly remote?: ChartReference & { readonly version?: string; readonly range: Range };
  readonly values: readonly string[];
  /** The entries whose path matches this file configure the release. */
  readonly anchor: string;
}

interface ChartReference {
  readonly repository: string;
  readonly chart: string;
}

/** Splits "repo/name", "oci://host/path/name" or "https://host/path/name". As in Helm, an existing path wins: then the result is undefined. */
export function parseChartReference(reference: string, folder: string): (ChartReference & { readonly version?: string }) | undefined {
  const isAddress = /^[a-z][a-z0-9+.-]+:\/\//i.test(reference);
  const isNamed = /^\w[\w.-]*\/\w[\w.-]*$/.test(reference) && !reference.endsWith(".tgz") && !existsSync(path.resolve(folder, reference));
  if (!isAddress && !isNamed) return undefined;
  const slash = reference.lastIndexOf("/");
  const name = reference.slice(slash + 1);
  const [chart = "", version] = name.includes("@") ? [name] : name.split(":");
  return { repository: reference.slice(0, slash), chart, ...(version !== undefined && { version }) };
}

/** `folder` is that of the `.field-ownership.yaml`. */
export function listReleaseEntries(rules: readonly PathRule[], folder: string): readonly ReleaseEntry[] {
  return rules.flatMap(({ path: pattern, release, chart, values }, index): readonly ReleaseEntry[] => {
    const relative = pattern.replace(/^\//, "");
    const fixed = path.resolve(folder, getGlobBase(relative));
    const files = values?.map((file) => path.resolve(folder, file));
    if (chart === undefined)
      return release === undefined
        ? []
        : [{ index, name: release, chart: fixed, values: files ?? [], anchor: path.join(fixed, "Chart.yaml") }];
    const own = /[*?{]|\/$/.test(relative) ? [] : [path.resolve(folder, relative)];
    const { reference, ...declared } = chart;
    const remote = parseChartReference(reference, folder);
    return [
      {
        index,
        name: release ?? remote?.chart ?? path.basename(reference),
        chart: remote === undefined ? path.resolve(folder, reference) : "",
        ...(remote !== undefined && { remote: { ...remote, ...declared } }),
        values: files ?? own,
        anchor: own[0] ?? files?.at(-1) ?? path.join(fixed, "values.yaml"),
      },
    ];
  });
}

/** A values file selects the releases that name it. Any other file of a chart is a part of all its releases. */
export function selectReleases<T extends Pick<ReleaseEntry, "chart" | "values">>(releases: readonly T[], file: string): readonly T[] {
  return releases.filter(({ chart, values }) => {
    if (values.includes(file)) return true;
    if (chart === "" || !isWithin(file, chart)) return false;
    const name = path.relative(chart, file).replaceAll("\\", "/");
    if (name === "values.yaml" || /^(?:templates|charts|crds)\//.test(name)) return true;
    return !(name.includes("values") && /\.ya?ml$/.test(name)) && !releases.some((other) => other.values.includes(file));
  });
}

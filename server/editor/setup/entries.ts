/** Writes proposals as entries of `.field-ownership.yaml`. */

import path from "node:path";
import { findGlobLimitError } from "../../../shared/manifest/glob.ts";
import type { DeploymentChoice, ProposedEntry } from "../../../shared/messages.ts";
import { isWithin, listFolderAndAncestors, toSlashes } from "../../io/files/public.ts";
import type { ReleaseDeployment } from "./deployments.ts";
import type { SetupScope } from "./model.ts";

/** A release of which nothing is unknown but some values. */
export interface KnownRelease extends Omit<ReleaseDeployment, "kind" | "namespace" | "version"> {
  readonly namespace: string | undefined;
  readonly version?: string | undefined;
}

/** `suffix` is a glob for the files below `file`. Undefined if the config cannot name the file. */
export function toEntry(
  scope: SetupScope,
  file: string,
  suffix: "" | "*" | "**",
  chosen: { readonly [Key in keyof DeploymentChoice]: DeploymentChoice[Key] | undefined },
): ProposedEntry | undefined {
  const name = toConfigPath(scope, file);
  // Globs have no escapes.
  if (/^\.\.(?:\/|$)|[*?{]/.test(name)) return undefined;
  return {
    configFile: scope.configFile,
    path: path.posix.join(name, suffix),
    chosen: Object.fromEntries(Object.entries(chosen).filter(([, value]) => value !== undefined)),
  };
}

/** A chart's folder stands for its release. For any other chart, the last values file does. */
export function toReleaseEntry(scope: SetupScope, known: KnownRelease): ProposedEntry | undefined {
  const { release, namespace, chart, version, valuesFiles, helmFlags, unknownValues } = known;
  const values = valuesFiles.map((file) => toConfigPath(scope, file));
  const flags = { helmFlags: omitIfEmpty(helmFlags), unknownValues: omitIfEmpty(unknownValues) };
  const valuesList = values.length > 1 ? values : undefined;
  if ("path" in chart && !chart.path.endsWith(".tgz"))
    return toEntry(scope, chart.path, "**", { release, namespace, values: valuesList ?? values[0], ...flags });
  const source =
    "path" in chart ? { chart: `./${toConfigPath(scope, chart.path)}` } : { chart: chart.reference, version };
  const lastFile = valuesFiles.at(-1);
  return lastFile === undefined
    ? undefined
    : toEntry(scope, lastFile, "", { release, namespace, ...source, values: valuesList, ...flags });
}

export function toConfigPath({ configFile }: SetupScope, file: string): string {
  return toSlashes(path.relative(path.dirname(configFile), file)) || ".";
}

export function findCommonFolder(files: readonly string[]): string {
  const folders = listFolderAndAncestors(path.dirname(files[0] ?? ""));
  return folders.find((folder) => files.every((file) => isWithin(file, folder))) ?? "";
}

/** Widens an entry to the paths of `others`, by a glob with alternatives. */
export function joinEntryPaths(entry: ProposedEntry, others: readonly ProposedEntry[]): ProposedEntry {
  const paths = [...new Set([entry, ...others].map((one) => one.path))].sort();
  if (paths.length === 1 || paths.some((one) => /[,}]/.test(one))) return entry;
  const folder = path.posix.dirname(entry.path);
  const prefix = paths.every((one) => one.startsWith(`${folder}/`)) ? `${folder}/` : "";
  const glob = `${prefix}{${paths.map((one) => one.slice(prefix.length)).join(",")}}`;
  return findGlobLimitError(glob) === undefined ? { ...entry, path: glob } : entry;
}

function omitIfEmpty(texts: readonly string[]): readonly string[] | undefined {
  return texts.length === 0 ? undefined : texts;
}

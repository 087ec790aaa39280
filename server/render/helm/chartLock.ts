/** Reads a chart's lock file, and tells whether `helm dependency build` would accept it. */
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { sha256 } from "../../sources/fetcher.ts";
import type { ChartFiles } from "./chartFiles.ts";
import { parseFile } from "./yaml.ts";

export interface ChartLock {
  readonly name: "Chart.lock" | "requirements.lock";
  /** The locked version of each declared dependency. Undefined if the lock was made for other dependencies. */
  readonly versions: readonly string[] | undefined;
}

/** `declared`: the chart's list of dependencies. Counterpart in Go: `Manager.Build` of Helm's downloader. */
export function readLock(files: ChartFiles, declared: readonly Value[]): ChartLock | undefined {
  const name = files.has("requirements.lock") ? "requirements.lock" : "Chart.lock";
  const file = files.get(name);
  if (file === undefined) return undefined;
  const lock = parseFile(file)[0]?.value;
  const locked = listAt(lock, "dependencies");
  // Helm hashes the address that a repository's alias stands for, and writes it into the lock.
  const resolved = declared.map((entry, index) =>
    isMap(entry) && /^(?:@|alias:)/.test(stringAt(entry, "repository") ?? "")
      ? new Map(entry).set("repository", valueAt(locked[index], "repository") ?? null)
      : entry,
  );
  const helm3Input = `[${printDependencies(resolved)},${printDependencies(locked)}]`;
  const helm2Input = `{"dependencies":${printDependencies(declared)}}`;
  const isCurrent = [helm3Input, helm2Input].some((input) => `sha256:${sha256(input)}` === stringAt(lock, "digest"));
  return { name, versions: isCurrent ? locked.map((entry) => String(valueAt(entry, "version") ?? "")) : undefined };
}

/** Prints the JSON that Helm hashes: the fields of its `Dependency` in their order, without the empty ones that it omits. */
function printDependencies(entries: readonly Value[]): string {
  const toText = (value: Value | undefined): string => String(value ?? "").replace(/\s/g, " ");
  const structs = entries.map((entry) => {
    const fields: readonly (readonly [string, Value])[] = [
      ...["name", "version", "repository", "condition"].map((key) => [key, toText(valueAt(entry, key))] as const),
      ["tags", listAt(entry, "tags").map(toText)],
      ["enabled", valueAt(entry, "enabled") === true],
      ["import-values", listAt(entry, "import-values")],
      ["alias", toText(valueAt(entry, "alias"))],
    ];
    const kept = fields.filter(([key, value]) => key === "name" || key === "repository" || (isList(value) ? value.length > 0 : value));
    return `{${kept.map(([key, value]) => `"${key}":${printJson(value, { html: true })}`).join(",")}}`;
  });
  return `[${structs.join(",")}]`;
}

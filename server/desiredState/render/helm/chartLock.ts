/** Reads a chart's lock file, and tells whether `helm dependency build` would accept it. */
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isList, isMap, listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { sha256 } from "../../../io/remoteSources/public.ts";
import type { ChartFiles } from "./chartFiles.ts";
import type { ChartDependency } from "./dependencies.ts";
import { parseChartYamlFile } from "./yaml.ts";

export interface ChartLock {
  readonly name: "Chart.lock" | "requirements.lock";
  /**
   * The locked version of each declared dependency. Undefined if the lock file does not match the declared
   * dependencies.
   */
  readonly versions: readonly string[] | undefined;
}

/**
 * Reads a chart's lock file and checks its digest against the declared dependencies. Counterpart in Go: `Manager.Build`
 * of Helm's downloader.
 */
export function readChartLock(files: ChartFiles, dependencies: readonly ChartDependency[]): ChartLock | undefined {
  const name = files.has("requirements.lock") ? "requirements.lock" : "Chart.lock";
  const file = files.get(name);
  if (file === undefined) return undefined;
  const declaredDependencies = dependencies.map(({ rawEntry }) => rawEntry);
  const lock = parseChartYamlFile(file)[0]?.value;
  const lockedDependencies = listAt(lock, "dependencies");
  // Helm hashes the URL that a repository alias resolves to. The lock file records that URL, so take it from there.
  const resolvedDependencies = declaredDependencies.map((entry, index) =>
    isMap(entry) && /^(?:@|alias:)/.test(stringAt(entry, "repository") ?? "")
      ? new Map(entry).set("repository", valueAt(lockedDependencies[index], "repository") ?? null)
      : entry,
  );
  const helm3Input = `[${printDependencies(resolvedDependencies)},${printDependencies(lockedDependencies)}]`;
  const helm2Input = `{"dependencies":${printDependencies(declaredDependencies)}}`;
  const matchesDigest = [helm3Input, helm2Input].some(
    (input) => `sha256:${sha256(input)}` === stringAt(lock, "digest"),
  );
  return {
    name,
    versions: matchesDigest ? lockedDependencies.map((entry) => String(valueAt(entry, "version") ?? "")) : undefined,
  };
}

/**
 * Prints the JSON that Helm hashes: the fields of its `Dependency` in their order, without the empty ones that it
 * omits.
 */
function printDependencies(entries: readonly Value[]): string {
  const toText = (value: Value | undefined): string => String(value ?? "").replace(/\s/g, " ");
  const dependencyJsonTexts = entries.map((entry) => {
    const fields: readonly (readonly [string, Value])[] = [
      ...["name", "version", "repository", "condition"].map((key) => [key, toText(valueAt(entry, key))] as const),
      ["tags", listAt(entry, "tags").map(toText)],
      ["enabled", valueAt(entry, "enabled") === true],
      ["import-values", listAt(entry, "import-values")],
      ["alias", toText(valueAt(entry, "alias"))],
    ];
    const printedFields = fields.filter(
      ([key, value]) => key === "name" || key === "repository" || (isList(value) ? value.length > 0 : value),
    );
    return `{${printedFields.map(([key, value]) => `"${key}":${printJson(value, { html: true })}`).join(",")}}`;
  });
  return `[${dependencyJsonTexts.join(",")}]`;
}

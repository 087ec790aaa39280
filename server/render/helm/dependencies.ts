/** Reads a chart's name, version and dependencies from Chart.yaml. */
import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { getFields, type LocatedValue, listItems, locateValue } from "../locatedValues.ts";
import { type ChartFile, type ChartFiles, getText } from "./chartFiles.ts";
import type { Declaration } from "./release.ts";
import { parseFile } from "./yaml.ts";

export interface ChartMetadata {
  readonly name: string;
  readonly version: string;
  readonly declaredAt: Declaration;
  readonly dependencies: readonly Dependency[];
}

export interface Dependency {
  readonly name: string;
  readonly alias: string | undefined;
  readonly repository: string;
  /** A version or a range. */
  readonly version: string;
  /** True if the dependency has a `condition` or `tags`, so that values can disable it. */
  readonly isOptional: boolean;
  /** The dependency's unmodified item in the `dependencies` list. */
  readonly entry: Value;
  readonly declaredAt: Declaration;
}

/** Reads the metadata of the chart in `folder`, which is empty or ends with a slash. */
export function readMetadata(files: ChartFiles, folder: string): ChartMetadata | undefined {
  const chartYaml = files.get(`${folder}Chart.yaml`);
  if (chartYaml === undefined) return undefined;
  const dependenciesFile = files.get(`${folder}requirements.yaml`) ?? chartYaml;
  const items = parseFile(dependenciesFile)
    .flatMap((root) => getFields(root).get("dependencies") ?? [])
    .flatMap(listItems);
  const dependencies = items.map(
    (item): Dependency => ({
      entry: item.value,
      name: readField(item.value, "name"),
      alias: stringAt(item.value, "alias"),
      repository: readField(item.value, "repository"),
      version: readField(item.value, "version"),
      isOptional: ["condition", "tags"].some((key) => valueAt(item.value, key) !== undefined),
      declaredAt: toDeclaration(dependenciesFile, getFields(item).get("version") ?? item),
    }),
  );
  const [root] = parseFile(chartYaml);
  const value = root?.value ?? null;
  const declaredAt = toDeclaration(chartYaml, root && getFields(root).get("name"));
  return { name: readField(value, "name"), version: readField(value, "version"), declaredAt, dependencies };
}

/** Reads a scalar field as a string. Like Helm, it turns an unquoted `1.10` into "1.1". */
function readField(value: Value, key: string): string {
  return String(valueAt(value, key) ?? "");
}

function toDeclaration(file: ChartFile, locatedValue: LocatedValue | undefined): Declaration {
  const location = locatedValue && locateValue(locatedValue);
  return { file: file.file, text: getText(file), range: location?.key ?? location?.value ?? { start: 0, end: 0 } };
}

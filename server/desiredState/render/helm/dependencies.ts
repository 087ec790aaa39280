/** Reads a chart's name, version and dependencies from Chart.yaml. */
import { stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { getFields, type LocatedValue, listItems, locateKey } from "../locatedValues.ts";
import { type ChartFile, type ChartFiles, getChartFileText } from "./chartFiles.ts";
import type { DeclarationLocation } from "./release.ts";
import { parseChartYamlFile } from "./yaml.ts";

export interface ChartMetadata {
  readonly name: string;
  readonly version: string;
  readonly declaredAt: DeclarationLocation;
  readonly dependencies: readonly ChartDependency[];
}

export interface ChartDependency {
  readonly name: string;
  readonly alias: string | undefined;
  readonly repository: string;
  /** A version or a range. */
  readonly version: string;
  /** True if the dependency has a `condition` or `tags`, so that values can disable it. */
  readonly isOptional: boolean;
  /** The dependency's unmodified item in the `dependencies` list. */
  readonly rawEntry: Value;
  readonly declaredAt: DeclarationLocation;
}

/** Reads the metadata of the chart in `folder`, which is empty or ends with a slash. */
export function readChartMetadata(files: ChartFiles, folder: string): ChartMetadata | undefined {
  const chartYaml = files.get(`${folder}Chart.yaml`);
  if (chartYaml === undefined) return undefined;
  const dependenciesFile = files.get(`${folder}requirements.yaml`) ?? chartYaml;
  const items = parseChartYamlFile(dependenciesFile).flatMap((root) => listItems(getFields(root).get("dependencies")));
  const dependencies = items.map(
    (item): ChartDependency => ({
      rawEntry: item.value,
      name: readFieldAsString(item.value, "name"),
      alias: stringAt(item.value, "alias"),
      repository: readFieldAsString(item.value, "repository"),
      version: readFieldAsString(item.value, "version"),
      isOptional: ["condition", "tags"].some((key) => valueAt(item.value, key) !== undefined),
      declaredAt: toDeclaration(dependenciesFile, getFields(item).get("version") ?? item),
    }),
  );
  const [root] = parseChartYamlFile(chartYaml);
  const declaredAt = toDeclaration(chartYaml, getFields(root).get("name"));
  return {
    name: readFieldAsString(root?.value, "name"),
    version: readFieldAsString(root?.value, "version"),
    declaredAt,
    dependencies,
  };
}

/** Reads a scalar field as a string. Like Helm, it turns an unquoted `1.10` into "1.1". */
function readFieldAsString(value: Value | undefined, key: string): string {
  return String(valueAt(value, key) ?? "");
}

function toDeclaration(file: ChartFile, locatedValue: LocatedValue | undefined): DeclarationLocation {
  return {
    file: file.file,
    text: getChartFileText(file),
    range: locatedValue ? locateKey(locatedValue).range : { start: 0, end: 0 },
  };
}

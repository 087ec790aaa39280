/** What Chart.yaml declares. */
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
  /** Values can switch it off. */
  readonly isOptional: boolean;
  /** The whole list item. */
  readonly entry: Value;
  readonly declaredAt: Declaration;
}

/** `folder` is empty or ends with a slash. */
export function readMetadata(files: ChartFiles, folder: string): ChartMetadata | undefined {
  const chart = files.get(`${folder}Chart.yaml`);
  if (chart === undefined) return undefined;
  const list = files.get(`${folder}requirements.yaml`) ?? chart;
  const items = parseFile(list)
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
      declaredAt: declare(list, getFields(item).get("version") ?? item),
    }),
  );
  const [root] = parseFile(chart);
  const value = root?.value ?? null;
  const declaredAt = declare(chart, root && getFields(root).get("name"));
  return { name: readField(value, "name"), version: readField(value, "version"), declaredAt, dependencies };
}

/** Like Helm, this reads an unquoted `1.10` as "1.1". */
function readField(value: Value, key: string): string {
  return String(valueAt(value, key) ?? "");
}

function declare(file: ChartFile, part: LocatedValue | undefined): Declaration {
  const location = part && locateValue(part);
  return { file: file.file, text: getText(file), range: location?.key ?? location?.value ?? { start: 0, end: 0 } };
}

/** What Chart.yaml and Chart.lock declare. */
import { listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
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
  /** For a range, the locked version where there is one. */
  readonly version: string;
  /** Values can switch it off. */
  readonly isOptional: boolean;
  readonly declaredAt: Declaration;
}

/** `folder` is empty or ends with a slash. */
export function readMetadata(files: ChartFiles, folder: string): ChartMetadata | undefined {
  const chart = files.get(`${folder}Chart.yaml`);
  if (chart === undefined) return undefined;
  const list = files.get(`${folder}requirements.yaml`) ?? chart;
  const lock = files.get(`${folder}Chart.lock`) ?? files.get(`${folder}requirements.lock`);
  const locked = listAt((lock && parseFile(lock)[0]?.value) ?? null, "dependencies");
  const items = parseFile(list)
    .flatMap((root) => getFields(root).get("dependencies") ?? [])
    .flatMap(listItems);
  const dependencies = items.map((item, index): Dependency => {
    const [name, version] = [readField(item.value, "name"), readField(item.value, "version")];
    const entry = [locked[index] ?? null, ...locked].find((one) => stringAt(one, "name") === name);
    return {
      name,
      alias: stringAt(item.value, "alias"),
      repository: readField(item.value, "repository"),
      version: entry === undefined || isExactVersion(version) ? version : readField(entry, "version"),
      isOptional: ["condition", "tags"].some((key) => valueAt(item.value, key) !== undefined),
      declaredAt: declare(list, getFields(item).get("version") ?? item),
    };
  });
  const [root] = parseFile(chart);
  const value = root?.value ?? null;
  const declaredAt = declare(chart, root && getFields(root).get("name"));
  return { name: readField(value, "name"), version: readField(value, "version"), declaredAt, dependencies };
}

export function isExactVersion(version: string): boolean {
  return /^v?\d+\.\d+\.\d+(?:[-+][\w.+-]+)?$/.test(version);
}

function readField(value: Value, key: string): string {
  return String(valueAt(value, key) ?? "");
}

function declare(file: ChartFile, part: LocatedValue | undefined): Declaration {
  const location = part && locateValue(part);
  return { file: file.file, text: getText(file), range: location?.key ?? location?.value ?? { start: 0, end: 0 } };
}

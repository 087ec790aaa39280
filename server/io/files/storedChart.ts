/** Reads the copy of its chart that a Helm release holds. Counterpart in Go: the JSON form of `chart.Chart`. */
import { printJson } from "../../../shared/fieldpath/json.ts";
import {
  asMap,
  isList,
  isMap,
  listAt,
  stringAt,
  type Value,
  type ValueMap,
  valueAt,
} from "../../../shared/fieldpath/value.ts";

export interface StoredChart {
  readonly name: string | undefined;
  readonly version: string | undefined;
  /** Undefined if the copy is not the whole chart: Helm stores no subcharts. */
  readonly unpack: (() => UnpackedChart) | undefined;
}

interface UnpackedChart {
  readonly files: ReadonlyMap<string, Buffer>;
  /** The key paths at which values.yaml has a blank in place of its default. */
  readonly unknownDefaults: readonly (readonly string[])[];
}

const maxFiles = 10_000;

/** `release` is the decoded record. */
export function readStoredChart(release: Value | undefined): StoredChart {
  const chart = valueAt(release, "chart");
  const entries = [...listAt(chart, "templates"), ...listAt(chart, "files")];
  // Helm drops a disabled dependency from the metadata, but not from the lock. A subchart need not be declared at all.
  const hasSubcharts =
    ["metadata", "lock"].some((key) => listAt(chart, key, "dependencies").length > 0) ||
    /^# Source: [^/\n]{1,250}\/charts\//m.test(stringAt(release, "manifest") ?? "");
  const isIntact =
    entries.length > 0 &&
    entries.length <= maxFiles &&
    entries.every((entry) => isInsideChart(stringAt(entry, "name") ?? ""));
  return {
    name: stringAt(chart, "metadata", "name"),
    version: stringAt(chart, "metadata", "version"),
    unpack: isIntact && !hasSubcharts ? () => unpackChart(release, entries) : undefined,
  };
}

function isInsideChart(name: string): boolean {
  return name.split("/").every((part) => !["", ".", ".."].includes(part) && !/[\\:\0]/.test(part));
}

function unpackChart(release: Value | undefined, entries: readonly Value[]): UnpackedChart {
  const chart = valueAt(release, "chart");
  const files = new Map<string, Buffer>(
    entries.map((entry) => [stringAt(entry, "name") ?? "", Buffer.from(stringAt(entry, "data") ?? "", "base64")]),
  );
  const unknownDefaults: (readonly string[])[] = [];

  /**
   * An upgrade with `--reuse-values` writes the former release's values, secret ones too, over the stored defaults, and
   * the record does not say so. Their keys are always among those of the supplied values.
   */
  function blankSuppliedKeys(defaults: ValueMap, supplied: ValueMap, keys: readonly string[]): ValueMap {
    return new Map(
      [...defaults].map(([key, value]): [string, Value] => {
        const suppliedValue = supplied.get(key);
        if (suppliedValue === undefined) return [key, value];
        if (isMap(value) && isMap(suppliedValue)) return [key, blankSuppliedKeys(value, suppliedValue, [...keys, key])];
        unknownDefaults.push([...keys, key]);
        return [key, toBlank(value)];
      }),
    );
  }

  const defaults = asMap(valueAt(chart, "values"));
  const isFirstRevision = Number(valueAt(release, "version")) === 1;
  const values = isFirstRevision ? defaults : blankSuppliedKeys(defaults, asMap(valueAt(release, "config")), []);
  files.set("values.yaml", Buffer.from(printJson(values)));
  files.set("Chart.yaml", Buffer.from(printJson(asMap(valueAt(chart, "metadata")))));
  const schema = stringAt(chart, "schema");
  if (schema) files.set("values.schema.json", Buffer.from(schema, "base64"));
  return { files, unknownDefaults };
}

/** Keeps the type, on which templates and the schema rely. */
function toBlank(value: Value): Value {
  if (isMap(value)) return new Map();
  if (isList(value)) return [];
  if (typeof value === "string") return "";
  return value === null || typeof value === "boolean" ? value : 1;
}

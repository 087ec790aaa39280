/** Locates every field of a release, by further runs of Helm with sentinels in the templates and in the values. */
import type { YamlNode } from "../../../shared/yaml/node.ts";
import type { RenderedObject } from "../model.ts";
import { findTemplate } from "./chart.ts";
import { locateFields } from "./chartSources.ts";
import { findNamedTemplates } from "./failures.ts";
import { createLocator } from "./locator.ts";
import type { HelmInputs, HelmRun, RunChanges } from "./model.ts";
import { createLineSentinels } from "./templateLines.ts";
import { disableFailCalls } from "./unknownInputs.ts";
import { createValueSearch } from "./valueSearch.ts";
import { createValueSentinels, isEmpty, isTraceable, isVersion } from "./valueSentinels.ts";
import type { WrittenValue } from "./values.ts";
import { findValueUsage } from "./valueUsage.ts";
import { type HelmObject, matchObjects, parseOutput } from "./yaml.ts";

const maxAttempts = 8;

/** The sources of each object in `output`. The first traced runs start at once, beside the run that makes `output`. */
export async function traceFields(
  output: Promise<string>,
  inputs: HelmInputs,
  run: HelmRun,
): Promise<readonly RenderedObject["sources"][]> {
  const { chart, templates, layers } = inputs;
  const parsing = output.then((text) => parseOutput(text).objects);

  /** A sentinel can make a template fail. The next attempt leaves out those that Helm's error names. */
  async function runTraced<T>(
    instrument: (rejected: ReadonlySet<T>) => RunChanges | undefined,
    findRejected: (stderr: string) => readonly T[],
  ): Promise<readonly (HelmObject | undefined)[]> {
    const rejected = new Set<T>();
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const changes = instrument(rejected);
      if (changes === undefined) break;
      const [result, objects] = await Promise.all([run(changes), parsing]);
      if ("output" in result) return matchObjects(objects, parseOutput(result.output, objects).objects);
      const before = rejected.size;
      for (const one of findRejected(result.stderr)) rejected.add(one);
      if (rejected.size === before) break;
    }
    return [];
  }

  const lines = createLineSentinels();
  const edits = [...templates].flatMap(([name, file]) => lines.insert(file).map((edit) => ({ name, ...edit })));
  const tracingLines = runTraced<string>(
    (rejected) => ({ edits: edits.filter(({ name }) => !rejected.has(name)) }),
    (stderr) => findNamedTemplates(stderr).flatMap(({ printed }) => findTemplate(chart, printed)?.name ?? []),
  );

  const lenient = disableFailCalls(inputs);
  const values = createValueSentinels();
  const tracingValues = selectValues(inputs).map((select) =>
    runTraced<YamlNode>(
      (rejected) => {
        const contents = new Map<string, string>();
        for (const layer of layers) {
          const content = values.insert(layer, (value) => select(value) && !rejected.has(value.part.node));
          if (content !== undefined) contents.set(layer.name, content);
        }
        return contents.size === 0 ? undefined : { values: contents, edits: lenient };
      },
      (stderr) => values.findAll(stderr).map(({ part }) => part.node),
    ),
  );

  const [objects, withLines, ...withValues] = await Promise.all([parsing, tracingLines, ...tracingValues]);
  const [getLocator, search] = [createLocator(inputs), createValueSearch(inputs)];
  return objects.map((object, index) => {
    const twins = withValues.flatMap((all) => all[index] ?? []).filter((twin) => twin !== object);
    return locateFields(object, withLines[index], twins, { lines, values, search, locator: getLocator(object.template) });
  });
}

/** The values that get a sentinel, for each run. */
function selectValues({ templates }: HelmInputs): readonly ((value: WrittenValue) => boolean)[] {
  const { compared, counts, defaulted } = findValueUsage(templates);
  const isCount = ({ name, parent, part }: WrittenValue): boolean =>
    typeof part.value === "number" && (counts.has(name) || (parent !== undefined && counts.has(parent.name)));
  // Whole objects among the values are matched by their kind.
  const isSafe = (value: WrittenValue): boolean =>
    isTraceable(value.part.value) && !["apiVersion", "kind"].includes(value.name) && !isCount(value);
  return [
    isSafe,
    ...(compared.size > 0 ? [(value: WrittenValue): boolean => isSafe(value) && (isVersion(value) || !compared.has(value.name))] : []),
    ({ name, part }) => isEmpty(part.value) && defaulted.has(name),
  ];
}

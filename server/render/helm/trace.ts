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

const maxTraceAttempts = 8;

/**
 * Finds the source of each field of each object in `output`. The first traced runs start immediately, in parallel with the run that
 * produces `output`.
 */
export async function traceFields(
  output: Promise<string>,
  inputs: HelmInputs,
  run: HelmRun,
): Promise<readonly RenderedObject["sources"][]> {
  const { chart, templates, layers } = inputs;
  const plainObjectsPromise = output.then((text) => parseOutput(text).objects);

  /** Runs Helm with sentinels. A sentinel can make a template fail, so each retry omits the sentinels that Helm's error points to. */
  async function runTraced<T>(
    instrument: (rejectedTargets: ReadonlySet<T>) => RunChanges | undefined,
    findRejected: (stderr: string) => readonly T[],
  ): Promise<readonly (HelmObject | undefined)[]> {
    const rejected = new Set<T>();
    for (let attempt = 0; attempt < maxTraceAttempts; attempt++) {
      const changes = instrument(rejected);
      if (changes === undefined) break;
      const [result, objects] = await Promise.all([run(changes), plainObjectsPromise]);
      if ("output" in result) return matchObjects(objects, parseOutput(result.output, objects).objects);
      const previousCount = rejected.size;
      for (const rejectedTarget of findRejected(result.stderr)) rejected.add(rejectedTarget);
      if (rejected.size === previousCount) break;
    }
    return [];
  }

  const lineSentinels = createLineSentinels();
  const edits = [...templates].flatMap(([name, file]) => lineSentinels.insert(file).map((edit) => ({ name, ...edit })));
  const lineTraceRun = runTraced<string>(
    (rejectedTemplates) => ({ edits: edits.filter(({ name }) => !rejectedTemplates.has(name)) }),
    (stderr) => findNamedTemplates(stderr).flatMap(({ printed }) => findTemplate(chart, printed)?.name ?? []),
  );

  const disableFailEdits = disableFailCalls(inputs);
  const valueSentinels = createValueSentinels();
  const valueTraceRuns = listValueSelectors(inputs).map((select) =>
    runTraced<YamlNode>(
      (rejectedNodes) => {
        const contentByLayer = new Map<string, string>();
        for (const layer of layers) {
          const content = valueSentinels.insert(layer, (value) => select(value) && !rejectedNodes.has(value.locatedValue.node));
          if (content !== undefined) contentByLayer.set(layer.name, content);
        }
        return contentByLayer.size === 0 ? undefined : { values: contentByLayer, edits: disableFailEdits };
      },
      (stderr) => valueSentinels.findAll(stderr).map(({ locatedValue }) => locatedValue.node),
    ),
  );

  const [objects, lineTracedObjects, ...objectsPerValueRun] = await Promise.all([plainObjectsPromise, lineTraceRun, ...valueTraceRuns]);
  const [getLocator, search] = [createLocator(inputs), createValueSearch(inputs)];
  return objects.map((object, index) => {
    const valueTracedObjects = objectsPerValueRun
      .flatMap((runObjects) => runObjects[index] ?? [])
      .filter((tracedObject) => tracedObject !== object);
    return locateFields(object, lineTracedObjects[index], valueTracedObjects, {
      lines: lineSentinels,
      values: valueSentinels,
      search,
      locator: getLocator(object.template),
    });
  });
}

/** Returns one predicate per traced run, which selects the values that get a sentinel in that run. */
function listValueSelectors({ templates }: HelmInputs): readonly ((value: WrittenValue) => boolean)[] {
  const { comparedKeys, countKeys, defaultedKeys } = findValueUsage(templates);
  const isCount = ({ name, parent, locatedValue }: WrittenValue): boolean =>
    typeof locatedValue.value === "number" && (countKeys.has(name) || (parent !== undefined && countKeys.has(parent.name)));
  // Values can hold whole Kubernetes objects. Those are matched between runs by kind, so `apiVersion` and `kind` get no sentinel.
  const canTakeSentinel = (value: WrittenValue): boolean =>
    isTraceable(value.locatedValue.value) && !["apiVersion", "kind"].includes(value.name) && !isCount(value);
  return [
    canTakeSentinel,
    ...(comparedKeys.size > 0
      ? [(value: WrittenValue): boolean => canTakeSentinel(value) && (isVersion(value) || !comparedKeys.has(value.name))]
      : []),
    ({ name, locatedValue }) => isEmpty(locatedValue.value) && defaultedKeys.has(name),
  ];
}

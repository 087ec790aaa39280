/** Locates every field of a release, by further runs of Helm with sentinels in the templates, values and flags. */
import type { YamlNode } from "../../../../shared/yaml/node.ts";
import type { RenderedObject } from "../model.ts";
import { locateFieldSources } from "./chartSources.ts";
import { findTemplatesInHelmError } from "./failures.ts";
import { addFlagSources, createFlagSentinels, type FlagSentinel } from "./flagSources.ts";
import { createTemplateSourceLocator } from "./locator.ts";
import type { HelmInputs, HelmRunChanges, HelmRunner } from "./model.ts";
import { createLineSentinels } from "./templateLines.ts";
import { disableFailCalls } from "./unknownInputs.ts";
import { createChartValueSearch } from "./valueSearch.ts";
import {
  canReplaceWithSentinel,
  createValueSentinels,
  hasVersionOrTagKey,
  isEmptyStringOrNull,
} from "./valueSentinels.ts";
import type { ChartValueNode } from "./values.ts";
import { findValueUsage } from "./valueUsage.ts";
import { type HelmObject, matchObjectsAcrossRuns, parseHelmOutput } from "./yaml.ts";

const maxTraceAttempts = 8;

/**
 * Finds the source of each field of each object in `output`. The first traced runs start immediately, in parallel with
 * the run that produces `output`. See `RenderContext.tracedText`.
 */
export async function traceFieldSources(
  output: Promise<string>,
  inputs: HelmInputs,
  run: HelmRunner,
  tracedText: string | undefined,
): Promise<readonly RenderedObject["sources"][]> {
  const { chart, templates, layers, release } = inputs;
  const plainObjectsPromise = output.then((text) => parseHelmOutput(text).objects);

  /**
   * Runs Helm with sentinels. A sentinel can make a template fail, so each retry omits the sentinels that Helm's error
   * points to.
   */
  async function runHelmWithSentinels<T>(
    instrument: (rejectedTargets: ReadonlySet<T>) => HelmRunChanges | undefined,
    findFailingSentinels: (stderr: string) => readonly T[],
  ): Promise<readonly (HelmObject | undefined)[]> {
    const rejected = new Set<T>();
    for (let attempt = 0; attempt < maxTraceAttempts; attempt++) {
      const changes = instrument(rejected);
      if (changes === undefined) break;
      const [result, objects] = await Promise.all([run(changes), plainObjectsPromise]);
      if ("output" in result) return matchObjectsAcrossRuns(objects, parseHelmOutput(result.output, objects).objects);
      const previousCount = rejected.size;
      for (const rejectedTarget of findFailingSentinels(result.stderr)) rejected.add(rejectedTarget);
      if (rejected.size === previousCount) break;
    }
    return [];
  }

  const lineSentinels = createLineSentinels();
  const edits = [...templates].flatMap(([name, file]) =>
    lineSentinels.createSentinelEdits(file).map((edit) => ({ name, ...edit })),
  );
  const lineTraceRun = runHelmWithSentinels<string>(
    (rejectedTemplates) => ({ edits: edits.filter(({ name }) => !rejectedTemplates.has(name)) }),
    (stderr) => findTemplatesInHelmError(stderr, chart).flatMap((template) => template?.name ?? []),
  );

  const disableFailEdits = disableFailCalls(inputs);
  const valueSentinels = createValueSentinels();
  const valueTraceRuns = listSentinelValueSelectors(inputs, tracedText).map((select) =>
    runHelmWithSentinels<YamlNode>(
      (rejectedNodes) => {
        const contentByLayer = new Map<string, string>();
        for (const layer of layers) {
          const content = valueSentinels.insertIntoLayer(
            layer,
            (value) => select(value) && !rejectedNodes.has(value.locatedValue.node),
          );
          if (content !== undefined) contentByLayer.set(layer.name, content);
        }
        return contentByLayer.size === 0 ? undefined : { values: contentByLayer, edits: disableFailEdits };
      },
      (stderr) => valueSentinels.findValuesInText(stderr).map(({ locatedValue }) => locatedValue.node),
    ),
  );

  // Only a finding names the flag that fills its field, and only if the user passes that flag and no deployer does.
  const flagSentinels = createFlagSentinels(release.deployer === undefined ? release.flags : []).filter(
    ({ assignment }) => tracedText?.includes(String(assignment.value)) ?? true,
  );
  const flagTraceRun = runHelmWithSentinels<FlagSentinel>(
    (rejected) => {
      const extraFlags = flagSentinels.filter((sentinel) => !rejected.has(sentinel)).map(({ word }) => word);
      return extraFlags.length === 0 ? undefined : { extraFlags, edits: disableFailEdits };
    },
    (stderr) => flagSentinels.filter(({ text }) => stderr.includes(text)),
  );

  const [objects, lineTracedObjects, flagTracedObjects, ...objectsPerValueRun] = await Promise.all([
    plainObjectsPromise,
    lineTraceRun,
    flagTraceRun,
    ...valueTraceRuns,
  ]);
  const getLocator = createTemplateSourceLocator(inputs);
  const valueSearch = createChartValueSearch(inputs);
  return objects.map((object, index) => {
    const valueTracedObjects = objectsPerValueRun
      .flatMap((runObjects) => runObjects[index] ?? [])
      .filter((tracedObject) => tracedObject !== object);
    const finders = { lineSentinels, values: valueSentinels, valueSearch, locator: getLocator(object.template) };
    const sources = locateFieldSources(object, lineTracedObjects[index], valueTracedObjects, finders);
    const flagTracedValue = flagTracedObjects[index]?.locatedValue.value;
    return addFlagSources(sources, object.locatedValue.value, flagTracedValue, release.flags, flagSentinels);
  });
}

/** Returns one predicate per traced run, which selects the values that get a sentinel in that run. */
function listSentinelValueSelectors(
  { templates }: HelmInputs,
  tracedText: string | undefined,
): readonly ((value: ChartValueNode) => boolean)[] {
  const { comparedKeys, loopCountKeys, keysWithDefault } = findValueUsage(templates);
  const isCount = ({ name, parent, locatedValue }: ChartValueNode): boolean =>
    typeof locatedValue.value === "number" &&
    (loopCountKeys.has(name) || (parent !== undefined && loopCountKeys.has(parent.name)));
  // Values can hold whole Kubernetes objects. Those are matched between runs by kind, so `apiVersion` and `kind` get no
  // sentinel.
  const canTakeSentinel = (value: ChartValueNode): boolean =>
    canReplaceWithSentinel(value.locatedValue.value) && !["apiVersion", "kind"].includes(value.name) && !isCount(value);
  const isWanted = ({ locatedValue }: ChartValueNode): boolean =>
    tracedText?.includes(String(locatedValue.value)) ?? true;
  const selectors = [(value: ChartValueNode): boolean => canTakeSentinel(value) && isWanted(value)];
  // With all values replaced, a template may take a branch without the field. A few values rarely do that.
  if (comparedKeys.size > 0 && tracedText === undefined)
    selectors.push((value) => canTakeSentinel(value) && (hasVersionOrTagKey(value) || !comparedKeys.has(value.name)));
  selectors.push(({ name, locatedValue }) => isEmptyStringOrNull(locatedValue.value) && keysWithDefault.has(name));
  return selectors;
}

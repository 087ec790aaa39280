/**
 * Runs `helm template` once. Invariant: Helm sees only temporary copies of the files that were read. It fetches nothing
 * and contacts no cluster.
 */

import { groupBy } from "../../../../shared/util/collections.ts";
import { findTool } from "../../../io/files/public.ts";
import { packTgzArchive } from "../../../io/remoteSources/public.ts";
import { withLfLineEnds } from "../lineEnds.ts";
import { findUnfinishedRun, type IsolationOptions, runIsolated, withPrivateFolder } from "../runIsolated.ts";
import { createCapabilityFlags, hideUnservedApiVersions } from "./capabilities.ts";
import { type Chart, findTemplate } from "./chart.ts";
import { type ChartFile, getChartFileText, packSubcharts } from "./chartFiles.ts";
import { withHelmProgram } from "./helmVersion.ts";
import { plansHooks } from "./hooks.ts";
import type { HelmInputs, HelmResult, HelmRunChanges } from "./model.ts";
import { createRevisionTemplate } from "./revision.ts";
import { makeReferenceProbe } from "./schemaReferences.ts";
import { reuseOrRun, type SharedHelmRuns } from "./sharedRuns.ts";
import { stdinLayerName } from "./storedValues.ts";
import { editTemplate } from "./templateSyntax.ts";
import { isValuesSchemaFile, makeOfflineSchema } from "./valuesSchema.ts";

/**
 * Runs Helm and returns its output or its failure. The promise rejects only if the signal aborts. Pass `sharedRuns`
 * only if every run with these inputs has the same output.
 */
export async function runHelm(
  inputs: HelmInputs,
  changes: HelmRunChanges,
  options: IsolationOptions,
  sharedRuns?: SharedHelmRuns,
): Promise<HelmResult> {
  const { signal, maxMs } = options;
  const { helm } = inputs.release;
  const tool = await findTool("helm", helm?.kind === "other" ? withHelmProgram(options, helm.program) : options);
  if ("problem" in tool) return { stderr: "", notRunReason: tool.problem, shortReason: tool.shortProblem };
  const args = createArguments(inputs, changes);
  const stdinText =
    changes.values?.get(stdinLayerName) ?? inputs.layers.find(({ name }) => name === stdinLayerName)?.content;
  const files = createHelmInputFiles(inputs, changes);
  const run = () =>
    withPrivateFolder(files, (folder) => runIsolated(tool, args, folder, { ...options, input: stdinText }));
  const result = await (sharedRuns
    ? reuseOrRun(sharedRuns, { program: tool.path, args, stdinText, files }, run, signal)
    : run());
  signal?.throwIfAborted();
  if ("unusable" in result) return { stderr: "", notRunReason: result.unusable };
  const unfinished = findUnfinishedRun(result, maxMs);
  if (unfinished !== undefined)
    return { stderr: "", notRunReason: `helm ${unfinished.reason}`, isAtLimit: unfinished.isAtLimit };
  if (result.exitCode !== 0) return { stderr: result.stderr };
  return inputs.release.includeCrds
    ? { output: result.output.toString("utf8") }
    : separateCrdFiles(result.output, inputs.chart);
}

const extraValuesName = "extra-values.yaml";

function createArguments(inputs: HelmInputs, changes: HelmRunChanges): readonly string[] {
  const { validatesSchema, listsExtras, extraValues, extraFlags = [] } = changes;
  const { operation = "upgrade", includeCrds, includeHooks, namespace, flags, name } = inputs.release;
  const args = ["template"];
  if (operation === "upgrade") args.push("--is-upgrade");
  if (includeCrds || listsExtras) args.push("--include-crds");
  if (!includeHooks && !listsExtras && !plansHooks(inputs.release)) args.push("--no-hooks");
  if (!validatesSchema) args.push("--skip-schema-validation");
  args.push(`--namespace=${namespace}`, ...createCapabilityFlags(inputs));
  for (const layer of inputs.layers) if (!layer.name.startsWith("chart/")) args.push(`--values=${layer.name}`);
  if (extraValues !== undefined) args.push(`--values=${extraValuesName}`);
  return [...args, ...flags, ...extraFlags, "--", name, isPassedAsArchive(inputs) ? "./chart.tgz" : "./chart"];
}

function createHelmInputFiles(inputs: HelmInputs, changes: HelmRunChanges): ReadonlyMap<string, string | Buffer> {
  const { edits = [], lookupEdits = inputs.lookups?.edits ?? [], values, extraValues, validatesSchema } = changes;
  // The edits that answer `lookup` calls come first. Of overlapping edits the first wins, so an answered call is not
  // replaced by a stub or by `fail`.
  const editsByFile = groupBy([...lookupEdits, ...hideUnservedApiVersions(inputs), ...edits], ({ name }) => name);
  const copies = new Map<string, string | Buffer>();
  for (const [name, file] of inputs.chart.files) {
    const fileEdits = editsByFile.get(name);
    if (!isValuesSchemaFile(name))
      copies.set(
        `chart/${name}`,
        toDeployedContent(file, fileEdits && editTemplate(getChartFileText(file), fileEdits)),
      );
    else if (validatesSchema)
      copies.set(`chart/${name}`, changes.probesReferences ? makeReferenceProbe(file) : makeOfflineSchema(file).text);
  }
  const revisionTemplate = createRevisionTemplate(inputs);
  if (revisionTemplate !== undefined) copies.set(`chart/${revisionTemplate.name}`, revisionTemplate.text);
  for (const { name, content, bytes } of inputs.layers)
    if (name !== stdinLayerName) copies.set(name, values?.get(name) ?? bytes ?? content);
  if (extraValues !== undefined) copies.set(extraValuesName, extraValues);
  const files = [...packSubcharts(copies)];
  if (!isPassedAsArchive(inputs)) return new Map(files);
  const archive = packTgzArchive(new Map(files.filter(([name]) => name.startsWith("chart/"))));
  return new Map([...files.filter(([name]) => !name.startsWith("chart/")), ["chart.tgz", archive]]);
}

function toDeployedContent(file: ChartFile, content: string | Buffer = file.content): string | Buffer {
  return file.hasLocalCrlf ? withLfLineEnds(content) : content;
}

/**
 * Whether the chart is passed to Helm as one archive, which is much cheaper to write. A chart folder is passed as a
 * folder, so that its .helmignore applies.
 */
function isPassedAsArchive({ release: { chart, remote } }: HelmInputs): boolean {
  return remote?.source.kind === "chart" || remote?.source.kind === "installed" || chart.endsWith(".tgz");
}

const byteOrderMark = Buffer.from("\uFEFF");

/**
 * Splits off the `crds/` files, which Helm prints first and verbatim. They are taken from the output because only Helm
 * knows which subcharts are enabled, and are not parsed because that can take seconds. Each is skipped by its byte
 * length, since it may contain `# Source:` comments of its own.
 */
function separateCrdFiles(output: Buffer, chart: Chart): HelmResult {
  const crds = new Set<string>();
  let remainingOutput = output;
  for (;;) {
    const [header = "", printedName = ""] =
      /^---\n# Source: (.*)\n/.exec(remainingOutput.toString("utf8", 0, 4096)) ?? [];
    const { name, scope, file } = findTemplate(chart, printedName.replaceAll("\\", "/")) ?? {};
    if (file === undefined || !name?.startsWith(`${scope?.folder}crds/`))
      return { output: remainingOutput.toString("utf8"), crds: [...crds] };
    crds.add(getChartFileText(file));
    const bomLength = file.content.subarray(0, byteOrderMark.length).equals(byteOrderMark) ? byteOrderMark.length : 0;
    remainingOutput = remainingOutput.subarray(
      Buffer.byteLength(header) + Buffer.byteLength(toDeployedContent(file)) - bomLength + 1,
    );
  }
}

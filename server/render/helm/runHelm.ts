/**
 * Runs `helm template` once. Invariant: Helm sees only temporary copies of the files that were read. It fetches nothing and contacts no
 * cluster.
 */

import { groupBy } from "../../common/groupBy.ts";
import { findTool } from "../../files/findTool.ts";
import { writeArchive } from "../../sources/archive.ts";
import { describeProgramFailure, type IsolationOptions, runIsolated, withPrivateFolder } from "../runIsolated.ts";
import { createCapabilityFlags, hideUnservedVersions } from "./capabilities.ts";
import { getText, packSubcharts } from "./chartFiles.ts";
import { separateCrdFiles } from "./crdFiles.ts";
import type { HelmInputs, HelmResult, RunChanges } from "./model.ts";
import { stdinLayerName } from "./storedValues.ts";
import { editTemplate } from "./templateSyntax.ts";
import { isSchemaFile, makeOfflineSchema } from "./valuesSchema.ts";

/** Runs Helm and returns its output or its failure. The promise rejects only if the signal aborts. */
export async function runHelm(inputs: HelmInputs, changes: RunChanges, options: IsolationOptions): Promise<HelmResult> {
  const { signal, maxMs } = options;
  const tool = await findTool("helm", options);
  if ("problem" in tool) return { stderr: "", notRunReason: tool.problem };
  const args = createArguments(inputs, changes);
  const stdinText = changes.values?.get(stdinLayerName) ?? inputs.layers.find(({ name }) => name === stdinLayerName)?.content;
  const result = await withPrivateFolder(createCopies(inputs, changes), (folder) =>
    runIsolated(tool, args, folder, { ...options, input: stdinText }),
  );
  signal?.throwIfAborted();
  if ("unusable" in result) return { stderr: "", notRunReason: result.unusable };
  if (result.failure !== undefined) return { stderr: "", notRunReason: `helm ${describeProgramFailure(result.failure, maxMs)}` };
  if (result.exitCode !== 0) return { stderr: result.stderr };
  return inputs.release.includeCrds ? { output: result.output.toString("utf8") } : separateCrdFiles(result.output, inputs.chart);
}

function createArguments(inputs: HelmInputs, { validate, listsExtras }: RunChanges): readonly string[] {
  const { operation = "upgrade", includeCrds, includeHooks, namespace, flags, name } = inputs.release;
  return [
    "template",
    ...(operation === "upgrade" ? ["--is-upgrade"] : []),
    ...(includeCrds || listsExtras ? ["--include-crds"] : []),
    ...(includeHooks || listsExtras ? [] : ["--no-hooks"]),
    ...(validate ? [] : ["--skip-schema-validation"]),
    `--namespace=${namespace}`,
    ...createCapabilityFlags(inputs),
    ...inputs.layers.flatMap((layer) => (layer.name.startsWith("chart/") ? [] : `--values=${layer.name}`)),
    ...flags,
    ...["--", name, isPackaged(inputs) ? "./chart.tgz" : "./chart"],
  ];
}

function createCopies(inputs: HelmInputs, { edits = [], values, validate }: RunChanges): ReadonlyMap<string, string | Buffer> {
  const editsByFile = groupBy([...hideUnservedVersions(inputs), ...edits], ({ name }) => name);
  const copies = new Map<string, string | Buffer>();
  for (const [name, file] of inputs.chart.files) {
    const fileEdits = editsByFile.get(name);
    if (!isSchemaFile(name)) copies.set(`chart/${name}`, fileEdits === undefined ? file.content : editTemplate(getText(file), fileEdits));
    else if (validate) copies.set(`chart/${name}`, makeOfflineSchema(file).text);
  }
  for (const { name, content } of inputs.layers) if (name !== stdinLayerName) copies.set(name, values?.get(name) ?? content);
  const files = [...packSubcharts(copies)];
  if (!isPackaged(inputs)) return new Map(files);
  const archive = writeArchive(new Map(files.filter(([name]) => name.startsWith("chart/"))));
  return new Map([...files.filter(([name]) => !name.startsWith("chart/")), ["chart.tgz", archive]]);
}

/**
 * Whether the chart is passed to Helm as one archive, which is much cheaper to write. A chart folder is passed as a folder, so that its
 * .helmignore applies.
 */
function isPackaged({ release: { chart, remote } }: HelmInputs): boolean {
  return remote?.source.kind === "chart" || chart.endsWith(".tgz");
}

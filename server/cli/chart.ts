/** `--helm`: what Helm makes of a chart, with the files that its fields are written in. */
import path from "node:path";
import { printJson } from "../../shared/fieldpath/json.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { createReleaseRenderings } from "../catalog/releases.ts";
import { type Renderings, reasonOf } from "../catalog/renderings.ts";
import { type Definition, definitionsIn } from "../files/customKinds.ts";
import type { Rendering } from "../render/model.ts";
import type { ChartFlags, CheckOptions } from "./arguments.ts";
import { cannotRead, type Input, type Inputs, type Reading, readInputs } from "./inputs.ts";
import type { CheckedFile, Environment } from "./model.ts";
import { findRepositoryRoots } from "./openSession.ts";

export interface ReleaseInputs extends Inputs {
  readonly release?: Renderings;
  /** Of kinds that the chart brings. */
  readonly definitions?: readonly Definition[];
}

export async function releaseInputs(
  chart: ChartFlags,
  options: CheckOptions,
  { cwd, variables, cluster, ...environment }: Environment,
): Promise<ReleaseInputs> {
  const reading: Reading = { ...environment, cwd, recursive: false };
  const folder = path.resolve(cwd, chart.folder);
  const values = await readInputs(chart.values, reading);
  if (values.problems.length > 0) return { inputs: [], problems: values.problems };
  const texts = new Map(values.inputs.map(({ name, path: file = name, text }) => [file, text]));
  const [top = folder] = findRepositoryRoots([path.join(folder, "Chart.yaml")], cwd);
  const release = createReleaseRenderings(
    {
      chart: folder,
      values: [...texts.keys()],
      flags: chart.passed,
      name: releaseName(chart, cwd),
      namespace: options.namespace ?? (options.live === undefined ? await namespaceOf(options, cluster) : undefined) ?? "default",
    },
    { top, roots: [], env: variables, trusted: true, open: texts },
  );
  const rendering = await release.rendered();
  if (rendering.refusal !== undefined) {
    return { inputs: [], problems: [cannotRead(chart.folder, reasonOf(rendering.refusal))] };
  }
  const definitions = [
    ...rendering.objects.filter(({ value }) => stringAt(value, "kind") === "CustomResourceDefinition").map(({ value }) => printJson(value)),
    ...[...rendering.files].filter(([file]) => path.basename(path.dirname(file)) === "crds").map(([, text]) => text),
  ];
  return {
    inputs: writtenIn(rendering, cwd),
    problems: [],
    release,
    definitions: definitions.flatMap((text) => definitionsIn(text, undefined).definitions),
  };
}

/** Its name in the cluster, until an object there says another. */
function releaseName({ release, folder }: ChartFlags, cwd: string): string {
  return release ?? path.basename(path.resolve(cwd, folder));
}

async function namespaceOf({ kubeconfig, context }: CheckOptions, cluster: Environment["cluster"]): Promise<string | undefined> {
  const described = (await cluster()).describe({ kubeconfig, context, namespace: undefined });
  return "problem" in described ? undefined : described.namespace;
}

/** The files that set a field. */
function writtenIn({ objects, files }: Rendering, cwd: string): readonly Input[] {
  const found = new Set(
    objects.flatMap(({ sources }) => [...sources.values()].flatMap(({ file, writtenBy }) => [file, writtenBy?.file ?? file])),
  );
  return [...found].sort().map((file) => ({ name: path.relative(cwd, file), path: file, isNamed: false, text: files.get(file) ?? "" }));
}

/** With the release that objects in the cluster say, where another was guessed. */
export function withReleaseFound(chart: ChartFlags | undefined, files: readonly CheckedFile[], cwd: string): ChartFlags | undefined {
  if (chart === undefined || chart.release !== undefined) return chart;
  const names = files.flatMap(({ objects }) =>
    objects.map(({ live }) =>
      live.state === "live" ? stringAt(live.live.object, "metadata", "annotations", "meta.helm.sh/release-name") : undefined,
    ),
  );
  const release = names.find((name) => name !== undefined && name !== releaseName(chart, cwd));
  return release === undefined ? chart : { ...chart, release };
}

/** Under another name all of it may be there. */
export function releaseNotes(chart: ChartFlags | undefined, files: readonly CheckedFile[], cwd: string): readonly string[] {
  const objects = files.flatMap((file) => file.objects);
  if (chart === undefined || chart.release !== undefined) return [];
  if (objects.length === 0 || objects.some(({ live }) => live.state !== "absent")) return [];
  return [`nothing of a release ${releaseName(chart, cwd)} is in the cluster; if it has another name, say --release NAME`];
}

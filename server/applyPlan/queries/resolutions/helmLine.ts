/** Composes the `helm upgrade` of a release that the user's own Helm deploys, as it was simulated. */

import { listPostRendererFlags } from "../../../../shared/manifest/postRendererTexts.ts";
import { composeCommandLine, getCommandContext } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import type { OptionText } from "../../../checks/resolutions/public.ts";
import { getToolProfile } from "../../../desiredState/deployers/public.ts";
import type { Release } from "../../../desiredState/render/public.ts";
import { getPostRendererFiles } from "../../../io/files/public.ts";
import { listObjectsOfFile } from "../../analysis/fileObjects.ts";
import type { FixScope } from "../../edits/scope.ts";
import { toChartPath, toCommandPath } from "./commandPaths.ts";

/**
 * Returns undefined if the line could deploy something else than what was checked, or to another cluster, or if it is
 * known to drop values of the last release. `folder` is where it is run.
 */
export function composeHelmLine(
  { context, file, build }: FixScope,
  options: readonly OptionText[],
  folder: string | undefined,
): string | undefined {
  if (build?.release === undefined || !getToolProfile(build.unit).charts.isStandaloneRelease) return undefined;
  const { release, rendering } = build;
  const chart = listChartArguments(release, folder);
  const valuesFiles = release.values.filter((source) => typeof source === "string");
  const hasFlags = release.flags.length > 0 || release.rules?.helmFlags !== undefined;
  const isKnown = valuesFiles.length === release.values.length && !hasFlags;
  if (chart === undefined || !isKnown || (rendering.droppedValues?.keyPaths.length ?? 0) > 0) return undefined;
  if (options.some((option) => option.arguments.length === 0)) return undefined;
  const [live] = listObjectsOfFile(context.analysis, file).flatMap((object) => {
    const candidate = context.analysis.getSnapshot(object)?.live;
    return candidate?.state === "live" ? candidate : [];
  });
  const { kubeconfig, context: kubeContext } = getCommandContext(live?.source);
  if (kubeContext === undefined) return undefined;
  const { postRenderer } = rendering;
  const hasPostRenderer = postRenderer?.state === "used" || options.some(isPostRenderer);
  const script = postRenderer && hasPostRenderer ? getPostRendererFiles(postRenderer.folder).script : undefined;
  return composeCommandLine([
    ...["helm", "upgrade", release.name, ...chart],
    ...valuesFiles.map((valuesFile) => `--values=${toCommandPath(valuesFile, folder)}`),
    ...options.flatMap((option) => (isPostRenderer(option) ? [] : option.arguments)),
    ...(script === undefined ? [] : listPostRendererFlags(toCommandPath(script, folder))),
    ...(kubeconfig === undefined ? [] : [`--kubeconfig=${kubeconfig}`]),
    `--kube-context=${kubeContext}`,
    `--namespace=${release.namespace}`,
  ]);
}

function isPostRenderer({ enablesEdits }: OptionText): boolean {
  return enablesEdits === "postRenderer";
}

/** Undefined for a remote chart without an exact version, and where Helm would read a name as a flag. */
function listChartArguments(
  { name, chart, remote }: Release,
  folder: string | undefined,
): readonly string[] | undefined {
  if (name.startsWith("-")) return undefined;
  if (remote === undefined) return [toChartPath(chart, folder)];
  const { source } = remote;
  if (source.kind !== "chart" || !/^v?\d+\.\d+\.\d+[\w.+-]*$/.test(source.version ?? "")) return undefined;
  if (source.chart.startsWith("-") || source.repository.startsWith("-")) return undefined;
  const reference = /^https?:\/\//i.test(source.repository)
    ? [source.chart, `--repo=${source.repository}`]
    : [`${source.repository}/${source.chart}`];
  return [...reference, `--version=${source.version}`];
}

/** Makes `helm template` answer `.Capabilities` as the target cluster would. */

import { bundledKubernetesVersion, findBundledKind } from "../../../../shared/schema/bundled.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import type { HelmCapabilities } from "../../../io/cluster/ports.ts";
import type { RenderContext } from "../renderer.ts";
import { type ChartFile, getChartFileText } from "./chartFiles.ts";
import { isInEvaluatedTexts } from "./inputTexts.ts";
import type { HelmInputs, TemplateEdits } from "./model.ts";

/**
 * Resolves the `.Capabilities` to render with. Queries the cluster only if the chart uses them or declares a
 * `kubeVersion`.
 */
export async function resolveCapabilities(
  inputs: Omit<HelmInputs, "capabilities">,
  fetchCapabilities: RenderContext["capabilities"],
): Promise<HelmCapabilities> {
  const { release, chart } = inputs;
  const isMentioned = (word: string): boolean => isInEvaluatedTexts(inputs, word);
  if (!isMentioned("Capabilities") && !chart.files.get("Chart.yaml")?.content.includes("kubeVersion")) return {};
  const { kubeVersion, apiVersions } = { ...(await fetchCapabilities?.()), ...release.capabilities };
  // Pass only the API groups that the chart mentions, since a cluster can serve more kinds than fit on a command line.
  const getGroup = (name: string): string => name.split("/")[0] ?? "";
  const mentionedGroups = new Set([...new Set(apiVersions?.map(getGroup))].filter(isMentioned));
  return {
    ...(kubeVersion !== undefined && {
      kubeVersion: release.hasUnknownKubePatch ? kubeVersion.replace(/[-+].*/, "") : kubeVersion,
    }),
    ...(apiVersions !== undefined && {
      apiVersions: apiVersions.filter((name) => mentionedGroups.has(getGroup(name)) && /^[\w./-]+$/.test(name)),
    }),
  };
}

/**
 * Builds Helm's `--kube-version` and `--api-versions` flags. If the cluster is unknown, assumes the bundled Kubernetes
 * version and its built-in kinds.
 */
export function createCapabilityFlags({ capabilities, templates }: HelmInputs): readonly string[] {
  const isBuiltIn = (name: string): boolean =>
    findBundledKind(name.slice(0, name.lastIndexOf("/")), name.slice(name.lastIndexOf("/") + 1)) !== undefined;
  const apiVersions =
    capabilities.apiVersions ??
    [...templates.values()]
      .flatMap(findApiVersionChecks)
      .map(({ api }) => api)
      .filter(isBuiltIn);
  return [
    `--kube-version=${capabilities.kubeVersion ?? bundledKubernetesVersion}`,
    ...(apiVersions.length > 0 ? [`--api-versions=${[...new Set(apiVersions)].join(",")}`] : []),
  ];
}

/**
 * Edits templates so that `.APIVersions.Has` is false for versions that the cluster does not serve. `--api-versions`
 * only adds to Helm's built-in list, which includes removed versions such as policy/v1beta1 and which a real upgrade
 * does not use.
 */
export function hideUnservedApiVersions({
  release,
  capabilities: { apiVersions },
  templates,
}: HelmInputs): TemplateEdits {
  if (apiVersions === undefined || release.operation === "template") return [];
  // A list without the core group "v1" is not the cluster's full list, but a user's addition to Helm's built-in one.
  if (!apiVersions.includes("v1")) return [];
  return [...templates].flatMap(([name, file]) =>
    findApiVersionChecks(file)
      .filter(({ api }) => !apiVersions.includes(api))
      .map(({ end }) => ({ name, start: end, end, text: "/unserved" })),
  );
}

const findApiVersionChecks: (file: ChartFile) => readonly { readonly api: string; readonly end: number }[] = memoize(
  (file) =>
    [...getChartFileText(file).matchAll(/\.APIVersions\.Has +"([\w./-]+)/g)].map(
      ({ 0: match, 1: api = "", index }) => ({
        api,
        end: index + match.length,
      }),
    ),
);

/** Makes `helm template` answer `.Capabilities` as the target cluster would. */
import { memoize } from "../../../shared/ownership/memoize.ts";
import { bundledVersion, findBundledKind } from "../../../shared/schema/bundled.ts";
import type { Capabilities } from "../../cluster/ports.ts";
import type { RenderContext } from "../renderer.ts";
import { type ChartFile, getText } from "./chartFiles.ts";
import type { HelmInputs, TemplateEdits } from "./model.ts";

/** Asks the cluster only where the chart depends on it. */
export async function resolveCapabilities(
  inputs: Omit<HelmInputs, "capabilities">,
  fetchCapabilities: RenderContext["capabilities"],
): Promise<Capabilities> {
  const { release, chart, templates, layers } = inputs;
  const texts = [...[...templates.values()].map(getText), ...layers.map(({ content }) => content), ...release.flags];
  const isMentioned = (word: string): boolean => texts.some((text) => text.includes(word));
  if (!isMentioned("Capabilities") && !chart.files.get("Chart.yaml")?.content.includes("kubeVersion")) return {};
  const { kubeVersion, apiVersions } = { ...(await fetchCapabilities?.()), ...release.capabilities };
  // A cluster can serve more kinds than fit on a command line.
  const getGroup = (name: string): string => name.split("/")[0] ?? "";
  const groups = new Set([...new Set(apiVersions?.map(getGroup))].filter(isMentioned));
  return {
    ...(kubeVersion !== undefined && { kubeVersion }),
    ...(apiVersions !== undefined && { apiVersions: apiVersions.filter((name) => groups.has(getGroup(name)) && /^[\w./-]+$/.test(name)) }),
  };
}

/** Where the cluster is unknown, the best guess is the bundled version with its built-in kinds. */
export function createCapabilityFlags({ capabilities, templates }: HelmInputs): readonly string[] {
  const isBuiltIn = (name: string): boolean =>
    findBundledKind(name.slice(0, name.lastIndexOf("/")), name.slice(name.lastIndexOf("/") + 1)) !== undefined;
  const names =
    capabilities.apiVersions ??
    [...templates.values()]
      .flatMap(findQueries)
      .map(({ api }) => api)
      .filter(isBuiltIn);
  return [
    `--kube-version=${capabilities.kubeVersion ?? bundledVersion}`,
    ...(names.length > 0 ? [`--api-versions=${[...new Set(names)].join(",")}`] : []),
  ];
}

/** `--api-versions` only adds to Helm's own list, which includes removed versions such as policy/v1beta1. An upgrade does not use that list. */
export function hideUnservedVersions({ release, capabilities: { apiVersions }, templates }: HelmInputs): TemplateEdits {
  if (apiVersions === undefined || release.operation === "template") return [];
  // A list without the core group is one that a user added to Helm's, not the cluster's own.
  if (!apiVersions.includes("v1")) return [];
  return [...templates].flatMap(([name, file]) =>
    findQueries(file).flatMap(({ api, end }) => (apiVersions.includes(api) ? [] : { name, start: end, end, text: "/unserved" })),
  );
}

const findQueries: (file: ChartFile) => readonly { readonly api: string; readonly end: number }[] = memoize((file) =>
  [...getText(file).matchAll(/\.APIVersions\.Has +"([\w./-]+)/g)].map(({ 0: match, 1: api = "", index }) => ({
    api,
    end: index + match.length,
  })),
);

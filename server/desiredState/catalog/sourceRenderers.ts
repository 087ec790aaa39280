/** Runs the renderers of charts and kustomizations for a unit, with the options of its workspace and cluster. */

import path from "node:path";
import { findConfinedRoot, isWithin, type ResolvedProjectConfig, type WorkspaceFiles } from "../../io/files/public.ts";
import type { ApplyUnit, ReleaseRequest } from "../deployers/applyUnit.ts";
import type { UnitWorkspace } from "../deployers/discovery.ts";
import { findChartFile } from "../deployers/helm/discovery.ts";
import { withPostRenderer } from "../deployers/helm/postRenderer.ts";
import { getToolProfile } from "../deployers/tools.ts";
import type { LookupRequest } from "../render/helm/model.ts";
import type { Release } from "../render/helm/release.ts";
import { type ChartRenderer, createChartRenderer } from "../render/helm/renderer.ts";
import { createKustomizeRenderer } from "../render/kustomize/renderer.ts";
import type { Rendering } from "../render/model.ts";
import { throwRenderError } from "../render/refusals.ts";
import type { UnitRenderContext } from "./model.ts";
import { findReleasePostRenderer } from "./postRenderers.ts";
import type { ChartClusterLookup } from "./renderings.ts";
import { toChartSource } from "./units.ts";

export interface SourceRenderers {
  /** Renders a release, with its post-renderer. `rootFolder` is the chart's repository, by default the enclosing one. */
  renderChart(
    unit: ApplyUnit,
    request: ReleaseRequest,
    context: UnitRenderContext,
    rootFolder?: string,
  ): Promise<{ readonly release: Release; readonly rendering: Rendering }>;
  /** Builds a kustomization as it is written. */
  renderKustomization(unit: ApplyUnit, folder: string, context: UnitRenderContext): Promise<Rendering>;
  /** Builds a kustomization with the edits of the unit's deployer. */
  buildKustomization(
    unit: ApplyUnit,
    context: UnitRenderContext,
    ...args: Parameters<UnitWorkspace["buildKustomization"]>
  ): Promise<Rendering>;
  findRepositoryRoot(target: string): string;
}

export function createSourceRenderers(
  files: WorkspaceFiles,
  getChartTargets: () => ChartClusterLookup | undefined,
  helmRenderer: ChartRenderer = createChartRenderer(),
): SourceRenderers {
  const realKustomizeRenderer = createKustomizeRenderer();
  const trialKustomizeRenderer = createKustomizeRenderer();
  /** Edits are tried by a renderer of their own, so that they do not displace the real rendering from its caches. */
  const getKustomizeRenderer = ({ isTrial }: UnitRenderContext) =>
    isTrial ? trialKustomizeRenderer : realKustomizeRenderer;

  /**
   * Returns the root of the repository that contains `target`. A folder outside all repositories is its own root,
   * unless `confineReads` has limited the run to one repository, whose root is then used.
   */
  const findRepositoryRoot = (target: string): string => {
    const { repositoryRoots } = files.getWorkspaceScope();
    return repositoryRoots.find((root) => isWithin(target, root)) ?? repositoryRoots.find(findConfinedRoot) ?? target;
  };
  const buildRenderOptions = (unit: ApplyUnit, context: UnitRenderContext) => ({
    ...context,
    roots: files.getWorkspaceScope().repositoryRoots,
    trusted: files.getWorkspaceScope().trusted,
    capabilities: async () => (await getChartTargets()?.findCapabilities(unit)) ?? {},
  });

  async function renderChart(
    declaredUnit: ApplyUnit,
    declaredRequest: ReleaseRequest,
    context: UnitRenderContext,
    rootFolder?: string,
  ) {
    const { deployer, declaredAt } = declaredUnit;
    const entryFile = declaredRequest.remote === undefined ? findChartFile(declaredRequest.chart) : declaredAt.file;
    const rules = addDeclaredContext(files.getRules(entryFile), declaredRequest, declaredAt.file);
    const request = rules ? { ...declaredRequest, rules } : declaredRequest;
    const unit = rules ? { ...declaredUnit, source: toChartSource(request) } : declaredUnit;
    const isHelmCliRelease = unit.declaration === undefined && unit.source.kind === "chart" && !unit.isBootstrap;
    // helmfile passes no namespace for a release without one, so Helm takes that of the context.
    const leavesNamespaceToHelm = deployer === undefined && unit.declaration !== undefined && !request.namespace;
    const targetNamespace =
      isHelmCliRelease || leavesNamespaceToHelm
        ? await getChartTargets()?.findNamespace(unit, request.name)
        : undefined;
    const release = {
      ...request,
      namespace: targetNamespace ?? request.namespace ?? files.getRules(entryFile)?.namespace ?? "default",
      ...(deployer && { deployer }),
    };
    if (release.upgradeFlags?.uninstalls) return { release, rendering: { objects: [], files: new Map() } };
    const top = rootFolder ?? findRepositoryRoot(path.dirname(entryFile));
    const options = { ...buildRenderOptions(unit, context), top };
    const postRenderer = await findReleasePostRenderer(unit, request, options);
    const chartOptions = {
      ...options,
      isHelmCommand: isHelmCliRelease && getToolProfile(unit).charts.isStandaloneRelease === true,
      hasRelease: async () => getChartTargets()?.hasRelease(unit, release),
      readLookup: async (lookup: LookupRequest) => getChartTargets()?.readLookup(unit, release, lookup),
    };
    const rendering = await helmRenderer.render(
      postRenderer?.state === "used" ? { ...release, refusesDuplicateKeys: true } : release,
      chartOptions,
    );
    if (postRenderer === undefined) return { release, rendering };
    const notes = [...(rendering.notes ?? []), ...postRenderer.notes];
    return {
      release: postRenderer.state === "used" ? { ...release, postRenderer: postRenderer.folder } : release,
      rendering: await withPostRenderer({ ...rendering, ...(notes.length > 0 && { notes }) }, postRenderer, {
        repository: { top: postRenderer.root },
        async renderDefaults() {
          if (context.isTrial) return undefined;
          const defaults = await helmRenderer.render(
            { ...release, values: [], flags: [], valuesPolicy: "reset" },
            { ...chartOptions, trace: "objects", isTrial: true },
          );
          return defaults.refusal === undefined ? defaults.objects.map(({ value }) => value) : undefined;
        },
        buildKustomization: async (source, overrides, generated) => {
          const built = await buildKustomization(unit, context, source, overrides, generated);
          return built.refusal === undefined ? built : throwRenderError(built.refusal);
        },
      }),
    };
  }

  function buildKustomization(
    unit: ApplyUnit,
    context: UnitRenderContext,
    ...[{ folder, top }, overrides, generated]: Parameters<UnitWorkspace["buildKustomization"]>
  ): Promise<Rendering> {
    return getKustomizeRenderer(context).render(folder, {
      ...buildRenderOptions(unit, context),
      top,
      overrides,
      loadsOutsideRoot: overrides.loadsOutsideRoot === true,
      cacheKey: unit.id,
      ...(generated && { open: generated, trace: "fields" }),
    });
  }

  function renderKustomization(unit: ApplyUnit, folder: string, context: UnitRenderContext): Promise<Rendering> {
    return getKustomizeRenderer(context).render(folder, {
      ...buildRenderOptions(unit, context),
      top: findRepositoryRoot(folder),
      ...(unit.isBootstrap && { loadsOutsideRoot: true }),
    });
  }

  return { renderChart, renderKustomization, buildKustomization, findRepositoryRoot };
}

/** Gives a release's own context the place of one in `.field-ownership.yaml`, so that it needs the same consent. */
function addDeclaredContext(
  rules: ResolvedProjectConfig | undefined,
  { contexts = [] }: ReleaseRequest,
  file: string,
): ResolvedProjectConfig | undefined {
  if (contexts.length === 0) return undefined;
  // No kubeconfig has a context "a or b", so the release is not checked until the user chooses one.
  return {
    file,
    warnings: [],
    ...rules,
    context: contexts.join(" or "),
    ...(contexts.length === 1 && { contextFile: file }),
  };
}

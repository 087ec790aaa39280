import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import type { WorkspaceFiles } from "../../io/files/public.ts";
import { createLocalRevisions, recordStaleSources } from "../../io/remoteSources/public.ts";
import { type ApplyUnit, getUnitLabel } from "../deployers/applyUnit.ts";
import { getToolProfile } from "../deployers/tools.ts";
import { RenderError } from "../render/model.ts";
import { describeUnexpectedError } from "../render/refusals.ts";
import type { RenderContext } from "../render/renderer.ts";
import { listRenderedDeployerObjects } from "./builtObjects.ts";
import { confirmFailures } from "./confirmFailures.ts";
import { createDeclaredUnitRenderer, type RenderOutcome, throwIfUnavailable } from "./declaredUnits.ts";
import { markIgnoredInputs } from "./ignoredInputs.ts";
import type { UnitCatalog, UnitRenderContext } from "./model.ts";
import { createOtherUnitFinder } from "./otherUnits.ts";
import type { RenderCaches } from "./renderCaches.ts";
import { type ChartClusterLookup, isFullyTraced, type RenderedUnit, type UnitEdits } from "./renderings.ts";
import { createSourceRenderers } from "./sourceRenderers.ts";
import { listUnitAndAncestors, type UnitFinder } from "./unitFinder.ts";
import { getUnitEntryFile, toChartSource } from "./units.ts";
import type { RenderRecord } from "./unitWorkspace.ts";

/**
 * Creates the function that renders units. `defaults` apply to every render, such as the source cache and the
 * environment for kubectl and helm.
 */
export function createUnitRenderer(
  files: WorkspaceFiles,
  finder: UnitFinder,
  { chartRenderer, ...defaults }: RenderContext & RenderCaches & { readonly env?: NodeJS.ProcessEnv },
  getChartTargets: () => ChartClusterLookup | undefined,
): UnitCatalog["render"] {
  const sourceRenderers = createSourceRenderers(files, getChartTargets, chartRenderer);
  const { renderChart, renderKustomization, findRepositoryRoot } = sourceRenderers;
  const renderDeclaredUnit = createDeclaredUnitRenderer(files, finder, sourceRenderers, {
    renderAncestors,
    renderProvider,
  });
  const { findOtherUnitsUsing, findGeneratedSiblings } = createOtherUnitFinder(files, finder);
  const openRevisions = createLocalRevisions({
    env: defaults.env ?? process.env,
    getWorkspaceScope: files.getWorkspaceScope,
    getScanCount: files.index.getScanCount,
  });
  /**
   * Returns the caches of one rendering run. Renders that pass the same map of unsaved texts belong to the same run.
   */
  const getRunCache = memoize((_openTexts: object) => ({
    parents: new Map<string, Promise<RenderedUnit>>(),
    providers: new Map<string, Promise<RenderedUnit>>(),
  }));

  async function renderUnitSource(
    unit: ApplyUnit,
    context: UnitRenderContext,
    record: RenderRecord,
  ): Promise<RenderOutcome> {
    const { source, declaration } = unit;
    throwIfUnavailable(unit);
    if (declaration !== undefined) return renderDeclaredUnit(unit, declaration, context, record);
    if (source.kind === "chart") return { unit, ...(await renderChart(unit, source.release, context)) };
    if (source.kind !== "kustomization") throw new Error(`${unit.id} needs no rendering`);
    return { unit, rendering: await renderKustomization(unit, source.folder, context) };
  }

  async function render(requestedUnit: ApplyUnit, context: UnitRenderContext): Promise<RenderedUnit> {
    const texts = new Map<string, string>();
    const recorder = context.sources && recordStaleSources(context.sources);
    const record: RenderRecord = {
      texts,
      referencedObjects: new Map(),
      revisions: openRevisions(recorder?.sources),
      notes: [],
      omissionsByMessage: new Map(),
      releasesById: new Map(),
    };
    const refuse = (error: unknown): RenderOutcome => ({
      unit: record.builtDeployer ? { ...requestedUnit, deployer: record.builtDeployer } : requestedUnit,
      rendering: {
        objects: [],
        files: new Map(),
        refusal:
          error instanceof RenderError ? error.refusal : describeUnexpectedError(error, requestedUnit.declaredAt),
      },
    });
    const recordingContext = { ...context, ...(recorder && { sources: recorder.sources }) };
    const outcome = await renderUnitSource(requestedUnit, recordingContext, record).catch(refuse);
    const { unit, release } = outcome;
    // An edit is judged by the marks of the real rendering, so a trial needs none.
    const unconfirmedRendering = context.isTrial
      ? outcome.rendering
      : await markIgnoredInputs(outcome, files.getWorkspaceScope().repositoryRoots, record.revisions.isIgnored);
    record.revisions.close();
    const staleSources = recorder?.listStale() ?? [];
    const rendering = await confirmFailures(
      staleSources.length === 0 ? unconfirmedRendering : { ...unconfirmedRendering, staleSources },
      {
        ...record,
        root: findRepositoryRoot(unit.declaredAt.file),
        open: context.open,
      },
    );
    const outsideFiles = new Set(
      [...texts.keys()].filter((file) => file !== unit.declaredAt.file && !rendering.files.has(file)),
    );
    // Remove from `outsideFiles` each file that a rendered field comes from, such as a patch that sets the release's
    // values. That file is where the user edits the field.
    if (release !== undefined)
      for (const { sources } of rendering.objects) for (const { file } of sources.values()) outsideFiles.delete(file);
    const reusesValues =
      getToolProfile(unit).charts.reusesStoredValues &&
      ["read", "unknown", "unread"].includes(rendering.storedValues ?? "");
    const editContext: UnitRenderContext = reusesValues ? { ...context, keepsStoredValues: true } : context;
    return {
      unit:
        release === undefined
          ? unit
          : { ...unit, source: unit.declaration ? toChartSource(release) : { kind: "chart", release } },
      name: getUnitLabel(unit),
      path: getUnitEntryFile(unit),
      deployer: unit.deployer,
      ...(record.isPinned && { isPinned: true }),
      ...(record.checkDeployer && !record.sourceDoubt && { deployerFindings: record.checkDeployer(rendering) }),
      referencedObjects: record.referencedObjects,
      ...(record.releasesById.size > 0 && { declaredReleases: [...record.releasesById.values()] }),
      deployerInputs: new Set(texts.keys()),
      ...(release && { release }),
      rendering:
        texts.size === 0
          ? rendering
          : { ...rendering, files: new Map([...texts, ...rendering.files]), outside: outsideFiles },
      listOtherUnitNamesUsing: (file) => [...new Set(findOtherUnitsUsing(unit, file).map(({ name }) => name))],
      listOtherUnitsUsing: (file) =>
        [...findOtherUnitsUsing(unit, file), ...findGeneratedSiblings(unit, file)].map((other) => ({
          id: other.unit.id,
          name: other.name,
          renderEdited: (edits) => renderEdited(other.unit, context, edits),
        })),
      isUsedByUndeployedOverlay: (file) =>
        unit.declaration !== undefined &&
        files.listAppliedFolders(file).some(({ declaration }) => declaration === undefined),
      renderEdited: (edits) => renderEdited(requestedUnit, editContext, edits),
      folders: [],
    };
  }

  function renderEdited(
    unit: ApplyUnit,
    { tracedText: _, ...context }: UnitRenderContext,
    { texts, trace, restoredFiles }: UnitEdits,
  ): Promise<RenderedUnit> {
    if (texts.size === 0) return render(unit, { ...context, trace });
    const open = new Map([...(context.open ?? []), ...texts]);
    return renderUnit(unit, { ...context, trace, open, restoredFiles, parents: undefined, isTrial: true });
  }

  function renderAncestors({ parent }: ApplyUnit, context: UnitRenderContext): Promise<readonly RenderedUnit[]> {
    return Promise.all(listUnitAndAncestors(parent).map((ancestor) => renderParent(ancestor, context)));
  }

  /**
   * Copies the map of open texts, once per rendering run. `getRunCache` is keyed by the map's identity, so a render
   * with the copy belongs to a separate run.
   */
  const copyTexts = memoize((open: ReadonlyMap<string, string>) => new Map(open));

  /** Renders a unit that provides a ConfigMap or Secret, once per run for all units that take values from it. */
  function renderProvider(provider: ApplyUnit, consumer: ApplyUnit, context: UnitRenderContext): Promise<RenderedUnit> {
    const { open } = context;
    return getOrCompute(getRunCache(open ?? context).providers, provider.id, () => {
      const renderedIds = new Set(listUnitAndAncestors(consumer.parent).map(({ id }) => id));
      const hasRenderedAncestors =
        open !== undefined && (provider.parent === undefined || renderedIds.has(provider.parent.id));
      // Render the provider in a separate run, unless its ancestors are already rendered. In the current run, one of
      // its ancestors may be waiting for the provider, which would deadlock.
      const ownRun = hasRenderedAncestors
        ? {}
        : { open: open === undefined ? new Map() : copyTexts(open), parents: undefined };
      return render(provider, { ...context, ...ownRun, isProviding: true, ...(context.trace && { trace: "fields" }) });
    });
  }

  /**
   * Renders a parent unit once, and shares the result among its children. A caller that has just rendered the unit
   * passes the result as `rendered`.
   */
  function renderParent(unit: ApplyUnit, context: UnitRenderContext, rendered?: RenderedUnit): Promise<RenderedUnit> {
    const { parents, open } = context;
    const renderNow = async (): Promise<RenderedUnit> =>
      rendered ?? render(unit, { ...context, ...(context.trace && { trace: "fields" }) });
    return getOrCompute(getRunCache(open ?? context).parents, unit.id, async () =>
      parents && open ? parents.reuse(unit, open, await renderAncestors(unit, context), renderNow) : renderNow(),
    );
  }

  async function renderUnit(...[unit, givenContext]: Parameters<UnitCatalog["render"]>): Promise<RenderedUnit> {
    const context = { ...defaults, ...givenContext };
    // Bypass the cache of parent renderings if the unit has a `CommitView` (the effects of the commit's other units),
    // since that can change the unit's spec.
    if (unit.deployer?.commit !== undefined) return render(unit, context);
    if (context.parents?.has(unit) || getRunCache(context.open ?? context).parents.has(unit.id))
      return renderParent(unit, context);
    const rendered = await render(unit, context);
    const isTraced = (context.trace !== "objects" && context.tracedText === undefined) || isFullyTraced(rendered);
    if (isTraced && listRenderedDeployerObjects(rendered.rendering).length > 0)
      await renderParent(unit, context, rendered);
    return rendered;
  }

  return renderUnit;
}

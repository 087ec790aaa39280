/**
 * Renders apply units. A unit's deployer object is taken from the rendering of its parent unit, which is rendered once
 * for all its children.
 */

import path from "node:path";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { getOrCompute, groupBy, memoize } from "../../../shared/util/collections.ts";
import {
  type ApplyDeclaration,
  type CommitView,
  findConfinedRoot,
  formatKindAndName,
  isWithin,
  type WorkspaceFiles,
} from "../../io/files/public.ts";
import { createLocalRevisions, recordStaleSources } from "../../io/remoteSources/public.ts";
import { type ApplyUnit, getRepositoryRelativeName, type ReleaseRequest } from "../deployers/applyUnit.ts";
import type { RenderingWithRelease, UnitWorkspace } from "../deployers/discovery.ts";
import { findChartFile } from "../deployers/helm/discovery.ts";
import { withPostRenderer } from "../deployers/helm/postRenderer.ts";
import { checkIgnoreEntries, listEntryLines } from "../deployers/ignoreEntries.ts";
import { fieldAt } from "../deployers/locatedFields.ts";
import { findDeployer, unitDiscoveries } from "../deployers/registry.ts";
import { getToolProfile } from "../deployers/tools.ts";
import { createChartRenderer } from "../render/helm/renderer.ts";
import { createKustomizeRenderer } from "../render/kustomize/renderer.ts";
import {
  attachTemplateLocations,
  type LocatedValue,
  locateGeneratedText,
  parseLocatedDocuments,
} from "../render/locatedValues.ts";
import { RenderError, type Rendering } from "../render/model.ts";
import { addRenderOmissions, describeUnexpectedError, throwRenderError, withoutCertainty } from "../render/refusals.ts";
import type { RenderContext } from "../render/renderer.ts";
import { listProviders } from "./builtInputs.ts";
import { listRenderedDeployerObjects, type RenderedDeployerObject } from "./builtObjects.ts";
import { confirmFailures } from "./confirmFailures.ts";
import type { UnitCatalog, UnitRenderContext } from "./model.ts";
import { findReleasePostRenderer } from "./postRenderers.ts";
import type { ChartClusterLookup, RenderedUnit, UnitEdits } from "./renderings.ts";
import { listRequiredObjects } from "./requiredObjects.ts";
import { listUnitAndAncestors, type UnitFinder } from "./unitFinder.ts";
import { getUnitEntryFile, redeclaresItself, toChartSource, withDeclaration } from "./units.ts";
import { createUnitWorkspace, type RenderRecord, recordSourceTexts } from "./unitWorkspace.ts";
import { createDeployerObjectReader, locateClusterOnlyObject } from "./writtenObjects.ts";

interface RenderOutcome extends RenderingWithRelease {
  /** The unit, with its deployer object as built. */
  readonly unit: ApplyUnit;
}

/**
 * Creates the function that renders units. `defaults` apply to every render, such as the source cache and the
 * environment for kubectl and helm.
 */
export function createUnitRenderer(
  files: WorkspaceFiles,
  finder: UnitFinder,
  defaults: RenderContext & { readonly env?: NodeJS.ProcessEnv },
  getChartTargets: () => ChartClusterLookup | undefined,
): UnitCatalog["render"] {
  const kustomizeRenderer = createKustomizeRenderer();
  const helmRenderer = createChartRenderer();
  const reader = createDeployerObjectReader();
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
    declared: new Map<LocatedValue, Promise<readonly ApplyDeclaration[]>>(),
  }));

  /** Adds the folder to each name that several of the units have. */
  const nameUnitsApart = memoize((units: readonly ApplyUnit[]) => {
    const unitsByName = groupBy(units, ({ name }) => name);
    const { repositoryRoots } = files.getWorkspaceScope();
    return units.map((unit) => ({
      unit,
      name: unitsByName.get(unit.name)?.length === 1 ? unit.name : formatUnitNameWithFolder(unit, repositoryRoots),
    }));
  });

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
    unit: ApplyUnit,
    request: ReleaseRequest,
    context: UnitRenderContext,
    rootFolder?: string,
  ) {
    const { deployer, declaredAt } = unit;
    const entryFile = request.remote === undefined ? findChartFile(request.chart) : declaredAt.file;
    const isHelmCliRelease = unit.declaration === undefined && unit.source.kind === "chart" && !unit.isBootstrap;
    const targetNamespace = isHelmCliRelease ? await getChartTargets()?.findNamespace(unit, request.name) : undefined;
    const release = {
      ...request,
      namespace: targetNamespace ?? request.namespace ?? files.getRules(entryFile)?.namespace ?? "default",
      ...(deployer && { deployer }),
    };
    const top = rootFolder ?? findRepositoryRoot(path.dirname(entryFile));
    const options = { ...buildRenderOptions(unit, context), top };
    const postRenderer = await findReleasePostRenderer(unit, request, options);
    const rendering = await helmRenderer.render(
      postRenderer?.state === "used" ? { ...release, refusesDuplicateKeys: true } : release,
      {
        ...options,
        isHelmCommand: isHelmCliRelease && getToolProfile(unit).charts.isStandaloneRelease === true,
        hasRelease: async () => getChartTargets()?.hasRelease(unit, release),
        readLookup: async (lookup) => getChartTargets()?.readLookup(unit, release, lookup),
      },
    );
    if (postRenderer === undefined) return { release, rendering };
    const notes = [...(rendering.notes ?? []), ...postRenderer.notes];
    return {
      release: postRenderer.state === "used" ? { ...release, postRenderer: postRenderer.folder } : release,
      rendering: await withPostRenderer({ ...rendering, ...(notes.length > 0 && { notes }) }, postRenderer, {
        repository: { top: postRenderer.root },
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
    return kustomizeRenderer.render(folder, {
      ...buildRenderOptions(unit, context),
      top,
      overrides,
      loadsOutsideRoot: overrides.loadsOutsideRoot === true,
      cacheKey: unit.id,
      ...(generated && { open: generated, trace: "fields" }),
    });
  }

  async function renderDeclaredUnit(
    unit: ApplyUnit,
    writtenDeclaration: ApplyDeclaration,
    context: UnitRenderContext,
    record: RenderRecord,
  ): Promise<RenderOutcome> {
    const { texts, notes, omissionsByMessage } = record;
    const { file, objectKey: key, range } = writtenDeclaration;
    const runCache = getRunCache(context.open ?? context);
    const ancestors = await renderAncestors(unit, context);
    const repository = await files.index.getRepository(file);
    const createWorkspace = (workspaceUnit: ApplyUnit): UnitWorkspace =>
      createUnitWorkspace(record, {
        files,
        file,
        repository,
        context,
        ancestorUnits: ancestors,
        parse: reader.parse,
        async renderProviders(request) {
          const providers = context.isProviding ? [] : listProviders(unit, request, files.index, finder);
          // Skip the providers that are ancestors of this unit, since their builds have been searched already.
          const others = providers.filter(({ id }) => !ancestors.some((ancestor) => ancestor.unit.id === id));
          return Promise.all(others.map(async (provider) => (await renderProvider(provider, unit, context)).rendering));
        },
        renderChart: (request) =>
          renderChart(
            workspaceUnit,
            request,
            { ...context, ...(record.isPinned && { sources: record.revisions }), gitSource: record.gitSource },
            repository.top,
          ),
        buildKustomization: (...args) => buildKustomization(unit, { ...context, gitSource: record.gitSource }, ...args),
      });
    const isDeclaringObject = (builtObject: RenderedDeployerObject): boolean =>
      builtObject.file === file && builtObject.key === key;

    async function renderFromDeployerObject(writtenObject: LocatedValue | undefined): Promise<RenderOutcome> {
      const commit = unit.deployer?.commit;
      // For a generated Application, `commit.spec` is the Application's spec, while the declaring object is its
      // ApplicationSet. So the spec is replaced only after generation.
      const isGenerated = writtenDeclaration.deployer?.generatedBy !== undefined;
      const object = isGenerated ? writtenObject : withField(writtenObject, "spec", commit?.spec);
      const declarations =
        object &&
        (await getOrCompute(runCache.declared, object, () =>
          files.index.readDeclarations({ value: object.value, key, range }, file),
        ));
      const declared = declarations?.find(({ variant }) => variant === writtenDeclaration.variant);
      const declaration = declared && isGenerated ? withGeneratedSpec(declared, commit?.spec) : declared;
      const discovery = declaration && unitDiscoveries.find((candidate) => candidate.canRender(declaration));
      // If an overlay has deleted the deployer object, the unit applies nothing.
      if (!object || !declaration || !discovery)
        return { unit, rendering: { objects: [], files: new Map(), mayBeIncomplete: true } };
      const ignoreList = findDeployer({ controller: declaration.deployer })?.ignoreList;
      const getName = (name: string): string =>
        getRepositoryRelativeName(name, files.getWorkspaceScope().repositoryRoots);
      const written = (isGenerated && fieldAt(object, "spec", "template")) || object;
      const ignoreLines = ignoreList && !writtenDeclaration.isLive ? listEntryLines(ignoreList, written, getName) : [];
      const builtUnit = withDeclaration(unit, {
        ...writtenDeclaration,
        ...declaration,
        ...(declaration.deployer && {
          deployer: {
            ...declaration.deployer,
            ...(commit && { commit }),
            ...(ignoreLines.length > 0 && { ignoreLines }),
          },
        }),
      });
      throwIfUnavailable(builtUnit);
      record.builtDeployer = builtUnit.deployer;
      if (ignoreList && ignoreLines.length > 0)
        record.checkDeployer = (whole) => checkIgnoreEntries(ignoreList, written, builtUnit, whole);
      const workspace = withLookups(createWorkspace(builtUnit), object, record, commit);
      const { rendering, ...deployedResult } = await discovery.render(declaration, object, workspace);
      const requiredObjects = listRequiredObjects(builtUnit, object, rendering, {
        ancestors,
        index: files.index,
        finder,
      });
      return {
        ...deployedResult,
        unit: builtUnit,
        rendering: {
          ...addRenderOmissions(rendering, [...omissionsByMessage.values()]),
          ...(requiredObjects.length > 0 && { requiredObjects }),
          notes: [...new Set([...notes, ...(rendering.notes ?? [])])],
        },
      };
    }

    const parentRendering = ancestors[0]?.rendering;
    if (parentRendering !== undefined) {
      const builtObject = listRenderedDeployerObjects(parentRendering).find(isDeclaringObject);
      const refusal = parentRendering.refusal ?? (builtObject === undefined ? parentRendering.leftOut?.[0] : undefined);
      // Mark the parent's build failure as uncertain for this unit, since the parent's own plan already reports it.
      if (refusal?.failure !== undefined)
        throwRenderError({
          ...withoutCertainty(refusal),
          message: `${unit.parent?.name}, which applies it, does not build: ${refusal.message}`,
        });
      if (refusal !== undefined) throwRenderError(refusal);
      if (builtObject !== undefined) recordSourceTexts(builtObject.object, parentRendering, texts);
      return renderFromDeployerObject(builtObject?.locate());
    }
    const writtenText = context.open?.get(file) ?? (await createWorkspace(unit).readText(file, repository.top));
    // A failed read would have thrown. So an undefined text means that the file does not exist, and declares nothing.
    const text = writtenText ?? "";
    texts.set(file, text);
    const object = writtenDeclaration.isLive
      ? locateClusterOnlyObject(writtenDeclaration, text)
      : reader.findDeclaringObject(writtenDeclaration, text);
    const outcome = await renderFromDeployerObject(object);
    // A deployer object may apply the folder that contains it, as after a bootstrap. The folder's kustomization may
    // then patch the deployer object, or its chart may have a template for it, so render again if the built spec differs.
    const builtObjects = listRenderedDeployerObjects(outcome.rendering);
    const patchedObject =
      builtObjects.find(isDeclaringObject) ?? (await findOwnTemplate(writtenDeclaration, builtObjects));
    if (
      patchedObject === undefined ||
      equalValues(valueAt(patchedObject.object.value, "spec") ?? null, valueAt(object.value, "spec") ?? null)
    )
      return outcome;
    recordSourceTexts(patchedObject.object, outcome.rendering, texts);
    return renderFromDeployerObject(patchedObject.locate());
  }

  async function findOwnTemplate(
    own: ApplyDeclaration,
    builtObjects: readonly RenderedDeployerObject[],
  ): Promise<RenderedDeployerObject | undefined> {
    const built = builtObjects.find(({ object }) => formatKindAndName(object.value) === formatKindAndName(own.value));
    const [declaration] = built
      ? await files.index.readDeclarations({ ...built, value: built.object.value }, built.file)
      : [];
    const isTemplated = declaration !== undefined && finder.findIndexedDeclaration(declaration) === undefined;
    return isTemplated && redeclaresItself(own, declaration) ? built : undefined;
  }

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
    const options = {
      ...buildRenderOptions(unit, context),
      top: findRepositoryRoot(source.folder),
      ...(unit.isBootstrap && { loadsOutsideRoot: true }),
    };
    return { unit, rendering: await kustomizeRenderer.render(source.folder, options) };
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
    const {
      unit,
      release,
      rendering: unconfirmedRendering,
    } = await renderUnitSource(requestedUnit, recordingContext, record).catch(refuse);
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
    return {
      unit:
        release === undefined
          ? unit
          : { ...unit, source: unit.declaration ? toChartSource(release) : { kind: "chart", release } },
      name: unit.name,
      path: getUnitEntryFile(unit),
      deployer: unit.deployer,
      ...(record.isPinned && { isPinned: true }),
      ...(record.checkDeployer && !record.isSourceUncertain && { deployerFindings: record.checkDeployer(rendering) }),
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
          name: other.name,
          renderEdited: (edits) => renderEdited(other.unit, context, edits),
        })),
      isUsedByUndeployedOverlay: (file) =>
        unit.declaration !== undefined &&
        files.listAppliedFolders(file).some(({ declaration }) => declaration === undefined),
      renderEdited: (edits) => renderEdited(requestedUnit, context, edits),
      folders: [],
    };
  }

  function findOtherUnitsUsing(unit: ApplyUnit, file: string): ReturnType<typeof nameUnitsApart> {
    // If exactly one unit applies this unit's deployer object, treat that unit as the parent and do not list it as
    // another user of the file. This holds even if it does not change the deployer object.
    const appliers = unit.declaration === undefined ? [] : finder.findAllUnitsUsing(unit.declaredAt.file);
    const ownIds = new Set(
      [...listUnitAndAncestors(unit), ...(appliers.length === 1 ? appliers : [])].map(({ id }) => id),
    );
    return nameUnitsApart(finder.findAllUnitsUsing(file)).filter((other) => !ownIds.has(other.unit.id));
  }

  /** Finds the other units that the generator in `file`, such as an ApplicationSet, makes from the same template. */
  function findGeneratedSiblings(unit: ApplyUnit, file: string): ReturnType<typeof nameUnitsApart> {
    if (unit.deployer?.generatedBy === undefined || file !== unit.declaredAt.file) return [];
    const declared = [...files.index.findDeclaredIn(file), ...files.index.findDeclarationsRenderedFrom(file)];
    const siblings = declared
      .filter(({ objectKey, deployer }) => deployer?.generatedBy && objectKey === unit.declaration?.objectKey)
      .flatMap(finder.findUnitsOfDeclaration);
    return nameUnitsApart(siblings).filter((other) => other.unit.id !== unit.id);
  }

  /** Edits are tried by a renderer of their own, so that they do not displace the real rendering from the caches. */
  let renderTrial: UnitCatalog["render"] | undefined;

  function renderEdited(
    unit: ApplyUnit,
    context: UnitRenderContext,
    { texts, trace, helmFlag }: UnitEdits,
  ): Promise<RenderedUnit> {
    if (texts.size === 0 && helmFlag === undefined) return render(unit, { ...context, trace });
    const { source } = unit;
    const editedSource =
      helmFlag !== undefined && source.kind === "chart"
        ? { ...source, release: { ...source.release, flags: [...source.release.flags, helmFlag] } }
        : source;
    renderTrial ??= createUnitRenderer(files, finder, defaults, getChartTargets);
    const open = new Map([...(context.open ?? []), ...texts]);
    return renderTrial(
      { ...unit, source: editedSource },
      { ...context, trace, open, parents: undefined, isTrial: true },
    );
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

  return async (unit, givenContext) => {
    const context = { ...defaults, ...givenContext };
    // Bypass the cache of parent renderings if the unit has a `CommitView` (the effects of the commit's other units),
    // since that can change the unit's spec.
    if (unit.deployer?.commit !== undefined) return render(unit, context);
    if (context.parents?.has(unit) || getRunCache(context.open ?? context).parents.has(unit.id))
      return renderParent(unit, context);
    const rendered = await render(unit, context);
    const isParent = context.trace !== "objects" && listRenderedDeployerObjects(rendered.rendering).length > 0;
    if (isParent) await renderParent(unit, context, rendered);
    return rendered;
  };
}

/**
 * Wraps `findObject` to record the objects that a deployer looks up. Each object is returned in the state that the rest
 * of the commit has left it in, according to `commit`.
 */
function withLookups(
  workspace: UnitWorkspace,
  anchor: LocatedValue,
  record: RenderRecord,
  commit: CommitView = {},
): UnitWorkspace {
  return {
    ...workspace,
    sourceCommit: commit.sourceCommit,
    deletedInputs: commit.deletedInputs,
    async findObject(kind, name, namespace) {
      const live = commit.liveInputs?.find((input) => formatKindAndName(input) === `${kind} ${name}`);
      const storedData = kind === "ConfigMap" ? commit.storedData?.get(name) : undefined;
      const object = live
        ? parseLocatedDocuments(printJson(live), locateGeneratedText(anchor))[0]
        : withField(await workspace.findObject(kind, name, namespace), "data", storedData);
      record.referencedObjects.set(`${kind} ${name}`, object?.value);
      return object;
    },
  };
}

function withGeneratedSpec(declaration: ApplyDeclaration, spec: Value | undefined): ApplyDeclaration {
  if (spec === undefined || declaration.deployer === undefined || !isMap(declaration.value)) return declaration;
  const value = new Map(declaration.value).set("spec", spec);
  return { ...declaration, value, deployer: { ...declaration.deployer, value } };
}

function withField(object: LocatedValue | undefined, key: string, value: Value | undefined): LocatedValue | undefined {
  return value !== undefined && isMap(object?.value)
    ? attachTemplateLocations(object, new Map(object.value).set(key, value))
    : object;
}

function throwIfUnavailable({ source, declaredAt }: ApplyUnit): void {
  if (source.kind === "unavailable")
    throw new RenderError("remote", source.reason, declaredAt, { nextStep: source.nextStep });
}

/**
 * Adds the outermost ancestor's folder to a unit's name, as in "apps (clusters/prod)", to tell apart same-named units
 * of different clusters.
 */
function formatUnitNameWithFolder(unit: ApplyUnit, repositoryRoots: readonly string[]): string {
  const { declaredAt } = listUnitAndAncestors(unit).at(-1) ?? unit;
  return `${unit.name} (${getRepositoryRelativeName(path.dirname(declaredAt.file), repositoryRoots)})`;
}

/**
 * Renders apply units. A unit's deployer object is taken from the rendering of its parent unit, which is rendered once for all its
 * children.
 */
import path from "node:path";
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { valueAt } from "../../shared/fieldpath/value.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { groupBy } from "../common/groupBy.ts";
import { getOrCompute } from "../common/maps.ts";
import { type ApplyUnit, relativeName } from "../deployers/applyUnit.ts";
import type { DeployedRendering, UnitWorkspace } from "../deployers/discovery.ts";
import { findChartFile } from "../deployers/helm/discovery.ts";
import { discoveries } from "../deployers/registry.ts";
import type { Declaration } from "../files/declarations.ts";
import type { Files } from "../files/files.ts";
import { isWithin } from "../files/findFiles.ts";
import { createChartRenderer } from "../render/helm/renderer.ts";
import { createRenderer } from "../render/kustomize/renderer.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import { Refused } from "../render/model.ts";
import { describeCrash, throwRefusal } from "../render/refusals.ts";
import type { RenderContext } from "../render/renderer.ts";
import { type BuiltObject, listBuiltObjects } from "./builtObjects.ts";
import type { ChartTargets, RenderedUnit } from "./renderings.ts";
import { listAncestors, type UnitFinder } from "./unitFinder.ts";
import { getEntryPath, toChartSource, withDeclaration } from "./units.ts";
import { createUnitWorkspace, recordSourceTexts } from "./unitWorkspace.ts";
import { createObjectReader, locateClusterOnlyObject } from "./writtenObjects.ts";

export type RenderUnit = (unit: ApplyUnit, context: RenderContext) => Promise<RenderedUnit>;

interface RenderOutcome extends DeployedRendering {
  /** The unit, with its deployer object as built. */
  readonly unit: ApplyUnit;
}

/**
 * Creates the function that renders units. `defaults` apply to every render, such as the source cache and the environment for kubectl and
 * helm.
 */
export function createUnitRenderer(
  files: Files,
  finder: UnitFinder,
  defaults: RenderContext & { readonly env?: NodeJS.ProcessEnv },
  getChartTargets: () => ChartTargets | undefined,
): RenderUnit {
  const [kustomizeRenderer, helmRenderer] = [createRenderer(), createChartRenderer()];
  const reader = createObjectReader();
  /** Returns the caches of one rendering run. Renders that pass the same map of unsaved texts belong to the same run. */
  const getRunCache = memoize((_openTexts: object) => ({
    parents: new Map<string, Promise<RenderedUnit>>(),
    declared: new Map<LocatedValue, Promise<readonly Declaration[]>>(),
  }));

  const findRoot = (target: string): string => files.getScope().repositoryRoots.find((root) => isWithin(target, root)) ?? target;
  const buildRenderOptions = (unit: ApplyUnit, context: RenderContext) => ({
    ...context,
    roots: files.getScope().repositoryRoots,
    trusted: files.getScope().trusted,
    capabilities: async () => (await getChartTargets()?.findCapabilities(unit)) ?? {},
  });

  function bindChartRenderer(unit: ApplyUnit, context: RenderContext, rootFolder?: string): UnitWorkspace["renderChart"] {
    const { deployer, declaredAt } = unit;
    return async (request) => {
      const entryFile = request.remote === undefined ? findChartFile(request.chart) : declaredAt.file;
      const isHelmCliRelease = unit.declaration === undefined && unit.source.kind === "chart" && !unit.isBootstrap;
      const targetNamespace = isHelmCliRelease ? await getChartTargets()?.findNamespace(unit, request.name) : undefined;
      const release = {
        ...request,
        namespace: targetNamespace ?? request.namespace ?? files.getRules(entryFile)?.namespace ?? "default",
        ...(deployer && { deployer }),
      };
      return {
        release,
        rendering: await helmRenderer.render(release, {
          ...buildRenderOptions(unit, context),
          isHelmCommand: isHelmCliRelease && unit.tool === "helm",
          hasRelease: async () => getChartTargets()?.hasRelease(unit, release),
          top: rootFolder ?? findRoot(path.dirname(entryFile)),
        }),
      };
    };
  }

  async function renderDeclared(
    unit: ApplyUnit,
    writtenDeclaration: Declaration,
    context: RenderContext,
    texts: Map<string, string>,
  ): Promise<RenderOutcome> {
    const { file, objectKey: key, range } = writtenDeclaration;
    const runCache = getRunCache(context.open ?? context);
    const ancestors = await Promise.all(
      listAncestors(unit.parent).map((ancestor) =>
        getOrCompute(runCache.parents, ancestor.id, () => render(ancestor, { ...context, trace: "fields" })),
      ),
    );
    const repository = await files.index.getRepository(file);
    const notes: string[] = [];
    const createWorkspace = (workspaceUnit: ApplyUnit): UnitWorkspace =>
      createUnitWorkspace({
        ...{ files, file, repository, context, ancestors, texts, notes, parse: reader.parse },
        renderChart: bindChartRenderer(workspaceUnit, context, repository.top),
        buildKustomization: ({ folder, top }, overrides, generated) =>
          kustomizeRenderer.render(folder, {
            ...buildRenderOptions(unit, context),
            top,
            overrides,
            loadsOutsideRoot: overrides.loadsOutsideRoot === true,
            cacheKey: unit.id,
            ...(generated && { open: generated, trace: "fields" }),
          }),
      });
    const isDeclaringObject = (builtObject: BuiltObject): boolean => builtObject.file === file && builtObject.key === key;

    async function renderObject(object: LocatedValue | undefined): Promise<RenderOutcome> {
      const declarations =
        object && (await getOrCompute(runCache.declared, object, () => files.index.declare({ value: object.value, key, range }, file)));
      const declaration = declarations?.find(({ variant }) => variant === writtenDeclaration.variant);
      const discovery = declaration && discoveries.find((candidate) => candidate.accepts(declaration));
      // An overlay deletes the object, so it applies nothing.
      if (!object || !declaration || !discovery) return { unit, rendering: { objects: [], files: new Map(), mayBeIncomplete: true } };
      const builtUnit = withDeclaration(unit, { ...writtenDeclaration, ...declaration });
      throwIfUnavailable(builtUnit);
      const { rendering, ...deployedResult } = await discovery.render(declaration, object, createWorkspace(builtUnit));
      return {
        ...deployedResult,
        unit: builtUnit,
        rendering: { ...rendering, notes: [...new Set([...notes, ...(rendering.notes ?? [])])] },
      };
    }

    const parentRendering = ancestors[0]?.rendering;
    if (parentRendering !== undefined) {
      const builtObject = listBuiltObjects(parentRendering).find(isDeclaringObject);
      const refusal = parentRendering.refusal ?? (builtObject === undefined ? parentRendering.leftOut?.[0] : undefined);
      if (refusal !== undefined) throwRefusal(refusal);
      if (builtObject !== undefined) recordSourceTexts(builtObject.object, parentRendering, texts);
      return renderObject(builtObject?.locate());
    }
    const text = context.open?.get(file) ?? (await createWorkspace(unit).readText(file, repository.top)) ?? "";
    texts.set(file, text);
    const object = writtenDeclaration.isLive ? locateClusterOnlyObject(writtenDeclaration, text) : reader.find(writtenDeclaration, text);
    const outcome = await renderObject(object);
    // A bootstrap object applies its own folder, whose kustomization may patch it.
    const patchedObject = listBuiltObjects(outcome.rendering).find(isDeclaringObject);
    if (
      patchedObject === undefined ||
      equalValues(valueAt(patchedObject.object.value, "spec") ?? null, valueAt(object.value, "spec") ?? null)
    )
      return outcome;
    recordSourceTexts(patchedObject.object, outcome.rendering, texts);
    return renderObject(patchedObject.locate());
  }

  async function renderSource(unit: ApplyUnit, context: RenderContext, texts: Map<string, string>): Promise<RenderOutcome> {
    const { source, declaration } = unit;
    throwIfUnavailable(unit);
    if (declaration !== undefined) return renderDeclared(unit, declaration, context, texts);
    if (source.kind === "chart") return { unit, ...(await bindChartRenderer(unit, context)(source.release)) };
    if (source.kind !== "kustomization") throw new Error(`${unit.id} needs no rendering`);
    const options = {
      ...buildRenderOptions(unit, context),
      top: findRoot(source.folder),
      ...(unit.isBootstrap && { loadsOutsideRoot: true }),
    };
    return { unit, rendering: await kustomizeRenderer.render(source.folder, options) };
  }

  async function render(requestedUnit: ApplyUnit, context: RenderContext): Promise<RenderedUnit> {
    const texts = new Map<string, string>();
    const { unit, release, rendering } = await renderSource(requestedUnit, context, texts).catch(
      (error: unknown): RenderOutcome => ({
        unit: requestedUnit,
        rendering: {
          objects: [],
          files: new Map(),
          refusal: error instanceof Refused ? error.refusal : describeCrash(error, requestedUnit.declaredAt),
        },
      }),
    );
    const outsideFiles = new Set([...texts.keys()].filter((file) => file !== unit.declaredAt.file && !rendering.files.has(file)));
    // A file that rendered fields come from, such as a patch that sets the release's values, is where the user edits them, so it is not an
    // outside file.
    for (const { sources } of release === undefined ? [] : rendering.objects)
      for (const { file } of sources.values()) outsideFiles.delete(file);
    return {
      unit: release === undefined ? unit : { ...unit, source: unit.declaration ? toChartSource(release) : { kind: "chart", release } },
      name: unit.name,
      path: getEntryPath(unit),
      deployer: unit.deployer,
      ...(release && { release }),
      rendering: texts.size === 0 ? rendering : { ...rendering, files: new Map([...texts, ...rendering.files]), outside: outsideFiles },
      findOtherUnits(file) {
        const unitsUsingFile = finder.findAllUnitsUsing(file);
        const unitsByName = groupBy(unitsUsingFile, ({ name }) => name);
        const otherUnits = unitsUsingFile.filter(({ id }) => !listAncestors(unit).some((ancestor) => ancestor.id === id));
        const getQualifiedName = (otherUnit: ApplyUnit): string => qualifyName(otherUnit, files.getScope().repositoryRoots);
        return [
          ...new Set(
            otherUnits.map((otherUnit) => (unitsByName.get(otherUnit.name)?.length === 1 ? otherUnit.name : getQualifiedName(otherUnit))),
          ),
        ];
      },
      folders: [],
    };
  }

  return async (unit, context) => {
    const { parents } = getRunCache(context.open ?? context);
    const renderedUnit = await (parents.get(unit.id) ?? render(unit, { ...defaults, ...context }));
    const isParent = context.trace !== "objects" && listBuiltObjects(renderedUnit.rendering).length > 0;
    if (isParent) parents.set(unit.id, Promise.resolve(renderedUnit));
    return renderedUnit;
  };
}

function throwIfUnavailable({ source, declaredAt }: ApplyUnit): void {
  if (source.kind === "unavailable") throw new Refused("remote", source.reason, declaredAt.file, declaredAt.range, source.nextStep);
}

/**
 * Adds the outermost ancestor's folder to a unit's name, as in "apps (clusters/prod)", to tell apart same-named units of different
 * clusters.
 */
function qualifyName(unit: ApplyUnit, repositoryRoots: readonly string[]): string {
  const { declaredAt } = listAncestors(unit).at(-1) ?? unit;
  return `${unit.name} (${relativeName(path.dirname(declaredAt.file), repositoryRoots)})`;
}

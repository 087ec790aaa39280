/** Renders units. A deployer's object is taken from the build of the unit above it, which is rendered once for all its children. */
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
import { createObjectReader, locateUnwritten } from "./writtenObjects.ts";

export type RenderUnit = (unit: ApplyUnit, context: RenderContext) => Promise<RenderedUnit>;

interface Outcome extends DeployedRendering {
  /** The unit, with its deployer object as built. */
  readonly unit: ApplyUnit;
}

/** `defaults`: what holds for every render, such as the source cache and the environment of the tools. */
export function createUnitRenderer(
  files: Files,
  finder: UnitFinder,
  defaults: RenderContext & { readonly env?: NodeJS.ProcessEnv },
  chartTargets: () => ChartTargets | undefined,
): RenderUnit {
  const [kustomize, helm] = [createRenderer(), createChartRenderer()];
  const reader = createObjectReader();
  /** A run is identified by its map of unsaved texts. */
  const getRunCache = memoize((_open: object) => ({
    parents: new Map<string, Promise<RenderedUnit>>(),
    declared: new Map<LocatedValue, Promise<readonly Declaration[]>>(),
  }));

  const findRoot = (target: string): string => files.getScope().repositoryRoots.find((root) => isWithin(target, root)) ?? target;
  const buildRenderOptions = (unit: ApplyUnit, context: RenderContext) => ({
    ...context,
    roots: files.getScope().repositoryRoots,
    trusted: files.getScope().trusted,
    capabilities: async () => (await chartTargets()?.findCapabilities(unit)) ?? {},
  });

  function bindChartRenderer(unit: ApplyUnit, context: RenderContext, top?: string): UnitWorkspace["renderChart"] {
    const { deployer, declaredAt } = unit;
    return async (request) => {
      const entry = request.remote === undefined ? findChartFile(request.chart) : declaredAt.file;
      const isCommand = unit.declaration === undefined && unit.source.kind === "chart" && !unit.isBootstrap;
      const targeted = isCommand ? await chartTargets()?.findNamespace(unit, request.name) : undefined;
      const release = {
        ...request,
        namespace: targeted ?? request.namespace ?? files.getRules(entry)?.namespace ?? "default",
        ...(deployer && { deployer }),
      };
      return {
        release,
        rendering: await helm.render(release, {
          ...buildRenderOptions(unit, context),
          top: top ?? findRoot(path.dirname(entry)),
        }),
      };
    };
  }

  async function renderDeclared(
    unit: ApplyUnit,
    written: Declaration,
    context: RenderContext,
    texts: Map<string, string>,
  ): Promise<Outcome> {
    const { file, objectKey: key, range } = written;
    const run = getRunCache(context.open ?? context);
    const ancestors = await Promise.all(
      listAncestors(unit.parent).map((above) => getOrCompute(run.parents, above.id, () => render(above, { ...context, trace: "fields" }))),
    );
    const repository = await files.index.getRepository(file);
    const notes: string[] = [];
    const createWorkspace = (one: ApplyUnit): UnitWorkspace =>
      createUnitWorkspace({
        ...{ files, file, repository, context, ancestors, texts, notes, parse: reader.parse },
        renderChart: bindChartRenderer(one, context, repository.top),
        buildKustomization: ({ folder, top }, overrides, generated) =>
          kustomize.render(folder, {
            ...buildRenderOptions(unit, context),
            top,
            overrides,
            loadsOutsideRoot: overrides.loadsOutsideRoot === true,
            cacheKey: unit.id,
            ...(generated && { open: generated, trace: "fields" }),
          }),
      });
    const isOwn = (built: BuiltObject): boolean => built.file === file && built.key === key;

    async function renderObject(object: LocatedValue | undefined): Promise<Outcome> {
      const declared =
        object && (await getOrCompute(run.declared, object, () => files.index.declare({ value: object.value, key, range }, file)));
      const declaration = declared?.find(({ variant }) => variant === written.variant);
      const discovery = declaration && discoveries.find((one) => one.accepts(declaration));
      // An overlay deletes the object, so it applies nothing.
      if (!object || !declaration || !discovery) return { unit, rendering: { objects: [], files: new Map(), mayBeIncomplete: true } };
      const built = withDeclaration(unit, { ...written, ...declaration });
      refuseUnavailable(built);
      const { rendering, ...rest } = await discovery.render(declaration, object, createWorkspace(built));
      return { ...rest, unit: built, rendering: { ...rendering, notes: [...new Set([...notes, ...(rendering.notes ?? [])])] } };
    }

    const above = ancestors[0]?.rendering;
    if (above !== undefined) {
      const built = listBuiltObjects(above).find(isOwn);
      const refusal = above.refusal ?? (built === undefined ? above.leftOut?.[0] : undefined);
      if (refusal !== undefined) throwRefusal(refusal);
      if (built !== undefined) recordSourceTexts(built.object, above, texts);
      return renderObject(built?.locate());
    }
    const text = context.open?.get(file) ?? (await createWorkspace(unit).readText(file, repository.top)) ?? "";
    texts.set(file, text);
    const object = written.isLive ? locateUnwritten(written, text) : reader.find(written, text);
    const outcome = await renderObject(object);
    // A bootstrap object applies its own folder, whose kustomization may patch it.
    const patched = listBuiltObjects(outcome.rendering).find(isOwn);
    if (patched === undefined || equalValues(valueAt(patched.object.value, "spec") ?? null, valueAt(object.value, "spec") ?? null))
      return outcome;
    recordSourceTexts(patched.object, outcome.rendering, texts);
    return renderObject(patched.locate());
  }

  async function renderSource(unit: ApplyUnit, context: RenderContext, texts: Map<string, string>): Promise<Outcome> {
    const { source, declaration } = unit;
    refuseUnavailable(unit);
    if (declaration !== undefined) return renderDeclared(unit, declaration, context, texts);
    if (source.kind === "chart") return { unit, ...(await bindChartRenderer(unit, context)(source.release)) };
    if (source.kind !== "kustomization") throw new Error(`${unit.id} needs no rendering`);
    const options = {
      ...buildRenderOptions(unit, context),
      top: findRoot(source.folder),
      ...(unit.isBootstrap && { loadsOutsideRoot: true }),
    };
    return { unit, rendering: await kustomize.render(source.folder, options) };
  }

  async function render(requested: ApplyUnit, context: RenderContext): Promise<RenderedUnit> {
    const texts = new Map<string, string>();
    const { unit, release, rendering } = await renderSource(requested, context, texts).catch(
      (error: unknown): Outcome => ({
        unit: requested,
        rendering: {
          objects: [],
          files: new Map(),
          refusal: error instanceof Refused ? error.refusal : describeCrash(error, requested.declaredAt),
        },
      }),
    );
    const outside = new Set([...texts.keys()].filter((file) => file !== unit.declaredAt.file && !rendering.files.has(file)));
    // A patch that sets a release's values is where the user changes them.
    for (const { sources } of release === undefined ? [] : rendering.objects) for (const { file } of sources.values()) outside.delete(file);
    return {
      unit: release === undefined ? unit : { ...unit, source: unit.declaration ? toChartSource(release) : { kind: "chart", release } },
      name: unit.name,
      path: getEntryPath(unit),
      deployer: unit.deployer,
      ...(release && { release }),
      rendering: texts.size === 0 ? rendering : { ...rendering, files: new Map([...texts, ...rendering.files]), outside },
      findOtherUnits(file) {
        const users = finder.findAllUnitsUsing(file);
        const sameName = groupBy(users, ({ name }) => name);
        const others = users.filter(({ id }) => !listAncestors(unit).some((own) => own.id === id));
        const qualify = (one: ApplyUnit): string => qualifyName(one, files.getScope().repositoryRoots);
        return [...new Set(others.map((one) => (sameName.get(one.name)?.length === 1 ? one.name : qualify(one))))];
      },
      folders: [],
    };
  }

  return async (unit, context) => {
    const { parents } = getRunCache(context.open ?? context);
    const rendered = await (parents.get(unit.id) ?? render(unit, { ...defaults, ...context }));
    const isParent = context.trace !== "objects" && listBuiltObjects(rendered.rendering).length > 0;
    if (isParent) parents.set(unit.id, Promise.resolve(rendered));
    return rendered;
  };
}

function refuseUnavailable({ source, declaredAt }: ApplyUnit): void {
  if (source.kind === "unavailable") throw new Refused("remote", source.reason, declaredAt.file, declaredAt.range, source.nextStep);
}

/** Units of one name belong to different clusters, which the outermost unit tells apart: "apps (clusters/prod)". */
function qualifyName(unit: ApplyUnit, repositoryRoots: readonly string[]): string {
  const { declaredAt } = listAncestors(unit).at(-1) ?? unit;
  return `${unit.name} (${relativeName(path.dirname(declaredAt.file), repositoryRoots)})`;
}

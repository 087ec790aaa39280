/** Renders a unit that a deployer object declares, from that object as its parent unit builds it. */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import {
  type ApplyDeclaration,
  type CommitView,
  formatKindAndName,
  type WorkspaceFiles,
} from "../../io/files/public.ts";
import { type ApplyUnit, getRepositoryRelativeName } from "../deployers/applyUnit.ts";
import type { RenderingWithRelease, UnitWorkspace } from "../deployers/discovery.ts";
import { checkIgnoreEntries, formatEntryLine, listEntryLines } from "../deployers/ignoreEntries.ts";
import { fieldAt } from "../deployers/locatedFields.ts";
import { findDeployer, unitDiscoveries } from "../deployers/registry.ts";
import {
  attachTemplateLocations,
  type LocatedValue,
  locateGeneratedText,
  parseLocatedDocuments,
} from "../render/locatedValues.ts";
import { RenderError } from "../render/model.ts";
import { addRenderOmissions, throwRenderError, withoutCertainty } from "../render/refusals.ts";
import { listProviders } from "./builtInputs.ts";
import { listRenderedDeployerObjects, type RenderedDeployerObject } from "./builtObjects.ts";
import type { UnitRenderContext } from "./model.ts";
import type { RenderedUnit } from "./renderings.ts";
import { listRequiredObjects } from "./requiredObjects.ts";
import type { SourceRenderers } from "./sourceRenderers.ts";
import type { UnitFinder } from "./unitFinder.ts";
import { redeclaresItself, withDeclaration } from "./units.ts";
import { createUnitWorkspace, type RenderRecord, recordSourceTexts } from "./unitWorkspace.ts";
import { createDeployerObjectReader, locateClusterOnlyObject } from "./writtenObjects.ts";

export interface RenderOutcome extends RenderingWithRelease {
  /** The unit, with its deployer object as built. */
  readonly unit: ApplyUnit;
}

/** The units that a declared unit depends on. Each is rendered once per rendering run. */
export interface RelatedUnits {
  /** Renders the unit's parent, then the parent's parent, and so on. */
  renderAncestors(unit: ApplyUnit, context: UnitRenderContext): Promise<readonly RenderedUnit[]>;
  renderProvider(provider: ApplyUnit, consumer: ApplyUnit, context: UnitRenderContext): Promise<RenderedUnit>;
}

type DeclaredUnitRenderer = (
  unit: ApplyUnit,
  declaration: ApplyDeclaration,
  context: UnitRenderContext,
  record: RenderRecord,
) => Promise<RenderOutcome>;

export function createDeclaredUnitRenderer(
  files: WorkspaceFiles,
  finder: UnitFinder,
  { renderChart, buildKustomization }: SourceRenderers,
  { renderAncestors, renderProvider }: RelatedUnits,
): DeclaredUnitRenderer {
  const realReader = createDeployerObjectReader();
  const trialReader = createDeployerObjectReader();
  /** Caches the declarations of each deployer object. Renders that pass the same map of unsaved texts share them. */
  const getDeclarationCache = memoize(
    (_openTexts: object) => new Map<LocatedValue, Promise<readonly ApplyDeclaration[]>>(),
  );

  async function renderDeclaredUnit(
    unit: ApplyUnit,
    writtenDeclaration: ApplyDeclaration,
    context: UnitRenderContext,
    record: RenderRecord,
  ): Promise<RenderOutcome> {
    const { texts, notes, omissionsByMessage } = record;
    const { file, objectKey: key, range } = writtenDeclaration;
    const reader = context.isTrial ? trialReader : realReader;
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
        (await getOrCompute(getDeclarationCache(context.open ?? context), object, () =>
          files.index.readDeclarations({ value: object.value, key, range }, file),
        ));
      const declared = declarations?.find(({ variant }) => variant === writtenDeclaration.variant);
      const declaration = declared && isGenerated ? withGeneratedSpec(declared, commit?.spec) : declared;
      const discovery = declaration && unitDiscoveries.find((candidate) => candidate.canRender(declaration));
      // If an overlay has deleted the deployer object, the unit applies nothing.
      if (!object || !declaration || !discovery)
        return { unit, rendering: { objects: [], files: new Map(), mayBeIncomplete: true } };
      const deployer = findDeployer({ controller: declaration.deployer });
      const ignoreList = deployer?.ignoreList;
      const getName = (name: string): string =>
        getRepositoryRelativeName(name, files.getWorkspaceScope().repositoryRoots);
      const written = (isGenerated && fieldAt(object, "spec", "template")) || object;
      const ignoreLines = ignoreList && !writtenDeclaration.isLive ? listEntryLines(ignoreList, written, getName) : [];
      const replaceOption = writtenDeclaration.isLive ? undefined : deployer?.findReplaceOption?.(written);
      const builtUnit = withDeclaration(unit, {
        ...writtenDeclaration,
        ...declaration,
        ...(declaration.deployer && {
          deployer: {
            ...declaration.deployer,
            ...(commit && { commit }),
            ...(ignoreLines.length > 0 && { ignoreLines }),
            ...(replaceOption && { replaceLine: formatEntryLine(replaceOption, getName) }),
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

  return renderDeclaredUnit;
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

export function throwIfUnavailable({ source, declaredAt }: ApplyUnit): void {
  if (source.kind === "unavailable")
    throw new RenderError("remote", source.reason, declaredAt, { nextStep: source.nextStep });
}

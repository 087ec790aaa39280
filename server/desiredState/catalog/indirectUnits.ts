/**
 * Finds the apply units that the file index cannot see: a chart generates their deployer objects, an overlay sets their
 * folders, or they exist only in the cluster.
 */

import { availableParallelism } from "node:os";
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { mapConcurrently } from "../../io/async/public.ts";
import {
  type ApplyDeclaration,
  formatKindAndName,
  formatKindNamespaceName,
  isWithin,
  listDeclaredPaths,
  type WorkspaceFiles,
} from "../../io/files/public.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { isOwnedBy } from "../deployers/deployer.ts";
import { unitDiscoveries, unitGenerations } from "../deployers/registry.ts";
import { getToolProfile } from "../deployers/tools.ts";
import type { UnitGeneration } from "../deployers/unitGeneration.ts";
import type { Rendering, RenderProblem } from "../render/model.ts";
import type { RenderContext } from "../render/renderer.ts";
import { listRenderedDeployerObjects } from "./builtObjects.ts";
import { fillTemplate, isInstanceOf, isTemplate } from "./liveInstances.ts";
import type { ListLiveObjects, UnitCatalog } from "./model.ts";
import type { RenderedUnit } from "./renderings.ts";
import { findSelfApplyingUnit } from "./selfApplying.ts";
import { listUnitAndAncestors, type UnitFinder } from "./unitFinder.ts";
import { createDeclaredUnit } from "./units.ts";

interface IndirectUnitDiscovery extends Pick<UnitCatalog, "discover" | "findChildUnits"> {
  /**
   * Replaces the unit of each generator object, such as an ApplicationSet, with the units that it has generated in the
   * cluster.
   */
  expandGeneratorUnits(units: readonly ApplyUnit[]): readonly ApplyUnit[];
  /**
   * Refines the reason why a chart without a known release is unavailable. If a remote source that has not been fetched
   * may declare the release, the returned unit names that source as the reason.
   */
  withUnfetchedSourceReason(unit: ApplyUnit): ApplyUnit;
}

const maxConcurrentBuilds = 2 * availableParallelism();

export function createIndirectUnitDiscovery(
  files: WorkspaceFiles,
  finder: UnitFinder,
  render: UnitCatalog["render"],
): IndirectUnitDiscovery {
  const { index } = files;
  /**
   * The inputs of the last `discoverUnitsByRendering`, to detect when its result is stale: the index's scan count and
   * the texts that the builds read.
   */
  let lastSearch: { readonly indexSearchCount: number; readonly texts: ReadonlyMap<string, string> } | undefined;
  let unitsFromBuilds: readonly ApplyUnit[] = [];
  let unitsFromCluster: readonly ApplyUnit[] = [];
  let publishedFingerprint = "";
  /**
   * Maps a unit's ID to the remote source that must be fetched to tell whether the unit renders its own deployer
   * object.
   */
  let unfetchedSourceByUnit: ReadonlyMap<string, RenderProblem> = new Map();

  const findWrittenDeclaration = ({ declaration }: ApplyUnit): ApplyDeclaration | undefined =>
    declaration && finder.findIndexedDeclaration(declaration);

  async function readDeclarations(rendering: Rendering): Promise<readonly ApplyDeclaration[]> {
    const declarations = await Promise.all(
      listRenderedDeployerObjects(rendering).map((builtObject) =>
        index.readDeclarations({ ...builtObject, value: builtObject.object.value }, builtObject.file),
      ),
    );
    return declarations.flat();
  }

  async function findChildUnits({ unit, rendering }: RenderedUnit): Promise<readonly ApplyUnit[]> {
    return (await readDeclarations(rendering)).flatMap(
      (declaration) => finder.resolveChildUnit(declaration, unit) ?? [],
    );
  }

  function differsFromIndex(child: ApplyUnit): boolean {
    const writtenDeclaration = findWrittenDeclaration(child);
    return (
      writtenDeclaration === undefined ||
      (child.parent !== undefined &&
        (writtenDeclaration.isIncomplete === true ||
          serializeSources(writtenDeclaration) !== serializeSources(child.declaration)))
    );
  }

  function publishToIndex(units: readonly ApplyUnit[]): void {
    const ids = new Set(units.map(({ id }) => id));
    const replacedDeclarations = new Set(units.flatMap((unit) => findWrittenDeclaration(unit) ?? []));
    // Several overlays may build the same deployer object. A published unit hides the declaration that is written in
    // the file, so also publish the units of the overlays that leave that declaration unchanged.
    const unchangedUnits = [...replacedDeclarations]
      .flatMap((declaration) => (declaration.isIncomplete ? [] : finder.findUnitsOfDeclaration(declaration)))
      .filter(({ id }) => !ids.has(id));
    const declarations = [...units, ...unchangedUnits].flatMap((unit) => {
      const declarationCopy = unit.declaration && { ...unit.declaration };
      if (declarationCopy !== undefined) finder.bindDeclarationToUnit(declarationCopy, unit);
      return declarationCopy ?? [];
    });
    const templates = index
      .listUnrenderedDeclarations()
      .filter((template) => units.some(({ declaration }) => isInstanceOf(declaration?.value, template)));
    files.setRenderedDeclarations(declarations, new Set([...replacedDeclarations, ...templates]));
  }

  /** Finds the releases declared in a file whose chart is known to generate deployer objects. */
  function findDeployerGeneratingReleases(file: string): readonly ApplyUnit[] {
    const releases = index
      .findDeclaredIn(file)
      .filter(({ sources }) => sources.some(({ readMode }) => readMode === "chart"));
    return releases
      .filter(({ value }) => unitDiscoveries.some((discovery) => discovery.needsBuild?.(printJson(value))))
      .flatMap(finder.findUnitsOfDeclaration);
  }

  /**
   * Renders candidate units to discover the units that they declare. Repeats until no more appear, since a discovered
   * unit may install a chart that generates another.
   */
  async function discoverUnitsByRendering(context: RenderContext): Promise<void> {
    const searches = index.getScanCount();
    const texts = new Map<string, string>();
    const seenUnitIds = new Set<string>();
    const missingSourceByUnit = new Map<string, RenderProblem>();
    async function renderAndRecordTexts(unit: ApplyUnit, trace?: "objects"): Promise<RenderedUnit> {
      const renderedUnit = await render(unit, {
        ...context,
        trace: trace ?? (unit.isBootstrap ? "fields" : "objects"),
      });
      for (const [file, text] of renderedUnit.rendering.files) texts.set(file, text);
      return renderedUnit;
    }
    const selfApplyingSearch = { render: renderAndRecordTexts, readDeclarations, findChildUnits };
    async function findIndirectChildren(parent: ApplyUnit): Promise<readonly ApplyUnit[]> {
      const hasNoDeployer = parent.declaration === undefined && parent.source.kind !== "chart";
      const { unit, missing } = hasNoDeployer ? await findSelfApplyingUnit(parent, selfApplyingSearch) : {};
      if (unit !== undefined) return [unit];
      if (missing !== undefined) missingSourceByUnit.set(parent.id, missing);
      return (await findChildUnits(await renderAndRecordTexts(parent))).filter(differsFromIndex);
    }
    const discoveredUnits: ApplyUnit[] = [];
    for (let previousCount = -1; previousCount < discoveredUnits.length;) {
      previousCount = discoveredUnits.length;
      const candidateUnits = index
        .listFilesNeedingRendering()
        .flatMap((file) => [...finder.findUnitsUsing(file), ...findDeployerGeneratingReleases(file)]);
      const parents = candidateUnits.filter(({ id }) => !seenUnitIds.has(id) && seenUnitIds.add(id));
      for await (const units of mapConcurrently(parents, maxConcurrentBuilds, findIndirectChildren))
        discoveredUnits.push(...units);
      if (previousCount < discoveredUnits.length) publishToIndex([...discoveredUnits, ...unitsFromCluster]);
    }
    unitsFromBuilds = discoveredUnits;
    unfetchedSourceByUnit = missingSourceByUnit;
    lastSearch = { indexSearchCount: searches, texts };
  }

  /**
   * Builds the units that were found in the cluster, since their charts may generate more deployer objects. If a unit
   * is found both in the cluster and in a build, the one from the build is used, because it includes the user's edits.
   */
  async function discoverChildrenOfLiveUnits(context: RenderContext): Promise<void> {
    publishToIndex(unitsFromCluster);
    await discoverUnitsByRendering(context);
    const builtNames = new Set(unitsFromBuilds.map(({ declaration }) => formatKindAndName(declaration?.value)));
    unitsFromCluster = unitsFromCluster.filter(
      ({ declaration }) => !builtNames.has(formatKindAndName(declaration?.value)),
    );
  }

  /**
   * Whether the repository does not show how a file is deployed. A manifest that sets its namespace can be checked
   * without knowing its deployer.
   */
  function hasUnknownDeployer([file, text]: readonly [string, string]): boolean {
    if (
      index
        .findDeclaredIn(file)
        .some((declaration) => declaration.renderBlocker !== undefined || isTemplate(declaration))
    )
      return true;
    const isSelfContained =
      files.getRole(file).kind === "manifest" && /^kind:/m.test(text) && text.includes("namespace:");
    const hasKnownDeployer = (unit: ApplyUnit): boolean =>
      !getToolProfile(unit).isAssumed &&
      unit.source.kind !== "unavailable" &&
      !isTemplate(unit.declaration) &&
      !listUnitAndAncestors(unit).some(({ declaration }) => declaration?.isLive);
    return !isSelfContained && !finder.findUnitsUsing(file).some(hasKnownDeployer);
  }

  async function discoverUnitsInCluster(
    generation: UnitGeneration,
    listLiveObjects: ListLiveObjects,
    openTexts: RenderContext["open"],
  ): Promise<readonly ApplyUnit[]> {
    const { repositoryRoots } = files.getWorkspaceScope();
    const declarations = [
      ...index.listUnrenderedDeclarations(),
      ...unitsFromBuilds.flatMap(({ declaration }) => declaration ?? []),
    ];
    const declaredNames = new Set(
      declarations
        .filter((declaration) => declaration.renderBlocker === undefined && !isTemplate(declaration))
        .map(({ value }) => formatKindAndName(value)),
    );
    const expandedGenerators = [...groupBy(declarations, ({ deployer }) => deployer?.generatedBy)].flatMap(
      ([generator, generated]) =>
        generator === undefined || generated.some(({ name }) => /\{\{|\$\{/.test(name)) ? [] : [generator],
    );
    const units: ApplyUnit[] = [];
    for (const root of repositoryRoots) {
      const repository = await index.getRepository(path.join(root, ".git"));
      const generators = declarations.filter(
        ({ renderBlocker, file }) => renderBlocker !== undefined && isWithin(file, root),
      );
      const templates = declarations.filter(
        (declaration) => isTemplate(declaration) && isWithin(declaration.file, root),
      );
      if (repository.remoteUrls.length === 0 && generators.length + templates.length === 0) continue;
      const [file] =
        [...(openTexts ?? [])].find((entry) => isWithin(entry[0], root) && hasUnknownDeployer(entry)) ?? [];
      if (file === undefined) continue;
      const { apiVersion, kind } = generation.resource;
      const list = await listLiveObjects(file, generation.resource);
      // If the cluster lists no such objects, use the saved live objects that a generator owns instead.
      const isGenerated = (object: Value): boolean =>
        stringAt(object, "kind") === kind && listAt(object, "metadata", "ownerReferences").length > 0;
      const liveObjects =
        "objects" in list && list.objects.length > 0
          ? list.objects
          : files.findSavedMentioning(apiVersion).filter(isGenerated);
      for (const object of liveObjects) {
        const template = templates.find((candidate) => isInstanceOf(object, candidate));
        const owner = template ?? generators.find(({ value }) => isOwnedBy(object, value));
        // Create no unit for a live object if its generator, such as an ApplicationSet, certainly no longer generates
        // it. The object is planned as a deletion instead.
        const isDropped = owner === undefined && expandedGenerators.some((generator) => isOwnedBy(object, generator));
        const isNew = !isDropped && !declaredNames.has(`${kind} ${stringAt(object, "metadata", "name")}`);
        const declaration =
          isNew && (owner !== undefined || generation.deploysFromRepository(object, repository))
            ? await createLiveObjectDeclaration(template ? fillTemplate(template.value, object) : object, owner, root)
            : undefined;
        if (declaration !== undefined) units.push(createDeclaredUnit(declaration, repositoryRoots));
      }
    }
    return units;
  }

  /**
   * Creates the declaration for a deployer object found only in the cluster. Its source location is the object that
   * generates it, or else the first file that it applies.
   */
  async function createLiveObjectDeclaration(
    value: Value,
    owner: ApplyDeclaration | undefined,
    root: string,
  ): Promise<ApplyDeclaration | undefined> {
    const declareIn = async (file: string): Promise<ApplyDeclaration | undefined> =>
      (
        await index.readDeclarations(
          { value, key: formatKindNamespaceName(value), range: owner?.range ?? { start: 0, end: 0 } },
          file,
        )
      )[0];
    const rootDeclaration = await declareIn(path.join(root, ".git"));
    const [firstPath] = rootDeclaration === undefined ? [] : listDeclaredPaths(rootDeclaration);
    const file = owner?.file ?? (firstPath && index.findRepresentativeFile(firstPath));
    const declaration = file ? await declareIn(file) : undefined;
    return declaration && { ...declaration, isLive: true };
  }

  function withLiveUnits(units: readonly ApplyUnit[]): readonly ApplyUnit[] {
    return units.flatMap((unit) => {
      const generator = unit.declaration?.renderBlocker && unit.declaration.value;
      const generatedUnits = unitsFromCluster.filter(({ declaration }) =>
        generator ? isOwnedBy(declaration?.value, generator) : isInstanceOf(declaration?.value, unit.declaration),
      );
      return generatedUnits.length > 0 ? generatedUnits : unit;
    });
  }

  return {
    expandGeneratorUnits: withLiveUnits,
    withUnfetchedSourceReason(unit) {
      const missingSource = unit.source.kind === "unavailable" ? unfetchedSourceByUnit.get(unit.id) : undefined;
      if (missingSource === undefined) return unit;
      const { message: reason, nextStep } = missingSource;
      return {
        ...unit,
        source: { kind: "unavailable", cause: "not-fetched", reason, ...(nextStep !== undefined && { nextStep }) },
      };
    },
    findChildUnits: (parent) => findChildUnits(parent).then(withLiveUnits),
    async discover({ listLiveObjects, ...context }) {
      const isEdited = [...(context.open ?? [])].some(([file, text]) => (lastSearch?.texts.get(file) ?? text) !== text);
      if (lastSearch?.indexSearchCount !== index.getScanCount() || isEdited) await discoverUnitsByRendering(context);
      const oldClusterFingerprint = fingerprintUnits(unitsFromCluster);
      const searches = unitGenerations.map((generation) =>
        listLiveObjects ? discoverUnitsInCluster(generation, listLiveObjects, context.open) : [],
      );
      unitsFromCluster = (await Promise.all(searches)).flat();
      if (fingerprintUnits(unitsFromCluster) !== oldClusterFingerprint) await discoverChildrenOfLiveUnits(context);
      const oldFingerprint = publishedFingerprint;
      publishedFingerprint = fingerprintUnits([...unitsFromBuilds, ...unitsFromCluster]);
      if (publishedFingerprint !== "" || oldFingerprint !== "")
        publishToIndex([...unitsFromBuilds, ...unitsFromCluster]);
      return publishedFingerprint !== oldFingerprint;
    },
  };
}

function serializeSources(declaration: ApplyDeclaration | undefined): string {
  return JSON.stringify(declaration?.sources);
}

function fingerprintUnits(units: readonly ApplyUnit[]): string {
  return units.map(({ id, declaration }) => `${id} ${serializeSources(declaration)}`).join("\n");
}

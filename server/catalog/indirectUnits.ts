/** Finds the units that the index cannot see: a chart makes their objects, an overlay sets their folders, or only the cluster has them. */
import { availableParallelism } from "node:os";
import path from "node:path";
import { printJson } from "../../shared/fieldpath/json.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { isOwnedBy } from "../deployers/deployer.ts";
import { discoveries } from "../deployers/registry.ts";
import type { Declaration } from "../files/declarations.ts";
import type { Files } from "../files/files.ts";
import { isWithin } from "../files/findFiles.ts";
import { getIndexKey, kindAndName } from "../files/indexedFile.ts";
import { listDeclaredPaths } from "../files/repositoryIndex.ts";
import type { Refusal } from "../render/model.ts";
import type { RenderContext } from "../render/renderer.ts";
import { listBuiltObjects } from "./builtObjects.ts";
import type { DiscoveryContext, ListLiveObjects } from "./model.ts";
import type { RenderedUnit } from "./renderings.ts";
import { findSelfApplying } from "./selfApplying.ts";
import { listAncestors, type UnitFinder } from "./unitFinder.ts";
import type { RenderUnit } from "./unitRenderer.ts";
import { createDeclaredUnit } from "./units.ts";

export interface IndirectUnits {
  /** True where the index has changed. */
  discover(context: DiscoveryContext): Promise<boolean>;
  findChildUnits(parent: RenderedUnit): Promise<readonly ApplyUnit[]>;
  /** Replaces the units of objects that generate others by what the cluster shows of them. */
  withLiveUnits(units: readonly ApplyUnit[]): readonly ApplyUnit[];
  /** For a chart without a known release, names the fetch that may reveal one. */
  withMissingSource(unit: ApplyUnit): ApplyUnit;
}

const maxBuildsAtOnce = 2 * availableParallelism();

export function createIndirectUnits(files: Files, finder: UnitFinder, render: RenderUnit): IndirectUnits {
  const { index } = files;
  /** What the last search read: the index, and the texts of the builds. */
  let searched: { readonly searches: number; readonly texts: ReadonlyMap<string, string> } | undefined;
  let built: readonly ApplyUnit[] = [];
  let live: readonly ApplyUnit[] = [];
  let published = "";
  /** For each unit that may apply itself, by id, the unfetched source that would show whether it does. */
  let unfetched: ReadonlyMap<string, Refusal> = new Map();

  const findWrittenDeclaration = ({ declaration }: ApplyUnit): Declaration | undefined => declaration && finder.findWritten(declaration);

  async function findChildUnits({ unit, rendering }: RenderedUnit): Promise<readonly ApplyUnit[]> {
    const declared = await Promise.all(
      listBuiltObjects(rendering).map((one) => index.declare({ ...one, value: one.object.value }, one.file)),
    );
    return declared.flat().flatMap((declaration) => finder.adoptChild(declaration, unit) ?? []);
  }

  function differsFromIndex(child: ApplyUnit): boolean {
    const written = findWrittenDeclaration(child);
    return (
      written === undefined ||
      (child.parent !== undefined && (written.isIncomplete === true || describe(written) !== describe(child.declaration)))
    );
  }

  function publish(units: readonly ApplyUnit[]): void {
    const ids = new Set(units.map(({ id }) => id));
    const replaced = new Set(units.flatMap((unit) => findWrittenDeclaration(unit) ?? []));
    // Other overlays still build a replaced object as it is written.
    const unchanged = [...replaced].flatMap((one) => (one.isIncomplete ? [] : finder.findInstances(one))).filter(({ id }) => !ids.has(id));
    const declarations = [...units, ...unchanged].flatMap((unit) => {
      const copy = unit.declaration && { ...unit.declaration };
      if (copy !== undefined) finder.bind(copy, unit);
      return copy ?? [];
    });
    files.setBuiltDeclarations(declarations, replaced);
  }

  /** The releases in a file whose chart is known to make a deployer's objects. */
  function findGeneratingReleases(file: string): readonly ApplyUnit[] {
    const releases = index.findDeclaredIn(file).filter(({ sources }) => sources.some(({ reads }) => reads === "chart"));
    return releases.filter(({ value }) => discoveries.some((one) => one.needsBuild?.(printJson(value)))).flatMap(finder.findInstances);
  }

  /** Repeats, since a unit that is found may install the chart that makes the next. */
  async function searchBuilds(context: RenderContext): Promise<void> {
    const [searches, texts, seen] = [index.countSearches(), new Map<string, string>(), new Set<string>()];
    const waiting = new Map<string, Refusal>();
    async function renderAndRecord(unit: ApplyUnit): Promise<RenderedUnit> {
      const rendered = await render(unit, { ...context, trace: unit.isBootstrap ? "fields" : "objects" });
      for (const [file, text] of rendered.rendering.files) texts.set(file, text);
      return rendered;
    }
    async function searchBelow(parent: ApplyUnit): Promise<readonly ApplyUnit[]> {
      const isUndeployed = parent.declaration === undefined && parent.source.kind !== "chart";
      const { unit, missing } = isUndeployed ? await findSelfApplying(parent, { render: renderAndRecord, findChildUnits }) : {};
      if (unit !== undefined) return [unit];
      if (missing !== undefined) waiting.set(parent.id, missing);
      return (await findChildUnits(await renderAndRecord(parent))).filter(differsFromIndex);
    }
    const found: ApplyUnit[] = [];
    for (let count = -1; count < found.length; ) {
      count = found.length;
      const users = index.listIndirectFiles().flatMap((file) => [...finder.findUnitsUsing(file), ...findGeneratingReleases(file)]);
      const parents = users.filter(({ id }) => !seen.has(id) && seen.add(id));
      for await (const units of mapConcurrently(parents, maxBuildsAtOnce, searchBelow)) found.push(...units);
      if (count < found.length) publish([...found, ...live]);
    }
    [built, unfetched, searched] = [found, waiting, { searches, texts }];
  }

  /** An object of the cluster may install a chart that makes others. Those then come from the repository, which has the user's edits. */
  async function searchBelowLive(context: RenderContext): Promise<void> {
    publish(live);
    await searchBuilds(context);
    const builtNames = new Set(built.map(({ declaration }) => kindAndName(declaration?.value)));
    live = live.filter(({ declaration }) => !builtNames.has(kindAndName(declaration?.value)));
  }

  /** Whether the repository leaves open how a file is deployed. A manifest that names its namespace needs no deployer to be checked. */
  function isUnexplained([file, text]: readonly [string, string]): boolean {
    if (index.findDeclaredIn(file).some(({ unavailable }) => unavailable !== undefined)) return true;
    const isComplete = files.getRole(file).kind === "manifest" && /^kind:/m.test(text) && text.includes("namespace:");
    const isKnown = (unit: ApplyUnit): boolean =>
      unit.tool !== "kubectl" && unit.source.kind !== "unavailable" && !listAncestors(unit).some(({ declaration }) => declaration?.isLive);
    return !isComplete && !finder.findUnitsUsing(file).some(isKnown);
  }

  async function searchCluster(list: ListLiveObjects, open: RenderContext["open"]): Promise<readonly ApplyUnit[]> {
    const { repositoryRoots } = files.getScope();
    const declared = [...index.listWritten(), ...built.flatMap(({ declaration }) => declaration ?? [])];
    const names = new Set(declared.filter(({ unavailable }) => unavailable === undefined).map(({ value }) => kindAndName(value)));
    const units: ApplyUnit[] = [];
    for (const root of repositoryRoots) {
      const repository = await index.getRepository(path.join(root, ".git"));
      const generators = declared.filter(({ unavailable, file }) => unavailable !== undefined && isWithin(file, root));
      if (repository.remotes.length === 0 && generators.length === 0) continue;
      const [file] = [...(open ?? [])].find((entry) => isWithin(entry[0], root) && isUnexplained(entry)) ?? [];
      if (file === undefined) continue;
      for (const kind of discoveries.flatMap((discovery) => discovery.live ?? [])) {
        for (const object of await list(file, kind)) {
          const owner = generators.find(({ value }) => isOwnedBy(object, value));
          const isNew = !names.has(`${kind.kind} ${stringAt(object, "metadata", "name")}`);
          const declaration =
            isNew && (owner !== undefined || kind.pointsAt(object, repository)) ? await declareLive(object, owner, root) : undefined;
          if (declaration !== undefined) units.push(createDeclaredUnit(declaration, repositoryRoots));
        }
      }
    }
    return units;
  }

  /**
   * Declares a cluster object. It is located at the object that generates it, or else at the first file that it
   * applies.
   */
  async function declareLive(value: Value, owner: Declaration | undefined, root: string): Promise<Declaration | undefined> {
    const declareIn = async (file: string): Promise<Declaration | undefined> =>
      (await index.declare({ value, key: getIndexKey(value), range: owner?.range ?? { start: 0, end: 0 } }, file))[0];
    const atRoot = await declareIn(path.join(root, ".git"));
    const [firstPath] = atRoot === undefined ? [] : listDeclaredPaths(atRoot);
    const file = owner?.file ?? (firstPath && index.findFirstFile(firstPath));
    const declaration = file ? await declareIn(file) : undefined;
    return declaration && { ...declaration, isLive: true };
  }

  function withLiveUnits(units: readonly ApplyUnit[]): readonly ApplyUnit[] {
    return units.flatMap((unit) => {
      const generator = unit.declaration?.unavailable && unit.declaration.value;
      const generated = generator ? live.filter(({ declaration }) => isOwnedBy(declaration?.value, generator)) : [];
      return generated.length > 0 ? generated : unit;
    });
  }

  return {
    withLiveUnits,
    withMissingSource(unit) {
      const missing = unit.source.kind === "unavailable" ? unfetched.get(unit.id) : undefined;
      if (missing === undefined) return unit;
      const { message: reason, nextStep } = missing;
      return { ...unit, source: { kind: "unavailable", reason, ...(nextStep !== undefined && { nextStep }) } };
    },
    findChildUnits: (parent) => findChildUnits(parent).then(withLiveUnits),
    async discover({ listLiveObjects, ...context }) {
      const isEdited = [...(context.open ?? [])].some(([file, text]) => (searched?.texts.get(file) ?? text) !== text);
      if (searched?.searches !== index.countSearches() || isEdited) await searchBuilds(context);
      const liveBefore = describeAll(live);
      live = listLiveObjects === undefined ? [] : await searchCluster(listLiveObjects, context.open);
      if (describeAll(live) !== liveBefore) await searchBelowLive(context);
      const before = published;
      published = describeAll([...built, ...live]);
      if (published !== "" || before !== "") publish([...built, ...live]);
      return published !== before;
    },
  };
}

function describe(declaration: Declaration | undefined): string {
  return JSON.stringify(declaration?.sources);
}

function describeAll(units: readonly ApplyUnit[]): string {
  return units.map(({ id, declaration }) => `${id} ${describe(declaration)}`).join("\n");
}

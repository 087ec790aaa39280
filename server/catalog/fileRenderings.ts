/** The editor's view of the catalog: for each open file, the one unit that it is shown as a part of, and the units that it configures. */

import { equalValues } from "../../shared/fieldpath/compare.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { groupBy } from "../common/groupBy.ts";
import { getOrCompute, indexBy } from "../common/maps.ts";
import { type ApplyUnit, relativeName } from "../deployers/applyUnit.ts";
import { toRelease } from "../deployers/helm/configuredRelease.ts";
import { createReleaseUnit } from "../deployers/helm/discovery.ts";
import type { Files } from "../files/files.ts";
import { findReleasesEditedBy, setsContent } from "./configuredUnits.ts";
import type { UnitCatalog } from "./model.ts";
import type { RenderedUnit, Renderings, UnitLookup } from "./renderings.ts";
import { listAncestors, type UnitFinder } from "./unitFinder.ts";
import { createKustomizationUnit } from "./units.ts";

type Texts = ReadonlyMap<string, string>;

/** With more units than this, the user is asked which is meant before any is rendered. */
const maxCandidates = 10;
/** Opening a `.field-ownership.yaml` renders at most this many releases. The others show their findings in their values files. */
const maxListedReleases = 50;
const chooseHint = 'choose one with "overlay" in .field-ownership.yaml';

export function createFileRenderings(files: Files, finder: UnitFinder, catalog: UnitCatalog): Renderings {
  const getRenderCache = memoize((_open: Texts) => new Map<string, Promise<RenderedUnit>>());
  const render = (unit: ApplyUnit, open: Texts): Promise<RenderedUnit> =>
    getOrCompute(getRenderCache(open), unit.id, () => catalog.render(unit, { open }));
  const getName = (target: string): string => relativeName(target, files.getScope().repositoryRoots);
  const isUnitInput: Renderings["isUnitInput"] = (file, role) =>
    role === "overlayInput" || role === "kustomization" || finder.findReleasesUsing(file).length > 0 || isInflated(file, role);
  /** Whether a kustomization's `helmCharts` renders this file of a local chart. */
  const isInflated: Renderings["isUnitInput"] = (file, role) =>
    ["chart", "values", "template"].includes(role) && finder.findUnitsUsing(file).some(({ source }) => source.kind === "kustomization");

  async function findPart(file: string, open: Texts): Promise<UnitLookup | undefined> {
    const available = finder.findUnitsUsing(file).filter(({ source }) => source.kind !== "unavailable");
    // Of several entries in .field-ownership.yaml the last wins.
    const units = available.every(({ source, declaration }) => source.kind === "chart" && !declaration) ? available.slice(-1) : available;
    if (units.length === 0) return undefined;
    const users = finder.findAllUnitsUsing(file);
    const undeployed = files
      .listAppliedFolders(file)
      .flatMap(({ folder, declaration }) => (declaration ? [] : createKustomizationUnit(folder, files.getScope().repositoryRoots)));
    const all = uniqueById([...users, ...undeployed]);
    const getChoice = createChoices(all);
    const folders = [...new Set(all.flatMap((unit) => getChoice(unit) ?? []))].sort();
    const sameName = groupBy(all, ({ name }) => name);
    const shortName = (unit: ApplyUnit): string => {
      const choice = (sameName.get(unit.name)?.length ?? 0) > 1 ? getChoice(unit) : undefined;
      return choice === undefined ? unit.name : getName(choice);
    };
    const parts = await Promise.all(
      (units.length > maxCandidates ? [] : units).map(async (unit): Promise<RenderedUnit> => {
        const [chosen, rendered] = [getChoice(unit), await render(unit, open)];
        const findOtherUnits = (other: string): readonly string[] =>
          other === file ? users.filter(({ id }) => id !== unit.id).map(shortName) : rendered.findOtherUnits(other);
        return { ...rendered, name: shortName(unit), findOtherUnits, folders, ...(chosen && { chosen }) };
      }),
    );
    // A deployer may exclude a file of its folder.
    const including = parts.filter(
      ({ rendering, release }) => rendering.refusal !== undefined || release !== undefined || rendering.files.has(file),
    );
    const [first, second] = including;
    if (first === undefined && parts.length > 0)
      return { problem: `${parts.map(({ name }) => name).join(", ")} does not apply this file`, folders };
    if (first !== undefined && second === undefined)
      return first.rendering.refusal ? { problem: first.rendering.refusal.message, folders } : first;
    const candidates = including.filter(({ rendering }) => rendering.refusal === undefined);
    const problem =
      folders.length > 1
        ? `it is part of ${folders.map(getName).join(", ")}: ${chooseHint}`
        : `it is part of ${units.map(shortName).join(", ")}`;
    return { problem, folders, candidates };
  }

  /** The units that a file declares, and those that it patches or gives values, a source or a version. */
  async function findConfiguredUnits(file: string, text: string, open: Texts): Promise<readonly ApplyUnit[]> {
    const units = [...(await catalog.findUnitsDeclaredIn(file, text)), ...catalog.findUnitsReferringTo(file)];
    const parents = files.isChanged(file) || files.getRole(file).kind === "kustomization" ? finder.findUnitsUsing(file) : [];
    for (const parent of parents.length > maxCandidates ? [] : parents)
      units.push(...(await findReleasesEditedBy(file, await render(parent, open), catalog)));
    const setsFields = ({ declaration, source }: ApplyUnit): boolean => declaration?.changes === "fields" || source.kind === "remote";
    // The file is shown as a part of its last configured release, and configures the others too.
    const releases = finder.findReleasesUsing(file).filter(({ declaration }) => declaration === undefined);
    const listed = files.listRemoteReleasesIn(file).slice(0, maxListedReleases);
    const listedUnits = listed.map((entry) => createReleaseUnit(toRelease(entry), files.getScope().repositoryRoots));
    return uniqueById([...units.filter(setsFields), ...releases.slice(-maxCandidates, -1), ...listedUnits]);
  }

  return {
    isUnitInput,
    async findUnits(texts) {
      const found = new Map<string, UnitLookup>();
      for (const file of texts.keys()) {
        const part = await findPart(file, texts);
        if (part !== undefined) found.set(file, part);
      }
      return found;
    },
    async appliedBy({ file, name, value }, texts) {
      const units = uniqueById([...files.index.findDeclaredIn(file), ...files.index.findBuiltFrom(file)].flatMap(finder.findInstances));
      const named = units.filter((unit) => unit.name === name && stringAt(unit.deployer?.value, "kind") === stringAt(value, "kind"));
      const all = await Promise.all((named.length > maxCandidates ? [] : named).map((unit) => render(unit, texts)));
      const [one, other] =
        all.length === 1 ? all : all.filter(({ deployer }) => deployer !== undefined && equalValues(deployer.value, value));
      if (one === undefined || other !== undefined) return undefined;
      const { refusal, leftOut, mayBeIncomplete } = one.rendering;
      return refusal === undefined && leftOut === undefined && mayBeIncomplete === undefined ? one : undefined;
    },
    async findConfiguredBy(texts) {
      const found = new Map<string, RenderedUnit[]>();
      for (const [file, text] of texts) {
        for (const unit of await findConfiguredUnits(file, text, texts)) {
          const { rendering, ...rendered } = await render(unit, texts);
          const objects = rendering.objects.filter((object) => rendered.release !== undefined || setsContent(object, file));
          const omittedObjects = rendering.objects.length - objects.length;
          getOrCompute(found, file, () => []).push({ ...rendered, omittedObjects, rendering: { ...rendering, objects } });
        }
      }
      return found;
    },
  };
}

function uniqueById(units: readonly ApplyUnit[]): readonly ApplyUnit[] {
  return [...new Map(units.map((unit) => [unit.id, unit])).values()];
}

/** For each unit, the path that selects it as `overlay`: its folder, its deployer's file, or those of a unit above it. */
function createChoices(units: readonly ApplyUnit[]): (unit: ApplyUnit) => string | undefined {
  const byPath = indexBy(units, listChoices);
  return (unit) => listChoices(unit).find((target) => byPath.get(target)?.length === 1) ?? listChoices(unit)[0];
}

function listChoices(unit: ApplyUnit): readonly string[] {
  return listAncestors(unit).flatMap(({ source, declaration }) =>
    [source.kind === "kustomization" ? source.folder : [], declaration?.file ?? []].flat(),
  );
}

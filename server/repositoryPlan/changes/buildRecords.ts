import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { getOrCompute, groupByEachKey } from "../../../shared/util/collections.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { toWorkingTreePath } from "../../io/files/public.ts";
import { type BuiltUnit, buildUnit, getOrAddSelection, type UnitTree } from "../selection/unitTree.ts";
import { createPathLister, type Sides } from "./changedInputs.ts";
import { type ObjectVersions, pairObjects } from "./objectVersions.ts";
import { isRenderedFrom } from "./renderedFiles.ts";

interface ComparedBuilds {
  readonly after: BuiltUnit;
  /** Undefined if the unit is new, or is known to differ without a build of the base. */
  readonly before: BuiltUnit | undefined;
  readonly former: ApplyUnit | undefined;
  readonly isAffected: boolean;
  /** The changed files that the unit may read although its builds do not show it, for example through a plugin. */
  readonly unprovenChanges: readonly string[];
}

export interface BuildRecords {
  add(builds: ComparedBuilds): void;
  /** Lists the paths of a changed file: its real path, and each path that reaches it through a symbolic link. */
  listPaths(changedFile: string): readonly string[];
  /**
   * Lists the units of the head whose build, on either side, has read a changed file, or that may read it through a
   * plugin or the like.
   */
  listReaders(changedFile: string): readonly ApplyUnit[];
  /** Whether a unit's builds may not show all that it reads. Undefined if it was not built. */
  mayReadMore(unit: ApplyUnit): boolean | undefined;
  /** Whether a file changes that the unit may read, although its builds do not show it. */
  hasUnprovenChanges(unit: ApplyUnit): boolean;
  /** Whether a unit is built from a fixed tag or commit, and so does not get the changed files. */
  isPinned(unit: ApplyUnit): boolean;
  /** Whether the head's build of a unit gave no objects at all, because it was refused or has no source. */
  lacksRendering(unit: ApplyUnit): boolean;
  /** Pairs the objects of an affected unit. Undefined if a side has no rendering. */
  findVersions(unit: ApplyUnit): Promise<ObjectVersions | undefined>;
}

export async function createBuildRecords(sides: Sides): Promise<BuildRecords> {
  const { head, base, revision } = sides;
  const listPaths = await createPathLister(revision);
  const changedFilesByPath = groupByEachKey(revision.changedFiles, listPaths);
  const readersByFile = new Map<string, Set<ApplyUnit>>();
  const mayReadMoreById = new Map<string, boolean>();
  const unprovenIds = new Set<string>();
  const pinnedIds = new Set<string>();
  const refusedIds = new Set<string>();
  const versionsById = new Map<string, Promise<ObjectVersions | undefined>>();
  const unbuiltFormersById = new Map<string, ApplyUnit>();

  function recordReads(tree: UnitTree, { selection, rendered }: BuiltUnit, reader: ApplyUnit): void {
    const files = rendered ? rendered.rendering.files.keys() : selection.inputs.map(({ name, path = name }) => path);
    for (const file of files) {
      const changedFiles = changedFilesByPath.get(toWorkingTreePath(revision, file));
      if (changedFiles === undefined) continue;
      const isPlain = selection.unit.source.kind === "files";
      if (rendered ? isRenderedFrom(rendered, file) : !isPlain || isManifest(tree, file))
        for (const changedFile of changedFiles) getOrCompute(readersByFile, changedFile, () => new Set()).add(reader);
    }
  }

  async function pairWithUnbuiltFormer(unit: ApplyUnit): Promise<ObjectVersions | undefined> {
    const former = unbuiltFormersById.get(unit.id);
    if (former === undefined) return undefined;
    const [before, after] = await Promise.all([
      buildUnit(base, getOrAddSelection(base, former)),
      buildUnit(head, getOrAddSelection(head, unit)),
    ]);
    return pairObjects(sides, before, after);
  }

  return {
    add({ after, before, former, isAffected, unprovenChanges }) {
      const { unit } = after.selection;
      const lacksFormer = former !== undefined && before === undefined;
      if (after.rendered?.isPinned) pinnedIds.add(unit.id);
      if (after.rendered?.rendering.refusal !== undefined) refusedIds.add(unit.id);
      recordReads(head, after, unit);
      if (before !== undefined) recordReads(base, before, unit);
      if (unprovenChanges.length > 0) unprovenIds.add(unit.id);
      for (const file of unprovenChanges) getOrCompute(readersByFile, file, () => new Set()).add(unit);
      mayReadMoreById.set(unit.id, lacksFormer || mayReadMore(after) || (before !== undefined && mayReadMore(before)));
      if (lacksFormer) unbuiltFormersById.set(unit.id, former);
      else if (isAffected) versionsById.set(unit.id, Promise.resolve(pairObjects(sides, before, after)));
    },
    listPaths,
    listReaders: (file) => [...(readersByFile.get(file) ?? [])],
    mayReadMore: ({ id }) => mayReadMoreById.get(id),
    hasUnprovenChanges: ({ id }) => unprovenIds.has(id),
    isPinned: ({ id }) => pinnedIds.has(id),
    lacksRendering: ({ id, source }) => source.kind === "unavailable" || refusedIds.has(id),
    findVersions: (unit) => getOrCompute(versionsById, unit.id, () => pairWithUnbuiltFormer(unit)),
  };
}

function mayReadMore({ selection, rendered }: BuiltUnit): boolean {
  if (rendered === undefined) return selection.unit.source.kind !== "files";
  return rendered.rendering.refusal !== undefined || (rendered.rendering.leftOut ?? []).length > 0;
}

/** Whether an input of a unit of plain manifests holds objects. A recursive search also finds other YAML. */
export function isManifest({ files, inputTexts }: UnitTree, file: string): boolean {
  return files.getRole(file).kind === "manifest" && couldBeManifest(inputTexts.get(file) ?? "");
}

/** Whether a file holds objects or patches that can be read without a build, whatever uses it. */
export function hasWrittenObjects(tree: UnitTree, file: string): boolean {
  return mayHaveWrittenObjects(tree, file) && couldBeManifest(tree.inputTexts.get(file) ?? "");
}

/** Like `hasWrittenObjects`, for a file that has not been read. */
export function mayHaveWrittenObjects({ files }: UnitTree, file: string): boolean {
  return ["manifest", "overlayInput"].includes(files.getRole(file).kind);
}

/**
 * A commit that does not build was never deployed, so the cluster still runs the last one that did. This searches the
 * first parents of the base for it, and applies the unit as it was then.
 */

import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { collectReachable } from "../../../shared/util/collections.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import {
  findInputRefusal,
  type Revision,
  readTextFile,
  toMountPath,
  toWorkingTreePath,
} from "../../io/files/public.ts";
import type { UnitChanges } from "../changes/affectedUnits.ts";
import { createFileClosure, createTextLoader, hasChangedInput, type Sides } from "../changes/changedInputs.ts";
import { getClusterIdentity } from "../changes/namesakes.ts";
import { haveSameDeclaration } from "../changes/reach.ts";
import { type BaseGap, createUnreadableInputFinder } from "../changes/unreadableInputs.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import { findDisabledEntry } from "../selection/unappliedInputs.ts";
import { buildUnit, getOrAddSelection, traverseUnits, type UnitTree } from "../selection/unitTree.ts";
import { applyUnit } from "./applyBase.ts";
import type { AppliedUnit } from "./simulatedCluster.ts";

/** Limits the search through earlier commits, since the repository must be indexed again for each. */
const maxCommits = 10;

/**
 * Replaces each unit of `appliedById` that does not build with its last build, or says in its gaps why there is none.
 */
export async function applyLastBuilds(
  sides: Sides,
  changes: UnitChanges,
  appliedById: Map<string, AppliedUnit>,
): Promise<void> {
  let failedUnits = [...appliedById.values()].filter(({ outcome }) => outcome === "fails");
  /**
   * Whether the cluster got this version of the unit's deployer object. It did not if the parent's last build differs.
   */
  function isDeployed({ unit }: AppliedUnit): boolean {
    const deployed = appliedById.get(unit.id);
    return deployed !== undefined && haveSameDeclaration(deployed.unit, unit);
  }
  let explanation: Omit<BaseGap, "code"> = { message: `nor in the ${maxCommits} commits before it` };
  for (let count = 0, revision = sides.revision; count < maxCommits && failedUnits.length > 0; count++) {
    const earlier = await revision.openParent();
    if (earlier === undefined) return;
    if (earlier === "shallow") {
      explanation = {
        message: "and this shallow clone lacks the last commit that built",
        nextStep: fetchHistoryAdvice,
      };
      break;
    }
    try {
      const applyEarlier = await openEarlierCommit(sides, changes, earlier, appliedById);
      const stillFailing: AppliedUnit[] = [];
      for (const failed of failedUnits)
        if (isDeployed(failed) && (await applyEarlier(failed)) === "fails") stillFailing.push(failed);
      failedUnits = stillFailing.filter(isDeployed);
      revision = earlier;
    } finally {
      earlier.close();
    }
  }
  for (const failed of failedUnits) {
    const gaps = failed.gaps.map((gap) => ({
      ...gap,
      ...explanation,
      message: `${gap.message}, ${explanation.message}`,
    }));
    appliedById.set(failed.unit.id, { ...failed, gaps });
  }
}

const fetchHistoryAdvice = "Fetch the history (fetch-depth: 0, GIT_DEPTH: 0 or git fetch --unshallow)";

/** Returns a function that applies a unit as this commit has it. It keeps the result only if the unit builds. */
async function openEarlierCommit(
  sides: Sides,
  changes: UnitChanges,
  revision: Revision,
  appliedById: Map<string, AppliedUnit>,
) {
  const differingTexts = await readDifferingTexts(sides.revision, revision);
  const tree = await openEarlierTree(sides, revision, differingTexts);
  const earlierSides = { head: sides.head, base: tree, revision };
  const loadTexts = createTextLoader(sides);
  const findUnreadableInput = createUnreadableInputFinder(earlierSides, loadTexts);
  const changedSince = createFileClosure(earlierSides, loadTexts);
  await changedSince.add(differingTexts.keys());
  const commit = revision.commit.slice(0, 7);

  async function apply(selection: UnitSelection, knownGap?: BaseGap): ReturnType<typeof applyUnit> {
    const { unit } = selection;
    const gap = (await findUnreadableInput(unit, unit)) ?? knownGap;
    return applyUnit(tree, selection, gap, changes.findSuccessor(unit) === undefined);
  }

  /**
   * Applies a child unit whose parent does not build. The child keeps the deployer object from the parent's last
   * successful build, but in a real cluster it goes on applying the files of later commits. So the child gets a gap if
   * its files have changed since that build.
   */
  async function applyChild(selection: UnitSelection, parent: ApplyUnit): Promise<readonly UnitSelection[]> {
    const { unit } = selection;
    const inBase = appliedById.get(unit.id);
    if (inBase?.outcome === "built" && haveSameDeclaration(unit, inBase.unit)) return [];
    const isOutdated = await hasChangedInput(earlierSides, changedSince, unit, unit);
    const message = `the files of ${unit.name} changed after ${commit}, the last commit in which ${parent.name} built`;
    const { applied, children } = await apply(selection, isOutdated ? { code: "failed", message } : undefined);
    appliedById.set(unit.id, { ...applied, unit: { ...unit, parent } });
    return children.map((child) => getOrAddSelection(tree, child));
  }

  function isParent(parent: ApplyUnit, other: ApplyUnit): boolean {
    const successor = changes.findSuccessor(other);
    const parentsSuccessor = changes.findSuccessor(parent);
    return (
      successor !== undefined && parentsSuccessor !== undefined && changes.findParent(successor) === parentsSuccessor
    );
  }

  /**
   * Whether this commit applied a unit's deployer object, as one of `builtUnits` or from a file that another unit read.
   */
  function wasDeployed(unit: ApplyUnit, builtUnits: readonly ApplyUnit[]): boolean {
    const isApplied = (candidate: ApplyUnit): boolean =>
      findDisabledEntry(tree.files, candidate) === undefined &&
      tree.catalog.findUnitsUsing(candidate.declaredAt.file).length > 0;
    return [...builtUnits, ...tree.catalog.findDeployedUnitsNamed(unit.name).filter(isApplied)].some(
      (other) => getClusterIdentity(other) === getClusterIdentity(unit),
    );
  }

  return async ({ unit, controller }: AppliedUnit): Promise<AppliedUnit["outcome"]> => {
    const selection = await findSelection(tree, unit);
    if (selection === undefined) return "unknown";
    const { applied, children } = await apply(selection);
    if (applied.outcome !== "built") return applied.outcome;
    appliedById.set(unit.id, {
      ...applied,
      unit,
      // Keep the base's deployer object: the parent has applied it, even though the unit itself does not build.
      controller: controller && { ...controller, status: applied.controller?.status },
      note: `${unit.name} does not build on the base branch, so it is compared with ${commit}, the last commit in which it did`,
    });
    // Children that were first declared while the unit failed to build were never deployed, so remove them.
    const listChildren = (parent: ApplyUnit): readonly ApplyUnit[] =>
      [...appliedById.values()].flatMap((other) => (isParent(parent, other.unit) ? other.unit : []));
    const newChildren = listChildren(unit).filter((child) => !wasDeployed(child, children));
    const undeployedUnits = collectReachable(newChildren, (parent) =>
      listChildren(parent).filter((child) => !wasDeployed(child, [])),
    );
    for (const { id } of undeployedUnits) appliedById.delete(id);
    await traverseUnits(
      children.map((child) => getOrAddSelection(tree, child)),
      (level) => tree.index(level.map((child) => child.unit)),
      (child) => applyChild(child, unit),
    );
    return "built";
  };
}

/**
 * Reads the earlier text of each file that differs between two revisions, by its path in the working tree. Undefined if
 * it had none.
 */
async function readDifferingTexts(base: Revision, earlier: Revision): Promise<ReadonlyMap<string, string | undefined>> {
  const texts = new Map<string, string | undefined>();
  for (const file of new Set([...base.changedFiles, ...earlier.changedFiles])) {
    const [is, was] = await Promise.all(
      [base, earlier].map((side) => readInput(toMountPath(side, file)).catch(() => undefined)),
    );
    if (is !== was) texts.set(file, was);
  }
  return texts;
}

async function readInput(file: string): Promise<string | undefined> {
  return (await findInputRefusal(file)) ? undefined : readTextFile(file, maxFileBytes.lastBuild);
}

/** Opens an earlier revision with the inputs of the base. */
async function openEarlierTree(
  { base, revision }: Sides,
  earlier: Revision,
  differingTexts: ReadonlyMap<string, string | undefined>,
): Promise<UnitTree> {
  const move = (file: string): string => toMountPath(earlier, toWorkingTreePath(revision, file));
  const inputs = base.inputs.flatMap((input) => {
    const file = toWorkingTreePath(revision, input.path ?? "");
    const text = differingTexts.has(file) ? differingTexts.get(file) : input.text;
    return text === undefined ? [] : { ...input, text, name: move(input.name), path: input.path && move(input.path) };
  });
  const requested = [...base.selections.values()].find(({ isRequested }) => isRequested);
  const tree = base.openRevision(earlier);
  for (const selection of await tree.selectUnits(inputs, requested && moveUnit(requested.unit, move)))
    tree.selections.set(selection.unit.id, selection);
  return tree;
}

/** Moves an overlay or a release that the command line names to another revision. */
function moveUnit(unit: ApplyUnit, move: (file: string) => string): ApplyUnit {
  const { source, declaredAt } = unit;
  const movedUnit = { ...unit, declaredAt: { ...declaredAt, file: move(declaredAt.file) } };
  if (source.kind === "kustomization") return { ...movedUnit, source: { ...source, folder: move(source.folder) } };
  if (source.kind !== "chart") return movedUnit;
  const values = source.release.values.map((entry) => (typeof entry === "string" ? move(entry) : entry));
  const { chart, postRenderer } = source.release;
  const paths = { chart: move(chart), values, ...(postRenderer && { postRenderer: move(postRenderer) }) };
  return { ...movedUnit, source: { ...source, release: { ...source.release, ...paths } } };
}

/** Finds a unit of another revision by its ID. One that only a build declares is found through its parent. */
async function findSelection(tree: UnitTree, { id, name, parent }: ApplyUnit): Promise<UnitSelection | undefined> {
  const indexedUnit =
    tree.selections.get(id)?.unit ?? tree.catalog.findDeployedUnitsNamed(name).find((other) => other.id === id);
  const parentSelection =
    indexedUnit === undefined && parent !== undefined ? await findSelection(tree, parent) : undefined;
  const siblings = parentSelection ? (await buildUnit(tree, { ...parentSelection, isWhole: true })).children : [];
  const unit = indexedUnit ?? siblings.find((other) => other.id === id);
  if (unit !== undefined) await tree.index([unit]);
  return unit && getOrAddSelection(tree, unit);
}

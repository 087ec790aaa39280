/**
 * The units of one revision, before any is planned: those that the inputs select, and those that they declare in turn.
 */
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { ContentStore } from "../../applyPlan/openFiles/public.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import type { Revision } from "../../io/files/public.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import type { Planner } from "../planner/planSelection.ts";
import type { UnitSelection } from "./selectUnits.ts";

export interface UnitTree extends Planner {
  /** See `SessionOptions.contentStore`. */
  readonly contentStore: ContentStore | undefined;
  /** The units by ID. Child units are added as rendering discovers them. */
  readonly selections: Map<string, UnitSelection>;
  readonly inputs: readonly InputFileText[];
  /** The texts of the input files, by path. */
  readonly inputTexts: ReadonlyMap<string, string>;
  /** Loads the context of these units, which must happen before they are rendered. */
  index(units: readonly ApplyUnit[]): Promise<void>;
  /** Loads the context of these files. */
  indexFiles(files: readonly string[]): Promise<void>;
  /**
   * Reads the inputs' context and returns their units, without adding those to the tree. `only` assigns all inputs to
   * that unit. `isSimulated`: the cluster is simulated from the base revision.
   */
  selectUnits(
    inputs: readonly InputFileText[],
    only: ApplyUnit | undefined,
    isSimulated?: boolean,
  ): Promise<readonly UnitSelection[]>;
  /** Opens this workspace at another Git revision, with no unit selected yet. */
  openRevision(revision: Revision): UnitTree;
}

export interface BuiltUnit {
  readonly selection: UnitSelection;
  /** Undefined for plain manifests and for a unit that is unavailable. */
  readonly rendered: RenderedUnit | undefined;
  /** The units that its objects declare, with their deployer objects as built. */
  readonly children: readonly ApplyUnit[];
}

export function getOrAddSelection({ selections }: UnitTree, unit: ApplyUnit): UnitSelection {
  return getOrCompute(selections, unit.id, () => ({ unit, inputs: [], isWhole: true }));
}

/** Renders a unit without planning it, and adds its children to the tree. */
export async function buildUnit(tree: UnitTree, selection: UnitSelection): Promise<BuiltUnit> {
  const { unit, inputs, isWhole, isUnused } = selection;
  if (unit.source.kind === "unavailable" || isUnused) return { selection, rendered: undefined, children: [] };
  // Trace a parent's fields now, in parallel with the plain build, since its children will need them.
  const isParent = [...tree.selections.values()].some((other) => other.unit.parent?.id === unit.id);
  const rendered =
    unit.source.kind === "files" ? undefined : await tree.render(unit, { trace: isParent ? "fields" : "objects" });
  const children =
    rendered !== undefined && isWhole
      ? await tree.catalog.findChildUnits(rendered)
      : (
          await Promise.all(inputs.map(({ name, path = name, text }) => tree.catalog.findUnitsDeclaredIn(path, text)))
        ).flat();
  for (const child of children) getOrAddSelection(tree, child);
  return { selection, rendered, children };
}

/**
 * Visits units breadth-first, each at most once, and continues with those that `visit` returns. `prepare` is called
 * before each level.
 */
export async function traverseUnits<Node extends { readonly unit: ApplyUnit }>(
  roots: readonly Node[],
  prepare: (level: readonly Node[]) => Promise<unknown>,
  visit: (node: Node) => Promise<readonly Node[]>,
): Promise<void> {
  const visitedIds = new Set(roots.map(({ unit }) => unit.id));
  for (let level = roots; level.length > 0;) {
    await prepare(level);
    const children = await flatMapUnits(level, visit);
    level = children.filter(({ unit }) => !visitedIds.has(unit.id) && visitedIds.add(unit.id));
  }
}

/**
 * The nodes of the Field Ownership view. VS Code drops clicks while it reloads a tree, so new nodes are fetched first, and the
 * tree is reloaded only if they differ.
 */
import { managerTreeRequest, type OpenFilesParams, type TreeNode, unitTreeRequest } from "../../shared/protocol/units.ts";
import type { FeatureHost } from "../feature.ts";

export interface TreeModel {
  getChildren(parent?: TreeNode): Promise<TreeNode[]>;
  /** Returns whether the tree has to be reloaded. */
  update(open: OpenFilesParams): Promise<boolean>;
}

export function createTreeModel(host: FeatureHost): TreeModel {
  let units: readonly TreeNode[] = [];
  let managers = new Map<string, readonly TreeNode[]>();
  /** The ids of the objects whose managers VS Code has asked for since the last reload. */
  const expanded = new Set<string>();
  let latest = 0;

  const fetchManagers = async ({ target }: TreeNode): Promise<readonly TreeNode[]> =>
    target ? host.request(managerTreeRequest, target) : [];

  return {
    async getChildren(parent) {
      if (parent === undefined) return [...units];
      if (parent.children !== undefined) return qualifyIds(parent, parent.children);
      expanded.add(parent.id);
      const children = managers.get(parent.id) ?? (await fetchManagers(parent));
      managers.set(parent.id, children);
      return qualifyIds(parent, children);
    },
    async update(open) {
      const run = ++latest;
      const newUnits = await host.request(unitTreeRequest, open);
      const newManagers = new Map<string, readonly TreeNode[]>();
      for (const object of newUnits.flatMap((unit) => qualifyIds(unit, unit.children ?? []))) {
        if (expanded.has(object.id)) newManagers.set(object.id, await fetchManagers(object));
      }
      if (run !== latest) return false;
      const oldManagers = [...newManagers.keys()].map((id) => managers.get(id));
      const hasChanged = JSON.stringify([units, oldManagers]) !== JSON.stringify([newUnits, [...newManagers.values()]]);
      [units, managers] = [newUnits, newManagers];
      if (hasChanged) expanded.clear();
      return hasChanged;
    },
  };
}

/** VS Code needs ids that are unique in the whole tree. */
function qualifyIds(parent: TreeNode, children: readonly TreeNode[]): TreeNode[] {
  return children.map((child) => ({ ...child, id: `${parent.id}\n${child.id}` }));
}

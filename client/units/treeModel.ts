/**
 * The nodes of the Field Ownership view. VS Code drops clicks while it reloads a tree, so new nodes are fetched first, and the
 * tree is reloaded only if they differ.
 */
import { managerTreeRequest, type OpenFilesParams, type TreeNode, unitTreeRequest } from "../../shared/protocol/units.ts";
import type { FeatureHost } from "../feature.ts";

export interface TreeModel {
  getChildren(parent?: TreeNode): Promise<TreeNode[]>;
  /** Fetches the nodes for the open files, and returns whether they changed, so that the tree must be reloaded. */
  update(openFiles: OpenFilesParams): Promise<boolean>;
}

export function createTreeModel(host: FeatureHost): TreeModel {
  let unitNodes: readonly TreeNode[] = [];
  let managerNodesByObject = new Map<string, readonly TreeNode[]>();
  /** The ids of the objects whose managers VS Code has asked for since the last reload. */
  const expandedObjectIds = new Set<string>();
  let latestUpdateId = 0;

  const fetchManagers = async ({ target }: TreeNode): Promise<readonly TreeNode[]> =>
    target ? host.request(managerTreeRequest, target) : [];

  return {
    async getChildren(parent) {
      if (parent === undefined) return [...unitNodes];
      if (parent.children !== undefined) return qualifyIds(parent, parent.children);
      expandedObjectIds.add(parent.id);
      const children = managerNodesByObject.get(parent.id) ?? (await fetchManagers(parent));
      managerNodesByObject.set(parent.id, children);
      return qualifyIds(parent, children);
    },
    async update(openFiles) {
      const updateId = ++latestUpdateId;
      const newUnits = await host.request(unitTreeRequest, openFiles);
      const newManagers = new Map<string, readonly TreeNode[]>();
      for (const object of newUnits.flatMap((unit) => qualifyIds(unit, unit.children ?? []))) {
        if (expandedObjectIds.has(object.id)) newManagers.set(object.id, await fetchManagers(object));
      }
      if (updateId !== latestUpdateId) return false;
      const oldManagers = [...newManagers.keys()].map((id) => managerNodesByObject.get(id));
      const hasChanged = JSON.stringify([unitNodes, oldManagers]) !== JSON.stringify([newUnits, [...newManagers.values()]]);
      [unitNodes, managerNodesByObject] = [newUnits, newManagers];
      if (hasChanged) expandedObjectIds.clear();
      return hasChanged;
    },
  };
}

/** Prefixes each child's ID with its parent's, since VS Code needs IDs that are unique in the whole tree. */
function qualifyIds(parent: TreeNode, children: readonly TreeNode[]): TreeNode[] {
  return children.map((child) => ({ ...child, id: `${parent.id}\n${child.id}` }));
}

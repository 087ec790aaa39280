/**
 * The nodes of the Field Ownership view. VS Code drops clicks while it reloads a tree, so new nodes are fetched first, and the
 * tree is reloaded only if they differ.
 */
import {
  applyUnitTreeRequest,
  fieldManagerTreeRequest,
  type OpenFilesParams,
  type OwnershipTreeNode,
} from "../../shared/protocol/units.ts";
import type { FeatureHost } from "../feature.ts";

export interface TreeModel {
  getChildren(parent?: OwnershipTreeNode): Promise<OwnershipTreeNode[]>;
  /** Fetches the nodes for the open files, and returns whether they changed, so that the tree must be reloaded. */
  update(): Promise<boolean>;
}

export function createTreeModel(host: FeatureHost, listOpenFiles: () => OpenFilesParams): TreeModel {
  let unitNodes: readonly OwnershipTreeNode[] = [];
  let managerNodesByObject = new Map<string, readonly OwnershipTreeNode[]>();
  /** The ids of the objects whose managers VS Code has asked for since the last reload. */
  const expandedObjectIds = new Set<string>();
  let latestUpdateId = 0;

  const fetchManagerNodes = async ({ target }: OwnershipTreeNode): Promise<readonly OwnershipTreeNode[]> =>
    target ? host.request(fieldManagerTreeRequest, target) : [];

  return {
    async getChildren(parent) {
      // An empty tree fetches its own nodes, so that it does not depend on a reload that arrives while VS Code is still loading it.
      if (parent === undefined && unitNodes.length === 0 && host.isServerStarted()) {
        const firstUnits = await host.request(applyUnitTreeRequest, listOpenFiles());
        if (unitNodes.length === 0) unitNodes = firstUnits;
      }
      if (parent === undefined) return [...unitNodes];
      if (parent.children !== undefined) return prefixIdsWithParent(parent, parent.children);
      expandedObjectIds.add(parent.id);
      const children = managerNodesByObject.get(parent.id) ?? (await fetchManagerNodes(parent));
      managerNodesByObject.set(parent.id, children);
      return prefixIdsWithParent(parent, children);
    },
    async update() {
      const updateId = ++latestUpdateId;
      const newUnits = await host.request(applyUnitTreeRequest, listOpenFiles());
      const newManagers = new Map<string, readonly OwnershipTreeNode[]>();
      for (const object of newUnits.flatMap((unit) => prefixIdsWithParent(unit, unit.children ?? []))) {
        if (expandedObjectIds.has(object.id)) newManagers.set(object.id, await fetchManagerNodes(object));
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
export function prefixIdsWithParent(parent: OwnershipTreeNode, children: readonly OwnershipTreeNode[]): OwnershipTreeNode[] {
  return children.map((child) => ({ ...child, id: `${parent.id}\n${child.id}` }));
}

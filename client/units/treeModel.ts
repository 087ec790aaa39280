/**
 * The nodes of the Changes view: the user's changes, and below them the units of the open files. VS Code drops clicks
 * while it reloads a tree, so new nodes are fetched first, and the tree is reloaded only if they differ.
 */
import * as vscode from "vscode";
import {
  applyUnitTreeRequest,
  type ChangesTree,
  fieldManagerTreeRequest,
  type OpenFilesParams,
  type OwnershipTreeNode,
} from "../../shared/protocol/units.ts";
import type { FeatureHost } from "../feature.ts";

export interface TreeModel {
  getChildren(parent?: OwnershipTreeNode): Promise<OwnershipTreeNode[]>;
  /** Fires when the tree must be reloaded. */
  readonly onDidChange: vscode.Event<undefined>;
  setChanges(changes: ChangesTree | null): void;
  /** Sets what Check Workspace has found; undefined if its results are not shown. */
  setCheckSummary(summary: string | undefined): void;
  /** Unfolds the units of the open files. */
  revealUnits(): void;
  setVisible(isVisible: boolean): Promise<void>;
  /** Reloads the units and field managers that the user has expanded. */
  update(): Promise<void>;
}

export function createTreeModel(host: FeatureHost, listOpenFiles: () => OpenFilesParams): TreeModel {
  const changeEmitter = host.register(new vscode.EventEmitter<undefined>());
  let changes: ChangesTree | null = null;
  let checkSummary: string | undefined;
  /** The tree nodes of the apply units. Undefined until they are first fetched from the server. */
  let unitNodes: readonly OwnershipTreeNode[] | undefined;
  let managerNodesByObject = new Map<string, readonly OwnershipTreeNode[]>();
  /** The objects whose managers VS Code has asked for since the last reload. */
  const expandedObjectsById = new Map<string, OwnershipTreeNode>();
  let isVisible = false;
  let revealCount = 0;
  let latestUpdateId = 0;

  const fetchUnitNodes = (): Promise<readonly OwnershipTreeNode[]> =>
    host.request(applyUnitTreeRequest, listOpenFiles());
  const fetchManagerNodes = async ({ target }: OwnershipTreeNode): Promise<readonly OwnershipTreeNode[]> =>
    target ? host.request(fieldManagerTreeRequest, target) : [];

  function reload(): void {
    // Drop the cached manager nodes of collapsed objects, which are not kept up to date. They are fetched again when
    // the user next expands the object.
    managerNodesByObject = new Map([...managerNodesByObject].filter(([id]) => expandedObjectsById.has(id)));
    expandedObjectsById.clear();
    changeEmitter.fire(undefined);
  }

  async function listUnitNodes(): Promise<readonly OwnershipTreeNode[]> {
    // If there are no nodes yet, fetch them here instead of waiting for a reload. The reload could arrive while VS Code
    // is still loading the tree.
    if (!unitNodes?.length && host.isServerStarted()) {
      const firstUnits = await fetchUnitNodes();
      if (!unitNodes?.length) unitNodes = firstUnits;
    }
    return unitNodes ?? [];
  }

  /**
   * Creates the tree node that groups the apply units. VS Code remembers by a node's ID whether it is collapsed, so the
   * group gets a new ID whenever it must be expanded.
   */
  function createUnitGroup(): OwnershipTreeNode {
    if (checkSummary !== undefined)
      return {
        id: `workspace ${revealCount}`,
        kind: "note",
        label: "Workspace",
        description: checkSummary,
        icon: "files",
        isExpanded: true,
      };
    return {
      id: `open ${revealCount}`,
      kind: "note",
      label: "Open files",
      description: "",
      icon: "files",
      isExpanded: revealCount > 0,
    };
  }

  async function update(): Promise<void> {
    if (!isVisible || !host.isServerStarted()) return;
    const updateId = ++latestUpdateId;
    const newUnits = unitNodes === undefined && changes !== null ? undefined : await fetchUnitNodes();
    const newManagers = new Map<string, readonly OwnershipTreeNode[]>();
    for (const [id, object] of [...expandedObjectsById]) newManagers.set(id, await fetchManagerNodes(object));
    if (updateId !== latestUpdateId) return;
    const oldManagers = [...newManagers.keys()].map((id) => managerNodesByObject.get(id));
    const hasChanged =
      JSON.stringify([unitNodes, oldManagers]) !== JSON.stringify([newUnits ?? unitNodes, [...newManagers.values()]]);
    unitNodes = newUnits ?? unitNodes;
    managerNodesByObject = newManagers;
    if (hasChanged) reload();
  }

  return {
    update,
    onDidChange: changeEmitter.event,
    async getChildren(parent) {
      if (parent === undefined)
        return changes === null && checkSummary === undefined
          ? [...(await listUnitNodes())]
          : [...(changes?.nodes ?? []), createUnitGroup()];
      if (parent.children !== undefined) return prefixIdsWithParent(parent, parent.children);
      if (parent.kind !== "object") return prefixIdsWithParent(parent, await listUnitNodes());
      expandedObjectsById.set(parent.id, parent);
      const children = managerNodesByObject.get(parent.id) ?? (await fetchManagerNodes(parent));
      managerNodesByObject.set(parent.id, children);
      return prefixIdsWithParent(parent, children);
    },
    setChanges(nextChanges) {
      changes = nextChanges;
      reload();
    },
    setCheckSummary(summary) {
      if (summary === checkSummary) return;
      checkSummary = summary;
      reload();
    },
    revealUnits() {
      revealCount++;
      if (changes !== null) reload();
    },
    setVisible(isNowVisible) {
      isVisible = isNowVisible;
      return update();
    },
  };
}

/** Prefixes each child's ID with its parent's, since VS Code needs IDs that are unique in the whole tree. */
function prefixIdsWithParent(parent: OwnershipTreeNode, children: readonly OwnershipTreeNode[]): OwnershipTreeNode[] {
  return children.map((child) => ({ ...child, id: `${parent.id}\n${child.id}` }));
}

/** Messages for the Changes view, Check Workspace, and findings in closed files. */
import type { LiveObjectResponse, NotificationType, RequestType } from "../messages.ts";
import type { FileLocation, PreviewTarget } from "./preview.ts";

export interface OpenFilesParams {
  /** URIs of the documents that have a tab. The editor pulls their diagnostics itself. */
  readonly tabs: readonly string[];
  /** URIs of the sources of open previews. */
  readonly previewed: readonly string[];
}

/** The units of the open files and of the last workspace check, with their objects. */
export const applyUnitTreeRequest: RequestType<OpenFilesParams, readonly OwnershipTreeNode[]> =
  "fieldOwnership/unitTree";

/**
 * What the user's Git changes will do; null if the workspace has no Git history. Answers at once, with "Checking…" if
 * need be.
 */
export const changesTreeRequest: RequestType<Record<string, never>, ChangesTree | null> = "fieldOwnership/changesTree";

export interface ChangesTree {
  /** Such as "since origin/main · prod-eu". */
  readonly header: string;
  /** The number of failures and data losses that the changes cause. */
  readonly harmCount: number;
  readonly nodes: readonly OwnershipTreeNode[];
}

export const showChangesCommand = "fieldOwnership.showChanges";

/**
 * The `uri` in a status notification that covers all of the user's Git changes rather than one file. Such a status is
 * sent while applying the changes would fail or lose data.
 */
export const changesStatusUri = "field-ownership:changes";

/** The field managers of one object, with their fields. */
export const fieldManagerTreeRequest: RequestType<PreviewTarget, readonly OwnershipTreeNode[]> =
  "fieldOwnership/managerTree";

export interface OwnershipTreeNode {
  /** Unique among its siblings. */
  readonly id: string;
  readonly kind: "unit" | "object" | "manager" | "field" | "note";
  readonly label: string;
  readonly description: string;
  readonly tooltip?: string;
  readonly outcome?: "fail" | "create" | "update" | "replace" | "delete" | "unchanged" | "notChecked" | "outOfScope";
  /** The icon of a node without an outcome. */
  readonly icon?: "warning" | "checking" | "connect" | "run" | "files" | "old";
  /** What a click does, in place of revealing `source`. */
  readonly runs?: "preview" | "connect" | "refresh" | "chooseBase" | "download" | "checkWorkspace";
  readonly source?: FileLocation;
  readonly target?: PreviewTarget;
  /** For an object node: whether the object exists in the cluster, and so has field managers to list. */
  readonly isLive?: boolean;
  /** For a manager: whether it applies this unit. */
  readonly isOwn?: boolean;
  /** For a field node that exists only in the live object: the field's path in that object. */
  readonly livePath?: readonly string[];
  /** For a group: whether it starts unfolded. */
  readonly isExpanded?: boolean;
  readonly children?: readonly OwnershipTreeNode[];
}

/**
 * Requests the findings for the units of the open files and of the last workspace check, except the diagnostics that
 * the editor pulls itself.
 */
export const unitProblemsRequest: RequestType<OpenFilesParams, readonly ApplyUnitDiagnostic[]> =
  "fieldOwnership/unitProblems";

export interface ApplyUnitDiagnostic extends FileLocation {
  readonly code: string;
  readonly severity: "error" | "warning" | "information" | "hint";
  readonly message: string;
  /** The URI of the rule's page. */
  readonly page?: string;
  readonly related?: readonly (FileLocation & { readonly message: string })[];
}

/** Plans all units that these files belong to, replacing the last check. Returns a summary. */
export const checkWorkspaceRequest: RequestType<{ readonly uris: readonly string[] }, string> =
  "fieldOwnership/checkWorkspace";

/** Counts the objects in the rows of `applyUnitTreeRequest`. Null if the last check ended early. */
export const unitCountsRequest: RequestType<OpenFilesParams, string | null> = "fieldOwnership/unitCounts";

export const checkProgressNotification: NotificationType<WorkspaceCheckProgress> = "fieldOwnership/checkProgress";

export interface WorkspaceCheckProgress {
  readonly done: number;
  readonly total: number;
}

/** Requests the live object of a tree node as a document, with the position of a field to reveal. */
export const treeNodeLiveObjectRequest: RequestType<TreeNodeLiveObjectParams, LiveObjectResponse> =
  "fieldOwnership/plannedLiveObject";

export interface TreeNodeLiveObjectParams extends PreviewTarget {
  readonly path?: readonly string[];
  readonly manager?: string;
}

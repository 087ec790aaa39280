/** Messages for the Field Ownership view, Check Workspace, and findings in closed files. */
import type { LiveObjectAnswer } from "../messages.ts";
import type { FileLocation, PreviewTarget } from "./preview.ts";
import type { RequestType } from "./request.ts";

export interface OpenFilesParams {
  /** URIs of the documents that have a tab. The editor pulls their diagnostics itself. */
  readonly tabs: readonly string[];
  /** URIs of the sources of open previews. */
  readonly previewed: readonly string[];
}

/** The units of the open files and of the last workspace check, with their objects. */
export const unitTreeRequest: RequestType<OpenFilesParams, readonly TreeNode[]> = { method: "fieldOwnership/unitTree" };

/** The field managers of one object, with their fields. */
export const managerTreeRequest: RequestType<PreviewTarget, readonly TreeNode[]> = { method: "fieldOwnership/managerTree" };

export interface TreeNode {
  /** Unique among its siblings. */
  readonly id: string;
  readonly kind: "unit" | "object" | "manager" | "field" | "note";
  readonly label: string;
  readonly description: string;
  readonly tooltip?: string;
  readonly outcome?: "fail" | "create" | "update" | "replace" | "delete" | "unchanged" | "notChecked";
  readonly source?: FileLocation;
  readonly target?: PreviewTarget;
  /** For an object: whether it exists, and so has field managers to list. */
  readonly isLive?: boolean;
  /** For a manager: whether it applies this unit. */
  readonly isOwn?: boolean;
  /** For a field that is only in the live object: its path there. */
  readonly livePath?: readonly string[];
  readonly children?: readonly TreeNode[];
}

/** The findings of the same units, except those that the editor pulls. */
export const unitProblemsRequest: RequestType<OpenFilesParams, readonly UnitProblem[]> = { method: "fieldOwnership/unitProblems" };

export interface UnitProblem extends FileLocation {
  readonly code: string;
  readonly severity: "error" | "warning" | "information" | "hint";
  readonly message: string;
  /** The URI of the rule's page. */
  readonly page?: string;
}

/** Plans all units that these files belong to, replacing the last check. Returns a summary. */
export const checkWorkspaceRequest: RequestType<{ readonly uris: readonly string[] }, string> = { method: "fieldOwnership/checkWorkspace" };

export const checkProgressNotification = "fieldOwnership/checkProgress";

export interface CheckProgress {
  readonly done: number;
  readonly total: number;
}

/** The live object of a tree node as a document, opened at a field. */
export const plannedLiveObjectRequest: RequestType<PlannedLiveObjectParams, LiveObjectAnswer> = {
  method: "fieldOwnership/plannedLiveObject",
};

export interface PlannedLiveObjectParams extends PreviewTarget {
  readonly path?: readonly string[];
  readonly manager?: string;
}

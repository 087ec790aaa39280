/**
 * The types of the closed loop: a generated history, the JSON that `resolve` prints for it, and what the oracle finds.
 */

export const libraryTools = ["kubectl-client", "kubectl-server", "helm3", "helm4", "flux"] as const;
export const controllerTools = ["kustomize-controller", "argo-cd"] as const;
export type ToolName = (typeof libraryTools)[number] | (typeof controllerTools)[number];

/** `packed-chart` stands for a vendor's chart, of which the user can edit only the values. */
export type Layout = "plain" | "overlay" | "chart" | "packed-chart";

export type Behavior =
  "keeps-writing" | "adds-defaults" | "adds-item" | "removes-item" | "edits-by-hand" | "shares" | "used-to-deploy";

export interface Writer {
  /** The well-known manager whose requests it makes under another name. */
  readonly imitates?: string;
  readonly behavior: Behavior;
  readonly manager: string;
  readonly isWellKnown: boolean;
  readonly operation: "Apply" | "Update";
  /** The name of the cell that it writes. A former deployer sent the whole object, with this cell in addition. */
  readonly cell: string;
  /** What it writes when it runs again. */
  readonly repeats: "never" | "same-value" | "new-value";
  /**
   * `whole-object`: it applies a copy of all that it has read. `scale`: it writes through that subresource.
   * `new-object`: it creates the object, which the user has not deployed yet.
   */
  readonly sends?: "whole-object" | "scale" | "new-object";
}

/**
 * Everything that happened before the user asks for resolutions. It is plain data, so that it can be saved and shrunk.
 */
export interface History {
  readonly seed: number;
  readonly tool: ToolName;
  readonly layout: Layout;
  readonly writers: readonly Writer[];
  /** The names of the cells that the user has edited since the last deployment. */
  readonly edits: readonly string[];
  readonly editsCommitted: "no" | "before-writers" | "after-writers";
  /** The names of the places that the values or the overlay set, in place of the template or the base. */
  readonly parameters: readonly string[];
  readonly traits: readonly Trait[];
  /** What a history of `--hunks` was drawn to contain. */
  readonly scenarios?: readonly ScenarioName[];
  /** Set for a history of `--credentials`. */
  readonly hasCredentials?: true;
}

export const scenarioNames = [
  "different-lines",
  "same-line",
  "nested-list",
  "coupled-fields",
  "replaced-field",
  "removed-by-hand",
  "shared-removal",
  "scale-to-zero",
  "copied-object",
  "placeholder-secret",
  "required-key",
  "defaulted-strategy",
  "shared-container",
  "pipeline-image",
  "operator-defaults",
] as const;
export type ScenarioName = (typeof scenarioNames)[number];

/** The scenarios whose writer comes back after each apply, so that a cure must also hold for the next one. */
export const recurringScenarios: readonly ScenarioName[] = ["required-key", "pipeline-image", "operator-defaults"];

/**
 * `older-commit`: the contested values were different in an earlier commit. `first-apply`: only the former deployer has
 * deployed so far. `own-manager`: kubectl applies as "ci". `server-side`: Argo CD's sync option.
 */
export type Trait =
  "older-commit" | "first-apply" | "read-release" | "installed-by-helm3" | "own-manager" | "server-side";

export type Intent = "keep-mine" | "take-theirs" | "merge" | "leave" | "take-over";
export type Author = "me" | "them" | "both-apart" | "both-same" | "unknown";

export interface ObjectName {
  readonly kind: string;
  readonly name: string;
}

export interface Position {
  readonly line: number;
  readonly column: number;
}

export interface TextEdit {
  readonly range: { readonly start: Position; readonly end: Position };
  readonly newText: string;
}

export type Step =
  | { readonly kind: "edit"; readonly addsLookup?: true; readonly file: string; readonly edits: readonly TextEdit[] }
  | { readonly kind: "command"; readonly command: string }
  | { readonly kind: "option"; readonly arguments: readonly string[]; readonly isPermanent?: true };

export interface Consequence {
  readonly category: "data" | "permissions" | "traffic" | "restart" | "value" | "bookkeeping";
  readonly object: ObjectName;
  readonly path?: string;
  readonly before?: unknown;
  readonly after?: unknown;
  readonly text: string;
  readonly isUncertain?: true;
}

export interface Resolution {
  readonly intent: Intent;
  readonly recommended: boolean;
  readonly steps: readonly Step[];
  readonly consequences: readonly Consequence[];
  readonly nextApply: "holds" | "contestedIfRewritten" | "contested";
  readonly laterEdit: "arrives" | "conflicts" | "ignored" | "notInFile";
  readonly overridesBase?: true;
  readonly otherConflicts: number;
}

export interface Field {
  readonly id: string;
  readonly object: ObjectName;
  readonly path: string;
  readonly fields?: readonly string[];
  readonly code: string;
  readonly changedBy: Author;
  readonly managers?: readonly { readonly manager: string }[];
  readonly chosen?: Intent | null;
  readonly resolutions: readonly Resolution[];
}

/**
 * What the suite reads of `resolve -o json`. It is declared here as any program that uses the report would declare it.
 */
export interface ResolveReport {
  readonly fields: readonly Field[];
  readonly steps: readonly Step[];
  readonly consequences: readonly Consequence[];
  readonly succeeds: boolean;
  readonly resolved: boolean;
  readonly open: number;
}

/** What the suite reads of a finding in `check -o json`. */
export interface Finding {
  readonly code: string;
  readonly severity: "error" | "warning" | "information" | "hint";
  readonly object?: ObjectName;
  readonly path?: string;
  readonly fields?: readonly string[];
  readonly changedBy?: Author;
  readonly resolutions?: readonly Resolution[];
}

export interface Choice {
  readonly field: Field;
  readonly resolution: Resolution;
}

export type FailureKind =
  | "unannounced-change"
  | "unannounced-restart"
  | "unannounced-data-loss"
  | "announced-change-missing"
  | "announced-value-wrong"
  | "step-fails"
  | "apply-fails"
  | "apply-succeeds-unexpectedly"
  | "creation-fails"
  | "false-success"
  | "new-access"
  | "next-apply-fails"
  | "next-apply-changes"
  | "loses-my-edit"
  | "loses-their-edit"
  | "harmful-recommendation"
  | "intent-not-met"
  | "later-edit-lost"
  | "later-edit-mispredicted"
  | "source-edit-lost"
  | "kept-change-lost"
  | "no-resolution"
  | "unreported-overwrite"
  | "unreported-lost-edit"
  | "unreported-refusal"
  | "wrong-recommendation"
  | "wrong-author"
  | "partial-write"
  | "unnamed-credential"
  | "secret-shown"
  | "resolve-fails"
  | "not-played";

export interface Failure {
  readonly kind: FailureKind;
  readonly text: string;
  /** The choice at fault. Without one, all choices that were carried out together are. */
  readonly choice?: Choice | undefined;
}

/** The custom LSP messages between the extension and its language server, and the server's launch options. */

/**
 * Node's flags that limit the language server's heap, in MB. Without the first flag, parsing a long file would
 * permanently grow V8's young generation to 130 MB. The second flag is under 2 GB, because V8 then lets the old
 * generation grow to twice its live size, instead of four times.
 */
export const serverHeapLimits: readonly string[] = ["--max-semi-space-size=16", "--max-old-space-size=2000"];

/**
 * The name of a custom request, typed so that client and server agree on its parameters and result. `types` is never
 * set at run time.
 */
export type RequestType<Params, Result> = string & { readonly types?: readonly [Params, Result] };
export type NotificationType<Params> = RequestType<Params, void>;

/** Server to client: an uncached chart or base is on a host that the user has not allowed. */
export const fetchHostNotAllowedNotification: NotificationType<{ readonly host: string }> = "fieldOwnership/hostNeeded";

/** Server to client: what the status bar shows for a document; sent when it changes. */
export const statusNotification: NotificationType<StatusBarParams> = "fieldOwnership/status";
export interface StatusBarParams {
  readonly uri: string;
  /** Absent if the status bar has nothing to show for this document. */
  readonly status?: StatusBarState;
}
export interface StatusBarState {
  readonly icon: StatusIcon;
  /** The status bar text, such as "4 apply conflicts · prod-eu". */
  readonly text: string;
  /** At most three lines of plain text. */
  readonly tooltip: string;
  /** Whether any of the document's objects were applied client-side and can be migrated. */
  readonly canMove?: true;
  /** Set if the document is not checked until the user chooses how it is deployed. No other status hides that. */
  readonly needsChoice?: true;
  /** The id of a unit that has steps left before its apply. A click then opens their list. */
  readonly unitWithSteps?: string;
}
/** The icon of the status bar item. `question` means that user input is needed. */
export type StatusIcon =
  | "dataLoss"
  | "fails"
  | "checking"
  | "changes"
  | "unchanged"
  | "question"
  | "notConnected"
  | "unreachable"
  | "information";

/**
 * Client to server: get the content of the status bar item's menu for a document. The cursor position selects the
 * object.
 */
export const statusMenuRequest: RequestType<DocumentPositionParams, StatusMenu | null> = "fieldOwnership/menu";
export interface StatusMenu {
  /** The menu row that needs the user's input. */
  readonly opensAt?: "appliedBy" | "comparedWith" | "overlay" | "release";
  /** Set for the file of `kubectl edit`, which nobody applies. */
  readonly isKubectlEdit?: true;
  /** The ways in which the file may be deployed, if a guess would decide its verdict. */
  readonly proposals?: readonly { readonly title: string; readonly entry: ProposedEntry }[];
  /** The errors that make the apply fail, from all files that are applied together with this one. */
  readonly errors: readonly { readonly message: string; readonly uri: string; readonly position: TextPosition }[];
  /** The total number of errors; `errors` may be truncated. */
  readonly errorCount: number;
  /** Who applies the file and how. Absent if the file has no objects that are applied as written. */
  readonly appliedBy?: ApplierMenuRow;
  readonly comparedWith: ClusterMenuRow;
  /** Path of the `.field-ownership.yaml` that applies to the file. */
  readonly ruleFile?: string;
  /** The path of the kustomization that includes the file. Menu choices apply to that kustomization. */
  readonly partOf?: string;
  /** The overlays that include the file, if there are several. */
  readonly overlays?: readonly OverlayChoice[];
  /**
   * The Helm 3 release whose last manifest determines what an upgrade removes. Removals are estimated until it is read.
   */
  readonly release?: { readonly name: string; readonly namespace: string; readonly isKnown: boolean };
  /** Whether a server-side dry run is available. */
  readonly canCheck: boolean;
  readonly hasLive: boolean;
  /** Whether the object was applied client-side. */
  readonly canMove: boolean;
  /** Whether the user has yet to connect to the file's cluster. */
  readonly canConnect: boolean;
}
export interface OverlayChoice {
  /** The path of the overlay's folder, or of the Flux or Argo CD manifest that deploys it. */
  readonly path: string;
  /** Whether this overlay is currently selected. */
  readonly isNow: boolean;
  /** The predicted result in this overlay, while none is selected: "Apply will fail: 2 apply conflicts". */
  readonly would?: string;
}
export interface ApplierMenuRow {
  /** The field manager and apply method, such as "server-side as team-cd", or a note that they are unknown. */
  readonly text: string;
  /** How the applier was determined. */
  readonly evidence: string;
  /** Candidate appliers, most likely first. */
  readonly choices: readonly ApplierChoice[];
  /** Where a comment declares the applier, which may be in a base of the file. It overrides all other sources. */
  readonly comment: DocumentPositionParams | undefined;
  /** Whether `.field-ownership.yaml` sets the applier, overriding editor settings. */
  readonly isSetByProjectConfig: boolean;
}
export interface ApplierChoice {
  readonly manager: string;
  readonly applyWith: "server-side" | "client-side" | "helm3";
  /** The label of this choice, such as "server-side as team-cd". */
  readonly text: string;
  /** The evidence for this choice, such as "set 22 fields of the object". */
  readonly detail: string;
}
export interface ClusterMenuRow {
  /** The context and namespace, such as "prod-eu / shop", or the reason why there is no cluster to compare with. */
  readonly text: string;
  /** The kubeconfig context in use. */
  readonly context?: string;
  /** The contexts in the user's own kubeconfig. */
  readonly contexts: readonly string[];
  /** The kubeconfig context that is overridden if the user picks another one; see `chosenContextsNotification`. */
  readonly insteadOf: string;
  readonly isChosen: boolean;
  /** Absent if the file sets its own namespace or the kind is cluster-scoped. */
  readonly namespace?: NamespaceMenuRow;
}
export interface NamespaceMenuRow {
  readonly name: string;
  /** The namespace with its origin, such as "shop (from context prod-eu)"; empty if unknown. */
  readonly text: string;
  /** Whether `.field-ownership.yaml` sets the namespace, overriding editor settings. */
  readonly isSetByProjectConfig: boolean;
}
export interface TextPosition {
  readonly line: number;
  readonly character: number;
}
export type TextRange = Readonly<Record<"start" | "end", TextPosition>>;

/** A choice that the user made in a file's menu. */
export type StatusMenuChoice =
  | Pick<ApplierChoice, "manager" | "applyWith">
  | { readonly namespace: string }
  | { readonly overlay: string }
  | {
      readonly release: string;
      readonly namespace?: string;
      readonly values?: string;
      readonly chart?: string;
      readonly version?: string;
    };

/**
 * Client to server: compute the edits that save a choice in `.field-ownership.yaml`. Returns null if the file is
 * invalid.
 */
export const projectConfigEditsRequest: RequestType<ProjectConfigEditsParams, ProjectConfigEditsResponse> =
  "fieldOwnership/ruleEdits";
export interface ProjectConfigEditsParams {
  readonly text: string;
  readonly path: string;
  readonly chosen: ProjectConfigChoice;
}
export type ProjectConfigChoice =
  StatusMenuChoice | DeploymentChoice | { readonly roles: Readonly<Record<string, ChosenRole>> };
export type ChosenRole = "controller" | "deployer" | "hand";
export type ProjectConfigEditsResponse = readonly (TextRange & { readonly newText: string })[] | null;

/** How some files are deployed, with the keys of `.field-ownership.yaml`. It has no way to name a cluster. */
export interface DeploymentChoice {
  readonly overlay?: string;
  readonly release?: string;
  readonly namespace?: string;
  readonly chart?: string;
  readonly version?: string;
  readonly values?: string | readonly string[];
  readonly helmFlags?: readonly string[];
  readonly unknownValues?: readonly string[];
  readonly manager?: string;
  readonly applyWith?: "server-side" | "client-side";
  readonly force?: boolean;
}

/** An entry for the `.field-ownership.yaml` at `configFile`. */
export interface ProposedEntry {
  readonly configFile: string;
  readonly path: string;
  readonly chosen: DeploymentChoice;
}

/** The command that saves one of the proposals in a file's menu. */
export const useProposalCommand = "fieldOwnership.useProposal";

/** Opens a setting of the machine that the server runs on. Its argument is the name below `fieldOwnership`. */
export const openMachineSettingCommand = "fieldOwnership.openMachineSetting";
export interface UseProposalParams {
  readonly uri: string;
  readonly entry: ProposedEntry;
}

/** Client to server: read a deploy command that the user has pasted for a file. `problem` ends a sentence. */
export const pastedCommandRequest: RequestType<{ readonly uri: string; readonly text: string }, PastedCommandResponse> =
  "fieldOwnership/pastedCommand";
export type PastedCommandResponse = ProposedEntry | { readonly problem: string };

/**
 * Client to server: the user's local context overrides, keyed by the context that each replaces ("" for the current
 * one).
 */
export const chosenContextsNotification: NotificationType<{ readonly contexts: ContextOverrides }> =
  "fieldOwnership/chosenContexts";
type ContextOverrides = Readonly<Record<string, string>>;

/** Client to server: the workspace was trusted. Until then nothing is executed and no kubeconfig is read. */
export const workspaceTrustedNotification: NotificationType<undefined> = "fieldOwnership/trusted";

/** Client to server: which documents are visible now; their objects are watched. */
export const visibleDocumentsNotification: NotificationType<{ readonly uris: readonly string[] }> =
  "fieldOwnership/visible";

/** Client to server: whether the window has the focus. Without it, background tabs are not read again. */
export const windowFocusNotification: NotificationType<{ readonly isFocused: boolean }> = "fieldOwnership/focus";

/** Client to server: clear all caches and reload live objects, schemas and files. */
export const refreshNotification: NotificationType<undefined> = "fieldOwnership/refresh";

/**
 * Client to server: the cluster that an open document is compared with. For any other URI, the settings of its folder
 * decide.
 */
export const targetClusterRequest: RequestType<{ readonly uri: string }, TargetClusterResponse> =
  "fieldOwnership/target";
export type TargetClusterResponse = TargetCluster | { readonly problem: string };
export interface TargetCluster {
  readonly context: string;
  /** The API server's address. */
  readonly server: string;
  /** A digest of the connection. It changes if the context would run, read or contact anything different. */
  readonly identity: string;
  readonly connected: boolean;
  /** Set if the user connected before that included Helm's releases, and has not allowed reading them since. */
  readonly needsReleaseConsent?: true;
  /** The consent prompt shown before connecting: what is run, read and contacted, and who chose it. */
  readonly question: string;
  readonly detail: string;
}

/** Client to server: a liveness check. Returns whether a debugger, which may pause the server, is attached. */
export const livenessRequest = "fieldOwnership/alive";

/**
 * Client to server: the identities of the approved connections. No other cluster is queried while `cluster.connect` is
 * `ask`.
 */
export const approvedClustersNotification: NotificationType<{ readonly identities: readonly string[] }> =
  "fieldOwnership/connected";

/** The further identity to approve, so that a connection may read Helm's releases. */
export function toReleaseIdentity(identity: string): string {
  return `releases of ${identity}`;
}

/** Server to client: a release was not read, since only the connection with this identity is approved. */
export const releaseConsentNotification: NotificationType<{ readonly identity: string }> =
  "fieldOwnership/releaseConsentNeeded";

/**
 * Client to server: describe the dry run for the object at a position, so that the user can approve it. Sends nothing
 * to the cluster.
 */
export const dryRunPlanRequest: RequestType<DocumentPositionParams, DryRunPlanResponse> = "fieldOwnership/verifyPlan";
/** Client to server: send the dry run. The result also appears in the object's CodeLens and hover. */
export const dryRunRequest: RequestType<DryRunParams, DryRunResponse> = "fieldOwnership/verify";
export interface DocumentPositionParams {
  readonly uri: string;
  readonly position: TextPosition;
}
/**
 * The parameters of a dry run, including the plan that the user approved. Nothing is sent if the plan has changed
 * since.
 */
export interface DryRunParams extends DocumentPositionParams {
  readonly agreed: PlannedDryRun;
}
/** A description of a dry run, for the user to approve. */
export interface PlannedDryRun {
  readonly object: string;
  readonly context: string;
  /** The API server's address. */
  readonly server: string;
  /** The field manager of the dry run, and whether it forces conflicts: "team-cd", "team-cd with force". */
  readonly as: string;
}
/** The confirmation prompt, or why no dry run can be sent. */
export type DryRunPlanResponse =
  { readonly question: string; readonly detail: string; readonly plan: PlannedDryRun } | { readonly problem: string };
export interface DryRunResponse {
  /** The result of the dry run, in one sentence. */
  readonly summary: string;
  /** One sentence per difference. */
  readonly details: readonly string[];
  readonly severity: "information" | "warning";
}

/** The command that sends a server-side dry run. It is used by the CodeLens above an object and by a link in hovers. */
export const dryRunCommand = "fieldOwnership.verify";
/** The command that opens the menu, from the status bar item or an object's CodeLens. Takes StatusMenuParams. */
export const showStatusMenuCommand = "fieldOwnership.showMenu";
export interface StatusMenuParams extends DocumentPositionParams {
  /** Goes straight to the list of releases. */
  readonly choosesRelease?: true;
}

/**
 * The command that shows the live object with its field owners. Takes DocumentPositionParams, or defaults to the
 * cursor.
 */
export const openLiveObjectCommand = "fieldOwnership.openLiveObject";

/**
 * Client to server: get a live object as a read-only document, by manifest position or by an id from an earlier
 * response.
 */
export const liveObjectRequest: RequestType<LiveObjectParams, LiveObjectResponse> = "fieldOwnership/liveObject";
export type LiveObjectParams = (DocumentPositionParams | { readonly uri: string; readonly id: string }) & {
  /** If set, requests a manifest of the fields that this field manager owns, instead of the whole live object. */
  readonly manager?: string;
};
export type LiveObjectResponse =
  | {
      readonly id: string;
      /** The object's kind and name, such as "Deployment storefront". */
      readonly title: string;
      /** The content of the read-only document, as YAML. */
      readonly text: string;
      /** The zero-based line in `text` of the field at the requested position. */
      readonly line: number;
      /** The managers whose fields can be extracted. */
      readonly managers?: readonly string[];
      /** The lines that the editor folds when it opens the document. */
      readonly folded: readonly number[];
    }
  | LiveObjectUnavailable;
export interface LiveObjectUnavailable {
  /** One sentence on why there is no live object and what to do. */
  readonly problem: string;
  /** The action to offer as a button. */
  readonly next?: "connect" | "chooseCluster" | "menu";
}

/**
 * The command that previews an object's migration to server-side apply. Takes DocumentPositionParams, or defaults to
 * the cursor.
 */
export const previewMigrationCommand = "fieldOwnership.previewMove";

/** Client to server: get the live object at a position before and after migration to server-side apply. */
export const migrationRequest: RequestType<DocumentPositionParams, BeforeAfterPreview> = "fieldOwnership/move";
/** A live object before and after a predicted change, as YAML. */
export type BeforeAfterPreview =
  | {
      /** The object's kind and name, such as "Deployment storefront". */
      readonly title: string;
      readonly before: string;
      /** The predicted object, preceded by a summary of the changes. */
      readonly after: string;
    }
  | LiveObjectUnavailable;

/** Client to server: predict the migration of all objects in these saved files. Reads their live objects. */
export const migrateFilesRequest: RequestType<MigrateFilesParams, MigrateFilesResponse> = "fieldOwnership/moveFiles";
export interface MigrateFilesParams {
  readonly uris: readonly string[];
  /** The folder in which the migration commands are to be run. */
  readonly folder: string;
  /** Whether to return the migration commands. The undo commands are first written to a new file in the folder. */
  readonly writesCommands: boolean;
}
export type MigrateFilesResponse =
  | {
      /** The overall result, such as "The migration to server-side apply will remove fields from 3 of 12 objects". */
      readonly summary: string;
      /** The objects that change, with the file that each is from. */
      readonly states: readonly (Exclude<BeforeAfterPreview, LiveObjectUnavailable> & { readonly file: string })[];
      readonly hasCommands: boolean;
      /** The commands in order, with explanatory comments. Present only if requested. */
      readonly script?: string;
    }
  | LiveObjectUnavailable;

/** Client to server: list the Helm releases in a document's cluster, the likeliest first. Empty until connected. */
export const helmReleasesRequest: RequestType<{ readonly uri: string }, readonly ClusterHelmRelease[]> =
  "fieldOwnership/helmReleases";
export interface ClusterHelmRelease {
  readonly name: string;
  readonly namespace: string;
  /** The chart's name and version, such as "shop-1.2.0". */
  readonly chart?: string | undefined;
  /** The name and the version in `chart`, as separate values. */
  readonly chartName: string | undefined;
  readonly chartVersion: string | undefined;
  /** What choosing the release saves, if nothing else has to be asked. */
  readonly entry?: ProposedEntry | undefined;
}

/**
 * Client to server: read the Helm release Secret for the object at a position. Returns the reason for a failure, or
 * null.
 */
export const readReleaseRequest: RequestType<DocumentPositionParams, string | null> = "fieldOwnership/readRelease";

/**
 * Client to server: predict the effect of a write (PUT or patch) on the live counterpart of the object at a position.
 * Sends nothing to the cluster.
 */
export const explainWriteRequest: RequestType<ExplainWriteParams, BeforeAfterPreview> = "fieldOwnership/explainWrite";
export interface ExplainWriteParams extends DocumentPositionParams {
  /** The kind of write: `replace` is a PUT, and the other values are patch types. */
  readonly how: "replace" | "apply" | "merge" | "strategic" | "json";
  readonly subresource: string;
  /** The request body as YAML or JSON. Defaults to the object in the document. */
  readonly text?: string;
  readonly manager: string;
  readonly force: boolean;
}
/** Server to client: the live objects previously sent for these documents may be out of date. */
export const liveObjectsStaleNotification: NotificationType<{ readonly uris: readonly string[] }> =
  "fieldOwnership/liveObjects";

/** Commands of links in hovers. */
export const refreshCommand = "fieldOwnership.refresh";
export const connectCommand = "fieldOwnership.connect";
export const applyFixCommand = "fieldOwnership.applyFix";

/** Client to server: apply one of the fixes offered at the position. Returns the reason for a failure, or null. */
export const applyFixRequest: RequestType<ApplyFixParams, string | null> = "fieldOwnership/applyFix";
export interface ApplyFixParams extends DocumentPositionParams {
  readonly title: string;
}

/** The command that copies a fix's command line to the clipboard. Takes CopyParams. */
export const copyToClipboardCommand = "fieldOwnership.copyText";
export interface CopyToClipboardParams {
  readonly text: string;
  /** See `saveEditedCommand`. */
  readonly editedUris?: readonly string[] | undefined;
  /** The consequences of running the command. The user confirms them before the command is copied. */
  readonly preview?: { readonly title: string; readonly sentences: readonly string[] };
}

/** The command that says why a fix cannot be made. Takes the reason, a string. */
export const explainRefusalCommand = "fieldOwnership.explainRefusal";

/** Asks what a field manager is, and saves the answer under `roles`. */
export const chooseRoleCommand = "fieldOwnership.chooseRole";
export interface ChooseRoleParams extends DocumentPositionParams {
  readonly manager: string;
}

/**
 * The command for a "Fix all" that changes several fields: shows a diff for the user to accept. Takes
 * PreviewFixesParams.
 */
export const previewFixesCommand = "fieldOwnership.previewFixes";
export interface PreviewFixesParams {
  /** The title of the code action, which is also shown on the diff. */
  readonly title: string;
  readonly uri: string;
  /** The document version that the edits apply to. */
  readonly version: number;
  /** The edits to preview, in text order and without overlaps. */
  readonly edits: readonly { readonly range: TextRange; readonly newText: string }[];
}

export interface InitializationOptions {
  readonly trusted: boolean;
  /**
   * The approved connections. Absent if the editor cannot prompt, in which case the user sets `cluster.connect` to
   * `auto`.
   */
  readonly connected?: readonly string[];
  readonly contexts?: ContextOverrides;
  readonly settings: unknown;
  /** URI of the folder with a page CODE.md for each rule, if available. Its parent has the rest of the manual. */
  readonly ruleDocs?: string;
  /** URIs of documents that hung a previous server. They are skipped until edited. */
  readonly leftAlone?: readonly string[];
}

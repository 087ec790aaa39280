/** Names and shapes of the messages that only our own client and server exchange, and how the one starts the other. */

/**
 * For the server's Node. V8 begins with 1 MB for new objects and clears it several times per keystroke, which takes a third of the server's time;
 * left to itself it would go on to 130 MB (see `server/lsp/main.ts`). All functions are compiled at the start, since only those are kept for the next.
 */
export const serverFlags: readonly string[] = ["--min-semi-space-size=8", "--no-lazy"];

/** Node keeps the compiled code beside the bundle, so it goes with that version of the extension. Where it can't write there, it does without. */
export function serverVariables(bundle: string): Readonly<Record<string, string>> {
  return { NODE_COMPILE_CACHE: `${bundle}.compiled` };
}

/** Server to client: what the status bar shows for a document; sent when it changes. */
export const statusNotification = "fieldOwnership/status";
export interface StatusParams {
  readonly uri: string;
  /** Absent: nothing to show for this document. */
  readonly status?: Status;
}
export interface Status {
  readonly icon: StatusIcon;
  /** "4 apply conflicts · prod-eu" */
  readonly text: string;
  /** At most three lines of plain text. */
  readonly tooltip: string;
  /** Some of its objects were applied client-side. */
  readonly canMove?: true;
}
/** `question`: something waits for the user. */
export type StatusIcon = "fails" | "changes" | "unchanged" | "question" | "notConnected" | "unreachable" | "information";

/** Client to server: what the status item's menu offers for a document; the cursor tells which of its objects is meant. */
export const menuRequest = "fieldOwnership/menu";
export interface Menu {
  /** The row that the status asks about. */
  readonly opensAt?: "appliedBy" | "comparedWith" | "overlay" | "release";
  /** What makes the apply fail, in any file of the unit. */
  readonly errors: readonly { readonly message: string; readonly uri: string; readonly position: TextPosition }[];
  /** How many there are; the list may be cut short. */
  readonly errorCount: number;
  /** Absent where the file holds nothing that is applied as it stands. */
  readonly appliedBy?: AppliedBy;
  readonly comparedWith: ComparedWith;
  /** Path of the `.field-ownership.yaml` that holds for the file. */
  readonly ruleFile?: string;
  /** Path of the kustomization as part of which the file is applied: choices are for that. */
  readonly partOf?: string;
  /** What the file may be applied as part of, where there are several. */
  readonly overlays?: readonly OverlayChoice[];
  /** The release of Helm 3 whose last manifest decides what an upgrade removes; until it is read, that is guessed. */
  readonly release?: { readonly name: string; readonly namespace: string; readonly isKnown: boolean };
  /** Whether the cluster could be asked what it would do. */
  readonly canCheck: boolean;
  readonly hasLive: boolean;
  /** Whether the object was applied client-side. */
  readonly canMove: boolean;
  /** Whether its cluster is one that the user did not connect to. */
  readonly canConnect: boolean;
}
export interface OverlayChoice {
  /** Of its folder, or of the file by which Flux or Argo CD apply that. */
  readonly path: string;
  /** It is the one that is meant now. */
  readonly isNow: boolean;
  /** What an apply of the file would do there, where that is not decided: "Apply will fail: 2 apply conflicts". */
  readonly would?: string;
}
export interface AppliedBy {
  /** "server-side as team-cd", or that nobody knows. */
  readonly text: string;
  /** How it is known. */
  readonly evidence: string;
  /** The likeliest first. */
  readonly choices: readonly ApplierChoice[];
  /** A comment in the file says it, here: nothing else counts then. */
  readonly comment: TextPosition | undefined;
  /** A `.field-ownership.yaml` says who applies the file, so settings don't count. */
  readonly isRuled: boolean;
}
export interface ApplierChoice {
  readonly manager: string;
  readonly applyWith: "server-side" | "client-side" | "helm3";
  /** "server-side as team-cd" */
  readonly text: string;
  /** "set 22 fields of the object" */
  readonly detail: string;
}
export interface ComparedWith {
  /** "prod-eu / shop", or why there is nothing. */
  readonly text: string;
  /** The context in use. */
  readonly context?: string;
  /** Of the user's own kubeconfig. */
  readonly contexts: readonly string[];
  /** The one in whose place a chosen context is used; see ChosenContextsParams. */
  readonly insteadOf: string;
  readonly isChosen: boolean;
  /** Absent where the file names its namespace itself, or its kind has none. */
  readonly namespace?: {
    readonly name: string;
    /** "shop (from context prod-eu)"; empty where nobody knows it. */
    readonly text: string;
    /** A `.field-ownership.yaml` says it, so settings don't count. */
    readonly isRuled: boolean;
  };
}
export interface TextPosition {
  readonly line: number;
  readonly character: number;
}

/** What the user chose of a file in its menu. */
export type FileChoice =
  | Pick<ApplierChoice, "manager" | "applyWith">
  | { readonly namespace: string }
  | { readonly overlay: string }
  | { readonly release: string; readonly namespace?: string; readonly values?: string; readonly chart?: string; readonly version?: string };

/** Client to server: how a choice for some paths is written into the text of a `.field-ownership.yaml`; null where it cannot be read. */
export const ruleEditsRequest = "fieldOwnership/ruleEdits";
export interface RuleEditsParams {
  readonly text: string;
  readonly path: string;
  readonly chosen: FileChoice;
}
export type RuleEditsAnswer = readonly { readonly start: TextPosition; readonly end: TextPosition; readonly newText: string }[] | null;

/** Client to server: contexts that the user chose on this machine, each by the name of the one in whose place it is used ("": the current one). */
export const chosenContextsNotification = "fieldOwnership/chosenContexts";
export interface ChosenContextsParams {
  readonly contexts: Readonly<Record<string, string>>;
}

/** Client to server: the workspace was trusted. Until then nothing is executed and no kubeconfig is read. */
export const trustedNotification = "fieldOwnership/trusted";

/** Client to server: which documents are visible now; only those ask the cluster. */
export const visibleNotification = "fieldOwnership/visible";
export interface VisibleParams {
  readonly uris: readonly string[];
}

/** Client to server: nothing that is remembered counts any more; live objects, kinds and files are read again. */
export const refreshNotification = "fieldOwnership/refresh";

/** Client to server: the cluster that a document is compared with. */
export const targetRequest = "fieldOwnership/target";
export interface TargetParams {
  readonly uri: string;
}
export type TargetAnswer = TargetCluster | { readonly problem: string };
export interface TargetCluster {
  readonly context: string;
  /** Address of its server. */
  readonly server: string;
  /** Digest of what the user connects to: whatever else would be run, read or reached for the same context makes another. */
  readonly identity: string;
  readonly connected: boolean;
  /** To be put to the user before connecting: what is run, read and reached, and who chose it. */
  readonly question: string;
  readonly detail: string;
}

/** Client to server: answered as soon as the server gets to it, with whether a debugger is attached, which may hold it. */
export const aliveRequest = "fieldOwnership/alive";

/** Client to server: the identities of all that the user is connected to. Nothing else is asked while `cluster.connect` is `ask`. */
export const connectedNotification = "fieldOwnership/connected";
export interface ConnectedParams {
  readonly identities: readonly string[];
}

/** Client to server: what a dry run of the object at a position would send where; sends nothing. */
export const verifyPlanRequest = "fieldOwnership/verifyPlan";
/** Client to server: send it. How it came out stands above the object and in its hover, too. */
export const verifyRequest = "fieldOwnership/verify";
export interface VerifyParams {
  readonly uri: string;
  readonly position: TextPosition;
}
/** With what the user agreed to: where it is no longer what would be sent, nothing is. */
export interface VerifySendParams extends VerifyParams {
  readonly agreed: PlannedDryRun;
}
/** What would be sent where, in words. */
export interface PlannedDryRun {
  readonly object: string;
  readonly context: string;
  /** Address of its server. */
  readonly server: string;
  /** "team-cd", "team-cd with force" */
  readonly as: string;
}
/** The question to put to the user, or why nothing can be sent. */
export type VerifyPlanAnswer =
  | {
      readonly question: string;
      readonly detail: string;
      readonly plan: PlannedDryRun;
      /** Where the object stands. */
      readonly position: TextPosition;
    }
  | { readonly problem: string };
export interface VerifyAnswer {
  /** One sentence. */
  readonly summary: string;
  /** One sentence per difference. */
  readonly details: readonly string[];
  readonly severity: "information" | "warning";
}

/** The command of the lens above an object, and of a link in a hover. */
export const verifyCommand = "fieldOwnership.verify";
/** The command of the status item, and of what stands above an object; its argument are the VerifyParams. */
export const menuCommand = "fieldOwnership.showMenu";

/** The command that shows the whole live object, with who set what; its argument are the VerifyParams, absent for the cursor. */
export const openLiveObjectCommand = "fieldOwnership.openLiveObject";

/** Client to server: the whole live object as a document to read, of the object at a position or of the id that an earlier answer gave. */
export const liveObjectRequest = "fieldOwnership/liveObject";
export type LiveObjectParams = (VerifyParams | { readonly uri: string; readonly id: string }) & {
  /** Asks for a manifest of this manager's fields instead. */
  readonly manager?: string;
};
export type LiveObjectAnswer =
  | {
      readonly id: string;
      /** "Deployment storefront" */
      readonly title: string;
      /** YAML. */
      readonly text: string;
      /** The line of the field at the position, from 0. */
      readonly line: number;
      /** The managers whose fields can be extracted. */
      readonly managers?: readonly string[];
      /** Lines to be folded at first. */
      readonly folded: readonly number[];
    }
  | NoLiveObject;
export interface NoLiveObject {
  /** Why there is none, and what to do, in one sentence. */
  readonly problem: string;
  /** What helps with a click. */
  readonly next?: "connect" | "chooseCluster";
}

/** The command that shows what the move to server-side apply does to an object; its argument are the VerifyParams, absent for the cursor. */
export const previewMoveCommand = "fieldOwnership.previewMove";

/** Client to server: the live object at a position before that move and after it. */
export const migrationRequest = "fieldOwnership/move";
/** A live object as it is and as something would leave it, as YAML. */
export type ComparedStates =
  | {
      /** "Deployment storefront" */
      readonly title: string;
      readonly before: string;
      /** Begins with what changed. */
      readonly after: string;
    }
  | NoLiveObject;

/** Client to server: the same for all objects of these files, as they are saved. Reads their live objects. */
export const migrateFilesRequest = "fieldOwnership/moveFiles";
export interface MigrateFilesParams {
  readonly uris: readonly string[];
  /** Where the commands are to be run. */
  readonly folder: string;
  /** The commands are wanted: first those that undo it are written to a new file in the folder. */
  readonly writesCommands: boolean;
}
export type MigrateFilesAnswer =
  | {
      /** "The move to server-side apply will remove fields from 3 of 12 objects" */
      readonly summary: string;
      /** The objects that change, with the file that each is from. */
      readonly states: readonly (Exclude<ComparedStates, NoLiveObject> & { readonly file: string })[];
      readonly hasCommands: boolean;
      /** The commands in their order, with what they do as comments; only where they were wanted. */
      readonly script?: string;
    }
  | NoLiveObject;

/** Client to server: the releases of Helm in the cluster with which a document is compared; none where the user has not connected to it. */
export const helmReleasesRequest = "fieldOwnership/helmReleases";
export interface SeenHelmRelease {
  readonly name: string;
  readonly namespace: string;
  /** "shop-1.2.0" */
  readonly chart?: string;
}

/** Client to server: read the Secret in which Helm keeps the release of the object at a position. Answers why it can't be read, or null. */
export const readReleaseRequest = "fieldOwnership/readRelease";

/** Client to server: what a write to the live object of the object at a position would do. Sends nothing to a cluster. */
export const explainWriteRequest = "fieldOwnership/explainWrite";
export interface ExplainWriteParams extends VerifyParams {
  /** `replace`: PUT; else the kind of patch. */
  readonly how: "replace" | "apply" | "merge" | "strategic" | "json";
  readonly subresource: string;
  /** What is written, as YAML or JSON; absent: the object as the document has it. */
  readonly text?: string;
  readonly manager: string;
  readonly force: boolean;
}
/** Server to client: what it was given of live objects of these documents may be out of date. */
export const liveObjectsNotification = "fieldOwnership/liveObjects";
export interface LiveObjectsParams {
  readonly uris: readonly string[];
}

/** Commands of links in hovers. */
export const refreshCommand = "fieldOwnership.refresh";
export const connectCommand = "fieldOwnership.connect";
export const applyFixCommand = "fieldOwnership.applyFix";

/** Client to server: make the edits of a fix, one of those that are offered at the position; answers why it could not, or null. */
export const applyFixRequest = "fieldOwnership/applyFix";
export interface ApplyFixParams extends VerifyParams {
  readonly title: string;
}

/** The command of a fix that is a command line for the user's own terminal; its argument are the CopyParams. */
export const copyCommand = "fieldOwnership.copyText";
export interface CopyParams {
  readonly text: string;
}

/**
 * The command of "Fix all" where that changes more than one field: shows the file beside the fixed text, which the user then writes. Its argument
 * are the PreviewParams.
 */
export const previewFixesCommand = "fieldOwnership.previewFixes";
export interface PreviewParams {
  /** The title of the action, which the diff repeats. */
  readonly title: string;
  readonly uri: string;
  /** Of the text that the edits are for. */
  readonly version: number;
  /** In text order, without overlaps. */
  readonly edits: readonly { readonly range: PreviewRange; readonly newText: string }[];
}
type PreviewRange = Readonly<Record<"start" | "end", VerifyParams["position"]>>;

export interface InitializationOptions {
  readonly trusted: boolean;
  /** Absent: the editor cannot connect, the user says `auto` in its settings. */
  readonly connected?: readonly string[];
  readonly contexts?: ChosenContextsParams["contexts"];
  readonly settings: unknown;
  /** URI of the folder with a page CODE.md for each rule; absent: there are none at hand. */
  readonly ruleDocs?: string;
  /** URIs of documents that an earlier server hung on: not looked at until they are edited. */
  readonly leftAlone?: readonly string[];
}

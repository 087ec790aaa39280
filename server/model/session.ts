/** The session's input and output types, shared by the language server and the CLI. */

import type { Range, TextEdit } from "../../shared/manifest/model.ts";
import type { RulesProblem } from "../../shared/manifest/pathRules.ts";
import type {
  AppliedBy,
  ComparedStates,
  LiveObjectAnswer,
  Menu,
  NoLiveObject,
  PlannedDryRun,
  Status,
  TargetAnswer,
} from "../../shared/messages.ts";
import type { Finding } from "../../shared/ownership/finding.ts";
import type { WriteRequest } from "../../shared/ownership/predictWrite.ts";
import type { LiveAnswer, Snapshot } from "../../shared/ownership/snapshot.ts";
import type { FieldOwners } from "../../shared/protocol/owners.ts";
import type { Settings } from "../../shared/settings.ts";
import type { DeployerObjectInFile } from "../catalog/deployerObjects.ts";
import type { ListLiveObjects, UnitCatalog } from "../catalog/model.ts";
import type { RenderedUnit, Renderings } from "../catalog/renderings.ts";
import type { Capabilities, Cluster, Log, ObjectKey, ReleaseAnswer, SeenRelease } from "../cluster/ports.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { WriteExplanation } from "../features/explainWrite.ts";
import type { HoverAction } from "../features/hover.ts";
import type { Files } from "../files/files.ts";
import type { UpgradeFlags } from "../render/helm/release.ts";
import type { RenderedObject } from "../render/model.ts";
import type { ObjectOutcome, OwnershipService, Plan, PlannedObject, PlanOptions, ReadableRelease, VerifyReport } from "./plan.ts";
import type { RemoveUnownedFieldsOptions, UnownedRemoval } from "./unowned.ts";

/** A file to open. Its initial text counts as saved. */
export interface SourceFile {
  /** The caller's identifier for the file, used in all queries. */
  readonly uri: string;
  /** Its path on disk; undefined where it has none (an unsaved buffer, stdin). */
  readonly path: string | undefined;
  readonly text: string;
  readonly version: number;
}

export interface SessionOptions {
  readonly settings: Settings;
  /** Settings of workspace folders that override the global ones. */
  readonly folders?: readonly FolderSettings[];
  /** True if the settings come from CLI flags, which override `.field-ownership.yaml`. */
  readonly flags?: boolean;
  /**
   * Treats the open files as a set, so that one may create a namespace or CRD that another needs.
   * `applied`: one command applies them in opening order, like `kubectl apply -f A -f B`.
   * `found`: they were discovered in a tree that may hold alternative versions of an object.
   */
  readonly together?: "applied" | "found";
  /** Allows objects in namespaces other than `--namespace`, as Helm does. */
  readonly anyNamespace?: boolean;
  /** What Helm released last, as `helm get manifest` prints it. */
  readonly released?: string;
  /** Flags that apply to every release, in addition to its own. */
  readonly upgradeFlags?: UpgradeFlags | undefined;
  /** Overrides the capabilities that charts would get from the cluster. */
  readonly capabilities?: Capabilities | undefined;
  /** Until trusted, `cluster` is not called. */
  readonly trusted: boolean;
  /** Identities of the clusters that the user is connected to; absent where the editor has no way to connect. */
  readonly connected?: readonly string[];
  /** See `chooseContexts`. */
  readonly contexts?: Readonly<Record<string, string>>;
  readonly files: Files;
  /** Renders the units that files belong to. If absent, such files are not checked. */
  readonly renderings?: Renderings & Partial<Pick<UnitCatalog, "findUnitsDeclaredIn" | "discover">>;
  /** Makes the service of `Session.createService`, given the session's current options. */
  readonly openService?: (options: SessionOptions) => OwnershipService;
  /** Loads the cluster module on first use. Absent in offline mode. */
  readonly cluster?: () => Promise<Cluster>;
  /** Receives failures and the reasons why objects are not checked. If absent, nothing is logged. */
  readonly log?: Log;
  /** Milliseconds since the epoch. */
  readonly now: () => number;
  /** The delay between the last edit and reading from the cluster, in ms. Default 300. */
  readonly debounceMs?: number;
  /** How long a query waits for an unresponsive disk, in ms. Default 1,000. */
  readonly diskTimeoutMs?: number;
  /** How many live objects per file are read eagerly; the rest are read on edit or hover. Default 50. */
  readonly objectsPerFile?: number;
  /** Watches the objects of visible files, or polls them every 30 s. Default false: each is read once. */
  readonly keepsFresh?: boolean;
  /** Only final answers are wanted: nothing is analyzed until the live objects and the cluster's schemas have arrived. */
  readonly isBatch?: boolean;
  /** Every object's snapshot will be asked for after the analysis, so more of them are cached. */
  readonly keepsSnapshots?: boolean;
}

/** The settings of one workspace folder. */
export interface FolderSettings {
  readonly path: string;
  readonly settings: Settings;
}

/** A location related to a finding. `uri` is set if it is in another file of the apply set. */
export interface LocatedNote {
  readonly message: string;
  readonly range: Range;
  readonly uri?: string;
  /** The text that the range refers to, where that file is not open. */
  readonly closedText?: string;
}

/** A finding whose ranges are offsets in the file rather than in its document. */
export interface LocatedFinding extends Finding {
  readonly related: readonly LocatedNote[];
  readonly object: ObjectKey;
  /** Index of the document in the file, and of the object in the document (a List has several). */
  readonly document: number;
  readonly item: number;
}

/** One object of a file, with its live object. */
export interface ObjectReport extends ObjectOutcome {
  readonly object: ObjectKey;
  readonly range: Range;
  readonly live: LiveAnswer;
}

export type { VerifyReport };

/** A document that is not checked, and why, in one sentence. */
export interface SkippedDocument {
  readonly range: Range;
  readonly reason: string;
  /** True if the text is invalid, rather than just not a Kubernetes manifest. */
  readonly broken: boolean;
  /** True if the document is applied anyway and so could conflict. */
  readonly isApplied?: boolean;
  readonly nextStep?: string;
}

export interface LocatedSnapshot {
  readonly snapshot: Snapshot;
  /** Offset of the snapshot's document in the file. */
  readonly start: number;
}

/** The Helm release that a chart is rendered as. */
export type AppliedRelease = NonNullable<RenderedUnit["release"]>;

export interface LocatedOwners extends FieldOwners {
  readonly offset: number;
}

export interface LocatedHover {
  readonly markdown: string;
  readonly range: Range | undefined;
  readonly actions: readonly HoverAction[];
  /** Text fixes for the findings at this position that are already computed. */
  readonly fixes: readonly Required<Pick<LocatedFix, "title" | "link">>[];
  /** The offset at which the fixes are offered. */
  readonly linksAt: number;
}

/** A quick fix with edits for the text version at the time of the request. */
export interface LocatedFix {
  readonly id: string;
  readonly title: string;
  /** The fix's link text in a hover; absent if it is only offered in the menu. */
  readonly link?: string;
  readonly preferred: boolean;
  /** Findings that it resolves. */
  readonly findings: readonly LocatedFinding[];
  /** The consequences that the title names in brackets, as far as they fit. */
  readonly remarks?: readonly string[];
  /** The title without its remarks. */
  readonly shortTitle?: string;
  /** The file that `edits` change, unless it is the one that was asked about. `uri` is set if it is open. */
  readonly otherFile?: { readonly path: string; readonly uri: string | undefined; readonly text: string };
  readonly edits: readonly TextEdit[];
  /** A command for the user's own terminal, instead of edits. */
  readonly copies?: string;
  readonly version: number;
}

/** The analysis pipeline: takes documents and answers queries, always about the latest text. */
export interface Session {
  open(file: SourceFile): void;
  change(uri: string, text: string, version: number): void;
  save(uri: string): void;
  close(uri: string): void;
  /** Sets the visible files. Only they trigger cluster reads. */
  setVisible(uris: readonly string[]): void;
  /** The settings of the window. */
  settings(): Settings;
  configure(settings: Settings, folders?: readonly FolderSettings[]): void;
  /** Marks the workspace as trusted, which allows cluster access. */
  trust(): void;
  /** Replaces the workspace folders. */
  setRoots(roots: readonly string[]): void;
  /** Replaces the set of approved connections. Other clusters are no longer contacted. */
  connect(identities: readonly string[]): void;
  /** Sets the context overrides chosen in the editor, keyed by the context that they replace. */
  chooseContexts(contexts: Readonly<Record<string, string>>): void;
  /** Rereads saved live objects, kustomizations, `.field-ownership.yaml` and CRDs. Without `changed`, any file may have changed. */
  filesChanged(changed?: readonly string[]): void;
  /** A service for files that are not open, with this session's settings and connections. The caller disposes it. */
  createService(): OwnershipService;
  /** Opens a rendered unit, or replaces its earlier rendering, and returns its URI. Only the wanted objects are analyzed. */
  openRendered(rendered: RenderedUnit, isWanted: (object: RenderedObject) => boolean): string;
  /** Invalidates all caches and rereads objects, schemas and files. */
  refresh(): void;

  getDiagnostics(uri: string): Promise<readonly LocatedFinding[]>;
  getObjects(uri: string): Promise<readonly ObjectReport[]>;
  getSkipped(uri: string): Promise<readonly SkippedDocument[]>;
  getSnapshots(uri: string): Promise<readonly LocatedSnapshot[]>;
  /** The plans of the units that a file is part of or declares; of a shared base, one for each overlay that may be meant. */
  getPlans(uri: string, options?: PlanOptions): Promise<readonly Plan[]>;
  readonly listLiveObjects: ListLiveObjects;
  /** The plan of a unit that consists of these open files and renderings. */
  planUnit(unit: ApplyUnit, uris: readonly string[], options: PlanOptions): Promise<Plan>;
  /** What a generator deletes, given its own entry in a plan; undefined for nothing. The cluster is listed once in a session. */
  planUngenerated(
    request: { readonly unit: ApplyUnit; readonly generator: DeployerObjectInFile; readonly planned: PlannedObject },
    options: PlanOptions,
  ): Promise<Plan | undefined>;
  /** Waits at most 250 ms for a live object that was not read yet. */
  hoverAt(uri: string, offset: number): Promise<LocatedHover | undefined>;
  /** The field managers of the lines in a range, at most one entry per line. */
  ownersIn(uri: string, range: Range): Promise<readonly LocatedOwners[]>;
  /** The object that the text at an offset contributes to. */
  objectKeyAt(uri: string, offset: number): Promise<ObjectKey | undefined>;
  fixesAt(uri: string, range: Range): Promise<readonly LocatedFix[]>;
  /**
   * Combines a file's safe fixes; undefined if there are none. `isExplicit`: invoked by the user rather than on
   * save.
   */
  getFixAll(uri: string, isExplicit: boolean): Promise<LocatedFix | undefined>;
  /** "Remove Fields I Don't Own"; undefined if the file is not open. */
  getUnownedFields(uri: string, options: RemoveUnownedFieldsOptions): Promise<UnownedRemoval | undefined>;
  /** Warnings, with locations, about ineffective entries in the file's `.field-ownership.yaml`. */
  getRuleWarnings(uri: string): readonly string[];
  /** Validates the current text of a `.field-ownership.yaml`. Empty for other files. */
  getRulesProblems(uri: string): Promise<readonly RulesProblem[]>;
  /** Returns the code lenses of each object that is compared with a live object. */
  getLenses(uri: string): Promise<readonly LocatedLens[]>;
  /** Describes the dry run for the object at an offset, so that the user can confirm it before it is sent. */
  verifyPlanAt(uri: string, offset: number): Promise<VerifyPlan>;
  /** Sends the dry run, which changes nothing on the server, and compares its answer with the prediction. */
  verifyAt(uri: string, offset: number, agreed: PlannedDryRun): Promise<VerifyReport>;
  /** Returns a live object for display. `which` is an offset, or an ID from an earlier response. */
  getLiveObject(uri: string, which: number | string, extractFor?: string): Promise<LiveObjectAnswer>;
  /** The kind that kubectl would take for a name such as "deploy", in the file's cluster. */
  findKind(uri: string, type: string): Promise<Pick<ObjectKey, "apiVersion" | "kind"> | undefined>;
  /** Previews the migration to server-side apply for the object at an offset. */
  migrationAt(uri: string, offset: number): Promise<ComparedStates>;
  /** Lists the Helm releases in the file's target cluster. */
  listHelmReleases(uri: string): Promise<readonly SeenRelease[]>;
  /** Reads the Helm release Secret for the object at an offset. Returns an error message on failure. */
  readReleaseAt(uri: string, offset: number): Promise<string | undefined>;
  /**
   * Like `readReleaseAt`, for a named release in a file's cluster. `knownAnswer`: the result of a read that the
   * caller has made.
   */
  readRelease(uri: string, release: ReadableRelease, knownAnswer?: ReleaseAnswer): Promise<string | undefined>;
  /** What a write would do to the live object of the object at an offset; sends nothing. */
  explainWriteAt(uri: string, offset: number, write: GivenWrite): Promise<ExplainedWrite>;
  /** Returns the status item's content; undefined if the file has no Kubernetes objects. */
  getStatus(uri: string): Promise<Status | undefined>;
  /** What the status item's menu offers; `offset`: the cursor's. Undefined where the file is not open. */
  menuAt(uri: string, offset: number): Promise<LocatedMenu | undefined>;
  /** The cluster that a file is compared with, as its kubeconfig describes it. */
  getTarget(uri: string): Promise<TargetAnswer>;
  /** Resolves when all permitted live reads for a visible file have succeeded or failed. */
  settled(uri: string): Promise<void>;
  /** Calls the listener when results for files change without an edit. Returns an unsubscribe function. */
  onRefresh(listener: (uris: readonly string[]) => void): () => void;
  dispose(): void;
}

/** A code lens above an object: the apply summary or the dry-run check. */
export interface LocatedLens {
  /** The object's range in the file. */
  readonly range: Range;
  readonly title: string;
  /** The id of the unit and the object to preview; absent for all of the file's. */
  readonly unit?: string;
  readonly object?: ObjectKey;
  /** `check`: a dry run. `answer`: the preview with the result of the last dry run. */
  readonly opens: "preview" | "menu" | "check" | "answer";
}

/** The status item's menu, with offsets instead of positions. */
export type LocatedMenu = Omit<Menu, "appliedBy"> & {
  readonly appliedBy?: Omit<AppliedBy, "comment"> & { readonly comment: number | undefined };
};

/** A write request that the user wants explained. */
export interface GivenWrite extends Omit<WriteRequest, "body"> {
  /** The body, as YAML or JSON; absent: the object as the file has it. */
  readonly text?: string;
}

/** The predicted effect of a write, or why it can't be predicted. */
export type ExplainedWrite = { readonly snapshot: Snapshot; readonly explanation: WriteExplanation } | NoLiveObject;

/** The dry run for the user to confirm, or why none can be sent. */
export type VerifyPlan = PlannedDryRun | { readonly problem: string };

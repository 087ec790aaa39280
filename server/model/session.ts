/** What the session takes and gives: the vocabulary that the language server and the command line share. */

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
import type { ListLiveObjects, UnitCatalog } from "../catalog/model.ts";
import type { RenderedUnit, Renderings } from "../catalog/renderings.ts";
import type { Capabilities, Cluster, Log, ObjectKey, SeenRelease } from "../cluster/ports.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { WriteExplanation } from "../features/explainWrite.ts";
import type { HoverAction } from "../features/hover.ts";
import type { Files } from "../files/files.ts";
import type { RenderedObject } from "../render/model.ts";
import type { ObjectOutcome, OwnershipService, Plan, PlanOptions, ReadableRelease, VerifyReport } from "./plan.ts";
import type { UnownedOptions, UnownedRemoval } from "./unowned.ts";

/** A file as it is opened: its text is taken for saved. */
export interface SourceFile {
  /** Whatever the caller knows the file by; every answer is asked for with it. */
  readonly uri: string;
  /** Its path on disk; undefined where it has none (an unsaved buffer, stdin). */
  readonly path: string | undefined;
  readonly text: string;
  readonly version: number;
}

export interface SessionOptions {
  readonly settings: Settings;
  /** Of workspace folders that have their own. */
  readonly folders?: readonly FolderSettings[];
  /** The settings are the flags of a command line: they win over `.field-ownership.yaml`. */
  readonly flags?: boolean;
  /**
   * The open files belong together, so that what one brings another may need. `applied`: one command applies them, in the order in which they
   * were opened, as `kubectl apply -f A -f B` does; `found`: they were looked for in a tree that may hold several ways to apply one object.
   */
  readonly together?: "applied" | "found";
  /** Objects may name other namespaces than the flag: Helm puts them there. */
  readonly anyNamespace?: boolean;
  /** What Helm released last, as `helm get manifest` prints it. */
  readonly released?: string;
  /** Helm runs with `--take-ownership`. */
  readonly takesOwnership?: boolean;
  /** What charts are told of the cluster instead of its own answer. */
  readonly capabilities?: Capabilities | undefined;
  /** Until trusted, `cluster` is not called. */
  readonly trusted: boolean;
  /** Identities of the clusters that the user is connected to; absent where the editor has no way to connect. */
  readonly connected?: readonly string[];
  /** See `chooseContexts`. */
  readonly contexts?: Readonly<Record<string, string>>;
  readonly files: Files;
  /** What kustomizations make of the files; absent: such files are not checked. */
  readonly renderings?: Renderings & Partial<Pick<UnitCatalog, "findUnitsDeclaredIn" | "discover">>;
  /** Makes the service of `Session.createService`, given the session's current options. */
  readonly openService?: (options: SessionOptions) => OwnershipService;
  /** Loads the cluster room, once, at the first request that needs it. Absent: offline. */
  readonly cluster?: () => Promise<Cluster>;
  /** Where a user finds out what failed and why something is not checked. Absent: nowhere. */
  readonly log?: Log;
  /** Milliseconds since the epoch. */
  readonly now: () => number;
  /** How long after the last edit the cluster is asked, in ms; 0 asks at once. Default 300. */
  readonly debounceMs?: number;
  /** How long an answer waits for a disk that does not answer, in ms. Default 1,000. */
  readonly diskMs?: number;
  /** How many objects of one file are asked for without an edit or hover there. Default 50. */
  readonly objectsPerFile?: number;
  /** Somebody looks on: objects of visible files are watched, or read again every 30 s. Default false: asked once. */
  readonly keepsFresh?: boolean;
  /** Only final answers are wanted: nothing is analyzed until the live objects and the cluster's schemas have arrived. */
  readonly isBatch?: boolean;
}

/** The settings of one workspace folder. */
export interface FolderSettings {
  readonly path: string;
  readonly settings: Settings;
}

/** Another place that a finding is about; `uri`: in another file, applied together with this one. */
export interface LocatedNote {
  readonly message: string;
  readonly range: Range;
  readonly uri?: string;
  /** The text that the range refers to, where that file is not open. */
  readonly closedText?: string;
}

/** A finding with its place in the file: ranges are offsets in the whole text, not in its document. */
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
  /** The text itself is wrong, as opposed to not being ours. */
  readonly broken: boolean;
  /** It is applied all the same, and might meet a conflict. */
  readonly isApplied?: boolean;
}

export interface LocatedSnapshot {
  readonly snapshot: Snapshot;
  /** Offset of the snapshot's document in the file. */
  readonly start: number;
}

/** A release of a Helm chart, as Helm is told of it. */
export type AppliedRelease = NonNullable<RenderedUnit["release"]>;

export interface LocatedOwners extends FieldOwners {
  readonly offset: number;
}

export interface LocatedHover {
  readonly markdown: string;
  readonly range: Range | undefined;
  readonly actions: readonly HoverAction[];
  /** Fixes in the text of the findings there, as far as those are known already. */
  readonly fixes: readonly Required<Pick<LocatedFix, "title" | "link">>[];
  /** Where the fixes are offered. */
  readonly linksAt: number;
}

/** A quick-fix with its edits, computed from the text it is asked for. */
export interface LocatedFix {
  readonly id: string;
  readonly title: string;
  /** The same in a hover; none where a menu is the better place. */
  readonly link?: string;
  readonly preferred: boolean;
  /** Findings that it resolves. */
  readonly findings: readonly LocatedFinding[];
  /** The consequences that the title names in brackets, as far as they fit. */
  readonly remarks?: readonly string[];
  /** The file that `edits` change, unless it is the one that was asked about. `uri` is set if it is open. */
  readonly otherFile?: { readonly path: string; readonly uri: string | undefined; readonly text: string };
  readonly edits: readonly TextEdit[];
  /** A command for the user's own terminal, instead of edits. */
  readonly copies?: string;
  readonly version: number;
}

/** The one pipeline: documents and ports in, answers out. An answer is always about the newest text. */
export interface Session {
  open(file: SourceFile): void;
  change(uri: string, text: string, version: number): void;
  save(uri: string): void;
  close(uri: string): void;
  /** Only visible files ask the cluster. */
  setVisible(uris: readonly string[]): void;
  /** The settings of the window. */
  settings(): Settings;
  configure(settings: Settings, folders?: readonly FolderSettings[]): void;
  /** The workspace was trusted: from now on the cluster may be asked. */
  trust(): void;
  /** The workspace has other folders now. */
  setRoots(roots: readonly string[]): void;
  /** The user's connections, all of them: others are not asked any more. */
  connect(identities: readonly string[]): void;
  /** Contexts that the user chose in the editor, each by the one in whose place it is used. */
  chooseContexts(contexts: Readonly<Record<string, string>>): void;
  /** Files changed on disk, these or any: saved live objects, kustomizations, `.field-ownership.yaml` and definitions are read again. */
  filesChanged(changed?: readonly string[]): void;
  /** A service for files that are not open, with this session's settings and connections. The caller disposes it. */
  createService(): OwnershipService;
  /** Opens a rendered unit, or replaces its earlier rendering, and returns its URI. Only the wanted objects are analyzed. */
  openRendered(rendered: RenderedUnit, isWanted: (object: RenderedObject) => boolean): string;
  /** Nothing that is remembered counts any more: objects, kinds and files are read again. */
  refresh(): void;

  diagnosticsOf(uri: string): Promise<readonly LocatedFinding[]>;
  objectsOf(uri: string): Promise<readonly ObjectReport[]>;
  skippedOf(uri: string): Promise<readonly SkippedDocument[]>;
  snapshotsOf(uri: string): Promise<readonly LocatedSnapshot[]>;
  /** The plans of the units that a file is part of or declares; of a shared base, one for each overlay that may be meant. */
  plansOf(uri: string, options?: PlanOptions): Promise<readonly Plan[]>;
  readonly listLiveObjects: ListLiveObjects;
  /** The plan of a unit that consists of these open files and renderings. */
  planUnit(unit: ApplyUnit, uris: readonly string[], options: PlanOptions): Promise<Plan>;
  /** Waits at most 250 ms for a live object that was not read yet. */
  hoverAt(uri: string, offset: number): Promise<LocatedHover | undefined>;
  /** The field managers of the lines in a range, at most one entry per line. */
  ownersIn(uri: string, range: Range): Promise<readonly LocatedOwners[]>;
  /** The object that the text at an offset contributes to. */
  objectKeyAt(uri: string, offset: number): Promise<ObjectKey | undefined>;
  fixesAt(uri: string, range: Range): Promise<readonly LocatedFix[]>;
  /** All that is safe to fix in a file, in one; undefined where there is nothing. `asked`: by the user, not because the file is saved. */
  fixAllOf(uri: string, asked: boolean): Promise<LocatedFix | undefined>;
  /** "Remove Fields I Don't Own"; undefined if the file is not open. */
  unownedFieldsOf(uri: string, options: UnownedOptions): Promise<UnownedRemoval | undefined>;
  /** What the `.field-ownership.yaml` that holds for a file says in vain, with its place. */
  ruleWarningsOf(uri: string): readonly string[];
  /** What is wrong with a `.field-ownership.yaml`, in its newest text; nothing for other files. */
  rulesProblemsOf(uri: string): Promise<readonly RulesProblem[]>;
  /** What stands above each object that is compared with a live object. */
  lensesOf(uri: string): Promise<readonly LocatedLens[]>;
  /** What a dry run of the object at an offset would send, and where to; said before it is sent. */
  verifyPlanAt(uri: string, offset: number): Promise<VerifyPlan>;
  /** Sends the dry run, which changes nothing on the server, and compares its answer with the prediction. */
  verifyAt(uri: string, offset: number, agreed: PlannedDryRun): Promise<VerifyReport>;
  /** The whole live object, to be read: of the object at an offset, or of the id that an earlier answer gave. */
  liveObjectOf(uri: string, which: number | string, extractFor?: string): Promise<LiveObjectAnswer>;
  /** The kind that kubectl would take for a name such as "deploy", in the file's cluster. */
  findKind(uri: string, type: string): Promise<Pick<ObjectKey, "apiVersion" | "kind"> | undefined>;
  /** What the move to server-side apply does to the object at an offset. */
  migrationAt(uri: string, offset: number): Promise<ComparedStates>;
  /** The releases of Helm in the cluster with which a file is compared. */
  helmReleasesFor(uri: string): Promise<readonly SeenRelease[]>;
  /** Reads the Secret in which Helm keeps the release of the object at an offset. Why it can't be read, if so. */
  readReleaseAt(uri: string, offset: number): Promise<string | undefined>;
  /** The same for a named release in the cluster of a file. */
  readRelease(uri: string, release: ReadableRelease): Promise<string | undefined>;
  /** What a write would do to the live object of the object at an offset; sends nothing. */
  explainWriteAt(uri: string, offset: number, write: GivenWrite): Promise<ExplainedWrite>;
  /** Undefined where the file holds nothing of ours. */
  statusOf(uri: string): Promise<Status | undefined>;
  /** What the status item's menu offers; `offset`: the cursor's. Undefined where the file is not open. */
  menuAt(uri: string, offset: number): Promise<LocatedMenu | undefined>;
  /** The cluster that a file is compared with, as its kubeconfig describes it. */
  targetOf(uri: string): Promise<TargetAnswer>;
  /** Until every live object of the visible file that may be asked for was answered, whatever the answer. */
  settled(uri: string): Promise<void>;
  /** Called when answers about these files changed without an edit. Returns how to stop it. */
  onRefresh(listener: (uris: readonly string[]) => void): () => void;
  dispose(): void;
}

/** One of the things that stand above an object: what an apply would do, and the check with the cluster. */
export interface LocatedLens {
  /** The object's place in the file. */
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

/** A write that a user asks about. */
export interface GivenWrite extends Omit<WriteRequest, "body"> {
  /** The body, as YAML or JSON; absent: the object as the file has it. */
  readonly text?: string;
}

/** What a write would do, and to what; or why nobody can say. */
export type ExplainedWrite = { readonly snapshot: Snapshot; readonly explanation: WriteExplanation } | NoLiveObject;

/** What would be sent where, to be said to a user before it is; or why nothing can be. */
export type VerifyPlan = PlannedDryRun | { readonly problem: string };

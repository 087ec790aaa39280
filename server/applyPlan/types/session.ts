/** The session's input and output types, shared by the language server and the CLI. */

import type { DryRunFacts } from "../../../shared/apply/dryRunOutcome.ts";
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { DataKindSettings } from "../../../shared/manifest/pathRules.ts";
import type { LiveObjectUnavailable, PlannedDryRun, ProposedEntry } from "../../../shared/messages.ts";
import type { WriteRequest } from "../../../shared/ownership/consequences/predictWrite.ts";
import type { PodPolicyChange } from "../../../shared/ownership/model/admission.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { NextStep } from "../../../shared/ownership/model/nextStep.ts";
import type { DeployingUnit } from "../../../shared/ownership/model/origin.ts";
import type { LiveLookupResult, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { Rollout } from "../../../shared/ownership/owners/rollouts/rollouts.ts";
import type { Settings } from "../../../shared/settings.ts";
import type { HoverAction } from "../../checks/hovers/public.ts";
import type { LiveObjectWithSchema, WriteExplanation } from "../../checks/printers/public.ts";
import type {
  DeployerObjectInFile,
  ListLiveObjects,
  OpenFileUnitQueries,
  RenderedUnit,
  UnitCatalog,
} from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import type { RenderedObject, UpgradeFlags } from "../../desiredState/render/public.ts";
import type { LRUCache } from "../../io/caching/lruCache.ts";
import type {
  Cluster,
  HelmCapabilities,
  KindLookup,
  KubercDefaults,
  Log,
  ObjectKey,
  StoredReleaseResult,
} from "../../io/cluster/ports.ts";
import type { HistoryReader, ResolvedProjectConfig, WorkspaceFiles } from "../../io/files/public.ts";
import type { ContentStore } from "../openFiles/contentStore.ts";
import type { FileFix } from "./findings.ts";
import type { Plan, PredictedUnit } from "./plan.ts";
import type { PlannedObject, ReadableHelmRelease } from "./plannedObject.ts";
import type { PlanOptions } from "./planOptions.ts";
import type { InputFileText, OwnershipService } from "./service.ts";
import type { SourceFile } from "./sourceFile.ts";

export interface SessionOptions {
  /** The sessions that have this store parse a text once, and analyze it once for the same facts. */
  readonly contentStore?: ContentStore;
  readonly sharedDryRuns?: SharedDryRuns;
  /**
   * The namespaces that have an object, by its ID. Only a session that has this cache looks for objects outside a guessed
   * namespace. On the command line, the context's namespace is no guess, since kubectl would use it too.
   */
  readonly sharedNamespaceSearches?: LRUCache<string, Promise<readonly string[] | undefined>>;
  readonly settings: Settings;
  /** Settings of workspace folders that override the global ones. */
  readonly folders?: readonly FolderSettings[];
  /** True if the settings come from CLI flags, which override `.field-ownership.yaml`. */
  readonly flags?: boolean;
  /** True if the flags come from the user's deploy command, which leaves nothing about the apply to the repository. */
  readonly isApplyGiven?: boolean;
  /** True if the user names an overlay, whose files are then only the inputs of its build. */
  readonly isOverlayGiven?: boolean;
  /**
   * Treats the open files as a set, so that one may create a namespace or CRD that another needs.
   * `applied`: one command applies them in opening order, like `kubectl apply -f A -f B`.
   * `found`: they were discovered in a tree that may hold alternative versions of an object.
   */
  readonly applySetMode?: "applied" | "found";
  readonly commit?: PlanOptions["commit"];
  /**
   * The Namespaces, ResourceQuotas and LimitRanges that the whole unit renders. They are passed separately because the
   * open files may hold only part of the unit.
   */
  readonly podPolicies?: readonly PodPolicyChange[];
  /** See `PlanOptions.formerKeys`. */
  readonly formerKeys?: readonly ObjectKey[] | undefined;
  /** See `PlanOptions.runsHere`. */
  readonly runsHere?: boolean | undefined;
  /** Adjusts the `dataKinds` that the project config sets for a file. By default they count as they are. */
  readonly confirmDataKinds?: ConfirmDataKinds;
  /** Allows objects in namespaces other than `--namespace`, as Helm does. */
  readonly allowsAnyNamespace?: boolean;
  /** Lets the session read the Helm release of a live object that is asked about, or whose deletion uninstalls it. */
  readonly readsReleasesOfObjects?: boolean;
  /** The manifest of the last Helm release revision, as `helm get manifest` prints it. */
  readonly released?: string;
  /** Flags that apply to every release, in addition to its own. */
  readonly upgradeFlags?: UpgradeFlags | undefined;
  /** See `Snapshot.splitsAddedKeys`. */
  readonly splitsAddedKeys?: boolean | undefined;
  /** Reads the defaults of `kubectl apply` in the user's kuberc. It is called only in a trusted workspace. */
  readonly readKubectlDefaults?: () => KubercDefaults | undefined;
  /** Overrides the capabilities that charts would get from the cluster. */
  readonly capabilities?: HelmCapabilities | undefined;
  /** Whether the workspace is trusted. Until it is, the `cluster` loader is not called. */
  readonly trusted: boolean;
  /** Identities of the clusters that the user is connected to; absent where the editor has no way to connect. */
  readonly connected?: readonly string[];
  /** Reads each rendered release with its values, also in the plans of services, wherever the user has consented. */
  readonly readsReleases?: boolean;
  /** Called with the identity of a connection whose Helm releases are needed, and may not be read. */
  readonly onReleaseConsentNeeded?: (identity: string) => void;
  /** The initial kubeconfig context overrides. See `SessionHost.setContextOverrides`. */
  readonly contexts?: Readonly<Record<string, string>>;
  readonly files: WorkspaceFiles;
  /** Renders the units that files belong to. If absent, such files are not checked. */
  readonly renderings?: OpenFileUnitQueries & UnitCatalog;
  /** For a session without `renderings`: renders the unit of a kustomization, if exactly one unit uses it. */
  readonly renderKustomization?: (file: string) => Promise<RenderedUnit | undefined>;
  /** Makes the service of `SessionHost.createService`, given the session's current options. */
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
  /** How many live objects per file are read eagerly; the rest follow in batches of this size. Default 50. */
  readonly objectsPerFile?: number;
  /** Watches the objects of visible files, or polls them every 30 s. Default false: each is read once. */
  readonly keepsFresh?: boolean;
  /**
   * Only final answers are wanted: nothing is analyzed until the live objects and the cluster's schemas have arrived.
   */
  readonly isBatch?: boolean;
  /** Hides values as findings are made, for the editor. The command line hides them in the finished plan. */
  readonly hidesValues?: true;
  /** Set if the caller will request every object's snapshot after the analysis, so that more snapshots are cached. */
  readonly keepsSnapshots?: boolean;
  /** The Git readers by repository root, if the sessions of one run share them. */
  readonly historyReaders?: Map<string, HistoryReader>;
  /**
   * Is told of each finding as soon as a rule reports it, so that the caller can start slow work early. The finding may
   * be repeated, or vanish once more is known.
   */
  readonly onEarlyFinding?: ((finding: Finding) => void) | undefined;
}

export type ConfirmDataKinds = (file: string, settings: DataKindSettings | undefined) => DataKindSettings | undefined;

/** The settings of one workspace folder. */
export interface FolderSettings {
  readonly path: string;
  readonly settings: Settings;
}

/** A document that is not checked, and why, in one sentence. */
export interface SkippedDocument {
  readonly range: Range;
  readonly reason: string;
  /** True if the text is invalid, rather than just not a Kubernetes manifest. */
  readonly broken: boolean;
  /** Set if the document is applied anyway and so could conflict, which makes it a gap. */
  readonly cause?: GapCause | undefined;
  readonly kinds?: readonly string[];
  /** Set for valid YAML that is not a Kubernetes object. */
  readonly isNoObject?: boolean;
  /** Set if the range is one object of a document, such as an item of a List, and so may not parse alone. */
  readonly isObject?: boolean;
  readonly nextStep?: NextStep;
}

/** The Helm release that a chart is rendered as. */
export type RenderedHelmRelease = NonNullable<RenderedUnit["release"]>;

export interface LocatedHover {
  readonly markdown: string;
  /** How many lines of `markdown` precede the diff of a contested field. */
  readonly linesAboveDiff?: number | undefined;
  readonly range: Range | undefined;
  readonly actions: readonly HoverAction[];
  /** Text fixes for the findings at this position that are already computed. */
  readonly fixes: readonly Required<Pick<FileFix, "title" | "link">>[];
  /** The file offset at which the linked quick fixes are requested. */
  readonly fixLinksOffset: number;
  /** Set while the hover rests on a guess about how the file is deployed. */
  readonly question?: { readonly title: string; readonly link: ProposalLink | undefined };
}

/** A click that saves an entry in `.field-ownership.yaml`. */
export interface ProposalLink {
  readonly title: string;
  readonly entry: ProposedEntry;
}

/** The short-lived session in which a service plans a unit. */
export interface PlanningSession extends UnitPlanner, Pick<SessionHost, "open" | "filesChanged" | "dispose"> {
  /** Replaces the texts that the session has planned, so that the next plan analyzes only the edited objects. */
  update(subject: SessionSubject): TextUpdate;
}

/**
 * `otherObjects`: an object was added, removed or renamed. `unusable`: the edit reaches beyond its objects, as that of a
 * CRD does, and the session must be replaced.
 */
export type TextUpdate = "sameObjects" | "otherObjects" | "unusable";

/** What one session plans: manifests as they are written, and the wanted objects of a rendering. */
export interface SessionSubject {
  readonly inputs: readonly InputFileText[];
  readonly build?: { readonly rendered: RenderedUnit; isWanted(object: RenderedObject): boolean };
}

/** Tells a session what has changed. */
export interface SessionHost {
  open(file: SourceFile): void;
  change(uri: string, text: string, version: number): void;
  save(uri: string): void;
  close(uri: string): void;
  /** Sets the visible files. Only they trigger first reads and watches. */
  setVisible(uris: readonly string[]): void;
  /** Says whether the window has the focus. While it does, the objects of the other open files are read again too. */
  setFocused(isFocused: boolean): void;
  /** Returns the window-level settings, without workspace folder overrides. */
  settings(): Settings;
  configure(settings: Settings, folders?: readonly FolderSettings[]): void;
  /** Marks the workspace as trusted, which allows cluster access. */
  markWorkspaceTrusted(): void;
  /** Replaces the workspace folders. */
  setRoots(roots: readonly string[]): void;
  /** Replaces the set of approved connections. Other clusters are no longer contacted. */
  connect(identities: readonly string[]): void;
  /** Sets the context overrides chosen in the editor, keyed by the context that they replace. */
  setContextOverrides(contexts: Readonly<Record<string, string>>): void;
  /**
   * Rereads saved live objects, kustomizations, `.field-ownership.yaml` and CRDs. Without `changedPaths`, any file may
   * have changed.
   */
  filesChanged(changedPaths?: readonly string[]): void;
  /** A service for files that are not open, with this session's settings and connections. The caller disposes it. */
  createService(): OwnershipService;
  getServiceOptions(): SessionOptions;
  /**
   * Whether a file with these rules is compared with saved live objects, or with a cluster that the user has connected
   * to.
   */
  hasLiveObjects(file: string, rules: ResolvedProjectConfig | undefined): Promise<boolean>;
  /** Resolves once the repository is indexed and the units of the open files are rendered. */
  whenFilesAreRead(): Promise<void>;
  holdsLiveObjects(file: string): boolean;
  /** Invalidates all caches and rereads objects, schemas and files. */
  refresh(): void;
  /** Resolves when all permitted live reads for a visible file have succeeded or failed. */
  waitForLiveReads(uri: string): Promise<void>;
  /** Calls the listener when results for files change without an edit. Returns an unsubscribe function. */
  onRefresh(listener: (uris: readonly string[]) => void): () => void;
  /** Calls the listener when the kubeconfig leads to another context or cluster than the one that was asked. */
  onKubeconfigChange(listener: () => void): void;
  /** Calls the listener when the release of a visible file has a new revision. */
  onNewRevision(listener: () => void): void;
  dispose(): void;
}

/** Plans whole units, once their inputs are open and the live objects are read. */
export interface UnitPlanner {
  /**
   * Opens a rendered unit, or replaces its earlier rendering, and returns its URI. Only the wanted objects are
   * analyzed.
   */
  openRenderedUnit(rendered: RenderedUnit, isWanted: (object: RenderedObject) => boolean): string;
  readonly listLiveObjects: ListLiveObjects;
  /** Reads one object from the cluster of a file. */
  fetchLiveObject(file: string, key: ObjectKey): Promise<LiveLookupResult>;
  /**
   * Pauses the search of all kinds for a release's objects until the returned function is called. After `readRelease`,
   * that search is not needed.
   */
  pauseReleaseSearches(): () => void;
  /** Like `SessionHost.waitForLiveReads`, for all files of a unit. */
  waitForAllLiveReads(uris: readonly string[]): Promise<void>;
  /** Predicts a unit that consists of these open files and renderings. */
  planUnit(unit: ApplyUnit, uris: readonly string[], options: PlanOptions): Promise<PredictedUnit>;
  /**
   * Plans the deletion of objects that a generator, such as an ApplicationSet, no longer generates; undefined if there
   * are none. `planned` is the generator's own plan entry. If that is a deletion, all its objects go, apart from
   * `listedNames`. The cluster is listed once per session.
   */
  planUngenerated(
    request: {
      readonly unit: ApplyUnit;
      readonly generator: DeployerObjectInFile;
      readonly planned: PlannedObject;
      readonly listedNames?: ReadonlySet<string>;
    },
    options: PlanOptions,
  ): Promise<Plan | undefined>;
  /**
   * Like `EditorQueries.readReleaseAt`, for a named release in a file's cluster. `knownAnswer`: the result of a read
   * that the caller has made.
   */
  readRelease(
    uri: string,
    release: ReadableHelmRelease,
    knownAnswer?: StoredReleaseResult,
  ): Promise<string | undefined>;
}

/** The questions about open files that the command line asks too. */
export interface ObjectQueries {
  /**
   * Returns the plans of the units that a file belongs to or declares. A shared kustomize base gets one plan per
   * candidate overlay.
   */
  getPlans(uri: string, options?: PlanOptions): Promise<readonly Plan[]>;
  /** Returns the outline of the unit that applies a plain manifest with others, if there is one. */
  getEnclosingPlan(uri: string): Promise<Plan | undefined>;
  /** Resolves a resource name such as "deploy" to a kind, as kubectl would in the file's target cluster. */
  findKind(uri: string, resourceName: string): Promise<KindLookup>;
  /**
   * Predicts how a write request would change the live state of the object at an offset. Sends nothing to the cluster.
   */
  explainWriteAt(uri: string, offset: number, write: UserWriteRequest): Promise<ExplainedWrite>;
  /** Finds who deploys a live object, with their records in the file's target cluster. */
  readDeployingUnits(uri: string, object: LiveObjectWithSchema): Promise<readonly DeployingUnit[]>;
  /** Reads a live workload's rollouts from its revisions in the file's target cluster. */
  readRollouts(uri: string, object: LiveObjectWithSchema): Promise<readonly Rollout[]>;
}

/** A code lens above an object: the apply summary or the dry-run check. */
export interface LocatedLens {
  /** The object's range in the file. */
  readonly range: Range;
  readonly title: string;
  /** `unit` (an ID) and `object` select what to preview. Both are absent to preview everything in the file. */
  readonly unit?: string;
  readonly object?: ObjectKey;
  /** Set if the lens says that the apply fails. */
  readonly isFailure?: true;
  /** Set if the lens says that the user's changes delete or replace an object, or lose data. */
  readonly isDestructive?: true;
  /** Set if the lens only says that its object is unchanged. It is then shown only while that rests on unsaved text. */
  readonly isUnchanged?: true;
  /** Set if the lens only sums up conflicts that are all in this file. It gives way to the lenses of their fields. */
  readonly isOnlyConflicts?: true;
  /** What a click on the lens opens. */
  readonly opens: "preview" | "menu" | "releases";
  /** What the user can do about the verdict. Each is a lens of its own beside it. */
  readonly steps?: readonly LensStep[];
}

export type LensStep = { readonly title: string } & (
  | { readonly runs: "menu" | "releases" | "connect" }
  | { readonly runs: "toolSettings"; readonly setting: string }
  | ({ readonly runs: "useProposal" } & ProposalLink)
  /** Runs "Remove Fields I Don't Own" on the unit with this ID or, without `unit`, on the file that shows the lens. */
  | { readonly runs: "removeUnowned"; readonly unit?: string }
  /** The quick fix with this title at this offset. */
  | { readonly runs: "quickFix"; readonly fixTitle: string; readonly offset: number }
);

/** A write request that the user wants explained. */
export interface UserWriteRequest extends Omit<WriteRequest, "body"> {
  /** The request body as YAML or JSON. If absent, the object in the file is used. */
  readonly text?: string;
}

/** The predicted effect of a write, or why it can't be predicted. */
export type ExplainedWrite =
  { readonly snapshot: Snapshot; readonly explanation: WriteExplanation } | LiveObjectUnavailable;

/** The dry run for the user to confirm, or why none can be sent. */
export type DryRunProposal = PlannedDryRun | { readonly problem: string };

/** The answered dry runs of an editor. Its own session writes them, and those that plan in the background read them. */
export interface SharedDryRuns {
  readonly factsByObject: Map<string, DryRunFacts>;
  onChange(): void;
}

/** The cluster module's public interface. Failures are returned as states with a message. */

import type { DryRunOutcome, DryRunRequest } from "../../../shared/apply/dryRunOutcome.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { HelmRelease, ReleaseRevision } from "../../../shared/manifest/helmMetadata.ts";
import type { ObjectKey } from "../../../shared/manifest/model.ts";
import type {
  KubectlDefaults,
  LiveLookupResult,
  LiveSource,
  RefreshFailure,
} from "../../../shared/ownership/model/snapshot.ts";
import type { InstalledRelease } from "../../../shared/ownership/owners/installedReleases.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import type { StoredRelease } from "../files/releaseSecret.ts";

export type { SignIn, SignInFailure, SignInHost, SignInObserver } from "./config/signInHost.ts";
export type { ObjectKey };
export type ApiVersionKind = Pick<ObjectKey, "apiVersion" | "kind">;

/** Undefined if the cluster has no such kind, and a problem if it could not be asked. */
export type KindLookup = ApiVersionKind | { readonly problem: string } | undefined;

/** The result of reading one object. Failures are states, never exceptions. */
export type ObjectReadResult =
  | {
      readonly state: "live";
      readonly object: Value;
      readonly source: LiveSource;
      readonly readAt: number;
      /** Set if `maskSecret` has already replaced the object's Secret values, in this process. */
      readonly isMasked?: true;
    }
  | { readonly state: "absent"; readonly source: LiveSource }
  | {
      readonly state: "denied" | "signedOut" | "unreachable" | "slow" | "noSuchKind";
      readonly source: LiveSource;
      readonly message: string;
      readonly nextStep?: string;
    }
  | Extract<LiveLookupResult, { readonly state: "off" }>;

/** A kind as discovery and OpenAPI describe it. */
export interface ClusterKind {
  readonly namespaced: boolean;
  /** The plural resource name used in REST paths, for example "deployments". */
  readonly resource: string;
  readonly subresources: readonly string[];
  /** The supported verbs. A kind without "patch" can't be applied. */
  readonly verbs: readonly string[];
  /** The kind's schema; undefined if the server publishes none. */
  readonly type: SchemaType | undefined;
  /** All served versions of the kind; absent for built-in kinds or if discovery was incomplete. */
  readonly served?: readonly string[];
}

export interface ClusterTarget {
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly namespace: string | undefined;
  /** Set if the namespace comes from `.field-ownership.yaml` rather than a setting or flag. */
  readonly namespaceFrom?: "path";
  /** Set if the kubeconfig or context was chosen by workspace files rather than by the user. */
  readonly chosenBy?: WorkspaceClusterChoice;
  /**
   * Set if the user has switched to another context in the editor. The value is the context that would have been used
   * otherwise, or "" for the kubeconfig's current context. If set, live objects that are saved on disk are ignored, and
   * the cluster is read.
   */
  readonly insteadOf?: string;
  /** The identity that the user approved. No request is sent if the kubeconfig no longer matches it. */
  readonly identity?: string;
}

/** A choice of cluster that came with the files of a workspace. */
export interface WorkspaceClusterChoice {
  /** The origin of the choice: a workspace folder's settings or a `.field-ownership.yaml`. */
  readonly origin: string;
  /** What the workspace chose. `context` is a context in the user's own kubeconfig. */
  readonly of: "kubeconfig" | "context";
}

/** The origin of the default namespace. */
export type NamespaceSource = "setting" | "context" | "default" | "pod";

/** A target as resolved from its kubeconfig, without any request. */
export type TargetDescription =
  | {
      readonly context: string;
      readonly cluster: string;
      /** Address of the API server. */
      readonly server: string;
      /** The default namespace for objects without one. */
      readonly namespace: string;
      readonly namespaceFrom: NamespaceSource;
      /** How many contexts the kubeconfig has. */
      readonly contexts: number;
      readonly reach: ConnectionDetails;
      /** A digest of the programs, files and hosts that a request involves. Signing in again doesn't change it. */
      readonly identity: string;
    }
  | TargetProblem;

/** Why a target cannot be used. Without `nextStep`, the cure is to correct the kubeconfig. */
export interface TargetProblem {
  readonly problem: string;
  readonly nextStep?: string;
}

/** The result of each read from a target that cannot be used. */
export function toOffAnswer({ problem, nextStep }: TargetProblem): Extract<ObjectReadResult, { state: "off" }> {
  return { state: "off", message: problem, nextStep: nextStep ?? "Correct the kubeconfig" };
}

/** What a request involves besides the server, shown to the user before connecting. */
export interface ConnectionDetails {
  /** Address of the proxy, without user and password. */
  readonly proxy: string | undefined;
  /** False if TLS verification is off, so that the server could be impersonated. */
  readonly checksCertificate: boolean;
  /** The credential plugin, with the names of the environment variables that the kubeconfig sets for it. */
  readonly runs:
    | { readonly program: string; readonly args: readonly string[]; readonly env: readonly string[] }
    | undefined;
  /** Files of certificates, keys and tokens. */
  readonly reads: readonly string[];
  /** The kubeconfig files that define the target. */
  readonly kubeconfigs: readonly string[];
}

/** Receives a watched object's events. Never called after the watch is stopped. */
export interface WatchListener {
  /** Called when the object is created, modified or deleted. */
  onAnswer(answer: ObjectReadResult): void;
  /** Reports whether the latest event or read is known to be current. Initially it is not. */
  onFreshnessChange(isFresh: boolean): void;
  /** Called when the watch is refused or ends permanently. A later attempt may succeed. */
  onEnded(): void;
  /**
   * Set by a listener that needs every version of the object. A broken watch then resumes where it stopped, if the
   * server allows.
   */
  readonly history?: WatchHistoryListener;
}

export interface WatchHistoryListener {
  /**
   * Called when the watch breaks. `reason` never includes text from the server, because such text could quote a Secret.
   */
  onInterrupted(interruption: { readonly isPermanent: boolean; readonly reason: string }): void;
  /**
   * Called when the watch starts from the object's current state instead of resuming. The listener may then have missed
   * versions of the object that precede the next event.
   */
  onRestart(): void;
}

/** A cluster that has answered before gave no answer to a read, so nothing that was read from it is known to hold. */
export interface Outage {
  readonly failure: RefreshFailure;
  affects(target: ClusterTarget): boolean;
}

/** How many objects one cluster client watches by name at a time. */
export const maxWatches = 32;

export type { DryRunRequest };

/** The result of a dry run. `denied`: the user lacks permission, and the object was not sent. */
export type DryRunAnswer =
  | { readonly state: "answered"; readonly outcome: DryRunOutcome }
  | {
      readonly state: "denied" | "signedOut" | "unreachable" | "slow" | "noSuchKind" | "off";
      readonly message: string;
    };

/** The cluster facts that a Helm chart reads from `.Capabilities`. An absent property is unknown. */
export interface HelmCapabilities {
  /** The server's version, such as "v1.34.3". */
  readonly kubeVersion?: string;
  /** The served group-versions and kinds, such as "apps/v1" and "apps/v1/Deployment". */
  readonly apiVersions?: readonly string[];
  readonly helm?: DeployersHelm | undefined;
}

/** The Helm that a controller renders with. */
export interface DeployersHelm {
  readonly tool: string;
  readonly major: number;
}

/** One revision of a release, from the labels of its Secret. */
export type { ReleaseRevision };

/** The last deployed release, including Secret values, or an error with advice. */
export type StoredReleaseResult = StoredRelease | ReleaseProblem;

export interface ReleaseProblem {
  readonly problem: string;
  /** `unreadable`: the request failed, or the Secret is damaged or too large. Absent if no request was sent. */
  readonly cause?: "denied" | "absent" | "unreadable";
  /** Set if the release is unreadable because the request failed. */
  readonly isUnanswered?: true;
}

export type { StoredRelease };

export interface ReleaseQuery extends HelmRelease {
  readonly withValues?: boolean;
  /** Set if a controller deploys the release. It keeps that in Secrets, whatever the user's `HELM_DRIVER` says. */
  readonly isOfController?: true;
}

/**
 * The purpose of a search for a Helm release's live objects. An `existence` search stops at the first object that it
 * finds. A `prefetch` search only fills the cache while the chart is being rendered. Those two give up early if RBAC
 * forbids some of the list requests.
 */
export type ReleaseSearch =
  | { readonly purpose: "deletions"; readonly renderedKeys: readonly ObjectKey[] }
  | { readonly purpose: "existence" | "prefetch" };

/** The live objects that carry a release's annotations, and the kinds that could not be searched. */
export type ReleaseObjects =
  | {
      readonly objects: readonly ObjectKey[];
      readonly unlistedKinds: readonly string[];
      /** The kinds that were left out to bound the number of requests. */
      readonly unsearchedKinds?: readonly string[];
      /** Why a list request failed, unless that was for lack of permission. */
      readonly failure?: string;
    }
  | ListFailure;

/**
 * Writes a user-visible log line about cluster requests, failures or skipped checks. Must never receive Secret values,
 * credentials or kubeconfig content.
 */
export type Log = (level: "error" | "warn" | "info" | "debug", text: string) => void;

/** A custom resource that this code lists by name, such as Argo CD's Applications. */
export interface ListableCustomResource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly usualNamespace: string;
  /** Asks for whole objects, apart from managedFields, instead of their metadata and spec. */
  readonly isWhole?: true;
  readonly keepsManagedFields?: true;
  /** Asks only whether an object exists. The list has at most one, without content, and a 404 proves nothing. */
  readonly isProbe?: true;
  readonly labelSelector?: string;
  /** Asks for one page of this size. The list may then be partial. */
  readonly maxItems?: number;
  /** Replaces each object as it arrives by a small one, so that the list may be long. */
  readonly shrink?: (object: Value) => Value;
}

/** A resource's objects, or why they could not be read. Only a list with `maxItems` can be partial. */
export type ObjectList = { readonly objects: readonly Value[]; readonly isPartial?: boolean } | ListFailure;

export interface ListFailure {
  readonly problem: string;
  /** Set if the user lacks permission, so that listing a single namespace may still work. */
  readonly isDenied?: true;
  /** Set if the cluster was asked and gave no usable answer, so that another attempt may succeed. */
  readonly isUnanswered?: true;
}

/** A kind that can be listed, at its preferred version. */
export interface ServedKind extends ApiVersionKind, Pick<ClusterKind, "namespaced" | "resource" | "verbs"> {
  readonly subresources?: readonly string[];
  readonly shortNames?: readonly string[];
}

/** The result of API discovery: the kinds that a cluster serves, and the API versions that could not be discovered. */
export interface ServedApis {
  readonly kinds: readonly ServedKind[];
  readonly kindNamesByApiVersion: ReadonlyMap<string, ReadonlySet<string>>;
  /** The API versions whose kinds are unknown, such as those of an aggregated API server that is down. */
  readonly undiscoveredVersions: readonly string[];
}

export interface MetadataQuery {
  readonly kind: ServedKind;
  /** Undefined for all namespaces, and for a cluster-scoped kind. */
  readonly namespace: string | undefined;
  readonly labelSelector: string | undefined;
  /** Keeps the value of kubectl's last-applied annotation, except on a Secret. */
  readonly keepsLastApplied?: boolean;
}

/**
 * Why a list is incomplete. `message` includes text from the server only if the cause is `invalid-selector`. For other
 * causes, the server's text could quote an object.
 */
export interface MetadataListFailure {
  readonly cause: "not-permitted" | "unreachable" | "too-large" | "invalid-selector";
  readonly message: string;
}

/**
 * Receives one page of a list. The objects have only metadata, and their annotation values are emptied. If the handler
 * returns a failure, no further page is read.
 */
export type MetadataPageHandler = (objects: readonly Value[]) => MetadataListFailure | undefined;

/** Reads the metadata of whole kinds. Nothing is cached. */
export interface ClusterSurvey {
  discover(signal: AbortSignal): Promise<ServedApis | { readonly problem: string }>;
  /** Resolves to undefined only if every page was handled. */
  listMetadata(
    query: MetadataQuery,
    onPage: MetadataPageHandler,
    signal: AbortSignal,
  ): Promise<MetadataListFailure | undefined>;
}

export interface Cluster {
  /** Resolves a target from the kubeconfig alone, without sending a request or running a program. */
  describe(target: ClusterTarget): TargetDescription;
  /**
   * Lists context names alphabetically; undefined selects the default kubeconfig. Sends no request and runs no program.
   */
  listContexts(kubeconfig: string | undefined): readonly string[];
  /**
   * Reads an object. Concurrent reads of it share one request, and many reads of one collection within a tick use LIST.
   * At most 4 requests run at once, newest first.
   */
  get(target: ClusterTarget, key: ObjectKey, signal: AbortSignal): Promise<ObjectReadResult>;
  /** Moves a pending read to the front of the queue. */
  prioritize(target: ClusterTarget, key: ObjectKey): void;
  /** Watches an object, if permitted, until the returned function is called. At most 32 watches run at once. */
  watch(target: ClusterTarget, key: ObjectKey, listener: WatchListener): () => void;
  /**
   * Returns a kind's scope, subresources and schema; undefined if the cluster doesn't know the kind or is unavailable.
   */
  kind(target: ClusterTarget, apiVersion: string, kind: string, signal: AbortSignal): Promise<ClusterKind | undefined>;
  /**
   * Resolves a resource name such as `widgets` or `widgets.shop.example.org` as kubectl does; undefined if there is no
   * match.
   */
  findKindByName(target: ClusterTarget, name: string, signal: AbortSignal): Promise<KindLookup>;
  /** Returns the server's version and API versions for Helm; empty if the cluster is unavailable. */
  getCapabilities(target: ClusterTarget, signal: AbortSignal): Promise<HelmCapabilities>;
  /** Sends a dry-run apply. Call only at the user's request. */
  dryRun(target: ClusterTarget, key: ObjectKey, request: DryRunRequest, signal: AbortSignal): Promise<DryRunAnswer>;
  /**
   * Lists the Helm releases in all namespaces, or in the target's namespace if listing all is forbidden. Releases are
   * recognized from the metadata of objects of the most common kinds. Undefined if a request fails.
   */
  listHelmReleases(target: ClusterTarget, signal: AbortSignal): Promise<readonly InstalledRelease[] | undefined>;
  /** Finds the live objects of a Helm release by listing metadata only. */
  findReleaseObjects(
    target: ClusterTarget,
    release: HelmRelease,
    search: ReleaseSearch,
    signal: AbortSignal,
  ): Promise<ReleaseObjects>;
  /** Whether a Helm release exists, found by listing metadata only; undefined if that is unknown. */
  hasRelease(target: ClusterTarget, release: ReleaseQuery, signal: AbortSignal): Promise<boolean | undefined>;
  /**
   * Lists a Helm release's revisions, oldest first, by listing metadata only; undefined if the user may not list
   * its Secrets, or no cluster is asked.
   */
  listReleaseRevisions(
    target: ClusterTarget,
    release: ReleaseQuery,
    signal: AbortSignal,
  ): Promise<readonly ReleaseRevision[] | ListFailure | undefined>;
  /** Reads a Helm release from its Secret in `release.namespace`. Call only at the user's request. */
  readStoredRelease(target: ClusterTarget, release: ReleaseQuery, signal: AbortSignal): Promise<StoredReleaseResult>;
  /**
   * Lists the metadata and spec of a resource's objects in `namespace`, or else in all. A resource that is not served
   * has none.
   */
  listObjects(
    target: ClusterTarget,
    resource: ListableCustomResource,
    namespace: string | undefined,
    signal: AbortSignal,
  ): Promise<ObjectList>;
  /**
   * Lists the readable namespaces that have an object of this kind and name, or returns undefined if a request
   * fails. A `Cluster` lacks this method if it serves saved or simulated objects.
   */
  findNamespaces?(target: ClusterTarget, key: ObjectKey, signal: AbortSignal): Promise<readonly string[] | undefined>;
  /**
   * Creates a reader for the metadata of whole kinds, without sending a request yet. A `Cluster` lacks this method if
   * it serves saved or simulated objects, or if it is wrapped by the editor's consent check.
   */
  openSurvey?(target: ClusterTarget): ClusterSurvey | { readonly problem: string };
  /**
   * Calls the listener when a cluster stops answering, and not again before that cluster has answered. A `Cluster` lacks
   * this method if it serves saved or simulated objects.
   */
  onOutage?(listener: (outage: Outage) => void): void;
  /** Invalidates cached discovery and schemas. */
  refresh(): void;
  dispose(): void;
}

/** The defaults of `kubectl apply` in the user's kuberc, with the namespace of objects that name none. */
export interface KubercDefaults extends KubectlDefaults {
  readonly namespace?: string | undefined;
}

/** The cluster module's public interface. Failures are returned as states with a message. */
import type { Value, ValueMap } from "../../shared/fieldpath/value.ts";
import type { DryRunOutcome, LiveAnswer, LiveSource } from "../../shared/ownership/snapshot.ts";
import type { SchemaType } from "../../shared/schema/model.ts";

/** Identifies an object. An undefined namespace means the context's default. */
export interface ObjectKey {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

export type KindName = Pick<ObjectKey, "apiVersion" | "kind">;

/** The result of reading one object. Failures are states, never exceptions. */
export type ClusterAnswer =
  | { readonly state: "live"; readonly object: Value; readonly source: LiveSource; readonly readAt: number }
  | { readonly state: "absent"; readonly source: LiveSource }
  | {
      readonly state: "denied" | "signedOut" | "unreachable" | "slow" | "noSuchKind";
      readonly source: LiveSource;
      readonly message: string;
    }
  | Extract<LiveAnswer, { readonly state: "off" }>;

/** A kind as discovery and OpenAPI describe it. */
export interface ClusterKind {
  readonly namespaced: boolean;
  /** Path of the resource, for example "deployments". */
  readonly resource: string;
  readonly subresources: readonly string[];
  /** The supported verbs. A kind without "patch" can't be applied. */
  readonly verbs: readonly string[];
  /** Undefined where the server publishes no schema for it. */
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
  /** The workspace chose the kubeconfig or the context, not the user. */
  readonly chosenBy?: WorkspaceChoice;
  /** The context that the user overrode in the editor ("" for the current one). If set, saved objects are ignored. */
  readonly insteadOf?: string;
  /** The identity that the user approved. No request is sent if the kubeconfig no longer matches it. */
  readonly identity?: string;
}

/** A choice of cluster that came with the files of a workspace. */
export interface WorkspaceChoice {
  /** The origin of the choice: a workspace folder's settings or a `.field-ownership.yaml`. */
  readonly origin: string;
  /** What the workspace chose. `context` is a context in the user's own kubeconfig. */
  readonly of: "kubeconfig" | "context";
}

/** The origin of the default namespace. */
export type NamespaceFrom = "setting" | "context" | "default" | "pod";

/** A target as resolved from its kubeconfig, without any request. */
export type TargetDescription =
  | {
      readonly context: string;
      readonly cluster: string;
      /** Address of the API server. */
      readonly server: string;
      /** The default namespace for objects without one. */
      readonly namespace: string;
      readonly namespaceFrom: NamespaceFrom;
      /** How many contexts the kubeconfig has. */
      readonly contexts: number;
      readonly reach: Reach;
      /** A digest of the programs, files and hosts that a request involves. Signing in again doesn't change it. */
      readonly identity: string;
    }
  | { readonly problem: string };

/** What a request involves besides the server, shown to the user before connecting. */
export interface Reach {
  /** Address of the proxy, without user and password. */
  readonly proxy: string | undefined;
  /** False if TLS verification is off, so that the server could be impersonated. */
  readonly checksCertificate: boolean;
  /** The credential plugin, with the names of the environment variables that the kubeconfig sets for it. */
  readonly runs: { readonly program: string; readonly args: readonly string[]; readonly env: readonly string[] } | undefined;
  /** Files of certificates, keys and tokens. */
  readonly reads: readonly string[];
  /** The kubeconfig files that define the target. */
  readonly kubeconfigs: readonly string[];
}

/** Receives a watched object's events. Never called after the watch is stopped. */
export interface WatchListener {
  /** Called when the object is created, modified or deleted. */
  answer(answer: ClusterAnswer): void;
  /** Reports whether the latest event or read is known to be current. Initially it is not. */
  fresh(isFresh: boolean): void;
  /** Called when the watch is refused or ends permanently. A later attempt may succeed. */
  ended(): void;
}

/** A server-side apply with `dryRun=All`. */
export interface DryRun {
  /** The complete object to send, including Secret values. */
  readonly object: Value;
  readonly manager: string;
  readonly force: boolean;
  /** There is no live object: the apply would create it. */
  readonly creates: boolean;
}

/** The result of a dry run. `denied`: the user lacks permission, and the object was not sent. */
export type DryRunAnswer =
  | { readonly state: "answered"; readonly outcome: DryRunOutcome }
  | { readonly state: "denied" | "signedOut" | "unreachable" | "slow" | "noSuchKind" | "off"; readonly message: string };

/** What a chart can ask about its cluster. An absent part is unknown. */
export interface Capabilities {
  /** Such as "v1.34.3". */
  readonly kubeVersion?: string;
  /** Such as "apps/v1" and "apps/v1/Deployment". */
  readonly apiVersions?: readonly string[];
}

/** A Helm release, as named in its objects' tracking annotations. */
export interface HelmRelease {
  readonly name: string;
  readonly namespace: string;
}

/** A release whose objects are in the cluster. */
export interface SeenRelease extends HelmRelease {
  /** The `helm.sh/chart` label of one of its objects, such as "shop-1.2.0". */
  readonly chart: string | undefined;
}

/** The last deployed release, including Secret values, or an error with advice. */
export type ReleaseAnswer = StoredRelease | { readonly problem: string };

export interface StoredRelease {
  readonly manifest: string;
  /** Its `apply_method` is `ssa`. Helm 3 writes none. */
  readonly isServerSide?: true;
  /** Present only on request. They may be secret. */
  readonly values?: { readonly supplied: ValueMap; readonly chartDefaults: ValueMap };
}

export interface ReleaseQuery extends HelmRelease {
  readonly withValues?: boolean;
}

/** The live objects that carry a release's annotations, and the kinds that could not be searched. */
export type ReleaseObjects =
  | { readonly objects: readonly ObjectKey[]; readonly unlistedKinds: readonly string[] }
  | { readonly problem: string };

/**
 * Writes a user-visible log line about cluster requests, failures or skipped checks. Must never receive Secret values,
 * credentials or kubeconfig content.
 */
export type Log = (level: "error" | "warn" | "info" | "debug", text: string) => void;

/** A custom resource that this code lists by name, such as Argo CD's Applications. */
export interface ListedResource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly usualNamespace: string;
}

export interface Cluster {
  /** Reads the kubeconfig; requests nothing and executes nothing. */
  describe(target: ClusterTarget): TargetDescription;
  /** Lists context names alphabetically; undefined selects the default kubeconfig. Sends no request and runs no program. */
  contexts(kubeconfig: string | undefined): readonly string[];
  /**
   * Reads an object. Concurrent reads of it share one request, and many reads of one collection within a tick use LIST. At most 4
   * requests run at once, newest first.
   */
  get(target: ClusterTarget, key: ObjectKey, signal: AbortSignal): Promise<ClusterAnswer>;
  /** Moves a pending read to the front of the queue. */
  prioritize(target: ClusterTarget, key: ObjectKey): void;
  /** Watches an object, if permitted, until the returned function is called. At most 32 watches run at once. */
  watch(target: ClusterTarget, key: ObjectKey, listener: WatchListener): () => void;
  /** Scope, subresources and schema of a kind; undefined where the cluster does not know it or cannot be asked. */
  kind(target: ClusterTarget, apiVersion: string, kind: string, signal: AbortSignal): Promise<ClusterKind | undefined>;
  /** Resolves a resource name such as `widgets` or `widgets.shop.example.org` as kubectl does; undefined if there is no match. */
  findKindByName(target: ClusterTarget, name: string, signal: AbortSignal): Promise<KindName | undefined>;
  /** Empty where the cluster cannot be asked. */
  capabilities(target: ClusterTarget, signal: AbortSignal): Promise<Capabilities>;
  /** Sends a dry-run apply. Call only at the user's request. */
  dryRun(target: ClusterTarget, key: ObjectKey, request: DryRun, signal: AbortSignal): Promise<DryRunAnswer>;
  /** Lists the releases named on Deployments in all listable namespaces. Call only when the user is choosing a release. */
  helmReleases(target: ClusterTarget, signal: AbortSignal): Promise<readonly SeenRelease[]>;
  /** Lists metadata only. `namespaces`: those of the release's objects. */
  releaseObjects(target: ClusterTarget, release: HelmRelease, namespaces: readonly string[], signal: AbortSignal): Promise<ReleaseObjects>;
  /** Reads the Secret of a Helm release, in `release.namespace`. Only where a user asks for it. */
  releasedManifest(target: ClusterTarget, release: ReleaseQuery, signal: AbortSignal): Promise<ReleaseAnswer>;
  /** The metadata and spec of all its objects; none where they cannot all be listed. */
  listObjects(target: ClusterTarget, resource: ListedResource, signal: AbortSignal): Promise<readonly Value[]>;
  /** Invalidates cached discovery and schemas. */
  refresh(): void;
  dispose(): void;
}

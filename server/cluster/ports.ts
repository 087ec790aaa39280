/** What other rooms know of clusters: their questions, and answers that are states with a sentence. */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { DryRunOutcome, LiveAnswer, LiveSource } from "../../shared/ownership/snapshot.ts";
import type { SchemaType } from "../../shared/schema/model.ts";

/** Which object of which kind. An absent namespace is the context's. */
export interface ObjectKey {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

export type KindName = Pick<ObjectKey, "apiVersion" | "kind">;

/** What a cluster says of one object: an answer or a state, never an exception. */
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
  /** What may be done to it at all. Without "patch" nobody applies it. */
  readonly verbs: readonly string[];
  /** Undefined where the server publishes no schema for it. */
  readonly type: SchemaType | undefined;
  /** All versions at which the server serves the kind; absent for built-in kinds, and where it did not tell of all. */
  readonly served?: readonly string[];
}

export interface ClusterTarget {
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly namespace: string | undefined;
  /** The namespace is from a `.field-ownership.yaml`; else, where there is one, from a setting or flag. */
  readonly namespaceFrom?: "path";
  /** The workspace chose the kubeconfig or the context, not the user. */
  readonly chosenBy?: WorkspaceChoice;
  /** The user chose the context in the editor, in place of this one ("": the current one): saved objects don't count then. */
  readonly insteadOf?: string;
  /** What the user agreed to: where the kubeconfig says anything else by now, nothing is asked. */
  readonly identity?: string;
}

/** A choice of cluster that came with the files of a workspace. */
export interface WorkspaceChoice {
  /** The folder whose settings say so, or the `.field-ownership.yaml`. */
  readonly place: string;
  /** `context`: one of the user's own kubeconfig. */
  readonly of: "kubeconfig" | "context";
}

/** Where the namespace of objects that name none comes from. */
export type NamespaceFrom = "setting" | "context" | "default" | "pod";

/** What a target means, as its kubeconfig says it: known without a request. */
export type TargetDescription =
  | {
      readonly context: string;
      readonly cluster: string;
      /** Address of the API server. */
      readonly server: string;
      /** Of objects that name none. */
      readonly namespace: string;
      readonly namespaceFrom: NamespaceFrom;
      /** How many contexts the kubeconfig has. */
      readonly contexts: number;
      readonly reach: Reach;
      /** Digest of everything that decides what a request runs, reads and reaches; the same after a new sign-in. */
      readonly identity: string;
    }
  | { readonly problem: string };

/** What a request involves besides the server: the user is told before connecting. */
export interface Reach {
  /** Address of the proxy, without user and password. */
  readonly proxy: string | undefined;
  /** False: anybody could answer in the server's place. */
  readonly checksCertificate: boolean;
  /** The program that signs in, with the names of what the kubeconfig puts into its environment. */
  readonly runs: { readonly program: string; readonly args: readonly string[]; readonly env: readonly string[] } | undefined;
  /** Files of certificates, keys and tokens. */
  readonly reads: readonly string[];
  /** The files that say all this. */
  readonly kubeconfigs: readonly string[];
}

/** Who is told about a watched object. Never called after the watch was stopped. */
export interface WatchListener {
  /** The object is another, came or went. */
  answer(answer: ClusterAnswer): void;
  /** Whether what was told, or read since the watch began, is certain to be the newest. Until told so it is not. */
  fresh(isFresh: boolean): void;
  /** It cannot be watched, or not any more; asking again later may help. */
  ended(): void;
}

/** An apply that is only tried: `dryRun=All`. */
export interface DryRun {
  /** Whole, as it would be sent, the values of Secrets included. */
  readonly object: Value;
  readonly manager: string;
  readonly force: boolean;
  /** There is no live object: the apply would create it. */
  readonly creates: boolean;
}

/** What came of it. `denied`: the right to try is missing, and nothing was sent. */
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

/** A release of Helm, as its objects are marked with it. */
export interface HelmRelease {
  readonly name: string;
  readonly namespace: string;
}

/** A release whose objects are in the cluster. */
export interface SeenRelease extends HelmRelease {
  /** The label `helm.sh/chart` of one of them, such as "shop-1.2.0". */
  readonly chart: string | undefined;
}

/** What Helm deployed last with a release, the values of Secrets included; or why nobody can tell, with what to do. */
export type ReleaseAnswer = StoredRelease | { readonly problem: string };

export interface StoredRelease {
  readonly manifest: string;
  /** Its `apply_method` is `ssa`. Helm 3 writes none. */
  readonly isServerSide?: true;
}

/** The live objects that carry a release's annotations, and the kinds that could not be searched. */
export type ReleaseObjects =
  | { readonly objects: readonly ObjectKey[]; readonly unlistedKinds: readonly string[] }
  | { readonly problem: string };

/**
 * A line for the log, where a user finds out what was asked of a cluster, what failed and why something is not checked.
 * Never a Secret's value, a credential or the content of a kubeconfig.
 */
export type Log = (level: "error" | "warn" | "info" | "debug", text: string) => void;

/** The cluster as the session sees it. Reads only. */
/** A custom resource that our own code names. */
export interface ListedResource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly usualNamespace: string;
}

export interface Cluster {
  /** Reads the kubeconfig; requests nothing and executes nothing. */
  describe(target: ClusterTarget): TargetDescription;
  /** The names of a kubeconfig's contexts, in alphabetical order; undefined: kubectl's own. Requests nothing and executes nothing. */
  contexts(kubeconfig: string | undefined): readonly string[];
  /**
   * The object as it is now. Single flight per object; many of one kind and namespace that are asked for within a tick come by LIST;
   * at most 4 requests at a time, what was asked last first.
   */
  get(target: ClusterTarget, key: ObjectKey, signal: AbortSignal): Promise<ClusterAnswer>;
  /** Somebody waits for this answer: where it is under way it goes before the others. */
  prioritize(target: ClusterTarget, key: ObjectKey): void;
  /** Tells what happens to the object, as far as it may be watched, until stopped. At most 32 watches at a time. */
  watch(target: ClusterTarget, key: ObjectKey, listener: WatchListener): () => void;
  /** Scope, subresources and schema of a kind; undefined where the cluster does not know it or cannot be asked. */
  kind(target: ClusterTarget, apiVersion: string, kind: string, signal: AbortSignal): Promise<ClusterKind | undefined>;
  /** The kind that kubectl would take for this name, such as `widgets` or `widgets.shop.example.org`; undefined where the cluster tells of none. */
  kindCalled(target: ClusterTarget, name: string, signal: AbortSignal): Promise<KindName | undefined>;
  /** Empty where the cluster cannot be asked. */
  capabilities(target: ClusterTarget, signal: AbortSignal): Promise<Capabilities>;
  /** Asks the server what it would do with an apply, without doing it. Only where a user wants to know. */
  dryRun(target: ClusterTarget, key: ObjectKey, request: DryRun, signal: AbortSignal): Promise<DryRunAnswer>;
  /** The releases that Deployments are marked with, in all namespaces that the user may list; only where a user wants to choose one. */
  helmReleases(target: ClusterTarget, signal: AbortSignal): Promise<readonly SeenRelease[]>;
  /** Lists metadata only. `namespaces`: those of the release's objects. */
  releaseObjects(target: ClusterTarget, release: HelmRelease, namespaces: readonly string[], signal: AbortSignal): Promise<ReleaseObjects>;
  /** Reads the Secret of a Helm release, in `release.namespace`. Only where a user asks for it. */
  releasedManifest(target: ClusterTarget, release: HelmRelease, signal: AbortSignal): Promise<ReleaseAnswer>;
  /** The metadata and spec of all its objects; none where they cannot all be listed. */
  listObjects(target: ClusterTarget, resource: ListedResource, signal: AbortSignal): Promise<readonly Value[]>;
  /** Kinds may have come, gone or changed: the next question about one asks the server. */
  refresh(): void;
  dispose(): void;
}

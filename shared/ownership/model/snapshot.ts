import { withoutNullClaimTimestamps } from "../../apply/liveObject.ts";
import { decodeManagedFields } from "../../apply/managedFields.ts";
import type { ManagedFieldsEntry, ObjectWithManagedFields } from "../../apply/model.ts";
import { type FieldPath, fieldPath } from "../../fieldpath/pathElement.ts";
import { type FieldSet, has } from "../../fieldpath/set.ts";
import { stringAt, type Value } from "../../fieldpath/value.ts";
import { managedByLabel } from "../../manifest/helmMetadata.ts";
import type { ManifestDocument, ManifestObject, ObjectKey, UndeployedFile } from "../../manifest/model.ts";
import type { ConfigurableRole, DataKindSettings } from "../../manifest/pathRules.ts";
import type { SchemaType } from "../../schema/model.ts";
import type { PodPolicies } from "./admission.ts";
import type { ApplyPolicy, PrunedObject, ReleaseUninstall } from "./applyPolicy.ts";
import type { ApplierConfidence } from "./confidence.ts";
import type { Severity } from "./finding.ts";
import type { AppliedRevisions, CommitHistory, EarlierVersions, LastFill, WorkloadRevision } from "./history.ts";
import type { NextStep } from "./nextStep.ts";
import type { ReleaseState } from "./releaseState.ts";
import type { RenderFacts } from "./renderFacts.ts";

/** The immutable input of features, rules and fixes: one manifest object, at one text version and one live version. */
export interface Snapshot {
  readonly document: ManifestDocument;
  readonly object: ManifestObject;
  readonly live: LiveLookupResult;
  readonly kind: KindInfo;
  readonly applier: Applier;
  /** How the deployer applies this object; absent for kubectl and unknown tools. */
  readonly policy?: ApplyPolicy | undefined;
  /** If the applier is undecided, the apply policy of each possible applier, in the order of `applier.possible`. */
  readonly possiblePolicies?: readonly (ApplyPolicy | undefined)[];
  /** For a new object: the live objects of the same kind that its apply unit applied earlier and no longer contains. */
  readonly replaces?: readonly PrunedObject[];
  /**
   * Set by `getDecisiveSnapshot` if this snapshot predicts a creation that follows the deployer's deletion of the live
   * object. If a refused dry run caused the deletion, `refusedSnapshot` is the snapshot of that dry run.
   */
  readonly deletedFirst?: {
    readonly live: Value;
    readonly because: string;
    readonly refusedSnapshot: Snapshot | undefined;
  };
  /**
   * Set if this snapshot predicts only kubectl's first request, without its migration from client-side apply.
   * `refusedPaths` are the fields for which the server refuses the second one.
   */
  readonly skippedMigration?: { readonly refusedPaths: readonly FieldPath[] };
  /**
   * For a deployment hook: the live object of the same name that the hook's last run left behind. The hook itself is
   * predicted as a new object.
   */
  readonly formerHook?: Value | undefined;
  /**
   * Set if the object declares a Helm release, and this change makes the deployer uninstall that release.
   * `deletedObjects` lists only the objects whose kinds can hold data. `isUnreadable` is set if nothing can list them.
   */
  readonly reinstall?:
    | (ReleaseUninstall & {
        readonly deletedObjects: readonly UninstalledObject[];
        readonly isUnreadable?: boolean | undefined;
      })
    | undefined;
  /**
   * Set if the object was rendered from a kustomization or chart. `as deployed`: including what Flux or Argo CD adds.
   * `alone`: from the kustomization's or chart's own files only.
   */
  readonly rendered?: "as deployed" | "alone";
  readonly renderFacts?: RenderFacts;
  /** Set if the deployer substitutes variables in the object, whether or not the object has any now. */
  readonly hasDeployerVariables?: true;
  /** The live texts that were filled in for the object's placeholders. They may be secret, and are not for output. */
  readonly filledTexts?: readonly string[];
  readonly lastFill?: LastFill | undefined;
  /** A workload's revisions, newest first. They are read only for a difference that nothing else explains. */
  readonly revisions?: readonly WorkloadRevision[] | undefined;
  /** The keys and variables that a saved live object hides. It has the manifest's values for them. */
  readonly unsavedValueNames?: readonly string[];
  /** The object in known earlier versions of the file. Lazy, because it is needed only when a field is missing. */
  readonly earlier?: EarlierVersions;
  /**
   * The object's history in Git. Read only for files and units with a finding that depends on the last applied version.
   */
  readonly committed?: () => CommitHistory | undefined;
  /** How many objects of the same apply have a change with this id (`identifyChange`). Lazy, since few objects ask. */
  readonly countObjectsWithChange?: (changeId: string) => number;
  /** The commits that were last applied, according to the status of the live Kustomization or Application. */
  readonly appliedRevisions?: AppliedRevisions | undefined;
  /** What the user's kubectl adds to a printed `kubectl apply`. */
  readonly kubectlDefaults?: KubectlDefaults | undefined;
  /** Absent if nothing is known of a Helm release. */
  readonly release?: ReleaseState | undefined;
  /** For a custom resource with managedFields entries at other versions: its CRD in the cluster, if that was read. */
  readonly liveCrd?: Value | undefined;
  /** The units of other tools that have deployed the object. */
  readonly otherUnits?: readonly RetirableUnit[] | undefined;
  /**
   * The field managers that are not in the table of known managers, but are evidently controllers, judging by their
   * managedFields entries in any loaded object.
   */
  readonly evidentControllers?: readonly string[] | undefined;
  readonly sharedWith?: CompetingUnit | undefined;
  /**
   * The Flux object, such as "HelmRelease shop/web", that upgrades the same release as the user's helm command. Set on
   * only one object of the release.
   */
  readonly upgradingHelmRelease?: string | undefined;
  /**
   * The name of another Helm release whose last manifest has the object, although the object's annotations may not show
   * that.
   */
  readonly otherListingRelease?: string | undefined;
  /** For an ExternalSecret: the Secret whose data it is about to replace. */
  readonly replacedSecret?: LiveLookupResult | undefined;
  /**
   * For a Secret that an ExternalSecret has written but does not own: the live ExternalSecret. Its creation policy
   * decides whether the keys that other managers wrote into the Secret are kept.
   */
  readonly writingExternalSecret?: LiveLookupResult | undefined;
  readonly undeployed?: UndeployedFile | undefined;
  /**
   * Why the namespace rejects new objects. Set only without a live object, which would prove that the namespace exists.
   */
  readonly namespaceProblem?: "missing" | "terminating";
  /**
   * For a PersistentVolumeClaim whose size increases: whether its StorageClass allows volume expansion. `pending` means
   * that the StorageClass in the cluster does not allow it, but the version in the repository does.
   */
  readonly storageClass?: "expands" | "fixed" | "missing" | "pending" | "unread" | undefined;
  /**
   * The result of a server-side dry run of the current manifest text, if the server accepted it. `object` is the
   * server's response, and `changedPaths` are the fields whose sent values admission changed.
   */
  readonly dryRun?:
    | { readonly warnings: readonly string[]; readonly changedPaths: readonly FieldPath[]; readonly object: Value }
    | undefined;
  /** For a workload: its autoscaler among the checked files, such as "HorizontalPodAutoscaler web". */
  readonly scalerName?: string | undefined;
  /** For a workload: an autoscaler among the checked files that may scale it to zero, such as "ScaledObject worker". */
  readonly zeroScalerName?: string | undefined;
  /** Set if each key that was added to a map gets a finding, and so a choice, of its own. */
  readonly splitsAddedKeys?: boolean | undefined;
  /** For a workload: what restricts the pods of its namespace, if anything is known to. */
  readonly podPolicies?: PodPolicies | undefined;
  /** Set if the object's namespace is missing, and the apply creates it only after sending the object. */
  readonly precedesNamespace?: true;
  /** The namespace from a flag such as `kubectl apply -n`. An object in a different namespace is rejected. */
  readonly namespaceFlag?: string;
  /** Whether this file, or another file in the same check, contains the CRD for the object's kind. */
  readonly definesKind?: boolean;
  /** Set if the chart's `crds/` defines the object's kind, but the apply leaves the cluster's CRD as it is. */
  readonly keepsLiveCrd?: true;
  /**
   * Set if the checked files declare the object more than once. `before`: the previous declaration, if any. `after`:
   * the next one, if any. `beforeIn`: the previous declaration's file, if it is not this one.
   */
  readonly duplicates?: {
    readonly before: Value | undefined;
    readonly after: Value | undefined;
    readonly beforeIn?: string;
  };
  /** The current time in milliseconds since the epoch, for computing ages. */
  readonly now: number;
  /** The severities that the user chose, by the rule's code. */
  readonly levels: SeverityByRuleCode;
  /** The findings to suppress in this file. */
  readonly ignores: readonly RuleSuppression[];
  readonly names: ManagerNameSettings;
  readonly dataKinds?: DataKindSettings | undefined;
}

/**
 * An apply unit (a Helm release, Kustomization, HelmRelease or Application) that has also applied the object, but is
 * not the unit that is being checked.
 */
interface OtherUnit {
  /** "release shop", "Application shop" */
  readonly name: string;
}

/** Another unit that still applies the object, so that the two overwrite each other. */
export interface CompetingUnit extends OtherUnit {
  /** The annotation that stops it from deleting the object. */
  readonly keepAnnotation: string;
  /**
   * Set if both units are Helm releases. `other`: they are two different releases. `same`: they are one release, which
   * a HelmRelease manages and which someone has also upgraded with the helm command.
   */
  readonly release?: "other" | "same";
  /**
   * Set if the object is in the release that the helm command upgrades, and Argo CD or Flux has applied it since.
   * `likely`: that unit has the release's name. `possible`: it may share only this object with the release.
   */
  readonly adoption?: "likely" | "possible";
}

/**
 * An apply unit of another tool that has applied the object at some time. The unit must stop managing the object before
 * `migrate --retire` transfers that tool's fields to the current deployer.
 */
export interface RetirableUnit extends OtherUnit {
  /** The names under which its tool has written the object. */
  readonly managers: readonly string[];
  /**
   * `lists`: the unit's inventory has the object. `exists`: the unit is in the cluster, but its inventory was not read.
   */
  readonly presence: "lists" | "exists" | "unknown";
}

interface UninstalledObject {
  readonly key: ObjectKey;
  readonly live: Value | undefined;
}

/** User settings for field manager names. A trailing `*` matches any suffix. */
export interface ManagerNameSettings {
  /** Display names by manager name. */
  readonly aliases: Readonly<Record<string, string>>;
  /** Other field manager names that the user applies under, now or in the past. */
  readonly us: readonly string[];
  /** Corrected roles by manager name. */
  readonly roles?: Readonly<Record<string, ConfigurableRole>> | undefined;
}

export type SeverityByRuleCode = Readonly<Record<string, SeverityOrOff>>;

export type SeverityOrOff = Severity | "off";

/** Suppresses a rule for one field or for all fields, of one object or of all objects. */
export interface RuleSuppression {
  readonly code: string;
  /** The field path in kubectl's notation. */
  readonly field: string | undefined;
  /** The object's name as the entry has it, and the entry's place. Only such an entry accepts a loss of data. */
  readonly object?: { readonly name: string; readonly file: string; readonly line: number } | undefined;
}

/** The schema and API properties of the object's kind. */
export interface KindInfo {
  /** The schema at the manifest's apiVersion. */
  readonly type: SchemaType;
  /**
   * The schema's source: the cluster (authoritative), the bundled copy (until the cluster's is loaded), or a workspace
   * CRD (which may not be installed yet). A finding based on a "deduced" schema is a guess and must say that the server
   * decides.
   */
  readonly schemaSource: "bundled" | "server" | "workspace" | "deduced";
  /**
   * The schema from a CRD in the workspace, if the cluster also has a CRD for the kind. It is set only for files that
   * are open in the editor, since a batch run knows which of the two CRDs will be in effect.
   */
  readonly workspaceType?: SchemaType;
  /** The cluster's schema, if `type` is that of a CRD which the same apply changes. */
  readonly typeBeforeApply?: SchemaType;
  /** Schema at another apiVersion of the same kind, undefined where none is known. */
  readonly typeAt: (apiVersion: string) => SchemaType | undefined;
  /**
   * Fields that the main endpoint resets before ownership is recorded: status, for most kinds that have it as a
   * subresource.
   */
  readonly resetFields: FieldSet;
  readonly namespaced: boolean;
  readonly subresources: readonly string[];
  /** All versions at which the cluster serves a custom kind, if known. */
  readonly served?: readonly string[];
}

/** Where a live object was read. */
export type LiveSource =
  | {
      readonly from: "cluster";
      readonly context: string;
      /** Set if no real cluster was read, and the live objects are simulated from what another Git revision deploys. */
      readonly isSimulated?: true;
      /** The kubeconfig path, if it is not kubectl's default. */
      readonly kubeconfig?: string;
      /** True if the kubeconfig has several contexts and none was chosen, so the current context is used. */
      readonly contextAssumed?: boolean;
      readonly namespace: string | undefined;
      /** True if the manifest has no namespace. */
      readonly namespaceAssumed: boolean;
      /**
       * Where an assumed namespace comes from. `path`: the `.field-ownership.yaml` file. `default`: neither the
       * settings nor the context name a namespace.
       */
      readonly namespaceFrom?: "path" | "setting" | "context" | "default" | "pod";
    }
  | { readonly from: "file"; readonly file: string };

/** A live object with its ownership decoded. */
export type LiveObject = ObjectWithManagedFields;

/**
 * The result of looking up the live object: the object, or the reason why it is unavailable, with the details to show
 * to the user.
 */
export type LiveLookupResult =
  | {
      readonly state: "live";
      readonly live: LiveObject;
      readonly source: LiveSource;
      /** Milliseconds since the epoch. */
      readonly readAt: number;
      /** Why refreshing failed, so that the object may be out of date. Absent if it is current. */
      readonly stale?: RefreshFailure;
      /**
       * Fields whose ownership moved between managers since the object was first read, with the most recent change
       * last.
       */
      readonly ownershipChanges?: readonly OwnershipChange[];
    }
  /** A saved file without managedFields: nothing is known about owners. */
  | { readonly state: "ownersUnknown"; readonly live: LiveObject; readonly source: LiveSource; readonly readAt: number }
  | { readonly state: "absent"; readonly source: LiveSource }
  | {
      /** `ownersNotTracked`: the API server keeps no managedFields, so server-side apply is impossible. */
      readonly state: "denied" | "signedOut" | "unreachable" | "slow" | "noSuchKind" | "ownersNotTracked";
      readonly source: LiveSource;
      readonly message: string;
      /** What cures the failure, if more is known than its state says. */
      readonly nextStep?: string;
    }
  /** The request is in flight. */
  | { readonly state: "pending" }
  | { readonly state: "untrusted"; readonly message: string }
  /**
   * No cluster is queried: there is no kubeconfig or context, the user has not connected, or cluster access is switched
   * off. The message says which, and what to do.
   */
  | {
      readonly state: "off";
      readonly message: string;
      /** The context that the user could connect to in order to get the live object. */
      readonly connect?: ConnectableContext;
      /** What cures the reason in `message`. Absent if no cluster is meant to be asked, as with a dump. */
      readonly nextStep?: NextStep;
    };

/** A field that one manager took from another by writing a different value. */
export interface OwnershipChange {
  readonly path: FieldPath;
  readonly changeCount: number;
  /** The managers that have owned the field, the current one last. */
  readonly between: readonly Omit<ManagedFieldsEntry, "fields">[];
  /** The value that each earlier owner had when it lost the field, by its kind and name. */
  readonly lostValues: ReadonlyMap<string, Value | undefined>;
  /** Those of `between` that have written their value back. */
  readonly rewriters: OwnershipChange["between"];
}

/** Why the live object could not be refreshed, so that the cached copy may be out of date. */
export interface RefreshFailure {
  readonly state: "signedOut" | "unreachable" | "slow";
  readonly message: string;
}

/** A context that must not be queried until the user connects to it. */
export interface ConnectableContext {
  readonly context: string;
  /** The address of the context's API server. */
  readonly server: string;
  /** The exec credential plugin, if any. */
  readonly executes: string | undefined;
  /**
   * The key under which the user's consent is stored. It covers everything that determines which programs are run,
   * which files are read and which hosts are contacted, and who chose the context.
   */
  readonly identity: string;
}

/** The defaults of `kubectl apply` in the user's kuberc. */
export interface KubectlDefaults {
  /** The path of the kuberc. */
  readonly file: string;
  readonly manager: string | undefined;
  readonly isServerSide: boolean;
  readonly forcesConflicts: boolean;
}

/** `replace`: the manifest overwrites the whole object, as Argo CD does with `Replace=true`. */
export type ApplyMethod = "server-side" | "client-side" | "helm3" | "replace";

/**
 * The field manager that applies the manifest, with the evidence. If undecided, only findings that hold for every
 * possible applier are reported.
 */
export type Applier =
  | {
      readonly decided: true;
      readonly manager: string;
      readonly with: ApplyMethod;
      /** Null unless the apply is server-side, the only method that checks ownership. */
      readonly force: boolean | null;
      readonly confidence: ApplierConfidence;
      /** For a guessed deployer, the likeliest other one. A pass is tried with it too. */
      readonly alternative?: DecidedApplier;
      /** Whether the manager applies more fields than this file contains, if configured. */
      readonly partial?: boolean;
      /**
       * Why this applier was chosen, as a clause for messages: "because it set 12 of this file's 13 fields in the
       * cluster".
       */
      readonly evidence: string;
    }
  | {
      readonly decided: false;
      /**
       * Whether to ask the user which tool applies the file. False if the live object may be an unrelated object with
       * the same name.
       */
      readonly ask: boolean;
      /** Possible appliers that own fields of the file, by descending field count. */
      readonly candidates: readonly { readonly manager: string; readonly fields: number }[];
      /** The deployer is configured to skip this object; `evidence` names the setting. */
      readonly isExempt?: true;
      /** The deployer that applies the file is meant for another cluster. */
      readonly isForOtherCluster?: true;
      /** The kubectl command that created the object, if nobody has applied it since: "kubectl create". */
      readonly createdBy?: string;
      /** The manifest has only a name, so its apply left no trace, and gives the same result with every tool. */
      readonly isBare?: true;
      /** No tool has left a trace on the object, so `possible` is only a default. */
      readonly hasNoPastApplier?: true;
      /** The tools that may be the applier. A finding is reported only if it holds for all of them. */
      readonly possible?: readonly DecidedApplier[];
      readonly evidence: string;
    };

export type DecidedApplier = Extract<Applier, { readonly decided: true }>;

/** The live object, with or without managedFields; undefined if it is unavailable or may be out of date. */
export function getUpToDateLiveObject(live: LiveLookupResult): Value | undefined {
  return live.state === "ownersUnknown" || (live.state === "live" && live.stale === undefined)
    ? live.live.object
    : undefined;
}

/**
 * Decodes a live object's managedFields, collecting errors in `problems`. Callers should cache it by uid and
 * resourceVersion.
 */
export function decodeLiveObject(object: Value): LiveObject {
  const { entries, problems } = decodeManagedFields(object);
  const managedBy = stringAt(object, "metadata", "labels", managedByLabel);
  const managedFields =
    managedBy === undefined
      ? entries
      : entries.map((entry) => (has(entry.fields, managedByPath) ? { ...entry, managedBy } : entry));
  return { object: withoutNullClaimTimestamps(object), managedFields, problems };
}

const managedByPath = fieldPath("metadata", "labels", managedByLabel);

/** Whether the live object was simulated from the base revision of a change, instead of being read from a cluster. */
export function isSimulated(live: LiveLookupResult): boolean {
  return "source" in live && live.source.from === "cluster" && live.source.isSimulated === true;
}

/**
 * How a deployer applies one object, as plain data. The deployers in server/desiredState/deployers derive it from their
 * own configuration, so prediction, rules and fixes need not know any tool. The field manager, apply method and force
 * that result are in `Snapshot.applier`.
 */

import type { ManagerIdentity } from "../../apply/model.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import type { Value } from "../../fieldpath/value.ts";
import type { ComparisonPolicy } from "./comparison.ts";
import type { DataImpact } from "./data.ts";
import type { FieldSelector } from "./fieldSelector.ts";
import type { FindingStatement, Severity } from "./finding.ts";

/**
 * How a deployer (Flux, Argo CD, Helm) applies an object. An absent property means that it behaves as `kubectl apply`
 * does.
 */
export interface ApplyPolicy {
  /** The name shown to users: "Flux", "Argo CD", "Helm". */
  readonly tool: string;
  /** Set if a person or a pipeline runs the deployer, and may pass it values that are not in Git. */
  readonly isCommand?: true;
  /** Why the deployer is not applying anything at present. */
  readonly pauseReason?: "suspended" | "no upgrade" | "manual sync" | undefined;
  /** How the deployer decides that an apply is due; absent if it does not compare. */
  readonly comparison?: ComparisonPolicy | undefined;
  readonly ignore?: IgnoredFieldsPolicy | undefined;
  readonly managerAdoption?: ManagerAdoptionPolicy | undefined;
  readonly recreation?: ObjectRecreationPolicy | undefined;
  /** The namespace that the deployer creates if it is missing. */
  readonly createdNamespace?: string | undefined;
  /** Patches and updates are sent without strict field validation, so the API server drops unknown fields. */
  readonly dropsUnknownFields?: boolean;
  /** Built-in kinds pass through their Go types before they are sent, which adds defaults and empty maps. */
  readonly roundTripsThroughGoTypes?: boolean;
  /**
   * The deployer's configuration, such as its Kustomization, was read, so all that it adds to the manifest is known.
   */
  readonly hasKnownConfig?: boolean;
  /** The deployer has no default namespace, so a namespaced object must name one. */
  readonly requiresNamespace?: boolean;
  /**
   * True if this deployer's manifest describes the whole object. Fields that only another deployer owns then count as
   * leftovers of that former deployer. False if the user has declared that the object is shared.
   */
  readonly succeedsOtherDeployers?: boolean;
  /** After the apply, every field of the manifest that is not ignored is reset to the manifest's value. */
  readonly correctsDrift?: boolean;
  /** Set if the deployer undoes changes in the cluster on a schedule. `interval` is a Go duration, such as "10m". */
  readonly driftSchedule?: { readonly interval: string | undefined } | undefined;
  /** All labels that the deployer adds to the manifest. If absent, they are inferred from the field manager's name. */
  readonly trackingLabels?: ReadonlyMap<string, string> | undefined;
  /** The tracking annotations that the deployer sets on an object that it does not track yet. */
  readonly initialTrackingAnnotations?: ReadonlyMap<string, string> | undefined;
  /** The name of the deployer option that makes it replace the object instead of applying it. */
  readonly replaceOption?: string;
  /** The field manager of such a replace, if it is not the applier's. */
  readonly replaceManager?: string;
  /**
   * Describes the older deployer versions that would apply this object client-side, as Helm 3 does. Set only if the
   * running version is unknown.
   */
  readonly clientSideVersionsText?: string | undefined;
  readonly release?: HelmReleaseIdentity | undefined;
  /** Set if the installed version of the deployer is too old to have ignore rules. */
  readonly lacksIgnoreRules?: boolean | undefined;
  readonly advice?: DeployerAdviceTexts;
  /** Consequences of the deployer's options that concern the whole object. By default each is a warning at `kind`. */
  readonly warnings?: readonly (FindingStatement & { readonly severity?: Severity; readonly path?: FieldPath })[];
  /**
   * One sentence for each option that affects the apply and is not modelled. Any of them makes the result uncertain.
   */
  readonly unmodelled?: readonly string[];
}

export interface IgnoredFieldsPolicy {
  readonly rules: readonly IgnoredFieldsRule[];
  /**
   * How the live values get into the request.
   * - `none`: they do not; the rules only hide differences.
   * - `json-patch`: each replaces the manifest's value, which must exist, after a dry run of the unchanged manifest.
   * - `merge-patch`: by one merge patch, which carries a list without a merge key as a whole.
   */
  readonly liveValuePatchType: "none" | "json-patch" | "merge-patch";
  /** Set if the patch spares a list in which the manifest sets no ignored field. That list is sent as it is written. */
  readonly sparesUntouchedLists?: true;
}

export interface IgnoredFieldsRule {
  readonly selectors: readonly FieldSelector[];
  /** The fields of these field managers are ignored too. */
  readonly managers: readonly string[];
  /**
   * The explanation shown to the user: "Argo CD leaves it alone (ignoreDifferences of Application shop)", or why the
   * field is applied anyway.
   */
  readonly because: string;
}

/**
 * The managedFields entries that the deployer merges into its own before a server-side apply, which then removes what
 * the manifest lacks.
 */
export interface ManagerAdoptionPolicy {
  readonly entries: readonly {
    readonly manager: string;
    readonly isPrefix?: true;
    readonly operation?: ManagerIdentity["operation"];
  }[];
  /** If set, the deployer also adopts any Update entry that owns kubectl's last-applied annotation. */
  readonly includesLastAppliedOwners?: true;
  /** If set, the deployer adopts the entries even when it applies without force. */
  readonly adoptsWithoutForce?: true;
  /**
   * If set, the deployer dry-runs the manifest before it adopts the entries, and stops if the server refuses that dry
   * run.
   */
  readonly followsDryRun?: true;
  /** The explanation shown to the user, such as "Flux removes what kubectl set". */
  readonly because: string;
}

/** The deployer deletes the object and creates it again when an immutable field changes. */
export interface ObjectRecreationPolicy {
  /** The explanation shown to the user, such as "force: true in Kustomization apps tells Flux to do so". */
  readonly because: string;
  /**
   * Other cases in which the deployer recreates the object. `invalid`: for any change that fails validation, not only a
   * change to an immutable field. `reinstalled`: once, regardless of what changes.
   */
  readonly when?: "invalid" | "reinstalled";
  /** True if the deployer recreates the object at every apply, regardless of what changed. */
  readonly recreatesOnEveryApply?: boolean;
  /** True if only some versions of the deployer recreate the object; `because` names them. */
  readonly dependsOnDeployerVersion?: boolean;
}

/** A change for which the deployer uninstalls the last release instead of upgrading it. */
export interface ReleaseUninstall {
  readonly release: { readonly name: string; readonly namespace: string };
  /**
   * The release's new target namespace, if it changes. If an object's manifest has no namespace, the uninstall looks
   * for the object in this new namespace.
   */
  readonly newNamespace?: string | undefined;
  /** The key path of the changed field in the deployer's object. */
  readonly keys: readonly string[];
  /** A clause such as "the release name changes from a to b". */
  readonly reason: string;
  readonly advice: string;
}

export interface HelmReleaseIdentity {
  readonly name: string;
  /** The Helm release's namespace; undefined if it comes from the kubeconfig context. */
  readonly namespace: string | undefined;
  /** The namespace of the release's Secrets. */
  readonly storageNamespace: string | undefined;
  /** Existing objects are adopted without Helm's ownership check. */
  readonly skipsOwnershipCheck: boolean;
}

/** Advice texts for findings, phrased in terms of the deployer's own options. */
export interface DeployerAdviceTexts {
  /** How to have the object recreated for an immutable change. */
  readonly recreate?: string | undefined;
  /** How to make the deployer apply the object instead of replacing it. Completes "To keep it, …". */
  readonly stopReplacing?: string | undefined;
  /** How to leave a field to another manager while the manifest keeps it. */
  readonly ignoreField?: string | undefined;
  /** How to keep a value that the chart generates at random. Completes "set it in your values, or …". */
  readonly keepGeneratedValue?: string;
  readonly createNamespace?: string;
  /** The field that gives objects a default namespace. Completes "Add metadata.namespace, or set …". */
  readonly setNamespace?: string;
  /** How to skip Helm's ownership check. */
  readonly takeOwnership?: string;
  /** The arguments that force conflicts, if the user runs another program than the one that applies. */
  readonly forceArguments?: readonly string[];
  /** Set if the tool's usual command leaves drift alone: the command that undoes it, and why the usual one does not. */
  readonly undoDrift?: { readonly command: string; readonly reason: string };
  /** The option that switches to server-side apply. */
  readonly serverSideOption?: string;
  /** The command that renders with the cluster's inputs and applies nothing. Completes "Compare with …". */
  readonly dryRunCommand?: string;
  /**
   * The annotation that makes the deployer create the object but never update it, such as Flux's `ssa: IfNotPresent`.
   */
  readonly createOnlyAnnotation?: {
    readonly label: string;
    readonly key: string;
    readonly value: string;
    /** Whether the object has an option under that key, such as `ssa: Merge`, which cannot keep an atomic list. */
    readonly replacesOption: boolean;
  };
}

/** Whether a deployer prunes a live object that is no longer in its manifests, and how to prevent that. */
export interface PrunePolicy {
  readonly tool: string;
  /** The display name of the apply unit that deployed the object, such as "Kustomization apps". */
  readonly unit: string;
  /** Why the deployer does not prune the object; undefined if it does. */
  readonly notPrunedReason: string | undefined;
  /** The annotation that protects an object from pruning, as `key: value`. */
  readonly keepAnnotation: string;
  /** Set if `keepAnnotation` can be added to the live object by hand, because the deployer does not remove it. */
  readonly keepsManualAnnotation?: true | undefined;
  /**
   * The manifest edit that prevents the pruning. It takes effect only after the deployer has applied it. Absent if no
   * manifest edit can prevent the pruning.
   */
  readonly protection?: Protection | undefined;
  /** Why the object is deleted, if the reason is not its absence from the apply unit's files. */
  readonly cause?: string;
  /**
   * Set if the deletion is uncertain, because it depends on a race or on data that was not read. The value is a
   * sentence that explains the uncertainty.
   */
  readonly race?: string;
  /**
   * A kind of apply unit, such as "Kustomization". If the object moves to another unit of this kind, and that unit
   * applies it before the pruning, the object is not pruned.
   */
  readonly sparedBy?: string;
  /** Advice on preventing the deletion if no annotation can prevent it. */
  readonly preventPruneAdvice?: string;
  /** Where the object comes from, if it did not just leave the files: "left over from release shop". */
  readonly origin?: string;
  /** Set if leaving the object in the cluster does harm: describes the harm and how to avoid it. */
  readonly leftover?:
    | { readonly consequence: string; readonly advice: string; readonly severity?: Severity }
    | undefined;
}

/**
 * A manifest edit that keeps a deployer from pruning an object. `target` says whose manifest to edit: the object's, or
 * that of the owner whose deletion would cascade to it.
 */
export interface Protection {
  readonly target: "object" | "owner";
  /** What the edit does, to follow "Undo, and first": "suspend the HelmRelease". */
  readonly action: string;
  /**
   * The fields to edit. A field is either set to `value`, or holds a comma-separated list to which `options` are added.
   */
  readonly fields: readonly ({ readonly keys: readonly string[] } & (
    | { readonly value: Value }
    | { readonly options: readonly string[] }
  ))[];
}

export interface PrunedObject extends PrunePolicy {
  readonly live: Value;
  /** What the deletion does to stored data. Set if it was judged from more than `live`, such as the object's claims. */
  readonly dataImpact?: DataImpact | undefined;
  /**
   * Whether the deployer's next run keeps the object once it has `keepAnnotation`. Evaluated only with
   * `keepsManualAnnotation`.
   */
  readonly isKeptIfAnnotated?: boolean;
  /** Whether deleting the object also deletes the objects that it deployed. */
  readonly cascades?: boolean;
}

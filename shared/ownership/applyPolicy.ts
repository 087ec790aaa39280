/**
 * How a deployer applies one object, as plain data. The deployers in server/deployers derive it from their own configuration, so prediction,
 * rules and fixes need not know any tool. The field manager, apply method and force that result are in `Snapshot.applier`.
 */

import type { ManagerIdentity } from "../apply/model.ts";
import type { Value } from "../fieldpath/value.ts";
import type { Statement } from "./finding.ts";

/** An absent property means that the deployer behaves as `kubectl apply` does. */
export interface ApplyPolicy {
  /** The name shown to users: "Flux", "Argo CD", "Helm". */
  readonly tool: string;
  /** Why nothing is applied right now. */
  readonly paused?: "suspended" | "manual sync" | undefined;
  readonly ignore?: IgnorePolicy | undefined;
  readonly adoption?: Adoption | undefined;
  readonly recreation?: Recreation | undefined;
  /** The namespace that the deployer creates if it is missing. */
  readonly createdNamespace?: string | undefined;
  /** Patches and updates are sent without strict field validation, so the API server drops unknown fields. */
  readonly dropsUnknownFields?: boolean;
  /** Built-in kinds pass through their Go types before they are sent, which adds defaults and empty maps. */
  readonly normalizesObjects?: boolean;
  /** After the apply, every field of the manifest that is not ignored is reset to the manifest's value. */
  readonly correctsDrift?: boolean;
  /** All labels that the deployer sets on top of the manifest. Absent where the field manager's name has to tell. */
  readonly trackingLabels?: ReadonlyMap<string, string> | undefined;
  /** The tracking annotations that the deployer sets on an object that does not have them yet. */
  readonly newAnnotations?: ReadonlyMap<string, string> | undefined;
  /** The option that selects the method `replace`. */
  readonly replaceOption?: string;
  /** Older versions of the deployer would apply this object as Helm 3 does, and nothing shows which version runs. The text names them. */
  readonly clientSideVersions?: string | undefined;
  readonly release?: ReleaseIdentity | undefined;
  readonly advice?: PolicyAdvice;
  /** Consequences of the deployer's options that concern the whole object. */
  readonly warnings?: readonly Statement[];
  /** One sentence for each option that affects the apply and is not modelled. Any of them makes the result uncertain. */
  readonly unmodelled?: readonly string[];
}

export interface IgnorePolicy {
  readonly rules: readonly IgnoreRule[];
  /**
   * How the live values get into the request.
   * - `none`: they do not; the rules only hide differences.
   * - `json-patch`: each replaces the manifest's value, which must exist, after a dry run of the unchanged manifest.
   * - `merge-patch`: by one merge patch, which carries a list without a merge key as a whole.
   */
  readonly preservedBy: "none" | "json-patch" | "merge-patch";
}

export interface IgnoreRule {
  readonly selectors: readonly FieldSelector[];
  /** The fields of these field managers are ignored too. */
  readonly managers: readonly string[];
  /** "Argo CD leaves it alone (ignoreDifferences of Application shop)", or why it does not. */
  readonly because: string;
}

export type FieldSelector = readonly SelectorStep[];

/** A map key or list index; every child; or a filter that passes the current value if one of its fields is among `values`. */
export type SelectorStep =
  | string
  | { readonly each: true }
  | { readonly where: readonly string[]; readonly values: readonly string[]; readonly isNegated: boolean };

/** The managedFields entries that the deployer merges into its own before a server-side apply, which then removes what the manifest lacks. */
export interface Adoption {
  readonly entries: readonly { readonly manager: string; readonly isPrefix?: true; readonly operation?: ManagerIdentity["operation"] }[];
  /** Also any Update entry that owns kubectl's last-applied annotation. */
  readonly includesLastAppliedOwners?: true;
  /** The deployer merges the entries also when it applies without force. */
  readonly isUnforced?: true;
  /** "Flux removes what kubectl set" */
  readonly because: string;
}

/** The deployer deletes the object and creates it again when an immutable field changes. */
export interface Recreation {
  /** "force: true in Kustomization apps tells Flux to do so" */
  readonly because: string;
  /** True if the deployer does so at every apply, whatever changed. */
  readonly isUnconditional?: boolean;
  /** Only some versions of the controller do so; `because` names them. */
  readonly dependsOnVersion?: boolean;
}

export interface ReleaseIdentity {
  readonly name: string;
  /** Undefined where the kubeconfig context decides. */
  readonly namespace: string | undefined;
  /** The namespace of the release's Secrets. */
  readonly storageNamespace: string | undefined;
  /** Existing objects are adopted without Helm's ownership check. */
  readonly takesOwnership: boolean;
}

/** Next steps in the deployer's own terms. */
export interface PolicyAdvice {
  /** How to have the object recreated for an immutable change. */
  readonly recreate?: string | undefined;
  /** How to leave a field to another manager while the manifest keeps it. */
  readonly ignoreField?: string;
  readonly createNamespace?: string;
  /** How to skip Helm's ownership check. */
  readonly takeOwnership?: string;
  /** The option that switches to server-side apply. */
  readonly serverSideOption?: string;
  /** Where a merge option is set, which cannot protect atomic lists: the annotation that makes the deployer only create the object. */
  readonly createOnly?: { readonly insteadOf: string; readonly label: string; readonly key: string; readonly value: string } | undefined;
}

/** What a deployer does with a live object that its unit no longer has. */
export interface PrunePolicy {
  readonly tool: string;
  /** "Kustomization apps" */
  readonly unit: string;
  /** Why the object stays; undefined where it is deleted. */
  readonly keptBecause: string | undefined;
  /** The annotation that keeps an object, as `key: value`. */
  readonly keepAnnotation: string;
  /** That annotation may be put on the live object by hand: the deployer does not remove it. */
  readonly keepsManualAnnotation?: true;
  /** How to keep an object that no annotation keeps. */
  readonly keepAdvice?: string;
}

export interface RemovedObject extends PrunePolicy {
  readonly live: Value;
  /** Why it is deleted, where that is not its absence from the unit's files. */
  readonly cause?: string;
  /** Deleting it also deletes what it deployed. */
  readonly cascades?: boolean;
}

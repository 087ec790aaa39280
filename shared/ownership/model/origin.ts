/**
 * Where a live value comes from, as data. `owners/origin/findOrigin.ts` reads it, and `wording/originText.ts` words it.
 */

import type { ManagedFieldsEntry } from "../../apply/model.ts";
import type { Value } from "../../fieldpath/value.ts";
import type { Secrets } from "../../masking/hiddenValues.ts";
import type { ApplyPolicy } from "./applyPolicy.ts";
import type { DecidedApplier } from "./snapshot.ts";

export interface ValueOrigin {
  readonly kind: OriginKind;
  /** The entry that owns the value. */
  readonly entry: ManagedFieldsEntry;
  /** What the manager makes the value from, if the live object names that. */
  readonly source?: OriginSource | undefined;
  /** Absent if nothing is known to undo a change in the cluster. That is no promise that the change stays. */
  readonly undo?: Undo | undefined;
  /** Why a deployer that normally undoes a change does not do so now, such as "suspended" or "ssa: Ignore". */
  readonly pauseReason?: string | undefined;
  /** Set for a program whose source the object does not name. Only JSON has it, since it proves nothing. */
  readonly clues?: ProgramClues | undefined;
  /** Set if the value is the server's default, which an update owns without having sent it. */
  readonly isDefault?: true;
  /** Set for a label or annotation that the deployer adds to every object, so that no source has it. */
  readonly isTrackingMark?: true;
}

export interface ProgramClues {
  /** The domain of the program's own labels, annotations and finalizers, or of the kind whose status it writes. */
  readonly domain?: string;
  /** Whether it created the object, or wrote most of it. */
  readonly isCreator?: true;
  /** Whether the field is part of a lock, or a label, annotation or finalizer on an object that somebody else made. */
  readonly isMark?: true;
}

/**
 * `owningResource`: a controller generates the object from another one. `addonManager`: Kubernetes' add-on manager, as
 * on GKE and AKS. `builtIn`: a default object of the API server. `provisioner`: a volume that was made for a claim.
 * `manifest`: any other deployer, such as kubectl or Terraform.
 */
export type OriginKind =
  | "helmRelease"
  | "fluxKustomization"
  | "fluxHelmRelease"
  | "argoApplication"
  | "owningResource"
  | "k3sAddon"
  | "addonManager"
  | "builtIn"
  | "provisioner"
  | "restore"
  | "autoscaler"
  | "controller"
  | "status"
  | "manifest"
  | "hand"
  | "unknown";

/** Its texts come from the cluster, and are not to be trusted. */
export interface OriginSource {
  /** The kind of an object, or "release" or "add-on". */
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
  /** Set if the name comes from a label that a manifest may have set itself. */
  readonly isGuess?: true;
  /** Set if an owner reference with `controller: true` leads to it. */
  readonly isController?: true;
}

export interface Undo {
  /** False if it depends on something that the live objects do not show. */
  readonly isCertain: boolean;
  /**
   * `upgrade`, `apply` and `sync` wait for somebody to start them. `run` is the next scheduled one. `start` is that of
   * the platform, `replacement` that of a pod, and `change` means as soon as the manager notices.
   */
  readonly at: "upgrade" | "apply" | "sync" | "run" | "start" | "replacement" | "change";
  /** The time between two runs as a Go duration, such as "10m". */
  readonly interval?: string | undefined;
  /** Set if the run does not overwrite another manager's value, but fails with a conflict. */
  readonly conflicts?: true;
}

/** A release, Kustomization, Application or manifest that has deployed a live object, by its tool's own record. */
export interface DeployingUnit {
  /** The origin of a field that the unit sends, and that no rule ignores. */
  readonly origin: ValueOrigin;
  /** Empty if the unit has adopted the object without changing it. */
  readonly entries: readonly ManagedFieldsEntry[];
  /** The run that applies the whole object. A tool that corrects drift may act earlier, as `origin.undo` says. */
  readonly fullRun: Undo["at"];
  readonly applier: DecidedApplier;
  readonly policy?: ApplyPolicy | undefined;
  /** The object in Helm's last release, if that was read. */
  readonly released?: Value | undefined;
  /** The tokens of that release's stored values whose name suggests a secret. */
  readonly storedSecrets?: Secrets | undefined;
  readonly lastRun?: LastRun | undefined;
}

/** A tool's last run, by its own record. It need not have changed the object. Its texts come from the cluster. */
export type LastRun = ReleaseRun | SourceRun;

export interface ReleaseRun {
  readonly action: "install" | "upgrade" | "rollback";
  readonly revision: number;
  readonly chartVersion?: string | undefined;
  readonly isFailed?: boolean;
}

export interface SourceRun {
  readonly action: "apply" | "sync";
  /** One for each source, as the tool reports it: "main@sha1:3f2a1c9…", a commit, or a chart's version. */
  readonly revisions: readonly string[];
}

/** What a deploying unit does with one field, whoever wrote that field last. */
export interface FieldDeployment {
  readonly unit: DeployingUnit;
  readonly origin: ValueOrigin;
  /** Undefined if no record tells. */
  readonly isSent: boolean | undefined;
  /** Known only from a recorded manifest. */
  readonly sentValue?: Value | undefined;
}

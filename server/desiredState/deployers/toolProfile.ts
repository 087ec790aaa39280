/**
 * A tool profile holds the facts that depend only on `ApplyUnit.tool`. Every unit has a profile, even before it is
 * rendered. In contrast, a `Deployer` models one kind of controller object or one command, so Flux has two deployers,
 * and kubectl and helmfile have none.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { Release } from "../render/helm/release.ts";
import type { ApplySequence, SequenceStep } from "./applySequence.ts";
import type { ControllerObject, DeployerConfig } from "./deployer.ts";

export interface ToolProfile {
  readonly displayName: string;
  /**
   * Whether the tool is merely assumed, because nothing declares who applies the files. Such a unit is known only by
   * its paths.
   */
  readonly isAssumed: boolean;
  /** Whether the tool records what it has applied, so that it can delete what leaves the unit. */
  readonly keepsInventory: boolean;
  /** Set if a person can ask for pruning in a single run, whatever the unit's settings say. */
  readonly prunesOnRequest?: true;
  /** The tool's own name for one run. Absent if a run is called an apply, or the install or upgrade of a release. */
  readonly operation?: "Sync";
  /** Set if the tool starts no sync, and so runs no hook, while all objects other than hooks are unchanged. */
  readonly restsWhileUnchanged?: true;
  /**
   * Whether an object is a hook that the tool runs during a sync, in a chart or not, and keeps out of its inventory.
   */
  isSyncHook?(object: Value): boolean;
  /**
   * Creates the tool's apply order within one run. If absent, a release follows Helm's order, and other units have
   * none.
   */
  createSequence?(config: DeployerConfig, steps: readonly SequenceStep[]): ApplySequence;
  readonly folders: FolderHandling;
  readonly charts: ChartHandling;
  /** Absent if no controller object declares the tool's units. */
  readonly records?: ControllerRecords;
}

/** How a tool builds a folder of manifests. */
export interface FolderHandling {
  /** Set if the tool builds every folder with kustomize, also one without a kustomization. */
  readonly alwaysUsesKustomize?: true;
  /**
   * Set if building a folder never needs the cluster's capabilities. A build that inflates Helm charts does need them.
   */
  readonly isClusterIndependent?: true;
  /**
   * Set if the tool never has a default namespace, so that an object which it applies without one is cluster-scoped.
   */
  readonly lacksDefaultNamespace?: true;
  readonly decryptsSops?: true;
  readonly evaluatesJsonnet?: true;
}

/** How a tool installs a chart. */
export interface ChartHandling {
  /** Whether Helm stores a release. Otherwise the chart is only rendered. */
  readonly storesRelease: boolean;
  /**
   * Set if the unit is one run of the user's own helm program. Its release identifies it, and no other unit is applied
   * first.
   */
  readonly isStandaloneRelease?: true;
  /** Set if an upgrade can reuse the values of the last release. Otherwise the tool sends all of its own. */
  readonly reusesStoredValues?: true;
  /** Set if an upgrade overwrites the CRDs in `crds/`, when it applies server-side or is told to replace them. */
  readonly overwritesCrds?: true;
  /** How to change what a chart renders without editing it. Completes "set it …". */
  readonly patchAdvice?: string;
  /** How the tool is given a post-renderer: by Helm's flags, or by a setting of the release's entry. */
  readonly postRendererOption?: "flags" | "setting";
}

/** What a tool's controller leaves in the cluster besides the manifests. */
export interface ControllerRecords {
  listTrackingLabels?(controller: ControllerObject): Readonly<Record<string, string>>;
  listTrackingAnnotations?(controller: ControllerObject, key: ObjectKey): Readonly<Record<string, string>>;
  /** Creates the status of a controller object that has applied these objects. */
  createStatus(controller: ControllerObject, keys: readonly ObjectKey[], release: Release | undefined): Value;
  /** Creates the part of the status that follows from the controller object alone, if there is one. */
  createUnrenderedStatus?(controller: ControllerObject): Value | undefined;
}

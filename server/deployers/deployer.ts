/** A deployer is a tool that applies units. Everything specific to one tool lives in its folder, behind this interface. */

import { listAt, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { ApplyPolicy, PrunePolicy } from "../../shared/ownership/applyPolicy.ts";
import type { ApplyWith, LiveObject } from "../../shared/ownership/snapshot.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { UpgradeFlags } from "../render/helm/release.ts";
import type { Discovery } from "./discovery.ts";

export interface Deployer {
  /** The kind of the objects that configure it; undefined for a command-line tool. */
  readonly kind: string | undefined;
  /** Finds and renders the units that its objects declare. */
  readonly discovery?: Discovery;
  /** The field manager under which it applies. */
  readonly manager: string;
  /** Whether an applier that was configured, or inferred from managedFields, is this tool. */
  isApplier(applier: { readonly manager: string; readonly with: ApplyWith }): boolean;
  /** `inferred`: the method that this tool used before, for the object or its neighbours. */
  chooseMethod(request: ApplyRequest, inferred: ApplyWith | undefined): ApplyWith;
  /** Whether the user's options make it force conflicts, if it does not always. */
  isForced?(request: ApplyRequest): boolean;
  /** Why the deployer skips the object; undefined where it applies it. */
  findExemption?(request: ApplyRequest): string | undefined;
  policy(request: ApplyRequest, method: ApplyWith): ApplyPolicy;
  prunePolicy(config: DeployerConfig, live: Value): PrunePolicy;
  /** The unit of this tool that applied a live object last, by its tracking labels or annotations. */
  findTracker(live: Value, config: DeployerConfig): Tracker | undefined;
  /** The objects that it applied last, from the status of its live controller object. */
  inventory?(liveController: Value): readonly ObjectKey[];
  /** What goes with one of this tool's live objects when that is deleted; undefined for nothing, and for other objects. */
  findCascade?(owner: Value): Cascade | undefined;
  /** The object with the tool's cluster-wide settings. */
  settingsKey?(controller: ControllerObject): ObjectKey | undefined;
}

export interface Cascade {
  readonly policy: Pick<PrunePolicy, "tool" | "keepAnnotation" | "keepsManualAnnotation">;
  /** Undefined where the owner does not list them, or they are in another cluster. */
  readonly keys: readonly ObjectKey[] | undefined;
  /** They are deleted even if another unit has taken them over. */
  readonly ignoresTracking?: true;
  deletes(live: Value): boolean;
}

export type ControllerObject = Pick<DeployerObject, "name" | "namespace" | "value">;

/** What is known of the deployer's configuration for a unit. It is empty where the tool is only inferred from managedFields. */
export interface DeployerConfig {
  /** The Kustomization, HelmRelease or Application, as the workspace has it. */
  readonly controller?: ControllerObject | undefined;
  /** That object is suspended, in its file or in the cluster. */
  readonly isSuspended?: boolean;
  /** The live object at `settingsKey`, where it could be read. */
  readonly settings?: Value | undefined;
  /** The release, where the unit is a chart. */
  readonly release?: Tracker | undefined;
  readonly lastRelease?: LastRelease | undefined;
  readonly upgradeFlags?: UpgradeFlags | undefined;
}

/** What Helm deployed last. */
export interface LastRelease {
  /** Undefined where the user gave the manifest, which names neither its method nor its release. */
  readonly method: "server-side" | "helm3" | undefined;
  readonly keys: readonly ObjectKey[];
  find(key: ObjectKey): Value | undefined;
}

/** The apply of one object. */
export interface ApplyRequest extends DeployerConfig {
  readonly manifest: Value;
  readonly live: LiveObject | undefined;
}

export interface Tracker {
  readonly name: string;
  /** Undefined where the tool does not record it. */
  readonly namespace: string | undefined;
}

/** "Kustomization apps", "Application shop" */
export function describeController(controller: ControllerObject | undefined): string {
  return `${stringAt(controller?.value, "kind") ?? ""} ${controller?.name ?? ""}`;
}

export function toControllerObject(value: Value): ControllerObject {
  return { name: stringAt(value, "metadata", "name") ?? "", namespace: stringAt(value, "metadata", "namespace"), value };
}

export function isOwnedBy(object: Value | undefined, owner: Value): boolean {
  return listAt(object, "metadata", "ownerReferences").some(
    (reference) =>
      stringAt(reference, "kind") === stringAt(owner, "kind") && stringAt(reference, "name") === stringAt(owner, "metadata", "name"),
  );
}

export function isSameTracker(a: Tracker, b: Tracker): boolean {
  return a.name === b.name && (a.namespace === undefined || b.namespace === undefined || a.namespace === b.namespace);
}

/** The parts of an object's identity that deployers select by. */
export function identifyObject({ manifest, live }: ApplyRequest): Record<"group" | "version" | "kind" | "name" | "namespace", string> {
  const [version = "", group = ""] = (stringAt(manifest, "apiVersion") ?? "").split("/").reverse();
  return {
    group,
    version,
    kind: stringAt(manifest, "kind") ?? "",
    name: stringAt(manifest, "metadata", "name") ?? "",
    namespace: stringAt(live?.object ?? manifest, "metadata", "namespace") ?? "",
  };
}

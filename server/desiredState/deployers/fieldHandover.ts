/**
 * Describes the edits to a deployer object, such as a HelmRelease or an Application, that make the deployer leave a
 * field of a deployed object to another field manager.
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import { getApiGroup } from "../../../shared/schema/kindNames.ts";

export interface ObjectIdentity {
  readonly group: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
}

/** A rendered object, with what a rule or a patch needs to select it and no other. */
export interface TargetObject {
  readonly object: Value;
  /** The object's identity in the cluster. It may have a namespace that the manifest lacks, or the other way round. */
  readonly identity: ObjectIdentity;
  /** Selects the object in a patch, which runs before kustomize sets a namespace or a name prefix. */
  readonly patchTarget: ObjectSelector;
  readonly unitObjects: readonly Value[];
}

/** A field of a rendered object. */
export interface FieldOfObject extends TargetObject {
  readonly keys: KeyPath;
  /** The text of a kustomize patch that removes it. */
  readonly removalPatch?: string | undefined;
}

/** An item to append to a list of the deployer's object. */
export interface ListAddition {
  readonly keys: KeyPath;
  readonly item: Value;
}

export interface FieldHandover {
  /** Patches the field out of what the deployer renders. `name` is the deployer's word for that: "a post-renderer". */
  readonly patch?: { readonly name: string; readonly additions: readonly ListAddition[] };
  /**
   * Additions that are needed whenever the field is removed from the rendering, such as a drift detection ignore rule.
   */
  readonly withRemoval?: readonly ListAddition[];
  /** Makes the deployer keep the live value, although the field is still rendered. */
  readonly ignore?: readonly ListAddition[];
}

/**
 * The edits of a deployer's object that stop it from reporting an object as out of sync. They do not change what is
 * applied.
 */
export interface SettlingEdits {
  /** Makes the deployer compare by a dry run. */
  readonly dryRun?: { readonly keys: KeyPath; readonly value: Value };
  /** Leaves the fields out of the comparison. */
  readonly hide?: readonly ListAddition[];
}

/** Selects objects in kustomize and Flux. Each part is a regular expression, and an absent part matches everything. */
export interface ObjectSelector {
  readonly group?: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
}

/**
 * Builds the selector for one object. The core group has no name, so it gets a pattern only if `unitObjects` has an
 * object of the same kind and name in another group, such as a Knative Service.
 */
export function toObjectSelector(
  { group, kind, name, namespace }: ObjectIdentity,
  unitObjects: readonly Value[],
): ObjectSelector {
  const hasNamesakeInOtherGroup = unitObjects
    .map(readIdentity)
    .some((other) => other.kind === kind && other.name === name && other.group !== group);
  const groupPattern = group === "" && hasNamesakeInOtherGroup ? "^$" : group;
  return {
    ...(groupPattern !== "" && { group: groupPattern }),
    kind,
    name: name.replace(/[\\.+*?()|[\]{}^$]/g, "\\$&"),
    ...(namespace && { namespace }),
  };
}

export function readIdentity(object: Value | undefined): ObjectIdentity {
  return {
    group: getApiGroup(stringAt(object, "apiVersion") ?? ""),
    kind: stringAt(object, "kind") ?? "",
    name: stringAt(object, "metadata", "name") ?? "",
    namespace: stringAt(object, "metadata", "namespace"),
  };
}

/** Words the target of an ignore rule for advice: "group: apps, kind: Deployment, name: web, namespace: shop". */
export function formatRuleTarget({ group, kind, name, namespace }: ObjectSelector): string {
  return Object.entries({ group, kind, name, namespace })
    .flatMap(([key, text]) => (text ? `${key}: ${text}` : []))
    .join(", ");
}

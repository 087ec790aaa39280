/**
 * Describes the edits to a deployer object, such as a HelmRelease or an Application, that make the deployer leave a
 * field of a deployed object to another field manager.
 */
import { fromPlainJson, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { printYaml } from "../../../shared/manifest/printYaml.ts";
import { type KeyPath, valueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import { createPatchOperation } from "../../../shared/ownership/wording/kubectlCommands.ts";

/** A field of a rendered object. */
export interface FieldOfObject {
  readonly object: Value;
  readonly keys: KeyPath;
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

type PatchTarget = Readonly<Record<"kind" | "name", string>>;

export function toPatchTarget(object: Value): PatchTarget {
  return { kind: stringAt(object, "kind") ?? "", name: stringAt(object, "metadata", "name") ?? "" };
}

/**
 * Builds an entry of kustomize's `patches` that removes the field. For each named list item on the way, a `test`
 * operation checks the name, so that the build fails after a reordering instead of removing another item's field.
 */
export function createRemovalPatch(
  { object, keys }: FieldOfObject,
  target: PatchTarget = toPatchTarget(object),
): Value {
  const tests: Value[] = [];
  for (const [depth, key] of keys.entries()) {
    if (typeof key !== "number") continue;
    const nameKeys = [...keys.slice(0, depth + 1), "name"];
    const name = valueAtKeyPath(object, nameKeys);
    if (name !== undefined) tests.push(createPatchOperation("test", nameKeys, name));
  }
  return fromPlainJson({
    target,
    patch: printYaml([...tests, createPatchOperation("remove", keys)], { indent: 2, indentSeq: true }),
  });
}

/** What rules need to know about how an object was rendered. */
export interface RenderFacts {
  readonly unknownInputs?: readonly UnknownInput[];
  /** Present, even if empty, where the deployer substitutes variables in the object. */
  readonly unsetVariables?: readonly UnsetVariables[];
  /** Why the tool rejects the whole unit. Only one of its objects has them. */
  readonly rejections?: readonly Rejection[];
  /** Where the object's CRD is in its chart's `crds/` folder, what an upgrade does with that. */
  readonly crdOnUpgrade?: "skip" | "create" | "replace";
  /** Set if a first install creates that CRD where it is missing. */
  readonly isCrdInstalled?: true;
}

/** An input of a template that is only available at apply time. */
export interface UnknownInput {
  /** Completes "depends on …". */
  readonly name: string;
  /** The JSON pointers of the fields that depend on it, with everything below them. */
  readonly fields: readonly string[];
  /** The JSON pointers of the maps and lists to which it may add keys or items. */
  readonly incomplete: readonly string[];
  /** The real apply may leave the object out. */
  readonly decidesExistence?: true;
  /** The keys of a Secret that the chart may demand to find in the cluster. `isGenerated`: no value provides the key instead. */
  readonly demandedKeys?: readonly { readonly key: string; readonly isGenerated: boolean }[];
}

export interface Rejection {
  /** The keys of the rejected chart value. */
  readonly keys: readonly string[];
  readonly message: string;
}

/** The variables in one field that have neither a value nor a default. */
export interface UnsetVariables {
  readonly names: readonly string[];
  /** The keys and list indexes that lead to the field. */
  readonly keys: readonly string[];
}

import type { Secrets } from "../../masking/hiddenValues.ts";
import type { PrivateInput } from "../../masking/privateInputs.ts";
import type { FieldSelector } from "./fieldSelector.ts";
import type { NextStep } from "./nextStep.ts";

/** What rules need to know about how an object was rendered. */
export interface RenderFacts {
  readonly unknownInputs?: readonly UnknownTemplateInput[];
  /**
   * The variables that have no value. Defined, though possibly empty, whenever the deployer substitutes variables in
   * the object.
   */
  readonly unsetVariables?: readonly UnsetVariables[];
  /** The inputs of the unit whose values must stay out of Git. */
  readonly privateInputs?: readonly PrivateInput[];
  /** The tokens of the chart's values whose name suggests a secret. */
  readonly chartSecrets?: Secrets;
  /** Set if the chart was rendered with the stored values of its last release, credentials included. */
  readonly hasStoredValues?: true;
  /** The fields that were rendered from stand-ins, and have the values of the last release. Those are the cluster's. */
  readonly keptFields?: readonly (readonly (string | number)[])[];
  /** Why the deployer rejects the whole apply unit. Set on only one of the unit's objects. */
  readonly rejections?: readonly DeployerRejection[];
  /** What a Helm upgrade does with the object's CRD, if the CRD is in the chart's `crds/` folder. */
  readonly crdOnUpgrade?: "skip" | "create" | "replace";
  /** Set if the chart's first install creates the object's CRD when the cluster lacks it. */
  readonly isCrdInstalledByChart?: true;
  /** Set if the user can edit the object's template, and the deployer answers a `lookup` in it. */
  readonly mayUseLookup?: true;
  readonly lookedUpFields?: readonly LookedUpField[];
  /**
   * Set on all objects of a release whose upgrade lacks the flags of its post-renderer. `pointers` are the JSON pointers
   * that its patches change in this object.
   */
  readonly unpassedPatches?: { readonly flags: readonly string[]; readonly pointers: readonly string[] };
  /** The JSON pointers that a patch changes by position alone, so that it may have changed another item. */
  readonly untestedPatchPointers?: readonly string[];
  /** The JSON pointers of the keys that a patch takes out. */
  readonly removedPointers?: readonly string[];
}

/** The `UnknownTemplateInput.name` of the values that a chart generates. */
export const randomInputName = "a random value";

/** The `UnknownTemplateInput.name` of the stored values that an upgrade reuses, and that the chart did not get. */
export const storedValuesInputName = "values from the last release";

/** The `UnknownTemplateInput.name` of the stored values that the chart got as stand-ins, or that may not be shown. */
export const storedCredentialInputName = "a stored value that may be secret";

/** The `UnknownTemplateInput.name` of the values for which a chart's `lookup` gets stand-ins. */
export const secretValueInputName = "the value of a Secret that the chart looks up";

/** The `UnknownTemplateInput.name` of what a chart's `now` returns. */
export const timeInputName = "the time of the apply";

/** The `UnknownTemplateInput.name` of the cluster's patch number, which Argo CD passes to Helm only since 3.3.3. */
export const kubePatchInputName = "the version of Argo CD";

/** The `UnknownTemplateInput.name` of the digest or revision that Flux appends to a chart's version. */
export const chartDigestInputName = "the digest in the chart's version";

/** An input of a template that is only available at apply time. */
export interface UnknownTemplateInput {
  /** The input's name, worded to follow "depends on" in a message. */
  readonly name: string;
  /** How to make the input known, if a dry run would not. */
  readonly nextStep?: NextStep;
  /** The JSON pointers of the fields whose values, including all descendants, depend on this input. */
  readonly fields: readonly string[];
  /** The JSON pointers of the maps and lists to which this input may add keys or items. */
  readonly incomplete: readonly string[];
  /** Set if this input decides whether the object is rendered at all, so the real apply may omit the object. */
  readonly decidesExistence?: true;
  /**
   * Set if the input may have changed since the last apply, as the time or the result of a `lookup` may. A rendered
   * object that equals the live object then does not prove that the apply changes nothing.
   */
  readonly isVolatile?: true;
  /** Set if the fields get other values than the live ones, although it is not known which. */
  readonly isNew?: true;
}

/** A field for which the manifest has the user's own value, while Helm sends what the template reads with `lookup`. */
export interface LookedUpField {
  readonly selector: FieldSelector;
  /** The value that Helm sends. It is text because render facts are compared as JSON. */
  readonly sentJson: string;
}

export interface DeployerRejection {
  /** The path of the rejected Helm value, as a list of keys. */
  readonly keys: readonly string[];
  readonly message: string;
}

/** The variables in one field that have neither a value nor a default. */
export interface UnsetVariables {
  readonly names: readonly string[];
  /** The keys and list indexes that lead to the field. */
  readonly keys: readonly string[];
}

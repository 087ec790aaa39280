import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isList, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject } from "../../shared/ownership/snapshot.ts";
import type { Rule } from "./rule.ts";

/**
 * The live object has a controller `ownerReference`, so a controller generates it from another object and may revert what you apply.
 *
 * Not reported where the apply changes nothing, or where your manifest sets the reference itself.
 *
 * What to do: make the change in the object that the message names.
 */
export const controlledObject: Rule = {
  code: "controlled-object",
  severity: "warning",
  check({ live, object }, { verdict }, report) {
    const liveObject = getUpToDateLiveObject(live);
    const controllerRef = findControllerRef(liveObject);
    const isClusterExport = ["uid", "resourceVersion", "creationTimestamp"].some(
      (name) => stringAt(object.value, "metadata", name) !== undefined,
    );
    if (controllerRef === undefined || (!isClusterExport && (verdict === "unchanged" || findControllerRef(object.value) !== undefined)))
      return;
    const [kind = "", name = ""] = [stringAt(controllerRef, "kind"), stringAt(controllerRef, "name")];
    // A ReplicaSet is named `<Deployment name>-<pod-template-hash>`, so removing the hash gives the Deployment's name.
    const hashSuffix = `-${stringAt(liveObject, "metadata", "labels", "pod-template-hash") ?? ""}`;
    const objectToEdit =
      kind === "ReplicaSet" && name.endsWith(hashSuffix) ? `Deployment ${name.slice(0, -hashSuffix.length)}` : `${kind} ${name}`;
    report({
      path: fieldPath("kind"),
      verdict: "note",
      detail: `An edit may be reverted: ${kind} ${name} controls this ${object.kind}`,
      advice: `Change ${objectToEdit} instead`,
    });
  },
};

function findControllerRef(object: Value | undefined): Value | undefined {
  const references = valueAt(object, "metadata", "ownerReferences");
  return isList(references) ? references.find((reference) => valueAt(reference, "controller") === true) : undefined;
}

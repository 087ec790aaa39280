import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isList, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { getCurrentObject } from "../../shared/ownership/snapshot.ts";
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
    const current = getCurrentObject(live);
    const owner = findController(current);
    const isExport = ["uid", "resourceVersion", "creationTimestamp"].some((name) => stringAt(object.value, "metadata", name) !== undefined);
    if (owner === undefined || (!isExport && (verdict === "unchanged" || findController(object.value) !== undefined))) return;
    const [kind = "", name = ""] = [stringAt(owner, "kind"), stringAt(owner, "name")];
    // A Deployment names its ReplicaSets after itself and the hash that their pods carry.
    const suffix = `-${stringAt(current, "metadata", "labels", "pod-template-hash") ?? ""}`;
    const source = kind === "ReplicaSet" && name.endsWith(suffix) ? `Deployment ${name.slice(0, -suffix.length)}` : `${kind} ${name}`;
    report({
      path: fieldPath("kind"),
      verdict: "note",
      detail: `An edit may be reverted: ${kind} ${name} controls this ${object.kind}`,
      advice: `Change ${source} instead`,
    });
  },
};

function findController(object: Value | undefined): Value | undefined {
  const references = valueAt(object, "metadata", "ownerReferences");
  return isList(references) ? references.find((reference) => valueAt(reference, "controller") === true) : undefined;
}

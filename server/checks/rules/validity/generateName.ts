import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { describeHelmOrArgoHook } from "../../../../shared/ownership/owners/deployers.ts";
import type { Rule } from "../rule.ts";

/**
 * The manifest leaves the object's name to the server, so it is meant for `kubectl create`. `kubectl apply` needs a
 * name. Hooks of Helm and Argo CD are not reported, since those are created. An error in an Argo CD Application, whose
 * whole sync then fails.
 *
 * What to do: use `kubectl create`, or give the object a name.
 */
export const generateName: Rule = {
  code: "generate-name",
  severity: "information",
  check(snapshot, _prediction, report) {
    const { object } = snapshot;
    if (
      object.name !== undefined ||
      object.generateName === undefined ||
      describeHelmOrArgoHook(object.value) !== undefined
    )
      return;
    report({
      path: fieldPath("metadata", "generateName"),
      verdict: "note",
      detail: "This file is for kubectl create: generateName makes a new object each time",
      advice: "To use kubectl apply, give it a name",
    });
  },
};

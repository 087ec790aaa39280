import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { hookReason } from "../../shared/ownership/deployers.ts";
import type { Rule } from "./rule.ts";

/**
 * The manifest leaves the object's name to the server, so `kubectl apply` refuses it. There is no object that it could be applied to. Hooks
 * of Helm and Argo CD are not reported, since those are created.
 *
 * What to do: use `kubectl create`, or give the object a name.
 */
export const generateName: Rule = {
  code: "generate-name",
  severity: "information",
  check(snapshot, _prediction, report) {
    const { object } = snapshot;
    if (object.name !== undefined || object.generateName === undefined || hookReason(object.value) !== undefined) return;
    report({
      path: fieldPath("metadata", "generateName"),
      verdict: "fails",
      detail: "the server makes up this object's name",
      advice: "Use kubectl create, or give it a name",
    });
  },
};

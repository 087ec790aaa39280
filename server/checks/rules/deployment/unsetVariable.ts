import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { jsonPointerToFieldPath } from "../../../../shared/typed/atPath.ts";
import type { Rule } from "../rule.ts";

/**
 * A Flux Kustomization substitutes variables, and this one has neither a value nor a default. Since
 * kustomize-controller 1.9 that fails the whole Kustomization. Older versions, and those with
 * `StrictPostBuildSubstitutions=false`, insert an empty string.
 * The files do not show which one runs, so this is a warning, and the rest of the prediction assumes the empty string.
 *
 * What to do: correct the name, set it in `postBuild`, or give it a default. Write `$${NAME}` where the text is meant
 * for a shell.
 */
export const unsetVariable: Rule = {
  code: "unset-variable",
  severity: "warning",
  check({ renderFacts, object, kind }, _prediction, report) {
    for (const { names, keys } of renderFacts?.unsetVariables ?? []) {
      // Don't name the variables of a Secret: what looks like a variable may be part of a password.
      const variablesText = object.hasMaskedValues ? "a variable" : names.slice(0, 3).join(", ");
      report({
        path: jsonPointerToFieldPath(object.value, toJsonPointer(keys), kind.type),
        verdict: "possiblyFails",
        detail: `Flux has no value for ${variablesText}, which fails the Kustomization since kustomize-controller 1.9`,
        advice: "Set it in postBuild, give it a default, or escape it as $$",
      });
    }
  },
};

import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { listParts } from "../../shared/typed/atPath.ts";
import type { Rule } from "./rule.ts";

/**
 * A Flux Kustomization substitutes variables, and this one has neither a value nor a default. Since kustomize-controller 1.9 that fails
 * the whole Kustomization. Older versions, and those with `StrictPostBuildSubstitutions=false`, insert an empty string.
 * The files do not show which one runs, so this is a warning, and the rest of the prediction assumes the empty string.
 *
 * What to do: correct the name, set it in `postBuild`, or give it a default. Write `$${NAME}` where the text is meant for a shell.
 */
export const unsetVariable: Rule = {
  code: "unset-variable",
  severity: "warning",
  check({ renderFacts, object, kind }, _prediction, report) {
    for (const { names, keys } of renderFacts?.unsetVariables ?? []) {
      // In a Secret, what looks like a variable may be a part of a password.
      const subject = object.hidesValues ? "a variable" : names.slice(0, 3).join(", ");
      report({
        path: toFieldPath(keys, object.value, kind.type),
        verdict: "possiblyFails",
        detail: `Flux has no value for ${subject}, which fails the Kustomization since kustomize-controller 1.9`,
        advice: "Set it in postBuild, give it a default, or escape it as $$",
      });
    }
  },
};

function toFieldPath([key, ...rest]: readonly string[], value: Value, type: SchemaType | undefined): FieldPath {
  const part = listParts(value, type).find(({ element }, index) => key === (element.kind === "field" ? element.name : String(index)));
  return part === undefined ? [] : [part.element, ...toFieldPath(rest, part.value, part.type)];
}

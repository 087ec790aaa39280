import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Rule } from "../rule.ts";

/**
 * The values of a Helm release do not match the chart's `values.schema.json`, so Helm stops before it applies anything.
 * Usually a key is misspelled, or a new version of the chart renamed it. The finding appears at the value, and the
 * first object of the release counts as failing.
 *
 * What to do: correct or remove the value.
 */
export const invalidValues: Rule = {
  code: "invalid-values",
  severity: "error",
  check({ renderFacts }, _prediction, report) {
    // A placeholder range: the source map later moves each finding to the rejected Helm value.
    const range = { start: 0, end: "apiVersion".length };
    for (const [ordinal, { keys, message }] of (renderFacts?.rejections ?? []).entries())
      report({
        path: fieldPath("Values", ...keys),
        ordinal,
        range,
        verdict: "fails",
        detail: message,
        advice: "Correct or remove the value",
        isAboutUnknownInput: true,
      });
  },
};

import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { listAmbiguousYamlScalars } from "../../../../shared/masking/writtenText.ts";
import { formatShortFieldPath, formatShortValue } from "../../../../shared/ownership/wording/words.ts";
import type { Rule } from "../rule.ts";

/**
 * This value does not mean what it appears to, because kubectl parses YAML 1.1: `yes`, `no`, `on`, `off`, `y` and `n`
 * are booleans, and `012` is ten. Reported where the schema accepts any type. Otherwise `wrong-type` reports a
 * mismatch.
 *
 * What to do: quote the value, or write what you mean.
 */
export const yamlValue: Rule = {
  code: "yaml-1.1-value",
  severity: "hint",
  check(snapshot, _prediction, report) {
    const { object, kind } = snapshot;
    if (kind.schemaSource === "deduced") return;
    for (const { path, value, text } of listAmbiguousYamlScalars(object, kind.type).slice(0, maxFindings)) {
      if (hasPlaceholderAtOrBelow(object, path, kind.type)) continue;
      report({
        path,
        verdict: "changes",
        detail: `set ${formatShortFieldPath(path)} to ${formatShortValue(value)}: that is how kubectl reads ${text}`,
        advice: "Quote it if you mean the text",
      });
    }
  },
};

/** Limits the findings per object, because locating each one can take time linear in the size of its map. */
const maxFindings = 100;

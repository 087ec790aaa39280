import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { adviseFieldRemoval } from "../../../../shared/ownership/model/finding.ts";
import { findInjectedPlaceholders } from "../../../../shared/ownership/prediction/fields/injectedFields.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import type { Rule } from "../rule.ts";

/**
 * Something in the cluster fills this field in, and the manifest sets it to a placeholder. Examples are a `caBundle`
 * that an injector writes, the `rules` of an aggregated ClusterRole, and an empty `clusterIP` or `nodePort`. A
 * server-side apply then fails or, with force, puts the placeholder back.
 *
 * What to do: leave the field out of the manifest.
 */
export const injectedPlaceholder: Rule = {
  code: "injected-placeholder",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { object, kind, applier } = snapshot;
    if (applier.decided && applier.with !== "server-side") return;
    for (const { path, filledBy } of findInjectedPlaceholders(snapshot)) {
      if (hasPlaceholderAtOrBelow(object, path, kind.type)) continue;
      report({
        path,
        verdict: "failsLater",
        detail: `${filledBy} fills in ${formatShortFieldPath(path)}`,
        ...adviseFieldRemoval(),
      });
    }
  },
};

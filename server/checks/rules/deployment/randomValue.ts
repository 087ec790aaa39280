import { listRegeneratedFields } from "../../../../shared/ownership/prediction/unknownInputs.ts";
import { formatFieldPaths } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { pluralize } from "../../../../shared/util/text.ts";
import type { Rule } from "../rule.ts";

/**
 * The chart generates this value at random and does not look up the existing one, so each upgrade replaces it. A
 * database that keeps the old password then refuses its clients. Argo CD and kustomize render charts without a cluster,
 * so there `lookup` does not help either.
 *
 * Annotations and labels are not reported, since a random one is the usual way to restart pods. Nor is the `caBundle`
 * of a generated certificate.
 *
 * What to do: name an existing Secret if the chart has an option for that, or pass the value from outside Git. In a
 * chart of your own, read the live value with `lookup`. Under Argo CD, add the field to `ignoreDifferences` instead,
 * with the sync option `RespectIgnoreDifferences=true`. That does not help a hook, which is created anew at each sync.
 */
export const randomValue: Rule = {
  code: "random-value",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const fields = listRegeneratedFields(snapshot)
      .filter(
        (path) => !path.some((element) => element.kind === "field" && ["metadata", "caBundle"].includes(element.name)),
      )
      .map((path) => ({ path }));
    const [firstField] = fields;
    if (firstField === undefined) return;
    const pronoun = pluralize(fields.length, "it", "them");
    const option = snapshot.formerHook === undefined ? snapshot.policy?.advice?.keepGeneratedValue : undefined;
    report({
      path: firstField.path,
      ...(fields.length > 1 && { fields: fields.map(({ path }) => path) }),
      verdict: "changesRepeatedly",
      detail: `replace ${formatFieldPaths(fields)} of ${snapshot.object.kind} ${snapshot.object.name} with ${pluralize(fields.length, "a new random value", "new random values")}`,
      advice:
        snapshot.object.kind === "Secret"
          ? `To keep ${pronoun}, ${option ?? `use an existing Secret if the chart allows, or pass ${pronoun} in values that are not in Git`}`
          : `To keep ${pronoun}, set ${pronoun} in your values, or ${option ?? "use an existing Secret if the chart allows"}`,
      isAboutUnknownInput: true,
    });
  },
};

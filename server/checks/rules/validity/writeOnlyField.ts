import { field, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { isMap, valueAt } from "../../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { isApplyEntryOf } from "../../../../shared/ownership/owners/owners.ts";
import { isPartialManifest } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import type { Rule } from "../rule.ts";

/**
 * An earlier apply set keys of this Secret in `stringData`, and the manifest lacks them now, but they stay in the live
 * object forever. The server moved them to `data`, where no apply removes them.
 *
 * What to do: delete them in the cluster, or write keys in `data`, from which an apply removes what the manifest drops.
 */
export const writeOnlyField: Rule = {
  code: "write-only-field",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { object, live, applier, kind } = snapshot;
    if (object.kind !== "Secret" || object.apiVersion !== "v1" || live.state !== "live" || live.stale !== undefined)
      return;
    if (!applier.decided || applier.with !== "server-side" || isPartialManifest(snapshot)) return;
    const applierEntry = live.live.managedFields.find((entry) => isApplyEntryOf(applier.manager, entry));
    const liveData = valueAt(live.live.object, "data");
    if (applierEntry === undefined || !isMap(liveData) || hasPlaceholderAtOrBelow(object, [], kind.type)) return;
    const leftoverKeys = [...liveData.keys()].filter((key) => {
      const manifestValues = [valueAt(object.value, "stringData", key), valueAt(object.value, "data", key)];
      return (
        has(applierEntry.fields, fieldPath("stringData", key)) && manifestValues.every((value) => value === undefined)
      );
    });
    const [firstLeftoverKey] = leftoverKeys;
    if (firstLeftoverKey === undefined) return;
    report({
      path: [...fieldPath("stringData"), field(firstLeftoverKey)],
      verdict: "keeps",
      detail: `delete ${formatList(leftoverKeys, 5)}, which stringData wrote before`,
      advice: `Remove ${pluralize(leftoverKeys.length, "it", "them")} in the cluster`,
      managers: [applierEntry],
    });
  },
};

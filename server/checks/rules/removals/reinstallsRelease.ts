import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { toUnreadObject } from "../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import { toOutline } from "../../../../shared/ownership/model/deletion.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { describeDataLostByDeletion, listExemptLosses } from "../advice/dataLoss.ts";
import type { Rule } from "../rule.ts";

/**
 * This change to a HelmRelease makes Flux uninstall the release and install it again, instead of upgrading it. Every
 * object of the release is deleted, PVCs included, unless the chart marks it with `helm.sh/resource-policy: keep`. If
 * the target namespace changes, objects whose template names no namespace stay behind in the old one, and the new PVCs
 * start empty.
 *
 * Flux does so when the release name, the target namespace, the storage namespace or the chart's name differs from the
 * last release in the live object's status. Without `releaseName`, the name is made from `targetNamespace`, so adding
 * that field renames the release too.
 *
 * The objects come from the HelmRelease's inventory, or else from Helm's release. If neither can be read, the finding
 * is a possible loss of data.
 *
 * With `upgrade.remediation.strategy: uninstall`, a plan also has this finding if the upgrade will fail.
 *
 * What to do: keep the old value. For a renamed chart, set `upgrade.chartNameChangeStrategy: InPlaceUpdate`. If you
 * mean to move the release, back up its data first.
 */
export const reinstallsRelease: Rule = {
  code: "reinstalls-release",
  severity: "warning",
  check({ reinstall, live: answer, dataKinds }, _prediction, report) {
    if (reinstall === undefined || getUpToDateLiveObject(answer) === undefined) return;
    const { release, newNamespace, keys, reason, advice, deletedObjects, isUnreadable } = reinstall;
    const lostObjects = deletedObjects
      .filter(({ key, live }) => describeDataLostByDeletion(live ?? toUnreadObject(key), { dataKinds }) !== undefined)
      .map(({ key }) => key);
    const namesWithData = lostObjects.map(formatObjectKey);
    const losesData = namesWithData.length > 0;
    const detail =
      newNamespace === undefined
        ? `uninstall release ${release.name}, with ${losesData ? formatList(namesWithData) : "all its objects"}, and install it again: ${reason}`
        : `uninstall release ${release.name} and install it again${losesData ? `, without the data of ${formatList(namesWithData)}` : ""}: ${reason}. Old objects stay behind unless their template names a namespace`;
    report({
      path: fieldPath(...keys),
      ...(isUnreadable
        ? {
            verdict: "mayLoseData",
            dataLoss: true,
            detail: `${detail}. The release could not be read, and may hold data`,
          }
        : { verdict: losesData ? "losesData" : "changes", lostObjects, detail }),
      acceptedLosses: listExemptLosses(
        deletedObjects.map(({ key, live }) => live ?? toOutline(key)),
        { dataKinds },
      ),
      advice,
    });
  },
};

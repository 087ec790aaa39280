import { equalPaths, type FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { isList, isMap, listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { listClaimTemplateNames } from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import { findNotationDifferences } from "../../../shared/ownership/model/compareValues.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { mayDifferByAdmission } from "../../../shared/ownership/prediction/admission/changes.ts";
import { isFilledByClusterIfOmitted } from "../../../shared/ownership/prediction/fields/injectedFields.ts";
import { findImmutableFieldChanges } from "../../../shared/ownership/refusals/validation/immutable.ts";
import { compareCollections } from "../../../shared/ownership/wording/changeText.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { formatList } from "../../../shared/util/text.ts";
import { fitFieldIntoTitle, fitValueIntoTitle } from "../resolutions/titles.ts";
import type { FixProvider } from "./fix.ts";

/**
 * The label shared by all fixes that copy a live value into the file. It is their hover link, and starts their titles.
 */
export const useLiveValueName = "Use the live value";

/**
 * Writes the live value of a field that no other manager contests: an immutable one, or an image that a pipeline set
 * under the file's own manager. Preferred if the values are equivalent.
 */
export const useLiveValue: FixProvider = {
  id: "use-live-value",
  findingCodes: ["immutable-field", "spelling", "image-rollback"],
  propose({ snapshot, code, path, isDisputed, wantsPreferredOnly }) {
    // The gate lets a quick fix write admission's value, since that is how `writeAsStored` ends a difference.
    if (isDisputed || mayDifferByAdmission(snapshot, path)) return [];
    const change = findLiveAndSentValues(snapshot, code, path);
    if (change?.live === undefined || change.live === null || change.sent === undefined) return [];
    const { live, sent } = change;
    if (isFilledByClusterIfOmitted(snapshot, path, [])) return [];
    if (code === "immutable-field" && leavesMountWithoutClaim(snapshot, path)) return [];
    const notationCauses = findNotationDifferences(snapshot, path, live, sent);
    const isEquivalent = notationCauses !== undefined;
    // 80 and "80" are not always equivalent: in a port field, one is a number and the other a name.
    const preferred = isEquivalent && !notationCauses.includes("numberOrText");
    if (wantsPreferredOnly && !preferred) return [];
    const title = composeLiveValueTitle(path, live, sent, isEquivalent);
    const bareTitle =
      isMap(live) || isList(live)
        ? fitFieldIntoTitle(path, (name) => `${useLiveValueName} of ${name}`)
        : composeLiveValueTitle(path, live, sent);
    return {
      title,
      bareTitle,
      shortTitle: useLiveValueName,
      link: useLiveValueName,
      preferred,
      writes: [{ path, value: live }],
    };
  },
};

/**
 * Whether the file mounts a claim template that the live StatefulSet lacks. Restoring the templates alone would leave
 * that mount empty.
 */
function leavesMountWithoutClaim({ object, live }: Snapshot, path: FieldPath): boolean {
  if (!printPath(path).startsWith(".spec.volumeClaimTemplates")) return false;
  const liveNames = listClaimTemplateNames(getUpToDateLiveObject(live));
  const newNames = listClaimTemplateNames(object.value).filter((name) => !liveNames.includes(name));
  return ["containers", "initContainers"]
    .flatMap((list) => listAt(object.value, "spec", "template", "spec", list))
    .flatMap((container) => [...listAt(container, "volumeMounts"), ...listAt(container, "volumeDevices")])
    .some((mount) => newNames.includes(stringAt(mount, "name") ?? ""));
}

/** Builds a title such as "Use the live value …:1.4.1" or "Use the live value of tolerations (adds dedicated)". */
function composeLiveValueTitle(path: FieldPath, liveValue: Value, sentValue: Value, isEquivalent = false): string {
  const remark = isEquivalent ? " (equivalent)" : "";
  if (!isMap(liveValue) && !isList(liveValue))
    return fitValueIntoTitle(liveValue, sentValue, (value) => `${useLiveValueName} ${value}${remark}`);
  const missingNames = isEquivalent ? [] : (compareCollections(liveValue, sentValue)?.lacks ?? []);
  const remarks = missingNames.length === 0 ? [] : [`adds ${formatList(missingNames)}`];
  return fitFieldIntoTitle(path, (name) => `${useLiveValueName} of ${name}${remark}`, remarks);
}

function findLiveAndSentValues(snapshot: Snapshot, code: string, path: FieldPath) {
  const { object, kind, live } = snapshot;
  if (code === "immutable-field")
    return findImmutableFieldChanges(snapshot).find((candidate) => equalPaths(candidate.path, path));
  if (live.state !== "live") return undefined;
  return { live: valueAtPath(live.live.object, path, kind.type), sent: valueAtPath(object.value, path, kind.type) };
}

import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import {
  findMergeableAtomicLists,
  isCrdType,
  listCrdVersions,
} from "../../../../shared/ownership/refusals/crdMerging.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { Rule } from "../rule.ts";

/**
 * This CustomResourceDefinition has a list of objects with a required name but does not say how the list merges, so it
 * is atomic: one value. Setting one item then sets the whole list, and two managers that each add an item keep deleting
 * each other's.
 *
 * A version with more than five such lists gets one finding. Lists that the live definition already has, and lists
 * whose type is written, are not reported.
 *
 * What to do: write `x-kubernetes-list-type: map` and `x-kubernetes-list-map-keys: [name]` (`+listType=map` and
 * `+listMapKey=name` where controller-gen makes the definition), or `atomic` if that is what you mean.
 */
export const crdListType: Rule = {
  code: "crd-list-type",
  severity: "hint",
  check(snapshot, _prediction, report) {
    const { object, live } = snapshot;
    if (!isCrdType(object) || live.state === "pending") return;
    const liveVersions =
      live.state === "live" || live.state === "ownersUnknown" ? listCrdVersions(live.live.object) : [];
    for (const version of listCrdVersions(object.value)) {
      const liveVersion = liveVersions.find(({ name }) => name === version.name);
      const atomicLists = findMergeableAtomicLists(version, liveVersion);
      if (atomicLists.length > maxFindingsPerVersion) {
        const listNames = atomicLists.map(({ name }) => name.slice(1));
        report({
          path: [...version.path, ...fieldPath("schema", "openAPIV3Schema")],
          verdict: "note",
          detail: `Each apply of these objects will replace whole lists: ${atomicLists.length} of them have no x-kubernetes-list-type (${formatList(listNames, 5)})`,
        });
        continue;
      }
      for (const { path, name, mergeKeyCandidate } of atomicLists) {
        const detail = `Each apply of these objects will replace all of ${name.slice(1)}`;
        report({
          path,
          verdict: "note",
          detail,
          advice: `Add x-kubernetes-list-type: map with the key ${mergeKeyCandidate}`,
        });
      }
    }
  },
};

/**
 * Above this count, a CRD version gets one summary finding, because operator CRDs may have hundreds of lists without a
 * list type.
 */
const maxFindingsPerVersion = 5;

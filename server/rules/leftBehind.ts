import { isEntryAdoptedByApplier } from "../../shared/ownership/deployers.ts";
import { describeFieldGroup, groupByExistingAncestor, type NonEmptyArray } from "../../shared/ownership/groupByAncestor.ts";
import { type FieldLeftByEarlierApply, findFieldsLeftByEarlierApplies } from "../../shared/ownership/leftovers.ts";
import { getManagerDisplayName, writesWholeObjects } from "../../shared/ownership/managers.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { pluralize } from "../../shared/ownership/words.ts";
import { adviseAddingField } from "./advice/charts.ts";
import type { Rule, RuleFinding } from "./rule.ts";

/**
 * This field was applied before under another manager name or operation, and the file lacks it now, but it stays in the live object
 * forever. An apply removes only what the same manager applied before.
 *
 * Reported if no other manager owns the field and it is not a server default. After a migration from client-side apply, kubectl, Flux and
 * Argo CD take over the old `managedFields` entry and then remove the field. Other tools leave it.
 *
 * A client-side apply removes only what it sent before. Fields set with `kubectl create` are never removed.
 *
 * What to do: write the field into the file if it is wanted, or remove it from the live object.
 */
export const leftBehind: Rule = {
  code: "left-behind",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const leftovers = findFieldsLeftByEarlierApplies(snapshot);
    for (const isClientSide of [false, true]) {
      const leftoversOfMethod = leftovers.filter((leftover) => leftover.isFromClientSide === isClientSide);
      for (const group of groupByExistingAncestor(snapshot, leftoversOfMethod)) report(describeLeftoverFields(snapshot, group));
    }
  },
};

function describeLeftoverFields(snapshot: Snapshot, group: NonEmptyArray<FieldLeftByEarlierApply>): RuleFinding {
  const [firstLeftover] = group;
  const managers = [...new Set(group.map(({ owner }) => owner))];
  const leftoverText = `${describeFieldGroup(group, firstLeftover.live)}, left over from ${nameFormerAppliers(snapshot, firstLeftover)}`;
  const pronoun = pluralize(group.length, "it", "them");
  const finding = { path: firstLeftover.path, managers, advice: `To keep ${pronoun}, ${adviseAddingField(snapshot, pronoun)}` };
  if (isEntryAdoptedByApplier(snapshot, firstLeftover.owner))
    return { ...finding, verdict: "changes", detail: `delete ${leftoverText}: ${snapshot.policy?.managerAdoption?.because}` };
  if (firstLeftover.isFromClientSide)
    return { ...finding, verdict: "changes", detail: `delete ${leftoverText}, if kubectl applies it. Other tools leave it` };
  return {
    ...finding,
    verdict: "keeps",
    detail: `delete ${leftoverText}`,
    advice: `Remove ${pronoun} with kubectl edit, or ${adviseAddingField(snapshot, pronoun)}`,
  };
}

/** Names what left the field behind, such as "an older release" or "older writes as old-cd". */
function nameFormerAppliers({ names }: Snapshot, { owner, isFromClientSide }: FieldLeftByEarlierApply): string {
  if (isFromClientSide) return "a client-side apply";
  const name = getManagerDisplayName(owner, names);
  if (writesWholeObjects(owner.manager)) return name;
  return name === "Helm" ? "an older release" : name.startsWith('"') ? `older writes as ${owner.manager}` : `an older ${name}`;
}

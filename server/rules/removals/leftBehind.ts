import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { isEntryAdoptedByApplier } from "../../../shared/ownership/deployers.ts";
import {
  type FieldLeftByEarlierApply,
  findFieldsLeftByEarlierApplies,
  isPreviousDeployersEntry,
} from "../../../shared/ownership/fields/leftovers.ts";
import type { AdvisedCommand } from "../../../shared/ownership/finding.ts";
import { getManagerDisplayName, writesWholeObjects } from "../../../shared/ownership/managers.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import {
  describeFieldGroup,
  formatFieldPaths,
  groupByExistingAncestor,
  type NonEmptyArray,
} from "../../../shared/ownership/text/groupByAncestor.ts";
import { buildPatchCommand, createPatchOperation, toKubectlObjectTarget } from "../../../shared/ownership/text/kubectlCommands.ts";
import { capitalize, pluralize } from "../../../shared/ownership/words.ts";
import { listValueChildren, typeAtPath } from "../../../shared/typed/atPath.ts";
import { adviseAddingField } from "../advice/charts.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * This field was applied before under another manager name or operation, and the file lacks it now, but it stays in the live object
 * forever. An apply removes only what the same manager applied before.
 *
 * Reported if no other manager owns the field and it is not a server default. After a migration from client-side apply, kubectl, Flux and
 * Argo CD take over the old `managedFields` entry and then remove the field. Other tools leave it.
 *
 * After a move to Flux, the same holds for the fields of the previous deployer, such as Helm. The finding then gives the command that hands
 * them over to a Kustomization.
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
  const keepInstruction = adviseAddingField(snapshot, pronoun, firstLeftover.path);
  const finding = { path: firstLeftover.path, managers, advice: `To keep ${pronoun}, ${keepInstruction}` };
  if (isEntryAdoptedByApplier(snapshot, firstLeftover.owner))
    return { ...finding, verdict: "changes", detail: `delete ${leftoverText}: ${snapshot.policy?.managerAdoption?.because}` };
  if (isPreviousDeployersEntry(snapshot, firstLeftover.owner))
    return {
      ...finding,
      verdict: "keeps",
      detail: `delete ${describeLeftoverItems(snapshot, group)}, left over from ${nameDeployer(snapshot, firstLeftover.owner)}`,
      advice: `${capitalize(keepInstruction)}, or hand the old fields over so that the next apply deletes ${pronoun}`,
      command: buildHandOverCommand(snapshot, firstLeftover.owner),
    };
  if (firstLeftover.isFromClientSide)
    return { ...finding, verdict: "changes", detail: `delete ${leftoverText}, if kubectl applies it. Other tools leave it` };
  return {
    ...finding,
    verdict: "keeps",
    detail: `delete ${leftoverText}`,
    advice: `Remove ${pronoun} with kubectl edit, or ${keepInstruction}`,
  };
}

/** Names the items of a list or map that the file lacks as a whole, since the file never showed them. */
function describeLeftoverItems({ kind }: Snapshot, group: NonEmptyArray<FieldLeftByEarlierApply>): string {
  const [{ path, live }] = group;
  const children = group.length === 1 ? listValueChildren(live, typeAtPath(kind.type, path)) : [];
  if (children.length === 0 || path.at(-1)?.kind !== "field") return describeFieldGroup(group, live);
  return formatFieldPaths(children.map(({ element }) => ({ path: [...path, element] })));
}

/** Flux has two controllers, so its display name would not say which one is meant. */
function nameDeployer({ names, policy }: Snapshot, owner: ManagedFieldsEntry): string {
  const name = getManagerDisplayName(owner, names);
  return name.startsWith(policy?.tool ?? "") ? owner.manager : name;
}

/** Builds the command that renames an entry to a name that the deployer adopts. Undefined if it adopts none. */
function buildHandOverCommand(snapshot: Snapshot, owner: ManagedFieldsEntry): AdvisedCommand | undefined {
  const [target, manager] = [toKubectlObjectTarget(snapshot), "kubectl-hand-over"];
  if (target === undefined || !isEntryAdoptedByApplier(snapshot, { ...owner, manager })) return undefined;
  const path = ["metadata", "managedFields", target.live.managedFields.indexOf(owner), "manager"];
  return buildPatchCommand(target, "hand the old fields over", [
    createPatchOperation("test", path, owner.manager),
    createPatchOperation("replace", path, manager),
  ]);
}

/** Names what left the field behind, such as "an older release" or "older writes as old-cd". */
function nameFormerAppliers({ names }: Snapshot, { owner, isFromClientSide }: FieldLeftByEarlierApply): string {
  if (isFromClientSide) return "a client-side apply";
  const name = getManagerDisplayName(owner, names);
  if (writesWholeObjects(owner.manager)) return name;
  return name === "Helm" ? "an older release" : name.startsWith('"') ? `older writes as ${owner.manager}` : `an older ${name}`;
}

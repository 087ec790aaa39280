import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { equalPaths, isAtOrBelow, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { isList, isMap } from "../../../../shared/fieldpath/value.ts";
import { replicasPath } from "../../../../shared/ownership/model/defaults.ts";
import { findFailedRevision } from "../../../../shared/ownership/model/releaseState.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName, getManagerTool } from "../../../../shared/ownership/owners/managers.ts";
import { ownsLastAppliedAnnotation } from "../../../../shared/ownership/owners/owners.ts";
import { getManagerRole, hasCopiedManifest } from "../../../../shared/ownership/owners/roles.ts";
import { findDroppedFields } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import {
  findDeployerLeftovers,
  isCurrentEntry,
  type Leftover,
} from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { joinRows } from "../../../../shared/ownership/prediction/fields/rowFields.ts";
import { listKnownValues } from "../../../../shared/ownership/prediction/history/earlierVersions.ts";
import { isOnlyNormalized } from "../../../../shared/ownership/prediction/history/normalization.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/otherHolders.ts";
import { judgeRow } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import type { DiffRow } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { listOmittedRows } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findExclusiveFieldPairs } from "../../../../shared/ownership/refusals/excludedFields.ts";
import {
  describeFieldGroup,
  formatFieldPaths,
  type NonEmptyArray,
} from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { isBuiltInKind } from "../../../../shared/schema/bundled.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { describeStaying, locateMissingFields, selectUnsuppressed } from "../missingFields.ts";
import { planRetirement, type Retirement } from "../retirement/planRetirement.ts";
import { nameFormerDeployer } from "../retirement/retirementText.ts";
import type { Rule, RuleFinding } from "../rule.ts";
import { isLeftToItsWriter } from "../threeWayDiff/severity.ts";

/**
 * The live object has fields that the file lacks, and that a previous tool set: Helm before a move to Argo CD, a
 * pipeline under its old name, or the same tool before it applied server-side. An apply removes only what the same
 * field manager applied before, so they stay for ever. There is one finding for each object and old manager, before the
 * apply and after it.
 *
 * Helm 3 also leaves what only a failed upgrade had, because it compares with the last deployed revision.
 *
 * A program that applies a copy of the whole live object shares every field. So a field that you then remove from the
 * file stays too, until the finding's command removes it. The same holds for a list in a custom resource that its
 * controller took over by only normalizing it, as Argo Rollouts does with `initContainers`. Git shows what you removed.
 *
 * Other fields of controllers and unknown managers are not reported, nor are defaults. Where your tool takes over the
 * old entry by itself, as kubectl, Flux and Argo CD do with a client-side apply, the finding says that the next apply
 * deletes the fields. If the server refuses that, as for a PVC's `storageClassName`, kubectl only warns, and every later
 * apply fails. That is an error.
 *
 * What to do: write a field into the file if it is wanted. Then [remove the old
 * manager](../field-still-there.md#2-remove-the-old-manager) with the finding's command, or with `kubectl ownership
 * migrate --retire`. The command leaves out replicas, finalizers and whatever else would do harm. If nothing needs such
 * a field, remove it with `kubectl edit`.
 */
export const leftBehind: Rule = {
  code: "left-behind",
  severity: "warning",
  check(snapshot, _prediction, report) {
    for (const group of groupLeftBehindFields(snapshot))
      report({
        ...locateMissingFields(snapshot, group),
        managers: listOwners(group),
        ...(group[0].outcome === "stays"
          ? describeStayingFields(snapshot, group)
          : describeDeletedFields(snapshot, group)),
      });
  },
};

/**
 * Groups the fields that former deployers left behind, one group per finding. The fields that a retirement can remove
 * come first, since the finding is placed at its first field and its command should resolve it.
 */
export function groupLeftBehindFields(snapshot: Snapshot): readonly NonEmptyArray<Leftover>[] {
  const leftovers = [...findDeployerLeftovers(snapshot), ...listCopiedRemovals(snapshot)];
  if (leftovers.length === 0) return [];
  const { removed } = findDroppedFields(snapshot);
  // Skip a live field that cannot be combined with a field of the manifest: the `excluded-field` rule reports it.
  const exclusions = findExclusiveFieldPairs(snapshot);
  const unreported = leftovers
    .filter(({ path, outcome }) => outcome !== "adopted" || !removed.some((field) => pathsOverlap(field.path, path)))
    .filter(({ path }) => !exclusions.some(({ stays }) => isAtOrBelow(path, stays)));
  const groups = groupBy(
    selectUnsuppressed(snapshot, leftBehind.code, unreported),
    ({ owner, outcome }) => `${outcome} ${owner.manager}`,
  );
  return [...groups.values()].map((group) => {
    if (group[0].outcome !== "stays" || group[0].role === "copy") return group;
    const retirement = planLeftoverRetirement(snapshot, group);
    return group.sort((a, b) => Number(isWithheld(retirement, a)) - Number(isWithheld(retirement, b)));
  });
}

/**
 * The user's removals that do not arrive, and whose holders do not want the field either: they only applied a copy of
 * the whole object, or wrote the file's value in another notation.
 */
export function listCopiedRemovals(snapshot: Snapshot): readonly Leftover[] {
  const rows = listOmittedRows(snapshot).filter((row) => {
    if (equalPaths(row.path, replicasPath) || judgeRow(snapshot, row) !== "not-arriving") return false;
    const holders = listOtherHolders(snapshot, row);
    return (
      holders.length > 0 &&
      holders.every((holder) => hasOnlyCopied(snapshot, holder, row)) &&
      !isLeftToItsWriter(snapshot, row)
    );
  });
  return joinRows(snapshot, rows).flatMap(({ path, live, managers: [owner] }): Leftover | [] =>
    owner === undefined || live === undefined
      ? []
      : { path, live, role: "copy", owner, otherHolders: [], outcome: "stays" },
  );
}

/** Whether the holder applied a copy of the object, or is a program that may have normalized a custom resource's list. */
export function mayHaveOnlyCopied(snapshot: Snapshot, holder: ManagedFieldsEntry, { theirs }: DiffRow): boolean {
  if (holder.operation === "Apply") return hasCopiedManifest(snapshot, holder);
  const isProgram = holder.subresource === "" && ["controller", "unknown"].includes(getManagerRole(snapshot, holder));
  return isProgram && isList(theirs) && theirs.some(isMap) && !isBuiltInKind(snapshot.object);
}

function hasOnlyCopied(snapshot: Snapshot, holder: ManagedFieldsEntry, row: DiffRow): boolean {
  if (!mayHaveOnlyCopied(snapshot, holder, row)) return false;
  if (holder.operation === "Apply") return true;
  const lastWritten = listKnownValues(snapshot, row.path).find((value) => value !== null);
  return lastWritten !== undefined && isOnlyNormalized(snapshot, row.path, lastWritten, row.theirs ?? null);
}

/**
 * Plans the retirement of all former deployers that own these fields, since a field stays as long as any of them owns
 * it.
 */
export function planLeftoverRetirement(snapshot: Snapshot, group: readonly Leftover[]): Retirement {
  return planRetirement(snapshot, [...new Set(group.flatMap(({ owner, otherHolders }) => [owner, ...otherHolders]))]);
}

function listOwners(group: readonly Leftover[]): readonly Leftover["owner"][] {
  return [...new Set(group.map(({ owner }) => owner))];
}

export function isWithheld({ withheld }: Retirement, { path }: Leftover): boolean {
  return withheld.some((field) => pathsOverlap(field.path, path));
}

type Statement = Pick<RuleFinding, "verdict" | "detail" | "severity">;

function describeStayingFields(snapshot: Snapshot, group: NonEmptyArray<Leftover>): Statement {
  const refused = group.filter(({ path }) =>
    snapshot.skippedMigration?.refusedPaths.some((one) => pathsOverlap(one, path)),
  );
  if (refused.length > 0)
    return {
      verdict: "failsLater",
      severity: "error",
      detail: `kubectl takes over ${formatFieldPaths(refused)} from a client-side apply, and the server refuses the removal`,
    };
  return describeStaying(
    snapshot,
    group,
    `${describeFieldGroup(group, group[0].live)}, left over from ${nameOrigin(snapshot, group[0])}`,
  );
}

function describeDeletedFields(snapshot: Snapshot, group: NonEmptyArray<Leftover>): Statement {
  const { applier, policy } = snapshot;
  const [{ live, outcome }] = group;
  const deletion = `delete ${describeFieldGroup(group, live)}, left over from ${nameOrigin(snapshot, group[0])}`;
  if (outcome === "adopted") return { verdict: "changes", detail: `${deletion}: ${policy?.managerAdoption?.because}` };
  if (outcome === "mayBeAdopted")
    return {
      verdict: "possiblyChanges",
      detail: `${deletion}: Pulumi takes over that entry when it updates the object`,
    };
  const isKubectl = applier.decided && getManagerTool(applier.manager) === "kubectl";
  return {
    verdict: "changes",
    detail: `${deletion}${isKubectl ? "" : ", if kubectl applies it. Other tools leave it"}`,
  };
}

export function isInCurrentEntry({ applier }: Snapshot, { owner }: Leftover): boolean {
  return applier.decided && isCurrentEntry(applier, owner);
}

/** Names what left the field behind, such as "Helm", "an older release" or "older writes as old-cd". */
function nameOrigin(snapshot: Snapshot, leftover: Leftover): string {
  const { names } = snapshot;
  const failedRevision = findFailedRevision(snapshot);
  const { owner, role } = leftover;
  if (isInCurrentEntry(snapshot, leftover))
    return failedRevision === undefined
      ? "a failed upgrade or another release"
      : `the failed revision ${failedRevision.number}`;
  const name = getManagerDisplayName(owner, names);
  if (role === "copy" && owner.operation === "Update") return `a write by ${name}, which only normalized it`;
  if (role === "copy") return `a copy of the whole object that ${name} applied`;
  if (ownsLastAppliedAnnotation(owner) && getManagerTool(owner.manager) === "kubectl") return "a client-side apply";
  if (role === "deployer") return nameFormerDeployer(snapshot, owner);
  if (name === "Helm") return "an older release";
  return name.startsWith('"') ? `older writes as ${owner.manager}` : `older writes by ${name}`;
}

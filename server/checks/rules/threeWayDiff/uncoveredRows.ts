/**
 * Reports the rows of the three-way diff that matter and that no rule has reported. This is what makes silence safe: a
 * case that no rule foresees ends in a plain statement.
 */

import { serializeManagerIdentity } from "../../../../shared/apply/managedFields.ts";
import { extendDetail, verdictsOfFailures } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findDroppedFields, type RemovedField } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import type { Leftover } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { findLeftovers, mayGoWithAdoptedEntry } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import type { RowField } from "../../../../shared/ownership/prediction/fields/rowFields.ts";
import { isAddition, isScaleToZero, joinRows } from "../../../../shared/ownership/prediction/fields/rowFields.ts";
import { wasNeverCommitted } from "../../../../shared/ownership/prediction/history/fieldBase.ts";
import { memoizeByHistory } from "../../../../shared/ownership/prediction/history/memoizeByHistory.ts";
import { mayBeLostByLastPatch } from "../../../../shared/ownership/prediction/threeWayDiff/lostByPatch.ts";
import { judgeRow } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import type { DiffRow } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import {
  findRowsOf,
  listDiffRows,
  listOmittedRows,
} from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { isRecreatedByDeployer } from "../../../../shared/ownership/refusals/outcome.ts";
import { describeValueChange, listLiveOnlyFields } from "../../../../shared/ownership/wording/changeText.ts";
import type { NonEmptyArray } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import {
  describeFieldGroup,
  formatFieldPaths,
  groupByExistingAncestor,
} from "../../../../shared/ownership/wording/groupByAncestor.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
  withVerbSet,
} from "../../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import { isEmptySecretValue, isSecretData } from "../advice/secrets.ts";
import { lostItem } from "../lists/lostItem.ts";
import { describeStaying, selectUnsuppressed } from "../missingFields.ts";
import { conjugateSetForManagers } from "../ownership/conflictMessages.ts";
import { editedByHand } from "../ownership/editedByHand.ts";
import { keepsField } from "../ownership/keepsField.ts";
import {
  composeOverwriteMessage,
  describeFieldOverwrite,
  type OverwriteMessageId,
} from "../ownership/overwriteMessages.ts";
import { takesOver } from "../ownership/takesOver.ts";
import { simulateKeepingFields } from "../removals/keepingAdvice.ts";
import { leftBehind, listCopiedRemovals } from "../removals/leftBehind.ts";
import { removesField } from "../removals/removesField.ts";
import type { RowFinding, RowStatement, Rule, RuleFinding, RuleReport } from "../rule.ts";
import { isAdmissionInDoubt, isLeftToServer, mayEditRemovedItem, needsWholeFile, rateRow } from "./severity.ts";

/** The rows that have a severity, and that none of the findings covers. */
export function listUncoveredRows(snapshot: Snapshot, findings: readonly RuleFinding[]): readonly DiffRow[] {
  const coveredRows = new Set(findings.flatMap((finding) => listCoveredRows(snapshot, finding)));
  const rows = listDiffRows(snapshot).filter((row) => !coveredRows.has(row) && rateRow(snapshot, row) !== undefined);
  if (rows.length === 0) return rows;
  const silencedRows = new Set(findRowsOf(snapshot, listSilencedLeftovers(snapshot)));
  // A recreated object gets all of the file, whatever a merge would have kept.
  const isRecreated = isRecreatedByDeployer(snapshot);
  return rows.filter((row) => !silencedRows.has(row) && !(isRecreated && judgeRow(snapshot, row) === "not-arriving"));
}

/** A field that the server refuses needs no finding about what the apply would do to it. */
function listCoveredRows(snapshot: Snapshot, finding: RuleFinding): readonly DiffRow[] {
  if (finding.rows !== undefined) return finding.rows;
  const isRefusal = verdictsOfFailures.includes(finding.verdict) && finding.verdict !== "failsLater";
  const paths = [...(isRefusal ? [finding.path] : []), ...(finding.involvedPaths ?? [])];
  return findRowsOf(
    snapshot,
    paths.map((path) => ({ path })),
  );
}

/** The rules for leftovers take a suppressed field out of its group, and report the others. */
function listSilencedLeftovers(snapshot: Snapshot): readonly Leftover[] {
  const leftovers = [...findLeftovers(snapshot), ...listCopiedRemovals(snapshot)];
  const leftoversByRule = groupBy(leftovers, ({ role }) => (role === "hand" ? editedByHand : leftBehind));
  const reported = new Set(
    [...leftoversByRule].flatMap(([{ code }, fields]) => selectUnsuppressed(snapshot, code, fields)),
  );
  return leftovers.filter((leftover) => !reported.has(leftover));
}

export function describeUncoveredRows(snapshot: Snapshot, rows: readonly DiffRow[]): readonly RuleReport<RowFinding>[] {
  const groups = groupBy(rows, (row) => `${chooseTopic(snapshot, row)} ${needsWholeFile(snapshot, row)}`);
  return [...groups.values()].flatMap((topicRows) => {
    const { rule, describe } = topics[chooseTopic(snapshot, topicRows[0])];
    // The table of severities raises each finding to that of its rows.
    return describe(snapshot, joinRows(snapshot, topicRows)).map(
      (finding): RuleReport<RowFinding> => ({ rule, finding: { ...finding, severity: "hint" } }),
    );
  });
}

function chooseTopic(snapshot: Snapshot, row: DiffRow): keyof typeof topics {
  const outcome = judgeRow(snapshot, row);
  if (outcome === "not-arriving") return row.written === undefined ? "stays" : "lostEdit";
  if (outcome === "differs") return row.written === undefined ? "added" : "addedToValue";
  if (row.written === undefined) return row.theirs === undefined ? "defaulted" : "deleted";
  if (outcome !== "unattributed") return "overwritten";
  if (mayBeLostByLastPatch(snapshot, row)) return "lostByPatch";
  if (isAddition(row)) return "possiblyRemoved";
  return mayEditRemovedItem(snapshot, row) ? "possiblyRestored" : "overwritten";
}

interface Topic {
  readonly rule: Rule;
  readonly describe: (snapshot: Snapshot, fields: readonly RowField[]) => readonly RowFinding[];
}

const topics = {
  stays: {
    rule: keepsField,
    describe: (snapshot, fields) =>
      groupMissingFields(snapshot, fields).map((group) => describeStayingGroup(snapshot, group)),
  },
  added: {
    rule: keepsField,
    describe: (snapshot, fields) =>
      groupMissingFields(snapshot, fields).map((group) => describeKeptAdditions(snapshot, group)),
  },
  addedToValue: {
    rule: keepsField,
    describe: (snapshot, fields) => fields.map((field) => describeKeptAdditions(snapshot, [field])),
  },
  lostEdit: {
    rule: keepsField,
    describe: (snapshot, fields) => fields.map((field) => describeLostEdit(snapshot, field)),
  },
  deleted: {
    rule: removesField,
    describe: (snapshot, fields) =>
      groupMissingFields(snapshot, fields).map((group) => describeDeletedGroup(snapshot, group)),
  },
  defaulted: {
    rule: takesOver,
    describe: (snapshot, fields) =>
      groupMissingFields(snapshot, fields).map((group) => ({
        ...locateGroup(group),
        verdict: "changes",
        detail: `also put back ${formatFieldPaths(group)}, which the server fills in`,
      })),
  },
  lostByPatch: {
    rule: lostItem,
    describe: (_snapshot, fields) =>
      fields.map((field) => ({
        ...locateGroup([field]),
        verdict: "changes",
        detail: `restore ${formatShortFieldPath(field.path)}, which the last apply probably lost: two items had its key`,
      })),
  },
  possiblyRemoved: {
    rule: takesOver,
    describe: (_snapshot, [first, ...others]) =>
      first === undefined ? [] : [describePossibleRemovals([first, ...others])],
  },
  possiblyRestored: {
    rule: takesOver,
    describe: (_snapshot, fields) =>
      fields.map((field) => ({
        ...locateGroup([field]),
        verdict: "changes",
        detail: `add an item to ${formatShortFieldPath(field.path)} that may have been removed in the cluster`,
      })),
  },
  overwritten: {
    rule: takesOver,
    describe: (snapshot, fields) =>
      fields.map((field) => ({
        ...locateGroup([field]),
        ...(field.managers.length > 0
          ? describeFieldOverwrite(snapshot, field)
          : describeUnownedChange(snapshot, field)),
      })),
  },
} satisfies Record<string, Topic>;

/** The fields that are missing at one place of the file, and have the same managers, share a finding. */
function groupMissingFields(snapshot: Snapshot, fields: readonly RowField[]): readonly NonEmptyArray<RowField>[] {
  const fieldsByManagers = groupBy(fields, ({ managers }) => managers.map(serializeManagerIdentity).join());
  return [...fieldsByManagers.values()].flatMap((group) => groupByExistingAncestor(snapshot, group));
}

function locateGroup(group: NonEmptyArray<RowField>): Pick<RowFinding, "path" | "fields" | "managers" | "rows"> {
  const [{ path, managers }] = group;
  return {
    path,
    ...(group.length > 1 && { fields: group.map((field) => field.path) }),
    managers,
    rows: group.flatMap(({ rows }) => rows),
  };
}

function describeStayingGroup(snapshot: Snapshot, group: NonEmptyArray<RowField>): RowFinding {
  const [{ live = null, managers, rows }] = group;
  const subject = describeFieldGroup(group, live);
  const pronoun = pluralize(group.length, "it", "them");
  if (rows.every((row) => mayGoWithAdoptedEntry(snapshot, row)))
    return {
      ...locateGroup(group),
      verdict: "possiblyChanges",
      detail: `keep ${subject}, unless the tool takes over the old entry`,
    };
  const ownReason = rows.every((row) => isLeftToServer(snapshot, row))
    ? `the server keeps ${pronoun} until the object is deleted`
    : `removing ${pronoun} from the file has no effect`;
  const reason =
    managers.length === 0
      ? ownReason
      : `${formatOwnerNames(snapshot, managers)} ${conjugateSetForManagers(snapshot, managers)} ${pronoun} too`;
  return { ...locateGroup(group), ...describeStaying(snapshot, group, subject, `: ${reason}`) };
}

/** Words fields that the file lacks, or the parts that it lacks of one atomic value. */
function describeKeptAdditions(snapshot: Snapshot, group: NonEmptyArray<RowField>): RowFinding {
  const [{ path, live = null, managers, rows }] = group;
  const [{ written, mine, theirs }] = rows;
  const parts = written === undefined ? undefined : listLiveOnlyFields({ live: theirs, sent: mine });
  const additions =
    parts === undefined ? describeFieldGroup(group, live) : `${formatList(parts, 3)} in ${formatShortFieldPath(path)}`;
  const subject = `${additions}, which ${withVerbSet(formatOwnerNames(snapshot, managers))}`;
  const reason = `: ${pluralize((parts ?? group).length, "it is", "they are")} not in the file`;
  return { ...locateGroup(group), ...describeStaying(snapshot, group, subject, reason) };
}

function describeLostEdit(snapshot: Snapshot, field: RowField): RowFinding {
  const { path, live, rows } = field;
  const { result, isChanged } = rows[0];
  const name = formatShortFieldPath(path);
  const place = { ...locateGroup([field]), verdict: "keeps" } as const;
  if (live === undefined && result === undefined) return { ...place, detail: `add ${name}` };
  if (!isChanged) return { ...place, detail: `change ${name} (${describeValueChange(snapshot, field)})` };
  return {
    ...place,
    detail: `store ${name} as written: it ${result === undefined ? "is deleted" : `becomes ${formatShortValue(result)}`}`,
  };
}

function describeDeletedGroup(snapshot: Snapshot, group: NonEmptyArray<RowField>): RowFinding {
  const [{ live = null, managers }] = group;
  const place = locateGroup(group);
  const verb = place.rows.every(({ result }) => result !== undefined) ? "reset" : "delete";
  const newValue = place.rows.length === 1 ? place.rows[0]?.result : undefined;
  const outcome = newValue === undefined ? "" : `. It becomes ${formatShortValue(newValue)}`;
  const isProven = place.rows.some((row) => judgeRow(snapshot, row) === "undone");
  let origin = isProven ? "the last apply did not set" : "may have no other copy";
  if (managers.length > 0) origin = withVerbSet(formatOwnerNames(snapshot, managers));
  return {
    ...place,
    verdict: "changes",
    detail: `${verb} ${describeFieldGroup(group, live)}, which ${origin}${outcome}`,
    simulateAdvice: () => simulateKeepingFields(snapshot, group.map(toRemovedField)),
  };
}

/**
 * The fields that the apply deletes although it never sent them, as it does a Service's `externalTrafficPolicy` with a
 * change of the type. Each group has one warning.
 */
export function groupSideEffectRemovals(snapshot: Snapshot): readonly NonEmptyArray<RowField>[] {
  return computeSideEffectRemovals(snapshot, snapshot.object);
}

const computeSideEffectRemovals = memoizeByHistory((snapshot) => {
  const withdrawnRows = new Set(findRowsOf(snapshot, findDroppedFields(snapshot).removed));
  const rows = listOmittedRows(snapshot).filter(
    (row) =>
      !withdrawnRows.has(row) && chooseTopic(snapshot, row) === "deleted" && rateRow(snapshot, row) === "warning",
  );
  return groupMissingFields(snapshot, joinRows(snapshot, rows));
});

export function toRemovedField({ path, live = null, managers }: RowField): RemovedField {
  return { path, live, becomes: "none", others: managers };
}

function describePossibleRemovals(fields: NonEmptyArray<RowField>): RowFinding {
  const subject = pluralize(fields.length, "It was", "They were");
  return {
    ...locateGroup(fields),
    verdict: "changes",
    detail: `add ${formatFieldPaths(fields)}. ${subject} in your files before the last write, and may have been removed in the cluster`,
  };
}

/** Words a change that no other manager owns. It blames nobody. */
function describeUnownedChange(snapshot: Snapshot, field: RowField): RowStatement {
  const { zeroScalerName } = snapshot;
  const {
    path,
    live,
    sent = null,
    rows: [row],
  } = field;
  const name = formatShortFieldPath(path);
  if (live === undefined) return { verdict: "changes", detail: `put back ${name}, which was removed in the cluster` };
  if (row.theirs === undefined)
    return { verdict: "changes", detail: `put back a copy of ${name}, which was removed in the cluster` };
  if (row.result === undefined && row.mine !== undefined)
    return { verdict: "changes", detail: `delete ${name}, although the file has it` };
  const describe = (messageId: OverwriteMessageId, remark?: string): RowStatement => ({
    verdict: isAdmissionInDoubt(snapshot, row) && !isSecretData(snapshot, path) ? "possiblyChanges" : "changes",
    ...extendDetail(composeOverwriteMessage(snapshot, messageId, field), remark),
  });
  if (isScaleToZero(field))
    return zeroScalerName === undefined
      ? describe("undoScaleToZero")
      : {
          verdict: "changesRepeatedly",
          detail: `raise replicas from 0 to ${formatShortValue(sent)} until ${zeroScalerName} lowers it again`,
          holdsValues: true,
        };
  const isEmptied = isSecretData(snapshot, path) && isEmptySecretValue(sent);
  if (row.admission?.evidence === "assumed") return describe(isEmptied ? "emptyLive" : "overwriteLive");
  if (judgeRow(snapshot, row) !== "undone") {
    if (isEmptied) return describe("emptyOnlyCopy");
    return describe(wasNeverCommitted(snapshot, path, row.theirs ?? null) ? "overwriteUncommitted" : "overwriteLive");
  }
  const messageId = isEmptied ? "emptyForeign" : "overwriteForeign";
  if (isAdmissionInDoubt(snapshot, row)) return describe(messageId);
  const origin =
    row.holders.length === 0
      ? "No manager is recorded for it"
      : "It came from admission, or from a write under your field manager's name";
  return describe(messageId, origin);
}

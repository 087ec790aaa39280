/** An audit as text: the managers, what deserves a look, what was not checked, and the verdict. */

import { isBuiltInKind } from "../../../shared/schema/bundled.ts";
import { getGroupKind } from "../../../shared/schema/kindNames.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { capitalize, formatCount, formatList, pluralize, truncate } from "../../../shared/util/text.ts";
import { countColumns, sanitizeLine } from "../terminal/printable.ts";
import { styleText } from "../terminal/styles.ts";
import type {
  Audit,
  AuditedObject,
  AuditGap,
  AuditScope,
  GoneVersion,
  HandEdit,
  ManagerSummary,
  SharedDeployment,
} from "./model.ts";
import { composeBlameCommand, composeGoneVersionCommand } from "./nextCommands.ts";
import type { AuditOptions } from "./options.ts";
import { describeGaps, formatObjectName, formatWriteTime } from "./words.ts";

interface TextContext {
  readonly options: AuditOptions;
  readonly now: number;
}

interface Section {
  readonly heading: string;
  readonly lines: readonly string[];
}

/**
 * The fewest rows that a truncated manager table shows. The table is truncated because some controllers use a new
 * manager name for each object.
 */
const minManagerRows = 100;
const maxManagerWidth = 60;

export function formatAuditText(audit: Audit, context: TextContext, useColor: boolean): string {
  const sections: readonly Section[] = [
    { heading: describeVerdict(audit), lines: listVerdictNotes(audit) },
    ...describeHandEdits(audit, context),
    ...describeSharedDeployments(audit.sharedDeployments, context),
    ...describeGoneVersions(audit.goneVersions, context),
    ...describeGapSection("Not checked", audit.notChecked, context),
    ...describeGapSection("Out of scope", audit.outOfScope, context),
    ...describeManagers(audit.managers, context),
  ];
  const emphasize = (text: string): string => (useColor ? styleText("bold", text) : text);
  return sections
    .map(({ heading, lines }) => `${[emphasize(sanitizeLine(heading)), ...lines.map(sanitizeLine)].join("\n")}\n`)
    .join("\n");
}

function describeManagers(managers: readonly ManagerSummary[], { options, now }: TextContext): readonly Section[] {
  if (managers.length === 0) return [];
  const shownManagers = managers.slice(0, Math.max(options.limit, minManagerRows));
  const [heading = "", ...rows] = alignColumns([
    ["MANAGER", "TYPE", "OBJECTS", "LAST WRITE", "KINDS"],
    ...shownManagers.map(({ manager, roles, objectCount, lastWrite, kinds }) => [
      truncate(formatManager(manager), maxManagerWidth),
      roles.map(([role]) => role).join(", "),
      String(objectCount),
      formatWriteTime(lastWrite, now),
      formatList(kinds),
    ]),
  ]);
  return [{ heading, lines: [...rows, ...describeRest(managers.length - shownManagers.length)] }];
}

function alignColumns(rows: readonly (readonly string[])[]): readonly string[] {
  const printableRows = rows.map((row) => row.map(sanitizeLine));
  const widths: number[] = [];
  for (const row of printableRows)
    for (const [column, cell] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, countColumns(cell));
  const pad = (cell: string, column: number): string => cell + " ".repeat((widths[column] ?? 0) - countColumns(cell));
  return printableRows.map((row) => row.map(pad).join("   ").trimEnd());
}

function describeHandEdits({ handEdits, scope }: Audit, context: TextContext): readonly Section[] {
  return describeList(`Edited by hand${describeSince(scope)}, newest first`, handEdits, context, (edit) => [
    `${formatObject(edit.object)}: ${describeHandEdit(edit)} (${formatWriteTime(edit.time, context.now)})`,
    composeBlameCommand(edit.object, context.options),
  ]);
}

function describeHandEdit(edit: HandEdit): string {
  return edit.isScaleToZero
    ? "scaled to zero, by an unknown writer"
    : `${describeEditedFields(edit)}, by ${formatManager(edit.manager)}`;
}

function describeEditedFields({ fields, fieldCount }: HandEdit): string {
  const maxShownFields = 3;
  const paths = fields.map(({ shortPath }) => shortPath);
  if (fieldCount <= maxShownFields) return formatList([...new Set(paths)]);
  return `${paths.slice(0, maxShownFields - 1).join(", ")} and ${fieldCount - maxShownFields + 1} more fields`;
}

/**
 * Describes the objects with two deployers, grouped by their managers: a move between tools leaves the same pair on
 * many objects.
 */
function describeSharedDeployments(findings: readonly SharedDeployment[], context: TextContext): readonly Section[] {
  const groups = groupFindings(
    findings,
    ({ deployers }) => deployers.map(({ manager }) => manager).toSorted(),
    context,
  );
  return describeList("Deployed by two tools", groups, context, ({ first: { object, deployers }, count }) => {
    const writers = deployers.map(
      ({ manager, time }) => `${formatManager(manager)} (${formatWriteTime(time, context.now)})`,
    );
    return [
      `${formatObject(object)}: ${formatList(writers, 4)}${describeOthers(count - 1)}`,
      composeBlameCommand(object, context.options),
    ];
  });
}

function describeGoneVersions(findings: readonly GoneVersion[], context: TextContext): readonly Section[] {
  const groups = groupFindings(findings, ({ object, apiVersion }) => [getGroupKind(object.kind), apiVersion], context);
  return describeList(
    "Entries of API versions that are gone",
    groups,
    context,
    ({ first: { object, apiVersion, managers }, count }) => {
      const risk = isBuiltInKind(object.kind) ? "" : ", so a server-side apply may fail";
      return [
        `${formatObject(object)}: ${formatList(managers.map(formatManager))} wrote at ${apiVersion}${risk}${describeOthers(count - 1)}`,
        composeGoneVersionCommand(object, context.options),
      ];
    },
  );
}

/** Groups findings by key, the largest group first. If all of them fit within `--limit`, each is listed by itself. */
function groupFindings<Finding>(
  findings: readonly Finding[],
  getKey: (finding: Finding) => readonly string[],
  { options }: TextContext,
): readonly { readonly first: Finding; readonly count: number }[] {
  if (findings.length <= options.limit) return findings.map((first) => ({ first, count: 1 }));
  const groups = [...groupBy(findings, (finding) => JSON.stringify(getKey(finding))).values()];
  return groups.map((group) => ({ first: group[0], count: group.length })).sort((a, b) => b.count - a.count);
}

function describeList<Item>(
  title: string,
  items: readonly Item[],
  { options }: TextContext,
  describeItem: (item: Item) => readonly [text: string, command: string | undefined],
): readonly Section[] {
  if (items.length === 0) return [];
  const shownItems = items.slice(0, options.limit);
  const lines: string[] = [];
  for (const item of shownItems) {
    const [text, command] = describeItem(item);
    lines.push(`  ${text}`);
    if (command !== undefined) lines.push(`    ${command}`);
  }
  return [{ heading: `${title}:`, lines: [...lines, ...describeRest(items.length - shownItems.length)] }];
}

function describeGapSection(title: string, gaps: readonly AuditGap[], { options }: TextContext): readonly Section[] {
  if (gaps.length === 0) return [];
  const maxNames = Math.max(options.limit, 2);
  const reasons = describeGaps(gaps, maxNames);
  const isShortened = [...groupBy(gaps, ({ message }) => message).values()].some(({ length }) => length > maxNames);
  const lines = reasons.map((reason) => `  ${reason}`);
  if (isShortened) lines.push("  --limit 0 names all");
  return [{ heading: `${title}:`, lines }];
}

function describeVerdict(audit: Audit): string {
  const { scope, objectCount, listedKinds, notChecked } = audit;
  const selector = scope.labelSelector === undefined ? "" : ` with ${scope.labelSelector}`;
  const place = `${selector} in ${scope.namespace === undefined ? "" : `namespace ${scope.namespace} of `}context ${scope.context}`;
  if (listedKinds.length === 0 && objectCount === 0) return `Nothing could be checked${place}`;
  const objects = objectCount === 0 ? "No objects" : formatCount(objectCount, "object");
  const results = [...listFindingCounts(audit), ...countGaps(notChecked)];
  if (results.length === 0 && objectCount > 0) results.push(`no findings${describeSince(scope)}`);
  return `${objects}${place}${results.length === 0 ? "" : `: ${results.join(", ")}`}`;
}

function listFindingCounts({ handEdits, sharedDeployments, goneVersions }: Audit): readonly string[] {
  const goneCount = new Set(goneVersions.map(({ object }) => object)).size;
  const counts: string[] = [];
  if (handEdits.length > 0) counts.push(`${formatCount(handEdits.length, "edit")} by hand`);
  if (sharedDeployments.length > 0) counts.push(`${sharedDeployments.length} deployed by two tools`);
  if (goneCount > 0) counts.push(`${goneCount} with an API version that is gone`);
  return counts;
}

function countGaps(gaps: readonly AuditGap[]): readonly string[] {
  const kindCount = new Set(gaps.flatMap(({ kind }) => kind ?? [])).size;
  const apiCount = gaps.filter(({ kind }) => kind === undefined).length;
  const counts: string[] = [];
  if (kindCount > 0) counts.push(formatCount(kindCount, "kind"));
  if (apiCount > 0) counts.push(formatCount(apiCount, "API"));
  return counts.length === 0 ? [] : [`${formatList(counts)} not checked`];
}

function listVerdictNotes({ managers, olderEditCount, untrackedCount }: Audit): readonly string[] {
  const unknownCount = managers.filter(({ roles }) => roles.some(([role]) => role === "unknown")).length;
  const notes: string[] = [];
  if (olderEditCount > 0) notes.push(`--since leaves out ${formatCount(olderEditCount, "older edit")} by hand`);
  if (untrackedCount > 0)
    notes.push(
      `${formatCount(untrackedCount, "object")} ${pluralize(untrackedCount, "has", "have")} no recorded manager`,
    );
  if (unknownCount > 0)
    notes.push(
      `${formatCount(unknownCount, "unknown manager")} may also deploy or edit: -o roles prints a block to fill in`,
    );
  return notes.map(capitalize);
}

function describeSince({ since }: AuditScope): string {
  return since === undefined ? "" : ` since ${new Date(since).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

function describeOthers(count: number): string {
  return count === 0 ? "" : `; likewise ${formatCount(count, "more object")}`;
}

function describeRest(count: number): readonly string[] {
  return count === 0 ? [] : [`  and ${count} more: --limit 0 shows all`];
}

function formatObject(object: AuditedObject): string {
  return `${object.kind.kind} ${formatObjectName(object)}`;
}

function formatManager(manager: string): string {
  return manager === "" ? "(no name)" : manager;
}

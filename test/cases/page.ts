/**
 * A case is a folder of test/data/cases: `manifest.yaml` (or .json), `live.yaml` (what the cluster has; none: 404),
 * `meta.yaml` (the field manager, force, offline) and `shows.txt`: queries, each with its whole output.
 *
 *     //- findings each with its line, the marked part in brackets, what is related, and its resolutions and fixes by
 *     intent or id and title, the preferred with a star //- skipped skipped documents, with the reason //- server says
 *     the refusal that is predicted, byte for byte //- afterwards PATH the value and the owners there, where the apply
 *     is accepted //- fix ID PART the text after the fix of this id with this part in its title, or the case that has
 *     this text //- all that is safe the text after the source action, the same way //- without unowned fields the text
 *     after "Remove Fields I Don't Own", the same way //- hover PART|OF TEXT the hover where the bar stands; the part
 *     without the bar is the first such of the manifest //- status of the file, as the status bar has it and its
 *     tooltip
 *
 * Invariant: results come from a session with a fake cluster that knows the built-in kinds and those of caseKinds.yaml,
 * as an editor gets them; offline from one with a saved live object and those CRDs in the workspace.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import type { FileFinding, FileFix } from "../../server/applyPlan/types/findings.ts";
import type { Session } from "../../server/editor/session/model.ts";
import type { Cluster, ClusterKind, ObjectKey } from "../../server/io/cluster/ports.ts";
import { findKindInCrds, parseCrds } from "../../server/io/files/index/customKinds.ts";
import type { ManagerIdentity, ObjectWithManagedFields } from "../../shared/apply/model.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { has as holds, iteratePaths } from "../../shared/fieldpath/set.ts";
import { isList, isMap, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { createLineIndex } from "../../shared/manifest/lineIndex.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/model/snapshot.ts";
import { computeAppliedLeafFields } from "../../shared/ownership/owners/owners.ts";
import { predict } from "../../shared/ownership/prediction/predict.ts";
import { formatShortValue } from "../../shared/ownership/wording/words.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import { formatList } from "../../shared/util/text.ts";
import { expectActionable } from "../support/advice.ts";
import { applied, isFix } from "../support/check.ts";
import { liveCluster } from "../support/cluster.ts";
import { editsOf, listMenu } from "../support/menu.ts";
import { listObjectReports } from "../support/objectReports.ts";
import { listSkipped, listSnapshots } from "../support/plans.ts";
import { type SessionFixture, startSession } from "../support/session.ts";
import { now, objectOf } from "../support/snapshots.ts";

const root = path.resolve(import.meta.dirname, "../data/cases");

/** All cases, by the name of their folder. */
export const cases: readonly string[] = readdirSync(root).filter((id) => has(id, "shows.txt"));

/** A file of a case. */
export function readCase(id: string, file: string): string {
  return readFileSync(path.join(root, id, file), "utf8");
}

/** The field manager of a case's manifest, and whether it forces. */
export function applierOf(id: string): {
  readonly manager: string;
  readonly force: boolean;
  readonly offline: boolean;
} {
  const meta = readCase(id, "meta.yaml");
  const manager = /^manager: (.+)$/m.exec(meta)?.[1] ?? "";
  return { manager, force: meta.includes("force: true"), offline: meta.includes("offline: true") };
}

/** The current output for a case, in the format of `shows.txt`. */
export async function pageOf(id: string): Promise<string> {
  const uri = has(id, "manifest.json") ? "manifest.json" : "manifest.yaml";
  const text = readCase(id, uri);
  const { session, open, write } = sessionOf(id);
  try {
    write(uri, text);
    open(uri, text);
    session.setVisible([uri]);
    // The first query starts the search for CRDs in the workspace.
    await session.getDiagnostics(uri);
    await session.waitForLiveReads(uri);
    const questions = [...readCase(id, "shows.txt").matchAll(/^\/\/- (.*)$/gm)].map(([, question = ""]) => question);
    const answers: string[] = [];
    for (const question of questions)
      answers.push(`//- ${question}\n${await answerTo(question, { session, uri, text, id })}`);
    return `${answers.join("\n")}\n`;
  } finally {
    session.dispose();
  }
}

interface Asked {
  readonly session: Session;
  readonly uri: string;
  readonly text: string;
  readonly id: string;
}

async function answerTo(question: string, asked: Asked): Promise<string> {
  const { session, uri, text } = asked;
  const [, word = "", rest = ""] =
    /^(server says|all that is safe|without unowned fields|\w+) ?(.*)$/.exec(question) ?? [];
  switch (word) {
    case "findings":
      return listOf(
        await Promise.all((await session.getDiagnostics(uri)).map((finding) => findingText(finding, asked))),
      );
    case "skipped":
      return listOf(
        (await listSkipped(session, uri)).map(
          ({ range, reason }) => `from line ${lineAt(text, range.start)}: ${reason}`,
        ),
      );
    case "server says":
      return listOf((await listObjectReports(session, uri)).flatMap(({ serverMessage }) => serverMessage ?? []));
    case "afterwards":
      return listOf((await listSnapshots(session, uri)).map((snapshot) => afterwardsAt(snapshot, rest)));
    case "fix":
      return afterFix(rest, asked);
    case "all that is safe":
      return textAfter(await session.getFixAll(uri, true), asked);
    case "without unowned fields":
      return textAfter(await session.getUnownedFields(uri, {}), asked);
    case "hover": {
      const at = text.indexOf(rest.replace("|", ""));
      if (at < 0 || !rest.includes("|")) throw new Error(`no place ${rest}`);
      return (await session.hoverAt(uri, at + rest.indexOf("|")))?.markdown.replaceAll("  \n", "\n") ?? "none";
    }
    case "status": {
      const status = await session.getStatus(uri);
      return status === undefined ? "none" : `${status.text}\n${status.tooltip.replaceAll("  \n", "\n").trimEnd()}`;
    }
    default:
      throw new Error(`no such question: ${question}`);
  }
}

function listOf(lines: readonly string[]): string {
  return lines.length === 0 ? "none" : lines.join("\n");
}

async function afterFix(wanted: string, asked: Asked): Promise<string> {
  const { session, uri } = asked;
  const offered = (
    await Promise.all((await session.getDiagnostics(uri)).map(({ range }) => listMenu(session, uri, range)))
  ).flat();
  return textAfter(
    offered.find((fix) => isFix(fix, wanted)),
    asked,
  );
}

function textAfter(fix: Pick<FileFix, "files" | "copies"> | undefined, { uri, text, id }: Asked): string {
  if (fix === undefined) return "not offered";
  const after = applied(text, editsOf(fix));
  const same = cases.find(
    (other) => other.startsWith(id.slice(0, 3)) && has(other, uri) && readCase(other, uri) === after,
  );
  return same === undefined ? after.trimEnd() : `the manifest of ${same}`;
}

function afterwardsAt({ kind, ...snapshot }: Snapshot, printed: string): string {
  const { result } = predict({ kind, ...snapshot });
  return result === undefined ? "refused" : stateAt(result, kind, printed);
}

/** The value and the owners of a live object at a path. */
export function stateAt(
  { object, managedFields }: Pick<ObjectWithManagedFields, "object" | "managedFields">,
  kind: Pick<Snapshot["kind"], "type" | "resetFields">,
  printed: string,
): string {
  const sets = [...managedFields.map(({ fields }) => fields), computeAppliedLeafFields([object], kind)];
  const path = sets.flatMap((set) => [...iteratePaths(set)]).find((one) => printPath(one) === printed);
  const value = path && valueAtPath(object, path, kind.type);
  if (path === undefined || value === undefined) return "gone";
  const owners = managedFields.filter(({ fields }) => holds(fields, path)).map(ownerName);
  return `${formatShortValue(inOrder(value))}, owned by ${owners.length === 0 ? "nobody" : formatList(owners.sort())}`;
}

/** The order of a map's keys is insignificant. */
function inOrder(value: Value): Value {
  if (isList(value)) return value.map(inOrder);
  if (!isMap(value)) return value;
  return new Map([...value].sort(([x], [y]) => (x < y ? -1 : 1)).map(([key, inner]) => [key, inOrder(inner)]));
}

/** The line with the diagnostic's range in brackets, the message, related locations and fixes. */
async function findingText(finding: FileFinding, { session, uri, text }: Asked): Promise<string> {
  const { severity, code, message, certainty, range, related } = finding;
  expectActionable(finding);
  const unsure = certainty.kind === "certain" ? "" : ` (server decides: ${certainty.reason})`;
  const fixes = (await listMenu(session, uri, range)).filter(({ findings }) =>
    findings.some((one) => isSame(one, finding)),
  );
  return [
    markRange(text, range),
    `${severity} ${code}${unsure}: ${message}`,
    ...related.map((other) => `  see ${markRange(text, other.range)}: ${other.message}`),
    ...fixes.map(({ id, title, preferred }) => `  ${preferred ? "★" : "-"} ${id}: ${title}`),
  ].join("\n");
}

function isSame(a: FileFinding, b: FileFinding): boolean {
  return a.code === b.code && a.range.start === b.range.start && a.range.end === b.range.end;
}

function markRange(text: string, { start, end }: Range): string {
  const before = text.slice(text.lastIndexOf("\n", start - 1) + 1, start);
  const after = text.slice(end).split("\n", 1)[0] ?? "";
  return `${lineAt(text, start)} ${`${before}[${text.slice(start, end)}]${after}`.trim()}`;
}

function lineAt(text: string, offset: number): number {
  return createLineIndex(text).positionAt(offset).line + 1;
}

/** Whether a case has this file. */
export function has(id: string, file: string): boolean {
  return existsSync(path.join(root, id, file));
}

export function sessionOf(id: string): SessionFixture {
  const { manager, force, offline } = applierOf(id);
  const apply = { manager, with: manager === "auto" ? "auto" : "server-side", force: force ? "on" : "off" };
  const live = has(id, "live.yaml") ? readCase(id, "live.yaml") : undefined;
  const options = { settings: { apply }, debounceMs: 0, now: () => now };
  if (!offline) return startSession({}, { ...options, cluster: clusterOf(live && objectOf(live)) });
  return startSession(
    { "crds/kinds.yaml": definitions, ...(live !== undefined && { "live/live.yaml": live }) },
    options,
  );
}

/** The CRDs of the cases' custom kinds. */
export const definitions: string = readFileSync(path.resolve(root, "../caseKinds.yaml"), "utf8");

const { definitions: caseKinds } = parseCrds(definitions, undefined);

function clusterOf(live: Value | undefined): Cluster {
  const isMeant = ({ kind, name }: ObjectKey): boolean =>
    kind === stringAt(live, "kind") && name === stringAt(live, "metadata", "name");
  return liveCluster((key) => (isMeant(key) ? live : undefined), describedKind, now).cluster;
}

/** A kind as the fake cluster describes it. */
export function describedKind(apiVersion: string, kind: string): ClusterKind | undefined {
  const found = findBundledKind(apiVersion, kind) ?? findKindInCrds(caseKinds, apiVersion, kind);
  return found && { ...found, resource: kind, verbs: ["get", "patch"] };
}

/** "kube-controller-manager (Update, scale)" */
function ownerName({ manager, operation, subresource }: ManagerIdentity): string {
  return `${manager} (${operation}${subresource === "" ? "" : `, ${subresource}`})`;
}

/** Judges findings by what the real apply did. It knows no managers, no rules' conditions and no kinds of history. */

import { isDeepStrictEqual } from "node:util";
import type { JsonRow } from "../../../server/cli/reports/jsonRows.ts";
import { describeChange, listChanges, readPrintedPath } from "../../resolutions/judge/differences.ts";
import type { ClusterObject } from "../connect.ts";
import { derivedPaths, diffScalars, type Field, listFields, toStoredPath } from "./fields.ts";
import type { FindingSummary } from "./findings.ts";
import type { History } from "./history.ts";

export interface Surprise extends Field {
  readonly outcome: "undone" | "not arriving";
}

const alarmCodes = ["takes-over", "keeps-field", "edited-by-hand", "left-behind"];

export function listSurprises({
  manifests,
  base,
  mine,
  deployed,
  theirs,
  result,
  refusal,
  twist,
}: History): readonly Surprise[] {
  if (refusal !== undefined) return [];
  const [pathsBefore = [], pathsAfter = []] = manifests.map((manifest) =>
    listFields(manifest).map(({ path }) => toStoredPath(path)),
  );
  // A default that follows from an edit is not part of it. Removing `replicas` is how they are left to an autoscaler.
  const editedPaths = new Set([...pathsBefore.filter((path) => path !== ".spec.replicas"), ...pathsAfter]);
  // To remove a scalar that somebody else has changed hands it over, whether or not the field has a default.
  const isHandedOver = ({ path, innerPath }: Field): boolean =>
    innerPath === "" &&
    !pathsAfter.includes(path) &&
    readPrintedPath(deployed, path) !== readPrintedPath(theirs, path) &&
    readPrintedPath(result, path) === readPrintedPath(theirs, path);
  const lostEdits = listLostChanges(base, mine, result).filter(
    (field) => editedPaths.has(field.path) && !isHandedOver(field),
  );
  // What an earlier pipeline sent beside the file is nobody's removal either.
  const lostExtras = twist === "first server-side apply" ? listLostChanges(base, deployed, result) : [];
  // A patch that removes one copy of an item removes the other too.
  const lostCopies = (twist === "duplicate item" ? listFields(mine) : []).filter(
    ({ path, ancestors }) =>
      ancestors[0]?.endsWith(".env") && readPrintedPath(theirs, path) && !readPrintedPath(result, path),
  );
  return [
    ...lostCopies.map((field): Surprise => ({ ...field, outcome: "not arriving" })),
    ...lostExtras
      .filter(({ path }) => path.endsWith("example.test/team") && readPrintedPath(theirs, path) === "shop")
      .map((field): Surprise => ({ ...field, outcome: "undone" })),
    ...listLostChanges(deployed, theirs, result).map((field): Surprise => ({ ...field, outcome: "undone" })),
    ...lostEdits.map((field): Surprise => ({ ...field, outcome: "not arriving" })),
  ];
}

/** A change is lost if a scalar that it added is gone from the result, or one that it removed is there. */
function listLostChanges(before: object, after: object, result: object): readonly Field[] {
  const deviations = diffScalars(after, result);
  return [...diffScalars(before, after)].filter(([id]) => deviations.has(id)).map(([, field]) => field);
}

export function listViolations(history: History, findings: readonly FindingSummary[]): readonly string[] {
  const visible = findings.filter(({ severity }) => severity !== "hint");
  const surprises = listSurprises(history);
  if (history.refusal === undefined && history.writes.length === 0 && surprises.length === 0)
    return visible.filter(({ code }) => alarmCodes.includes(code)).map(({ code }) => `false alarm: ${code}`);
  const namedPaths = visible.flatMap(({ paths }) => paths.map(toStoredPath));
  const missed = surprises.filter((surprise) => !namedPaths.some((path) => namesField(path, surprise, history)));
  return [...new Set(missed.map(({ outcome, path }) => `no finding for ${path}, which is ${outcome}`))];
}

/**
 * A path names a field if it is the field, one of its items or its parent. A further ancestor counts only if it is a
 * small atomic value, or comes or goes as a whole: else one finding near the root would excuse everything.
 */
function namesField(path: string, field: Field, { deployed, mine, theirs, result }: History): boolean {
  if (path === field.path || path.startsWith(`${field.path}[`)) return true;
  if (!field.ancestors.includes(path) || path === ".spec" || path === ".metadata") return false;
  if (path === field.ancestors[0] || /(?:selector|Selector|Ref|imagePullSecrets)$/.test(path)) return true;
  return [deployed, mine, theirs, result].some(
    (version) => !listFields(version).some(({ ancestors }) => ancestors.includes(path)),
  );
}

/** The fields that several findings name. `.kind` stands for the whole object. */
export function listRepeatedFields(findings: readonly Pick<FindingSummary, "paths">[]): readonly string[] {
  const fields = findings.flatMap(({ paths }) => [...new Set(paths.map(toStoredPath))]);
  return fields.filter((field, index) => field !== ".kind" && fields.indexOf(field) !== index);
}

/** Each field that the real apply changed is in a row of the plan, and each row has the real values. */
export function listWrongRows(history: History): readonly string[] {
  const { theirs, result, refusal, findings } = history;
  const { rows } = findings;
  if (refusal !== undefined) return listInventedRemovals(history);
  if (rows === undefined) return [];
  const changing = rows.filter(({ effect }) => effect !== "stays" && effect !== "not-arriving");
  const changedPaths = changing.map(({ path }) => path);
  const versions = [0, 1].map((ordinal) => [selectCopies(theirs, ordinal), selectCopies(result, ordinal)] as const);
  const missed = versions
    .flatMap(([before, after]) => listChanges(before, after, changedPaths))
    .filter(({ path }) => !derivedPaths.some((pattern) => pattern.test(path)));
  const isReal = (row: JsonRow, objects: readonly ClusterObject[]): boolean => {
    const real = objects.map((object) => readPrintedPath(object, row.path));
    if (changing.includes(row) === isDeepStrictEqual(real[0], real[1])) return false;
    const said = [row.before, row.after];
    return row.summary !== undefined || JSON.stringify(said).includes("(hidden") || isDeepStrictEqual(said, real);
  };
  const invented = rows.filter(
    (row) => row.effect !== "may-change" && ![[theirs, result], ...versions].some((pair) => isReal(row, pair)),
  );
  return [
    ...new Set(missed.map((change) => `no row for ${describeChange(change)}`)),
    ...invented.map((row) => `wrong row ${JSON.stringify(row)}`),
  ];
}

/** The object with only the first or the second copy of each variable, since a path cannot tell them apart. */
function selectCopies(object: ClusterObject, ordinal: number): ClusterObject {
  const copy = structuredClone({ ...object, metadata: { ...object.metadata, managedFields: undefined } });
  for (const { key, value, container } of listFields(copy)) {
    if (key !== "env" || !Array.isArray(value)) continue;
    const isWanted = (item: { readonly name: string }): boolean =>
      value.filter(({ name }) => name === item.name).indexOf(item) === ordinal;
    Reflect.set(container, key, value.filter(isWanted));
  }
  return copy;
}

/** A refused apply changes nothing, so no row may take away or reset what the last accepted file has. */
function listInventedRemovals({ twist, manifests: [accepted], theirs, findings }: History): readonly string[] {
  const isInvented = ({ path, effect, after, summary }: JsonRow): boolean => {
    const written = readPrintedPath(accepted, path);
    if (effect === "stays" || summary !== undefined || written === undefined) return false;
    return after === undefined || (isDeepStrictEqual(written, readPrintedPath(theirs, path)) && effect !== "conflicts");
  };
  const rows = twist === "refused apply" ? findings.refusedRows : [];
  return rows.filter(isInvented).map((row) => `invented row ${JSON.stringify(row)}`);
}

/** The controller of a workload makes a new revision exactly if the pod template has changed. */
export function listWrongRestarts({ theirs, result, refusal, findings }: History): readonly string[] {
  if (refusal !== undefined || findings.rows === undefined || findings.printedPlan.includes("pods may restart"))
    return [];
  const [before, after] = [theirs, result].map((object) => readPrintedPath(object, ".spec.template"));
  const rollsOut =
    ["Deployment", "StatefulSet", "DaemonSet"].includes(result.kind) &&
    readPrintedPath(result, ".spec.paused") !== true &&
    !isDeepStrictEqual(before, after);
  return findings.printedPlan.includes("pods restart") === rollsOut ? [] : [`pods restart: really ${rollsOut}`];
}

export function listUnprintedProblems({ findings: { problemTexts, printedPlan } }: History): readonly string[] {
  const isPrinted = (text: string): boolean => printedPlan.toLowerCase().includes(text.toLowerCase());
  return problemTexts.filter((texts) => !texts.some(isPrinted)).map(([detail]) => `not in the plan: ${detail}`);
}

/**
 * Compares the API server's dry-run response with the prediction and explains any differences.
 * Invariant: metadata set by the write itself (resourceVersion, uid, generation, timestamps) is never a difference.
 */
import { formatConflictCause } from "../apply/conflictText.ts";
import { serializeIdentity } from "../apply/identity.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { difference, emptySet, highest, iteratePaths, union } from "../fieldpath/set.ts";
import type { Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { typeAtPath, valueAtPath } from "../typed/atPath.ts";
import { compare } from "../typed/compare.ts";
import { explainScalarNotation } from "./compareValues.ts";
import { withDefaults } from "./defaults.ts";
import { type Prediction, predictRequest } from "./predict.ts";
import { type Cause, type DryRunOutcome, decodeLive, type Snapshot } from "./snapshot.ts";
import { formatList, shortenValue } from "./words.ts";

/** One difference between the server's response and the prediction. */
export type Difference =
  /**
   * Added by the server: `defaulted`, `admitted` (by admission), `filledIn` (by either). `canonical`: an equivalent notation. `reset`: this
   * endpoint does not write the field. `changed`: modified by admission or conversion.
   */
  | {
      readonly cause: "defaulted" | "admitted" | "filledIn" | "canonical" | "reset" | "changed";
      readonly path: FieldPath;
      readonly predicted: Value | undefined;
      readonly server: Value | undefined;
    }
  | { readonly cause: "conflictMissed" | "conflictNotThere"; readonly conflict: Cause }
  /** A manager's fields differ from the prediction. */
  | { readonly cause: "owners"; readonly manager: ManagedFieldsEntry; readonly paths: readonly FieldPath[] };

export interface Verification {
  /** `decided`: the prediction was undecided. Expected differences still count as `agrees`. */
  readonly outcome: "agrees" | "differs" | "decided";
  readonly answer: DryRunOutcome;
  readonly differences: readonly Difference[];
}

/** Compares a dry run's answer with the prediction of the snapshot whose object was sent. */
export function verify(snapshot: Snapshot, answer: DryRunOutcome): Verification {
  const prediction = predictRequest(snapshot);
  const differences =
    answer.kind === "accepted" ? compareAcceptance(snapshot, prediction, answer.object) : compareRefusal(prediction, answer);
  if (prediction.verdict === "undecided") return { outcome: "decided", answer, differences };
  const expected = answer.kind === "accepted" ? prediction.result !== undefined : isPredictedRefusal(prediction, answer.code);
  const agrees = expected && differences.every(isExpected);
  return { outcome: agrees ? "agrees" : "differs", answer, differences };
}

/** Whether the difference is outside the prediction's scope: a server-added value or a canonicalized one. */
export function isExpected({ cause }: Difference): boolean {
  return cause === "defaulted" || cause === "admitted" || cause === "filledIn" || cause === "canonical";
}

/** Whether the prediction was a rejection for the same reason. */
function isPredictedRefusal({ verdict }: Prediction, code: number): boolean {
  return code === 409 ? verdict === "conflict" || verdict === "refused" : verdict === "refused";
}

function compareRefusal({ conflicts }: Prediction, { code, causes }: Extract<DryRunOutcome, { kind: "refused" }>): readonly Difference[] {
  if (code !== 409) return [];
  const ours = conflicts.flatMap(({ path, managers }) => managers.map((manager) => formatConflictCause({ manager, path })));
  return [
    ...subtractCauses(causes, ours).map((conflict) => ({ cause: "conflictMissed" as const, conflict })),
    ...subtractCauses(ours, causes).map((conflict) => ({ cause: "conflictNotThere" as const, conflict })),
  ];
}

function subtractCauses(causes: readonly Cause[], others: readonly Cause[]): readonly Cause[] {
  const otherKeys = new Set(others.map(({ field, message }) => `${field}\n${message}`));
  return causes.filter(({ field, message }) => !otherKeys.has(`${field}\n${message}`));
}

function compareAcceptance(snapshot: Snapshot, { conflicts, result }: Prediction, object: Value): readonly Difference[] {
  const notThere = conflicts.flatMap(({ path, managers }) =>
    managers.map((manager) => ({ cause: "conflictNotThere" as const, conflict: formatConflictCause({ manager, path }) })),
  );
  if (result === undefined) return notThere;
  const { type, resetFields } = snapshot.kind;
  // The server drops the namespace of a cluster-scoped object.
  const ignored = snapshot.kind.namespaced ? writeMetadata : [...writeMetadata, fieldPath("metadata", "namespace")];
  const { removed, modified, added } = compare(result.object, object, type);
  const values = highest(union(union(removed, modified), added)).filter((path) => !ignored.some((own) => isAtOrBelow(path, own)));
  const filled = withDefaults(snapshot, [], result.object);
  return [
    ...values.map((path): Difference => {
      const predicted = valueAtPath(result.object, path, type);
      const server = valueAtPath(object, path, type);
      const reset = server === undefined && [...iteratePaths(resetFields)].some((root) => isAtOrBelow(path, root));
      const same = explainScalarNotation(predicted, server, typeAtPath(type, path)) !== undefined;
      const cause = reset
        ? "reset"
        : (predicted ?? null) === null || (!same && isDefaulted(filled.value, path, server, type))
          ? classifyAddition(filled, path, server, type)
          : same
            ? "canonical"
            : "changed";
      return { cause, path, predicted, server };
    }),
    ...compareOwners(result.managedFields, decodeLive(object).managedFields),
  ];
}

/** Classifies a value that the server added. */
function classifyAddition(
  { value, isCertain }: ReturnType<typeof withDefaults>,
  path: FieldPath,
  server: Value | undefined,
  type: SchemaType,
): "defaulted" | "admitted" | "filledIn" {
  if (isDefaulted(value, path, server, type)) return "defaulted";
  return isCertain ? "admitted" : "filledIn";
}

/** An atomic list or map differs as a whole where a default was added inside it. */
function isDefaulted(defaulted: Value, path: FieldPath, server: Value | undefined, type: SchemaType): boolean {
  const expected = valueAtPath(defaulted, path, type);
  return expected !== undefined && server !== undefined && equalValues(expected, server);
}

/** Metadata that every write sets, even in a dry run. */
export const writeMetadata: readonly FieldPath[] = [
  "resourceVersion",
  "uid",
  "generation",
  "creationTimestamp",
  "managedFields",
  "selfLink",
].map((name) => fieldPath("metadata", name));

/** Finds, per manager, the paths that it owns in only one of the prediction and the response. */
function compareOwners(predicted: readonly ManagedFieldsEntry[], server: readonly ManagedFieldsEntry[]): readonly Difference[] {
  const ours = new Map(predicted.map((entry) => [serializeIdentity(entry), entry]));
  const theirs = new Map(server.map((entry) => [serializeIdentity(entry), entry]));
  return [...new Map([...ours, ...theirs])].flatMap(([id, manager]): readonly Difference[] => {
    const [a, b] = [ours.get(id)?.fields ?? emptySet, theirs.get(id)?.fields ?? emptySet];
    const paths = [...iteratePaths(union(difference(a, b), difference(b, a)))];
    return paths.length === 0 ? [] : [{ cause: "owners", manager, paths }];
  });
}

/** One finished sentence for a difference; secret values print as their length. */
export function describeDifference(found: Difference): string {
  switch (found.cause) {
    case "conflictMissed":
      return `${found.conflict.field}: ${found.conflict.message}, which was not predicted`;
    case "conflictNotThere":
      return `${found.conflict.field}: no ${found.conflict.message}, although one was predicted`;
    case "owners":
      return `${found.manager.manager} (${found.manager.operation}) would own other fields than predicted: ${formatList(found.paths.map(printPath))}`;
    case "reset":
      return `${printPath(found.path)}: not written by this endpoint`;
    case "changed":
      return `${printPath(found.path)}: ${formatValue(found.server)} instead of ${formatValue(found.predicted)}, changed by admission or a conversion`;
    case "defaulted":
      return `${printPath(found.path)}: ${formatValue(found.server)} by default`;
    case "admitted":
      return `${printPath(found.path)}: ${formatValue(found.server)}, put in by admission`;
    case "filledIn":
      return `${printPath(found.path)}: ${formatValue(found.server)}, filled in by a default or by admission`;
    case "canonical":
      return `${printPath(found.path)}: stored as ${formatValue(found.server)}, the same in canonical form`;
  }
}

function formatValue(value: Value | undefined): string {
  return value === undefined ? "nothing" : shortenValue(value);
}

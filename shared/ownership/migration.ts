/**
 * Predicts the migration of an object from client-side to server-side apply. The applier takes over the client-side managedFields entries,
 * and their fields that the manifest lacks are removed. A dry run cannot show this because it changes no entries.
 * Invariant: each step is predicted like any other apply. If one cannot be, there is no prediction at all.
 * Counterparts in Go: the code around the apply in kubectl's `apply --server-side`, Helm 4, Flux's library and Argo CD's sync.
 */
import { upgradeManagedFields } from "../apply/csaUpgrade.ts";
import { serializeIdentity } from "../apply/identity.ts";
import { kubectlManager, lastAppliedAnnotation, lastAppliedPath } from "../apply/lastApplied.ts";
import { withoutManagedFields } from "../apply/liveObject.ts";
import { decodeManagedFields, encodeManagedFields } from "../apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { compareNames } from "../fieldpath/compare.ts";
import { type FieldPath, isAtOrBelow } from "../fieldpath/pathElement.ts";
import { has, iteratePaths, leaves, setOf, setOfAll, union } from "../fieldpath/set.ts";
import { stringAt, type Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { compare } from "../typed/compare.ts";
import { mergeValid } from "../typed/merge.ts";
import { extractItems } from "../typed/remove.ts";
import { fieldSetOf } from "../typed/toFieldSet.ts";
import { withDefaults } from "./defaults.ts";
import { getLiveAfterAdoption } from "./deployers.ts";
import { findDroppedFields, type RemovedField } from "./droppedFields.ts";
import { formatPaths } from "./groupByAncestor.ts";
import { argo, flux, forcesConflicts, getForceMethod, kubectlClientSide } from "./managers.ts";
import { memoize } from "./memoize.ts";
import { getOutcome, listRefusedFields } from "./outcome.ts";
import { listAppliedLeaves, readLastAppliedObject } from "./owners.ts";
import { type FieldConflict, predict } from "./predict.ts";
import { withStringData } from "./secrets.ts";
import type { Applier, LiveAnswer, LiveObject, Snapshot } from "./snapshot.ts";
import { describeStaleness, describeUnknownApplier } from "./words.ts";

type DecidedApplier = Applier & { readonly decided: true };

/** The effect of the migration on one object. */
export interface Migration {
  /** The applier after the migration. */
  readonly applier: DecidedApplier;
  /** The conflicts of an unforced apply. The other properties assume that it is forced. */
  readonly conflicts: readonly FieldConflict[];
  /** The managedFields entries that the applier takes over. */
  readonly taken: readonly ManagedFieldsEntry[];
  /** Fields that are removed or reset to their default. */
  readonly removed: readonly RemovedField[];
  /** Fields whose manifest value differs from the live value. */
  readonly changed: readonly FieldPath[];
  readonly after: Pick<LiveObject, "object" | "managedFields">;
}

/** Whether all conflicts are with entries being migrated, so that forcing takes nothing from other managers. */
export function conflictsWithItselfOnly({ conflicts, taken }: Migration): boolean {
  const own = new Set(taken.map(serializeIdentity));
  return conflicts.length > 0 && conflicts.every(({ managers }) => managers.every((manager) => own.has(serializeIdentity(manager))));
}

/** Why the migration cannot be predicted, or why the API server rejects it. A rejection is certain and takes precedence. */
export interface NoMigration {
  readonly problem: string;
  readonly isRefused?: true;
}

/** Predicts the migration; undefined if nothing is left to migrate. Memoized. */
export const predictMigration: (snapshot: Snapshot) => Migration | NoMigration | undefined = memoize((snapshot) => {
  const { applier, duplicates, kind, live, object } = snapshot;
  if (live.state !== "live" || !isAppliedClientSide(live.live)) return undefined;
  const stale = describeStaleness(live, snapshot.now);
  if (stale !== undefined) return { problem: stale };
  if (duplicates !== undefined) return { problem: "the manifests name it more than once" };
  if (kind.schemaSource === "deduced") return { problem: `no schema is known for ${object.apiVersion} ${object.kind}` };
  const next = chooseServerSideApplier(snapshot, live.live);
  return next === undefined ? { problem: describeUnknownApplier(applier) } : simulateMigration(snapshot, live, next);
});

/**
 * Whether the object has an entry from Helm 3, or from kubectl's client-side apply together with its annotation. Objects that predate
 * managedFields have only the annotation.
 */
export function isAppliedClientSide({ object, managedFields }: LiveObject): boolean {
  if (managedFields.length === 0) return getLastApplied(object) !== undefined;
  return managedFields.some((entry) => ownsLastApplied(entry) || (entry.operation === "Update" && helm.includes(entry.manager)));
}

/** The field managers of Helm and of Flux's HelmReleases. */
const helm: readonly string[] = ["helm", "helm-controller"];

/** The server-side equivalent of the current applier. An object that kubectl applied is assumed to stay with kubectl. */
function chooseServerSideApplier({ applier }: Snapshot, { managedFields }: LiveObject): DecidedApplier | undefined {
  if (!applier.decided) {
    const { evidence, ask } = applier;
    const isKubectls = ask && (managedFields.length === 0 || managedFields.some(ownsLastApplied));
    return isKubectls ? { decided: true, manager: kubectlManager, with: "server-side", force: false, inferred: true, evidence } : undefined;
  }
  if (applier.with === "server-side") return applier;
  const manager = serverSideNames[applier.manager] ?? applier.manager;
  return { ...applier, manager, with: "server-side", force: forcesConflicts(manager, "server-side") };
}

const serverSideNames: Readonly<Record<string, string>> = {
  [kubectlClientSide]: kubectlManager,
  "argocd-application-controller": argo,
};

function simulateMigration(
  snapshot: Snapshot,
  answer: Extract<LiveAnswer, { readonly state: "live" }>,
  applier: DecidedApplier,
): ReturnType<typeof predictMigration> {
  const steps = listSteps(applier);
  if (steps === undefined) return { problem: `how ${applier.manager} treats older managedFields entries is not known` };
  const applies: Snapshot[] = [];
  const taken: ManagedFieldsEntry[] = [];
  let live = answer.live;
  for (const step of steps) {
    // Predict without force to find the conflicts.
    const at: Snapshot = { ...snapshot, applier: { ...applier, force: false, partial: false }, live: { ...answer, live } };
    const next = step === "apply" ? simulateApply(at, live, applies.length > 0) : step(live, { ...at, applier });
    if ("problem" in next) return next;
    if (step === "apply") applies.push(at);
    else
      taken.push(
        ...live.managedFields.filter((entry) => !next.managedFields.some((other) => serializeIdentity(other) === serializeIdentity(entry))),
      );
    live = next;
  }
  const { kind, object } = snapshot;
  const removed = applies.flatMap((at) => findDroppedFields(at).removed);
  const refilled = removed.filter((field) => isDefaultedAgain(answer.live, field, kind.type));
  const after = restoreLiveValues(live.object, answer.live.object, refilled, kind.type);
  const sent = listAppliedLeaves([withStringData(object.value)], kind);
  const { modified, added } = compare(withoutManagedFields(answer.live.object), after, kind.type);
  return {
    applier,
    conflicts: applies.slice(0, 1).flatMap((at) => predict(at).conflicts),
    taken,
    removed: removed.filter((field) => !refilled.includes(field)),
    changed: [...iteratePaths(leaves(union(modified, added)))].filter((path) => has(sent, path)),
    after: { object: after, managedFields: live.managedFields },
  };
}

/** Whether the field looks like a server default of unknown value: no known apply sent it, so the server will set it again. */
function isDefaultedAgain(live: LiveObject, { path, becomes }: RemovedField, type: SchemaType): boolean {
  const sentBefore = becomes === "unknown" ? readLastAppliedObject(live) : null;
  return becomes === "unknown" && (sentBefore === undefined || valueAtPath(sentBefore, path, type) === undefined);
}

/** Restores these fields to their live values. */
function restoreLiveValues(object: Value, live: Value, fields: readonly RemovedField[], type: SchemaType): Value {
  if (fields.length === 0) return object;
  const kept = [...iteratePaths(fieldSetOf(live, type))].filter((path) => fields.some((field) => isAtOrBelow(path, field.path)));
  return mergeValid(extractItems(live, setOfAll(kept), type, true), object, type);
}

/** An apply, or a change to managedFields between two applies. */
type Step = "apply" | ((live: LiveObject, at: Snapshot) => LiveObject);

/** A tool's migration steps in order; undefined if it is not known to migrate entries. */
function listSteps({ manager }: DecidedApplier): readonly Step[] | undefined {
  const takeOver =
    (namesIn: (live: LiveObject) => readonly string[]): Step =>
    (live) =>
      mergeUpdateEntries(live, namesIn(live), manager);
  const byKubectl: readonly Step[] = [
    "apply",
    ...(manager === kubectlManager ? [keepAnnotation] : []),
    takeOver(listAnnotationOwners),
    "apply",
  ];
  if (manager === flux) return [(live, at) => getLiveAfterAdoption(at, live), "apply"];
  if (helm.includes(manager)) return [takeOver(() => [manager]), "apply"];
  if (manager === argo) return [takeOver(() => [kubectlClientSide]), ...byKubectl];
  return getForceMethod(manager)?.tool === "kubectl" ? byKubectl : undefined;
}

/** Merges the client-side managers' Update entries into the server-side manager's Apply entry. */
function mergeUpdateEntries(live: LiveObject, clientSideManagers: readonly string[], serverSideManager: string): LiveObject {
  const recorded = encodeManagedFields(live.managedFields);
  const { entries = [] } = upgradeManagedFields(recorded, { clientSideManagers, serverSideManager, subresource: "" });
  return { ...live, managedFields: decodeManagedFields(new Map([["metadata", new Map([["managedFields", entries]])]])).entries };
}

/** The managers whose Update entries own the last-applied annotation. */
function listAnnotationOwners({ managedFields }: LiveObject): readonly string[] {
  return [...new Set(managedFields.filter(ownsLastApplied).map(({ manager }) => manager))].sort(compareNames);
}

function ownsLastApplied({ operation, fields }: ManagedFieldsEntry): boolean {
  return operation === "Update" && has(fields, lastAppliedPath);
}

/** With its default manager name, kubectl preserves the last-applied annotation through a separate managedFields entry. */
function keepAnnotation(live: LiveObject): LiveObject {
  const isKept = live.managedFields.some(({ operation, fields }) => operation === "Apply" && has(fields, lastAppliedPath));
  const apiVersion = stringAt(live.object, "apiVersion");
  if (isKept || apiVersion === undefined || getLastApplied(live.object) === undefined) return live;
  const entry: ManagedFieldsEntry = {
    manager: "kubectl-last-applied",
    operation: "Apply",
    apiVersion,
    subresource: "",
    time: undefined,
    fields: setOf(lastAppliedPath),
  };
  return { ...live, managedFields: [...live.managedFields, entry] };
}

function getLastApplied(object: Value): string | undefined {
  return stringAt(object, "metadata", "annotations", lastAppliedAnnotation);
}

/** The object after an apply, forced if necessary, or why it fails. `isAgain`: kubectl only warns if its second apply is rejected. */
function simulateApply(at: Snapshot, live: LiveObject, isAgain: boolean): LiveObject | NoMigration {
  const { verdict, serverMessage, uncertain } = getOutcome(at);
  if (verdict === "refused") {
    const fields = listRefusedFields(at).map((path) => ({ path }));
    const why = serverMessage ?? (fields.length === 0 ? "the API server refuses it" : `${formatPaths(fields)} can't change`);
    return { problem: isAgain ? `every later apply will fail: ${why}` : `the apply will fail: ${why}`, isRefused: true };
  }
  const { forced, result } = predict(at);
  const written = forced?.() ?? (result && { verdict: "accepted", ...result });
  if (verdict === "undecided" || written?.verdict !== "accepted") return { problem: uncertain[0] ?? "only the API server can tell" };
  const { managedFields } = written;
  return { object: withDefaults(at, [], written.object, withoutManagedFields(live.object)).value, managedFields, problems: [] };
}

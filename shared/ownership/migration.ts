/**
 * The move of an object from client-side to server-side apply: what the first server-side apply really does to it. The records of client-side
 * applies become the applier's own, and what they hold that the manifest lacks goes. A dry run shows none of it, since it changes no records.
 * Invariant: each step is predicted as any apply is; where one of them can't be, nothing is said of the whole.
 * Counterparts in Go: what surrounds the apply itself in kubectl's `apply --server-side`, Helm 4, Flux's library and Argo CD's sync.
 */
import { upgradeManagedFields } from "../apply/csaUpgrade.ts";
import { identityText } from "../apply/identity.ts";
import { kubectlManager, lastAppliedAnnotation, lastAppliedPath } from "../apply/lastApplied.ts";
import { withoutManagedFields } from "../apply/liveObject.ts";
import { decodeManagedFields, encodeManagedFields } from "../apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { compareNames } from "../fieldpath/compare.ts";
import { type FieldPath, isAtOrBelow } from "../fieldpath/pathElement.ts";
import { has, leaves, pathsOf, setOf, setOfAll, union } from "../fieldpath/set.ts";
import { stringAt, type Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { compare } from "../typed/compare.ts";
import { mergeValid } from "../typed/merge.ts";
import { extractItems } from "../typed/remove.ts";
import { fieldSetOf } from "../typed/toFieldSet.ts";
import { withDefaults } from "./defaults.ts";
import { liveForApply } from "./deployers.ts";
import { droppedFields, type RemovedField } from "./droppedFields.ts";
import { pathsText } from "./groupByAncestor.ts";
import { argo, flux, forces, forcingOf, kubectlClientSide } from "./managers.ts";
import { memoize } from "./memoize.ts";
import { outcomeOf, refusedFields } from "./outcome.ts";
import { lastAppliedObject, recordedLeaves } from "./owners.ts";
import { type FieldConflict, predict } from "./predict.ts";
import { withStringData } from "./secrets.ts";
import type { Applier, LiveAnswer, LiveObject, Snapshot } from "./snapshot.ts";
import { staleText, whoIsNotKnown } from "./words.ts";

type Decided = Applier & { readonly decided: true };

/** What the move does to one object. */
export interface Migration {
  /** Who applies the object from then on. */
  readonly applier: Decided;
  /** What the apply fails for unless it is forced; all else here is told as if it were. */
  readonly conflicts: readonly FieldConflict[];
  /** The records that become the applier's. */
  readonly taken: readonly ManagedFieldsEntry[];
  /** What goes from the live object, or is reset to a default. */
  readonly removed: readonly RemovedField[];
  /** To what the manifest gives another value than the live one. */
  readonly changed: readonly FieldPath[];
  readonly after: Pick<LiveObject, "object" | "managedFields">;
}

/** Whether the apply conflicts only with records that become the applier's: to force it takes nothing from anybody else. */
export function conflictsWithItselfOnly({ conflicts, taken }: Migration): boolean {
  const own = new Set(taken.map(identityText));
  return conflicts.length > 0 && conflicts.every(({ managers }) => managers.every((manager) => own.has(identityText(manager))));
}

/** Why there is nothing to tell of it, or what the API server refuses it for: that is certain, and comes before all else. */
export interface NoMigration {
  readonly problem: string;
  readonly isRefused?: true;
}

/** Undefined where nothing is left to move. Computed once. */
export const migrationOf: (snapshot: Snapshot) => Migration | NoMigration | undefined = memoize((snapshot) => {
  const { applier, duplicates, kind, live, object } = snapshot;
  if (live.state !== "live" || !isAppliedClientSide(live.live)) return undefined;
  const stale = staleText(live, snapshot.now);
  if (stale !== undefined) return { problem: stale };
  if (duplicates !== undefined) return { problem: "the manifests name it more than once" };
  if (kind.schemaSource === "deduced") return { problem: `no schema is known for ${object.apiVersion} ${object.kind}` };
  const next = nextApplier(snapshot, live.live);
  return next === undefined ? { problem: whoIsNotKnown(applier) } : foretell(snapshot, live, next);
});

/** Whether it has the record of an apply by kubectl, which goes with its annotation, or by Helm 3; one from before there were records has none. */
export function isAppliedClientSide({ object, managedFields }: LiveObject): boolean {
  if (managedFields.length === 0) return lastAppliedIn(object) !== undefined;
  return managedFields.some((record) => isAnnotator(record) || (record.operation === "Update" && helm.includes(record.manager)));
}

/** Helm's own name, and Flux's for what it releases by Helm. */
const helm: readonly string[] = ["helm", "helm-controller"];

/** Whoever applies now, once it does so server-side. What kubectl applied is taken for its own where nobody says otherwise. */
function nextApplier({ applier }: Snapshot, { managedFields }: LiveObject): Decided | undefined {
  if (!applier.decided) {
    const { evidence, ask } = applier;
    const isKubectls = ask && (managedFields.length === 0 || managedFields.some(isAnnotator));
    return isKubectls ? { decided: true, manager: kubectlManager, with: "server-side", force: false, inferred: true, evidence } : undefined;
  }
  if (applier.with === "server-side") return applier;
  const manager = serverSideNames[applier.manager] ?? applier.manager;
  return { ...applier, manager, with: "server-side", force: forces(manager, "server-side") };
}

const serverSideNames: Readonly<Record<string, string>> = {
  [kubectlClientSide]: kubectlManager,
  "argocd-application-controller": argo,
};

function foretell(
  snapshot: Snapshot,
  answer: Extract<LiveAnswer, { readonly state: "live" }>,
  applier: Decided,
): ReturnType<typeof migrationOf> {
  const steps = stepsOf(applier);
  if (steps === undefined) return { problem: `nobody knows what ${applier.manager} does with older records` };
  const applies: Snapshot[] = [];
  const taken: ManagedFieldsEntry[] = [];
  let live = answer.live;
  for (const step of steps) {
    // Without force, which tells what it would have to take.
    const at: Snapshot = { ...snapshot, applier: { ...applier, force: false, partial: false }, live: { ...answer, live } };
    const next = step === "apply" ? afterApply(at, live, applies.length > 0) : step(live, { ...at, applier });
    if ("problem" in next) return next;
    if (step === "apply") applies.push(at);
    else
      taken.push(
        ...live.managedFields.filter((record) => !next.managedFields.some((other) => identityText(other) === identityText(record))),
      );
    live = next;
  }
  const { kind, object } = snapshot;
  const gone = applies.flatMap((at) => droppedFields(at).removed);
  const refilled = gone.filter((field) => isFilledInAgain(answer.live, field, kind.type));
  const after = withLive(live.object, answer.live.object, refilled, kind.type);
  const sent = recordedLeaves([withStringData(object.value)], kind);
  const { modified, added } = compare(withoutManagedFields(answer.live.object), after, kind.type);
  return {
    applier,
    conflicts: applies.slice(0, 1).flatMap((at) => predict(at).conflicts),
    taken,
    removed: gone.filter((field) => !refilled.includes(field)),
    changed: [...pathsOf(leaves(union(modified, added)))].filter((path) => has(sent, path)),
    after: { object: after, managedFields: live.managedFields },
  };
}

/** The server filled in what no apply sent, as far as is known, and only it can tell with what: it does so again. */
function isFilledInAgain(live: LiveObject, { path, becomes }: RemovedField, type: SchemaType): boolean {
  const sentBefore = becomes === "unknown" ? lastAppliedObject(live) : null;
  return becomes === "unknown" && (sentBefore === undefined || valueAtPath(sentBefore, path, type) === undefined);
}

/** With these fields as the live object has them. */
function withLive(object: Value, live: Value, fields: readonly RemovedField[], type: SchemaType): Value {
  if (fields.length === 0) return object;
  const kept = [...pathsOf(fieldSetOf(live, type))].filter((path) => fields.some((field) => isAtOrBelow(path, field.path)));
  return mergeValid(extractItems(live, setOfAll(kept), type, true), object, type);
}

/** An apply, or what is done to the records between two of them. */
type Step = "apply" | ((live: LiveObject, at: Snapshot) => LiveObject);

/** What a tool does in which order; undefined of tools that take nothing over, as far as is known. */
function stepsOf({ manager }: Decided): readonly Step[] | undefined {
  const takeOver =
    (namesIn: (live: LiveObject) => readonly string[]): Step =>
    (live) =>
      withUpdatesOf(live, namesIn(live), manager);
  const byKubectl: readonly Step[] = ["apply", ...(manager === kubectlManager ? [keepAnnotation] : []), takeOver(annotatorsOf), "apply"];
  if (manager === flux) return [(live, at) => liveForApply(at, live), "apply"];
  if (helm.includes(manager)) return [takeOver(() => [manager]), "apply"];
  if (manager === argo) return [takeOver(() => [kubectlClientSide]), ...byKubectl];
  return forcingOf(manager)?.by === "kubectl" ? byKubectl : undefined;
}

/** The live object with the updates of these managers in the record of an applier. */
function withUpdatesOf(live: LiveObject, clientSideManagers: readonly string[], serverSideManager: string): LiveObject {
  const recorded = encodeManagedFields(live.managedFields);
  const { entries = [] } = upgradeManagedFields(recorded, { clientSideManagers, serverSideManager, subresource: "" });
  return { ...live, managedFields: decodeManagedFields(new Map([["metadata", new Map([["managedFields", entries]])]])).entries };
}

/** Who noted in an update what was applied last. */
function annotatorsOf({ managedFields }: LiveObject): readonly string[] {
  return [...new Set(managedFields.filter(isAnnotator).map(({ manager }) => manager))].sort(compareNames);
}

function isAnnotator({ operation, fields }: ManagedFieldsEntry): boolean {
  return operation === "Update" && has(fields, lastAppliedPath);
}

/** Under its own name kubectl keeps the annotation up to date, so it has a record of its own that keeps it. */
function keepAnnotation(live: LiveObject): LiveObject {
  const isKept = live.managedFields.some(({ operation, fields }) => operation === "Apply" && has(fields, lastAppliedPath));
  const apiVersion = stringAt(live.object, "apiVersion");
  if (isKept || apiVersion === undefined || lastAppliedIn(live.object) === undefined) return live;
  const record: ManagedFieldsEntry = {
    manager: "kubectl-last-applied",
    operation: "Apply",
    apiVersion,
    subresource: "",
    time: undefined,
    fields: setOf(lastAppliedPath),
  };
  return { ...live, managedFields: [...live.managedFields, record] };
}

function lastAppliedIn(object: Value): string | undefined {
  return stringAt(object, "metadata", "annotations", lastAppliedAnnotation);
}

/** What an apply leaves, by force if need be; or why there is none. `isAgain`: kubectl only warns where it is refused the second time. */
function afterApply(at: Snapshot, live: LiveObject, isAgain: boolean): LiveObject | NoMigration {
  const { verdict, serverMessage, uncertain } = outcomeOf(at);
  if (verdict === "refused") {
    const fields = refusedFields(at).map((path) => ({ path }));
    const why = serverMessage ?? (fields.length === 0 ? "the API server refuses it" : `${pathsText(fields)} can't change`);
    return { problem: isAgain ? `every later apply will fail: ${why}` : `the apply will fail: ${why}`, isRefused: true };
  }
  const { forced, result } = predict(at);
  const written = forced?.() ?? (result && { verdict: "accepted", ...result });
  if (verdict === "undecided" || written?.verdict !== "accepted") return { problem: uncertain[0] ?? "only the API server can tell" };
  const { managedFields } = written;
  return { object: withDefaults(at, [], written.object, withoutManagedFields(live.object)).value, managedFields, problems: [] };
}

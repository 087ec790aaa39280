/**
 * Computes the rows of one apply's deletions: its inventory minus its rendering. Invariant: an object is in the table
 * before anything is decided about it, and leaves it only if the cluster says that it is gone. Where the rendering or
 * the live object is not fully known, its outcome is "unknown".
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { isFailedRead } from "../../../shared/manifest/gapCause.ts";
import { mayHoldData } from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { PrunedObject } from "../../../shared/ownership/model/applyPolicy.ts";
import {
  type DeletionDoubt,
  type DeletionOutcome,
  type DeletionRow,
  toDeletionRow,
  toOutline,
} from "../../../shared/ownership/model/deletion.ts";
import { getUpToDateLiveObject, type LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../shared/util/text.ts";
import {
  type DeployerConfig,
  diffInventory,
  type NoLongerRenderedObject,
  type NotCheckedReason,
  resolvePrunedObjects,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { DataScope } from "./dataEvidence.ts";
import {
  findHookOfSameName,
  locateUntracedRemoval,
  type RemovedObject,
  type RenderedUnitSummary,
} from "./removalFindings.ts";
import { describeUnreadRemovals, doubtUnreadRemoval, type UnreadRemoval } from "./unreadRemovals.ts";

/** An object of the inventory that the rendering lacks. */
interface Departure extends NoLongerRenderedObject {
  /** Set if the real apply may send the object all the same. */
  readonly doubt: DeletionDoubt | undefined;
}

export interface Departures {
  readonly objects: readonly Departure[];
  /** Why some objects are in doubt, unless the rendering's own gaps say so. */
  readonly gap: NotCheckedReason | undefined;
}

interface DeletionTable {
  /** A row has a location only if there is something to say of it that the plan's gaps do not. */
  readonly rows: readonly (DeletionRow | RemovedObject)[];
  /** The objects that are due for deletion, and could not be read. */
  readonly readGaps: readonly NotCheckedReason[];
}

/** What the cluster and the deployer say about the objects of one unit. */
interface RowEvidence extends Pick<DataScope, "dataKinds"> {
  readonly config: DeployerConfig;
  readonly summary: RenderedUnitSummary;
  read(key: ObjectKey): LiveLookupResult;
  /** Whether the deployer still takes the live object for the unit's own. */
  isTracked(object: Value): boolean;
}

const compareAdvice = "Compare with your deployment tool's own diff";

function toGap(reason: string): NotCheckedReason {
  return { cause: "unknown-input", reason, nextStep: compareAdvice };
}

/**
 * Subtracts a rendering from an inventory. `summary` is undefined if there is no rendering. `newNamespace` is where a
 * reinstall puts the objects that name no namespace.
 */
export function listDepartures(
  appliedKeys: readonly ObjectKey[],
  summary: RenderedUnitSummary | undefined,
  { isChart, newNamespace }: { readonly isChart: boolean; readonly newNamespace: string | undefined },
): Departures {
  if (appliedKeys.length === 0) return { objects: [], gap: undefined };
  const partialGap = toGap("not all of the rendered objects are known");
  if (summary === undefined) return { objects: [], gap: partialGap };
  const renderedKeys = summary.objects.map((key) => ({ ...key, namespace: key.namespace ?? newNamespace }));
  const sourceKind = isChart ? "chart" : summary.isSourceAssumed ? "assumed folder" : "folder";
  const { missing, incompleteReason } = diffInventory(appliedKeys, renderedKeys, sourceKind);
  const findOmission = ({ kind }: ObjectKey) => summary.omissions.find(({ kinds }) => kinds?.includes(kind) ?? true);
  const storedNames = missing.flatMap(({ key, doubt }) => (doubt || findOmission(key) ? [] : formatObjectKey(key)));
  const storedGap =
    summary.hasUnknownValues && storedNames.length > 0
      ? toGap(`only a stored value can keep ${formatList(storedNames, 3)}`)
      : undefined;

  function findDoubt({ key, doubt }: (typeof missing)[number]): DeletionDoubt | undefined {
    const omission = findOmission(key);
    if (omission !== undefined) return { gap: omission, condition: unrenderedPartCondition, isSignOfChange: false };
    if (doubt !== undefined)
      return { gap: toGap(doubt), condition: `That is not certain: ${doubt}`, isSignOfChange: false };
    // A stored value may always have switched the object on, but a new default that switches it off looks the same.
    return storedGap && { gap: storedGap, condition: "It stays only if a stored value keeps it", isSignOfChange: true };
  }

  const isPartial = summary.omissions.some(({ kinds }) => kinds === undefined);
  return {
    objects: missing.map((object) => ({ ...object, doubt: findDoubt(object) })),
    gap: isPartial ? partialGap : (storedGap ?? (incompleteReason === undefined ? undefined : toGap(incompleteReason))),
  };
}

export const unrenderedPartCondition = "It stays only if the part that was not rendered defines it too";

/** Whether an object's outcome depends on its live state. Of those in doubt, only data is worth a request. */
export function needsRead({ key, doubt }: Departure, { dataKinds }: Pick<DataScope, "dataKinds">): boolean {
  return doubt === undefined || mayHoldData(key, { dataKinds });
}

export function decideOutcomes(departures: readonly Departure[], evidence: RowEvidence): DeletionTable {
  const unreadRemovals: UnreadRemoval[] = [];

  function decide(departure: Departure): DeletionRow | RemovedObject | undefined {
    const { key: listedKey, doubt, isRehashed } = departure;
    if (doubt !== undefined && !needsRead(departure, evidence))
      return toSilentRow(listedKey, { kind: "unknown", ...doubt });
    const answer = evidence.read(listedKey);
    if (answer.state === "absent" || answer.state === "noSuchKind") return undefined;
    const object = getUpToDateLiveObject(answer);
    if (object === undefined || !("source" in answer)) {
      if (doubt === undefined && !isRehashed) unreadRemovals.push({ key: listedKey, answer });
      return decideUnread(departure, answer, evidence);
    }
    if (stringAt(object, "metadata", "deletionTimestamp") !== undefined) return undefined;
    // A release's manifest may omit the namespace, which reports name for an object in a cluster.
    const isInCluster = answer.source.from === "cluster" && !answer.source.isSimulated;
    const namespace = isInCluster ? stringAt(object, "metadata", "namespace") : undefined;
    const key = namespace === undefined ? listedKey : { ...listedKey, namespace };
    const row = evidence.isTracked(object) ? askDeployer({ ...departure, key }, object, evidence) : undefined;
    return row === undefined ? toSilentRow(key, { kind: "moved" }) : { ...row, source: answer.source };
  }

  // Flux hashes the decrypted text of a generator's input, so with SOPS another hash is no sign of another object.
  const rows = departures
    .filter(({ isRehashed }) => !(isRehashed && evidence.summary.hasEncryptedInput))
    .flatMap((departure) => decide(departure) ?? []);
  return { rows, readGaps: describeUnreadRemovals(unreadRemovals, "no longer in the files") };
}

/** An object that could not be read is judged by its kind alone. */
function decideUnread(departure: Departure, answer: LiveLookupResult, evidence: RowEvidence): DeletionRow {
  const { key } = departure;
  const doubt = departure.doubt ?? doubtUnreadRemoval({ key, answer });
  // A failed read has an exit code of its own, and a pending one will have an answer.
  const isSettled = answer.state !== "pending" && !isFailedRead(doubt.gap.cause);
  const row = isSettled ? askDeployer({ ...departure, doubt }, toOutline(key), evidence) : undefined;
  return row ?? toSilentRow(key, { kind: "unknown", ...doubt });
}

function toSilentRow(key: ObjectKey, outcome: DeletionOutcome): DeletionRow {
  return { key, live: toOutline(key), outcome };
}

/**
 * Applies the deployer's prune policy, and locates the cause. Undefined for an object that has become a hook which
 * runs, since the hook's own entry in the plan describes the effect.
 */
function askDeployer(
  { key, successor, isRehashed, doubt }: Departure,
  object: Value,
  { config, summary, dataKinds }: RowEvidence,
): DeletionRow | RemovedObject | undefined {
  function decide(pruned: PrunedObject, place: Omit<RemovedObject, "key" | "live" | "outcome">): DeletionRow {
    const row = { ...toDeletionRow(pruned, doubt), key };
    // An object that would stay anyway is not worth a note while it may not even have left the files.
    return row.outcome.kind === "kept" && doubt !== undefined ? row : { ...row, ...place };
  }
  const hook = findHookOfSameName(summary, key);
  if (hook !== undefined) {
    const { file, range, running } = hook;
    const [pruned] = resolvePrunedObjects(config, [object], { hook, dataKinds });
    if (pruned === undefined || (pruned.notPrunedReason !== undefined && running !== undefined)) return undefined;
    return decide(pruned, { file, ...(range && { range }), successor: undefined });
  }
  const cause = summary.findDisablingHelmValue?.(key);
  const asRendered =
    successor && summary.objects.find(({ kind, name }) => kind === successor.kind && name === successor.name);
  const [pruned] = resolvePrunedObjects(config, [object], { successor: asRendered });
  return (
    pruned &&
    decide(pruned, {
      ...(cause ?? locateUntracedRemoval(summary, object)),
      successor: cause === undefined ? successor : undefined,
      ...(isRehashed && { isRehashed }),
    })
  );
}

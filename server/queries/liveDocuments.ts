/**
 * Builds read-only documents for a manifest or an open saved object: its live object, and a preview of its migration to
 * server-side apply.
 */

import { pathAt } from "../../shared/manifest/locate.ts";
import type { ComparedStates, LiveObjectAnswer, NoLiveObject } from "../../shared/messages.ts";
import type { LiveAnswer, Snapshot } from "../../shared/ownership/snapshot.ts";
import { nameLiveSource } from "../../shared/ownership/words.ts";
import type { Analysis } from "../analysis/analysis.ts";
import type { SnapshotSources } from "../analysis/snapshots.ts";
import { raceAbort } from "../common/orAborted.ts";
import { isCompared } from "../documents/documentCache.ts";
import type { LocatedObject } from "../documents/openFile.ts";
import type { DescribedLiveObject } from "../features/liveObject.ts";
import { buildMigrationDocuments } from "../features/migration.ts";
import { showsOwnManagedFields } from "../live/dumps.ts";
import { type AnswerWithObject, toSavedAnswer } from "../live/liveAnswers.ts";
import { describeSkippedRole, formatNotChecked } from "../plan/skipping.ts";
import { presentLiveObject } from "../views/liveObject.ts";

/** A command reports a slow cluster instead of appearing to hang. The read continues. */
const maxWaitMs = 3_000;

/** `offset`: in the object's document; the field there is shown first. Waits for a live object that was not read yet. */
export async function openLiveDocument(
  analysis: Analysis,
  sources: SnapshotSources,
  located: LocatedObject,
  offset = 0,
  manager?: string,
): Promise<LiveObjectAnswer> {
  const { file, part, item, summary } = located;
  const { key, id } = summary;
  const object = sources.documentCache.document(part).objects[item];
  const path = object && pathAt(object, offset, sources.kinds.info(file.target, key.apiVersion, key.kind).type)?.path;
  const answer = (described: DescribedLiveObject): LiveObjectAnswer => presentLiveObject(described, id, path ?? [], manager);

  if (object !== undefined && showsOwnManagedFields(sources.live, file, summary)) {
    const kind = sources.kinds.info(file.target, object.apiVersion, object.kind);
    const name = (file.path ?? file.uri).replace(/^.*[\\/]/s, "");
    return answer({ object, kind, names: file.names, live: toSavedAnswer(object.value, name, Number.NaN) });
  }
  const found = await waitForLiveObject(analysis, sources, located);
  return "problem" in found ? found : answer(found);
}

/** Returns the live object before and after migration to server-side apply, for a diff view. */
export async function previewMigration(analysis: Analysis, sources: SnapshotSources, located: LocatedObject): Promise<ComparedStates> {
  const found = await waitForLiveObject(analysis, sources, located);
  if ("problem" in found) return found;
  const title = formatTitle(located);
  const migration = buildMigrationDocuments(found);
  return "problem" in migration ? { problem: `${title}: ${migration.problem}` } : { title, ...migration };
}

function formatTitle({ summary: { key } }: LocatedObject): string {
  return `${key.kind} ${key.name}`;
}

/** Returns the snapshot of an object that has a live object, waiting for the read if necessary. */
async function waitForLiveObject(
  analysis: Analysis,
  sources: SnapshotSources,
  located: LocatedObject,
): Promise<(Snapshot & { readonly live: AnswerWithObject }) | NoLiveObject> {
  const snapshot = await waitForSnapshot(analysis, sources, located);
  if ("problem" in snapshot) return snapshot;
  const { live } = snapshot;
  return "live" in live ? { ...snapshot, live } : { problem: describeMissingLiveObject(live, formatTitle(located)), next: "chooseCluster" };
}

/** Returns the snapshot once the live object is read or known to be absent; otherwise the reason why not. */
export async function waitForSnapshot(
  analysis: Analysis,
  sources: SnapshotSources,
  located: LocatedObject,
): Promise<Snapshot | NoLiveObject> {
  const { file, summary } = located;
  const { key } = summary;
  if (isCompared(summary, file.role) && sources.live.answer(file.target, key).state === "pending") {
    await raceAbort(sources.live.fetch(file.target, key, true), AbortSignal.timeout(maxWaitMs));
    await analysis.bringUpToDate(file);
  }
  const snapshot = analysis.snapshot(located);
  if (snapshot === undefined)
    return { problem: formatNotChecked(describeSkippedRole(file.role) ?? summary.namelessReason ?? "it has no name") };
  const { live } = snapshot;
  if ("live" in live || live.state === "absent") return snapshot;
  return explainNoLiveObject(live, formatTitle(located));
}

export function explainNoLiveObject(live: Exclude<LiveAnswer, { readonly live: unknown }>, title: string): NoLiveObject {
  const problem = describeMissingLiveObject(live, title);
  if (live.state === "untrusted" || live.state === "pending") return { problem };
  return { problem, next: live.state === "off" && live.connect !== undefined ? "connect" : "chooseCluster" };
}

/** Explains why there is no live object and what to do next. */
function describeMissingLiveObject(live: Exclude<LiveAnswer, { readonly live: unknown }>, title: string): string {
  switch (live.state) {
    case "absent":
      return `${title} is not in ${nameLiveSource(live.source)} yet: the first apply creates it`;
    case "pending":
      return `${title} is still being read: try again in a moment`;
    case "off":
      return live.connect === undefined
        ? `The cluster was not asked for ${title}: ${live.message}`
        : `You are not connected to ${live.connect.context}: connect to see ${title} there`;
    case "untrusted":
      return `The cluster was not asked for ${title}: ${live.message}`;
    default:
      return `${title} can't be read in ${nameLiveSource(live.source)}: ${live.message}`;
  }
}

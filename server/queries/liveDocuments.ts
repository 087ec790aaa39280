/**
 * Builds read-only documents for a manifest or an open saved object: its live object, and a preview of its migration to
 * server-side apply.
 */

import { pathAt } from "../../shared/manifest/locate.ts";
import type { BeforeAfterPreview, LiveObjectResponse, NoLiveObject } from "../../shared/messages.ts";
import type { LiveAnswer, Snapshot } from "../../shared/ownership/snapshot.ts";
import { nameLiveSource } from "../../shared/ownership/words.ts";
import type { Analysis } from "../analysis/analysis.ts";
import type { SnapshotSources } from "../analysis/snapshots.ts";
import { raceAbort } from "../common/orAborted.ts";
import { isComparedWithLive } from "../documents/documentCache.ts";
import type { LocatedObject } from "../documents/openFile.ts";
import type { DescribedLiveObject } from "../features/liveObject.ts";
import { buildMigrationDocuments } from "../features/migration.ts";
import { showsOwnManagedFields } from "../live/dumps.ts";
import { type AnswerWithObject, toSavedAnswer } from "../live/liveAnswers.ts";
import { describeSkippedRole, formatNotChecked } from "../plan/skipping.ts";
import { presentLiveObject } from "../views/liveObject.ts";

/** After this time an editor command reports a slow cluster instead of appearing to hang. The read continues in the background. */
const maxLiveReadWaitMs = 3_000;

/**
 * Returns the live object for display, waiting for it to be read if necessary. The field at `offset`, which is relative to the object's
 * YAML document, is shown first.
 */
export async function openLiveDocument(
  analysis: Analysis,
  sources: SnapshotSources,
  locatedObject: LocatedObject,
  offset = 0,
  manager?: string,
): Promise<LiveObjectResponse> {
  const { file, yamlDocument, objectIndex, summary } = locatedObject;
  const { key, id } = summary;
  const object = sources.documentCache.document(yamlDocument).objects[objectIndex];
  const path = object && pathAt(object, offset, sources.kinds.info(file.target, key.apiVersion, key.kind).type)?.path;
  const toAnswer = (describedObject: DescribedLiveObject): LiveObjectResponse =>
    presentLiveObject(describedObject, id, path ?? [], manager);

  if (object !== undefined && showsOwnManagedFields(sources.live, file, summary)) {
    const kind = sources.kinds.info(file.target, object.apiVersion, object.kind);
    const name = (file.path ?? file.uri).replace(/^.*[\\/]/s, "");
    return toAnswer({ object, kind, names: file.names, live: toSavedAnswer(object.value, name, Number.NaN) });
  }
  const snapshotOrProblem = await waitForLiveObject(analysis, sources, locatedObject);
  return "problem" in snapshotOrProblem ? snapshotOrProblem : toAnswer(snapshotOrProblem);
}

/** Returns the live object before and after migration to server-side apply, for a diff view. */
export async function previewMigration(
  analysis: Analysis,
  sources: SnapshotSources,
  locatedObject: LocatedObject,
): Promise<BeforeAfterPreview> {
  const snapshotOrProblem = await waitForLiveObject(analysis, sources, locatedObject);
  if ("problem" in snapshotOrProblem) return snapshotOrProblem;
  const title = formatTitle(locatedObject);
  const migration = buildMigrationDocuments(snapshotOrProblem);
  return "problem" in migration ? { problem: `${title}: ${migration.problem}` } : { title, ...migration };
}

function formatTitle({ summary: { key } }: LocatedObject): string {
  return `${key.kind} ${key.name}`;
}

/** Returns the snapshot of an object that has a live object, waiting for the read if necessary. */
async function waitForLiveObject(
  analysis: Analysis,
  sources: SnapshotSources,
  locatedObject: LocatedObject,
): Promise<(Snapshot & { readonly live: AnswerWithObject }) | NoLiveObject> {
  const snapshot = await waitForSnapshot(analysis, sources, locatedObject);
  if ("problem" in snapshot) return snapshot;
  const { live } = snapshot;
  return "live" in live
    ? { ...snapshot, live }
    : { problem: describeMissingLiveObject(live, formatTitle(locatedObject)), next: "chooseCluster" };
}

/** Returns the snapshot once the live object is read or known to be absent; otherwise the reason why not. */
export async function waitForSnapshot(
  analysis: Analysis,
  sources: SnapshotSources,
  locatedObject: LocatedObject,
): Promise<Snapshot | NoLiveObject> {
  const { file, summary } = locatedObject;
  const { key } = summary;
  if (isComparedWithLive(summary, file.role) && sources.live.answer(file.target, key).state === "pending") {
    await raceAbort(sources.live.fetch(file.target, key, true), AbortSignal.timeout(maxLiveReadWaitMs));
    await analysis.bringUpToDate(file);
  }
  const snapshot = analysis.getSnapshot(locatedObject);
  if (snapshot === undefined)
    return { problem: formatNotChecked(describeSkippedRole(file.role) ?? summary.namelessReason ?? "it has no name") };
  const { live } = snapshot;
  if ("live" in live || live.state === "absent") return snapshot;
  return explainNoLiveObject(live, formatTitle(locatedObject));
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

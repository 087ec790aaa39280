/**
 * Builds read-only documents for a manifest or an open saved object: its live object, and a preview of its migration to
 * server-side apply.
 */

import { fieldPathAtOffset } from "../../../shared/manifest/locate.ts";
import type { BeforeAfterPreview, LiveObjectResponse, LiveObjectUnavailable } from "../../../shared/messages.ts";
import type { LiveLookupResult, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { describeLiveSource } from "../../../shared/ownership/wording/words.ts";
import { buildMigrationDiff, type LiveObjectWithSchema } from "../../checks/printers/public.ts";
import { createDeadline, raceAbort } from "../../io/async/public.ts";
import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import { usesEmbeddedManagedFields } from "../liveState/dumps.ts";
import { type LiveAnswerWithObject, toSavedAnswer } from "../liveState/liveAnswers.ts";
import { createSnapshotHider } from "../masking/openFiles.ts";
import { decideUnitMasking } from "../masking/unitSecrets.ts";
import { isComparedWithLive } from "../openFiles/documentCache.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";
import { explainSkippedFileRole, formatNotChecked } from "../plan/skipping.ts";
import { noObjectHereMessage, type QueryContext } from "./context.ts";
import { readDeployingUnits } from "./deployerRecords.ts";
import { buildLiveObjectResponse } from "./liveObjectText.ts";
import { readSecretsOfNamedObject } from "./secretsByName.ts";

/**
 * After this time an editor command reports a slow cluster instead of appearing to hang. The read continues in the
 * background.
 */
export const maxLiveReadWaitMs = 3_000;

/**
 * Returns the live object for display, waiting for it to be read if necessary. The field at the offset is shown first.
 */
export async function buildLiveObjectDocument(
  context: QueryContext,
  openFile: OpenFile,
  offsetOrId: number | string,
  manager: string | undefined,
): Promise<LiveObjectResponse> {
  const { sources, analysis, builds } = context;
  const position = typeof offsetOrId === "number" ? context.findObjectPositionAt(openFile, offsetOrId) : undefined;
  const appliedFile = builds.getBuild(openFile)?.file ?? openFile;
  const locatedObject =
    position?.object ?? listObjectsOfFile(analysis, appliedFile).find(({ summary }) => summary.id === offsetOrId);
  if (locatedObject === undefined) return { problem: noObjectHereMessage };
  const { file, yamlDocument, objectIndex, summary } = locatedObject;
  const offset = position === undefined ? 0 : position.offset - yamlDocument.start;
  const { key, id } = summary;
  const object = sources.documentCache.document(yamlDocument).objects[objectIndex];
  const path =
    object &&
    fieldPathAtOffset(object, offset, sources.kinds.getKindInfo(file.target, key.apiVersion, key.kind).type)?.path;
  const toLiveObjectResponse = async (describedObject: LiveObjectWithSchema): Promise<LiveObjectResponse> => {
    const deadline = createDeadline(maxLiveReadWaitMs);
    const [units, beside] = await Promise.all([
      readDeployingUnits(context, file.target, describedObject, () => deadline),
      readSecretsOfNamedObject(context, file, describedObject.live),
    ]);
    if ("problem" in beside) return beside;
    return buildLiveObjectResponse(
      { ...describedObject, units },
      { id, path: path ?? [], manager },
      decideUnitMasking(analysis.getSecrets(file)),
      beside.secrets,
    );
  };

  if (object !== undefined && usesEmbeddedManagedFields(sources.live, file, summary)) {
    const kind = sources.kinds.getKindInfo(file.target, object.apiVersion, object.kind);
    const name = (file.path ?? file.uri).replace(/^.*[\\/]/s, "");
    return toLiveObjectResponse({
      object,
      kind,
      names: file.names,
      live: toSavedAnswer(object.value, name, Number.NaN),
    });
  }
  const snapshotOrProblem = await waitForLiveObject(context, locatedObject);
  return "problem" in snapshotOrProblem ? snapshotOrProblem : toLiveObjectResponse(snapshotOrProblem);
}

/** Returns the live object before and after migration to server-side apply, for a diff view. */
export async function previewMigration(
  context: QueryContext,
  locatedObject: LocatedObject,
): Promise<BeforeAfterPreview> {
  const snapshotOrProblem = await waitForLiveObject(context, locatedObject);
  if ("problem" in snapshotOrProblem) return snapshotOrProblem;
  const title = formatKindAndName(locatedObject);
  const migration = buildMigrationDiff(
    snapshotOrProblem,
    createSnapshotHider(snapshotOrProblem, context.analysis.getSecrets(locatedObject.file)),
  );
  return "problem" in migration ? { problem: `${title}: ${migration.problem}` } : { title, ...migration };
}

function formatKindAndName({ summary: { key } }: LocatedObject): string {
  return `${key.kind} ${key.name}`;
}

/** Returns the snapshot of an object that has a live object, waiting for the read if necessary. */
async function waitForLiveObject(
  context: QueryContext,
  locatedObject: LocatedObject,
): Promise<(Snapshot & { readonly live: LiveAnswerWithObject }) | LiveObjectUnavailable> {
  const snapshot = await waitForSnapshot(context, locatedObject);
  if ("problem" in snapshot) return snapshot;
  const { live } = snapshot;
  return "live" in live
    ? { ...snapshot, live }
    : { problem: describeMissingLiveObject(live, formatKindAndName(locatedObject)), next: "chooseCluster" };
}

/** Returns the snapshot once the live object is read or known to be absent; otherwise the reason why not. */
export async function waitForSnapshot(
  { analysis, sources }: QueryContext,
  locatedObject: LocatedObject,
): Promise<Snapshot | LiveObjectUnavailable> {
  const { file, summary } = locatedObject;
  const { key } = summary;
  if (isComparedWithLive(summary, file.role) && sources.live.answer(file.target, key).state === "pending") {
    await raceAbort(sources.live.fetch(file.target, key, true), createDeadline(maxLiveReadWaitMs));
    await analysis.bringUpToDate(file);
  }
  const snapshot = analysis.getSnapshot(locatedObject);
  if (snapshot === undefined)
    return {
      problem: formatNotChecked(explainSkippedFileRole(file.role) ?? summary.namelessReason ?? "it has no name"),
    };
  const { live } = snapshot;
  if ("live" in live || live.state === "absent") return snapshot;
  return explainNoLiveObject(live, formatKindAndName(locatedObject));
}

export function explainNoLiveObject(
  live: Exclude<LiveLookupResult, { readonly live: unknown }>,
  title: string,
): LiveObjectUnavailable {
  const problem = describeMissingLiveObject(live, title);
  if (live.state === "untrusted" || live.state === "pending") return { problem };
  return { problem, next: live.state === "off" && live.connect !== undefined ? "connect" : "chooseCluster" };
}

/** Explains why there is no live object and what to do next. */
function describeMissingLiveObject(live: Exclude<LiveLookupResult, { readonly live: unknown }>, title: string): string {
  switch (live.state) {
    case "absent":
      return `${title} is not in ${describeLiveSource(live.source)} yet: the first apply creates it`;
    case "pending":
      return `${title} is still being read: try again in a moment`;
    case "off":
    case "untrusted":
      if (live.state === "off" && live.connect)
        return `You are not connected to ${live.connect.context}: connect to see ${title} there`;
      return `The cluster was not asked for ${title}: ${live.message}`;
    default:
      return `${title} can't be read in ${describeLiveSource(live.source)}: ${live.message}`;
  }
}

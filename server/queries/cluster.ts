/** Queries about the cluster's side of an object: its live state, its Helm release, dry runs and predicted writes. */

import { findBundledKindByName } from "../../shared/schema/kindNames.ts";
import { listObjects } from "../analysis/fileObjects.ts";
import { findHelmReleaseOfObject } from "../live/releases.ts";
import type { EditorQueries, UnitPlanner } from "../model/session.ts";
import { noObjectHereMessage, type QueryContext } from "./context.ts";
import { buildLiveObjectDocument, previewMigration } from "./liveDocuments.ts";
import { createFailedDryRunReport } from "./verifications.ts";
import { explainUserWriteRequest } from "./writes.ts";

export type ClusterQueries = Pick<
  EditorQueries & UnitPlanner,
  | "getLiveObject"
  | "findKind"
  | "migrationAt"
  | "listHelmReleases"
  | "readReleaseAt"
  | "readRelease"
  | "explainWriteAt"
  | "verifyPlanAt"
  | "verifyAt"
  | "getTarget"
>;

export function createClusterQueries(context: QueryContext): ClusterQueries {
  const { openFiles, analysis, builds, releases, verifications, clusters, withFile, findObjectPositionAt, withObjectAt } = context;

  return {
    getLiveObject: (uri, offsetOrId, manager) =>
      withFile(uri, { problem: "Open a manifest first: its live object is the one to show" }, (file) => {
        const position = typeof offsetOrId === "number" ? findObjectPositionAt(file, offsetOrId) : undefined;
        const appliedFile = builds.getBuild(file)?.file ?? file;
        const object = position?.object ?? listObjects(analysis, appliedFile).find(({ summary }) => summary.id === offsetOrId);
        if (object === undefined) return { problem: noObjectHereMessage };
        return buildLiveObjectDocument(context, object, position && position.offset - object.yamlDocument.start, manager);
      }),
    findKind: (uri, type) =>
      withFile(
        uri,
        undefined,
        async ({ target }) =>
          findBundledKindByName(type) ?? (await clusters.loadAllowed())?.findKindByName(target, type, new AbortController().signal),
      ),
    migrationAt: (uri, offset) =>
      withObjectAt(uri, offset, { problem: noObjectHereMessage }, (object) => previewMigration(context, object)),
    listHelmReleases: (uri) => withFile(uri, [], (file) => releases.listClusterReleases(file.target)),
    readRelease: (uri, release, knownAnswer) =>
      withFile<string | undefined>(uri, noObjectHereMessage, (file) => releases.readReleaseSecret(file.target, release, knownAnswer)),
    readReleaseAt: (uri, offset) =>
      withObjectAt<string | undefined>(uri, offset, noObjectHereMessage, (object) => {
        const snapshot = analysis.getSnapshot(object);
        const release = snapshot && findHelmReleaseOfObject(snapshot);
        return release === undefined ? "Helm doesn't apply this object" : releases.readReleaseSecret(object.file.target, release);
      }),
    explainWriteAt: (uri, offset, write) =>
      withObjectAt(uri, offset, { problem: noObjectHereMessage }, (object) => explainUserWriteRequest(context, object, write)),
    verifyPlanAt: (uri, offset) => withObjectAt(uri, offset, { problem: noObjectHereMessage }, verifications.propose),
    verifyAt: (uri, offset, confirmedDryRun) =>
      withObjectAt(uri, offset, createFailedDryRunReport(noObjectHereMessage), (object) => verifications.run(object, confirmedDryRun)),
    async getTarget(uri) {
      const file = openFiles.get(uri);
      return file === undefined ? { problem: "The document is not open" } : clusters.resolveTarget(file.target);
    },
  };
}

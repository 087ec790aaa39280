/** Queries about the cluster's side of an object: its live state, its Helm release, dry runs and predicted writes. */

import { findBundledKindByName } from "../../shared/schema/kindNames.ts";
import { listObjects } from "../analysis/fileObjects.ts";
import { findReadableRelease } from "../live/releases.ts";
import type { Session } from "../model/session.ts";
import { noObjectHere, type QueryContext } from "./context.ts";
import { openLiveDocument, previewMigration } from "./liveDocuments.ts";
import { createFailedReport } from "./verifications.ts";
import { explainGivenWrite } from "./writes.ts";

export type ClusterQueries = Pick<
  Session,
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
  const { openFiles, analysis, builds, sources, releases, verifications, clusters, withFile, findPositionAt, withObjectAt } = context;

  return {
    getLiveObject: (uri, offsetOrId, manager) =>
      withFile(uri, { problem: "Open a manifest first: its live object is the one to show" }, (file) => {
        const position = typeof offsetOrId === "number" ? findPositionAt(file, offsetOrId) : undefined;
        const appliedFile = builds.getBuild(file)?.file ?? file;
        const object = position?.object ?? listObjects(analysis, appliedFile).find(({ summary }) => summary.id === offsetOrId);
        if (object === undefined) return { problem: noObjectHere };
        return openLiveDocument(analysis, sources, object, position && position.offset - object.yamlDocument.start, manager);
      }),
    findKind: (uri, type) =>
      withFile(
        uri,
        undefined,
        async ({ target }) =>
          findBundledKindByName(type) ?? (await clusters.loadAllowed())?.findKindByName(target, type, new AbortController().signal),
      ),
    migrationAt: (uri, offset) =>
      withObjectAt(uri, offset, { problem: noObjectHere }, (object) => previewMigration(analysis, sources, object)),
    listHelmReleases: (uri) => withFile(uri, [], (file) => releases.all(file.target)),
    readRelease: (uri, release, knownAnswer) =>
      withFile<string | undefined>(uri, noObjectHere, (file) => releases.read(file.target, release, knownAnswer)),
    readReleaseAt: (uri, offset) =>
      withObjectAt<string | undefined>(uri, offset, noObjectHere, (object) => {
        const snapshot = analysis.getSnapshot(object);
        const release = snapshot && findReadableRelease(snapshot);
        return release === undefined ? "Helm doesn't apply this object" : releases.read(object.file.target, release);
      }),
    explainWriteAt: (uri, offset, write) =>
      withObjectAt(uri, offset, { problem: noObjectHere }, (object) => explainGivenWrite(analysis, sources, object, write)),
    verifyPlanAt: (uri, offset) => withObjectAt(uri, offset, { problem: noObjectHere }, verifications.plan),
    verifyAt: (uri, offset, confirmedDryRun) =>
      withObjectAt(uri, offset, createFailedReport(noObjectHere), (object) => verifications.run(object, confirmedDryRun)),
    async getTarget(uri) {
      const file = openFiles.get(uri);
      return file === undefined ? { problem: "The document is not open" } : clusters.resolveTarget(file.target);
    },
  };
}

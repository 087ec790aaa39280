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
  | "liveObjectOf"
  | "findKind"
  | "migrationAt"
  | "helmReleasesFor"
  | "readReleaseAt"
  | "readRelease"
  | "explainWriteAt"
  | "verifyPlanAt"
  | "verifyAt"
  | "targetOf"
>;

export function createClusterQueries(context: QueryContext): ClusterQueries {
  const { open, analysis, builds, sources, releases, verifications, clusters, ofFile, placeAt, ofObjectAt } = context;

  return {
    liveObjectOf: (uri, which, manager) =>
      ofFile(uri, { problem: "Open a manifest first: its live object is the one to show" }, (file) => {
        const place = typeof which === "number" ? placeAt(file, which) : undefined;
        const whole = builds.of(file)?.file ?? file;
        const object = place?.object ?? listObjects(analysis, whole).find(({ summary }) => summary.id === which);
        if (object === undefined) return { problem: noObjectHere };
        return openLiveDocument(analysis, sources, object, place && place.offset - object.part.start, manager);
      }),
    findKind: (uri, type) =>
      ofFile(
        uri,
        undefined,
        async ({ target }) =>
          findBundledKindByName(type) ?? (await clusters.loadAllowed())?.kindCalled(target, type, new AbortController().signal),
      ),
    migrationAt: (uri, offset) =>
      ofObjectAt(uri, offset, { problem: noObjectHere }, (object) => previewMigration(analysis, sources, object)),
    helmReleasesFor: (uri) => ofFile(uri, [], (file) => releases.all(file.target)),
    readRelease: (uri, release, known) =>
      ofFile<string | undefined>(uri, noObjectHere, (file) => releases.read(file.target, release, known)),
    readReleaseAt: (uri, offset) =>
      ofObjectAt<string | undefined>(uri, offset, noObjectHere, (object) => {
        const snapshot = analysis.snapshot(object);
        const release = snapshot && findReadableRelease(snapshot);
        return release === undefined ? "Helm doesn't apply this object" : releases.read(object.file.target, release);
      }),
    explainWriteAt: (uri, offset, write) =>
      ofObjectAt(uri, offset, { problem: noObjectHere }, (object) => explainGivenWrite(analysis, sources, object, write)),
    verifyPlanAt: (uri, offset) => ofObjectAt(uri, offset, { problem: noObjectHere }, verifications.plan),
    verifyAt: (uri, offset, agreed) =>
      ofObjectAt(uri, offset, createFailedReport(noObjectHere), (object) => verifications.run(object, agreed)),
    async targetOf(uri) {
      const file = open.get(uri);
      return file === undefined ? { problem: "The document is not open" } : clusters.targetOf(file.target);
    },
  };
}

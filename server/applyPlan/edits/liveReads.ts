import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";
import type { QueryContext } from "../queries/context.ts";

/**
 * Reads the objects of an applied file that are still pending: an editor session reads only the first objects of a long
 * file eagerly. If `objects` are given, the file's other objects are neither read nor analyzed.
 */
export async function fetchPendingLiveObjects(
  { analysis, sources }: QueryContext,
  file: OpenFile,
  objects?: readonly LocatedObject[],
): Promise<void> {
  const documents = objects?.map(({ yamlDocument }) => yamlDocument);
  const analyze = (): Promise<void> =>
    documents === undefined ? analysis.waitForHistory(file) : analysis.waitForDocuments(file, documents);
  await analyze();
  const pendingObjects = (objects ?? listObjectsOfFile(analysis, file)).filter(
    (object) => analysis.getSnapshot(object)?.live.state === "pending",
  );
  if (pendingObjects.length === 0) return;
  await Promise.all(pendingObjects.map(({ summary }) => sources.live.fetch(file.target, summary.key, true)));
  await sources.kinds.whenRequestsFinish();
  await analyze();
}

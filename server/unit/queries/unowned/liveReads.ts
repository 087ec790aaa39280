import { listObjectsOfFile } from "../../analysis/fileObjects.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import type { QueryContext } from "../context.ts";

/**
 * Reads the objects of an applied file that are still pending: an editor session reads only the first objects of a long
 * file eagerly.
 */
export async function fetchPendingLiveObjects({ analysis, sources }: QueryContext, file: OpenFile): Promise<void> {
  await analysis.waitForHistory(file);
  const pendingObjects = listObjectsOfFile(analysis, file).filter(
    (object) => analysis.getSnapshot(object)?.live.state === "pending",
  );
  if (pendingObjects.length === 0) return;
  await Promise.all(pendingObjects.map(({ summary }) => sources.live.fetch(file.target, summary.key, true)));
  await sources.kinds.whenRequestsFinish();
  await analysis.waitForHistory(file);
}

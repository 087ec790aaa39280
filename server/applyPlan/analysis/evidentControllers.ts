/**
 * Collects the field managers that are not in the table of managers, but whose fields on some live object show that
 * they are controllers. They then count as controllers on every other object too.
 */

import { listEvidentControllers } from "../../../shared/ownership/owners/roleEvidence.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { hasSameElements } from "../../io/caching/graph.ts";
import type { SessionSources } from "../liveState/sources.ts";
import { isComparedWithLive } from "../openFiles/documentCache.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

export interface EvidentControllerStore {
  /** Returns the sorted names, as the same array while they are unchanged. */
  get(): readonly string[];
  /** Updates the names from the file's current live objects. */
  publish(file: OpenFile): void;
  onFileClosed(): void;
}

export function createEvidentControllerStore({
  graph,
  live,
  documentCache,
  openFiles,
}: SessionSources): EvidentControllerStore {
  const published = graph.input<readonly string[]>([], hasSameElements);
  const namesByUri = new Map<string, readonly string[]>();
  // Use a plain file's saved text, so that typing does not recompute the names.
  const deriveNames = memoize((file: OpenFile) =>
    graph.derived<readonly string[]>(() => {
      const summaries = documentCache.listSummaries(file.rendered === undefined ? file.savedParts : file.parts);
      const answers = summaries
        .filter((summary) => isComparedWithLive(summary, file.role))
        .map(({ key }) => live.answer(file.target, key));
      return [...new Set(answers.flatMap((answer) => (answer.state === "live" ? getNames(answer.live) : [])))];
    }, hasSameElements),
  );
  const update = (): void => published.set([...new Set([...namesByUri.values()].flat())].sort());

  return {
    get: () => published.get(),
    publish(file) {
      const names = deriveNames(file).get();
      if (hasSameElements(names, namesByUri.get(file.uri) ?? [])) return;
      namesByUri.set(file.uri, names);
      update();
    },
    onFileClosed() {
      for (const uri of namesByUri.keys()) if (openFiles.get(uri) === undefined) namesByUri.delete(uri);
      update();
    },
  };
}

const getNames = memoize(listEvidentControllers);

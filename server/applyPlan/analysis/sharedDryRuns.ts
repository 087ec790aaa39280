/**
 * Passes the dry runs of the editor's open files on to the sessions that plan the user's changes. Their plans overrule
 * those of open files, and would otherwise bring the prediction back.
 */
import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { LocatedObject } from "../openFiles/openFile.ts";
import type { SharedDryRuns } from "../types/session.ts";
import type { DryRunFactStore } from "./dryRunFacts.ts";

const maxSharedDryRuns = 200;

export function shareDryRunFacts(
  own: DryRunFactStore,
  { live, isBatch }: SessionSources,
  shared: SharedDryRuns | undefined,
): DryRunFactStore {
  if (shared === undefined) return own;
  const { factsByObject, onChange } = shared;

  /** Names one version of a live object. `withDryRunFacts` compares the request. */
  function identify({ file, summary: { key } }: LocatedObject): string {
    const answer = live.answer(file.target, key);
    const source =
      "source" in answer && answer.source.from === "cluster" && !answer.source.isSimulated ? answer.source : undefined;
    const version = "live" in answer ? stringAt(answer.live.object, "metadata", "resourceVersion") : answer.state;
    return JSON.stringify([
      source?.kubeconfig,
      source?.context,
      source?.namespace,
      key.apiVersion,
      key.kind,
      key.name,
      version,
    ]);
  }

  if (isBatch)
    return { ...own, get: (object) => (factsByObject.size === 0 ? undefined : factsByObject.get(identify(object))) };
  return {
    ...own,
    set(object, liveAnswer, facts) {
      own.set(object, liveAnswer, facts);
      if (liveAnswer !== live.stored(object.file.target, object.summary.key)) return;
      const id = identify(object);
      if (!factsByObject.delete(id) && facts === undefined) return;
      if (facts !== undefined) factsByObject.set(id, facts);
      for (const oldId of [...factsByObject.keys()].slice(0, -maxSharedDryRuns)) factsByObject.delete(oldId);
      onChange();
    },
  };
}

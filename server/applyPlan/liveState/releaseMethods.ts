/** Follows who applies the Helm releases in a file and by which method, as their live objects show it. */

import { type HelmRelease, readReleaseAnnotations } from "../../../shared/manifest/helmMetadata.ts";
import {
  type HelmWrite,
  inferReleaseApplier,
  listHelmWrites,
  type ReleaseApplier,
} from "../../../shared/ownership/owners/appliers/releaseMethod.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { isSameTrackingOwner, type TrackingOwner } from "../../desiredState/deployers/public.ts";
import { type Derived, hasSameElements, isSameJson } from "../../io/caching/graph.ts";
import type { ObjectSummary, OpenFile } from "../openFiles/openFile.ts";
import type { SessionEnvironment } from "./environment.ts";
import type { LiveObjectStore } from "./liveStore.ts";

/** What one live object shows about its release. */
interface ReleaseMember {
  /** Undefined if the object has lost Helm's annotations. */
  readonly release: HelmRelease | undefined;
  readonly writes: readonly HelmWrite[];
}

/** Returns a lookup of a release's applier. It gives undefined if Helm wrote none of the file's objects. */
export function createReleaseApplierLookup(
  { graph, documentCache }: SessionEnvironment,
  live: LiveObjectStore,
): (file: OpenFile, release: TrackingOwner, usualManager: string) => ReleaseApplier | undefined {
  function readMember({ target }: OpenFile, { key }: ObjectSummary): ReleaseMember | undefined {
    const answer = live.answer(target, key);
    if (answer.state !== "live") return undefined;
    return { release: readReleaseAnnotations(answer.live.object), writes: listHelmWrites(answer.live) };
  }

  const deriveMembers = memoize((file: OpenFile) => {
    // Each object has a derived value of its own, so that a change of one does not decode the others again.
    let membersById = new Map<string, Derived<ReleaseMember | undefined>>();
    return graph.derived(() => {
      const previousMembers = membersById;
      membersById = new Map();
      for (const object of documentCache.listObjects(file).flat()) {
        // A hook is created anew by each revision, and outlives its release.
        if (object.hook !== undefined) continue;
        const deriveMember = () => graph.derived(() => readMember(file, object), isSameJson);
        membersById.set(object.id, getOrCompute(previousMembers, object.id, deriveMember));
      }
      return [...membersById.values()].flatMap((member) => member.get() ?? []);
    }, hasSameElements);
  });

  const getAppliersByRelease = memoize((_: OpenFile) => new Map<string, Derived<ReleaseApplier | undefined>>());

  return (file, release, usualManager) =>
    getOrCompute(getAppliersByRelease(file), [release.namespace, release.name, usualManager].join("\n"), () =>
      graph.derived(() => {
        const members = deriveMembers(file)
          .get()
          .filter((member) => isSameTrackingOwner(member.release ?? release, release));
        return inferReleaseApplier(
          members.flatMap(({ writes }) => writes),
          usualManager,
        );
      }, isSameJson),
    ).get();
}

/** Follows the apply method of the Helm releases in a file, as their live objects and revisions show it. */

import { type HelmRelease, readReleaseAnnotations } from "../../../shared/manifest/helmMetadata.ts";
import {
  type HelmWrite,
  inferReleaseMethod,
  listHelmWrites,
  type ReleaseMethod,
} from "../../../shared/ownership/owners/appliers/releaseMethod.ts";
import { getOrCompute, groupBy, memoize } from "../../../shared/util/collections.ts";
import { type Derived, isSameJson } from "../../io/caching/graph.ts";
import type { ClusterTarget, ReleaseRevision } from "../../io/cluster/ports.ts";
import type { TrackingOwner } from "../../repository/deployers/public.ts";
import type { ObjectSummary, OpenFile } from "../openFiles/openFile.ts";
import type { SessionEnvironment } from "./environment.ts";
import type { LiveObjectStore } from "./liveStore.ts";

/** What one live object shows about its release. */
interface ReleaseMember {
  readonly release: HelmRelease;
  readonly writes: readonly HelmWrite[];
}

/** Returns a lookup of a release's method. It gives undefined if the helm command wrote none of the file's objects. */
export function createReleaseMethodLookup(
  { graph, documentCache }: SessionEnvironment,
  live: LiveObjectStore,
  getRevisions: (target: ClusterTarget, release: HelmRelease) => readonly ReleaseRevision[] | undefined,
): (file: OpenFile, release: TrackingOwner) => ReleaseMethod | undefined {
  function readMember({ target }: OpenFile, { key }: ObjectSummary): ReleaseMember | undefined {
    const answer = live.answer(target, key);
    if (answer.state !== "live") return undefined;
    const release = readReleaseAnnotations(answer.live.object);
    return release && { release, writes: listHelmWrites(answer.live) };
  }

  const deriveMethods = memoize((file: OpenFile) => {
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
      const members = [...membersById.values()].flatMap((member) => member.get() ?? []);
      return [...groupBy(members, ({ release }) => `${release.namespace}/${release.name}`).values()].map((group) => {
        const { release } = group[0];
        const writes = group.flatMap((member) => member.writes);
        return { release, method: inferReleaseMethod(writes, getRevisions(file.target, release)) };
      });
    }, isSameJson);
  });

  return (file, { name, namespace }) =>
    deriveMethods(file)
      .get()
      .find(({ release }) => release.name === name && release.namespace === (namespace ?? release.namespace))?.method;
}

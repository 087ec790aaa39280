/**
 * Finds out whether the change to a deployer's own object, such as a HelmRelease, makes it uninstall its release. No
 * chart is needed.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { mayHoldData } from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import {
  findCascadingDeletion,
  findDeployer,
  reinstallingKinds,
  toControllerObject,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { LiveObjectStore } from "../liveState/liveStore.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

export function findReinstall(
  live: Pick<LiveObjectStore, "answer">,
  { target, dataKinds }: Pick<OpenFile, "target" | "dataKinds">,
  key: ObjectKey,
  manifest: Value,
): Snapshot["reinstall"] {
  if (!reinstallingKinds.includes(key.kind)) return undefined;
  const controller = toControllerObject(manifest);
  const decide = findDeployer({ controller })?.decide;
  const liveController = decide && getUpToDateLiveObject(live.answer(target, key));
  const decision = liveController && decide?.({ controller, liveController });
  if (!liveController || !decision || decision.uninstall === undefined || decision.action !== "reinstall")
    return undefined;
  const cascade = findCascadingDeletion(liveController);
  const deletedObjects = (cascade?.managedObjectKeys ?? [])
    .filter((memberKey) => mayHoldData(memberKey, { dataKinds }))
    .flatMap((memberKey) => {
      const answer = live.answer(target, memberKey);
      const object = getUpToDateLiveObject(answer);
      if (answer.state === "absent" || answer.state === "noSuchKind") return [];
      if (object !== undefined && cascade?.deletesObject(object) === false) return [];
      return { key: memberKey, live: object };
    });
  return { ...decision.uninstall, deletedObjects };
}

/** Lists the objects that must be read to say whether the file's reinstalls lose data. */
export function listObjectsAtRisk({ live, documentCache }: SessionSources, file: OpenFile): readonly ObjectKey[] {
  if (!reinstallingKinds.some((kind) => file.text.includes(kind))) return [];
  return documentCache
    .findManifests(file, ({ kind }) => reinstallingKinds.includes(kind))
    .flatMap(
      ({ key, value }) => findReinstall(live, file, key, value)?.deletedObjects.map((object) => object.key) ?? [],
    );
}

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
import { mayHoldClaims } from "./dataEvidence.ts";
import { fetchUninstalledReleases, listManagedObjects, type ReleaseSources } from "./uninstalledReleases.ts";

export function findReinstall(
  sources: ReleaseSources & { readonly live: Pick<LiveObjectStore, "answer"> },
  { target, dataKinds }: Pick<OpenFile, "target" | "dataKinds">,
  key: ObjectKey,
  manifest: Value,
): Snapshot["reinstall"] {
  if (!reinstallingKinds.includes(key.kind)) return undefined;
  const controller = toControllerObject(manifest);
  const decide = findDeployer({ controller })?.decide;
  const { live } = sources;
  const ownAnswer = decide && live.answer(target, key);
  const liveController = ownAnswer && getUpToDateLiveObject(ownAnswer);
  const decision = liveController && decide?.({ controller, liveController });
  if (!liveController || !decision || decision.uninstall === undefined || decision.action !== "reinstall")
    return undefined;
  const cascade = findCascadingDeletion(liveController);
  const owner = { live: liveController, source: "source" in ownAnswer ? ownAnswer.source : undefined };
  const { keys = [], isUnreadable } = listManagedObjects(sources, target, owner);
  const deletedObjects = keys
    // An exempt kind is listed too, since the report names its loss as accepted.
    .filter((memberKey) => mayHoldData(memberKey) || mayHoldData(memberKey, { dataKinds }))
    .flatMap((memberKey) => {
      const answer = live.answer(target, memberKey);
      const object = getUpToDateLiveObject(answer);
      if (answer.state === "absent" || answer.state === "noSuchKind") return [];
      if (object !== undefined && cascade?.deletesObject(object) === false) return [];
      return { key: memberKey, live: object };
    });
  return { ...decision.uninstall, deletedObjects, isUnreadable: isUnreadable && mayHoldClaims({ dataKinds }) };
}

/** Reads the releases that the file's reinstalls uninstall, and lists the objects that decide whether data is lost. */
export async function findObjectsAtRisk(sources: SessionSources, file: OpenFile): Promise<readonly ObjectKey[]> {
  if (!reinstallingKinds.some((kind) => file.text.includes(kind))) return [];
  const manifests = sources.documentCache
    .findManifests(file, ({ kind }) => reinstallingKinds.includes(kind))
    .filter(({ key, value }) => findReinstall(sources, file, key, value) !== undefined);
  const owners = manifests.flatMap(({ key }) => {
    const answer = sources.live.answer(file.target, key);
    return "live" in answer ? { live: answer.live.object, source: answer.source } : [];
  });
  await fetchUninstalledReleases(sources, file.target, owners);
  return manifests.flatMap(
    ({ key, value }) => findReinstall(sources, file, key, value)?.deletedObjects.map((object) => object.key) ?? [],
  );
}

/** Collects the secrets of an object: what edits must not write, and what `applyPlan/masking` hides. */

import { isMap, type Value, type ValueMap } from "../../../shared/fieldpath/value.ts";
import { withValueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import {
  collectFormerSecrets,
  collectSecrets,
  listLiveNames,
  markAsStored,
  type ObjectSecrets,
  type Secrets,
} from "../../../shared/masking/hiddenValues.ts";
import { getReleasedManifest } from "../../../shared/ownership/model/releaseState.ts";
import { isSimulated, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";

const collectSecretsOfMap = memoize((object: ValueMap) => collectSecrets(object));

/** An object is analyzed again whenever an answer of the cluster arrives, and a CRD has thousands of texts to search. */
function collectSecretsOnce(object: Value | undefined): Secrets {
  return isMap(object) ? collectSecretsOfMap(object) : collectSecrets(object);
}

export function collectObjectSecrets(snapshot: Snapshot, keepsVersions: boolean): ObjectSecrets {
  const { document, object, live, formerHook, kind, renderFacts = {}, release } = snapshot;
  // The snapshot's own object may have got a Secret's live values by `lookup`, and those are the cluster's.
  const written = (document.objects.find(({ range }) => range === object.range) ?? object).value;
  const stored: readonly Value[] = [
    "live" in live ? live.live.object : undefined,
    getReleasedManifest(snapshot),
    formerHook,
  ].filter((value) => value !== undefined);
  const { chartSecrets = [], hasStoredValues, keptFields = [] } = renderFacts;
  const releasedSecrets = markAsStored([
    ...collectSecretsOnce(getReleasedManifest(snapshot)),
    ...((release !== undefined && "secrets" in release && release.secrets) || []),
  ]);
  const liveSecrets = [
    ...releasedSecrets,
    ...stored.flatMap((value) => [
      ...collectSecretsOnce(value),
      ...collectFormerSecrets(value, written, chartSecrets, hashWithProcessKey),
    ]),
  ];
  return {
    written: [
      ...collectSecretsOnce(keptFields.reduce((rest: Value, keys) => withValueAtKeyPath(rest, keys, null), written)),
      ...chartSecrets,
      // A simulated cluster holds only what Git has, and a chart that gets the stored values knows them.
      ...(isSimulated(live) ? liveSecrets : hasStoredValues ? releasedSecrets : []),
    ],
    live: liveSecrets,
    liveNames: live.state === "live" ? listLiveNames(live.live.object) : [],
    ...(keepsVersions && { versions: { written, stored, type: kind.type } }),
  };
}

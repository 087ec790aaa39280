/**
 * Turns the answers of one object's watch into events.
 * Invariant: it keeps only the last version, whose Secret values are masked, and the texts to hide.
 */

import {
  collectFormerSecrets,
  collectSecrets,
  decideMasking,
  type MaskingOptions,
  type Secrets,
} from "../../../shared/masking/hiddenValues.ts";
import type { LiveLookupResult, LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { getUid } from "../../../shared/ownership/wording/kubectlCommands.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { decodeClusterAnswer, hasOlderResourceVersion, isSameAnswer } from "../../applyUnit/liveState/public.ts";
import type { ObjectReadResult } from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { attributeChanges, type Manager, type OwnerChange, type WatchedValueChange } from "./attribution.ts";
import { createFightTracker, type Fight } from "./fights.ts";

export type WatchEvent =
  | WatchedValueChange
  | OwnerChange
  | Fight
  /** The object changed while it was not watched, so the events that follow may combine several writes. */
  | { readonly type: "gap" }
  | { readonly type: "deleted" }
  | { readonly type: "created"; readonly managers: readonly Manager[] };

export interface ObjectEventReader {
  /** The first answer is the baseline, and has no events unless the object is gone. */
  read(answer: ObjectReadResult): readonly WatchEvent[];
  /** Call when versions before the next answer may be skipped. */
  markRestart(): void;
}

const maxSecrets = 10_000;

export function createObjectEventReader(type: SchemaType, { showsHidden }: MaskingOptions = {}): ObjectEventReader {
  let last: LiveLookupResult | undefined;
  let mayHaveSkipped = false;
  let trackFights = createFightTracker();
  let secrets: Secrets = [];

  /** Both versions hide the same texts, or masking would look like a change. A former secret stays hidden. */
  function hideValues(versions: readonly [LiveObject, LiveObject]): readonly [LiveObject, LiveObject] {
    const newSecrets = [
      ...versions.flatMap(({ object }) => collectSecrets(object)),
      ...collectFormerSecrets(versions[0].object, versions[1].object, [], hashWithProcessKey),
    ];
    const secretsById = new Map(
      [...newSecrets, ...secrets].map((secret) => [`${secret.isByName} ${secret.text}`, secret]),
    );
    secrets = [...secretsById.values()].slice(0, maxSecrets);
    const { live } = decideMasking({ written: [], live: secrets }, hashWithProcessKey, { showsHidden });
    const hide = (version: LiveObject): LiveObject => ({ ...version, object: live.mask(version.object, []) });
    return [hide(versions[0]), hide(versions[1])];
  }

  function compare(before: LiveLookupResult, after: LiveLookupResult): readonly WatchEvent[] {
    if (before.state === "live" && after.state === "live" && getUid(before.live) === getUid(after.live)) {
      const versions = hideValues([before.live, after.live]);
      const changes = attributeChanges(...versions, type);
      const valueChanges = changes.filter((change) => change.type === "change");
      return [...changes, ...trackFights(...versions, valueChanges)];
    }
    trackFights = createFightTracker();
    const events: WatchEvent[] = [];
    if (before.state === "live") events.push({ type: "deleted" });
    if (after.state === "live") events.push({ type: "created", managers: after.live.managedFields });
    return events;
  }

  return {
    read(answer) {
      if (answer.state !== "live" && answer.state !== "absent") return [];
      const before = last;
      const after = decodeClusterAnswer(answer);
      // A restarted watch may begin with a version from a cache that lags behind.
      if (before !== undefined && hasOlderResourceVersion(after, before)) return [];
      const isAfterGap = mayHaveSkipped;
      last = after;
      mayHaveSkipped = false;
      if (before === undefined) return after.state === "absent" ? [{ type: "deleted" }] : [];
      if (isSameAnswer(before, after)) return [];
      const events = compare(before, after);
      return isAfterGap ? [{ type: "gap" }, ...events] : events;
    },
    markRestart() {
      mayHaveSkipped = true;
    },
  };
}

/** Pairs each object in the file of `kubectl edit` with the one that kubectl read, and with its live object. */

import { withoutManagedFields } from "../../../shared/apply/liveObject.ts";
import { isMap, type Value, type ValueMap } from "../../../shared/fieldpath/value.ts";
import type { ManifestObject } from "../../../shared/manifest/model.ts";
import type { Applier, LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import { describeLiveSource, formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { listObjectsOfFile } from "../../applyPlan/analysis/public.ts";
import type { LocatedObject, OpenFile } from "../../applyPlan/openFiles/public.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import type { LiveSnapshot } from "../../checks/printers/public.ts";
import type { LRUCache } from "../../io/caching/lruCache.ts";
import { isReopened, type ParsedPart, readResourceVersion, readUid } from "./editFiles.ts";

export interface EditedObject {
  /** The offset of its document in the file. */
  readonly start: number;
  readonly documentIndex: number;
  readonly objectIndex: number;
  readonly written: ManifestObject;
  /** The same object in the text that was opened. Undefined if none has its uid. */
  readonly opened: LocatedObject | undefined;
  readonly state: ComparedObject | UncomparedObject;
}

export interface ComparedObject {
  readonly snapshot: LiveSnapshot;
  /** The object as kubectl read it. Undefined if that is not known. */
  readonly original: ValueMap | undefined;
}

export interface UncomparedObject {
  /**
   * `unread`: the live object is not available, and the opened text's own status says why. `otherCluster`: the connected
   * cluster does not have this very object. `noOriginal`: kubectl will not find the object by its uid.
   */
  readonly obstacle: "unread" | "otherCluster" | "noOriginal";
  readonly reason: string;
}

/** The objects as kubectl read them, by uid and resourceVersion. A file that is reopened no longer has them. */
export type Originals = LRUCache<string, ValueMap>;

export function listEditedObjects(
  context: QueryContext,
  openedFile: OpenFile,
  parts: readonly ParsedPart[],
  originals: Originals,
): readonly EditedObject[] {
  const { analysis, sources } = context;
  const readValue = ({ yamlDocument, objectIndex }: LocatedObject): Value =>
    sources.documentCache.document(yamlDocument).objects[objectIndex]?.value ?? null;
  const openedByUid = new Map(listObjectsOfFile(analysis, openedFile).map((one) => [readUid(readValue(one)), one]));

  function compare(opened: LocatedObject, written: ManifestObject, { document }: ParsedPart): EditedObject["state"] {
    const value = readValue(opened);
    const live = sources.live.answer(openedFile.target, opened.summary.key);
    const snapshot = analysis.getSnapshot(opened);
    const mismatch = describeMismatch(formatObjectKey(opened.summary.key), value, live);
    if (mismatch !== undefined) return { obstacle: "otherCluster", reason: mismatch };
    if (snapshot === undefined || live.state !== "live" || live.stale !== undefined)
      return { obstacle: "unread", reason: "its live object has not been read" };
    // The patch goes to the object that was opened, whatever the user has made of its name.
    const { apiVersion, kind, name, namespace } = snapshot.object;
    const object = { ...written, apiVersion, kind, name, namespace };
    const original = findOriginal(value, live.live.object, isReopened(openedFile.text), originals);
    return { snapshot: { ...snapshot, document, object, live, applier: noApplier, policy: undefined }, original };
  }

  return parts.flatMap((part, documentIndex) =>
    part.document.objects.map((written, objectIndex) => {
      const opened = openedByUid.get(readUid(written.value));
      const state = opened === undefined ? noOriginal : compare(opened, written, part);
      return { start: part.start, documentIndex, objectIndex, written, opened, state };
    }),
  );
}

const noApplier: Applier = { decided: false, ask: false, candidates: [], evidence: "" };
const noOriginal: UncomparedObject = { obstacle: "noOriginal", reason: "kubectl finds the object by its uid" };

/** Nothing else in the file tells which cluster kubectl read. */
function describeMismatch(name: string, opened: Value, live: LiveLookupResult): string | undefined {
  if (live.state === "absent") return `${describeLiveSource(live.source)} has no ${name}`;
  return live.state === "live" && readUid(live.live.object) !== readUid(opened)
    ? `${name} has another uid in ${describeLiveSource(live.source)}`
    : undefined;
}

/** The live object is best while nobody has written to it, since an opened text may be a restored, edited one. */
function findOriginal(opened: Value, live: Value, hasEdits: boolean, originals: Originals): ValueMap | undefined {
  const version = readResourceVersion(opened);
  const id = `${readUid(opened)} ${version}`;
  const isLiveUnchanged = version === readResourceVersion(live);
  const original = isLiveUnchanged ? withoutManagedFields(live) : (originals.get(id) ?? (hasEdits ? null : opened));
  if (!isMap(original)) return undefined;
  originals.set(id, original);
  return original;
}

/** Folds the status updates of one object in the text of `blame --watch`, where they would bury the edits. */
import { serializeManagerIdentity } from "../../../shared/apply/managedFields.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import type { Manager } from "./attribution.ts";
import type { WatchEvent } from "./objectEvents.ts";

/** Announces that these managers update the status. Their later status updates are not printed. */
export interface FoldedStatus {
  readonly type: "foldedStatus";
  readonly writers: readonly Manager[];
}

/** Takes the events of one version, and returns those to print. Each writer of the status is announced once. */
export type StatusFolder = (events: readonly WatchEvent[]) => readonly (WatchEvent | FoldedStatus)[];

export function createStatusFolder(): StatusFolder {
  const announcedWriterIds = new Set<string>();
  let hasAnnounced = false;

  function announce(updates: readonly WatchEvent[]): readonly FoldedStatus[] {
    const writersById = new Map(
      updates.flatMap(listWriters).map((writer) => [serializeManagerIdentity(writer), writer]),
    );
    const newWriters = [...writersById].flatMap(([id, writer]) => (announcedWriterIds.has(id) ? [] : writer));
    if (updates.length === 0 || (hasAnnounced && newWriters.length === 0)) return [];
    hasAnnounced = true;
    for (const id of writersById.keys()) announcedWriterIds.add(id);
    return [{ type: "foldedStatus", writers: newWriters }];
  }

  return (events) => [...announce(events.filter(isStatusUpdate)), ...events.filter((event) => !isStatusUpdate(event))];
}

/**
 * Whether an event is part of a status update, and so can be folded. A write to the status subresource may also set
 * metadata, such as a Deployment's revision. Such a metadata change counts too, unless it takes the field from a
 * manager that is not a status writer. A fight is never folded.
 */
function isStatusUpdate(event: WatchEvent): boolean {
  switch (event.type) {
    case "change":
      return isInStatus(event.path) || (event.by !== undefined && [event.by, ...event.takenFrom].every(writesStatus));
    case "ownership":
      return writesStatus(event.manager) || [...event.gained, ...event.lost].every(isInStatus);
    default:
      return false;
  }
}

function listWriters(event: WatchEvent): readonly Manager[] {
  return event.type === "change" && event.by !== undefined ? [event.by] : [];
}

function isInStatus(path: FieldPath): boolean {
  return isAtOrBelow(path, fieldPath("status"));
}

function writesStatus({ subresource }: Manager): boolean {
  return subresource === "status";
}

import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printElement } from "../../shared/fieldpath/printPath.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import { writeValues } from "../../shared/manifest/writeValues.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { listParts, type Part, typeAtPath, valueAtPath } from "../../shared/typed/atPath.ts";
import type { Fix } from "./fix.ts";
import { fitFieldIntoTitle } from "./titles.ts";

/** Puts the items of a list into the order that the live object has, each with its text and comments. */
export const useLiveOrder: Fix = {
  id: "use-live-order",
  codes: ["reorders-list"],
  offer({ snapshot, path, preferredOnly }) {
    const { object, kind, live } = snapshot;
    if (preferredOnly || live.state !== "live") return [];
    const fileItems = itemsAt(snapshot, object.value, path);
    const liveIndexes = new Map(
      itemsAt(snapshot, live.live.object, path).map(({ element }, liveIndex) => [printElement(element), liveIndex]),
    );
    const sorted = fileItems
      .map((item) => ({ ...item, liveIndex: liveIndexes.get(printElement(item.element)) ?? -1 }))
      .sort((a, b) => a.liveIndex - b.liveIndex);
    if (sorted.some(({ liveIndex }) => liveIndex < 0)) return [];
    const edits = writeValues(object, [{ path, value: sorted.map(({ value }) => value) }], kind.type);
    if (edits === undefined || edits.length === 0) return [];
    return { title: fitFieldIntoTitle(path, (name) => `Use the live order of ${name}`), link: "Change the order", edits };
  },
};

function itemsAt({ kind }: Snapshot, object: Value, path: FieldPath): readonly Part[] {
  const items = listParts(valueAtPath(object, path, kind.type), typeAtPath(kind.type, path));
  return items.filter(({ element }) => element.kind !== "index");
}

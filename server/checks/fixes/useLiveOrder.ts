import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPathElement } from "../../../shared/fieldpath/printPath.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { listValueChildren, type MapFieldOrListItem, typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { fitFieldIntoTitle } from "../resolutions/titles.ts";
import type { FixProvider } from "./fix.ts";

/** Reorders a list's items to match the live object, keeping each item's text and comments. */
export const useLiveOrder: FixProvider = {
  id: "use-live-order",
  findingCodes: ["reorders-list"],
  propose({ snapshot, path, wantsPreferredOnly }) {
    const { object, live } = snapshot;
    if (wantsPreferredOnly || live.state !== "live") return [];
    const fileItems = listItemsWithIdentity(snapshot, object.value, path);
    const liveIndexByElement = new Map(
      listItemsWithIdentity(snapshot, live.live.object, path).map(({ element }, liveIndex) => [
        printPathElement(element),
        liveIndex,
      ]),
    );
    const sortedItems = fileItems
      .map((item) => ({ ...item, liveIndex: liveIndexByElement.get(printPathElement(item.element)) ?? -1 }))
      .sort((a, b) => a.liveIndex - b.liveIndex);
    if (sortedItems.some(({ liveIndex }) => liveIndex < 0)) return [];
    const writes = [{ path, value: sortedItems.map(({ value }) => value) }];
    return {
      title: fitFieldIntoTitle(path, (name) => `Use the live order of ${name}`),
      link: "Change the order",
      writes,
    };
  },
};

function listItemsWithIdentity({ kind }: Snapshot, object: Value, path: FieldPath): readonly MapFieldOrListItem[] {
  const items = listValueChildren(valueAtPath(object, path, kind.type), typeAtPath(kind.type, path));
  return items.filter(({ element }) => element.kind !== "index");
}

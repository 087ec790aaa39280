/** Reports the ignore rules of Flux that hold a position in a list, once another item has taken it. */

import { clipToFirstLine } from "../../../../shared/manifest/model.ts";
import { unmatchedIgnoreRule } from "../../../checks/rules/public.ts";
import {
  dropIgnoreEntry,
  findDeployer,
  holdsPosition,
  itemsAt,
  parseLocatedObjects,
  readPointer,
  selectsByPosition,
  type UnitFindingDraft,
} from "../../../desiredState/deployers/public.ts";
import { locateValue, parseIfValid } from "../../../desiredState/render/public.ts";
import { formatKindAndName } from "../../../io/files/public.ts";
import type { SnapshotDependencies } from "../../analysis/snapshots.ts";
import type { UnitBuild } from "../builds.ts";
import { describeMove, findLiveObject, findMovedItem } from "./movedItems.ts";

export function listMovedIgnoreRules(build: UnitBuild, sources: SnapshotDependencies): readonly UnitFindingDraft[] {
  const { deployer: controller, unit, rendering } = build;
  const list = findDeployer({ controller })?.ignoreList;
  const { file } = unit.declaredAt;
  const text = rendering.files.get(file) ?? "";
  if (controller === undefined || list === undefined || !holdsPosition(text) || !text.includes("paths")) return [];
  const written = parseIfValid(() => parseLocatedObjects(file, text))?.find(
    ({ value }) => formatKindAndName(value) === formatKindAndName(controller.value),
  );
  return itemsAt(written, ...list.keys).flatMap((entry) => {
    const objects = rendering.objects.filter(({ value }) => selectsByPosition(list, entry.value, controller, value));
    const pointers = itemsAt(entry, "paths");
    return pointers
      .filter(({ value }) => holdsPosition(value))
      .flatMap((pointer) =>
        objects.flatMap(({ value }): UnitFindingDraft | readonly never[] => {
          const live = findLiveObject(build, sources, value);
          const move =
            live === undefined ? undefined : findMovedItem(value, live, readPointer(value, String(pointer.value)));
          if (move === undefined) return [];
          return {
            rule: unmatchedIgnoreRule,
            verdict: "note",
            detail: `This ignore rule now points at another item of ${formatKindAndName(value)}: ${describeMove(value, move)}`,
            advice: `Move that item back to position ${move.from}, or drop the rule`,
            fixes: dropIgnoreEntry(pointers.length > 1 ? pointer : entry, text),
            file,
            range: clipToFirstLine(text, locateValue(pointer).value),
          };
        }),
      );
  });
}

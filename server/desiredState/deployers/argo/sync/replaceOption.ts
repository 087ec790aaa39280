/** Says where an object gets the sync option `Replace=true` from, so that the user can take it out. */
import { formatList } from "../../../../../shared/util/text.ts";
import type { LocatedValue } from "../../../render/locatedValues.ts";
import { type ApplyRequest, describeController } from "../../deployer.ts";
import { itemsAt } from "../../locatedFields.ts";
import { readAppSyncOptions, readObjectSyncOptions, syncOptionsKey } from "./syncOptions.ts";

export const replaceSyncOption = "Replace=true";

export function findReplaceOption(application: LocatedValue): LocatedValue | undefined {
  return itemsAt(application, "spec", "syncPolicy", "syncOptions").find(({ value }) => value === replaceSyncOption);
}

/**
 * Names every place that has the option, since any one of them is enough to replace the object. `liveOptions` are the
 * live object's, if this Argo CD may read them. Undefined if no place is known.
 */
export function adviseOnRemovingReplace(request: ApplyRequest, liveOptions: readonly string[]): string | undefined {
  const { controller, manifest } = request;
  const line = controller?.replaceLine === undefined ? "" : ` (${controller.replaceLine})`;
  const places = readAppSyncOptions(request).includes(replaceSyncOption)
    ? [`the syncOptions of ${describeController(controller)}${line}`]
    : [];
  const annotated = [
    ...(readObjectSyncOptions(manifest).includes(replaceSyncOption) ? ["in the manifest"] : []),
    ...(liveOptions.includes(replaceSyncOption) ? ["in the cluster"] : []),
  ];
  if (annotated.length > 0) places.push(`this object's annotation ${syncOptionsKey}, ${formatList(annotated)}`);
  return places.length === 0 ? undefined : `remove ${replaceSyncOption} from ${places.join(", and from ")}`;
}

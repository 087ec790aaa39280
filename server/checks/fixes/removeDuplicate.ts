import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import type { FieldLocation } from "../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { fitFieldIntoTitle } from "../resolutions/titles.ts";
import type { FixProvider } from "./fix.ts";

/**
 * Removes a duplicate list item or map key. Preferred if the removed one had no effect: kubectl sends the last
 * duplicate key, containers see the last duplicate environment variable, and identical items are interchangeable.
 */
export const removeDuplicate: FixProvider = {
  id: "remove-duplicate",
  findingCodes: ["duplicate-item", "yaml-duplicate-key"],
  propose({ snapshot, code, path, ordinal }) {
    const locations = findFieldLocations(snapshot.object, path, snapshot.kind.type);
    const previousLocation = locations[ordinal - 1];
    const currentLocation = locations[ordinal];
    const element = path.at(-1);
    if (element === undefined || currentLocation === undefined) return [];
    const earlierRemoval = [{ path, nth: ordinal - 1 }];
    const removes = [{ path, nth: ordinal }];
    if (code === "yaml-duplicate-key") {
      // Offer no fix if the parent map is itself duplicated, because the edit would remove the key from the wrong copy
      // of that map.
      const parentLocations = findFieldLocations(snapshot.object, path.slice(0, -1), snapshot.kind.type);
      if (currentLocation.effective || parentLocations.length > 1) return [];
      return {
        title: fitFieldIntoTitle(path, (field) => `Remove ${field} from the file`, ["this one is not sent"]),
        link: "Remove from file",
        preferred: true,
        fieldRemovals: removes,
      };
    }
    if (previousLocation === undefined) return [];
    const composeTitle = (qualifier: string): string =>
      fitFieldIntoTitle([element], (item) => `Remove ${qualifier} ${item} from the file`);
    const getText = ({ value }: FieldLocation): string => snapshot.object.source.text.slice(value.start, value.end);
    if (locations.every((location) => getText(location) === getText(currentLocation)))
      return { title: composeTitle("this second"), link: "Remove from file", preferred: true, fieldRemovals: removes };
    return [
      {
        title: composeTitle("the earlier"),
        link: "Remove the earlier one",
        preferred: isShadowedEnvVariable(snapshot, path),
        fieldRemovals: earlierRemoval,
      },
      { title: composeTitle("this"), link: "Remove this one", fieldRemovals: removes },
    ];
  },
};

/**
 * Whether the path is a container environment variable whose earlier duplicate has no effect, because no variable
 * references it with `$(NAME)`.
 */
function isShadowedEnvVariable({ object, kind }: Snapshot, path: FieldPath): boolean {
  const [containers, , env, item] = path.slice(-4);
  if (containers?.kind !== "field" || !/^(?:initC|c)ontainers$/.test(containers.name)) return false;
  if (env?.kind !== "field" || env.name !== "env" || item?.kind !== "key") return false;
  const references = item.keys.map(({ value }) => `$(${value})`);
  const envList = valueAtPath(object.value, path.slice(0, -1), kind.type);
  const envValues = isList(envList)
    ? envList.map((variable: Value) => (isMap(variable) ? String(variable.get("value")) : ""))
    : [];
  return !envValues.some((text) => references.some((reference) => text.includes(reference)));
}

import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { locate } from "../../shared/manifest/locate.ts";
import type { FieldLocation } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Fix } from "./fix.ts";
import { fitFieldIntoTitle } from "./titles.ts";

/**
 * Removes a duplicate list item or map key. Preferred if the removed one had no effect: kubectl sends the last duplicate key, containers
 * see the last duplicate environment variable, and identical items are interchangeable.
 */
export const removeDuplicate: Fix = {
  id: "remove-duplicate",
  codes: ["duplicate-item", "yaml-duplicate-key"],
  offer({ snapshot, code, path, ordinal }) {
    const locations = locate(snapshot.object, path, snapshot.kind.type);
    const [previous, current] = [locations[ordinal - 1], locations[ordinal]];
    const element = path.at(-1);
    if (element === undefined || current === undefined) return [];
    const earlier = [{ path, nth: ordinal - 1 }];
    const removes = [{ path, nth: ordinal }];
    if (code === "yaml-duplicate-key") {
      // If the parent map is itself duplicated, the edit would remove the key from the other copy.
      const parents = locate(snapshot.object, path.slice(0, -1), snapshot.kind.type);
      if (current.effective || parents.length > 1) return [];
      return {
        title: fitFieldIntoTitle(path, (field) => `Remove ${field} from the file`, ["this one is not sent"]),
        link: "Remove from file",
        preferred: true,
        removes,
      };
    }
    if (previous === undefined) return [];
    const title = (which: string): string => fitFieldIntoTitle([element], (item) => `Remove ${which} ${item} from the file`);
    const getText = ({ value }: FieldLocation): string => snapshot.object.source.text.slice(value.start, value.end);
    if (locations.every((location) => getText(location) === getText(current)))
      return { title: title("this second"), link: "Remove from file", preferred: true, removes };
    return [
      {
        title: title("the earlier"),
        link: "Remove the earlier one",
        preferred: isShadowedVariable(snapshot, path),
        removes: earlier,
      },
      { title: title("this"), link: "Remove this one", removes },
    ];
  },
};

/**
 * Whether this is a container environment variable of which only the last value matters, because no other variable references an earlier
 * one.
 */
function isShadowedVariable({ object, kind }: Snapshot, path: FieldPath): boolean {
  const [containers, , env, item] = path.slice(-4);
  if (containers?.kind !== "field" || !/^(?:initC|c)ontainers$/.test(containers.name)) return false;
  if (env?.kind !== "field" || env.name !== "env" || item?.kind !== "key") return false;
  const references = item.keys.map(({ value }) => `$(${value})`);
  const list = valueAtPath(object.value, path.slice(0, -1), kind.type);
  const texts = isList(list) ? list.map((variable: Value) => (isMap(variable) ? String(variable.get("value")) : "")) : [];
  return !texts.some((text) => references.some((reference) => text.includes(reference)));
}

import { equalPaths, type FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import { findFirstDifference } from "../../shared/ownership/compareValues.ts";
import {
  describeSchemaSource,
  findValidationErrors,
  getSchemaCertainty,
  getValidationErrorPath,
  isServerSide,
} from "../../shared/ownership/schemaProblems.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { getServerSideVerdict, shortenPath } from "../../shared/ownership/words.ts";
import { listParts, typeAtPath, valueAtPath } from "../../shared/typed/atPath.ts";
import type { Rule } from "./rule.ts";

/**
 * A list has two items with the same merge keys, or a set has the same value twice. Server-side apply cannot tell them apart and refuses
 * the whole object.
 *
 * A key that an item leaves out counts with its default, so port 80 and port 80 with protocol TCP are the same. Client-side `kubectl apply`
 * and Helm 3 accept such a list when they create the object, so this often shows first when a chart moves to server-side apply. Later they fail
 * on some changes of the list ("doesn't match $setElementOrder list"), and on others they change the wrong one. The second item is marked.
 *
 * What to do: remove one of them. For duplicate environment variables, remove the first, since containers see the last one.
 */
export const duplicateItem: Rule = {
  code: "duplicate-item",
  severity: "error",
  check(snapshot, { serverMessage, result }, report) {
    const isRefused = isServerSide(snapshot) || serverMessage?.includes("$setElementOrder") === true;
    for (const validationError of findValidationErrors(snapshot)) {
      if (validationError.kind !== "duplicate" || validationError.item === undefined) continue;
      const path = getValidationErrorPath(validationError);
      const damage = isRefused || result === undefined ? undefined : describePatchDamage(snapshot, path, result.object);
      if (!isRefused && damage === undefined) continue;
      const list = path.at(-2);
      const isVariable = list?.kind === "field" && list.name === "env";
      report({
        path,
        ordinal: validationError.item.equalBefore,
        verdict: damage === undefined ? getServerSideVerdict(snapshot) : "changes",
        detail: `${damage === undefined ? "" : `${damage}: `}${shortenPath(path)} is there twice${describeSchemaSource(snapshot, validationError.kind)}`,
        advice: isVariable ? "Containers see the last one: remove the first" : "Remove one of them",
        ...getSchemaCertainty(snapshot, validationError.kind),
        ...(!isRefused && { severity: "warning" }),
        related: [{ path, ordinal: 0, message: "the first one" }],
      });
    }
  },
};

/** Describes how a patch damages items with a duplicate key; undefined if the result matches the file. */
function describePatchDamage({ object, kind }: Snapshot, path: FieldPath, after: Value): string | undefined {
  const list = path.slice(0, -1);
  const type = typeAtPath(kind.type, list);
  const [sent = [], stored = []] = [object.value, after].map((value) =>
    listParts(valueAtPath(value, list, kind.type), type).filter(({ element }) => equalPaths([...list, element], path)),
  );
  if (stored.length < sent.length) return "lose one of two equal items";
  const isMixedUp = sent.some(
    ({ value, type: item }, index) => item && findFirstDifference(path, value, stored[index]?.value ?? null, item),
  );
  return isMixedUp ? "mix up two equal items" : undefined;
}

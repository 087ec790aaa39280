/** Finds the place of a finding in the manifest's text. */
import { type FieldPath, fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import { clipToFirstLine, type FieldLocation, type Range } from "../../../shared/manifest/model.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findExistingPathPrefix } from "../../../shared/typed/atPath.ts";
import type { RuleFinding } from "./rule.ts";
import { hasIgnoreComment, type RuleConfig } from "./suppression.ts";

/**
 * Finds the diagnostic's range: the field's key, a list item's first line, or the key of an absent field's nearest
 * ancestor. A value from a YAML anchor is marked at the alias, and the anchor becomes a related location.
 */
export function findDiagnosticRange(
  snapshot: Snapshot,
  ruleFinding: Pick<RuleFinding, "path" | "ordinal" | "range" | "related">,
): Pick<Finding, "range" | "ordinal" | "related"> {
  const { document, object } = snapshot;
  if (ruleFinding.range !== undefined)
    return { range: ruleFinding.range, ordinal: ruleFinding.ordinal ?? 0, related: [] };
  const related = (ruleFinding.related ?? []).flatMap(({ path, ordinal, message }) => {
    const location = locateField(snapshot, path, ordinal);
    return location === undefined ? [] : [{ message, range: selectKeyRange(document.text, location) }];
  });
  const location =
    locateField(snapshot, ruleFinding.path, ruleFinding.ordinal) ?? locateNearestAncestor(snapshot, ruleFinding.path);
  if (location === undefined) return { range: clipToFirstLine(document.text, object.range), ordinal: 0, related };
  if (location.anchor !== undefined) {
    related.unshift({
      message: "the value stands here, at its anchor",
      range: clipToFirstLine(document.text, location.anchor),
    });
  }
  return { range: selectKeyRange(document.text, location), ordinal: location.ordinal, related };
}

function locateNearestAncestor(snapshot: Snapshot, path: FieldPath): FieldLocation | undefined {
  for (let length = path.length - 1; length > 0; length--) {
    const location = locateField(snapshot, path.slice(0, length));
    if (location === undefined) continue;
    const keyPath = findItemKeyPath(path.slice(0, length));
    const keyField = keyPath && locateField(snapshot, keyPath);
    if (keyField?.key === undefined || keyField.anchor !== undefined) return location;
    const keyLine = { start: keyField.key.start, end: keyField.value.end };
    const firstLine = selectKeyRange(snapshot.document.text, location);
    return keyLine.start < firstLine.end ? location : { ...location, key: keyLine };
  }
  return undefined;
}

/** The field that names a list item. It stands for the item, whose first line may have a finding of its own. */
export function findItemKeyPath(path: FieldPath): FieldPath | undefined {
  const element = path.at(-1);
  const [key] = element?.kind === "key" ? element.keys : [];
  return key && [...path, ...fieldPath(key.name)];
}

/** Whether an ignore comment stands on the first line of the list item that lacks this field. */
export function isIgnoredAtItem(snapshot: Snapshot, code: string, path: FieldPath): boolean {
  const { object, kind, document } = snapshot;
  const parentPath = findExistingPathPrefix(object.value, path, kind.type);
  if (parentPath.length === path.length || parentPath.at(-1)?.kind !== "key") return false;
  return hasIgnoreComment(document.text, code, findDiagnosticRange(snapshot, { path: parentPath }).range);
}

/** Collects what decides whether the user ignores a finding of this object. */
export function getRuleConfig({ levels, ignores, document, object, live }: Snapshot): RuleConfig {
  // A manifest may leave its namespace to the deployer.
  return { levels, ignores, text: document.text, object: readObjectKey(getUpToDateLiveObject(live) ?? object.value) };
}

/**
 * Locates a field in the text. If it occurs several times, picks the occurrence with this ordinal, or else the one that
 * takes effect.
 */
function locateField({ object, kind }: Snapshot, path: FieldPath, ordinal?: number): FieldLocation | undefined {
  const locations = findFieldLocations(object, path, kind.type);
  const match =
    locations.find((location) => location.ordinal === ordinal) ?? locations.find((location) => location.effective);
  const [firstElement, ...remainingPath] = path;
  if (match !== undefined || object.kind !== "Secret" || firstElement?.kind !== "field" || firstElement.name !== "data")
    return match;
  // A key of a Secret's data may be written in stringData.
  return findFieldLocations(object, [...fieldPath("stringData"), ...remainingPath], kind.type).find(
    (location) => location.effective,
  );
}

function selectKeyRange(text: string, { key, value }: FieldLocation): Range {
  return key ?? clipToFirstLine(text, value);
}

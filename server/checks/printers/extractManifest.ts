/** A manifest of the fields that one manager owns in a live object. */

import { lastAppliedAnnotation } from "../../../shared/apply/lastApplied.ts";
import { identityFields } from "../../../shared/apply/stripMeta.ts";
import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import {
  childAt,
  createFieldSet,
  difference,
  emptySet,
  type FieldSet,
  has,
  union,
} from "../../../shared/fieldpath/set.ts";
import { isList, isMap, mapChildren, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { printYaml } from "../../../shared/manifest/printYaml.ts";
import type { ValueHider } from "../../../shared/masking/hiddenValues.ts";
import { describeMaskedSecrets } from "../../../shared/masking/tokens.ts";
import { renameStringDataToData } from "../../../shared/ownership/model/stringData.ts";
import { isAtomicCollection } from "../../../shared/ownership/owners/owners.ts";
import { getRecordedType } from "../../../shared/ownership/owners/recordedType.ts";
import { listValueChildren, type MapFieldOrListItem } from "../../../shared/typed/atPath.ts";
import { formatList, toSanitizedLine } from "../../../shared/util/text.ts";
import { isTooLargeToPrint, type LiveObjectWithSchema, orderKeysForDisplay } from "./liveObject.ts";

const clientSideOnlyFields = createFieldSet(
  fieldPath("metadata", "annotations"),
  fieldPath("metadata", "annotations", lastAppliedAnnotation),
);

/**
 * Lists the managers whose fields can be extracted. Subresource entries are skipped, because a manifest cannot write
 * them.
 */
export function listExtractableManagers({ live }: LiveObjectWithSchema): readonly string[] {
  return [
    ...new Set(live.live.managedFields.filter(({ subresource }) => subresource === "").map(({ manager }) => manager)),
  ];
}

export function extractManifestOfManager(
  liveObject: LiveObjectWithSchema,
  manager: string,
  hider: ValueHider,
): { readonly text: string } | { readonly problem: string } {
  const { object, managedFields } = liveObject.live.live;
  const managerEntries = managedFields.filter((entry) => entry.manager === manager && entry.subresource === "");
  // If the manager has an Apply entry, use only that one: applying the fields of its Update entries too would change
  // their ownership.
  const applyEntry = managerEntries.find(({ operation }) => operation === "Apply");
  const entries = applyEntry === undefined ? managerEntries : [applyEntry];
  const ownedFields = entries.map(({ fields }) => fields).reduce(union, emptySet);
  const otherVersionEntry = entries.find(({ apiVersion }) => apiVersion !== stringAt(object, "apiVersion"));
  const refuse = (problem: string) => ({ problem: toSanitizedLine(problem) });
  if (entries.length === 0)
    return refuse(
      `"${manager}" owns no field that a manifest can set. Managers: ${formatList(listExtractableManagers(liveObject), 20) || "none"}`,
    );
  if (otherVersionEntry !== undefined)
    return refuse(`"${manager}" wrote the object as ${otherVersionEntry.apiVersion}: read it in that version`);
  if (isTooLargeToPrint(object)) return refuse("The object is too large to extract");

  const storedFields = liveObject.object.kind === "Secret" ? renameStringDataToData(ownedFields) : ownedFields;
  const fields = union(
    applyEntry === undefined ? difference(storedFields, clientSideOnlyFields) : storedFields,
    identityFields,
  );
  let hasMaskedValues = false;
  // Replaces each masked value with a map, so that the API server rejects the manifest instead of storing a
  // placeholder string.
  function redact(value: Value): Value {
    if (typeof value !== "string" || describeMaskedSecrets(value) === value) return mapChildren(value, redact);
    hasMaskedValues = true;
    return new Map([["REPLACE", describeMaskedSecrets(value)]]);
  }
  const type = getRecordedType(liveObject.live.live, liveObject.kind.type);
  // Fields are selected first, since a masked key would no longer match its item.
  const selected = selectFields({ value: object, type }, fields, applyEntry === undefined);
  const manifest = redact(orderKeysForDisplay(hider.mask(selected, [])));
  const note = hasMaskedValues
    ? "# Credentials are hidden. Fill in each REPLACE before you apply this, and keep the file out of Git.\n"
    : "";
  return { text: note + printYaml(manifest, { indent: 2, indentSeq: true }) };
}

/**
 * Keeps only the given fields of a value. Unlike client-go's extraction, it keeps an owned empty map as `{}` instead of
 * null, and supports Update entries. Pass `includesListItemKeys` for an Update entry, which can own a field of a list
 * item without the item's key.
 */
function selectFields(
  { value, type }: Pick<MapFieldOrListItem, "value" | "type">,
  fields: FieldSet,
  includesListItemKeys: boolean,
): Value {
  if (!(isMap(value) || isList(value)) || isAtomicCollection(type, value)) return value;
  const selectedEntries = listValueChildren(value, type).flatMap((child): (readonly [string, Value])[] => {
    const { element } = child;
    const childFields = childAt(fields, element);
    if (childFields === undefined && !has(fields, [element])) return [];
    const keys = includesListItemKeys && element.kind === "key" ? element.keys.map(({ name }) => fieldPath(name)) : [];
    const selected = selectFields(child, union(childFields ?? emptySet, createFieldSet(...keys)), includesListItemKeys);
    return [[element.kind === "field" ? element.name : "", selected]];
  });
  return isMap(value) ? new Map(selectedEntries) : selectedEntries.map(([, item]) => item);
}

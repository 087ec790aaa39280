/** A manifest of the fields that one manager owns in a live object. */
import { lastAppliedAnnotation } from "../../shared/apply/lastApplied.ts";
import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { childAt, difference, emptySet, type FieldSet, has, iteratePaths, setOf, union } from "../../shared/fieldpath/set.ts";
import { isList, isMap, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { printYaml } from "../../shared/manifest/printYaml.ts";
import { describeMergeStrategy } from "../../shared/ownership/owners.ts";
import { renameStringData } from "../../shared/ownership/secrets.ts";
import { formatList, toOneLine } from "../../shared/ownership/words.ts";
import { listParts, type Part } from "../../shared/typed/atPath.ts";
import { type DescribedLiveObject, describeMaskTokens, isTooLargeToPrint, orderForReading } from "./liveObject.ts";

const identityFields = setOf(fieldPath("apiVersion"), fieldPath("kind"), fieldPath("metadata", "name"), fieldPath("metadata", "namespace"));
const clientSideOnly = setOf(fieldPath("metadata", "annotations"), fieldPath("metadata", "annotations", lastAppliedAnnotation));

/** Lists the managers whose fields can be extracted. Subresource entries are skipped, because a manifest cannot write them. */
export function listExtractableManagers({ live }: DescribedLiveObject): readonly string[] {
  return [...new Set(live.live.managedFields.filter(({ subresource }) => subresource === "").map(({ manager }) => manager))];
}

export function extractManifest(subject: DescribedLiveObject, manager: string): { readonly text: string } | { readonly problem: string } {
  const { object, managedFields } = subject.live.live;
  const managerEntries = managedFields.filter((entry) => entry.manager === manager && entry.subresource === "");
  // Applying a manager's Update fields too would change who owns them.
  const applied = managerEntries.find(({ operation }) => operation === "Apply");
  const entries = applied === undefined ? managerEntries : [applied];
  const owned = entries.map(({ fields }) => fields).reduce(union, emptySet);
  const otherVersion = entries.find(({ apiVersion }) => apiVersion !== stringAt(object, "apiVersion"));
  const refuse = (problem: string) => ({ problem: toOneLine(problem) });
  if (entries.length === 0)
    return refuse(
      `"${manager}" owns no field that a manifest can set. Managers: ${formatList(listExtractableManagers(subject), 20) || "none"}`,
    );
  if (otherVersion !== undefined) return refuse(`"${manager}" wrote the object as ${otherVersion.apiVersion}: read it in that version`);
  if (isTooLargeToPrint(object)) return refuse("The object is too large to extract");
  if (subject.kind.schemaSource === "deduced" && [...iteratePaths(owned)].some((path) => path.some(({ kind }) => kind !== "field")))
    return refuse(`The lists of ${subject.object.kind} cannot be extracted without its CRD`);

  const stored = subject.object.kind === "Secret" ? renameStringData(owned) : owned;
  const fields = union(applied === undefined ? difference(stored, clientSideOnly) : stored, identityFields);
  let hasHidden = false;
  // A map where a string belongs makes the server reject the manifest, instead of storing the placeholder.
  function redact(value: Value): Value {
    if (isList(value)) return value.map(redact);
    if (isMap(value)) return new Map([...value].map(([key, child]) => [key, redact(child)]));
    if (typeof value !== "string" || describeMaskTokens(value) === value) return value;
    hasHidden = true;
    return new Map([["REPLACE", describeMaskTokens(value)]]);
  }
  const manifest = redact(orderForReading(selectFields({ value: object, type: subject.kind.type }, fields, applied === undefined)));
  const note = hasHidden ? "# Secret values are hidden. Fill in each REPLACE before you apply this.\n" : "";
  return { text: note + printYaml(manifest, { indent: 2, indentSeq: true }) };
}

/**
 * Unlike client-go's extraction, this keeps an owned empty map as `{}` instead of null, and covers Update entries. Those need
 * `addsKeys`, since they can own a field of a list item without its key.
 */
function selectFields({ value, type }: Pick<Part, "value" | "type">, fields: FieldSet, addsKeys: boolean): Value {
  if (!(isMap(value) || isList(value)) || describeMergeStrategy(type, value)?.startsWith("atomic")) return value;
  const kept = listParts(value, type).flatMap((part): (readonly [string, Value])[] => {
    const { element } = part;
    const below = childAt(fields, element);
    if (below === undefined && !has(fields, [element])) return [];
    const keys = addsKeys && element.kind === "key" ? element.keys.map(({ name }) => fieldPath(name)) : [];
    return [[element.kind === "field" ? element.name : "", selectFields(part, union(below ?? emptySet, setOf(...keys)), addsKeys)]];
  });
  return isMap(value) ? new Map(kept) : kept.map(([, item]) => item);
}

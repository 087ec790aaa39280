/** The lower levels of the Field Ownership view: an object's field managers and their fields, in the source or not. */
import { lastAppliedAnnotation } from "../../shared/apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import { equalPaths, field, fieldPath, isAtOrBelow, pathToData } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { nameManager } from "../../shared/ownership/managers.ts";
import { isOwnEntry } from "../../shared/ownership/owners.ts";
import { formatCount, shortenPath, shortenValue, toOneLine } from "../../shared/ownership/words.ts";
import type { PreviewTarget } from "../../shared/protocol/preview.ts";
import type { TreeNode } from "../../shared/protocol/units.ts";
import { listFieldOwners, type OwnedField } from "../features/fieldOwners.ts";
import { isTooLargeToPrint, replaceMaskTokens } from "../features/liveObject.ts";
import type { Plan, PlannedObject } from "../model/plan.ts";
import { makeIdsUnique, toFileLocation } from "./identity.ts";

const maxFields = 500;
const lastApplied = fieldPath("metadata", "annotations", lastAppliedAnnotation);

export function buildManagerTree(plan: Plan, planned: PlannedObject, target: PreviewTarget): readonly TreeNode[] {
  const { states, applier } = planned;
  if (states?.before === undefined) return [createNote("The live object is not available")];
  if (isTooLargeToPrint(states.before.object)) return [createNote("The live object is too large to list")];
  const byManager = new Map<ManagedFieldsEntry, OwnedField[]>(states.before.managedFields.map((entry) => [entry, []]));
  for (const owned of listFieldOwners(states.before, states.type)) {
    for (const entry of owned.managers) byManager.get(entry)?.push(owned);
  }
  const managers = [...byManager].map(([entry, fields]): TreeNode => {
    const isOwn = applier !== undefined && isOwnEntry({ applier, names: states.names }, entry);
    const identity = toOneLine(`${entry.manager} (${[entry.operation, entry.subresource].filter((part) => part !== "").join(", ")})`);
    const children = fields.slice(0, maxFields).map((owned) => buildFieldNode(plan, planned, owned, target));
    if (fields.length > maxFields)
      children.push({ ...createNote(`${fields.length - maxFields} more in the live object`), target, livePath: [] });
    const failing = isOwn ? 0 : children.filter(({ outcome }) => outcome === "fail").length;
    return {
      id: identity,
      kind: "manager",
      label: toOneLine(nameManager(entry, states.names)),
      description: [
        isOwn ? "applies this" : [],
        failing > 0 ? formatCount(failing, "error") : [],
        formatCount(fields.length, "field"),
        identity,
      ]
        .flat()
        .join(" · "),
      isOwn,
      children: makeIdsUnique(children),
    };
  });
  return managers.length === 0 ? [createNote("The live object has no managedFields")] : makeIdsUnique(managers);
}

function buildFieldNode(
  plan: Plan,
  { states, findings, object }: PlannedObject,
  { path, value }: OwnedField,
  target: PreviewTarget,
): TreeNode {
  const error = findings.find((finding) => finding.severity === "error" && equalPaths(finding.path, path));
  const isSecretData = object.kind === "Secret" && isAtOrBelow(path, fieldPath("data"));
  const written = states?.locate(path) ?? (isSecretData ? states?.locate([field("stringData"), ...path.slice(1)]) : undefined) ?? error;
  const text = equalPaths(path, lastApplied) ? "{…}" : toOneLine(shortenValue(replaceMaskTokens(value), 60));
  const fullPath = toOneLine(printPath(path));
  return {
    id: fullPath,
    kind: "field",
    label: toOneLine(shortenPath(path)),
    description: written === undefined ? `not in the file · ${text}` : text,
    tooltip: [`${fullPath}: live ${text}`, ...(error === undefined ? [] : [toOneLine(error.message)])].join("\n"),
    ...(error && { outcome: "fail" }),
    ...(written === undefined ? { target, livePath: pathToData(path) } : { source: toFileLocation(plan, written) }),
  };
}

function createNote(label: string): TreeNode {
  return { id: "note", kind: "note", label, description: "" };
}

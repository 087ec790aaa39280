/**
 * Builds the lower levels of the Changes view: an object's field managers and the fields that each owns, whether or not
 * the source files set them.
 */

import { lastAppliedPath } from "../../../shared/apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { equalPaths, field, fieldPath, isAtOrBelow, serializePath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { replaceMaskedSecretValues } from "../../../shared/masking/tokens.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import { findAtomicAncestor, isEntryOfApplier } from "../../../shared/ownership/owners/owners.ts";
import { convertFieldPath, getRecordedType } from "../../../shared/ownership/owners/recordedType.ts";
import {
  describeWriteMethod,
  formatShortFieldPath,
  formatShortValue,
} from "../../../shared/ownership/wording/words.ts";
import type { PreviewTarget } from "../../../shared/protocol/preview.ts";
import type { OwnershipTreeNode } from "../../../shared/protocol/units.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { formatCount, toSanitizedLine } from "../../../shared/util/text.ts";
import { makeIdsUnique, toFileLocation } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { isTooLargeToPrint, listFieldOwners, type OwnedField } from "../../checks/printers/public.ts";
import { createNote } from "./unitTree.ts";

const maxFieldsPerManager = 500;

export function buildManagerTree(
  plan: Plan,
  plannedObject: PlannedObject,
  target: PreviewTarget,
): readonly OwnershipTreeNode[] {
  const { states, applier } = plannedObject;
  if (states?.before === undefined) return [createNote("note", "The live object is not available")];
  if (isTooLargeToPrint(states.before.object)) return [createNote("note", "The live object is too large to list")];
  const fieldsByManager = new Map<ManagedFieldsEntry, OwnedField[]>(
    states.before.managedFields.map((entry) => [entry, []]),
  );
  const recordedType = getRecordedType(states.before, states.type);
  for (const ownedField of listFieldOwners(states.before, recordedType)) {
    for (const entry of ownedField.managers) fieldsByManager.get(entry)?.push(ownedField);
  }
  const managerNodes = [...fieldsByManager].map(([entry, fields]): OwnershipTreeNode => {
    const isApplier = applier !== undefined && isEntryOfApplier({ applier, names: states.names }, entry);
    const managerId = toSanitizedLine(`${entry.manager} (${describeWriteMethod(entry)})`);
    const children = fields
      .slice(0, maxFieldsPerManager)
      .map((ownedField) => buildFieldNode(plan, plannedObject, ownedField, recordedType, target));
    if (fields.length > maxFieldsPerManager)
      children.push({
        ...createNote("note", `${fields.length - maxFieldsPerManager} more in the live object`),
        target,
        livePath: [],
      });
    const errorCount = isApplier ? 0 : children.filter(({ outcome }) => outcome === "fail").length;
    const descriptionParts: string[] = [];
    if (isApplier) descriptionParts.push("applies this");
    if (errorCount > 0) descriptionParts.push(formatCount(errorCount, "error"));
    descriptionParts.push(formatCount(fields.length, "field"), managerId);
    return {
      id: managerId,
      kind: "manager",
      label: toSanitizedLine(getManagerDisplayName(entry, states.names)),
      description: descriptionParts.join(" · "),
      isOwn: isApplier,
      children: makeIdsUnique(children),
    };
  });
  return managerNodes.length === 0
    ? [createNote("note", "The live object has no managedFields")]
    : makeIdsUnique(managerNodes);
}

function buildFieldNode(
  plan: Plan,
  { states, findings, object }: PlannedObject,
  { path, value }: OwnedField,
  recordedType: SchemaType,
  target: PreviewTarget,
): OwnershipTreeNode {
  // Findings and the live view go by the kind's own type, in which the field may be part of an atomic value.
  const kindPath = (states && convertFieldPath(states.before?.object ?? null, path, recordedType, states.type)) ?? path;
  const findingPath = (states && findAtomicAncestor(states.type, kindPath)) ?? kindPath;
  const error = findings.find((finding) => finding.severity === "error" && equalPaths(finding.path, findingPath));
  const isSecretData = object.kind === "Secret" && isAtOrBelow(path, fieldPath("data"));
  const sourceLocation =
    states?.locate(path, recordedType) ??
    (isSecretData ? states?.locate([field("stringData"), ...path.slice(1)]) : undefined) ??
    error;
  const valueText = equalPaths(path, lastAppliedPath)
    ? "{…}"
    : toSanitizedLine(formatShortValue(replaceMaskedSecretValues(value), 60));
  const fullPath = toSanitizedLine(printPath(path));
  const tooltipLines = [`${fullPath}: live ${valueText}`];
  if (error !== undefined) tooltipLines.push(toSanitizedLine(error.message));
  return {
    id: fullPath,
    kind: "field",
    label: toSanitizedLine(formatShortFieldPath(path)),
    description: sourceLocation === undefined ? `not in the file · ${valueText}` : valueText,
    tooltip: tooltipLines.join("\n"),
    ...(error && { outcome: "fail" }),
    ...(sourceLocation === undefined
      ? { target, livePath: serializePath(kindPath) }
      : { source: toFileLocation(plan, sourceLocation) }),
  };
}

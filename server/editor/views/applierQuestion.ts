/** Builds the review's question of whose fields to keep. */

import { writesWholeObjects } from "../../../shared/ownership/owners/managers.ts";
import type { ApplierQuestion } from "../../../shared/protocol/review.ts";
import { formatList, toSanitizedLine } from "../../../shared/util/text.ts";
import type { UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import { listApplierChoices } from "../queries/statusMenu.ts";

/** Undefined unless an unknown applier keeps fields from being removed. */
export function buildApplierQuestion({ unknownAppliers }: UnownedFieldRemoval): ApplierQuestion | undefined {
  if (unknownAppliers.length === 0) return undefined;
  const objects = formatList(unknownAppliers.map(({ object }) => object));
  // The fields of a command such as `kubectl create` are kept with every answer, and it is nobody's applier.
  const entries = unknownAppliers
    .flatMap(({ managers }) => managers)
    .filter(({ manager }) => !writesWholeObjects(manager));
  return {
    text: toSanitizedLine(`It is not known who applies ${objects}, so every manager's fields are kept`),
    choices: listApplierChoices(entries),
  };
}

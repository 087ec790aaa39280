/** Finds the dispute that a lens, a hover or a quick fix of an open file is about. */

import type { ReviewFocus } from "../../../../shared/protocol/review.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import type { QueryContext } from "../context.ts";
import { listScopes } from "../fileScopes.ts";
import type { FixScope } from "../leaveFields.ts";
import { listScopeObjects } from "./scopePlan.ts";
import { listDisputes, type UnitDispute, type UnitObject } from "./unitObjects.ts";

export interface FieldDispute {
  readonly target: UnitDispute;
  /** The objects of the file's own rendering, which may be a part of the unit. */
  readonly objects: readonly UnitObject[];
}

/** Undefined if the field is no longer contested. */
export function findFieldDispute(context: QueryContext, file: OpenFile, { unitName, field }: ReviewFocus): FieldDispute | undefined {
  // The plan of the user's changes names a unit without the folder that an open file may add, so the name only ranks the units.
  const getRank = ({ build }: FixScope): number => {
    if (build?.name === unitName) return 0;
    return build?.name.startsWith(`${unitName} (`) ? 1 : 2;
  };
  for (const { build } of listScopes(context, file).toSorted((a, b) => getRank(a) - getRank(b))) {
    const objects = listScopeObjects({ context, file: build?.file ?? file, build });
    const object = objects.find(({ planned }) => planned.findings.some(({ contested }) => contested?.id === field));
    const target = object && listDisputes(object).find(({ finding }) => finding.contested?.id === field);
    if (target !== undefined) return { target, objects };
  }
  return undefined;
}

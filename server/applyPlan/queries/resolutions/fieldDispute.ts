/** Finds the dispute that a lens, a hover or a quick fix of an open file is about. */

import type { ReviewFocus } from "../../../../shared/protocol/review.ts";
import { fetchPendingLiveObjects } from "../../edits/liveReads.ts";
import type { FixScope } from "../../edits/scope.ts";
import { listScopeObjects } from "../../edits/scopePlan.ts";
import { listDisputes, type UnitDispute, type UnitObject } from "../../edits/unitObjects.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import type { QueryContext } from "../context.ts";
import { listScopes, withWholeApply } from "../fileScopes.ts";
import { checkSiblings } from "../review/siblings.ts";

export interface FieldDispute {
  readonly target: UnitDispute;
  /** The objects of the file's own rendering, which may be a part of the unit. */
  readonly objects: readonly UnitObject[];
}

/** Undefined if the field is no longer contested. */
export function findFieldDispute(context: QueryContext, file: OpenFile, focus: ReviewFocus): FieldDispute | undefined {
  for (const { build } of rankScopes(context, file, focus)) {
    const found = findInScope({ context, file: build?.file ?? file, build }, focus);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Like `findFieldDispute`, but also among the objects of other files, which a review lists too. */
export async function findDisputeInApply(
  context: QueryContext,
  file: OpenFile,
  focus: ReviewFocus,
): Promise<UnitDispute | undefined> {
  for (const scope of rankScopes(context, file, focus)) {
    const target = await withWholeApply(scope, async (whole) => findInScope(whole, focus)?.target);
    if (target !== undefined) return target;
    for (const sibling of (await checkSiblings(scope)).failing) {
      await fetchPendingLiveObjects(context, sibling.file);
      const found = findInScope(sibling, focus);
      if (found !== undefined) return found.target;
    }
  }
  return undefined;
}

/**
 * Sorts the file's scopes by how well they match the unit name. An exact match is not required: the plan of the user's
 * changes says "apps" where an open file may say "apps (clusters/prod)".
 */
export function rankScopes(
  context: QueryContext,
  file: OpenFile,
  { unitName }: Pick<ReviewFocus, "unitName">,
): readonly FixScope[] {
  const getRank = ({ build }: FixScope): number => {
    if (build?.name === unitName) return 0;
    return build?.name.startsWith(`${unitName} (`) ? 1 : 2;
  };
  return listScopes(context, file).toSorted((a, b) => getRank(a) - getRank(b));
}

function findInScope(scope: FixScope, { field }: ReviewFocus): FieldDispute | undefined {
  const objects = listScopeObjects(scope);
  const object = objects.find(({ planned }) => planned.findings.some(({ contested }) => contested?.id === field));
  const target = object && listDisputes(object).find(({ finding }) => finding.contested?.id === field);
  return target && { target, objects };
}

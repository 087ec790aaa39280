/** Plans the objects of one plain file or rendering, outside the plan of a unit. */

import type { PlanContext, PlanFragment } from "../plan/fragment.ts";
import { planUnitRendering } from "../plan/planBuild.ts";
import { planFile } from "../plan/planFile.ts";
import type { QueryContext } from "../queries/context.ts";
import type { PlanOptions } from "../types/planOptions.ts";
import type { FixScope } from "./scope.ts";
import { findSourceFile } from "./sourceFiles.ts";
import { listUnitObjects, type UnitObject } from "./unitObjects.ts";

export function createScopePlanContext(context: QueryContext): PlanContext {
  const { analysis, sources } = context;
  return { analysis, sources, fileAt: (path, text) => findSourceFile(context, path, text), getDryRun: () => undefined };
}

/** `scope.file` is the applied manifest or rendering, not one of its source files. */
export function planScope({ context, file, build }: FixScope, options: PlanOptions): PlanFragment {
  const planContext = createScopePlanContext(context);
  return build ? planUnitRendering(planContext, build, options) : planFile(planContext, file, options);
}

export function listScopeObjects(scope: FixScope): readonly UnitObject[] {
  return listUnitObjects([{ scope, objects: planScope(scope, {}).objects ?? [] }]);
}

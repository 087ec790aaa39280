/** All queries about open files, one module per feature. Each answer is about the newest text. */

import type { EditorQueries, UnitPlanner } from "../model/session.ts";
import { createClusterQueries } from "./cluster.ts";
import { createQueryContext, type QueriesOptions } from "./context.ts";
import { createDiagnosticQueries } from "./diagnostics.ts";
import { findFixAll, listQuickFixes } from "./fixes.ts";
import { findHover } from "./hover.ts";
import { listLenses } from "./lenses.ts";
import { listLineOwners } from "./owners.ts";
import { createPlanQueries } from "./plans.ts";
import { buildStatusMenu } from "./statusMenu.ts";
import { createGeneratorDeletionQueries } from "./ungenerated.ts";
import { describeFileStatus } from "./unitStatus.ts";
import { getUnownedFields } from "./unowned.ts";

export function createQueries(options: QueriesOptions): EditorQueries & Pick<UnitPlanner, "planUnit" | "planUngenerated" | "readRelease"> {
  const context = createQueryContext(options);
  const { withFile } = context;
  return {
    getStatus: (uri) => withFile(uri, undefined, (file) => describeFileStatus(context, file)),
    menuAt: (uri, offset) => withFile(uri, undefined, (file) => buildStatusMenu(context, file, offset)),
    getLenses: (uri) => withFile(uri, [], (file) => listLenses(context, file)),
    ownersIn: (uri, range) => withFile(uri, [], (file) => listLineOwners(context, file, range)),
    fixesAt: (uri, range) => withFile(uri, [], (file) => listQuickFixes(context, file, range)),
    // On save or "Fix all", typing counts as finished, so the word last typed is checked too.
    getFixAll: (uri, isExplicit) => withFile(uri, undefined, (file) => findFixAll(context, file, isExplicit), true),
    getUnownedFields: (uri, removalOptions) => getUnownedFields(context, uri, removalOptions),
    hoverAt: (uri, offset) => findHover(context, uri, offset),
    ...createDiagnosticQueries(context),
    ...createPlanQueries(context),
    ...createGeneratorDeletionQueries(context),
    ...createClusterQueries(context),
  };
}

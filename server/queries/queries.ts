/** All queries about open files, one module per feature. Each answer is about the newest text. */

import { type ClusterQueries, createClusterQueries } from "./cluster.ts";
import { createQueryContext, type QueriesOptions } from "./context.ts";
import { createDiagnosticQueries, type DiagnosticQueries } from "./diagnostics.ts";
import { createFixQueries, type FixQueries } from "./fixes.ts";
import { createHoverQueries, type HoverQueries } from "./hover.ts";
import { createOwnerQueries, type OwnerQueries } from "./owners.ts";
import { createPlanQueries, type PlanQueries } from "./plans.ts";
import { createReportQueries, type ReportQueries } from "./reports.ts";
import { createStatusQueries, type StatusQueries } from "./status.ts";
import { createUngeneratedQueries, type UngeneratedQueries } from "./ungenerated.ts";
import { createUnownedQueries, type UnownedQueries } from "./unowned.ts";

type Queries = PlanQueries &
  DiagnosticQueries &
  FixQueries &
  UnownedQueries &
  HoverQueries &
  OwnerQueries &
  StatusQueries &
  ReportQueries &
  UngeneratedQueries &
  ClusterQueries;

export function createQueries(options: QueriesOptions): Queries {
  const context = createQueryContext(options);
  return {
    ...createDiagnosticQueries(context),
    ...createFixQueries(context),
    ...createUnownedQueries(context),
    ...createHoverQueries(context),
    ...createOwnerQueries(context),
    ...createStatusQueries(context),
    ...createPlanQueries(context),
    ...createUngeneratedQueries(context),
    ...createReportQueries(context),
    ...createClusterQueries(context),
  };
}

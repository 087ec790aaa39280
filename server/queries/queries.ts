/** All queries about open files, one module per feature. Each answer is about the newest text. */

import { type ClusterQueries, createClusterQueries } from "./cluster.ts";
import { createQueryContext, type QueriesOptions } from "./context.ts";
import { createDiagnosticQueries, type DiagnosticQueries } from "./diagnostics.ts";
import { createFixQueries, type FixQueries } from "./fixes.ts";
import { createHoverQueries, type HoverQueries } from "./hover.ts";
import { createFieldOwnerQueries, type FieldOwnerQueries } from "./owners.ts";
import { createPlanQueries, type PlanQueries } from "./plans.ts";
import { createObjectReportQueries, type ObjectReportQueries } from "./reports.ts";
import { createStatusQueries, type StatusQueries } from "./status.ts";
import { createGeneratorDeletionQueries, type GeneratorDeletionQueries } from "./ungenerated.ts";
import { createUnownedFieldQueries, type UnownedFieldQueries } from "./unowned.ts";

type Queries = PlanQueries &
  DiagnosticQueries &
  FixQueries &
  UnownedFieldQueries &
  HoverQueries &
  FieldOwnerQueries &
  StatusQueries &
  ObjectReportQueries &
  GeneratorDeletionQueries &
  ClusterQueries;

export function createQueries(options: QueriesOptions): Queries {
  const context = createQueryContext(options);
  return {
    ...createDiagnosticQueries(context),
    ...createFixQueries(context),
    ...createUnownedFieldQueries(context),
    ...createHoverQueries(context),
    ...createFieldOwnerQueries(context),
    ...createStatusQueries(context),
    ...createPlanQueries(context),
    ...createGeneratorDeletionQueries(context),
    ...createObjectReportQueries(context),
    ...createClusterQueries(context),
  };
}

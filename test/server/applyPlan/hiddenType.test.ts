/** The printers accept only what has been through the masking. `tsc` checks these expectations. */
import { expectTypeOf, test } from "vitest";
import type { WatchedValueChange } from "../../../server/cli/watch/attribution.ts";
import type { printWatchEventJson } from "../../../server/cli/watch/eventJson.ts";
import type { describeWatchEvent } from "../../../server/cli/watch/eventText.ts";
import type { MigratedObject } from "../../../server/repositoryPlan/migrate/plan.ts";
import type {
  formatMigrationPlan,
  formatRetirements,
  RetiredObject,
} from "../../../server/repositoryPlan/migrate/public.ts";

test("the printers of migrate refuse an object that is not hidden", () => {
  expectTypeOf<MigratedObject>().not.toExtend<Parameters<typeof formatMigrationPlan>[0]["objects"][number]>();
  expectTypeOf<RetiredObject>().not.toExtend<Parameters<typeof formatRetirements>[0][number]>();
});

test("the printers of blame --watch refuse a change that is not hidden", () => {
  expectTypeOf<WatchedValueChange>().not.toExtend<Parameters<typeof describeWatchEvent>[0]>();
  expectTypeOf<WatchedValueChange>().not.toExtend<Parameters<typeof printWatchEventJson>[0]>();
});

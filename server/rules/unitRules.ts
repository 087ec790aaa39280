import { buildFails } from "./buildFails.ts";
import { deferredApply } from "./deferredApply.ts";
import { dropsValues, existingHook, releaseBlocked, removedApi, skippedCrds } from "./helmRelease.ts";
import { projectRefuses } from "./projectRefuses.ts";
import type { UnitRule } from "./rule.ts";
import { unmatchedIgnoreRule } from "./unmatchedIgnoreRule.ts";
import { unusedFile } from "./unusedFile.ts";

/** The rules about a whole unit. `units/unitFindings.ts` holds the checks that report them. */
export const unitRules: readonly UnitRule[] = [
  buildFails,
  deferredApply,
  projectRefuses,
  releaseBlocked,
  removedApi,
  existingHook,
  dropsValues,
  skippedCrds,
  unusedFile,
  unmatchedIgnoreRule,
];

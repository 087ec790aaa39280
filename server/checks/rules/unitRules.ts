import { buildFails } from "./deployment/buildFails.ts";
import { deferredApply } from "./deployment/deferredApply.ts";
import {
  dropsValues,
  existingHook,
  refusedFlag,
  releaseBlocked,
  releaseTooLarge,
  removedApi,
  skippedCrds,
} from "./deployment/helmRelease.ts";
import { projectRefuses } from "./deployment/projectRefuses.ts";
import { brokenReference, predecessorCollision } from "./deployment/references.ts";
import { stalePatch } from "./deployment/stalePatch.ts";
import { unmatchedIgnoreRule } from "./deployment/unmatchedIgnoreRule.ts";
import { unusedFile } from "./deployment/unusedFile.ts";
import { unusedValue } from "./deployment/unusedValue.ts";
import type { UnitRule } from "./rule.ts";

/** The rules about a whole unit. `server/applyPlan/builds/unitFindings.ts` lists the checks that report them. */
export const unitRules: readonly UnitRule[] = [
  buildFails,
  deferredApply,
  projectRefuses,
  releaseBlocked,
  releaseTooLarge,
  refusedFlag,
  removedApi,
  existingHook,
  dropsValues,
  skippedCrds,
  brokenReference,
  predecessorCollision,
  unusedFile,
  unusedValue,
  unmatchedIgnoreRule,
  stalePatch,
];

/**
 * The steps for Argo CD, in the order in which they edit a draft. A step with weight 0 is played only where it is
 * named.
 */

import { applicationSteps } from "../applicationSteps.ts";
import { chartSteps } from "../chartSteps.ts";
import type { Step } from "../draft.ts";
import { claimSwitchSteps, orderSteps } from "../raceSteps.ts";
import { adviceChanges, adviceSetups } from "./adviceSteps.ts";
import { holdChanges, holdSetups } from "./holdSteps.ts";
import { inputSteps } from "./inputSteps.ts";
import { layoutChanges, layoutSetups } from "./layoutSteps.ts";
import { optionChanges, optionSetups } from "./optionSteps.ts";
import { settleChanges, settleSetups } from "./settleSteps.ts";
import { sourceChanges, sourceSetups } from "./sourceSteps.ts";
import { syncChanges, syncSetups } from "./syncSteps.ts";
import { trackingSteps } from "./trackingSteps.ts";

/** The disturbances whose author is a controller, which writes again after each sync, with the setups that show it. */
const repeatedDisturbances: Readonly<Record<string, readonly string[]>> = {
  autoscaled: ["autoscaler"],
  "resized-by-operator": [],
};

function repeatIfByController(step: Step): Step {
  const needs = repeatedDisturbances[step.name];
  if (needs === undefined) return step;
  return {
    ...step,
    needs,
    apply(draft, random) {
      step.apply(draft, random);
      draft.rewrites.push(...draft.disturbances.slice(-1));
    },
  };
}

export const argoSteps: readonly Step[] = [
  ...applicationSteps.map(repeatIfByController),
  ...layoutSetups,
  ...chartSteps.map((step) => (step.phase === "change" ? { ...step, needs: [...(step.needs ?? []), "chart"] } : step)),
  ...syncSetups,
  ...adviceSetups,
  ...settleSetups,
  ...holdSetups,
  ...optionSetups,
  ...sourceSetups,
  ...trackingSteps,
  ...syncChanges,
  ...adviceChanges,
  ...settleChanges,
  ...holdChanges,
  ...optionChanges,
  ...sourceChanges,
  ...layoutChanges,
  ...claimSwitchSteps,
  ...orderSteps,
  ...inputSteps,
];

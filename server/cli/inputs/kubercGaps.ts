/** Reports what a check does not follow of the user's kuberc: all of it, or defaults that need a deploy command. */

import type { GivenFlag } from "../../../shared/deployCommand/command.ts";
import { listFlagsWithEffect } from "../../../shared/deployCommand/fields.ts";
import { flagsByAction } from "../../../shared/deployCommand/toolFlags.ts";
import { isKubectlApplyManager } from "../../../shared/ownership/owners/appliers/applier.ts";
import { formatList } from "../../../shared/util/text.ts";
import { listSentObjects } from "../../applyPlan/plan/public.ts";
import type { Gap, Plan } from "../../applyPlan/types/public.ts";
import type { KubercApplyFlags } from "../../io/cluster/config/kuberc.ts";
import type { CheckOptions } from "../flags/arguments.ts";

/** Returns a function that adds a gap to each plan that kubectl applies, if the kuberc is not followed. */
export function createKubercGapAdder(
  options: CheckOptions,
  kuberc: KubercApplyFlags | undefined,
): (plan: Plan) => Plan {
  const unfollowed = kuberc && explainUnfollowedKuberc(kuberc, options);
  const ownManager = kuberc?.flags.get("field-manager");
  const isUsersManager = (manager: string): boolean =>
    options.deployCommand?.action === "apply" || isKubectlApplyManager(manager) || manager === ownManager;
  return (plan) => {
    if (unfollowed === undefined) return plan;
    if (!listSentObjects([plan]).some(({ applier }) => applier.decided && isUsersManager(applier.manager))) return plan;
    return { ...plan, gaps: [...plan.gaps, { cause: "unsupported", ...unfollowed, ...plan.unit.declaredAt }] };
  };
}

function explainUnfollowedKuberc(
  { file, flags: defaults, problem }: KubercApplyFlags,
  options: CheckOptions,
): Pick<Gap, "reason" | "nextStep"> | undefined {
  if (problem !== undefined)
    return {
      reason: `your kuberc, ${file}, ${problem}, so its defaults for kubectl apply are not known`,
      nextStep: "Correct the file, or set KUBERC=off and pass your kubectl apply command with all its flags after --",
    };
  const flags = options.deployCommand === undefined ? listUnfollowedFlags(defaults, options) : [];
  if (flags.length === 0) return undefined;
  return {
    reason: `your kuberc gives kubectl apply ${formatList(flags)}, which this check does not follow`,
    nextStep: "Pass your kubectl apply command after --, or set KUBERC=off if another machine applies",
  };
}

/** Names the flags that the kuberc adds to a deploy command, since the result cannot be understood without them. */
export function noteKubercDefaults(
  { deployCommand }: CheckOptions,
  kuberc: KubercApplyFlags | undefined,
): readonly string[] {
  if (deployCommand?.action !== "apply" || kuberc === undefined) return [];
  const added = toGivenFlags(kuberc.flags).filter(({ flag }) => !deployCommand.flags.some((own) => own.flag === flag));
  const names = listFlagsWithEffect(added, "modelled");
  return names.length === 0 ? [] : [`note: your kuberc adds ${formatList(names)} to the command`];
}

function toGivenFlags(defaults: ReadonlyMap<string, string>): readonly GivenFlag[] {
  return flagsByAction.apply.flatMap((flag) => {
    const text = defaults.get(flag.name);
    return text === undefined ? [] : { flag, value: { text } };
  });
}

function listUnfollowedFlags(defaults: ReadonlyMap<string, string>, options: CheckOptions): readonly string[] {
  const given = toGivenFlags(defaults);
  const unmodelled = listFlagsWithEffect(given, "unmodelled");
  const isRecursionMissed = listFlagsWithEffect(given, "modelled").includes("--recursive") && !options.recursive;
  const inputFlags = isRecursionMissed && options.inputs.length > 0 ? [...unmodelled, "--recursive"] : unmodelled;
  if ((options.live ?? options.base) !== undefined) return inputFlags;
  const clusterFlags = (["context", "kubeconfig"] as const).flatMap((name) =>
    defaults.get(name) && options[name] === undefined ? `--${name}` : [],
  );
  return [...inputFlags, ...clusterFlags, ...listFlagsWithEffect(given, "connection")];
}

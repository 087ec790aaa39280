/** Reports the defaults of `apply` in the user's kuberc that change its result, and that only a deploy command follows. */

import type { GivenFlag } from "../../../shared/deployCommand/command.ts";
import { listFlagsWithEffect } from "../../../shared/deployCommand/fields.ts";
import { flagsByAction } from "../../../shared/deployCommand/toolFlags.ts";
import { isKubectlApplyManager } from "../../../shared/ownership/owners/appliers/applier.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { KubercApplyFlags } from "../../io/cluster/config/kuberc.ts";
import { listSentObjects } from "../../unit/plan/public.ts";
import type { Plan } from "../../unit/types/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";

/** Returns a function that adds a gap to each plan that kubectl applies, if there is such a default. */
export function createKubercGapAdder(
  options: CheckOptions,
  kuberc: KubercApplyFlags | undefined,
): (plan: Plan) => Plan {
  const defaults = options.deployCommand === undefined ? kuberc?.flags : undefined;
  const flags = defaults === undefined ? [] : listUnfollowedFlags(defaults, options);
  const ownManager = defaults?.get("field-manager");
  const isUsersManager = (manager: string): boolean => isKubectlApplyManager(manager) || manager === ownManager;
  return (plan) => {
    if (flags.length === 0) return plan;
    if (!listSentObjects([plan]).some(({ applier }) => applier.decided && isUsersManager(applier.manager))) return plan;
    const gap = {
      cause: "unsupported",
      reason: `your kuberc gives kubectl apply ${formatList(flags)}, which this check does not follow`,
      nextStep: "Pass your kubectl apply command after --, or set KUBERC=off if another machine applies",
      ...plan.unit.declaredAt,
    } as const;
    return { ...plan, gaps: [...plan.gaps, gap] };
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

/** Types that say which cluster a unit deploys to, and whether that is the cluster being checked. */

import type { NextStep } from "../../../shared/ownership/model/nextStep.ts";

/** A cluster that a deployer's object names, other than the one in which the deployer runs. */
export interface Destination {
  /** Equal for objects that name the same cluster in the same way. */
  readonly id: string;
  readonly name?: string | undefined;
  readonly server?: string | undefined;
  /** Follows the object's name in a sentence: "deploys to the cluster prod-eu". */
  readonly description: string;
}

/**
 * Whether a unit runs in the cluster being checked. If a unit's placement is unknown, the unit is checked anyway, since
 * this may be its first install.
 */
export type Placement = { readonly runsHere: true } | OtherCluster;

export interface OtherCluster {
  readonly runsHere: false;
  /**
   * - `destination`: its deployer names a cluster that is not proven to be this one.
   * - `same-name`: this cluster's deployer object of that name is another one of the repository.
   * - `competitor`: another unit applies the same objects, and fits the live ones better.
   * - `absent`: its objects are missing here, unlike those of another variant.
   * - `parent`: the unit that applies its deployer object is for another cluster.
   * - `hub`: it declares units that deploy to this cluster from another one.
   */
  readonly evidence: "destination" | "same-name" | "competitor" | "absent" | "parent" | "hub";
  readonly reason: string;
  /** Set if the user's `overlay` setting agrees, which puts the unit out of scope. */
  readonly isChosenByUser?: boolean;
}

export function adviseOnOtherCluster({ evidence }: Pick<OtherCluster, "evidence">): NextStep {
  return evidence === "competitor" || evidence === "absent"
    ? 'To decide it yourself, set "overlay" in .field-ownership.yaml, or name the folder'
    : {
        text: 'Check that with its own --context, or set "context" for its path in .field-ownership.yaml',
        flag: "context",
      };
}

import { deployment } from "./deployments.ts";
import type { Scenario } from "./scenario.ts";

/**
 * A value of the live object, undefined if there must be none. A step of the path is a key, or `key=value` for an item
 * of a list.
 */
type Holds = readonly [path: readonly string[], value: unknown];

/** A fix, and what its result does on the real server. */
export interface FixScenario extends Pick<Scenario, "title" | "definitions" | "history" | "manifest"> {
  /** The applier; undefined if it is unknown before the fix. */
  readonly manager: string | undefined;
  readonly force?: true;
  /** The fix says that one forced apply is still needed. */
  readonly forcesOnce?: true;
  /** Other names of the applier. */
  readonly us?: readonly string[];
  /** The code of the finding. */
  readonly code: string;
  /**
   * Intent of the resolution or id of the fix, and where several have that a part of the title; "fix-all" is "fix all
   * that is safe".
   */
  readonly fix: string;
  /** If the fix has a command: the only fields of the live object that it changes. Absent for a mere edit. */
  readonly changes?: readonly Holds[];
  /** Live values after the fixed manifest was applied. */
  readonly holds: readonly Holds[];
  /** The field managers that the object has after that, sorted. */
  readonly records?: readonly string[];
}

/** A Deployment that an autoscaler scaled to 5. */
export function scaled(name: string, spec = "replicas: 2"): FixScenario["history"] {
  return [
    { by: "ci", apply: deployment(name, { spec }) },
    { by: "kube-controller-manager", subresource: "scale", merge: "spec: {replicas: 5}" },
  ];
}

export const replicas: readonly string[] = ["spec", "replicas"];
export const container: readonly string[] = ["spec", "template", "spec", "containers", "name=app"];

/** Generates the histories of workloads, and the workloads that they start from. */
import * as fc from "fast-check";

export type WorkloadKind = "Deployment" | "StatefulSet" | "DaemonSet";

/** `value` selects one of a few, so that values and whole templates return. */
export interface Edit {
  readonly field: "image" | "env" | "memory" | "args";
  readonly value: number;
}

export type Step =
  | { readonly act: "edit"; readonly edits: readonly Edit[] }
  | { readonly act: "restart" | "undo" }
  /** Only a Deployment can be paused. The other kinds roll out each edit. */
  | { readonly act: "pause"; readonly edits: readonly Edit[] }
  /** Deletes one of the former revisions, which leaves a gap. */
  | { readonly act: "delete"; readonly position: number };

export interface History {
  readonly kind: WorkloadKind;
  readonly revisionHistoryLimit: number;
  /** If true, steps may share a second, which is the precision of the cluster's times. */
  readonly isHasty: boolean;
  /** Whether a last step that pauses the Deployment leaves it paused. */
  readonly staysPaused: boolean;
  readonly steps: readonly Step[];
}

const edits: fc.Arbitrary<readonly Edit[]> = fc.array(
  fc.record({ field: fc.constantFrom("image", "env", "memory", "args"), value: fc.nat(2) }),
  { minLength: 1, maxLength: 2 },
);

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 10, arbitrary: fc.record({ act: fc.constant("edit"), edits }) },
  { weight: 2, arbitrary: fc.record({ act: fc.constant("restart") }) },
  { weight: 3, arbitrary: fc.record({ act: fc.constant("undo") }) },
  { weight: 2, arbitrary: fc.record({ act: fc.constant("pause"), edits }) },
  { weight: 1, arbitrary: fc.record({ act: fc.constant("delete"), position: fc.nat(9) }) },
);

const history: fc.Arbitrary<History> = fc.record({
  kind: fc.constantFrom("Deployment", "StatefulSet", "DaemonSet"),
  revisionHistoryLimit: fc.constantFrom(1, 2, 10, 10),
  isHasty: fc.constantFrom(true, false, false, false),
  staysPaused: fc.boolean(),
  steps: fc.array(step, { minLength: 3, maxLength: 9 }),
});

export function drawHistories(count: number, seed: number): Promise<readonly History[]> {
  return fc.sample(fc.noBias(history), { numRuns: count, seed });
}

/** Without pods a rollout ends at once. The workloads of a namespace share their labels, so only the owner differs. */
export function createWorkload(
  { kind, revisionHistoryLimit }: Pick<History, "kind" | "revisionHistoryLimit">,
  name: string,
  namespace: string,
): object {
  const labels = { app: "shared" };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name, namespace },
    spec: {
      ...(kind !== "DaemonSet" && { replicas: 0 }),
      revisionHistoryLimit,
      selector: { matchLabels: labels, matchExpressions: [{ key: "tier", operator: "NotIn", values: ["a", "b"] }] },
      template: { metadata: { labels }, spec: { containers: [{ name: "app", image: "app:0" }] } },
    },
  };
}

/** The strategic merge patch of some edits. The value 0 removes an optional field. */
export function toPatch(edits: readonly Edit[]): object {
  const toFields = ({ field, value }: Edit): object => {
    switch (field) {
      case "image":
        return { image: `app:${value}` };
      case "env":
        return { env: [{ name: "LOG", ...(value === 0 ? { $patch: "delete" } : { value: `level${value}` }) }] };
      case "memory":
        return { resources: { limits: value === 0 ? null : { memory: `${value}Gi` } } };
      case "args":
        return { args: value === 0 ? null : ["serve", `--workers=${value}`] };
    }
  };
  return { spec: { template: { spec: { containers: [Object.assign({ name: "app" }, ...edits.map(toFields))] } } } };
}

export interface Template {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: {
    readonly containers: readonly {
      readonly image: string;
      readonly args?: readonly string[];
      readonly env?: readonly { readonly name: string; readonly value: string }[];
      readonly resources: { readonly limits?: { readonly memory: string } };
    }[];
  };
}

export const restartAnnotation = "kubectl.kubernetes.io/restartedAt";

/** The fields that a history may change, by their paths in the JSON of `blame`. */
export function readFields({ metadata, spec }: Template): Readonly<Record<string, unknown>> {
  const [container] = spec.containers;
  const prefix = '.spec.template.spec.containers[name="app"]';
  return {
    [`.spec.template.metadata.annotations.${restartAnnotation}`]: metadata.annotations?.[restartAnnotation],
    [`${prefix}.image`]: container?.image,
    [`${prefix}.args`]: container?.args,
    [`${prefix}.env[name="LOG"].name`]: container?.env?.[0]?.name,
    [`${prefix}.env[name="LOG"].value`]: container?.env?.[0]?.value,
    [`${prefix}.resources.limits.memory`]: container?.resources.limits?.memory,
  };
}

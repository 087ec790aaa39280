/** The order in which a tool applies and deletes the objects of one unit, where one object can block another. */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { hookAnnotation } from "../../../shared/manifest/helmMetadata.ts";
import type { FindingStatement } from "../../../shared/ownership/model/finding.ts";
import { readAppSyncOptions } from "./argo/sync/syncOptions.ts";
import { assignWaves, compareWaves, type Wave } from "./argo/sync/waves.ts";
import type { DeployerConfig } from "./deployer.ts";
import type { ApplyStep } from "./unitRun.ts";

export interface SequenceStep extends Pick<ApplyStep, "object" | "role" | "getLiveObject"> {
  readonly facts: { readonly annotations: Value | undefined };
}

export interface ApplySequence {
  readonly operation: FindingStatement["operation"];
  /**
   * Detects that the tool applies `later` only after the pods of `step` have run. Returns advice on how to have `later`
   * applied first, or undefined if the tool does not wait like that.
   */
  findWait(step: SequenceStep, later: SequenceStep): string | undefined;
  deletesFirst(removal: SequenceStep, step: SequenceStep): boolean;
}

/**
 * Helm runs one hook at a time, by weight and then by name. It waits for a Job or Pod. Counterpart in Go: `execHook`.
 */
export function createHelmSequence(steps: readonly SequenceStep[]): ApplySequence {
  const readEvents = ({ facts }: SequenceStep): string =>
    stringAt(facts.annotations, hookAnnotation)?.toLowerCase() ?? "";
  // A chart is rendered either for an install or for an upgrade, and has only the hooks of that operation. So a hook
  // that has no upgrade event shows that this is an install.
  const isInstall =
    steps.some((step) => step.role === "hook" && !readEvents(step).includes("upgrade")) ||
    steps.every((step) =>
      step.role === "hook" ? readEvents(step).includes("install") : step.getLiveObject() === undefined,
    );
  const operation = isInstall ? "install" : "upgrade";
  const getPhase = (step: SequenceStep): number =>
    step.role !== "hook" ? 1 : readEvents(step).includes(`pre-${operation}`) ? 0 : 2;
  const getWeight = ({ facts: { annotations } }: SequenceStep): number =>
    Number(/^[-+]?\d+$/.exec(stringAt(annotations, `${hookAnnotation}-weight`) ?? "") ?? 0);
  return {
    operation: isInstall ? "Install" : "Upgrade",
    findWait(step, later) {
      const order =
        getPhase(later) - getPhase(step) ||
        getWeight(later) - getWeight(step) ||
        Number(later.object.name > step.object.name);
      if (step.role !== "hook" || !["Job", "Pod"].includes(step.object.kind) || order <= 0) return undefined;
      // Never advise making a PersistentVolumeClaim a hook: Helm deletes a hook before each run, and the data with it.
      if (later.object.kind === "PersistentVolumeClaim") return `Run this hook in post-${operation}`;
      const weight = `${hookAnnotation}-weight: "${getWeight(step) - 1}"`;
      if (getPhase(later) === getPhase(step)) return `Give the ${later.object.kind} ${weight}`;
      // Advise making the object a hook only for an install. In an upgrade, an object that becomes a hook is no longer
      // part of the release, so Helm would delete it.
      return isInstall
        ? `Make the ${later.object.kind} a hook with a lower weight (${hookAnnotation}: pre-install,pre-upgrade and ${weight})`
        : "Add it in an earlier upgrade, or give this hook a copy that is a hook with a lower weight";
    },
    deletesFirst: () => false,
  };
}

/** Argo CD waits until a wave is healthy. Within a wave it prunes first. */
export function createArgoSequence(config: DeployerConfig, steps: readonly SequenceStep[]): ApplySequence {
  const waves = assignWaves(steps, readAppSyncOptions(config).includes("PruneLast=true"));
  const getWave = (step: SequenceStep): Wave => waves.get(step) ?? { phase: 0, number: 0 };
  return {
    operation: "Sync",
    findWait(step, later) {
      if (step.object.kind === "CronJob" || getWave(step).phase < 0 || compareWaves(getWave(later), getWave(step)) <= 0)
        return undefined;
      return getWave(later).phase === getWave(step).phase
        ? `Give the ${later.object.kind} argocd.argoproj.io/sync-wave: "${getWave(step).number - 1}"`
        : "Push it in an earlier commit, or run both in the Sync phase, with it in the earlier wave";
    },
    deletesFirst: (removal, step) => compareWaves(getWave(removal), getWave(step)) <= 0,
  };
}

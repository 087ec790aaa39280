/** How kustomize-controller applies a Kustomization. Counterpart in Go: its `apply` and `prune`, and fluxcd/pkg/ssa. */

import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type {
  ApplyPolicy,
  DeployerAdviceTexts,
  ManagerAdoptionPolicy,
  ObjectRecreationPolicy,
  Protection,
} from "../../../../shared/ownership/model/applyPolicy.ts";
import type { AppliedRevisions } from "../../../../shared/ownership/model/history.ts";
import { fluxManager } from "../../../../shared/ownership/owners/managerTable.ts";
import { typeAtPath } from "../../../../shared/typed/atPath.ts";
import {
  type ApplyRequest,
  type CascadingDeletion,
  type Deployer,
  type DeployerConfig,
  describeController,
  isSameTrackingOwner,
  startsNothing,
  toControllerObject,
  type UnitRun,
} from "../deployer.ts";
import { isKind } from "../locatedFields.ts";
import { type ApplyStep, type ApplyTiming, isCertainStepFailure, stopByFailure, type UnitSteps } from "../unitRun.ts";
import { leaveUnstarted } from "../unstartedUnit.ts";
import { getKustomizationComparison } from "./comparison.ts";
import {
  kustomizeApiGroup as apiGroup,
  createOwnerLabels,
  findUnknownOptions,
  getPauseReason,
  hasLabelOrAnnotation,
  listRequiredSources,
  readDependencies,
  readDriftSchedule,
  readInventory,
  readOwnerLabels,
  readSameClusterInventory,
  resolveReference,
} from "./controller.ts";
import { handOverFromKustomization } from "./fieldHandover.ts";
import { createIgnoreList, describeIgnoreTarget, selectIgnoredFields } from "./ignoreRules.ts";
import { fluxInputs } from "./inputs.ts";
import { kustomizationDiscovery } from "./kustomizationDiscovery.ts";
import { decideIfSuspended } from "./specAfterApply.ts";
import { listUnpredictedFluxSettings } from "./unpredicted.ts";

const pruneDisabledAnnotation = `${apiGroup}/prune: disabled`;
const protection: Protection = {
  target: "object",
  action: "protect the data from pruning",
  fields: [{ keys: ["metadata", "annotations", `${apiGroup}/prune`], value: "disabled" }],
};

export const fluxKustomization: Deployer = {
  discovery: kustomizationDiscovery,
  kind: "Kustomization",
  manager: fluxManager,
  matchesApplier: ({ manager }) => manager === fluxManager,
  decide: decideIfSuspended,
  inputs: fluxInputs,
  listRequiredObjects: (controller) => listRequiredSources(controller, "spec", "postBuild", "substituteFrom"),
  getOrdering(controller) {
    const spec = valueAt(controller.value, "spec");
    const { kind, namespace, name } = resolveReference(valueAt(spec, "sourceRef"), controller);
    const healthChecks = listAt(spec, "healthChecks").map((reference) => resolveReference(reference, controller));
    return {
      dependencies: readDependencies(controller),
      awaitedObjects: valueAt(spec, "wait") === true ? "all" : healthChecks,
      revisionSource: [kind, namespace, name].join("/"),
    };
  },
  run: runKustomization,
  chooseApply({ manifest, live }) {
    const isCreateOnly = live !== undefined && hasLabelOrAnnotation(`${apiGroup}/ssa`, "ifnotpresent", manifest);
    const skipReason =
      findReconcileSkipReason(manifest, live?.object) ??
      (isCreateOnly ? "Flux only creates it (ssa: IfNotPresent)" : undefined);
    const skipOption = findIgnoringOption(manifest, live?.object) ?? (isCreateOnly ? "ssa: IfNotPresent" : undefined);
    return { method: "server-side", skipReason, skipOption };
  },
  policy: createApplyPolicy,
  getPrunePolicy: (config, live) => ({
    tool: "Flux",
    unit: describeController(config.controller),
    notPrunedReason: findNoPruneReason(config, live),
    keepAnnotation: pruneDisabledAnnotation,
    protection,
    sparedBy: "Kustomization",
    ...(turnsPruningOff(config) && {
      race: "This commit turns prune off, but Flux may prune before it sees that",
      preventPruneAdvice: "To keep it, push prune: false by itself first",
    }),
  }),
  findTrackingOwner: (live) => readOwnerLabels(apiGroup, live),
  inventory: readInventory,
  readAppliedRevisions,
  readLastRun(liveController) {
    const revision = stringAt(liveController, "status", "lastAppliedRevision");
    return revision ? { action: "apply", revisions: [revision] } : undefined;
  },
  ignoreList: createIgnoreList("spec", "ignore"),
  handOverField: handOverFromKustomization,
  getControllerKey: ({ name, namespace }) => ({ apiVersion: `${apiGroup}/v1`, kind: "Kustomization", namespace, name }),
  migrationAdvice: {
    automaticMigrationNote: "Flux migrates its objects by itself when it next applies them",
    rollbackStep: "Suspend Flux for these objects first: it migrates them again at its next run.",
  },
  findCascadingDeletion,
  listUnpredicted: listUnpredictedFluxSettings,
};

/**
 * Flux applies in three batches and prunes last. It dry-runs a whole batch before it applies any of it, but deletes
 * under `force` during those dry runs. Counterparts in Go: `Reconcile` and `ApplyAllStaged`.
 */
function runKustomization({ decision }: DeployerConfig, { name, steps, failsToBuild }: UnitSteps): UnitRun {
  if (decision !== undefined && startsNothing(decision)) return leaveUnstarted(name, decision);
  if (failsToBuild) return { decision, getTiming: stopByFailure };
  const failedBatch = [0, 1, 2].find((batch) =>
    steps.some((step) => isCertainStepFailure(step) && getBatch(step) === batch),
  );
  function getTiming(step: ApplyStep): ApplyTiming | undefined {
    if (failedBatch === undefined || (step.action !== "delete" && getBatch(step) < failedBatch)) return undefined;
    if (step.action !== "replace" || getBatch(step) > failedBatch) return stopByFailure(step);
    return {
      when: "maybe",
      cause: "race",
      condition: "Another object fails, so it may be deleted and not created again",
    };
  }
  return { decision, getTiming };
}

function getBatch({ object: { kind } }: ApplyStep): number {
  return ["CustomResourceDefinition", "Namespace", "ClusterRole"].includes(kind) ? 0 : kind.endsWith("Class") ? 1 : 2;
}

/** Only recent versions of Flux have `spec.ignore`, and the API server refuses a Kustomization with an unknown field. */
function lacksIgnoreRules({ controllerType }: ApplyRequest): boolean {
  return controllerType !== undefined && typeAtPath(controllerType, fieldPath("spec", "ignore")) === undefined;
}

function adviseOnIgnoring(request: ApplyRequest): DeployerAdviceTexts {
  if (lacksIgnoreRules(request)) return {};
  return {
    ignoreField: `To keep the live value, add it to spec.ignore of the Kustomization (${describeIgnoreTarget(request)})`,
  };
}

function createApplyPolicy(request: ApplyRequest): ApplyPolicy {
  const { controller, manifest, live } = request;
  const controllerLabel = describeController(controller);
  const usesMergePolicy = hasLabelOrAnnotation(`${apiGroup}/ssa`, "merge", manifest, live?.object);
  const { selectors, areAllRulesEvaluated, source } = selectIgnoredFields(request, "spec", "ignore");
  return {
    tool: "Flux",
    comparison: getKustomizationComparison(request),
    pauseReason: getPauseReason(request),
    driftSchedule: readDriftSchedule(request),
    roundTripsThroughGoTypes: true,
    hasKnownConfig: controller !== undefined,
    requiresNamespace: controller !== undefined,
    succeedsOtherDeployers: !usesMergePolicy,
    trackingLabels: createOwnerLabels(apiGroup, fluxManager, request),
    ignore: {
      liveValuePatchType: "json-patch",
      rules: [{ selectors, managers: [], because: `Flux leaves it alone (ignore of ${source})` }],
    },
    managerAdoption: usesMergePolicy ? undefined : kubectlFieldAdoption,
    recreation: findRecreationPolicy(request),
    lacksIgnoreRules: lacksIgnoreRules(request),
    advice: {
      ...adviseOnIgnoring(request),
      recreate: `To have Flux delete and recreate it, annotate it with ${apiGroup}/force: enabled, or set force: true in the Kustomization`,
      createOnlyAnnotation: {
        label: "ssa: IfNotPresent",
        key: `${apiGroup}/ssa`,
        value: "IfNotPresent",
        replacesOption: usesMergePolicy,
      },
    },
    unmodelled: [
      ...(areAllRulesEvaluated || live === undefined
        ? []
        : [`a rule in spec.ignore of ${controllerLabel} is not modelled`]),
      ...findUnknownOptions(request, ["spec"], knownSpecOptions),
    ],
  };
}

const kubectlFieldAdoption: ManagerAdoptionPolicy = {
  entries: [
    { manager: "kubectl", isPrefix: true },
    { manager: "before-first-apply", isPrefix: true, operation: "Update" },
    { manager: fluxManager, isPrefix: true, operation: "Update" },
  ],
  followsDryRun: true,
  because: "Flux removes what kubectl set",
};

/**
 * The Kustomization spec fields as of kustomize-controller 1.9, plus `validation`, which older versions accept without
 * effect.
 */
const knownSpecOptions: readonly string[] = [
  ...["force", "ignore", "prune", "suspend", "kubeConfig"],
  // These options change the built objects.
  ...[
    "path",
    "sourceRef",
    "targetNamespace",
    "namePrefix",
    "nameSuffix",
    "patches",
    "images",
    "components",
    "ignoreMissingComponents",
  ],
  ...["commonMetadata", "buildMetadata", "postBuild", "decryption"],
  // These options do not affect what is applied.
  ...[
    "interval",
    "retryInterval",
    "timeout",
    "dependsOn",
    "wait",
    "healthChecks",
    "healthCheckExprs",
    "deletionPolicy",
  ],
  ...["serviceAccountName", "validation"],
];

function findReconcileSkipReason(...objects: readonly (Value | undefined)[]): string | undefined {
  const option = findIgnoringOption(...objects);
  return option && `Flux ignores it (${option})`;
}

function findIgnoringOption(...objects: readonly (Value | undefined)[]): string | undefined {
  if (hasLabelOrAnnotation(`${apiGroup}/reconcile`, "disabled", ...objects)) return "reconcile: disabled";
  return hasLabelOrAnnotation(`${apiGroup}/ssa`, "ignore", ...objects) ? "ssa: Ignore" : undefined;
}

function findRecreationPolicy({ controller, manifest, live }: ApplyRequest): ObjectRecreationPolicy | undefined {
  if (hasLabelOrAnnotation(`${apiGroup}/force`, "enabled", manifest, live?.object))
    return { when: "invalid", because: `${apiGroup}/force: enabled tells Flux to do so` };
  const isForced = valueAt(controller?.value, "spec", "force") === true;
  return isForced
    ? { when: "invalid", because: `force: true in ${describeController(controller)} tells Flux to do so` }
    : undefined;
}

function turnsPruningOff({ controller, liveController }: DeployerConfig): boolean {
  return valueAt(liveController, "spec", "prune") === true && valueAt(controller?.value, "spec", "prune") !== true;
}

function findNoPruneReason(config: DeployerConfig, liveObject: Value): string | undefined {
  const { controller } = config;
  if (valueAt(controller?.value, "spec", "prune") !== true && !turnsPruningOff(config))
    return `prune is off in ${describeController(controller)}`;
  return findObjectNoPruneReason(liveObject);
}

function findObjectNoPruneReason(liveObject: Value): string | undefined {
  return hasLabelOrAnnotation(`${apiGroup}/prune`, "disabled", liveObject)
    ? `it has ${pruneDisabledAnnotation}`
    : findReconcileSkipReason(liveObject);
}

/**
 * Returns the objects that Flux prunes when a Kustomization is deleted.
 * Counterpart in Go: `finalize`.
 */
function findCascadingDeletion(owner: Value): CascadingDeletion | undefined {
  if (!isKind(owner, apiGroup, "Kustomization") || valueAt(owner, "spec", "suspend") === true) return undefined;
  const deletionPolicy = stringAt(owner, "spec", "deletionPolicy") || "MirrorPrune";
  const prunesOnDeletion =
    deletionPolicy === "MirrorPrune" ? valueAt(owner, "spec", "prune") === true : deletionPolicy !== "Orphan";
  if (!prunesOnDeletion || readInventory(owner).length === 0) return undefined;
  return {
    policy: { tool: "Flux", keepAnnotation: pruneDisabledAnnotation, protection, sparedBy: "Kustomization" },
    managedObjectKeys: readSameClusterInventory(owner),
    deletesObject(liveObject) {
      const tracker = readOwnerLabels(apiGroup, liveObject);
      return (
        tracker !== undefined &&
        isSameTrackingOwner(tracker, toControllerObject(owner)) &&
        findObjectNoPruneReason(liveObject) === undefined
      );
    },
  };
}

/**
 * A revision reads "main@sha1:ID", or in old versions "main/ID". An attempt that fails may still have applied some
 * objects.
 */
function readAppliedRevisions(liveController: Value): AppliedRevisions {
  const revisions = ["lastAppliedRevision", "lastAttemptedRevision"].flatMap(
    (key) => stringAt(liveController, "status", key) ?? [],
  );
  return { tool: "Flux", commitIds: revisions.flatMap((revision) => revision.split(/[:/]/).slice(-1)) };
}

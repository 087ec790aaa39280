/** How kustomize-controller applies a Kustomization. Counterpart in Go: its `apply` and `prune`, and fluxcd/pkg/ssa. */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { listAt, stringAt, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Adoption, ApplyPolicy, Recreation } from "../../../shared/ownership/applyPolicy.ts";
import { flux } from "../../../shared/ownership/managers.ts";
import {
  type ApplyRequest,
  type Cascade,
  type Deployer,
  type DeployerConfig,
  describeController,
  isSameTracker,
  toControllerObject,
} from "../deployer.ts";
import { isKind } from "../locatedFields.ts";
import {
  checkTargetCluster,
  createOwnerLabels,
  findUnknownOptions,
  hasMetadata,
  readInventory,
  readLocalInventory,
  readOwnerLabels,
} from "./controller.ts";
import { selectIgnoredFields } from "./ignoreRules.ts";
import { kustomizationDiscovery } from "./kustomizationDiscovery.ts";

const group = "kustomize.toolkit.fluxcd.io";
const keepAnnotation = `${group}/prune: disabled`;

export const fluxKustomization: Deployer = {
  discovery: kustomizationDiscovery,
  kind: "Kustomization",
  manager: flux,
  isApplier: ({ manager }) => manager === flux,
  chooseMethod: () => "server-side",
  findExemption({ manifest, live }) {
    const onlyCreates = live !== undefined && hasMetadata(`${group}/ssa`, "ifnotpresent", manifest);
    return findExclusion(manifest, live?.object) ?? (onlyCreates ? "Flux only creates it (ssa: IfNotPresent)" : undefined);
  },
  policy: createPolicy,
  prunePolicy: (config, live) => ({
    tool: "Flux",
    unit: describeController(config.controller),
    keptBecause: findKeepReason(config, live),
    keepAnnotation,
  }),
  findTracker: (live) => readOwnerLabels(group, live),
  inventory: readInventory,
  findCascade,
};

function createPolicy(request: ApplyRequest): ApplyPolicy {
  const { controller, manifest, live, isSuspended } = request;
  const unit = describeController(controller);
  const merges = hasMetadata(`${group}/ssa`, "merge", manifest, live?.object);
  const { selectors, isComplete } = selectIgnoredFields(listAt(controller?.value, "spec", "ignore"), request);
  return {
    tool: "Flux",
    paused: isSuspended ? "suspended" : undefined,
    normalizesObjects: true,
    trackingLabels: createOwnerLabels(group, flux, request),
    ignore: { preservedBy: "json-patch", rules: [{ selectors, managers: [], because: `Flux leaves it alone (ignore of ${unit})` }] },
    adoption: merges ? undefined : kubectlCleanup,
    recreation: findRecreation(request),
    advice: {
      ignoreField: "To keep the live value, add it to spec.ignore of the Kustomization",
      recreate: `To have Flux delete and recreate it, annotate it with ${group}/force: enabled, or set force: true in the Kustomization`,
      createOnly: merges ? { insteadOf: "ssa: Merge", label: "ssa: IfNotPresent", key: `${group}/ssa`, value: "IfNotPresent" } : undefined,
    },
    unmodelled: [
      ...(isComplete || live === undefined ? [] : [`a rule in spec.ignore of ${unit} is not modelled`]),
      ...findUnknownOptions(request, ["spec"], knownOptions),
      ...checkTargetCluster(group, request),
    ],
  };
}

const kubectlCleanup: Adoption = {
  entries: [
    { manager: "kubectl", isPrefix: true },
    { manager: "before-first-apply", isPrefix: true, operation: "Update" },
    { manager: flux, isPrefix: true, operation: "Update" },
  ],
  because: "Flux removes what kubectl set",
};

/** The spec of kustomize-controller 1.9, and `validation`, which older versions accept without effect. */
const knownOptions: readonly string[] = [
  ...["force", "ignore", "prune", "suspend", "kubeConfig"],
  // These change what is built.
  ...["path", "sourceRef", "targetNamespace", "namePrefix", "nameSuffix", "patches", "images", "components", "ignoreMissingComponents"],
  ...["commonMetadata", "buildMetadata", "postBuild", "decryption"],
  // These do not change what is applied.
  ...["interval", "retryInterval", "timeout", "dependsOn", "wait", "healthChecks", "healthCheckExprs", "deletionPolicy"],
  ...["serviceAccountName", "validation"],
];

function findExclusion(...objects: readonly (Value | undefined)[]): string | undefined {
  if (hasMetadata(`${group}/reconcile`, "disabled", ...objects)) return "Flux ignores it (reconcile: disabled)";
  return hasMetadata(`${group}/ssa`, "ignore", ...objects) ? "Flux ignores it (ssa: Ignore)" : undefined;
}

function findRecreation({ controller, manifest, live }: ApplyRequest): Recreation | undefined {
  if (hasMetadata(`${group}/force`, "enabled", manifest, live?.object)) return { because: `${group}/force: enabled tells Flux to do so` };
  const isForced = valueAt(controller?.value, "spec", "force") === true;
  return isForced ? { because: `force: true in ${describeController(controller)} tells Flux to do so` } : undefined;
}

function findKeepReason({ controller }: DeployerConfig, live: Value): string | undefined {
  if (valueAt(controller?.value, "spec", "prune") !== true) return `prune is off in ${describeController(controller)}`;
  return findOwnKeepReason(live);
}

function findOwnKeepReason(live: Value): string | undefined {
  return hasMetadata(`${group}/prune`, "disabled", live) ? `it has ${keepAnnotation}` : findExclusion(live);
}

/** Counterpart in Go: `finalize`. */
function findCascade(owner: Value): Cascade | undefined {
  if (!isKind(owner, group, "Kustomization") || valueAt(owner, "spec", "suspend") === true) return undefined;
  const deletionPolicy = stringAt(owner, "spec", "deletionPolicy") || "MirrorPrune";
  const prunes = deletionPolicy === "MirrorPrune" ? valueAt(owner, "spec", "prune") === true : deletionPolicy !== "Orphan";
  if (!prunes || readInventory(owner).length === 0) return undefined;
  return {
    policy: { tool: "Flux", keepAnnotation },
    keys: readLocalInventory(owner),
    deletes(live) {
      const tracker = readOwnerLabels(group, live);
      return tracker !== undefined && isSameTracker(tracker, toControllerObject(owner)) && findOwnKeepReason(live) === undefined;
    },
  };
}

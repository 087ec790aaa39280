/**
 * Chooses the applier of a manifest: a comment in the file wins over configuration, and configuration over inference.
 */

import { kubectlManager } from "../../../apply/lastApplied.ts";
import type { ManifestObject } from "../../../manifest/model.ts";
import { applyMethods } from "../../../manifest/pathRules.ts";
import type { Applier, ApplyMethod, DecidedApplier, KubectlDefaults } from "../../model/snapshot.ts";
import { forcesConflicts, getApplyMethod } from "../managers.ts";
import { kubectlClientSideManager } from "../managerTable.ts";

/**
 * Chooses the applier (field manager and apply method) that every prediction uses. This is cheap, so callers only need
 * to cache `recordedApplier` across edits.
 */
export function chooseApplier(
  directives: ManifestObject["directives"],
  configuredApplier: ConfiguredApplier,
  recordedApplier: Applier,
): Applier {
  const commentManager = directives.manager;
  const explicitManager = commentManager ?? configuredApplier.manager;
  const configuredMethod = applyMethods.find((method) => method === directives.applyWith) ?? configuredApplier.with;
  const assumedApplier =
    configuredMethod === "server-side" && mayBeAppliedByKubectl(recordedApplier)
      ? defaultServerSideApplier
      : recordedApplier;
  const inferredApplier = explicitManager === undefined ? assumedApplier : recordedApplier;
  const manager =
    explicitManager ??
    getDefaultFieldManager(configuredMethod, inferredApplier.decided ? inferredApplier.manager : undefined);
  if (manager === undefined) return inferredApplier;

  const isInferred = explicitManager === undefined && inferredApplier.decided;
  const isSetByComment =
    commentManager !== undefined || (explicitManager === undefined && directives.applyWith !== undefined);
  const sameApplier = inferredApplier.decided && inferredApplier.manager === manager ? inferredApplier : undefined;
  const method = configuredMethod ?? sameApplier?.with ?? getApplyMethod(manager);
  const inferredDeployer = inferredApplier.decided ? inferredApplier.confidence.deployer : "evidenced";
  const partial = directives.partial ?? configuredApplier.partial;
  return {
    decided: true,
    manager,
    with: method,
    force:
      method === "server-side" && configuredApplier.force !== undefined
        ? configuredApplier.force
        : forcesConflicts(manager, method),
    confidence: {
      deployer: explicitManager === undefined ? inferredDeployer : "declared",
      method: configuredMethod === undefined ? (sameApplier?.confidence.method ?? { guess: "usual" }) : "declared",
    },
    ...(partial !== undefined && { partial }),
    evidence: isInferred
      ? inferredApplier.evidence
      : isSetByComment
        ? "by the comment in this file"
        : configuredApplier.configSourceText,
  };
}

const defaultServerSideApplier: DecidedApplier = {
  decided: true,
  manager: kubectlManager,
  with: "server-side",
  force: false,
  confidence: { deployer: { guess: "no-trace" }, method: "declared" },
  evidence: "because that is the default of a server-side apply, and the object shows no other tool",
};

export function isKubectlApplyManager(manager: string): boolean {
  return manager === kubectlManager || manager === kubectlClientSideManager;
}

/** Whether no tool has left a trace on the object, and the nearest objects do not speak against kubectl. */
export function mayBeAppliedByKubectl(applier: Applier): boolean {
  if (applier.decided || !applier.hasNoPastApplier) return false;
  return applier.possible?.some(({ manager }) => isKubectlApplyManager(manager)) === true;
}

/**
 * Returns the field manager name to use if none is configured. kubectl has a different name for each apply method. A
 * client-side apply ignores ownership, so it can be predicted with a default name. Predicting a server-side apply needs
 * the real name, if the object shows several past appliers.
 */
function getDefaultFieldManager(
  method: ApplyMethod | undefined,
  inferredManager: string | undefined,
): string | undefined {
  if (inferredManager === kubectlClientSideManager && method === "server-side") return kubectlManager;
  if (method === "client-side")
    return inferredManager === undefined || inferredManager === kubectlManager
      ? kubectlClientSideManager
      : inferredManager;
  return inferredManager ?? (method === "helm3" ? "helm" : undefined);
}

/** The applier settings for a file; a property is undefined if it is not configured. */
export interface ConfiguredApplier {
  readonly manager: string | undefined;
  readonly with: ApplyMethod | undefined;
  readonly force: boolean | undefined;
  /** Whether the manager applies more fields than the file contains. */
  readonly partial: boolean | undefined;
  /** Where the manager name was configured. */
  readonly configSourceText: string;
  /** Whether `manager` comes from `--field-manager`, which may describe the user's own `kubectl apply`. */
  readonly isManagerFromFlag?: boolean;
  /** Whether `with` comes from a flag such as `--server-side`. */
  readonly isMethodFromFlag?: boolean;
  readonly kubectlDefaults?: KubectlDefaults | undefined;
}

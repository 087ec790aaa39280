/**
 * Lets the defaults of `kubectl apply` in the user's kuberc decide what comments, flags and configuration leave open.
 * They count only for what the user's kubectl applies: a pipeline or a controller does not read that file.
 */

import type { ManifestObject } from "../../../manifest/model.ts";
import type { Applier, DecidedApplier, KubectlDefaults } from "../../model/snapshot.ts";
import { findKnownManager } from "../managers.ts";
import { kubectlClientSideManager } from "../managerTable.ts";
import { type ConfiguredApplier, chooseApplier, isKubectlApplyManager, mayBeAppliedByKubectl } from "./applier.ts";

/** `applier` is the one that `chooseApplier` chose for the same directives and configuration. */
export function applyKubectlDefaults(
  directives: ManifestObject["directives"],
  configured: ConfiguredApplier,
  applier: Applier,
): Applier {
  const { kubectlDefaults } = configured;
  if (kubectlDefaults === undefined) return applier;
  if (applier.decided) return adjustApplier(directives, configured, kubectlDefaults, applier);
  const possible = applier.possible?.map((one) => adjustApplier(directives, configured, kubectlDefaults, one));
  if (possible === undefined) return applier;
  const kubectlIndex = applier.possible?.findIndex(({ manager }) => isKubectlApplyManager(manager)) ?? -1;
  const kubectlApplier = possible[kubectlIndex];
  // As with `--server-side`, an object without a trace of any tool is taken to be kubectl's.
  return kubectlDefaults.isServerSide && kubectlApplier !== undefined && mayBeAppliedByKubectl(applier)
    ? {
        ...kubectlApplier,
        confidence: { deployer: { guess: "no-trace" }, method: "declared" },
        evidence: describeSource(kubectlDefaults),
      }
    : { ...applier, possible };
}

function adjustApplier(
  directives: ManifestObject["directives"],
  configured: ConfiguredApplier,
  defaults: KubectlDefaults,
  applier: DecidedApplier,
): DecidedApplier {
  const { manager, with: method, force } = applier;
  if (method !== "server-side" && method !== "client-side") return applier;
  const isUsersManager = isKubectlApplyManager(manager) || manager === defaults.manager;
  const identity = { manager, operation: "Update", apiVersion: "", subresource: "" } as const;
  // A name from `--field-manager` may be the user's or a pipeline's. Assuming force would hide a pipeline's conflicts.
  const mayBeUsersManager =
    configured.isManagerFromFlag === true &&
    directives.manager === undefined &&
    findKnownManager(identity) === undefined;
  if (!isUsersManager && !mayBeUsersManager) return applier;
  // Naming the manager of a client-side apply also names the method.
  const namesClientSide = (directives.manager ?? configured.manager) === kubectlClientSideManager;
  const adjusted = chooseApplier(
    directives,
    {
      ...configured,
      manager: configured.manager ?? defaults.manager,
      with: configured.with ?? (defaults.isServerSide && !namesClientSide ? "server-side" : method),
      force: configured.force ?? (defaults.forcesConflicts && isUsersManager ? true : undefined),
    },
    applier,
  );
  if (!adjusted.decided || (adjusted.manager === manager && adjusted.with === method && adjusted.force === force))
    return applier;
  const confidence = { ...applier.confidence, ...(defaults.isServerSide && { method: "declared" as const }) };
  return { ...adjusted, confidence, evidence: describeSource(defaults) };
}

function describeSource({ file }: KubectlDefaults): string {
  return `by the defaults of apply in your kuberc, ${file}`;
}

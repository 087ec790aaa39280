/** Says when an applier that wrote the live object is only a guess for the file, and what is likeliest instead. */

import { kubectlManager } from "../../../apply/lastApplied.ts";
import { type DeployerGuess, findGuess, knownFromEvidence } from "../../model/confidence.ts";
import type { Applier, DecidedApplier } from "../../model/snapshot.ts";
import { hasManagerTrait, isHelmManager } from "../managers.ts";
import { type ConfiguredApplier, isKubectlApplyManager } from "./applier.ts";

/**
 * For a manifest that no deployer of the repository claims, and that shows no tool as its origin. The live object then
 * proves only who wrote it last, and not who applies this manifest.
 */
export function judgeUnclaimedApplier(applier: Applier, configured: ConfiguredApplier): Applier {
  if (!applier.decided || applier.confidence.deployer !== "evidenced") return applier;
  const guess = findReasonToDoubt(applier, configured);
  if (guess === undefined) return applier;
  // A method that is declared for this file describes a tool that reads the file.
  if (guess === "other-input" && isDeclaredServerSide(applier))
    return {
      ...applier,
      ...createKubectlApplier(configured),
      confidence: { deployer: "evidenced", method: "declared" },
      evidence: `because it is applied server-side, and "${applier.manager}" does not apply such files`,
    };
  return { ...applier, confidence: { ...applier.confidence, deployer: { guess } } };
}

function findReasonToDoubt(applier: DecidedApplier, configured: ConfiguredApplier): DeployerGuess | undefined {
  const { manager, with: method } = applier;
  if (method === "helm3" || isHelmManager(manager) || hasManagerTrait(manager, "deploys-from-code"))
    return "other-input";
  const isUsersManager = isKubectlApplyManager(manager) || manager === configured.kubectlDefaults?.manager;
  return configured.isMethodFromFlag && isDeclaredServerSide(applier) && !isUsersManager ? "kubectl-flag" : undefined;
}

function isDeclaredServerSide({ confidence, with: method }: DecidedApplier): boolean {
  return confidence.method === "declared" && method === "server-side";
}

/**
 * Gives a guessed applier its likeliest alternative. That is `kubectl apply --server-side`: anybody can run it on any
 * file, and it shares no field with the guessed manager. A declared other method rules it out.
 */
export function withAlternative(applier: Applier, configured: ConfiguredApplier): Applier {
  if (!applier.decided || findGuess(applier.confidence.deployer) === undefined) return applier;
  const isServerSide = applier.with === "server-side";
  if (isServerSide ? applier.manager === kubectlManager : applier.confidence.method === "declared") return applier;
  return { ...applier, alternative: createKubectlApplier(configured) };
}

function createKubectlApplier({ force, kubectlDefaults }: ConfiguredApplier): DecidedApplier {
  return {
    decided: true,
    manager: kubectlManager,
    with: "server-side",
    force: force ?? kubectlDefaults?.forcesConflicts ?? false,
    confidence: knownFromEvidence,
    evidence: "because it is the likeliest alternative",
  };
}

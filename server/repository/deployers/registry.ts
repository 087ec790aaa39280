/** All deployers. A new one needs its folder, an entry here, and a profile in `tools.ts`. */
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { Applier } from "../../../shared/ownership/snapshot.ts";
import type { ApplyUnit } from "./applyUnit.ts";
import { argoApplicationDeployer } from "./argo/application.ts";
import { isApplicationSet } from "./argo/cascade.ts";
import { readApplicationDestination } from "./argo/destination.ts";
import type { CascadingDeletion, ControllerObject, Deployer, DeployerConfig, MigrationAdvice, SettingsObjectKeys } from "./deployer.ts";
import type { Destination } from "./destination.ts";
import type { UnitDiscovery } from "./discovery.ts";
import { readKubeConfigDestination } from "./flux/destination.ts";
import { fluxHelmRelease } from "./flux/helmRelease.ts";
import { fluxKustomization } from "./flux/kustomization.ts";
import { helmCliDeployer } from "./helm/command.ts";
import { helmfileDiscovery } from "./helmfile/discovery.ts";

// What only one tool has is no part of `Deployer`. test/support/toolBranches.ts lists the files that may use it.
export { hasSameTarget } from "./argo/application.ts";
export { isApplicationSet } from "./argo/cascade.ts";
export { applicationResource, deploysFromRepository } from "./argo/discovery.ts";
export { findNoLongerGeneratedApps, getSetPrunePolicy } from "./argo/sets/ungenerated.ts";
export { findHelmStorageNamespace } from "./flux/helmRelease.ts";
export { findArtifactSource, listValueSources, mayKeepPackagedChart, readArtifactCommit } from "./flux/inputs.ts";
export { disablesSubstitution } from "./flux/substitution.ts";

/** The kind whose objects limit what a unit may deploy. */
export const projectKind = "AppProject";

/** The kinds whose deployer can answer a change of the controller object with an uninstall. */
export const reinstallingKinds: readonly string[] = ["HelmRelease"];

/** All deployers, in matching order. Helm comes last, since it also matches the field managers of programs that embed it. */
export const deployers: readonly Deployer[] = [fluxKustomization, fluxHelmRelease, argoApplicationDeployer, helmCliDeployer];

/** All unit discoveries. helmfile has no deployer of its own: it only declares releases, and the Helm command applies them. */
export const unitDiscoveries: readonly UnitDiscovery[] = [...deployers.flatMap(({ discovery }) => discovery ?? []), helmfileDiscovery];

/** The deployer of a unit; undefined for files that kubectl or an unknown tool applies. */
export function findDeployer({ controller, release }: DeployerConfig): Deployer | undefined {
  if (controller === undefined) return release && helmCliDeployer;
  return deployers.find(({ kind }) => kind === (stringAt(controller.value, "kind") ?? ""));
}

/** The keys of the objects that hold the deployer's settings for a controller object, such as argocd-cm. */
export function getSettingsObjectKeys(controller: ControllerObject): SettingsObjectKeys {
  return findDeployer({ controller })?.getSettingsObjectKeys?.(controller) ?? {};
}

/** The tool whose controller generates units from this object; undefined if it generates none. */
export function findGeneratorTool(object: Value): ApplyUnit["tool"] | undefined {
  return isApplicationSet(object) ? "argo" : undefined;
}

/** The cluster that a deployer object names; undefined if it deploys to the one in which it lives. */
export function findDestination(controller: Value): Destination | undefined {
  return readApplicationDestination(controller) ?? readKubeConfigDestination(controller);
}

/** Returns the objects that are deleted along with a live deployer object; undefined if there are none. */
export function findCascadingDeletion(liveObject: Value): CascadingDeletion | undefined {
  const [cascade] = deployers.flatMap((deployer) => deployer.findCascadingDeletion?.(liveObject) ?? []);
  return cascade?.managedObjectKeys?.length === 0 ? undefined : cascade;
}

export function hasCascadingDeletion(liveObject: Value): boolean {
  return findCascadingDeletion(liveObject) !== undefined;
}

export function findDeployerOfApplier(applier: Applier): Deployer | undefined {
  return applier.decided ? deployers.find((deployer) => deployer.matchesApplier(applier)) : undefined;
}

/** Returns the migration advice of the deployer that applies server-side as `manager`. */
export function findMigrationAdvice(manager: string): MigrationAdvice | undefined {
  return deployers.find((deployer) => deployer.manager === manager)?.migrationAdvice;
}

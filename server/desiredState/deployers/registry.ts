/** All deployers. A new one needs its folder, an entry here, and a profile in `tools.ts`. */

import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Applier } from "../../../shared/ownership/model/snapshot.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { argoApplicationDeployer } from "./argo/application.ts";
import { readApplicationDestination } from "./argo/destination.ts";
import type {
  CascadingDeletion,
  ControllerObject,
  Deployer,
  DeployerConfig,
  MigrationAdvice,
  SettingsObjectKeys,
} from "./deployer.ts";
import type { Destination } from "./destination.ts";
import type { UnitDiscovery } from "./discovery.ts";
import { readKubeConfigDestination } from "./flux/destination.ts";
import { fluxHelmRelease } from "./flux/helmRelease.ts";
import { fluxKustomization } from "./flux/kustomization.ts";
import { helmCliDeployer } from "./helm/command.ts";
import { helmfileDiscovery } from "./helmfile/discovery.ts";
import type { UnitGeneration } from "./unitGeneration.ts";
import type { InputHandling } from "./unitInputs.ts";

/**
 * All deployers, in matching order. Helm comes last, since it also matches the field managers of programs that embed
 * it.
 */
export const deployers: readonly Deployer[] = [
  fluxKustomization,
  fluxHelmRelease,
  argoApplicationDeployer,
  helmCliDeployer,
];

/**
 * All unit discoveries. helmfile has no deployer of its own: it only declares releases, and the Helm command applies
 * them.
 */
export const unitDiscoveries: readonly UnitDiscovery[] = [
  ...deployers.flatMap(({ discovery }) => discovery ?? []),
  helmfileDiscovery,
];

export const unitGenerations: readonly UnitGeneration[] = deployers.flatMap(({ generation }) => generation ?? []);

/** The kinds whose deployer can answer a change of the controller object with an uninstall. */
export const reinstallingKinds: readonly string[] = deployers.flatMap(
  ({ kind, mayReinstall }) => (mayReinstall && kind) || [],
);

/** The deployer of a unit; undefined for files that kubectl or an unknown tool applies. */
export function findDeployer({ controller, release }: DeployerConfig): Deployer | undefined {
  if (controller === undefined) return release && helmCliDeployer;
  return deployers.find(({ kind }) => kind === (stringAt(controller.value, "kind") ?? ""));
}

/** The keys of the objects that hold the deployer's settings for a controller object, such as argocd-cm. */
export function getSettingsObjectKeys(controller: ControllerObject): SettingsObjectKeys {
  return findDeployer({ controller })?.getSettingsObjectKeys?.(controller) ?? {};
}

/** Whether objects of this kind limit what a unit may deploy. */
export function isProjectKind(kind: string | undefined): boolean {
  return kind !== undefined && deployers.some(({ projectKind }) => projectKind === kind);
}

/** Returns how a tool generates units from this object, such as an ApplicationSet. Undefined if no tool does. */
export function findGeneration(object: Value): UnitGeneration | undefined {
  return unitGenerations.find((generation) => generation.isGenerator(object));
}

export function isGenerator(object: Value): boolean {
  return findGeneration(object) !== undefined;
}

/**
 * Returns how the unit's deployer reads inputs from other objects. Undefined if the unit has no controller object, or
 * if its deployer reads no such inputs.
 */
export function findInputHandling(controller: ControllerObject | undefined): InputHandling | undefined {
  return findDeployer({ controller })?.inputs;
}

/** Lists the ConfigMaps and Secrets from which a unit takes values or variables, by its written spec. */
export function listValueSources(controller: ControllerObject | undefined): readonly ObjectKey[] {
  return (
    findInputHandling(controller)?.listValueSources(valueAt(controller?.value, "spec"), controller?.namespace) ?? []
  );
}

/** Whether an object opts out of the substitution of variables, by whichever tool. */
export function disablesSubstitution(object: Value): boolean {
  return deployers.some(({ inputs }) => inputs?.disablesSubstitution(object));
}

/** Returns where a live object's release is stored, if a tool has recorded that on the object. */
export function findReleaseStorageNamespace(liveObject: Value): string | undefined {
  return deployers.flatMap((deployer) => deployer.findReleaseStorageNamespace?.(liveObject) ?? [])[0];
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

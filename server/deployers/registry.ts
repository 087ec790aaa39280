/** All deployers. A new one needs its folder and an entry here. */
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { Applier } from "../../shared/ownership/snapshot.ts";
import { argoApplication } from "./argo/application.ts";
import type { CascadingDeletion, Deployer, DeployerConfig, MigrationAdvice } from "./deployer.ts";
import type { ObjectGenerator, UnitDiscovery } from "./discovery.ts";
import { fluxHelmRelease } from "./flux/helmRelease.ts";
import { fluxKustomization } from "./flux/kustomization.ts";
import { helmCommand } from "./helm/command.ts";
import { helmfileDiscovery } from "./helmfile/discovery.ts";

/** All deployers, in matching order. Helm comes last, since it also matches the field managers of programs that embed it. */
export const deployers: readonly Deployer[] = [fluxKustomization, fluxHelmRelease, argoApplication, helmCommand];

/** All unit discoveries. helmfile has no deployer of its own: it only declares releases, and the Helm command applies them. */
export const discoveries: readonly UnitDiscovery[] = [...deployers.flatMap(({ discovery }) => discovery ?? []), helmfileDiscovery];

/** The deployer of a unit; undefined for files that kubectl or an unknown tool applies. */
export function findDeployer({ controller, release }: DeployerConfig): Deployer | undefined {
  if (controller === undefined) return release && helmCommand;
  return deployers.find(({ kind }) => kind === (stringAt(controller.value, "kind") ?? ""));
}

export function findGenerator(object: Value): ObjectGenerator | undefined {
  return discoveries.find(({ generator }) => generator?.accepts(object))?.generator;
}

/** Returns the objects that are deleted along with a live deployer object; undefined if there are none. */
export function findCascade(liveObject: Value): CascadingDeletion | undefined {
  const [cascade] = deployers.flatMap((deployer) => deployer.findCascade?.(liveObject) ?? []);
  return cascade?.keys?.length === 0 ? undefined : cascade;
}

export function hasCascade(liveObject: Value): boolean {
  return findCascade(liveObject) !== undefined;
}

export function findDeployerOfApplier(applier: Applier): Deployer | undefined {
  return applier.decided ? deployers.find((deployer) => deployer.isApplier(applier)) : undefined;
}

/** Returns the migration advice of the deployer that applies server-side as `manager`. */
export function findMigrationAdvice(manager: string): MigrationAdvice | undefined {
  return deployers.find((deployer) => deployer.manager === manager)?.migration;
}

export function findStorageNamespace(liveObject: Value): string | undefined {
  return deployers.flatMap((deployer) => deployer.findStorageNamespace?.(liveObject) ?? [])[0];
}

export function optsOutOfVariables(manifest: Value): boolean {
  return deployers.some((deployer) => deployer.optsOutOfVariables?.(manifest));
}

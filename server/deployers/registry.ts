/** All deployers. A new one needs its folder and an entry here. */
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { Applier } from "../../shared/ownership/snapshot.ts";
import { argoApplication } from "./argo/application.ts";
import type { Cascade, Deployer, DeployerConfig } from "./deployer.ts";
import type { Discovery } from "./discovery.ts";
import { fluxHelmRelease } from "./flux/helmRelease.ts";
import { fluxKustomization } from "./flux/kustomization.ts";
import { helmCommand } from "./helm/command.ts";
import { helmfileDiscovery } from "./helmfile/discovery.ts";

/** Helm comes last: it also claims the field managers of programs that embed it. */
export const deployers: readonly Deployer[] = [fluxKustomization, fluxHelmRelease, argoApplication, helmCommand];

/** helmfile only declares releases; the Helm command applies them. */
export const discoveries: readonly Discovery[] = [...deployers.flatMap(({ discovery }) => discovery ?? []), helmfileDiscovery];

/** The deployer of a unit; undefined for files that kubectl or an unknown tool applies. */
export function findDeployer({ controller, release }: DeployerConfig): Deployer | undefined {
  if (controller === undefined) return release && helmCommand;
  return deployers.find(({ kind }) => kind === (stringAt(controller.value, "kind") ?? ""));
}

/** Undefined where deleting the live object deletes nothing that it deployed. */
export function findCascade(live: Value): Cascade | undefined {
  const [cascade] = deployers.flatMap((deployer) => deployer.findCascade?.(live) ?? []);
  return cascade?.keys?.length === 0 ? undefined : cascade;
}

export function hasCascade(live: Value): boolean {
  return findCascade(live) !== undefined;
}

export function findDeployerOfApplier(applier: Applier): Deployer | undefined {
  return applier.decided ? deployers.find((deployer) => deployer.isApplier(applier)) : undefined;
}

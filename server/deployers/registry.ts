/** All deployers. A new one needs its folder and an entry here. */
import { stringAt } from "../../shared/fieldpath/value.ts";
import type { Applier } from "../../shared/ownership/snapshot.ts";
import { argoApplication } from "./argo/application.ts";
import type { Deployer, DeployerConfig } from "./deployer.ts";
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

export function findDeployerOfApplier(applier: Applier): Deployer | undefined {
  return applier.decided ? deployers.find((deployer) => deployer.isApplier(applier)) : undefined;
}

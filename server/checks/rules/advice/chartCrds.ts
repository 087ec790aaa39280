/** Recognizes a CRD that Helm installed from a chart's `crds` folder. It is in no release, so no release must let go of it. */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { readReleaseAnnotations } from "../../../../shared/manifest/helmMetadata.ts";
import { type AdviceText, composeAdvice } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isHelmManager } from "../../../../shared/ownership/owners/managers.ts";
import { fluxHelmManager } from "../../../../shared/ownership/owners/managerTable.ts";
import { getManagerRole } from "../../../../shared/ownership/owners/roles.ts";
import { pointToGuide } from "./guides.ts";

/** Whether the entry is that of another deployer's Helm, which installed this CRD outside its release. */
export function isChartCrdInstaller(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  const { object, live } = snapshot;
  if (object.kind !== "CustomResourceDefinition" || live.state !== "live") return false;
  const isInRelease = readReleaseAnnotations(live.live.object) !== undefined;
  return !isInRelease && isHelmManager(entry.manager) && getManagerRole(snapshot, entry) === "deployer";
}

export function areChartCrdInstallers(snapshot: Snapshot, owners: readonly ManagedFieldsEntry[]): boolean {
  return owners.length > 0 && owners.every((owner) => isChartCrdInstaller(snapshot, owner));
}

/** Follows the advice to force. Undefined unless the owners only installed this CRD from a chart. */
export function explainChartCrd(snapshot: Snapshot, owners: readonly ManagedFieldsEntry[]): AdviceText | undefined {
  if (!areChartCrdInstallers(snapshot, owners)) return undefined;
  const origin = "This CRD came from a chart's crds folder, and is in no release";
  const isFromFlux = owners.some(({ manager }) => manager === fluxHelmManager);
  return composeAdvice(origin, isFromFlux ? pointToGuide("rules/apply-conflict") : undefined);
}

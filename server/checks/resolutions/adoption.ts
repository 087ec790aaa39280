/** Recognizes a dispute with the Argo CD or Flux that has adopted a Helm release. No resolution lasts against it. */

import type { AdviceText } from "../../../shared/ownership/model/finding.ts";
import { classifyManager } from "../../../shared/ownership/owners/roles.ts";
import { adviseOnAdoptedRelease, findReleaseAdopter, type ReleaseAdopter } from "../rules/advice/adoptedRelease.ts";
import type { Dispute } from "./model.ts";

export interface Adoption {
  readonly text: AdviceText;
  /** Unset if the other unit may share only this object with the release, or may be gone. */
  readonly certainAdopter: ReleaseAdopter | undefined;
}

export function findAdoption({ snapshot, field }: Dispute): Adoption | undefined {
  const text = adviseOnAdoptedRelease(snapshot);
  if (text === undefined || !field.managers.some((owner) => classifyManager(snapshot, owner).kind === "deployer"))
    return undefined;
  return { text, certainAdopter: findReleaseAdopter(snapshot) };
}

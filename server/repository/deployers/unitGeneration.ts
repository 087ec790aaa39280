/**
 * How a tool makes controller objects from a generator, such as Applications from an ApplicationSet. They exist only in
 * the cluster.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { PrunePolicy } from "../../../shared/ownership/model/applyPolicy.ts";
import type { Repository } from "../../io/files/public.ts";
import type { ApplyUnit } from "./applyUnit.ts";

export interface UnitGeneration {
  readonly tool: ApplyUnit["tool"];
  /** The generated controller objects, as they are listed. */
  readonly resource: {
    readonly apiVersion: string;
    readonly kind: string;
    readonly plural: string;
    readonly usualNamespace: string;
  };
  /** The command with which the user can see what a generator generates. */
  readonly previewCommand: string;
  isGenerator(object: Value): boolean;
  /** Whether a live controller object certainly deploys from this repository, to its own cluster. */
  deploysFromRepository(liveController: Value, repository: Repository): boolean;
  /** Returns what the generator does with a controller object that it no longer makes. */
  getPrunePolicy(generator: Value): PrunePolicy;
  /**
   * Finds the owned objects that it no longer makes. `isDeployedHere`: a unit of this cluster applies the generator.
   */
  findUngenerated(
    generator: Value,
    ownedObjects: readonly Value[],
    repository: Repository,
    liveGenerator: Value | undefined,
    isDeployedHere: boolean,
  ): Promise<UngeneratedObjects>;
}

export interface UngeneratedObjects {
  readonly certainlyDropped: readonly Value[];
  readonly possible: readonly Value[];
  /**
   * A sentence that says why the `possible` deletions are uncertain. Set only if they are likely enough to appear in
   * the plan.
   */
  readonly doubt?: string;
}

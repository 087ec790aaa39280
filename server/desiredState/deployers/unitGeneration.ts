/**
 * Describes how a tool generates controller objects from a generator object, such as Applications from an
 * ApplicationSet. The generated objects exist only in the cluster.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { PrunePolicy } from "../../../shared/ownership/model/applyPolicy.ts";
import type { Repository } from "../../io/files/public.ts";
import type { ApplyUnit } from "./applyUnit.ts";

export interface UnitGeneration {
  readonly tool: ApplyUnit["tool"];
  /** The API resource under which the generated controller objects are listed in the cluster. */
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
   * Finds the objects that the generator owns but no longer generates. `isDeployedHere` is true if a unit of this
   * cluster applies the generator.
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

/**
 * What a deployer reads from other objects of the cluster: values, variables, and the source artifact with its files. A
 * commit reaches each of these objects at a different time.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { DeployerObject } from "../../io/files/public.ts";

type Controller = Pick<DeployerObject, "name" | "namespace" | "value">;

export interface InputHandling {
  /** Lists the ConfigMaps and Secrets from which a unit with this spec takes values or variables. */
  listValueSources(spec: Value | undefined, namespace: string | undefined): readonly ObjectKey[];
  /** Whether a rendered object opts out of the substitution of variables. */
  disablesSubstitution(object: Value): boolean;
  /**
   * Returns the Flux source whose artifact holds the unit's files. Undefined if the controller object's spec alone
   * selects the files, as for a chart from a HelmRepository.
   */
  findArtifactSource(controller: Controller): ObjectKey | undefined;
  /** Returns the commit from which a live source has made its artifact. */
  readArtifactCommit(liveSource: Value | undefined): string | undefined;
  /**
   * Whether the release may be upgraded with its previously packaged chart, although its source already has the new
   * commit.
   */
  mayKeepPackagedChart(controller: Controller, liveSpec: Value): boolean;
}

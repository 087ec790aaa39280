/** Types for the Flux and Argo CD objects that tell a GitOps controller what to apply. */
import type { Value } from "../../shared/fieldpath/value.ts";

export interface DeployerObject {
  /** The file that declares the object. */
  readonly file: string;
  readonly tool: "flux" | "argo";
  readonly name: string;
  /** The object's namespace; undefined if it is only set when the file is applied. */
  readonly namespace: string | undefined;
  /** The whole object. */
  readonly value: Value;
  /** All objects with this name in the workspace, including this one. There may be one per cluster. */
  readonly sameName: ReadonlySet<Value>;
  /** Set if the commit points the live object at this folder, so that another path there does not mean another cluster. */
  readonly changesFolder?: true;
  /** Set if several overlays or releases build the object, each perhaps for another cluster. */
  readonly isBuiltRepeatedly?: true;
  readonly stored?: StoredSpecs;
  /** "FILE:LINE" of each entry of its ignore list. Known once its unit is rendered. */
  readonly ignoreLines?: readonly string[];
  /** The repository's definitions of the project that the object belongs to; absent if it has none. */
  readonly writtenProjects?: readonly Value[];
}

/** What the cluster will hold after the commit, where that cannot be told from the object as it is written. */
export interface StoredSpecs {
  /** The object's own `spec`. */
  readonly own: Value | undefined;
  /** The `spec` of its project. */
  readonly project: Value | undefined;
  /** The objects that the unit no longer has and does not delete, and that another unit of the commit takes over. */
  readonly adoptedObjects?: readonly {
    readonly apiVersion: string;
    readonly kind: string;
    readonly namespace: string | undefined;
    readonly name: string;
  }[];
  /** Set if the commit changes none of the paths that the object watches. Lists the unit's inputs that it changes all the same. */
  readonly unwatchedEdits?: readonly string[];
}

export interface GitOpsObject extends DeployerObject {
  /** The first folder in this repository that the object refers to, whether or not it exists; empty if there is none. */
  readonly folder: string;
  /** The object that generates this one, if the file contains the generator instead of the object itself. */
  readonly generatedBy?: Value;
}

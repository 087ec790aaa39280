/** Types for the Flux and Argo CD objects that tell a GitOps controller what to apply. */
import type { Value } from "../../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../../../shared/manifest/model.ts";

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
  /** Set if several overlays or releases build the object, each perhaps for another cluster. */
  readonly isBuiltRepeatedly?: true;
  /** Set while the unit is predicted as part of a commit. */
  readonly commit?: CommitView;
  /** "FILE:LINE" of each entry of its ignore list. Known once its unit is rendered. */
  readonly ignoreLines?: readonly string[];
  /** The repository's definitions of the project that the object belongs to; absent if it has none. */
  readonly writtenProjects?: readonly Value[];
}

/**
 * What the rest of a commit has done when a unit starts, as far as that changes its prediction. An empty view changes
 * nothing.
 */
export interface CommitView {
  /** The `spec` that the cluster holds for the unit's object, if that is not the written one. */
  readonly spec?: Value | undefined;
  /** The commit that the unit's source still has, in place of the working tree. */
  readonly sourceCommit?: string | undefined;
  /** The sources and ConfigMaps that the unit reads as the cluster has them, in place of the written ones. */
  readonly liveInputs?: readonly Value[];
  /** The ConfigMaps and Secrets of its values or variables that the commit deletes, by kind and name. */
  readonly deletedInputs?: readonly string[];
  /** The `data` that the cluster holds for those ConfigMaps, by name, if that is not the written one. */
  readonly storedData?: ReadonlyMap<string, Value>;
  /** The `spec` of its project. */
  readonly projectSpec?: Value | undefined;
  /**
   * Set if the commit points the live object at this folder, so that another path there does not mean another cluster.
   */
  readonly changesFolder?: true;
  /**
   * The CRDs that are created or changed first. They take the place of the cluster's schemas. `isOwn`: the unit applies
   * it itself.
   */
  readonly crds?: readonly { readonly crd: Value; readonly isNew: boolean; readonly isOwn: boolean }[];
  /** The Namespaces that are created first. */
  readonly namespaces?: readonly string[];
  /** See `PodPolicyChange`. */
  readonly podPolicies?: readonly (Omit<ObjectKey, "apiVersion"> & { readonly value: Value | undefined })[];
  /** The objects that the unit no longer has and does not delete, and that another unit of the commit takes over. */
  readonly adoptedObjects?: readonly ObjectKey[];
  /**
   * Set if the commit changes none of the paths that the object watches. Lists the unit's inputs that the commit
   * changes outside those paths.
   */
  readonly unwatchedEdits?: readonly string[];
  /** Set for a what-if prediction, which is not reported as the unit's plan. No dry run is sent for it. */
  readonly isProbe?: true;
}

export interface GitOpsObject extends DeployerObject {
  /**
   * The first folder in this repository that the object refers to, whether or not it exists; empty if there is none.
   */
  readonly folder: string;
  /** The object that generates this one, if the file contains the generator instead of the object itself. */
  readonly generatedBy?: Value;
}

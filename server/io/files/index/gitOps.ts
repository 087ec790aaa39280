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
  /**
   * The location, as "FILE:LINE", of each entry in the object's list of ignored fields, such as Argo CD's
   * `ignoreDifferences`. Absent until the object's unit is rendered.
   */
  readonly ignoreLines?: readonly string[];
  /** Likewise, the location of the option that makes the deployer replace objects, such as `Replace=true`. */
  readonly replaceLine?: string;
  /** The repository's definitions of the project that the object belongs to; absent if it has none. */
  readonly writtenProjects?: readonly Value[];
  /** The repository's argocd-cm, or its flags for Flux. They count where the live ones were not read. */
  readonly writtenSettings?: Value;
}

/**
 * The effects that the other units of a commit have had by the time this unit is applied. Only the effects that change
 * this unit's prediction are recorded. If no property is set, the unit is predicted as if it were alone.
 */
export interface CommitView {
  /**
   * The `spec` that the unit's Flux or Argo CD object has in the cluster, if it differs from the `spec` in the file.
   */
  readonly spec?: Value | undefined;
  /**
   * The Git commit that the unit's source still points to. If set, the unit is rendered from that commit instead of the
   * working tree.
   */
  readonly sourceCommit?: string | undefined;
  /** The live versions of source objects and ConfigMaps that the unit reads. They replace the versions in the files. */
  readonly liveInputs?: readonly Value[];
  /**
   * The kind and name of each ConfigMap or Secret that supplies the unit's values or variables and that the commit
   * deletes.
   */
  readonly deletedInputs?: readonly string[];
  /**
   * The `data` that the cluster holds for each ConfigMap that supplies the unit's values or variables, by name. A
   * ConfigMap is listed only if that `data` differs from the file.
   */
  readonly storedData?: ReadonlyMap<string, Value>;
  /** The `spec` of the Argo CD AppProject that the unit belongs to. */
  readonly projectSpec?: Value | undefined;
  /**
   * Set if the commit changes the deployer object's source path to this folder. A different path in the live object is
   * then expected, and does not suggest that the object is meant for another cluster.
   */
  readonly changesFolder?: true;
  /**
   * The CRDs that are created or changed before the unit's other objects are applied. They replace the cluster's
   * schemas. `isOwn` means that the unit applies the CRD itself.
   */
  readonly crds?: readonly { readonly crd: Value; readonly isNew: boolean; readonly isOwn: boolean }[];
  /** The Namespaces that the commit creates before this unit is applied. */
  readonly namespaces?: readonly string[];
  /** See `PodPolicyChange`. */
  readonly podPolicies?: readonly (Omit<ObjectKey, "apiVersion"> & { readonly value: Value | undefined })[];
  /**
   * The objects that move from this unit to another unit of the commit. This unit no longer renders them, and does not
   * delete them.
   */
  readonly adoptedObjects?: readonly ObjectKey[];
  /**
   * The unit's input files that the commit changes outside the paths that the deployer watches (Argo CD's
   * `manifest-generate-paths`). Set only if the commit changes no watched path.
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

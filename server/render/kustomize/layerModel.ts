/** A tree of kustomizations as it was read from disk. */
import type { LocatedValue } from "../locatedValues.ts";

export type KustomizationFields = ReadonlyMap<string, LocatedValue>;

/** One kustomization in the tree, such as an overlay, a base or a component. */
export interface Layer {
  readonly file: string;
  /** The number that names the layer's folder in the sanitized copy; unique among layers and files. */
  readonly id: number;
  /** The kustomization's fields, with the deployer's edits. */
  readonly fields: KustomizationFields;
  /** True if the deployer's edits changed a field. */
  readonly isEdited: boolean;
  readonly isComponent: boolean;
  /** The nested kustomizations and manifest files, in the order in which the kustomization lists them. */
  readonly resources: readonly (Layer | ReferencedFile)[];
  readonly components: readonly Layer[];
  /** Patches, generator sources and other inputs, keyed by the path as written. */
  readonly inputs: ReadonlyMap<string, ReferencedFile>;
}

export interface ReferencedFile {
  readonly file: string;
  readonly id: number;
  readonly content: Buffer;
  readonly text: string;
  /** Empty unless kustomize reads the file as YAML. */
  readonly documents: readonly LocatedValue[];
}

export interface ReadOptions {
  /** The repository root. Nothing outside it is read. */
  readonly top: string;
  /** Unsaved texts by absolute path. */
  readonly open?: ReadonlyMap<string, string>;
  readonly overrides?: BuildOverrides;
  /** A kustomization may name files outside its own folder, as with `--load-restrictor=LoadRestrictionsNone`. */
  readonly loadsOutsideRoot?: boolean;
}

/** How a deployer builds a folder differently from `kubectl kustomize`. */
export interface BuildOverrides extends Pick<ReadOptions, "loadsOutsideRoot"> {
  /** The field of the deployer's object that names the folder to build. */
  readonly declaration: LocatedValue;
  /** Edits the folder's own kustomization. */
  edit(fields: KustomizationFields): KustomizationFields;
  /** Lists the resources for the kustomization that the deployer generates if the folder has none. */
  listResources?(): Promise<readonly string[]>;
  /** True if the deployer can build with `--enable-helm`. */
  readonly inflatesCharts?: boolean;
  /** True if the deployer passes the cluster's Kubernetes version and API versions to the charts in `helmCharts`. */
  readonly passesCapabilities?: boolean;
}

export function isLayer(resource: Layer | ReferencedFile): resource is Layer {
  return "inputs" in resource;
}

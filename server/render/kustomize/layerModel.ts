/** A tree of kustomizations as it was read from disk. */
import type { LocatedValue } from "../locatedValues.ts";

export type KustomizationFields = ReadonlyMap<string, LocatedValue>;

/** One kustomization. */
export interface Layer {
  readonly file: string;
  /** The layer's name in copies; unique among layers and files. */
  readonly id: number;
  /** The kustomization's fields, with the deployer's edits. */
  readonly fields: KustomizationFields;
  /** True if the deployer's edits changed a field. */
  readonly isEdited: boolean;
  readonly isComponent: boolean;
  /** In the order in which they are listed. */
  readonly resources: readonly (Layer | NamedFile)[];
  readonly components: readonly Layer[];
  /** Patches, generator sources and other inputs, keyed by the path as written. */
  readonly inputs: ReadonlyMap<string, NamedFile>;
}

export interface NamedFile {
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
  /** Where the deployer names the folder. */
  readonly at: LocatedValue;
  /** Edits the folder's own kustomization. */
  edit(fields: KustomizationFields): KustomizationFields;
  /** The resources of the kustomization that it generates where the folder has none. */
  listResources?(): Promise<readonly string[]>;
  /** True if the deployer can build with `--enable-helm`. */
  readonly inflatesCharts?: boolean;
  /** True if the deployer passes the cluster's version and APIs to those charts. */
  readonly passesCapabilities?: boolean;
}

export function isLayer(one: Layer | NamedFile): one is Layer {
  return "inputs" in one;
}

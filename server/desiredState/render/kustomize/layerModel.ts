/** A tree of kustomizations as it was read from disk. */

import path from "node:path";
import { collectReachable } from "../../../../shared/util/collections.ts";
import type { GitSource } from "../../../io/files/public.ts";
import type { DeclaredRelease } from "../declaredRelease.ts";
import { type LocatedValue, listItems } from "../locatedValues.ts";

export type KustomizationFields = ReadonlyMap<string, LocatedValue>;

/** One kustomization in the tree, such as an overlay, a base or a component. */
export interface KustomizeLayer {
  readonly file: string;
  /** The kustomization's fields, with the deployer's edits. */
  readonly fields: KustomizationFields;
  /** True if the deployer's edits changed a field. */
  readonly isEditedByDeployer: boolean;
  readonly isComponent: boolean;
  /** True if a resource of this layer or of a nested one is not available. */
  readonly isIncomplete: boolean;
  /** The nested kustomizations and manifest files, in the order in which the kustomization lists them. */
  readonly resources: readonly (KustomizeLayer | ReferencedFile)[];
  readonly components: readonly KustomizeLayer[];
  /** Patches, generator sources and other inputs, keyed by the path as written. */
  readonly inputs: ReadonlyMap<string, ReferencedFile>;
}

export interface ReferencedFile {
  readonly file: string;
  /** What kustomize reads. Its line ends may differ from those of `text`. */
  readonly content: Buffer;
  readonly text: string;
  /** Empty unless kustomize reads the file as YAML. */
  readonly documents: readonly LocatedValue[];
}

export interface KustomizeReadOptions {
  /** The repository root. Nothing outside it is read. */
  readonly top: string;
  readonly gitSource?: GitSource | undefined;
  /** Unsaved texts by absolute path. */
  readonly open?: ReadonlyMap<string, string>;
  /** Those of `open` that count even if the disk lacks them. */
  readonly restoredFiles?: readonly string[] | undefined;
  readonly overrides?: DeployerBuildOptions;
  /** See `RenderContext`. */
  readonly isBuiltByKubectl?: boolean;
  /** A kustomization may name files outside its own folder, as with `--load-restrictor=LoadRestrictionsNone`. */
  readonly loadsOutsideRoot?: boolean;
}

/** How a deployer builds a folder differently from `kubectl kustomize`. */
export interface DeployerBuildOptions extends Pick<KustomizeReadOptions, "loadsOutsideRoot"> {
  /** Is called for each entry of `helmCharts`, even if the build is then refused. */
  declareRelease?(release: DeclaredRelease): void;
  /** The field of the deployer's object that names the folder to build. */
  readonly declaration: LocatedValue;
  /** Edits the folder's own kustomization. */
  editKustomization(fields: KustomizationFields): KustomizationFields;
  /** Lists the resources for the kustomization that the deployer generates if the folder has none. */
  listResources?(): Promise<readonly string[]>;
  /** Set if the deployer always builds with plugins disabled. */
  readonly toolWithoutPlugins?: ToolWithoutPlugins;
  /** True if the deployer drops the unknown keys of the folder's own kustomization, and turns numbers into strings. */
  readonly rewritesKustomization?: boolean;
  /** True if the deployer can build with `--enable-helm`. */
  readonly inflatesCharts?: boolean;
  /** True if the deployer passes the cluster's Kubernetes version and API versions to the charts in `helmCharts`. */
  readonly passesCapabilities?: boolean;
}

export interface ToolWithoutPlugins {
  readonly name: string;
  /** How to have the tool decrypt files itself, if it can. */
  readonly decryptionAdvice?: string;
}

export function isLayer(resource: KustomizeLayer | ReferencedFile): resource is KustomizeLayer {
  return "inputs" in resource;
}

/** The items of these list fields. */
export function listEntries(fields: KustomizationFields, ...names: readonly string[]): readonly LocatedValue[] {
  return names.flatMap((name) => listItems(fields.get(name)));
}

/** The documents of the files among these resources or inputs. */
export function listDocuments(parts: Iterable<KustomizeLayer | ReferencedFile>): readonly LocatedValue[] {
  return [...parts].flatMap((part) => (isLayer(part) ? [] : part.documents));
}

/** All layers, each once, the outermost first. */
export function listKustomizeLayers(root: KustomizeLayer): ReadonlySet<KustomizeLayer> {
  return collectReachable([root], (layer) => [...layer.resources, ...layer.components].filter(isLayer));
}

/**
 * The folders and files of a tree. In the sanitized copy each is named by its index, which depends on nothing but the
 * tree.
 */
export function listTreePaths(layers: Iterable<KustomizeLayer>): readonly string[] {
  const paths = [...layers].flatMap(({ file, inputs, resources }) => [
    path.dirname(file),
    ...[...inputs.values(), ...resources].flatMap((part) => (isLayer(part) ? [] : part.file)),
  ]);
  return [...new Set(paths)];
}

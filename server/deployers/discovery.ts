/** The half of a deployer that finds what it applies and hands that to the renderers. */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { PrunePolicy } from "../../shared/ownership/applyPolicy.ts";
import type { ListedResource } from "../cluster/ports.ts";
import type { Declaration, DeclarationReader, Repository } from "../files/declarations.ts";
import type { Release } from "../render/helm/release.ts";
import type { BuildOverrides } from "../render/kustomize/layerModel.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import type { Rendering } from "../render/model.ts";
import type { RemoteSource } from "../sources/model.ts";
import type { ReleaseRequest } from "./applyUnit.ts";

export interface Discovery extends DeclarationReader {
  /** Whether `render` takes this declaration. */
  accepts(declaration: Declaration): boolean;
  /** `object`: the declaring object as it is built. Throws `Refused`. */
  render(declaration: Declaration, object: LocatedValue, workspace: UnitWorkspace): Promise<DeployedRendering>;
  /** For a deployer with objects that generate others. */
  readonly generator?: Generator;
  /** For a deployer whose objects may exist in the cluster only. */
  readonly live?: ListedResource & {
    /** Whether a live object certainly deploys from this repository, to its own cluster. */
    pointsAt(object: Value, repository: Repository): boolean;
  };
}

export interface Generator {
  accepts(object: Value): boolean;
  /** Selects from the live objects that it owns those that it no longer generates. */
  findUngenerated(generator: Value, owned: readonly Value[], repository: Repository): Promise<Ungenerated>;
  prunePolicy(generator: Value): PrunePolicy;
}

export interface Ungenerated {
  readonly certain: readonly Value[];
  readonly possible: readonly Value[];
}

export interface DeployedRendering {
  readonly rendering: Rendering;
  readonly release?: Release;
}

/** What a deployer may read and run for one unit. Every file that is read becomes an input of the unit. The methods throw `Refused`. */
export interface UnitWorkspace {
  readonly repository: Repository;
  /** Unsaved texts by absolute path. */
  readonly unsavedTexts: ReadonlyMap<string, string>;
  /** A `${…}` that is left in the declaring object is a variable whose value is unknown. */
  readonly hasUnknownVariables: boolean;
  /** Reads a file; undefined if it does not exist. `top` is the root of the repository or checkout that must contain it. */
  readText(file: string, top: string): Promise<string | undefined>;
  /** The whole text of the file in which a value is written. */
  getFileText(part: LocatedValue): string;
  /** Finds an object that the declaring one refers to: in the parent units' builds, else the nearest in the repository. */
  findObject(kind: string, name: string, namespace: string | undefined): Promise<LocatedValue | undefined>;
  /** The path of a remote source in the cache. */
  resolveRemote(source: RemoteSource, at: LocatedValue): Promise<string>;
  /** `generated`: files that exist only for this build. */
  buildKustomization(source: SourceFolder, overrides: BuildOverrides, generated?: ReadonlyMap<string, string>): Promise<Rendering>;
  renderChart(release: ReleaseRequest): Promise<Required<DeployedRendering>>;
}

/** A folder of this repository or of a fetched one. */
export interface SourceFolder {
  readonly folder: string;
  readonly top: string;
  readonly remote?: RemoteSource;
}

/**
 * The catalog finds the apply units of a workspace and renders them. It hides the deployers and renderers from the
 * layers above.
 */

import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import type { ListableCustomResource, ObjectList } from "../../io/cluster/ports.ts";
import type { WorkspaceFiles } from "../../io/files/public.ts";
import type { ApplyUnit, ReleaseRequest } from "../deployers/applyUnit.ts";
import type { LastReleaseRead, RenderContext } from "../render/renderer.ts";
import type { KeptParents } from "./keptParents.ts";
import type { ChartClusterLookup, RenderedUnit } from "./renderings.ts";

/** Lists all objects of a kind in the file's target cluster. */
export type ListLiveObjects = (file: string, resource: ListableCustomResource) => Promise<ObjectList>;

export interface UnitRenderContext extends RenderContext {
  /** Caches the renderings of parent units across runs. */
  readonly parents?: KeptParents | undefined;
  /**
   * Set while a unit is built only to supply a ConfigMap or Secret to another unit. It then reads its own inputs as
   * written, without building their providers, which prevents cycles.
   */
  readonly isProviding?: true;
}

export interface DiscoveryContext extends UnitRenderContext {
  readonly listLiveObjects?: ListLiveObjects;
}

export interface UnitCatalog {
  /**
   * Sets the lookup that charts use to query their cluster. It is set later because the catalog is created before the
   * session or service that knows the clusters.
   */
  setChartClusterLookup(targets: ChartClusterLookup, readOpenRelease?: UnitReleaseReader): void;
  /**
   * Adds to the index the units that are visible only in a build or in the cluster, and resolves to true if the index
   * changed. Call it after refreshing the index.
   */
  discover(context: DiscoveryContext): Promise<boolean>;
  /**
   * Finds the cluster's only release of a chart. For a packed or remote chart, the request's name is used as the
   * chart's name.
   */
  findOnlyRelease(request: ReleaseRequest, context: UnitRenderContext): Promise<HelmRelease | undefined>;
  /** Returns one unavailable unit for each path that could not be indexed, for example because of a size limit. */
  findUnindexedUnits(): readonly ApplyUnit[];
  /**
   * The units that take a file as input, narrowed by `.field-ownership.yaml`; none for a manifest that kubectl applies
   * as written. Reads only the index, so that it is cheap for thousands of files.
   */
  findUnitsUsing(file: string): readonly ApplyUnit[];
  /** Like `findUnitsUsing`, but ignores the choice of overlay. */
  findAllUnitsUsing(file: string): readonly ApplyUnit[];
  /** The units of all Flux and Argo CD objects that are written in the repository. */
  listDeployedUnits(): readonly ApplyUnit[];
  findDeployedUnitsNamed(name: string): readonly ApplyUnit[];
  /**
   * The units that refer to an object in the file by its kind and name, for values or a source. Reads only the index.
   */
  findUnitsReferringTo(file: string): readonly ApplyUnit[];
  /** The units that a file declares as it is written: its Flux and Argo CD objects, or a helmfile's releases. */
  findUnitsDeclaredIn(file: string, text: string): Promise<readonly ApplyUnit[]>;
  /** Like `findUnitsDeclaredIn`, but only for a file that lists units and is not a manifest. */
  findUnitsListedIn(file: string, text: string): Promise<readonly ApplyUnit[]>;
  /** The units that the objects of a rendered unit declare. */
  findChildUnits(parent: RenderedUnit): Promise<readonly ApplyUnit[]>;
  /**
   * Renders a unit. Bad input never rejects: `rendering.refusal` says why there are no objects. Calls with the same
   * `open` map share the renderings of parent units.
   */
  render(unit: ApplyUnit, context: UnitRenderContext): Promise<RenderedUnit>;
}

export interface Workspace {
  readonly files: WorkspaceFiles;
  readonly catalog: UnitCatalog;
}

/** `RenderContext.readLastRelease` for the units of open files. */
export type UnitReleaseReader = (unit: ApplyUnit, release: HelmRelease) => Promise<LastReleaseRead | undefined>;

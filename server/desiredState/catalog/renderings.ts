/** Rendered units, and the editor's queries about them. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import type { InstalledRelease } from "../../../shared/ownership/owners/installedReleases.ts";
import type { HelmCapabilities } from "../../io/cluster/ports.ts";
import type { DeployerObject, FileRole } from "../../io/files/public.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { UnitFindingDraft } from "../deployers/unitRuleFinding.ts";
import type { DeclaredRelease } from "../render/declaredRelease.ts";
import type { LookupRequest } from "../render/helm/model.ts";
import type { Release } from "../render/helm/release.ts";
import { readKustomizationTree } from "../render/kustomize/layers.ts";
import { canRenderWithoutRemotes } from "../render/kustomize/renderer.ts";
import { RenderError, type Rendering, type RenderProblem } from "../render/model.ts";
import type { RenderContext } from "../render/renderer.ts";
import type { ObjectInCluster } from "./innerUnits.ts";

/** Provides what a chart needs to know about its unit's target cluster. */
export interface ChartClusterLookup {
  findCapabilities(unit: ApplyUnit): Promise<HelmCapabilities>;
  /**
   * Returns the namespace of a release that the helm CLI installs. Helm takes it from a flag or the kubeconfig context.
   */
  findNamespace(unit: ApplyUnit, release: string): Promise<string | undefined>;
  /** Lists the releases in the unit's namespace if one is configured, and else in its whole cluster. */
  listReleases(unit: ApplyUnit): Promise<readonly InstalledRelease[] | undefined>;
  /** Whether the release exists; undefined if that is unknown. */
  hasRelease(unit: ApplyUnit, release: HelmRelease): Promise<boolean | undefined>;
  /** Answers a `lookup` of the release's chart; see `LookupReader`. */
  readLookup(unit: ApplyUnit, release: HelmRelease, request: LookupRequest): Promise<Value | undefined>;
}

export interface OpenFileUnitQueries {
  /** Whether a file may be a source of a rendered unit. */
  isUnitInput(file: string, role: FileRole["kind"]): boolean;
  /** Call when anything but an open text may have changed. */
  forgetRenderings(): void;
  /**
   * Returns the unit of each file in `paths`, leaving out files that belong to no unit. `paths` defaults to all keys of
   * `textsByPath`, whose texts override the files on disk.
   */
  findUnitsByFile(
    textsByPath: ReadonlyMap<string, string>,
    paths?: readonly string[],
  ): Promise<ReadonlyMap<string, UnitLookup>>;
  /**
   * Returns the units that each file configures, including those that could not be rendered. Each rendering is reduced
   * to the objects that the file affects, except for a chart.
   */
  findUnitsConfiguredBy(
    textsByPath: ReadonlyMap<string, string>,
  ): Promise<ReadonlyMap<string, readonly RenderedUnit[]>>;
  /**
   * Returns the unit that applies each of these plain manifests with others. A manifest is left out unless it has one
   * such unit, which renders and has at most `maxObjects`.
   */
  findEnclosingUnits(
    textsByPath: ReadonlyMap<string, string>,
    paths: readonly string[],
    maxObjects: number,
  ): Promise<ReadonlyMap<string, RenderedUnit>>;
  /** Renders everything that a deployer object applies, using these texts; undefined if the result is incomplete. */
  appliedBy(deployer: DeployerObject, textsByPath: ReadonlyMap<string, string>): Promise<RenderedUnit | undefined>;
}

/** The unit that a file belongs to, or why that is unknown. */
export type UnitLookup = (RenderedUnit | UnresolvedUnit) & { readonly innerUnits?: readonly RenderedInnerUnit[] };

/**
 * An overlay that other overlays include. The file also belongs to this overlay if the live objects show that the
 * overlay is applied directly.
 */
export interface RenderedInnerUnit extends RenderedUnit {
  isAppliedAlone(objects: readonly ObjectInCluster[]): boolean;
}

interface UnresolvedUnit {
  readonly problem: string;
  readonly folders: RenderedUnit["folders"];
  /** The units that the file may belong to. Set if none of them is chosen, or if the only one could not be rendered. */
  readonly candidates?: readonly RenderedUnit[];
}

export interface RenderedUnit {
  readonly unit: ApplyUnit;
  /** The display name, such as "overlays/prod", or the Flux or Argo CD object's name if it is unique. */
  readonly name: string;
  /** The path of the kustomization file. It need not exist if Flux or Argo CD applies the folder. */
  readonly path: string;
  /** The Flux or Argo CD object that applies the unit, as rendered by its parent unit. */
  readonly deployer: DeployerObject | undefined;
  /** The Helm release, if the unit renders a chart. */
  readonly release?: Release;
  /** The releases that the deployer object declares, even if they were not rendered. */
  readonly declaredReleases?: readonly DeclaredRelease[];
  readonly rendering: Rendering;
  /**
   * The objects that its deployer looked up, such as its source, by kind and name. The value is undefined if none was
   * found.
   */
  readonly referencedObjects?: ReadonlyMap<string, Value | undefined>;
  /** The files that the deployer reads itself rather than through Helm or kustomize, even those in a chart's folder. */
  readonly deployerInputs?: ReadonlySet<string>;
  /** Findings about the deployer object that need the whole rendering, such as an ignore rule that matches nothing. */
  readonly deployerFindings?: readonly UnitFindingDraft[];
  /** Set if a source is a tag or commit of this repository, which edits in the working tree do not change. */
  readonly isPinned?: true;
  /** How many of the unit's objects `OpenFileUnitQueries.findUnitsConfiguredBy` removed from the rendering. */
  readonly omittedObjectCount?: number;
  /** Returns the names of the other units that also use `file`, one of this unit's inputs. */
  listOtherUnitNamesUsing(file: string): readonly string[];
  /** Returns the other units that an edit of `file` may reach: its users, and those that a generator in it makes. */
  listOtherUnitsUsing(file: string): readonly (Pick<RenderedUnit, "name" | "renderEdited"> & { readonly id: string })[];
  /**
   * Whether `file` is also included by an overlay that no deployer applies. Such an overlay is not listed as a unit of
   * a file that a deployer applies.
   */
  isUsedByUndeployedOverlay(file: string): boolean;
  /** Renders the whole unit again, to try an edit before it is offered. */
  renderEdited(edits: UnitEdits): Promise<RenderedUnit>;
  /**
   * The paths that identify the units that the file may belong to. Each is a folder, or the file of a Flux or Argo CD
   * object if several such objects apply the same folder.
   */
  readonly folders: readonly string[];
  /** The entry of `folders` that identifies this unit. */
  readonly chosen?: string;
}

/** Whether a render with `trace: "fields"` would locate no more. A post-renderer's build says nothing of its chart. */
export function isFullyTraced({ release, rendering }: RenderedUnit): boolean {
  return release === undefined && rendering.isFullyTraced === true;
}

export interface UnitEdits extends Required<Pick<RenderContext, "trace">>, Pick<RenderContext, "restoredFiles"> {
  /** The new texts of the edited files, by path. Under `flagValuesName`, the values that flags are to pass. */
  readonly texts: ReadonlyMap<string, string>;
}

/** Lists a kustomization's file and all files that it references, or returns why it can't be read. */
export async function listKustomizationFiles(
  folder: string,
  rootFolder: string,
): Promise<{ readonly files: readonly string[] } | { readonly problem: string; readonly code: RenderProblem["code"] }> {
  try {
    const { root, files, leftOut } = await readKustomizationTree(folder, { top: rootFolder });
    return leftOut === undefined || canRenderWithoutRemotes(root)
      ? // A generator may read a binary file, which is no input to check.
        { files: [...files].flatMap(([file, text]) => (text.includes("\0") ? [] : file)) }
      : { problem: leftOut.refusal.message, code: "remote" };
  } catch (error) {
    if (error instanceof RenderError) return { problem: error.refusal.message, code: error.refusal.code };
    throw error;
  }
}

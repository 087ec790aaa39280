/** Rendered units, and the editor's queries about them. */
import type { Capabilities } from "../cluster/ports.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { FileRole } from "../files/files.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { Release } from "../render/helm/release.ts";
import { readLayers } from "../render/kustomize/layers.ts";
import { standsAlone } from "../render/kustomize/renderer.ts";
import { type Refusal, Refused, type Rendering } from "../render/model.ts";

/** What a chart is told of the cluster that its unit goes to. */
export interface ChartTargets {
  findCapabilities(unit: ApplyUnit): Promise<Capabilities>;
  /** For a release of the helm command, which takes it from a flag or the context. */
  findNamespace(unit: ApplyUnit, release: string): Promise<string | undefined>;
}

export interface ChartTargetConsumer {
  /** Sets how charts learn of their unit's cluster. The catalog exists before the session or service that may ask one. */
  useChartTargets(targets: ChartTargets): void;
}

export interface Renderings extends Partial<ChartTargetConsumer> {
  /** Whether a file may be a part of something that is rendered. */
  isPart(file: string, role: FileRole["kind"]): boolean;
  /** By path, for each of these files that is applied as part of something; their texts are read as they are here. */
  of(files: ReadonlyMap<string, string>): Promise<ReadonlyMap<string, PartOf>>;
  /** The units that each file configures, refused ones included. Except in a chart, only the objects that the file affects are kept. */
  setIn?(files: ReadonlyMap<string, string>): Promise<ReadonlyMap<string, readonly RenderedUnit[]>>;
  /** All that a Flux Kustomization or Argo CD Application applies, with these texts; undefined where not all of it is known. */
  appliedBy?(deployer: DeployerObject, files: ReadonlyMap<string, string>): Promise<RenderedUnit | undefined>;
}

/** What a file is a part of; or why that is unknown. */
export type PartOf = RenderedUnit | UnresolvedPart;

interface UnresolvedPart {
  readonly problem: string;
  readonly folders: RenderedUnit["folders"];
  /** The units that could be meant, where none is chosen. */
  readonly candidates?: readonly RenderedUnit[];
}

export interface RenderedUnit {
  readonly unit: ApplyUnit;
  /** "overlays/prod"; the name of the Flux or Argo CD object, where that is not that of another too. */
  readonly name: string;
  /** Path of its kustomization, which need not be there where Flux or Argo CD apply the folder. */
  readonly path: string;
  /** The deployer's object as it is built. */
  readonly by: DeployerObject | undefined;
  /** The release, where it renders a chart. */
  readonly release?: Release;
  readonly rendering: Rendering;
  /** How many of the unit's objects `Renderings.setIn` removed from the rendering. */
  readonly omittedObjects?: number;
  /** The names of the other units that take one of its files. */
  findOtherUnits(file: string): readonly string[];
  /** All that the file may be applied as part of: folders, or files of Flux and Argo CD objects that apply the same folder. */
  readonly folders: readonly string[];
  /** The one of them that this is. */
  readonly chosen?: string;
}

/** All files that a kustomization reaches, itself included; or why it can't be read. */
export async function filesOfKustomization(
  folder: string,
  top: string,
): Promise<{ readonly files: readonly string[] } | { readonly problem: string; readonly code: Refusal["code"] }> {
  try {
    const { root, files, leftOut } = await readLayers(folder, { top });
    return leftOut === undefined || standsAlone(root) ? { files: [...files.keys()] } : { problem: leftOut.refusal.message, code: "remote" };
  } catch (error) {
    if (error instanceof Refused) return { problem: error.refusal.message, code: error.refusal.code };
    throw error;
  }
}

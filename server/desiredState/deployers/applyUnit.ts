/**
 * An apply unit describes one apply operation: the manifests it sends, the tool that sends them, and the destination.
 * It is plain data: discovering a unit does not render it.
 */

import path from "node:path";
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { NextStep } from "../../../shared/ownership/model/nextStep.ts";
import { type ApplyDeclaration, type GitOpsObject, getDisplayName, toSlashes } from "../../io/files/public.ts";
import type { Release } from "../render/helm/release.ts";

export interface ApplyUnit {
  /**
   * Identifies the unit in its repository. It holds no absolute path, so shards and fingerprints agree between
   * checkouts.
   */
  readonly id: string;
  /** The name shown to users: "overlays/prod", or the name of a release or an Application. */
  readonly name: string;
  /** Where a release is installed, as in "prod/shop". Set only if another release has the same name. */
  readonly place?: string | undefined;
  readonly tool: "kubectl" | "helm" | "flux" | "argo" | "helmfile";
  readonly source: UnitSource;
  /**
   * Where the unit is declared: its deployer object, kustomization or Chart.yaml. Findings without a better location
   * are reported here.
   */
  readonly declaredAt: SourceLocation;
  /**
   * The Flux or Argo CD object that applies the unit. Once the unit is rendered, this is that object as built, not as
   * written.
   */
  readonly deployer?: GitOpsObject;
  /**
   * The declaration from which a deployer renders the unit, if one does. `source` then holds only what the repository
   * index knows about the unit's source.
   */
  readonly declaration?: ApplyDeclaration;
  /** The unit whose build generates or patches the object that declares this unit. */
  readonly parent?: ApplyUnit;
  /**
   * Marks the initial install of a folder or chart that afterwards applies itself through GitOps. Such a unit only
   * serves as a parent and is not planned.
   */
  readonly isBootstrap?: true;
}

/** A release whose namespace may be unset; it then comes from `.field-ownership.yaml`. */
export type ReleaseRequest = Omit<Release, "namespace"> & { readonly namespace: string | undefined };

export type UnitSource =
  /** Manifests that are applied as they are written. */
  | { readonly kind: "files"; readonly files: readonly string[] }
  /** A folder with a kustomization, or one for which the deployer generates it. */
  | { readonly kind: "kustomization"; readonly folder: string }
  | { readonly kind: "chart"; readonly release: ReleaseRequest }
  /** A folder of another repository. */
  | { readonly kind: "remote" }
  /** A source that is deployed but cannot be rendered locally, with the reason. */
  | ({ readonly kind: "unavailable" } & NotCheckedReason);

/** Why something was not checked, and what the user can do about it. */
export interface NotCheckedReason {
  /** Callers switch on this, never on the text of `reason`. */
  readonly cause: GapCause;
  /** If known, the only kinds of objects that are affected. */
  readonly kinds?: readonly string[];
  /**
   * The deleted generators, such as ApplicationSets, whose generated objects are not known. Set only if nothing else is
   * missing, so that listing those objects in the cluster can close the gap.
   */
  readonly unlistedGenerators?: readonly { readonly name: string; readonly managedCount: number }[];
  readonly reason: string;
  readonly nextStep?: NextStep;
}

export interface SourceLocation {
  /** An absolute path; for a text that is not on disk, its name or URI. */
  readonly file: string;
  /** Offsets in the file's text. */
  readonly range: Range;
}

/** Creates the apply unit for `kubectl apply -f FILES`. `name` is relative to the repository. */
export function createFilesUnit(files: readonly string[], name: string): ApplyUnit {
  const declaredAt = locateFileStart(files[0] ?? name);
  return { id: `files:${name}`, name, tool: "kubectl", source: { kind: "files", files }, declaredAt };
}

/** Creates one unit of plain manifests, named after its only file, or else after the folder of its first file. */
export function createPlainFilesUnit(files: readonly string[], repositoryRoots: readonly string[]): ApplyUnit {
  const [first = ""] = files;
  if (!path.isAbsolute(first)) return createFilesUnit(files, first);
  return createFilesUnit(
    files,
    getRepositoryRelativeName(files.length === 1 ? first : path.dirname(first), repositoryRoots),
  );
}

export function getRepositoryRelativeName(file: string, repositoryRoots: readonly string[]): string {
  return toSlashes(getDisplayName(file, repositoryRoots)) || ".";
}

export function locateFileStart(file: string): SourceLocation {
  return { file, range: { start: 0, end: 0 } };
}

/** The unit's name, with what tells it from a namesake. */
export function getUnitLabel({ name, place }: Pick<ApplyUnit, "name" | "place">): string {
  return place === undefined ? name : `${name} in ${place}`;
}

export interface ReleaseLocation {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly context?: string | undefined;
}

/** Computes `ApplyUnit.place`. It has the context only if that of a namesake differs. */
export function findReleasePlace(release: ReleaseLocation, others: readonly ReleaseLocation[]): string | undefined {
  const differsIn = (key: "namespace" | "context"): boolean =>
    others.some((other) => other.name === release.name && other[key] !== release[key]);
  if (differsIn("context")) return [release.context, release.namespace].filter(Boolean).join("/") || undefined;
  return differsIn("namespace") ? release.namespace : undefined;
}

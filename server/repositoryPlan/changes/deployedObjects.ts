/**
 * Lists what one revision of a unit deploys, as far as its files show: the rendered objects, and the written ones that
 * the build lacks.
 */

import { mergeValues, stringAt } from "../../../shared/fieldpath/value.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { uniqueById } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { type DeclaredRelease, type Release, toDeclaredRelease } from "../../desiredState/render/public.ts";
import { buildUnit, getOrAddSelection, type UnitTree } from "../selection/unitTree.ts";
import { listMissingObjects } from "../simulation/baseGaps.ts";
import { isHookOfUnit, type ObjectVersion, toVersion } from "./objectVersions.ts";
import { listWrittenObjects, type WrittenObject } from "./writtenObjects.ts";

/**
 * An object of a unit. `key` has the namespace that it gets in the cluster, and `file` is a path in the unit's tree.
 */
export interface DeployedObject extends ObjectVersion {
  readonly origin: "rendered" | "written" | "template";
  /** See `RenderedObject.hiddenIdentity`. */
  readonly hiddenIdentity?: string | undefined;
}

export interface UnitContent {
  /** The unit, with its deployer object as built. */
  readonly unit: ApplyUnit;
  readonly release: Release | undefined;
  /** The releases that it declares, rendered or not. */
  readonly releases: readonly DeclaredRelease[];
  /** Hooks are left out, since no inventory has them. */
  readonly objects: readonly DeployedObject[];
  readonly children: readonly ApplyUnit[];
  /**
   * `partial`: the build lacks a part. `unbuilt`: it gave nothing. `fails`: the deployer cannot build it either, so
   * there are no objects.
   */
  readonly outcome: "complete" | "partial" | "unbuilt" | "fails";
}

export async function readUnitContent(tree: UnitTree, declaredUnit: ApplyUnit): Promise<UnitContent> {
  const { rendered, children } = await buildUnit(tree, { ...getOrAddSelection(tree, declaredUnit), isWhole: true });
  const { unit = declaredUnit, release, rendering } = rendered ?? {};
  if (rendering?.refusal?.failure !== undefined)
    return { unit, release, releases: [], objects: [], children: [], outcome: "fails" };
  const isUnbuilt = rendered === undefined || rendering?.refusal !== undefined;
  const outcome = isUnbuilt ? "unbuilt" : listMissingObjects(rendered).length > 0 ? "partial" : "complete";
  const renderedObjects = (rendering?.objects ?? []).map(({ value, sources, hiddenIdentity }) => ({
    ...toVersion(value, sources.get("")?.file),
    hiddenIdentity,
  }));
  // A unit that is pinned to a tag or commit does not deploy the files of this tree, so they are not read.
  const lacksObjects = (isUnbuilt || (rendering?.leftOut ?? []).length > 0) && !rendered?.isPinned;
  const leftOut = lacksObjects ? selectLeftOut(await listWrittenObjects(tree, unit, isUnbuilt), renderedObjects) : [];
  const leftOutFiles = [...new Set(leftOut.flatMap(({ file, isTemplate }) => (isTemplate ? [] : file)))];
  const leftOutChildren = leftOutFiles.flatMap((file) => listUnitsDeclaredIn(tree, file));

  const defaultNamespace = release?.namespace ?? findDefaultNamespace(unit);
  const releases = rendered?.declaredReleases ?? (release ? [toDeclaredRelease(release, rendering?.refusal)] : []);
  const objects = [
    ...renderedObjects.map((object): DeployedObject => ({ ...object, origin: "rendered" })),
    ...leftOut.map((object): DeployedObject => ({ ...object, origin: object.isTemplate ? "template" : "written" })),
  ];
  return {
    unit,
    release,
    releases: releases.map((declared) => ({ ...declared, namespace: declared.namespace ?? defaultNamespace })),
    objects: objects
      .filter(({ value }) => !isHookOfUnit(unit, value))
      .map((object) => withDefaultNamespace(object, defaultNamespace)),
    children: uniqueById([...children, ...leftOutChildren]),
    outcome,
  };
}

/**
 * Selects the written objects that the build lacks. A patch can rename an object, so a file counts as rendered if the
 * build has as many objects of each kind from it.
 */
function selectLeftOut(
  written: readonly WrittenObject[],
  rendered: readonly ObjectVersion[],
): readonly WrittenObject[] {
  const getOrigin = ({ key, file }: ObjectVersion): string => `${key.kind} ${file}`;
  const renderedByOrigin = groupBy(rendered, getOrigin);
  return [...groupBy(written, getOrigin)].flatMap(([origin, objects]) => {
    const built = renderedByOrigin.get(origin) ?? [];
    const builtNames = new Set(built.map(({ key }) => key.name));
    return built.length >= objects.length ? [] : objects.filter(({ key }) => !builtNames.has(key.name));
  });
}

function listUnitsDeclaredIn({ files, catalog }: UnitTree, file: string): readonly ApplyUnit[] {
  const namesakes = files.index.findDeclaredIn(file).flatMap(({ name }) => catalog.findDeployedUnitsNamed(name));
  return namesakes.filter(({ declaredAt }) => declaredAt.file === file);
}

function findDefaultNamespace({ source, deployer }: ApplyUnit): string | undefined {
  const releaseNamespace = source.kind === "chart" ? source.release.namespace : undefined;
  return releaseNamespace ?? stringAt(deployer?.value, "spec", "destination", "namespace");
}

function withDefaultNamespace(object: DeployedObject, namespace: string | undefined): DeployedObject {
  if (namespace === undefined || object.key.namespace !== undefined) return object;
  const { key, value } = toVersion(
    mergeValues(object.value, new Map([["metadata", new Map([["namespace", namespace]])]])),
    object.file,
  );
  return key.namespace === undefined ? object : { ...object, key, value };
}

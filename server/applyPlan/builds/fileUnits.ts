/** The units of an open file: those that apply it, and those that it configures or declares. */

import type { RenderedInnerUnit, RenderedUnit, UnitLookup } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, createFilesUnit } from "../../desiredState/deployers/public.ts";
import { hasFieldSetInFile, type RenderedObject } from "../../desiredState/render/public.ts";
import { hasSameElements, isSameJson } from "../../io/caching/graph.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { serializeRendering } from "./buildFiles.ts";

export interface UnitBuild extends RenderedUnit {
  /** The hidden file that holds the rendered text. */
  readonly file: OpenFile;
  /** Returns the URI of the open file at a path. */
  readonly findOpenFileUri: (path: string) => string | undefined;
  /**
   * The path of the `.field-ownership.yaml` that sets the chart's version. Set only if the editor shows no findings for
   * that file. The findings that belong there are then shown in the values files.
   */
  readonly unopenedProjectConfigPath?: string | undefined;
}

/**
 * - `applies`: the unit applies the file.
 * - `candidate`: it is one of several that may. See `maxObjectsForVerdict` for what its build has.
 * - `encloses`: it applies the file as it is written, with others. Its build serves only the verdict.
 * - `configures`: a Flux or Argo CD object or a release entry in the file sets fields of the unit's objects.
 * - `declares`: the file names the unit, whose objects are in other files. It is not rendered.
 * - `unindexed`: it stands for a path that the repository index left out, where any file may have an unknown unit.
 */
export type UnitRelation = "applies" | "candidate" | "encloses" | "configures" | "declares" | "unindexed";

/** A unit that uses an open file. If the unit has no `build`, the file's plans report it as not checked. */
export interface FileUnit extends Partial<Pick<RenderedInnerUnit, "isAppliedAlone">> {
  readonly unit: ApplyUnit;
  readonly relation: UnitRelation;
  readonly build?: UnitBuild;
  /** The unit's rendering, if rendering failed or omitted every object that the file affects. */
  readonly failed?: RenderedUnit;
  /** Why it is not known how the file is applied. */
  readonly problem?: string;
  /** Set if another candidate applies the same live objects, so that the cluster runs at most one of them. */
  readonly isRival?: boolean;
}

/** The unit of a file that is applied as it is written, or whose real unit is unknown. */
export function createSingleFileUnit(fileName: string): ApplyUnit {
  return createFilesUnit([fileName], fileName.replace(/^.*[\\/]/, ""));
}

export function isOwnUnit({ relation }: FileUnit): boolean {
  return relation === "applies" || relation === "candidate";
}

/** Lists the builds of the units that have one of these relations, or of all units. */
export function listBuilds(units: readonly FileUnit[], ...relations: readonly UnitRelation[]): readonly UnitBuild[] {
  return units.flatMap(({ build, relation }) =>
    build && (relations.length === 0 || relations.includes(relation)) ? build : [],
  );
}

export function listRivalBuilds(units: readonly FileUnit[]): readonly UnitBuild[] {
  return listBuilds(units.filter(({ isRival }) => isRival));
}

/** Returns the reason why no single build is known to apply the file, even though the file is an input of a unit. */
export function findUnitProblem(units: readonly FileUnit[]): string | undefined {
  return units.find(({ problem }) => problem !== undefined)?.problem;
}

export function areSameUnits(before: readonly FileUnit[], after: readonly FileUnit[]): boolean {
  const describe = ({ unit, relation, problem, failed }: FileUnit): unknown => [
    [unit.id, relation, problem],
    failed && [failed.rendering.refusal, failed.rendering.leftOut, failed.omittedObjectCount],
  ];
  return (
    isSameJson(before.map(describe), after.map(describe)) &&
    before.every(({ build }, index) => isSameBuild(build, after[index]?.build))
  );
}

/**
 * Whether two builds have the same source texts, options and output. The same files render differently for another
 * cluster or chart.
 */
function isSameBuild(before: UnitBuild | undefined, after: UnitBuild | undefined): boolean {
  if (before === undefined || after === undefined) return before === after;
  const describe = ({
    name,
    chosen,
    omittedObjectCount,
    unopenedProjectConfigPath,
    folders,
    release,
    rendering,
  }: UnitBuild): unknown => [
    // Compare these too, since they can change when more units that use the file are discovered later.
    [name, folders, chosen, omittedObjectCount],
    // A new revision or a new entry can change where the values come from, and leave the output as it is.
    [release?.rules, rendering.storedValues, rendering.droppedValues],
    [
      unopenedProjectConfigPath,
      rendering.hasPendingEdits,
      rendering.leftOut,
      rendering.possibleFailures,
      rendering.staleSources,
      rendering.requiredObjects,
    ],
  ];
  const oldFiles = before.rendering.files;
  const newFiles = after.rendering.files;
  return (
    before.file === after.file &&
    isSameJson(describe(before), describe(after)) &&
    oldFiles.size === newFiles.size &&
    [...oldFiles].every(([file, text]) => newFiles.get(file) === text) &&
    serializeRendering(before.rendering) === serializeRendering(after.rendering)
  );
}

/** Opens the build of a rendered unit. With `partOfPath`, the build belongs to that file, and is analyzed by itself. */
export type BuildOpener = (renderedUnit: RenderedUnit, partOfPath?: string) => UnitBuild;

/**
 * The most objects that are read only to complete the verdict of an open file. Beyond that, the build of a candidate
 * has only the objects that the file contributes to, and its plan has a gap for the others.
 */
export const maxObjectsForVerdict = 100;

export function toOwnUnits(lookup: UnitLookup, path: string, openBuild: BuildOpener): readonly FileUnit[] {
  const overlays = [...(lookup.innerUnits ?? []), ...(("problem" in lookup && lookup.candidates) || [])];
  const objectCount = overlays.reduce((count, { rendering }) => count + rendering.objects.length, 0);
  function openCandidate(candidate: RenderedUnit): UnitBuild {
    const isWhole = candidate.release !== undefined || objectCount <= maxObjectsForVerdict;
    const kept = isWhole ? candidate : keepObjects(candidate, (object) => hasFieldSetInFile(object, path));
    const omittedObjectCount = candidate.rendering.objects.length - kept.rendering.objects.length;
    return openBuild({ ...kept, omittedObjectCount }, path);
  }
  const innerUnits = (lookup.innerUnits ?? []).map((inner): FileUnit => {
    const { unit, isAppliedAlone } = inner;
    return { relation: "candidate", unit, isAppliedAlone, build: openCandidate(inner) };
  });
  if (!("problem" in lookup))
    return [{ relation: "applies", unit: lookup.unit, build: openBuild(lookup) }, ...innerUnits];
  const { problem, candidates = [] } = lookup;
  const relation = candidates.length > 1 ? "candidate" : "applies";
  const units = candidates.map((candidate): FileUnit => {
    const { unit, rendering } = candidate;
    if (rendering.refusal !== undefined) return { relation, unit, problem, failed: candidate };
    return { relation, unit, problem, build: openCandidate(candidate) };
  });
  if (units.length === 0) units.push({ relation, unit: createSingleFileUnit(path), problem });
  return [...units, ...innerUnits];
}

/** All open manifests of the unit share its build. */
export function toEnclosingUnits(rendered: RenderedUnit | undefined, openBuild: BuildOpener): readonly FileUnit[] {
  if (rendered === undefined) return [];
  return [{ relation: "encloses", unit: rendered.unit, build: openBuild({ ...rendered, omittedObjectCount: 0 }, "") }];
}

export function toConfiguredUnits(
  renderedUnits: readonly RenderedUnit[],
  path: string,
  openBuild: BuildOpener,
): readonly FileUnit[] {
  return renderedUnits.flatMap((renderedUnit): FileUnit | readonly never[] => {
    const { unit, rendering } = renderedUnit;
    if (needsBuild(renderedUnit)) return { relation: "configures", unit, build: openBuild(renderedUnit, path) };
    return (rendering.refusal ?? rendering.leftOut) === undefined
      ? []
      : { relation: "configures", unit, failed: renderedUnit };
  });
}

/**
 * Whether a rendered unit needs a build. A chart needs one even if it renders no objects, since its upgrade deletes the
 * objects of the last release. A unit also needs one if it has required objects, which must be read from the cluster.
 */
function needsBuild({ rendering, release, deployerFindings = [] }: RenderedUnit): boolean {
  return (
    rendering.refusal === undefined &&
    (rendering.objects.length > 0 ||
      release !== undefined ||
      deployerFindings.length > 0 ||
      "requiredObjects" in rendering)
  );
}

export function toCandidates(units: readonly FileUnit[]): readonly FileUnit[] {
  const names = listBuilds(units).map(({ name }) => name);
  return units.map((unit) => ({ ...unit, relation: "candidate", problem: `it is part of ${names.join(", ")}` }));
}

/**
 * Lists the values to compare by reference to detect a change of the unit. At least one of them is replaced whenever
 * the unit changes.
 */
export function listUnitParts({ unit, relation, problem, build, failed, isRival }: FileUnit): readonly unknown[] {
  return [relation, problem, isRival, build ?? failed ?? unit];
}

export function areIdenticalUnits(before: readonly FileUnit[], after: readonly FileUnit[]): boolean {
  return hasSameElements(before.flatMap(listUnitParts), after.flatMap(listUnitParts));
}

export function keepObjects(unit: RenderedUnit, isWanted: (object: RenderedObject) => boolean): RenderedUnit {
  return { ...unit, rendering: { ...unit.rendering, objects: unit.rendering.objects.filter(isWanted) } };
}

/** Defines a change of one rendered field. */
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { FieldChange } from "../../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { RenderedObject } from "../../../desiredState/render/public.ts";
import type { FileAnalyzer } from "../../analysis/analysis.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import type { Candidate } from "../candidate.ts";
import { pairRenderedObjects } from "../compareRenderings.ts";
import type { SearchScope } from "../goal.ts";

export interface FieldToChange {
  readonly snapshot: Snapshot;
  /** The object's position in the build. */
  readonly objectIndex: number;
  readonly field: FieldChange;
  /** The field's siblings that cannot stay beside its new value, such as `value` beside `valueFrom`. */
  readonly displaced?: readonly FieldPath[];
  /** Set if the value is not this cluster's, so that it may be added to a template that other releases use too. */
  readonly suitsEveryRelease?: boolean;
}

export interface BuildScope extends Pick<SearchScope, "earlierTexts" | "policy"> {
  readonly analysis: FileAnalyzer;
  readonly build: UnitBuild;
  readonly fileAt: (path: string, text: string) => OpenFile;
}

/** A change, with the object as the unit renders it so far and as it is to render it. */
export interface PendingChange extends FieldToChange {
  readonly unit: RenderedUnit;
  readonly object: RenderedObject;
  readonly fixedObject: Value;
  readonly scope: BuildScope & SearchScope;
  /** For a removal, searches the edits that the strategies propose to omit a field. */
  searchOmission(): AsyncIterable<Candidate>;
}

/**
 * Finds an object of the build in another rendering of its unit. A generated object has another name once its content
 * changes.
 */
export function findCounterpart(build: UnitBuild, objectIndex: number, unit: RenderedUnit): RenderedObject | undefined {
  const known = build.rendering.objects[objectIndex];
  return known && pairRenderedObjects(build, unit).counterparts.get(known);
}

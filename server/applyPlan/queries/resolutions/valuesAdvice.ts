/** Decides whether advice may point to a chart's values without a search, since each trial of a value runs Helm. */
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import type { Finding } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findFieldSource } from "../../../desiredState/render/public.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import { findAdviceContext } from "../../builds/sourceLocations.ts";
import { locateReleaseValues } from "../../edits/strategies/valuesLocation.ts";

/** The parts of an object that an upgrade may not change, and into which charts print their labels. */
const immutablePointerPattern = /^\/spec\/(?:selector|volumeClaimTemplates)\//;

/** Whether a value that can be changed was traced to the field, or the advice only says that one may set it. */
export function canAdviseValuesUntried(
  build: UnitBuild,
  objectIndex: number,
  snapshot: Snapshot,
  finding: Finding,
): boolean {
  const { release, rendering } = build;
  const object = rendering.objects[objectIndex];
  if (release === undefined || object === undefined || locateReleaseValues(build, release) === undefined) return false;
  const keys = findFieldSource(object, finding.path, snapshot.kind.type)?.chartValue?.path;
  if (keys === undefined) return findAdviceContext(build, objectIndex, snapshot, finding).writing !== undefined;
  return !rendering.objects.some(({ sources }) =>
    [...sources].some(
      ([pointer, { chartValue }]) =>
        immutablePointerPattern.test(pointer) && toJsonPointer(chartValue?.path ?? []) === toJsonPointer(keys),
    ),
  );
}

/**
 * Checks a unit's objects against each other: reports what the apply order breaks, and keeps their references for the
 * checks across units.
 */

import { groupBy } from "../../../shared/util/collections.ts";
import {
  type ApplySequence,
  createHelmSequence,
  getToolProfile,
  readDeployerConfig,
  startsNothing,
} from "../../desiredState/deployers/public.ts";
import type { Plan, PredictedUnit } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import { findCollisions } from "./collisions.ts";
import { withEarlierHooks } from "./earlierHooks.ts";
import { findEarlyReferences } from "./earlyReferences.ts";
import type { PlanContext } from "./fragment.ts";
import { type LinkedObject, withFinding } from "./linkedObjects.ts";
import { withSecretCreators } from "./secretCreators.ts";
import { readUnitLinks } from "./unitLinks.ts";

export async function relateObjects(
  plan: Plan,
  objects: readonly LinkedObject[],
  { sources: { live, placements, objectLists } }: Pick<PlanContext, "sources">,
  isUnaffected: boolean,
): Promise<PredictedUnit> {
  const build = objects.find((object) => object.build !== undefined)?.build;
  const config = build ? readDeployerConfig(live, build.file, build.deployer) : {};
  const { restsWhileUnchanged = false, createSequence } = getToolProfile(plan.unit);
  const isInSync =
    restsWhileUnchanged &&
    objects.some(({ planned }) => planned.action === "unchanged") &&
    objects.every(({ planned }) => planned.action === "unchanged" || planned.unnamed !== undefined);
  const isAtRest =
    isUnaffected ||
    isInSync ||
    startsNothing(config.decision) ||
    (build && placements.findOtherCluster(build.file)) !== undefined;
  const writtenLinks = await readUnitLinks(objects, live, isAtRest);
  if (isAtRest) return { ...plan, links: writtenLinks };
  let sequence: ApplySequence | undefined;
  const listSteps = () => objects.map(({ getStep }) => getStep());
  const getSequence = (): ApplySequence | undefined =>
    (sequence ??= createSequence
      ? createSequence(config, listSteps())
      : build?.release && createHelmSequence(listSteps()));
  const links = withSecretCreators(withEarlierHooks(writtenLinks, objects, getSequence), objects);
  // A reinstall has no collisions, because its uninstall deletes the old objects before the new ones are created.
  const { collisions, gaps } = config.decision?.uninstall
    ? { collisions: [], gaps: [] }
    : await findCollisions(plan.unit, objects, getSequence, { live, objectLists });
  const findings = [
    ...collisions.map(({ finding }) => finding),
    ...(await findEarlyReferences(objects, links, getSequence, live, plan.unit.name)),
  ];
  const relatedPlan = { ...plan, links, gaps: [...plan.gaps, ...gaps] };
  if (findings.length === 0) return relatedPlan;
  const findingsByName = groupBy(findings, ({ object }) => object.name);
  const collidingKeys = new Set(
    collisions.flatMap(({ finding, predecessor }) => [finding.object, predecessor?.planned.object]),
  );
  const addFindings = (planned: PlannedObject): PlannedObject =>
    (findingsByName.get(planned.object.name) ?? [])
      .filter(({ object }) => object === planned.object)
      .reduce(withFinding, collidingKeys.has(planned.object) ? { ...planned, collides: true } : planned);
  return { ...relatedPlan, objects: plan.objects.map(addFindings) };
}

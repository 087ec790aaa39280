/**
 * The render problems that depend on the cluster: it lacks an object that the deployer reads, or an API that the chart
 * looks up.
 */
import { valueAt } from "../../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { listUnitAndAncestors } from "../../desiredState/catalog/public.ts";
import {
  deployers,
  findDeployer,
  getObjectId,
  getToolProfile,
  isSameTrackingOwner,
  readDeployerConfig,
} from "../../desiredState/deployers/public.ts";
import { type RenderProblem, type RequiredObject, withoutCertainty } from "../../desiredState/render/public.ts";
import { hasLiveObjects, type SnapshotDependencies } from "../analysis/snapshots.ts";
import type { UnitBuild } from "./builds.ts";

/** Returns the build with these problems in its rendering. */
export function withClusterProblems(build: UnitBuild, sources: SnapshotDependencies): UnitBuild {
  const { leftOut = [], requiredObjects = [], notes = [] } = build.rendering;
  if (requiredObjects.length === 0 && !leftOut.some(({ failure }) => failure?.missingKind)) return build;
  const isJudged = sources.placements.findOtherCluster(build.file) === undefined;
  const results = [
    ...leftOut.flatMap((problem) => judgeMissingKind(problem, build, sources, isJudged) ?? []),
    ...(isJudged ? requiredObjects.flatMap((required) => judgeRequiredObject(required, build, sources) ?? []) : []),
  ];
  const rendering = {
    ...build.rendering,
    leftOut: results.filter((result) => typeof result !== "string"),
    notes: [...notes, ...results.filter((result) => typeof result === "string")],
  };
  return { ...build, rendering };
}

/** Keeps the failure of a `lookup` only if nothing may install its CRD before Helm renders. */
function judgeMissingKind(
  problem: RenderProblem,
  build: UnitBuild,
  sources: SnapshotDependencies,
  isJudged: boolean,
): RenderProblem | undefined {
  const { missingKind } = problem.failure ?? {};
  if (missingKind === undefined) return problem;
  const { unit, release, rendering, file } = build;
  const isUpgrade = hasLiveObjects(sources, file);
  if (
    !isJudged ||
    (missingKind.isInChartCrds && (isUpgrade ? release?.upgradesCrds !== undefined : !release?.skipsCrds))
  )
    return undefined;
  const mayBeInstalledFirst =
    !getToolProfile(unit).charts.isStandaloneRelease &&
    missingKind.apiVersion.includes(".") &&
    (unit.deployer === undefined ||
      listUnitAndAncestors(unit).some(({ deployer }) => valueAt(deployer?.value, "spec", "dependsOn") !== undefined) ||
      (!missingKind.isInChartCrds && sources.crds.hasCrdForKind(missingKind.apiVersion, missingKind.kind) !== false));
  // On an upgrade, the release's unread stored values may disable the template's `lookup` call.
  return mayBeInstalledFirst || (isUpgrade && rendering.storedValues === "unread")
    ? withoutCertainty(problem)
    : problem;
}

/**
 * Checks that an object that the deployer reads exists in the cluster. If RBAC denies the check, returns a note (a
 * string) instead of a gap, so that `--strict` still passes for a user without that permission.
 */
function judgeRequiredObject(
  { key, doubt, pruners, ...location }: RequiredObject,
  { unit, file, deployer: controller }: UnitBuild,
  { live }: SnapshotDependencies,
): RenderProblem | string | undefined {
  const answer = live.answer(file.target, key);
  const name = formatObjectKey(key);
  const { liveController } = readDeployerConfig(live, file, controller);
  const createGap = (message: string, nextStep: string): RenderProblem => ({
    code: "helm",
    message,
    nextStep,
    kinds: [],
    ...location,
  });
  const advice = "Create it, correct the name, or set optional: true";
  if (answer.state === "absent") {
    // For a unit that is not deployed yet, an operator in its `dependsOn` may still create the missing Secret.
    const awaitsOperator =
      key.kind === "Secret" &&
      liveController === undefined &&
      valueAt(controller?.value, "spec", "dependsOn") !== undefined;
    const condition = doubt ?? (awaitsOperator ? "a dependency creates it" : undefined);
    return condition === undefined
      ? {
          ...createGap(`${name} is neither in the cluster nor applied from this repository`, advice),
          failure: { missingObject: key },
        }
      : createGap(`${name} is not in the cluster, so nothing is applied unless ${condition}`, advice);
  }
  if ("live" in answer) {
    const owners = deployers.flatMap((deployer) => deployer.findTrackingOwner(answer.live.object, {}) ?? []);
    const pruner = pruners.find((candidate) => owners.some((owner) => isSameTrackingOwner(owner, candidate)));
    return (
      pruner &&
      createGap(
        `${pruner.name} no longer applies ${name}, and nothing of ${unit.name} is applied once it is deleted`,
        advice,
      )
    );
  }
  // Report nothing if the live deployer object already refers to this object, since the reference is then not part of
  // this change.
  const deployedReferences =
    controller && findDeployer({ controller })?.listRequiredObjects?.({ ...controller, value: liveController ?? null });
  if (deployedReferences?.some((reference) => getObjectId(reference.key) === getObjectId(key))) return undefined;
  if (answer.state === "denied")
    return `nothing of ${unit.name} is applied unless ${name} exists, which you may not read`;
  return createGap(
    `${name} is not applied from this repository, and nothing is applied unless the cluster has it`,
    "Check it against the cluster",
  );
}

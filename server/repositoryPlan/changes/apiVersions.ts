/**
 * Checks a changed `apiVersion` without a real cluster. The simulated cluster cannot reject one: it serves every
 * version, and converts an object by only replacing its `apiVersion`.
 */
import { asMap, withEntry } from "../../../shared/fieldpath/value.ts";
import { bundledKubernetesVersion, isBuiltInKind, listBundledKinds } from "../../../shared/schema/bundled.ts";
import { getApiGroup } from "../../../shared/schema/kindNames.ts";
import { createObjectFinding, withFinding } from "../../applyPlan/plan/public.ts";
import type { PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { unknownKind } from "../../checks/rules/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import type { ObjectVersion, ObjectVersions } from "./objectVersions.ts";
import { withRenderedDiff } from "./renderedDiff.ts";

export async function checkApiVersions(
  plan: PredictedUnit,
  { differences }: ObjectVersions,
  head: UnitTree,
): Promise<PredictedUnit> {
  const objects: PlannedObject[] = [];
  for (const planned of plan.objects) {
    const difference = planned.removal === undefined ? differences.get(getObjectId(planned.object)) : undefined;
    const before = difference?.before.at(-1);
    const after = difference?.after.at(-1);
    const isSame = after === undefined || before?.key.apiVersion === after.key.apiVersion;
    objects.push(isSame ? planned : await checkApiVersion(planned, before, after, head));
  }
  return { ...plan, objects };
}

async function checkApiVersion(
  planned: PlannedObject,
  before: ObjectVersion | undefined,
  after: ObjectVersion,
  { files, getRuleConfig }: UnitTree,
): Promise<PlannedObject> {
  const { apiVersion, kind } = after.key;
  const { restartsPods: _, ...withoutRestart } = planned;
  // If the version is not served, the prediction used the wrong schema, so show the diff of the renderings instead.
  const unpredicted = withRenderedDiff(withoutRestart, before, after, { hasStates: planned.states !== undefined });
  const report = (statement: Parameters<typeof createObjectFinding>[2]) =>
    createObjectFinding(planned, unknownKind, statement, getRuleConfig(planned.file));

  const servedVersion = findBuiltInReplacement(after.key);
  if (servedVersion !== undefined) {
    // Only warn, since the cluster may be older or newer than the bundled schemas and serve this version after all.
    const detail = `Kubernetes ${bundledKubernetesVersion} has no kind ${kind} at ${apiVersion}`;
    const advice = `Use ${servedVersion}`;
    const notChecked = { cause: "no-schema", reason: detail, nextStep: advice } as const;
    const unchecked: PlannedObject = {
      ...unpredicted,
      action: "notChecked",
      verdict: "undecided",
      notChecked,
      notJudged: [detail],
    };
    return planned.action === "fail"
      ? planned
      : withFinding(unchecked, report({ severity: "warning", verdict: "possiblyFails", detail, advice }));
  }
  if (before === undefined) return planned;
  const findKind = async (version: string) =>
    files.findKindInExplicitCrds(version, kind) ?? (await files.findCustomKind(version, kind));
  if (isBuiltInKind(after.key)) return withFormerVersion(planned, before.key.apiVersion);
  const formerKind = await findKind(before.key.apiVersion);
  const currentKind = await findKind(apiVersion);
  if (formerKind === undefined || formerKind.isExample || (currentKind !== undefined && !currentKind.isUnserved))
    return withFormerVersion(planned, before.key.apiVersion);
  const detail = `the CRD of ${kind} in this repository does not serve ${apiVersion}`;
  const finding = report({
    verdict: "fails",
    detail,
    advice: `Add that version to the CRD, or keep ${before.key.apiVersion}`,
  });
  return finding === undefined ? planned : withFinding(unpredicted, finding);
}

/** If the key names a built-in kind with an API version that is not served, returns a version that is served. */
function findBuiltInReplacement(key: ObjectKey): string | undefined {
  if (isBuiltInKind(key)) return undefined;
  const group = getApiGroup(key.apiVersion);
  const isSameKind = ({ apiVersion, kind }: Pick<ObjectKey, "apiVersion" | "kind">): boolean =>
    kind === key.kind && (group === "extensions" || getApiGroup(apiVersion) === group);
  const versions = listBundledKinds().flatMap((candidate) => (isSameKind(candidate) ? candidate.apiVersion : []));
  return versions.findLast((version) => /v\d+$/.test(version)) ?? versions.at(-1);
}

/** Makes the diff show the change of the version. */
function withFormerVersion(planned: PlannedObject, apiVersion: string): PlannedObject {
  const { states } = planned;
  if (states?.before === undefined) return planned;
  const before = { ...states.before, object: withEntry(asMap(states.before.object), "apiVersion", apiVersion) };
  return { ...planned, states: { ...states, before } };
}

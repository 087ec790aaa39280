/** A manifest of the base that no deployer reads may have been applied by hand, so its objects may already exist. */
import { getOrCompute, groupBy, memoize } from "../../../shared/util/collections.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { getRepositoryRelativeName, isProjectKind } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { toMountPath } from "../../io/files/public.ts";
import { hasWrittenObjects } from "../changes/buildRecords.ts";
import type { Sides } from "../changes/changedInputs.ts";
import { listDifferences, type ObjectVersion, readWrittenObjects } from "../changes/objectVersions.ts";
import { isLeftOutOfSource } from "../changes/unitUse.ts";
import { areOtherEnvironments, looksSetAside } from "../placement/environments.ts";

/**
 * Changes "create" to "not checked" for objects that may already have been applied by hand. These are objects that the
 * change moves into this unit from a manifest that no deployer read, and AppProjects or deployer objects whose file a
 * deployer starts to apply.
 */
export function settleAdoptedObjects(plan: Plan, sides: Sides): Plan {
  const toName = (file: string): string => getRepositoryRelativeName(file, [sides.revision.root]);

  const formerObjectsByFile = new Map<string, readonly ObjectVersion[]>();
  const readTakenOver = (file: string): readonly ObjectVersion[] =>
    getOrCompute(formerObjectsByFile, file, () => readUndeployedObjects(sides, file));

  function findOrigin({ object, file }: PlannedObject): string | undefined {
    const isUsuallyByHand = isProjectKind(object.kind) || sides.head.files.index.findDeclaredIn(file).length > 0;
    const takenOver = isUsuallyByHand && plan.unit.deployer !== undefined ? readTakenOver(file) : [];
    const origins = [...takenOver, ...(indexDepartedObjects(sides).get(getName(object)) ?? [])].flatMap((origin) => {
      const namespaces = new Set([origin.key.namespace, object.namespace].flatMap((namespace) => namespace ?? []));
      return getName(origin.key) === getName(object) && namespaces.size <= 1 ? toName(origin.file ?? "") : [];
    });
    return origins.find((name) => !looksSetAside(name) && !areOtherEnvironments(name, toName(file)));
  }

  function settle(planned: PlannedObject): PlannedObject {
    const origin = planned.action === "create" && planned.hook === undefined ? findOrigin(planned) : undefined;
    if (origin === undefined) return planned;
    const reason = `it exists already if ${origin} was applied by hand`;
    const notChecked = { cause: "unknown-applier", reason, nextStep: "Check it against the cluster" } as const;
    return {
      ...planned,
      action: "notChecked",
      verdict: "undecided",
      notChecked,
      notJudged: [reason],
      differsFromBase: true,
    };
  }
  return { ...plan, objects: plan.objects.map(settle) };
}

/** Indexes the objects that the changed files lose. */
const indexDepartedObjects = memoize((sides: Sides) => {
  const departed = sides.revision.changedFiles.flatMap((file) => {
    const former = readUndeployedObjects(sides, file);
    const current = former.length === 0 ? [] : readWrittenObjects(sides.head.inputTexts.get(file) ?? "", file);
    return listDifferences(former, current).flatMap(([, { before, after }]) => (after.length === 0 ? before : []));
  });
  return groupBy(departed, ({ key }) => getName(key));
});

/**
 * Reads the objects in the base's version of a manifest. Returns none if a deployer applied the manifest in the base,
 * or if the manifest was disabled or excluded from a deployer's source.
 */
function readUndeployedObjects({ base, revision }: Sides, file: string): readonly ObjectVersion[] {
  const formerFile = toMountPath(revision, file);
  const isUndeployed =
    hasWrittenObjects(base, formerFile) &&
    !isLeftOutOfSource(base, formerFile) &&
    base.files.index.findDisablingKustomization(formerFile) === undefined &&
    base.catalog.findUnitsUsing(formerFile).every(({ deployer }) => deployer === undefined);
  return isUndeployed ? readWrittenObjects(base.inputTexts.get(formerFile) ?? "", file) : [];
}

function getName({ kind, name }: ObjectKey): string {
  return `${kind} ${name}`;
}

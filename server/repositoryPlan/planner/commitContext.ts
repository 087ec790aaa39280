/** Implements `CommitContext`: the reads of the cluster and the repository that `runCommit` needs. */
import { type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import type { PlanningSession } from "../../applyPlan/types/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import type { CommitContext } from "../ordering/model.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import { fetchLiveController, findLiveController } from "./liveController.ts";
import type { Planner } from "./planSelection.ts";
import { createUnitHistories } from "./unitHistories.ts";

/**
 * Creates the context for running a commit. `getSession` returns a session that all units share, so that each kind is
 * listed only once. `getPlanner` returns a planner with one unit's view of the cluster.
 */
export function createCommitContext(
  planner: Planner,
  getSession: () => PlanningSession,
  getPlanner: (selection: UnitSelection) => Planner,
  baseCommit: string | undefined,
): CommitContext {
  const { files, getRuleConfig } = planner;
  /** With `--base`, only the unit's own view has its deployer object: the shared session has no cluster. */
  async function fetchController(unit: ApplyUnit): Promise<Value | undefined> {
    const { deployer, declaredAt } = unit;
    if (deployer === undefined) return undefined;
    const unitPlanner = getPlanner({ unit, inputs: [], isWhole: true });
    return unitPlanner === planner
      ? findLiveController(getSession(), deployer, declaredAt.file)
      : fetchLiveController(unitPlanner.openSession(undefined), deployer, declaredAt.file);
  }
  const getHistory = createUnitHistories(files, fetchController);
  return {
    getSettings: getRuleConfig,
    getHistory,
    async findFormerCommit(plan, deployed) {
      const { listChangedFiles } = await getHistory(plan);
      return deployed !== undefined && (await listChangedFiles(deployed)) !== undefined ? deployed : baseCommit;
    },
    async fetchLiveObjects(unit, keys) {
      if (keys.length === 0) return [];
      const session = getPlanner({ unit, inputs: [], isWhole: true }).openSession(undefined);
      const answers = await Promise.all(keys.map((key) => session.fetchLiveObject(unit.declaredAt.file, key))).finally(
        session.dispose,
      );
      return answers.map(getUpToDateLiveObject).filter((object) => object !== undefined);
    },
    // A unit that failed to render had no session to read its live deployer object, so read that here.
    fetchLiveSpec: async ({ deployment, unit: { deployer, declaredAt } }) =>
      deployment?.liveSpec ??
      valueAt(deployer && (await findLiveController(getSession(), deployer, declaredAt.file)), "spec"),
    async isMissing(file, { apiVersion, kind, namespace = "", name }) {
      // If the repository has the object, a unit outside this run may create it.
      if ((await files.index.getRepository(file)).findObjects(kind, name).length > 0) return false;
      const resource = { apiVersion, kind, plural: `${kind.toLowerCase()}s`, usualNamespace: namespace };
      const list = await getSession().listLiveObjects(file, resource);
      if ("problem" in list) return false;
      const keys = list.objects.map(readObjectKey).filter((key) => key.namespace === namespace);
      return keys.length > 0 && !keys.some((key) => key.name === name);
    },
  };
}

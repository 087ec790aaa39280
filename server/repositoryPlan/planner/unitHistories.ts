/** Reads a unit's live deployer object and Git history for its deployer. Each LIST and Git command runs only once. */
import path from "node:path";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import type { ApplyUnit, UnitHistory } from "../../desiredState/deployers/public.ts";
import { isWithin, listChangedNames, toSlashes, type WorkspaceFiles } from "../../io/files/public.ts";
import { listRefs, type Refs } from "../../io/remoteSources/public.ts";

export function createUnitHistories(
  files: WorkspaceFiles,
  fetchController: (unit: ApplyUnit) => Promise<Value | undefined>,
): (plan: Plan) => Promise<UnitHistory> {
  const changesByCommit = new Map<string, Promise<readonly string[] | undefined>>();
  const refsByRoot = new Map<string, Promise<Refs>>();
  return async ({ unit, texts }) => {
    const { declaredAt } = unit;
    const { top } = await files.index.getRepository(declaredAt.file);
    const { repositoryRoots: roots, trusted } = files.getWorkspaceScope();
    const request = { roots, env: process.env };
    return {
      inputFiles: texts.files.flatMap((file) =>
        file !== declaredAt.file && isWithin(file, top) ? toSlashes(path.relative(top, file)) : [],
      ),
      fetchLiveController: () => fetchController(unit),
      listChangedFiles: async (commit) =>
        trusted
          ? getOrCompute(changesByCommit, `${top}\n${commit}`, () => listChangedNames(top, commit, request))
          : undefined,
      async lacksRef(name) {
        if (!trusted) return false;
        const { branches, tags } = await getOrCompute(refsByRoot, top, () => listRefs(top, request));
        return branches.size > 0 && !branches.has(name) && !tags.has(name);
      },
    };
  };
}

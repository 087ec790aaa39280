/**
 * Asks the ownership service whether an open overlay that fails against the current cluster is meant for another
 * cluster, so that the editor decides as the command line does. To answer, the service must plan the other overlays
 * too. So it is asked only once, in the background, and only if the failing objects come from files that other units
 * share.
 */

import { maxFileBytes } from "../../../shared/inputLimits.ts";
import type { OtherCluster } from "../../desiredState/deployers/public.ts";
import { readTextFile } from "../../io/files/public.ts";
import type { AnalyzedFiles } from "../builds/buildAnalysis.ts";
import type { UnitBuild } from "../builds/builds.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { getTargetId } from "../openFiles/targets.ts";
import type { OwnershipService } from "../types/service.ts";

export interface OpenUnitPlacer {
  /** Call when the live objects of a build have been read. */
  place(buildFile: OpenFile): Promise<void>;
  /** Call when files change, since an overlay that was set aside may be chosen now. */
  recheck(): void;
}

export function createOpenUnitPlacer(
  { sources, builds, analysis }: AnalyzedFiles,
  createService: () => OwnershipService,
): OpenUnitPlacer {
  const { placements } = sources;
  const questions = new WeakMap<
    OpenFile,
    { readonly targetId: string; readonly diskState: object; readonly done: Promise<void> }
  >();
  let diskState = {};

  function failsInSharedFile({ file, rendering, listOtherUnitNamesUsing }: UnitBuild): boolean {
    return analysis
      .getFileAnalysis(file)
      .some(
        (document, index) =>
          document?.outcomes.some((outcome) => outcome?.action === "fail") &&
          listOtherUnitNamesUsing(rendering.objects[index]?.sources.get("")?.file ?? "").length > 0,
      );
  }

  /** The saved text is used, because an unsaved edit says nothing about what the cluster runs. */
  async function findOtherCluster({ unit }: UnitBuild, path: string): Promise<OtherCluster | undefined> {
    const text = await readTextFile(path, maxFileBytes.openUnit);
    const service = createService();
    try {
      const units = await service.findUnits([{ name: path, path, text }], { whole: true });
      for await (const { unit: plannedUnit, placement } of service.analyze(units.filter(({ id }) => id === unit.id)))
        if (plannedUnit.id === unit.id) return placement?.runsHere === false ? placement : undefined;
      return undefined;
    } finally {
      service.dispose();
    }
  }

  return {
    async place(buildFile) {
      const question = questions.get(buildFile);
      const targetId = getTargetId(buildFile.target);
      const placement = placements.getPlacement(buildFile);
      const isAnswered = question?.targetId === targetId;
      if (isAnswered && (placement?.runsHere !== false || question.diskState === diskState)) return question.done;
      if (!isAnswered && placement !== undefined) return;
      // Skip a file that several overlays share: `chooseOverlayByCluster` picks its overlay from the candidates.
      const ownFile = builds.listSourceFiles(buildFile).find((file) => {
        const build = builds.getBuild(file);
        return build?.file === buildFile && build.listOtherUnitNamesUsing(file.path ?? "").length === 0;
      });
      const build = ownFile && builds.getBuild(ownFile);
      if (build === undefined || ownFile?.path === undefined) return;
      await analysis.bringUpToDate(buildFile);
      if (questions.get(buildFile) !== question || !(isAnswered || failsInSharedFile(build)))
        return questions.get(buildFile)?.done;
      const verdict = findOtherCluster(build, ownFile.path).catch(() => undefined);
      const done = verdict.then((otherCluster) => placements.setOtherCluster(buildFile, targetId, otherCluster));
      questions.set(buildFile, { targetId, diskState, done });
      return done;
    },
    recheck() {
      diskState = {};
    },
  };
}

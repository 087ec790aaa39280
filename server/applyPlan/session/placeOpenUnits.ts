/**
 * Asks the ownership service which of an open file's overlays are meant for another cluster, so that the editor decides
 * as the command line does. To answer, the service must plan the other overlays too. So it is asked in the background,
 * and only if an object from a shared file fails or differs from its live object. The answer holds until somebody
 * writes one of the objects, since that may be the apply of another overlay.
 */

import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { uniqueById } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit, OtherCluster } from "../../desiredState/deployers/public.ts";
import { readTextFile } from "../../io/files/public.ts";
import type { AnalyzedFiles } from "../builds/buildAnalysis.ts";
import type { UnitBuild } from "../builds/builds.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { getTargetId } from "../openFiles/targets.ts";
import type { OwnershipService } from "../types/service.ts";

export interface OpenUnitPlacer {
  /** Call when the live objects of a build have been read. */
  place(buildFile: OpenFile): Promise<void>;
  /** Call when the configuration changes, since an overlay that was set aside may be chosen now. */
  recheck(): void;
}

/** One request to the service, which covers all builds of a source file. */
interface Question {
  readonly targetId: string;
  readonly configState: object;
  /** The writes to each live object that the answer rests on. */
  readonly writesById: Map<string, string>;
  readonly done: Promise<void>;
}

/** A `.field-ownership.yaml` may list many releases. */
const maxBuildsPerQuestion = 10;

export function createOpenUnitPlacer(
  { sources, builds, analysis }: AnalyzedFiles,
  createService: () => OwnershipService,
): OpenUnitPlacer {
  const { placements, documentCache, live } = sources;
  const questions = new WeakMap<OpenFile, Question>();
  let configState = {};

  function differsInSharedFile({ file, rendering, listOtherUnitNamesUsing }: UnitBuild): boolean {
    return analysis
      .getFileAnalysis(file)
      .some(
        (document, index) =>
          document?.outcomes.some((outcome) => ["fail", "update", "replace"].includes(outcome?.action ?? "")) &&
          listOtherUnitNamesUsing(rendering.objects[index]?.sources.get("")?.file ?? "").length > 0,
      );
  }

  /** Notes the last writes to a build's objects, and returns whether one is newer than the question. */
  function noteWrites({ writesById }: Question, { parts, target }: OpenFile): boolean {
    let hasNewWrite = false;
    for (const { id, key } of documentCache.listSummaries(parts)) {
      const answer = live.answer(target, key);
      if (answer.state !== "live" && answer.state !== "absent") continue;
      const entries = answer.state === "live" ? answer.live.managedFields : [];
      const writes = entries.flatMap(({ subresource, time }) => (subresource === "" ? time : [])).join();
      hasNewWrite ||= (writesById.get(id) ?? writes) !== writes;
      writesById.set(id, writes);
    }
    return hasNewWrite;
  }

  /** The saved text is used, because an unsaved edit says nothing about what the cluster runs. */
  async function findOtherClusters(units: readonly ApplyUnit[], path: string): Promise<Map<string, OtherCluster>> {
    const text = await readTextFile(path, maxFileBytes.openUnit);
    const service = createService();
    try {
      await service.findUnits([{ name: path, path, text }], { whole: true });
      const openIds = new Set(units.map(({ id }) => id));
      const otherClustersById = new Map<string, OtherCluster>();
      for await (const { unit, placement } of service.analyze(units)) {
        if (placement?.runsHere === false) otherClustersById.set(unit.id, placement);
        if (openIds.delete(unit.id) && openIds.size === 0) break;
      }
      return otherClustersById;
    } finally {
      service.dispose();
    }
  }

  function ask(askedBuilds: readonly UnitBuild[], path: string): Promise<void> {
    const targetIds = askedBuilds.map(({ file }) => getTargetId(file.target));
    const units = uniqueById(askedBuilds.map(({ unit }) => unit));
    const done = findOtherClusters(units, path)
      .catch(() => undefined)
      .then((otherClustersById) => {
        for (const [index, { file, unit }] of askedBuilds.entries())
          if (questions.get(file)?.done === done)
            placements.setOtherCluster(file, targetIds[index] ?? "", otherClustersById?.get(unit.id));
      });
    const writesById = new Map<string, string>();
    for (const { file } of askedBuilds) {
      const question = { targetId: getTargetId(file.target), configState, writesById, done };
      questions.set(file, question);
      noteWrites(question, file);
    }
    return done;
  }

  return {
    async place(buildFile) {
      const question = questions.get(buildFile);
      const placement = placements.getPlacement(buildFile);
      const isAnswered = question?.targetId === getTargetId(buildFile.target);
      const mayBeChosen = placement?.runsHere === false && question?.configState !== configState;
      if (isAnswered && !noteWrites(question, buildFile) && !mayBeChosen) return question.done;
      if (!isAnswered && placement !== undefined) return;
      const [sourceFile] = builds.listSourceFiles(buildFile);
      const build = builds.findBuild(buildFile);
      if (build === undefined || sourceFile?.path === undefined) return;
      await analysis.bringUpToDate(buildFile);
      if (questions.get(buildFile) !== question || !(isAnswered || differsInSharedFile(build)))
        return questions.get(buildFile)?.done;
      const siblings = builds.listAllBuilds(sourceFile).filter(({ file }) => file !== buildFile);
      return ask([build, ...siblings].slice(0, maxBuildsPerQuestion), sourceFile.path);
    },
    recheck() {
      configState = {};
    },
  };
}

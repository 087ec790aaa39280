/** The quick fixes offered in an open file. */
import type { Range } from "../../shared/manifest/model.ts";
import { hasConflict, listFixesInRange, listSafeFixes, mergeFixes } from "../analysis/fileFixes.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { LocatedFix, Session } from "../model/session.ts";
import type { Build } from "../units/builds.ts";
import { listSafeSourceFixes, listSourceFixes } from "../units/fixes/sourceFixes.ts";
import type { QueryContext } from "./context.ts";

export type FixQueries = Pick<Session, "fixesAt" | "getFixAll">;

export function createFixQueries(context: QueryContext): FixQueries {
  const { analysis, builds, withFile } = context;

  return {
    fixesAt: (uri, range) =>
      withFile(uri, [], async (file) => {
        const build = builds.getBuild(file);
        const ofOtherBuilds = [...builds.listCandidates(file), ...builds.listConfiguredBy(file)].flatMap((one) =>
          listRenderedFixes(context, one, file, range, false),
        );
        if (build !== undefined)
          return [...listRenderedFixes(context, build, file, range, await isUnitSaved(context, file)), ...ofOtherBuilds];
        const source = (await isUnitSaved(context, file)) && file.path !== undefined ? (["-f", file.path] as const) : undefined;
        return [...listFixesInRange(analysis, file, range, source), ...ofOtherBuilds];
      }),
    // Saving or fixing a whole file means that the user has finished the last word.
    getFixAll: (uri, isExplicit) =>
      withFile(
        uri,
        undefined,
        (file) => {
          const build = builds.getBuild(file);
          if (build === undefined) return mergeFixes(listSafeFixes(analysis, file, isExplicit));
          if (builds.isHeld(build.file)) return undefined;
          return mergeFixes(listSafeSourceFixes(analysis, build, file, isExplicit));
        },
        true,
      ),
  };
}

/** Whether the open files of a unit match the disk. Only a unit with conflicts is compared, since only its fixes are commands. */
export async function isUnitSaved({ analysis, builds, files }: QueryContext, file: OpenFile): Promise<boolean> {
  const built = builds.getBuild(file)?.file;
  if (!hasConflict(analysis, built ?? file)) return false;
  const texts = built === undefined ? [file] : builds.listSourceFiles(built);
  const all = await Promise.all(texts.map(({ path, text }) => path !== undefined && files.isSaved(path, text)));
  return all.every((one) => one);
}

/** `canName`: a command can name the kustomization, since all of it is saved. */
export function listRenderedFixes(
  { analysis, builds }: QueryContext,
  build: Build,
  file: OpenFile,
  range: Range,
  canName: boolean,
): readonly LocatedFix[] {
  if (builds.isHeld(build.file)) return [];
  const [, folder] = /^(.*)[\\/]kustomization\.yaml$/.exec(build.path) ?? [];
  const saved = canName && build.deployer === undefined && folder !== undefined ? (["-k", folder] as const) : undefined;
  return listSourceFixes(analysis, build, file, range, (renderedRange) => listFixesInRange(analysis, build.file, renderedRange, saved));
}

/** The quick fixes offered in an open file. */
import type { Range } from "../../shared/manifest/model.ts";
import { asOne, fixesOf, holdsConflict, safeFixesOf, safeFixIn } from "../analysis/fileFixes.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { LocatedFinding, LocatedFix, Session } from "../model/session.ts";
import type { Build } from "../units/builds.ts";
import { fixAllFrom, fixesFrom } from "../units/sourceFixes.ts";
import type { QueryContext } from "./context.ts";

export type FixQueries = Pick<Session, "fixesAt" | "fixAllOf">;

export function createFixQueries(context: QueryContext): FixQueries {
  const { analysis, builds, sources, files, ofFile } = context;
  const { documentCache } = sources;

  /** Whether these texts are what is on disk; asked only where that may matter: for the fixes of an apply that fails. */
  async function isSaved(texts: readonly OpenFile[], applied: OpenFile): Promise<boolean> {
    if (!holdsConflict(analysis, applied)) return false;
    const all = await Promise.all(texts.map(({ path, text }) => path !== undefined && files.isSaved(path, text)));
    return all.every((one) => one);
  }

  return {
    fixesAt: (uri, range) =>
      ofFile(uri, [], async (file) => {
        const build = builds.of(file);
        const below = builds.setIn(file).flatMap((one) => builtFixes(context, one, file, range, false));
        if (build !== undefined)
          return [...builtFixes(context, build, file, range, await isSaved(builds.partsOf(build.file), build.file)), ...below];
        const source = (await isSaved([file], file)) && file.path !== undefined ? (["-f", file.path] as const) : undefined;
        return [...fixesOf(analysis, file, range, source), ...below];
      }),
    // Saving or fixing a whole file means that the user has finished the last word.
    fixAllOf: (uri, asked) =>
      ofFile(
        uri,
        undefined,
        (file) => {
          const build = builds.of(file);
          if (build === undefined) return asOne(safeFixesOf(analysis, file, asked));
          if (builds.isHeld(build.file)) return undefined;
          const safeIn = (document: number, found: readonly LocatedFinding[]) => safeFixIn(analysis, build.file, document, found, asked);
          return asOne(fixAllFrom(analysis, documentCache, build, file, safeIn));
        },
        true,
      ),
  };
}

/** `canName`: a command can name the kustomization, since all of it is saved. */
export function builtFixes(
  { analysis, builds, sources: { documentCache } }: QueryContext,
  build: Build,
  file: OpenFile,
  range: Range,
  canName: boolean,
): readonly LocatedFix[] {
  if (builds.isHeld(build.file)) return [];
  const [, folder] = /^(.*)[\\/]kustomization\.yaml$/.exec(build.path) ?? [];
  const saved = canName && build.by === undefined && folder !== undefined ? (["-k", folder] as const) : undefined;
  return fixesFrom(analysis, documentCache, build, file, range, (place) => fixesOf(analysis, build.file, place, saved));
}

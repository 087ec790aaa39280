/** The status item of an open file, its menu and the lenses above its objects. */
import { oneLine } from "../../shared/ownership/words.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { LocatedMenu, Session } from "../model/session.ts";
import { findingsFrom, lensesFrom, partsFrom } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";
import { createStatusItems } from "./statusItem.ts";

export type StatusQueries = Pick<Session, "statusOf" | "menuAt" | "lensesOf">;

export function createStatusQueries(context: QueryContext): StatusQueries {
  const { analysis, builds, sources, verifications, clusters, files, ofFile, placeAt } = context;
  const { documentCache, pruning } = sources;

  const statusItems = createStatusItems({ analysis, builds, pruning, documentCache, live: sources.live, clusters, files });

  async function overlayChoices(file: OpenFile): Promise<Pick<LocatedMenu, "overlays">> {
    const [paths, now] = [builds.foldersOf(file), builds.of(file)?.chosen];
    const candidates = builds.candidatesOf(file);
    for (const { file: candidate } of candidates) await analysis.bringUpToDate(candidate);
    const overlays = paths.map((path) => {
      const candidate = candidates.find(({ chosen }) => chosen === path);
      const status = candidate && statusItems.of(candidate.file);
      const would = status && (status.icon === "fails" ? `Apply will fail: ${status.text}` : status.text);
      return { path, isNow: path === now, ...(would !== undefined && { would: would.replace("fail: apply will fail", "fail") }) };
    });
    return overlays.length > 1 ? { overlays } : {};
  }

  return {
    statusOf: (uri) =>
      ofFile(uri, undefined, (file) => {
        const build = builds.of(file);
        const status = statusItems.of(build?.file ?? file);
        // It counts what is applied together, more than this file has.
        const counts = status?.icon === "fails" || status?.icon === "changes";
        return build && counts ? { ...status, text: oneLine(`${build.name}: ${status.text}`) } : status;
      }),
    menuAt: (uri, offset) =>
      ofFile(uri, undefined, async (file) => {
        const build = builds.of(file);
        const menu = await statusItems.menu(build?.file ?? file, placeAt(file, offset)?.object);
        const overlays = await overlayChoices(file);
        if (build === undefined) return { ...menu, ...overlays };
        const errors = findingsFrom(analysis, build, file).filter(({ severity }) => severity === "error");
        return { ...menu, ...overlays, errors, partOf: build.path };
      }),
    lensesOf: (uri) =>
      ofFile(uri, [], (file) => {
        const build = builds.of(file);
        if (build === undefined) return verifications.lensesOf(file);
        return lensesFrom(documentCache, build, file, verifications.lensesOf(build.file, partsFrom(build, file)));
      }),
  };
}

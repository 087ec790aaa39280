/** The code lenses of an open file: above each object, one verdict per overlay that may apply it, or else one lens for the whole unit. */
import type { OpenFile } from "../documents/openFile.ts";
import type { LocatedLens } from "../model/session.ts";
import type { UnitBuild } from "../units/builds.ts";
import { listDocumentsFromFile, mapLensesToSourceFile } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";
import type { UnitStatuses } from "./unitStatus.ts";

export function listLenses(
  { builds, verifications, sources }: QueryContext,
  statuses: UnitStatuses,
  file: OpenFile,
): readonly LocatedLens[] {
  function listObjectLenses(build: UnitBuild): readonly LocatedLens[] {
    // A values file sets fields of many objects, and has one lens for the whole release instead.
    if (build.release !== undefined && file.role.kind !== "template") return [];
    const lenses = verifications.listLenses(build.file, listDocumentsFromFile(build, file), build.name);
    return mapLensesToSourceFile(sources.documentCache, build, file, lenses).map((lens) => ({ ...lens, unit: build.unit.id }));
  }

  const build = builds.getBuild(file);
  if (build === undefined) {
    const overlays = statuses.listOverlayStatuses(file);
    if (overlays.length === 0) return verifications.listLenses(file);
    // Omit the dry-run lenses, since a dry run requires the user to choose one overlay.
    return overlays.flatMap((overlay) => listObjectLenses(overlay.build).filter(({ opens }) => opens === "preview" || opens === "menu"));
  }
  const lenses = listObjectLenses(build);
  const verdict = lenses.length === 0 || file.role.kind === "kustomization" ? statuses.getApplyVerdict(file) : undefined;
  if (verdict === undefined || build.release !== undefined) return lenses;
  return [{ range: { start: 0, end: 0 }, title: `Preview ${build.name}: ${verdict}`, opens: "preview", unit: build.unit.id }, ...lenses];
}

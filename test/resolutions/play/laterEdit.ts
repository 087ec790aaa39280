/** Lets the user edit each resolved field once more, and checks that the edit arrives or is reported. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { writeFiles } from "../../controllers/folders.ts";
import { printYaml } from "../../controllers/generate/print.ts";
import { type Manifest, merge } from "../../controllers/manifest.ts";
import { cells } from "../generate/catalog.ts";
import { findObject, hasVersion, isSameObject, listTouchedCells } from "../generate/manifests.ts";
import { printSources, sourcePaths } from "../generate/sources.ts";
import { type Cell, versions } from "../generate/subjects.ts";
import { isInField } from "../judge/expectations.ts";
import { hasWrittenTo, listConflictPaths, type NextApply, type Trial } from "../judge/outcome.ts";
import type { Choice, Failure, ObjectName } from "../model.ts";
import { hasParentItems, overlaps, printPath, readAt, writeAt } from "../paths.ts";
import { readDeclarations } from "./deployers.ts";
import { readLiveObjects } from "./objects.ts";
import { runProduct } from "./product.ts";
import { declarationFile, type Site } from "./site.ts";

/** A cell of the field that can take a value which the cluster lacks. One that the history has touched comes first. */
function chooseCell({ history, id }: Site, { field }: Choice, live: readonly Manifest[]): Cell | undefined {
  return [...listTouchedCells(history), ...cells].find(
    (cell) =>
      (cell.kind === "value" || cell.kind === "addition") &&
      isInField(cell, field, id) &&
      !hasVersion(live, cell, versions.later, id),
  );
}

/**
 * Replaces the sources by what they render to. The steps may have moved a value anywhere, and this edits it wherever it
 * is now, with the same effect on the cluster. The deployer's other options stay.
 */
function writeRendering(site: Site, rendering: readonly Manifest[]): void {
  const { history, id, folder } = site;
  for (const path of ["base", sourcePaths[history.layout]])
    rmSync(join(folder, path), { recursive: true, force: true });
  writeFiles(folder, printSources({ ...history, parameters: [] }, id, rendering));
  if (site.deployer.declare === undefined) return;
  const declarations = readDeclarations(site);
  for (const { spec } of declarations) merge(spec, { patches: null, images: null });
  writeFiles(folder, { [declarationFile]: printYaml(...declarations) });
}

function addsLookup({ resolution }: Choice): boolean {
  return resolution.steps.some((step) => step.kind === "edit" && step.addsLookup);
}

/** The later edit would have to go into the patch, since that overrides the chart. */
function addsPostRendererPatch({ resolution }: Choice): boolean {
  return resolution.steps.some((step) => step.kind === "edit" && step.file.endsWith("-post-renderer/patches.yaml"));
}

async function isReportedByCheck(site: Site, name: ObjectName, path: string): Promise<boolean> {
  const { stdout } = await runProduct(site, "check");
  const { findings = [] }: { findings?: readonly { object?: ObjectName; path?: string }[] } = JSON.parse(
    stdout || "{}",
  );
  return findings.some(
    (finding) => finding.object && isSameObject(finding.object, name) && overlaps(finding.path ?? "", path),
  );
}

export interface LaterEdits {
  readonly failures: readonly Failure[];
  /** How many edits had an outcome. A conflict in another field hides it, and some fields have nothing left to edit. */
  readonly judgedCount: number;
}

export async function playLaterEdits(
  site: Site,
  { choices }: Trial,
  next: NextApply,
  options: readonly string[],
): Promise<LaterEdits> {
  const { id } = site;
  const rendering = await site.deployer.render(site);
  const failures: Failure[] = [];
  // `writeRendering` would replace a `lookup` by the value that it stands in for, and so undo that resolution.
  const edits = choices
    .filter((choice) => !addsLookup(choice) && !addsPostRendererPatch(choice))
    .flatMap((choice) => {
      const cell = chooseCell(site, choice, next.after);
      const object = findObject(rendering, choice.field.object);
      return cell === undefined || object === undefined
        ? []
        : { choice, cell, object, isInFile: readAt(object, cell.ownedPath) !== undefined };
    });
  if (edits.length === 0) return { failures, judgedCount: 0 };
  for (const { cell, object } of edits) {
    if (!hasParentItems(object, cell.path))
      writeAt(object, cell.place.path, readAt(cell.place.subject.create(id), cell.place.path));
    writeAt(object, cell.path, cell.toValue(versions.later));
  }
  writeRendering(site, rendering);
  const error = await site.deployer.deploy(site, options);
  const conflicts = listConflictPaths(error ?? "");
  if (error !== undefined && conflicts.length === 0)
    return { failures: [{ kind: "later-edit-lost", text: error }], judgedCount: 0 };
  const live = await readLiveObjects(site);
  let judgedCount = 0;
  for (const { choice, cell, isInFile } of edits) {
    const path = printPath(cell.ownedPath);
    const hasArrived = hasVersion(live, cell, versions.later, id);
    const hasConflict = conflicts.some((conflict) => overlaps(conflict, path));
    if (!hasArrived && !hasConflict && error !== undefined) continue;
    judgedCount++;
    const outcome = hasArrived ? "arrives" : hasConflict ? "conflicts" : "ignored";
    const { laterEdit, nextApply } = choice.resolution;
    const text = `${choice.field.object.kind} ${path}: said "${laterEdit}", but it ${outcome === "ignored" ? "is ignored" : outcome}`;
    // Whether an edit of a contested field conflicts depends on whether the other writer comes back.
    const hasRewritten = hasWrittenTo(choice.field, next.activeWriters, id);
    const isExplained =
      nextApply !== "holds" &&
      (hasRewritten ? outcome === "conflicts" : outcome === "arrives" && laterEdit === "conflicts");
    // A resolution speaks for itself alone, and another field's take-over may retire the manager that it would conflict
    // with.
    const isRetired = choices.some(
      (other) =>
        other !== choice &&
        other.resolution.intent === "take-over" &&
        isSameObject(other.field.object, choice.field.object),
    );
    if (isRetired && outcome === "arrives" && laterEdit === "conflicts") continue;
    if (laterEdit === "notInFile") {
      if (isInFile)
        failures.push({ kind: "later-edit-mispredicted", text: `${text}: the field is still rendered`, choice });
      else if (outcome === "ignored" && !(await isReportedByCheck(site, choice.field.object, path)))
        failures.push({ kind: "later-edit-lost", text, choice });
    } else if (outcome !== laterEdit && !isExplained)
      failures.push({ kind: outcome === "ignored" ? "later-edit-lost" : "later-edit-mispredicted", text, choice });
  }
  return { failures, judgedCount };
}

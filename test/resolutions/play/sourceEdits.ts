/**
 * Plays the two deployments after a set of choices. The user adds, removes and reorders entries beside each resolved
 * field, in the values or the base, and flips an unrelated switch. The next deployment takes all that back.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { writeFiles } from "../../controllers/folders.ts";
import { printYaml } from "../../controllers/generate/print.ts";
import type { Json, Manifest } from "../../controllers/manifest.ts";
import { cells } from "../generate/catalog.ts";
import {
  findCreator,
  findObject,
  hasVersion,
  listTouchedCells,
  nameObjectOf,
  readLiveCell,
} from "../generate/manifests.ts";
import { locateInSources, switchKey, valuesFile } from "../generate/sources.ts";
import { type Cell, versions } from "../generate/subjects.ts";
import { isInField } from "../judge/expectations.ts";
import type { NextApply, Trial } from "../judge/outcome.ts";
import type { Choice, Failure } from "../model.ts";
import { hasParentItems, includesValue, type Path, readAt, writeAt } from "../paths.ts";
import type { LaterEdits } from "./laterEdit.ts";
import { readLiveObjects } from "./objects.ts";
import { readFolder, restoreFolder, type Site } from "./site.ts";

interface SourceEdit {
  readonly name: string;
  readonly choice?: Choice;
  hasArrived(live: readonly Manifest[]): boolean;
}

function editFile(
  { folder }: Site,
  file: string,
  edit: (content: Json) => readonly SourceEdit[],
): readonly SourceEdit[] {
  if (!existsSync(join(folder, file))) return [];
  const content = parse(readFileSync(join(folder, file), "utf8")) ?? {};
  const edits = edit(content);
  if (edits.length > 0) writeFiles(folder, { [file]: printYaml(content) });
  return edits;
}

/** Whether the choice has said that the sources no longer decide the list around its field, or conflict there. */
function announcesOverride({ resolution }: Choice, { place }: Cell): boolean {
  if (place.isAtomic) return resolution.overridesBase === true || resolution.laterEdit !== "arrives";
  // The override of a single value lets its neighbours through, unless it goes by position.
  return resolution.overridesBase === true && JSON.stringify(resolution.steps).includes("op: test");
}

function editNeighbours(site: Site, cell: Cell, live: readonly Manifest[]): readonly SourceEdit[] {
  const { history, id } = site;
  const { place } = cell;
  const { file, path } = locateInSources(history, id, place);
  const touched = listTouchedCells(history);
  return editFile(site, file, (content) => {
    const collection = readAt(content, path);
    if (typeof collection !== "object" || collection === null) return [];
    const toPath = ({ below }: Cell): Path => [...path, ...below];
    const neighbours = cells.filter(
      (other) => other.place === place && !touched.includes(other) && hasParentItems(content, toPath(other)),
    );
    const edits: SourceEdit[] = [];
    const added = neighbours.find((other) => other.kind === "addition" && readLiveCell(live, other, id) === undefined);
    if (added !== undefined) {
      writeAt(content, toPath(added), added.toValue(versions.older));
      edits.push({ name: `the new ${added.name}`, hasArrived: (now) => hasVersion(now, added, versions.older, id) });
    }
    const removed = neighbours.find((other) => other.kind === "item" && readAt(content, toPath(other)) !== undefined);
    // A former deployer still holds on to what it had sent.
    if (removed !== undefined && findCreator(history) === undefined) {
      writeAt(content, toPath(removed), undefined);
      edits.push({
        name: `the removal of ${removed.name}`,
        hasArrived: (now) => readLiveCell(now, removed, id) === undefined,
      });
    }
    if (Array.isArray(collection)) collection.reverse();
    // The order of a list that is merged by key also depends on its other managers.
    if (Array.isArray(collection) && place.isAtomic)
      edits.push({
        name: `the new order of ${place.name}`,
        hasArrived: (now) => hasOrder(readAt(findObject(now, nameObjectOf(cell, id)), place.path), collection),
      });
    return edits;
  });
}

function hasOrder(live: unknown, items: readonly unknown[]): boolean {
  const liveItems = Array.isArray(live) ? live : [];
  const positions = items.map((item) => liveItems.findIndex((other) => includesValue(other, item)));
  return positions.filter((position) => position >= 0).every((position, at, all) => position >= (all[at - 1] ?? 0));
}

/** The switch gives a label to each object whose template has labels of its own. */
function setSwitch(site: Site, isOn: boolean): readonly SourceEdit[] {
  const isLabelled = (object: Manifest): boolean => readAt(object, ["metadata", "labels", switchKey]) !== undefined;
  const hasOwnLabels = ({ place }: Cell): boolean =>
    readAt(place.subject.create(site.id), ["metadata", "labels"]) !== undefined &&
    !site.history.parameters.includes(`${place.subject.name}.labels`);
  if (!listTouchedCells(site.history).some(hasOwnLabels)) return [];
  return editFile(site, valuesFile, (values) => {
    values[switchKey] = isOn;
    return [{ name: "the switch", hasArrived: (now) => now.some(isLabelled) }];
  });
}

export async function playSourceEdits(
  site: Site,
  { choices }: Trial,
  next: NextApply,
  options: readonly string[],
): Promise<LaterEdits> {
  const { history, id, folder } = site;
  if (history.layout === "plain" || next.error !== undefined) return { failures: [], judgedCount: 0 };
  const files = readFolder(folder);
  const resolved = listTouchedCells(history).flatMap((cell) =>
    choices.filter(({ field }) => isInField(cell, field, id)).map((choice) => ({ cell, choice })),
  );
  const overridden = resolved.filter(({ cell, choice }) => announcesOverride(choice, cell));
  const edits = [
    ...[...new Map(resolved.map((one) => [one.cell.place, one])).values()]
      .filter(({ cell }) => !overridden.some((other) => other.cell.place === cell.place))
      .flatMap(({ cell, choice }) => editNeighbours(site, cell, next.after).map((edit) => ({ ...edit, choice }))),
    ...setSwitch(site, true),
  ];
  if (edits.length === 0) return { failures: [], judgedCount: 0 };

  async function deploy(ordinal: "second" | "third"): Promise<readonly Failure[]> {
    const error = await site.deployer.deploy(site, options);
    if (error !== undefined) return [{ kind: "source-edit-lost", text: `the ${ordinal} deployment fails: ${error}` }];
    const live = await readLiveObjects(site);
    const readCell = (objects: readonly Manifest[], cell: Cell): unknown => readLiveCell(objects, cell, id);
    return [
      ...edits
        .filter((edit) => edit.hasArrived(live) !== (ordinal === "second" || edit.hasArrived(next.after)))
        .map(
          ({ name, choice }): Failure => ({ kind: "source-edit-lost", text: `${ordinal} deployment: ${name}`, choice }),
        ),
      ...resolved
        .filter(({ cell }) => !isDeepStrictEqual(readCell(live, cell), readCell(next.after, cell)))
        .map(
          ({ cell, choice }): Failure => ({
            kind: "kept-change-lost",
            text: `${ordinal} deployment: ${cell.name}`,
            choice,
          }),
        ),
    ];
  }

  const failures = await deploy("second");
  // A controller's history has a commit for each deployment, which must stay.
  const isGitFile = ([name]: readonly [string, unknown]): boolean => name.startsWith(".git/");
  restoreFolder(folder, { ...files, ...Object.fromEntries(Object.entries(readFolder(folder)).filter(isGitFile)) });
  // Helm reuses the stored values if an upgrade has none, so to delete the line might leave the switch on.
  setSwitch(site, false);
  return { failures: [...failures, ...(await deploy("third"))], judgedCount: edits.length };
}

/**
 * Drops the folders that lost their deployer through a mistyped path. Such a folder looks like one for kubectl, but the
 * live deployer object still names it. Nothing applies it, and the mistyped path gets its own finding.
 */

import path from "node:path";
import { getUnitEntryFile } from "../../desiredState/catalog/public.ts";
import { getToolProfile, unitDiscoveries } from "../../desiredState/deployers/public.ts";
import { type ApplyDeclaration, isWithin, pathExists } from "../../io/files/public.ts";
import { fetchLiveController } from "../planner/liveController.ts";
import type { Planner } from "../planner/planSelection.ts";
import type { UnitSelection } from "./selectUnits.ts";

export async function dropFormerFolders(
  planner: Planner,
  selections: readonly UnitSelection[],
): Promise<readonly UnitSelection[]> {
  const lacksDeployer = ({ unit }: UnitSelection): boolean =>
    getToolProfile(unit).isAssumed && unit.deployer === undefined;
  if (!selections.some(lacksDeployer)) return selections;
  const inputFiles = new Set(selections.flatMap(({ inputs }) => inputs.map((input) => input.path)));
  const inputFolders = new Set([...inputFiles].map((file) => file && path.dirname(file)));
  const formerFolders: string[] = [];
  for (const declaration of planner.files.index.listUnrenderedDeclarations()) {
    const folder = declaration.deployer?.folder;
    if (!folder || declaration.isIncomplete || !inputFiles.has(declaration.file)) continue;
    if (!inputFolders.has(folder) && !(await pathExists(folder)))
      formerFolders.push(...(await listLiveFolders(planner, declaration)));
  }
  const isFormer = ({ unit }: UnitSelection): boolean =>
    formerFolders.some((folder) => isWithin(getUnitEntryFile(unit), folder));
  return selections.filter((selection) => !(lacksDeployer(selection) && isFormer(selection)));
}

/**
 * Lists the folders that the live deployer object applies. Skips one that contains the declaration, since dropping that
 * folder would hide the error about the mistyped path.
 */
async function listLiveFolders(
  { files, openSession }: Planner,
  { deployer, file }: ApplyDeclaration,
): Promise<readonly string[]> {
  const live = deployer && (await fetchLiveController(openSession(undefined), deployer, file));
  if (live === undefined) return [];
  const repository = await files.index.getRepository(file);
  const applies = await Promise.all(
    unitDiscoveries.map((discovery) => discovery.readDeclaredApplies(live, file, repository)),
  );
  return applies
    .flat()
    .flatMap(({ deployer }) =>
      deployer?.folder && !isWithin(path.dirname(file), deployer.folder) ? deployer.folder : [],
    );
}

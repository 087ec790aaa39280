/** Finds the units for which a change of `.field-ownership.yaml` changes a setting. */

import path from "node:path";
import { getUnitEntryFile } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import {
  isWithin,
  projectConfigName,
  toMountPath,
  toWorkingTreePath,
  type WorkspaceFiles,
} from "../../io/files/public.ts";
import { listUnitPaths, type Sides } from "./changedInputs.ts";

export function createReconfigurationTest({ head, base, revision }: Sides): (unit: ApplyUnit) => boolean {
  const configFolders = revision.changedFiles.flatMap((file) =>
    path.basename(file) === projectConfigName ? path.dirname(file) : [],
  );
  const isBelowChangedConfig = (file: string): boolean => configFolders.some((folder) => isWithin(file, folder));

  /** Leaves out where an entry stands, which any entry above it changes. */
  function describeSettings(files: WorkspaceFiles, file: string, { name }: ApplyUnit): string {
    const { file: _file, warnings: _warnings, ...rules } = { ...files.getRules(file) };
    // A later entry for the same chart hides a release's own entry from `getRules`.
    const releases = files
      .listReleasesOfConfig(file)
      .filter((release) => release.name === name)
      .map(({ index: _index, text: _text, ...release }) => release);
    return JSON.stringify([rules, releases], (key, value: unknown) => {
      if (key === "range") return undefined;
      return typeof value === "string" && path.isAbsolute(value) ? toWorkingTreePath(revision, value) : value;
    });
  }

  return (unit) => {
    if (configFolders.length === 0) return false;
    const inputs = head.selections.get(unit.id)?.inputs.flatMap((input) => input.path ?? []) ?? [];
    return [unit.declaredAt.file, getUnitEntryFile(unit), ...listUnitPaths(unit, revision.root), ...inputs]
      .filter((file) => path.isAbsolute(file) && isBelowChangedConfig(file))
      .some(
        (file) =>
          describeSettings(head.files, file, unit) !== describeSettings(base.files, toMountPath(revision, file), unit),
      );
  };
}

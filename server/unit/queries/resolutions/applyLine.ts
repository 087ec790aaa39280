/** The whole command of a forced apply, for the units that kubectl applies by themselves. Other tools get only their option. */

import path from "node:path";
import { composeForcedKubectlApply, type SavedFile } from "../../../checks/fixes/public.ts";
import type { ApplyOption } from "../../../checks/resolutions/public.ts";
import { describeFileForCommand } from "../../analysis/fileFixes.ts";
import type { FixScope } from "../leaveFields.ts";

/** The scope's file is the one that is applied. The command reads the files from the disk. */
export function composeApplyLine(scope: FixScope, options: readonly ApplyOption[]): string | undefined {
  if (options.length === 0 || options.some(({ kind }) => kind !== "force")) return undefined;
  const savedFile = describeFileForCommand(scope.context.analysis, scope.file, findSource(scope));
  return savedFile && composeForcedKubectlApply(savedFile);
}

function findSource({ file, build }: FixScope): SavedFile["source"] | undefined {
  if (build === undefined) return file.path === undefined ? undefined : ["-f", file.path];
  const isOverlay = build.deployer === undefined && path.basename(build.path) === "kustomization.yaml";
  return isOverlay ? ["-k", path.dirname(build.path)] : undefined;
}

/** Composes the full command of a forced apply for a unit that kubectl applies. */

import path from "node:path";
import { composeForcedKubectlApply, type SavedFile } from "../../../checks/fixes/public.ts";
import type { ApplyOption } from "../../../checks/resolutions/public.ts";
import { describeFileForCommand } from "../../analysis/fileFixes.ts";
import type { FixScope } from "../../edits/scope.ts";
import { toCommandPath } from "./commandPaths.ts";

/**
 * Composes the forced `kubectl apply` command for the scopes. Each scope's file is an applied manifest or a rendering,
 * and the command applies exactly those. The command reads the files on disk, not the editor's unsaved texts.
 * `folder` is where it is run.
 */
export function composeApplyLine(
  scopes: readonly FixScope[],
  options: readonly ApplyOption[],
  folder: string | undefined,
): string | undefined {
  if (options.length === 0 || options.some(({ kind }) => kind !== "force")) return undefined;
  const savedFiles = scopes.flatMap(
    (scope) => describeFileForCommand(scope.context.analysis, scope.file, findKubectlSource(scope, folder)) ?? [],
  );
  const [first, ...others] = savedFiles;
  if (first === undefined || savedFiles.length < scopes.length) return undefined;
  return composeForcedKubectlApply({
    source: [...first.source, ...others.flatMap(({ source }) => source)],
    objects: savedFiles.flatMap(({ objects }) => objects),
  });
}

/** Returns the arguments with which kubectl reads the scope, as seen from `folder`. */
export function findKubectlSource(
  { file, build }: FixScope,
  folder: string | undefined,
): SavedFile["source"] | undefined {
  if (build === undefined) return file.path === undefined ? undefined : ["-f", toCommandPath(file.path, folder)];
  const isOverlay = build.deployer === undefined && path.basename(build.path) === "kustomization.yaml";
  return isOverlay ? ["-k", toCommandPath(path.dirname(build.path), folder)] : undefined;
}

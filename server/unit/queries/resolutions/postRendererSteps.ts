/** The steps that follow an edit which creates a post-renderer: Helm 4's plugin, and the flags of every later upgrade. */

import path from "node:path";
import { listPostRendererFlags, postRendererProgram } from "../../../../shared/manifest/postRendererTexts.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { composeCommandLine } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { findRepositoryRoot, getPostRendererFiles, toSlashes } from "../../../io/files/public.ts";
import { getToolProfile } from "../../../repository/deployers/public.ts";
import type { Preview } from "../../types/resolutions.ts";
import type { UnitObject } from "./unitObjects.ts";

/** `objects` are those of one unit. */
export function addPostRendererSteps(preview: Preview, objects: readonly UnitObject[]): Preview {
  const build = objects[0]?.scope.build;
  const postRenderer = build?.rendering.postRenderer;
  if (build === undefined || postRenderer?.state !== "absent") return preview;
  const { script, plugin } = getPostRendererFiles(postRenderer.folder);
  if (!preview.files.some((file) => file.path === script)) return preview;
  const takesFlags = getToolProfile(build.unit).charts.postRendererOption === "flags";
  const workingFolder = build.release?.workingFolder ?? findRepositoryRoot(postRenderer.folder);
  // helmfile can be run from any folder, so its command has an absolute path.
  const formatPath = (file: string): string =>
    toSlashes(takesFlags && workingFolder !== undefined ? path.relative(workingFolder, file) : file).replace(
      /^-/,
      "./-",
    );
  const flags = listPostRendererFlags(formatPath(script));
  const text = composeCommandLine(flags) ?? "the post-renderer";
  const option = { text, arguments: flags, isPermanent: true, enablesEdits: true };
  const installation = build.rendering.helmMajor === 3 ? [] : composeInstallation(formatPath(path.dirname(plugin)));
  return {
    ...preview,
    // The installation comes first: chained after another command, its `||` would hide that command's failure.
    commands: [...installation, ...preview.commands],
    options: takesFlags ? [...preview.options, option] : preview.options,
  };
}

/** Helm fails on a plugin that is installed already, as it is after the first release that got a post-renderer. */
function composeInstallation(pluginFolder: string): readonly AdvisedCommand[] {
  const installation = composeCommandLine(["helm", "plugin", "install", pluginFolder]);
  if (installation === undefined) return [];
  const line = `helm plugin list | grep -q '^${postRendererProgram}[[:space:]]' || ${installation}`;
  const effect = { kind: "installPlugin" } as const;
  return [{ line, purpose: "install Helm 4's plugin wherever you deploy", effect }];
}

/** The steps that follow a choice which creates or passes a post-renderer: Helm 4's plugin, and the flags of every later upgrade. */

import path from "node:path";
import { listPostRendererFlags, postRendererProgram } from "../../../shared/manifest/postRendererTexts.ts";
import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import { composeCommandLine } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { getToolProfile } from "../../desiredState/deployers/public.ts";
import { findRepositoryRoot, getPostRendererFiles, toSlashes } from "../../io/files/public.ts";
import type { FileEdits } from "../types/change.ts";
import type { Preview } from "../types/resolutions.ts";
import type { UnitObject } from "./unitObjects.ts";

/** `files` are all edits, also one that only makes a trial pass the post-renderer. `objects` are those of one unit. */
export function addPostRendererSteps(
  preview: Preview,
  files: readonly FileEdits[],
  objects: readonly UnitObject[],
): Preview {
  const build = objects[0]?.scope.build;
  const postRenderer = build?.rendering.postRenderer;
  if (build === undefined || postRenderer === undefined || postRenderer.state === "used") return preview;
  const { script, plugin } = getPostRendererFiles(postRenderer.folder);
  if (!files.some((file) => file.path === script)) return preview;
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
  const option = { text, arguments: flags, isPermanent: true, enablesEdits: "postRenderer" } as const;
  const installation = build.rendering.helmMajor === 3 ? [] : composeInstallation(formatPath(path.dirname(plugin)));
  return {
    ...preview,
    // The installation comes first: chained after another command, its `||` would hide that command's failure.
    commands: [...installation, ...preview.commands],
    options: takesFlags
      ? [...preview.options.filter(({ enablesEdits }) => enablesEdits !== option.enablesEdits), option]
      : preview.options,
  };
}

/**
 * Helm fails on a plugin that is installed already, as it is after the first release that got a post-renderer. It also
 * fails on the dead link that such a plugin leaves once its checkout has moved.
 */
function composeInstallation(pluginFolder: string): readonly AdvisedCommand[] {
  const installation = composeCommandLine(["helm", "plugin", "install", pluginFolder]);
  if (installation === undefined) return [];
  const unlink = `rm -f "$(helm env HELM_DATA_HOME)/plugins/${path.basename(pluginFolder)}"`;
  const line = `helm plugin list | grep -q '^${postRendererProgram}[[:space:]]' || { ${unlink}; ${installation}; }`;
  const effect = { kind: "installPlugin" } as const;
  return [{ line, purpose: "install Helm 4's plugin wherever you deploy", effect }];
}

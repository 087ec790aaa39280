/** Reads helmfile's `postRenderer` and `postRendererArgs`. */
import path from "node:path";
import { listAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { postRendererProgram } from "../../../../shared/manifest/postRendererTexts.ts";
import { findFolderOfPostRenderer } from "../../../io/files/public.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import { throwRenderErrorAt } from "../../render/refusals.ts";
import { fieldAt } from "../locatedFields.ts";
import type { HelmfileState } from "./state.ts";

/** Returns the folder of the release's post-renderer, or null for none. Throws `RenderError` if it is not ours. */
export function readPostRenderer(releaseEntry: LocatedValue, { settings, folder }: HelmfileState): string | null {
  const defaults = fieldAt(settings, "helmDefaults");
  const program = [releaseEntry, defaults]
    .map((options) => fieldAt(options, "postRenderer"))
    .find((field) => (field?.value ?? "") !== "");
  const ownArguments = listAt(releaseEntry.value, "postRendererArgs");
  const args = ownArguments.length > 0 ? ownArguments : listAt(defaults?.value, "postRendererArgs");
  if (program === undefined) return null;
  return (
    findPostRendererFolder(program.value, args, folder) ??
    throwRenderErrorAt(
      program,
      "postRenderer may change what is applied, and is never run",
      'Check the output of "helmfile template" with -f -',
      "plugin",
    )
  );
}

/** Returns the folder of the post-renderer that a release's own entry names, if it may be ours. */
export function findOwnPostRendererFolder(release: Value, baseFolder: string): string | undefined {
  return findPostRendererFolder(valueAt(release, "postRenderer"), listAt(release, "postRendererArgs"), baseFolder);
}

function findPostRendererFolder(
  program: Value | undefined,
  args: readonly Value[],
  baseFolder: string,
): string | undefined {
  const [script] = args;
  return program === postRendererProgram && args.length === 1 && typeof script === "string"
    ? findFolderOfPostRenderer(path.resolve(baseFolder, script))
    : undefined;
}

/** Reads helmfile's `postRenderer` and `postRendererArgs`. */
import path from "node:path";
import { listAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { findPostRendererFolder } from "../../../io/files/public.ts";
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
  const ownFolder = findPostRendererFolder(program.value, args);
  if (ownFolder === undefined)
    throwRenderErrorAt(
      program,
      "postRenderer may change what is applied, and is never run",
      'Check the output of "helmfile template" with -f -',
      "plugin",
    );
  return path.resolve(folder, ownFolder);
}

/** Returns the folder of the post-renderer that a release's own entry names, if it may be ours. */
export function findOwnPostRendererFolder(release: Value, baseFolder: string): string | undefined {
  const folder = findPostRendererFolder(valueAt(release, "postRenderer"), listAt(release, "postRendererArgs"));
  return folder && path.resolve(baseFolder, folder);
}

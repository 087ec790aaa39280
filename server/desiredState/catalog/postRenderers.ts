import { listPostRendererFlags } from "../../../shared/manifest/postRendererTexts.ts";
import { choosePostRendererFolder, getPostRendererFiles, isWithin } from "../../io/files/public.ts";
import { type ApplyUnit, getRepositoryRelativeName, type ReleaseRequest } from "../deployers/applyUnit.ts";
import { type FoundPostRenderer, findPostRenderer } from "../deployers/helm/postRenderer.ts";
import { getToolProfile } from "../deployers/tools.ts";
import type { PostRenderer } from "../render/model.ts";
import type { RenderContext } from "../render/renderer.ts";

export interface ReleasePostRenderer extends FoundPostRenderer, Pick<PostRenderer, "option" | "flags"> {
  /** The repository that contains the folder. */
  readonly root: string;
  readonly notes: readonly string[];
}

/** `top` is the chart's repository. Throws `RenderError` if the post-renderer in use is not understood. */
export async function findReleasePostRenderer(
  unit: ApplyUnit,
  request: ReleaseRequest,
  { open, isTrial, top, roots }: RenderContext & { readonly top: string; readonly roots: readonly string[] },
): Promise<ReleasePostRenderer | undefined> {
  const { postRenderer, workingFolder } = request;
  const { postRendererOption } = getToolProfile(unit).charts;
  const takesFlags = postRendererOption === "flags";
  const fallbackFolder = takesFlags && request.remote === undefined ? undefined : workingFolder;
  const folder = postRenderer || (postRendererOption && choosePostRendererFolder(request, fallbackFolder));
  if (folder === undefined) return undefined;
  const files = getPostRendererFiles(folder);
  // An edit that creates the post-renderer comes with the flags that pass it.
  const isProposed = takesFlags && isTrial === true && open?.has(files.script) === true;
  const isPassed = isProposed || (postRenderer === undefined ? undefined : postRenderer !== null);
  const root = roots.find((candidate) => isWithin(folder, candidate)) ?? top;
  const found = await findPostRenderer({ folder, isPassed, root, open, declaringFile: unit.declaredAt.file });
  if (found === undefined) return undefined;
  const script = getRepositoryRelativeName(files.script, [workingFolder ?? root]);
  const flags = takesFlags ? listPostRendererFlags(script.replace(/^-/, "./-")) : undefined;
  const option = flags?.join(" ") ?? `postRendererArgs: [${script}]`;
  const notes = found.state === "used" && isPassed === undefined ? [`the upgrade is assumed to pass ${option}`] : [];
  return { ...found, root, option, flags, notes };
}

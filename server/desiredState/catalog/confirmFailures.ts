/**
 * Checks that a render failure would also occur in the real deployment. It is marked as uncertain if this checkout may
 * be the cause, as with a submodule that is not checked out or a file that Git ignores.
 */
import path from "node:path";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import {
  isWithin,
  listMissingSubmodules,
  mayBeMissingOnlyHere,
  readTextWithin,
  toSlashes,
} from "../../io/files/public.ts";
import type { Rendering, RenderProblem } from "../render/model.ts";
import { withDoubt, withoutCertainty } from "../render/refusals.ts";

interface FailureContext {
  readonly root: string;
  readonly open: ReadonlyMap<string, string> | undefined;
  /** How the deployer's inputs may differ from the ones that were rendered locally. */
  readonly sourceDoubt?: string;
}

async function findPathDoubt(missingPath: string | undefined, root: string): Promise<string | undefined> {
  if (missingPath === undefined) return undefined;
  const name = missingPath.replace(root, "");
  if (name.includes("$") || nameContainsPlaceholder(name)) return "a variable in the path";
  return (await mayBeMissingOnlyHere(missingPath, root)) ? "that only this checkout lacks it" : undefined;
}

/**
 * Returns the rendering with its doubtful failures marked as uncertain. Also adds the text of the file at which a
 * certain failure is reported, since a refused rendering may have no files.
 */
export async function confirmFailures(
  rendering: Rendering,
  { root, open, sourceDoubt }: FailureContext,
): Promise<Rendering> {
  const { refusal, leftOut } = rendering;
  if (![refusal, ...(leftOut ?? [])].some((problem) => problem?.failure !== undefined)) return rendering;
  const files = new Map(rendering.files);
  async function readSavedText(file: string): Promise<string | undefined> {
    const read = await readTextWithin(file, root);
    return read.kind === "text" ? read.text : undefined;
  }
  async function confirm(problem: RenderProblem): Promise<RenderProblem> {
    const { failure, file } = problem;
    if (failure === undefined) return problem;
    const { missingPath } = failure;
    const submodule =
      missingPath && (await listMissingSubmodules(root)).find((folder) => isWithin(missingPath, folder));
    if (submodule) {
      const message = `${toSlashes(path.relative(root, submodule))} is a submodule that is not checked out`;
      return { ...withoutCertainty(problem), message, nextStep: "Run git submodule update --init --recursive" };
    }
    const doubt =
      sourceDoubt ?? (await findPathDoubt(missingPath, root)) ?? (rendering.staleSources && "an outdated download");
    if (doubt !== undefined) return withDoubt(problem, doubt);
    const text = files.get(file) ?? open?.get(file) ?? (await readSavedText(file));
    if (text === undefined) return problem;
    files.set(file, text);
    const name = path.basename(missingPath ?? "");
    const start = name !== "" && problem.range.end === 0 ? text.indexOf(name) : -1;
    return start < 0 ? problem : { ...problem, range: { start, end: start + name.length } };
  }
  return {
    ...rendering,
    ...(refusal && { refusal: await confirm(refusal) }),
    ...(leftOut && { leftOut: await Promise.all(leftOut.map(confirm)) }),
    files,
  };
}

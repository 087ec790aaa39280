/**
 * Finds the base's input files that the real deployer could read but this tool cannot, such as Git LFS files. A
 * rendering may skip such a file without an error.
 */
import path from "node:path";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";
import { isLfsPointer } from "../../../shared/manifest/gitLfs.ts";
import { memoize } from "../../../shared/util/collections.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import type { RenderProblem } from "../../desiredState/render/public.ts";
import { toSlashes, toWorkingTreePath, type UnreadableFile } from "../../io/files/public.ts";
import { createFileClosure, hasChangedInput, type LoadTexts, type Sides } from "./changedInputs.ts";

/** Why the base may have applied objects that its rendering does not show. */
export type BaseGap = Pick<RenderProblem, "code" | "message" | "nextStep" | "kinds">;

/** `former` is the unit in the base. `readFiles` are those that the head's rendering has read. */
export type FindUnreadableInput = (
  unit: ApplyUnit,
  former: ApplyUnit,
  readFiles?: ReadonlyMap<string, string>,
) => Promise<BaseGap | undefined>;

/** The files that can decide which objects a unit has. */
const manifestSourcePattern = /\.(?:ya?ml|json|tpl|tgz|env)$|Kustomization$/;

const gapByProblem: Readonly<Record<UnreadableFile["problem"], readonly [BaseGap["code"], description: string]>> = {
  missing: ["remote", "missing from this partial clone"],
  tooLarge: ["tooLarge", "too large"],
  lfsPointer: ["broken", "a Git LFS pointer"],
  encrypted: ["encrypted", "encrypted"],
};

export function createUnreadableInputFinder(sides: Sides, loadTexts: LoadTexts): FindUnreadableInput {
  const { revision } = sides;
  const unreadableFiles = revision.unreadableFiles.filter(({ file }) => manifestSourcePattern.test(file));
  const getClosure = memoize(async ({ file }: UnreadableFile) => {
    const closure = createFileClosure(sides, loadTexts);
    await closure.add([file]);
    return closure;
  });
  return async (unit, former, readFiles) => {
    for (const unreadable of unreadableFiles) {
      const { file, problem } = unreadable;
      const [code, description] = gapByProblem[problem];
      const isRead = readFiles?.has(file) || file === toWorkingTreePath(revision, unit.declaredAt.file);
      if (isRead || (await hasChangedInput(sides, await getClosure(unreadable), unit, former)))
        return {
          code,
          message: `${toSlashes(path.relative(revision.root, file))} is ${description} on the base branch`,
        };
    }
    return undefined;
  };
}

/** Whether a text is a Git LFS pointer or locked by git-crypt, so that the file's objects cannot be read. */
export function isUnreadableText(text: string): boolean {
  return isLfsPointer(text) || isLockedByGitCrypt(text);
}

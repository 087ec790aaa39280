/**
 * Finds the changed files that a unit may read without its build showing it, for example through a plugin. Invariant: a
 * unit is unaffected only if all its inputs are known and its two builds agree, or if no file that it could read has
 * changed.
 */
import { memoize } from "../../../shared/util/collections.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import type { ApplyDeclaration } from "../../io/files/public.ts";
import type { BuiltUnit } from "../selection/unitTree.ts";
import { createFileClosure, hasChangedInput, type LoadTexts, type Sides } from "./changedInputs.ts";
import { isPartlyKnown } from "./compareBuilds.ts";
import { createReachSearch, type OpenReader } from "./openReaders.ts";

export interface InputSets {
  /** The files that may read a changed file in a way that no index lists, such as kustomizations with plugins. */
  readonly readerFiles: readonly string[];
  /** Whether the unit's own declaration may read a changed file, for example through a plugin that it configures. */
  isDeclarationReached(unit: ApplyUnit): boolean;
  /** Lists the changed files that a unit may read although its builds in base and head do not show it. */
  listUnprovenChanges(after: BuiltUnit, before: BuiltUnit | undefined): Promise<readonly string[]>;
}

/** Whether this build has read every repository file that the real tool would read. */
export function hasCompleteInputs({ selection, rendered }: BuiltUnit): boolean {
  if (rendered === undefined) return selection.unit.source.kind === "files";
  const { refusal, leftOut = [] } = rendered.rendering;
  if (refusal !== undefined || leftOut.some(({ code }) => code === "plugin")) return false;
  // If a Helm release has an unknown value, the cause may be a values file whose name or content is a template. So a
  // partly known release counts as having incomplete inputs.
  return rendered.release === undefined || !isPartlyKnown(rendered.rendering);
}

export async function openInputSets(
  sides: Sides,
  loadTexts: LoadTexts,
  documentation: ReadonlySet<string>,
): Promise<InputSets> {
  const search = createReachSearch(sides.head, sides.revision, documentation);
  const readers = await search.listReaders();
  const fileReaders = readers.filter((reader) => reader.kind === "file");
  const declarations = readers.flatMap((reader) => (reader.kind === "declaration" ? reader.declaration : []));
  const declarationKeys = new Set(declarations.map(getDeclarationKey));
  const getClosure = memoize(async ({ file }: Extract<OpenReader, { kind: "file" }>) => {
    const closure = createFileClosure(sides, loadTexts);
    await closure.add([file]);
    return closure;
  });

  return {
    readerFiles: [...fileReaders, ...declarations].map(({ file }) => file),
    isDeclarationReached: ({ declaration }) =>
      declaration !== undefined && declarationKeys.has(getDeclarationKey(declaration)),
    async listUnprovenChanges(after, before) {
      const { selection, rendered } = after;
      if (selection.isUnused || rendered?.isPinned) return [];
      const isComplete = hasCompleteInputs(after) && (before === undefined || hasCompleteInputs(before));
      // Continue if the build left something out, even with complete inputs. A build can read a file and still lack
      // that file's objects, as happens with an encrypted file.
      if (isComplete && rendered?.rendering.leftOut === undefined) return [];
      const unit = rendered?.unit ?? selection.unit;
      const changes = new Set(
        unit.declaration === undefined || isComplete ? [] : await search.listChanges(unit.declaration),
      );
      for (const reader of fileReaders) {
        const files = reader.changesInReach.filter((file) => !isComplete || rendered?.rendering.files.has(file));
        if (files.length > 0 && (await hasChangedInput(sides, await getClosure(reader), unit, unit)))
          for (const file of files) changes.add(file);
      }
      return [...changes];
    },
  };
}

function getDeclarationKey({ file, objectKey, variant }: ApplyDeclaration): string {
  return [file, objectKey, variant].join("\n");
}

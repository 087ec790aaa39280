/** Helpers for the fixes that are verified by rendering: the unit to edit, its open texts, and its file edits. */

import { explainGeneratedFile, isGeneratedFile } from "../../../shared/manifest/generatedFiles.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { RenderedUnit } from "../../repository/catalog/public.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { findSameObject } from "../builds/sameObject.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { getPlanFileName } from "../plan/fragment.ts";
import type { QueryContext } from "../queries/context.ts";
import type { FileEdits } from "../types/change.ts";
import type { CandidateTexts } from "./candidate.ts";
import { withFileText } from "./change.ts";
import type { FieldToChange } from "./goals/fieldChange.ts";
import { type KeptValues, keepLiveValues } from "./goals/setFields.ts";
import { findSourceFile } from "./sourceFiles.ts";

/** The number of fields that one request searches edits for. */
export const maxFieldSearches = 10;

/** Where fixes are asked for. `build` is undefined for a plain manifest. */
export interface FixScope {
  readonly context: QueryContext;
  readonly file: OpenFile;
  readonly build: UnitBuild | undefined;
}

/**
 * Returns the unit whose files a fix would edit. That is the scope's build or, for a plain manifest, the unit of the
 * Flux or Argo CD object that applies the manifest. For a generated manifest, it may be the kustomization that lists it.
 */
export async function findUnitToEdit(
  { context, file, build }: FixScope,
  { live }: Snapshot,
): Promise<RenderedUnit | undefined> {
  if (build !== undefined) return build;
  if (file.deployers.length === 0 && isGeneratedFile(file.text)) return context.builds.renderListing(file);
  const deployer = context.sources.appliers.findDeployer(file, live);
  const unit = deployer && (await context.builds.appliedBy(file, deployer));
  return unit === "unfinished" ? undefined : unit;
}

/** Whether the scope's own file takes the edits, since it is neither rendered nor generated. */
export function isEditedInPlace({ file, build }: Pick<FixScope, "file" | "build">): boolean {
  return build === undefined && !isGeneratedFile(file.text);
}

/** Whether an edit of another file can change how the scope's objects are applied. */
export function hasUnitToEdit({ file, build }: Pick<FixScope, "file" | "build">): boolean {
  const isListed = file.role.kind === "manifest" && file.role.listedBy !== undefined;
  return build !== undefined || file.deployers.length > 0 || (isListed && isGeneratedFile(file.text));
}

/**
 * Writes values of a generated plain manifest as patches, in the unit that applies it. Undefined if no unit renders the
 * manifest's objects.
 */
export async function patchGeneratedManifest(
  scope: FixScope,
  changes: readonly Omit<FieldToChange, "objectIndex">[],
  earlierTexts: CandidateTexts,
): Promise<KeptValues | undefined> {
  const { context, file } = scope;
  const unit = changes[0] && (await findUnitToEdit(scope, changes[0].snapshot));
  if (unit === undefined) return undefined;
  const fields = changes.map((change) => {
    const object = findSameObject(unit, change.snapshot.object.value);
    return { ...change, objectIndex: object === undefined ? -1 : unit.rendering.objects.indexOf(object) };
  });
  const fileAt = (path: string, text: string): OpenFile => findSourceFile(context, path, text);
  return context.builds.withTemporaryBuild(unit, file, (build) =>
    keepLiveValues({ analysis: context.analysis, build, fileAt, earlierTexts }, fields),
  );
}

/** Why a generated manifest that no unit patches cannot be changed, phrased to end a sentence. */
export function explainUnpatchedManifest(file: OpenFile): string {
  return `${explainGeneratedFile(getPlanFileName(file))}. Change what generates it, or patch it in a kustomization`;
}

/** The texts of the unit's open files that differ from what it was rendered with. */
export function collectUnrenderedTexts(
  { sources }: QueryContext,
  { rendering: { files } }: RenderedUnit,
): CandidateTexts {
  const sourceFiles = sources.openFiles.listAll().filter(({ rendered }) => rendered === undefined);
  return new Map(
    sourceFiles.flatMap(({ path = "", text }) => ((files.get(path) ?? text) === text ? [] : [[path, text] as const])),
  );
}

/** Adds the texts that a search has found to the edits so far. */
export function addFoundTexts(
  { sources }: QueryContext,
  files: readonly FileEdits[],
  { texts, textsBefore }: { readonly texts: CandidateTexts; readonly textsBefore: CandidateTexts },
): readonly FileEdits[] {
  return [...texts].reduce((earlier, [path, text]) => {
    const uri = sources.openFiles.listAll().find((file) => file.path === path && file.rendered === undefined)?.uri;
    return withFileText(earlier, { path, uri, text: textsBefore.get(path) ?? "" }, text);
  }, files);
}

/** Helpers for the fixes that are verified by rendering: the unit to edit, its open texts, and its file edits. */

import { isGeneratedFile } from "../../../shared/manifest/generatedFiles.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import type { UnitBuild } from "../builds/builds.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { QueryContext } from "../queries/context.ts";
import type { EditPolicy, FileEdits } from "../types/change.ts";
import type { CandidateTexts } from "./candidate.ts";
import { withFileText } from "./change.ts";
import type { SearchScope } from "./goal.ts";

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
  if (file.deployers.length === 0 && !isEditedInPlace({ file, build })) return context.builds.renderListing(file);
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
  return build !== undefined || file.deployers.length > 0 || (isListed && !isEditedInPlace({ file, build }));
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
    const uri = sources.openFiles
      .listAll()
      .find((file) => (file.path ?? file.uri) === path && file.rendered === undefined)?.uri;
    return withFileText(earlier, { path, uri, text: textsBefore.get(path) ?? "" }, text);
  }, files);
}

export function listBuildSnapshots(analysis: FileAnalyzer, build: UnitBuild | undefined): readonly Snapshot[] {
  return (
    build?.file.parts
      .flatMap((document) => analysis.getSnapshots(build.file, document))
      .filter((snapshot) => snapshot !== undefined) ?? []
  );
}

export function createSearchScope(
  { context, build }: FixScope,
  knownUnit: RenderedUnit,
  texts: CandidateTexts,
  policy: EditPolicy,
): SearchScope {
  const earlierTexts = new Map([...collectUnrenderedTexts(context, knownUnit), ...texts]);
  return { knownUnit, earlierTexts, snapshots: listBuildSnapshots(context.analysis, build), policy };
}

/** Helpers for the fixes that are verified by rendering: the unit to edit, its open texts, and its file edits. */

import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { computeTextEdits } from "../../checks/fixes/public.ts";
import type { RenderedUnit } from "../../repository/catalog/public.ts";
import type { UnitBuild } from "../builds/builds.ts";
import type { CandidateTexts } from "../builds/fixes/leave/candidate.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { FileEdits } from "../types/fileEdits.ts";
import type { QueryContext } from "./context.ts";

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
 * Flux or Argo CD object that applies the manifest.
 */
export async function findUnitToEdit(
  { context, file, build }: FixScope,
  { live }: Snapshot,
): Promise<RenderedUnit | undefined> {
  if (build !== undefined) return build;
  const deployer = context.sources.appliers.findDeployer(file, live);
  const unit = deployer && (await context.builds.appliedBy(file, deployer));
  return unit === "unfinished" ? undefined : unit;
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

export function toFileEdits({ sources }: QueryContext, path: string, text: string, editedText: string): FileEdits {
  const uri = sources.openFiles.listAll().find((file) => file.path === path && file.rendered === undefined)?.uri;
  return { path, uri, text, edits: computeTextEdits(text, editedText) };
}

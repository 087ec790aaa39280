/** Resolutions as JSON, complete enough for a program to carry them out. Invariant: no hidden value is in it. */

import { type Change, diffLines, diffWordsWithSpace } from "diff";
import { lastAppliedPath } from "../../../shared/apply/lastApplied.ts";
import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import type { Position } from "../../../shared/manifest/lineIndex.ts";
import { createLineIndex } from "../../../shared/manifest/lineIndex.ts";
import type { ObjectKey, TextEdit } from "../../../shared/manifest/model.ts";
import { shiftEdits } from "../../../shared/manifest/model.ts";
import { containsMaskToken, describeMaskedSecrets } from "../../../shared/masking/tokens.ts";
import { capitalize } from "../../../shared/util/text.ts";
import { composeResolutionTitle } from "../../applyPlan/queries/public.ts";
import type { FileEdits, Preview, Resolution } from "../../applyPlan/types/public.ts";
import { describeOptionStep } from "../../checks/resolutions/public.ts";
import type { Consequence } from "../../checks/rules/public.ts";
import { redactEditedText } from "../fix/rewrites.ts";
import { toOneBased } from "../reports/annotations.ts";
import { toPlainJson } from "../reports/jsonRows.ts";

export interface JsonPreview {
  readonly steps: readonly JsonStep[];
  readonly consequences: readonly JsonConsequence[];
}

export interface JsonResolution
  extends JsonPreview,
    Pick<Resolution, "intent" | "dropsEdit" | "nextApply" | "laterEdit" | "otherConflicts"> {
  readonly title: string;
  readonly recommended: boolean;
  readonly alsoDecides?: readonly string[];
  readonly overridesChart?: true;
}

/** A step with `hasHiddenValues` cannot be carried out as it is printed. */
export type JsonStep = { readonly description: string; readonly hasHiddenValues?: true } & (
  | { readonly kind: "edit"; readonly file: string; readonly edits: readonly JsonEdit[]; readonly addsLookup?: true }
  | {
      readonly kind: "command";
      readonly command: string;
      readonly prerequisites?: readonly string[];
      readonly isOptional?: true;
    }
  | { readonly kind: "option"; readonly arguments: readonly string[]; readonly isPermanent?: true }
);

/** Lines and columns are 1-based, and refer to the file before all edits. */
interface JsonEdit {
  readonly range: { readonly start: Position; readonly end: Position };
  readonly newText: string;
}

export interface JsonConsequence extends Pick<Consequence, "category" | "text" | "isUncertain"> {
  readonly object: ObjectKey;
  /** Absent for a derived effect, such as a restart. */
  readonly path?: string;
  readonly before?: unknown;
  readonly after?: unknown;
}

type FileNamer = (file: string) => string;

export function toJsonResolution(resolution: Resolution, getFileName: FileNamer): JsonResolution {
  const { intent, isRecommended, dropsEdit, coupledPaths, nextApply, laterEdit, otherConflicts } = resolution;
  const title = composeResolutionTitle(resolution);
  return {
    intent,
    title,
    recommended: isRecommended,
    ...toJsonPreview(resolution, getFileName),
    // Scripts treat `false` as safe, so an edit that cannot be ruled out counts too.
    dropsEdit: dropsEdit || resolution.mayDropEdit,
    ...(coupledPaths.length > 0 && { alsoDecides: coupledPaths.map((path) => printPath(path)) }),
    ...(resolution.chartCaveat !== undefined && { overridesChart: true }),
    ...(resolution.baseCaveat !== undefined && { overridesBase: true }),
    nextApply,
    laterEdit,
    otherConflicts,
  };
}

export function toJsonPreview(
  { files, editTexts, lookupFiles, commands, options, effects }: Preview,
  getFileName: FileNamer,
): JsonPreview {
  const description = capitalize(editTexts.join(", and "));
  return {
    steps: [
      ...files.map(
        (file): JsonStep => ({
          kind: "edit",
          description,
          file: getFileName(file.path),
          ...listSmallestEdits(file),
          ...(lookupFiles.includes(file.path) && { addsLookup: true }),
        }),
      ),
      ...commands.map(
        ({ purpose, line, prerequisites = [], isOptional, hasHiddenValues }): JsonStep => ({
          kind: "command",
          description: capitalize(purpose),
          command: line,
          ...(prerequisites.length > 0 && { prerequisites }),
          ...(isOptional && { isOptional }),
          ...(hasHiddenValues && { hasHiddenValues }),
        }),
      ),
      ...options.map(
        (option): JsonStep => ({
          kind: "option",
          description: capitalize(describeOptionStep(option)),
          arguments: option.arguments.map(describeMaskedSecrets),
          ...(containsMaskToken(option.arguments) && { hasHiddenValues: true }),
          ...(option.isPermanent && { isPermanent: true }),
        }),
      ),
    ],
    consequences: effects.flatMap(({ object, consequences }) =>
      consequences.map((consequence) => toJsonConsequence(object, consequence)),
    ),
  };
}

/** One edit that spans all changes would repeat the text between them, which may be secret. */
function listSmallestEdits(file: FileEdits): { readonly edits: readonly JsonEdit[]; readonly hasHiddenValues?: true } {
  const { text, edits } = file;
  const lines = createLineIndex(text);
  const toPosition = (offset: number): Position => toOneBased(lines.positionAt(offset));
  const smallestEdits = diffAsEdits(text, applyEdits(text, edits), diffLines).flatMap(({ range, newText }) =>
    shiftEdits(diffAsEdits(text.slice(range.start, range.end), newText, diffWordsWithSpace), range.start),
  );
  // Redacting reads the whole file, once for each of its fields, and a removal has no text to show.
  const shownText = smallestEdits.some(({ newText }) => newText !== "") ? redactEditedText(file) : "";
  let shift = 0;
  const shownEdits = smallestEdits.map(({ range: { start, end }, newText }) => {
    const shownStart = start + shift;
    shift += newText.length - (end - start);
    const range = { start: toPosition(start), end: toPosition(end) };
    return { range, newText: shownText.slice(shownStart, shownStart + newText.length) };
  });
  const hasHiddenValues = shownEdits.some(({ newText }, index) => newText !== smallestEdits[index]?.newText);
  return { edits: shownEdits, ...(hasHiddenValues && { hasHiddenValues }) };
}

function diffAsEdits(
  before: string,
  after: string,
  diff: (before: string, after: string) => readonly Change[],
): readonly TextEdit[] {
  const edits: TextEdit[] = [];
  let offset = 0;
  for (const { value, added, removed } of diff(before, after)) {
    const end = added ? offset : offset + value.length;
    if (added || removed) {
      const previous = edits.at(-1)?.range.end === offset ? edits.pop() : undefined;
      edits.push({
        range: { start: previous?.range.start ?? offset, end },
        newText: (previous?.newText ?? "") + (added ? value : ""),
      });
    }
    offset = end;
  }
  return edits;
}

function toJsonConsequence(
  object: ObjectKey,
  { category, path, change, text, isUncertain }: Consequence,
): JsonConsequence {
  const { apiVersion, kind, namespace, name } = object;
  const summary = {
    category,
    object: { apiVersion, kind, namespace, name },
    text,
    ...(isUncertain && { isUncertain }),
  };
  if (change === undefined) return summary;
  // A Secret's value is absent, and any other hidden value has a placeholder.
  const isLeftOut = (value: Value): boolean =>
    equalPaths(path, lastAppliedPath) || (kind === "Secret" && containsMaskToken(value));
  const toJson = (value: Value | undefined): unknown =>
    value === undefined || isLeftOut(value) ? undefined : toPlainJson(value);
  return { ...summary, path: printPath(path), before: toJson(change.before), after: toJson(change.after) };
}

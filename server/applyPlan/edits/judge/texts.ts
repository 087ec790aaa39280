/** The judge's first stage: what can be told from the edited files alone, without rendering. */

import { basename } from "node:path";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { findTextDamage } from "../../../../shared/manifest/editCheck.ts";
import { explainGeneratedFile, isGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { FieldSource, Rendering } from "../../../desiredState/render/public.ts";
import { flagValuesName } from "../../../desiredState/render/public.ts";
import { getPostRendererFiles } from "../../../io/files/public.ts";
import type { FileEdits } from "../../types/change.ts";
import type { Candidate, CandidateTexts } from "../candidate.ts";
import type { Effect } from "./policy.ts";

/** Finds what no edit may do to a text. The unit's `renderings` have its private inputs. */
export function judgeTexts(files: readonly FileEdits[], ...renderings: readonly Rendering[]): readonly Effect[] {
  const forbidden = judgeForbiddenWrites(files, ...renderings);
  if (forbidden.length > 0) return forbidden;
  return files.flatMap(({ path, text, edits }): readonly Effect[] => {
    if (path === flagValuesName || edits.length === 0) return [];
    const editedText = applyEdits(text, edits);
    const damage = findTextDamage(text, editedText);
    if (damage === undefined || renderings.some((rendering) => isReadAsText(rendering, path))) return [];
    const hazard = findTextDamage(text, editedText, true) === undefined ? "splitsAlias" : "overreach";
    return [{ hazard, text: `the edit would ${damage}` }];
  });
}

/** Whether a file's whole text is a value, as a generator's input is. What looks like a comment belongs to that value. */
function isReadAsText({ objects }: Rendering, path: string): boolean {
  const isWholeFile = ({ file, isText, key, value }: FieldSource): boolean =>
    file === path && isText && key === undefined && value.start === 0;
  return objects.some(({ sources }) => [...sources.values()].some(isWholeFile));
}

/** Finds the files and values that no edit may write. */
export function judgeForbiddenWrites(
  files: readonly FileEdits[],
  ...renderings: readonly Rendering[]
): readonly Effect[] {
  const written = files.filter(({ path, edits }) => path !== flagValuesName && edits.length > 0);
  const generated = written.find(({ text }) => isGeneratedFile(text));
  if (generated !== undefined) return [{ hazard: "forbiddenFile", text: explainGeneratedFile(generated.path) }];
  // The character stands for bytes of another encoding, which would be lost in saving the file.
  const undecoded = written.find(({ text }) => text.includes("\ufffd"));
  if (undecoded !== undefined)
    return [
      {
        hazard: "forbiddenFile",
        text: `${basename(undecoded.path)} has U+FFFD, which stands for bytes that are not UTF-8. Correct it, and save the file as UTF-8`,
      },
    ];
  // A patch or a chart's value may repeat much more than the value that changes, so the whole texts are searched.
  const privateInputs = renderings.flatMap((rendering) => rendering.privateInputs ?? []);
  const publicFiles = written.filter(({ path }) => !privateInputs.some(({ file }) => file === path));
  const copied = [...privateInputs, ...renderings.map(({ passedValues }) => passedValues)].find((input) =>
    publicFiles.some(({ text, edits }) => input?.isCopiedBy(text, applyEdits(text, edits))),
  );
  return copied === undefined
    ? []
    : [{ hazard: "forbiddenValue", text: `the edit would copy a value from ${copied.name}. Change it by hand` }];
}

/** Names the other units that use a file which the candidate edits. */
export function listSharingUnits(unit: RenderedUnit, { texts, neutralFile }: Candidate): readonly string[] {
  const files = [...texts.keys()].filter((file) => file !== neutralFile);
  return [...new Set(files.flatMap((file) => unit.listOtherUnitNamesUsing(file)))];
}

export function judgeSharedFiles(unit: RenderedUnit, candidate: Candidate): readonly Effect[] {
  const names = listSharingUnits(unit, candidate);
  return names.length === 0
    ? []
    : [{ hazard: "otherUnits", text: `the file that sets it also serves ${formatList(names)}`, names }];
}

/** For an edit that sets a value, or its absence. One that leaves a field to its owner pins nothing. */
export function judgePinning({ rendering: { postRenderer } }: RenderedUnit, texts: CandidateTexts): readonly Effect[] {
  return postRenderer !== undefined && texts.has(getPostRendererFiles(postRenderer.folder).patches)
    ? [{ hazard: "pinsValue", text: "its patch would override the chart from now on. Use resolve" }]
    : [];
}

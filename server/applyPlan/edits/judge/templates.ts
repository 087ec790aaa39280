/**
 * Refuses an edit of a template that would hold only for today's values. A rendering cannot show that: a loop over one
 * item prints as wanted, and the edit then also reaches each item that is added.
 */

import path from "node:path";
import { findEditedRepeatedBlock, type Rendering } from "../../../desiredState/render/public.ts";
import type { CandidateTexts } from "../candidate.ts";
import type { Effect } from "./policy.ts";

export function judgeTemplateEdits({ files }: Rendering, texts: CandidateTexts): readonly Effect[] {
  return [...texts].flatMap(([file, editedText]): readonly Effect[] => {
    const block = findEditedRepeatedBlock(files, file, editedText);
    if (block === undefined) return [];
    const name = path.basename(file);
    const text =
      block.templateName === undefined
        ? `a range in ${name} prints it, so an edit there would reach other items too`
        : `a named template in ${name} prints it, so an edit there would reach its other uses too`;
    return [{ hazard: "overreach", text }];
  });
}

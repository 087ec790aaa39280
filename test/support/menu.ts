/**
 * Lists what the editor offers for a finding: the tried resolutions of a contested field, and the other quick fixes.
 */

import { comesBeforeChoices } from "../../server/applyPlan/queries/public.ts";
import type { FileFinding, FileFix } from "../../server/applyPlan/types/findings.ts";
import type { Resolution } from "../../server/applyPlan/types/resolutions.ts";
import { toFocus } from "../../server/editor/lsp/contestedFields.ts";
import type { Session } from "../../server/editor/session/model.ts";
import { listReviewSteps } from "../../server/editor/views/reviewSteps.ts";
import type { TextEdit } from "../../shared/manifest/model.ts";
import { type Range, rangesTouch } from "../../shared/manifest/model.ts";

/** A quick fix, or a resolution in the form of one: its `id` is the intent, and `copies` has its commands. */
export interface MenuEntry extends Omit<FileFix, "version"> {
  readonly resolution?: Resolution;
}

/**
 * The resolutions that pass their trial, in the order of the offers. Empty if the finding is not about a contested
 * field.
 */
export async function listResolutions(
  session: Session,
  uri: string,
  finding: FileFinding,
): Promise<readonly MenuEntry[]> {
  const { contested } = finding;
  if (contested === undefined || finding.object === undefined) return [];
  const { offers = [], resolutions = [] } = (await session.tryField(uri, toFocus({ ...finding, contested }))) ?? {};
  return offers.map(({ intent, title, isRecommended, needsReview }) => {
    const resolution = resolutions.find((candidate) => candidate.intent === intent);
    if (resolution === undefined) throw new Error(`"${title}" is offered, but was not tried`);
    return {
      id: intent,
      title,
      preferred: isRecommended && !needsReview,
      findings: [finding],
      files: resolution.files,
      copies: resolution.commands.map(({ line }) => line).join(" && ") || undefined,
      resolution,
    };
  });
}

/** The whole menu of a range, in the language server's order. */
export async function listMenu(session: Session, uri: string, range: Range): Promise<readonly MenuEntry[]> {
  const resolutions: MenuEntry[] = [];
  for (const finding of await session.getDiagnostics(uri))
    if (rangesTouch(finding.range, range)) resolutions.push(...(await listResolutions(session, uri, finding)));
  const fixes = await session.fixesAt(uri, range);
  return [...fixes.filter(comesBeforeChoices), ...resolutions, ...fixes.filter((fix) => !comesBeforeChoices(fix))];
}

/** The options that the next apply needs after an entry, such as "--force-conflicts". */
export function listOptions({ resolution }: MenuEntry): readonly string[] {
  return resolution?.options.map(({ text }) => text) ?? [];
}

/** What the review of a field gives to copy for the apply after "Keep mine": a whole command, or an option. */
export async function findApplyLine(session: Session, uri: string, finding: FileFinding): Promise<string | undefined> {
  const { contested } = finding;
  if (contested === undefined) return undefined;
  const review = { focus: toFocus({ ...finding, contested }), choices: new Map([[contested.id, "keep-mine"]]) };
  const removal = await session.getUnownedFields(uri, { review });
  const step = removal && listReviewSteps(removal).at(-1);
  return step !== undefined && "line" in step ? step.line : undefined;
}

/** The edits of a fix that changes at most one file. */
export function editsOf(fix: Pick<FileFix, "files"> | undefined): readonly TextEdit[] {
  if (fix !== undefined && fix.files.length > 1) throw new Error("the fix edits several files");
  return fix?.files[0]?.edits ?? [];
}

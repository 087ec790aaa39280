/** Converts a verdict and its next steps to the code lenses of one line. */
import type { Command } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import {
  type ApplyFixParams,
  applyFixCommand,
  connectCommand,
  openMachineSettingCommand,
  type StatusMenuParams,
  showStatusMenuCommand,
  type UseProposalParams,
  useProposalCommand,
} from "../../../shared/messages.ts";
import { type PreviewTarget, previewApplyCommand } from "../../../shared/protocol/preview.ts";
import { type ReviewScope, reviewCommand } from "../../../shared/protocol/review.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { getViewObjectId } from "../../applyPlan/plan/public.ts";
import type { FileFinding, LensStep, LocatedLens } from "../../applyPlan/types/public.ts";
import { exportFixName, removeServerSetFields } from "../../checks/fixes/public.ts";
import type { LensCommand, LensRow } from "./lensRows.ts";

/** A lens is plain grey text, so the light bulb icon marks the one that applies a fix. */
const labelAsFix = (title: string): Pick<LensCommand, "icon" | "title"> => ({
  icon: "lightbulb",
  title: `Fix: ${title}`,
});

/** `forcedApply` is set if all conflicts are decided. It then replaces the offer to resolve them. */
export function toVerdictRow(document: TextDocument, lens: LocatedLens, forcedApply: Command | undefined): LensRow {
  const { range, title, opens, unit, object, isFailure, steps = [] } = lens;
  const position = document.positionAt(range.start);
  const { uri } = document;
  const openMenu = { command: showStatusMenuCommand, arguments: [{ uri, position }] };
  const releaseParams: StatusMenuParams = { uri, position, choosesRelease: true };
  const openReleases = { command: showStatusMenuCommand, arguments: [releaseParams] };
  const target: PreviewTarget = {
    uri,
    ...(unit !== undefined && { unit }),
    ...(object && { object: getViewObjectId(object) }),
  };
  const openPreview = { command: previewApplyCommand, tooltip: "Preview the apply", arguments: [target] };

  function toStepCommand(step: LensStep): LensCommand {
    const stepTitle = escapeTitle(step.title);
    switch (step.runs) {
      case "menu":
        return { title: stepTitle, ...openMenu };
      case "releases":
        return { title: stepTitle, ...openReleases };
      case "connect":
        return { title: stepTitle, command: connectCommand, arguments: [{ uri, position }] };
      case "toolSettings":
        return { title: stepTitle, command: openMachineSettingCommand, arguments: [step.setting] };
      case "useProposal": {
        const params: UseProposalParams = { uri, entry: step.entry };
        const tooltip = "Saves this in .field-ownership.yaml";
        return { title: stepTitle, tooltip, command: useProposalCommand, arguments: [params] };
      }
      case "removeUnowned": {
        if (forcedApply !== undefined) return { ...forcedApply, title: "Decided: copy the command with force" };
        const scope: ReviewScope = step.unit === undefined ? { uri } : { uri, unit: step.unit };
        return { ...labelAsFix(stepTitle), command: reviewCommand, arguments: [scope] };
      }
      case "quickFix": {
        const params: ApplyFixParams = { uri, position: document.positionAt(step.offset), title: step.fixTitle };
        return { ...labelAsFix(stepTitle), command: applyFixCommand, arguments: [params] };
      }
    }
  }

  const verdict: LensCommand = {
    icon: isFailure && "error",
    title: escapeTitle(title),
    ...{ preview: openPreview, menu: openMenu, releases: openReleases }[opens],
  };
  return { position, commands: [verdict, ...steps.map(toStepCommand)] };
}

/**
 * Builds the lens that offers to turn a file exported from a cluster into a manifest. The lens is placed at the first
 * field that the API server sets, such as `metadata.uid`.
 */
export function listExportRows(document: TextDocument, findings: readonly FileFinding[]): readonly LensRow[] {
  // Consider only paths such as `metadata.uid`. A deeper one, such as a pod template's `creationTimestamp`, comes from
  // a manifest generator and does not show that the file was exported.
  const finding = findings.find(
    ({ code, path }) => removeServerSetFields.findingCodes.includes(code) && path.length === 2,
  );
  if (finding === undefined) return [];
  const position = document.positionAt(finding.range.start);
  const scope: ReviewScope = { uri: document.uri };
  const command = {
    ...labelAsFix(`${exportFixName}…`),
    command: reviewCommand,
    arguments: [scope],
  };
  return [{ position, commands: [command] }];
}

/** VS Code renders `$(name)` in a title as an icon, so a hair space breaks the sequence. */
export function escapeTitle(title: string): string {
  return toSanitizedLine(title).replaceAll("$(", () => "$\u200a(");
}

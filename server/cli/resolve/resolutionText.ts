/** Words resolutions and recipes for a terminal. */

import { printFlowStyleEntry } from "../../../shared/manifest/printYaml.ts";
import { composeShortHeadline } from "../../../shared/ownership/model/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { composeResolutionTitle, describeAuthor, listRemarks } from "../../unit/queries/public.ts";
import type { Resolution } from "../../unit/types/public.ts";
import type { DisputedField } from "./choices.ts";

/**
 * The field, who changed it, and each resolution with what it does to that field. `label` marks a resolution, by its
 * position.
 */
export function describeDisputedField(
  { finding, dispute, plan }: DisputedField,
  getFileName: (file: string) => string,
  label: (resolution: Resolution, index: number) => string,
): readonly string[] {
  const { line } = plan.texts.positionAt(finding.file, finding.range.start);
  const { resolutions, failures } = dispute;
  const author = describeAuthor(dispute);
  return [
    `${getFileName(finding.file)}:${line + 1}: ${formatObjectKey(finding.object)}: ${composeShortHeadline(finding)}`,
    ...(author === undefined ? [] : [`  ${author}`]),
    ...resolutions.flatMap((resolution, index) => [
      `  ${label(resolution, index)} ${composeResolutionTitle(resolution)}${resolution.isRecommended ? " (recommended)" : ""}`,
      ...listRemarks(finding, resolution).map((remark) => `      ${remark}`),
    ]),
    ...[...failures].map(([intent, reason]) => `  Not possible: ${intent}, since ${reason}`),
    ...(finding.unknownManagers ?? []).map(suggestRole),
  ];
}

function suggestRole(manager: string): string {
  const entry = printFlowStyleEntry("roles", new Map([[manager, "controller"]]));
  return `  If you know what "${manager}" is, add ${entry} (or deployer, or hand) to .field-ownership.yaml`;
}

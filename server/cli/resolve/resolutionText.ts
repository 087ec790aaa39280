/** Words resolutions and recipes for a terminal. */

import { printFlowStyleEntry } from "../../../shared/manifest/printYaml.ts";
import { composeShortHeadline } from "../../../shared/ownership/model/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { composeResolutionTitle, describeAuthor, listRemarks } from "../../unit/queries/public.ts";
import type { Plan, PlanFinding, Resolution } from "../../unit/types/public.ts";
import type { DisputedField } from "./choices.ts";
import type { LeftOutField } from "./verdict.ts";

/**
 * The field, who changed it, and each resolution with what it does to that field. `label` marks a resolution, by its
 * position.
 */
export function describeDisputedField(
  { finding, dispute, plan }: DisputedField,
  getFileName: (file: string) => string,
  label: (resolution: Resolution, index: number) => string,
): readonly string[] {
  const { resolutions, failures } = dispute;
  const author = describeAuthor(dispute);
  return [
    composeHeading(plan, finding, getFileName),
    ...(author === undefined ? [] : [`  ${author}`]),
    ...(dispute.adoption === undefined ? [] : [`  ${dispute.adoption.text.advice}`]),
    ...resolutions.flatMap((resolution, index) => [
      `  ${label(resolution, index)} ${composeResolutionTitle(resolution)}${resolution.isRecommended ? " (recommended)" : ""}`,
      ...listRemarks(finding, resolution).map((remark) => `      ${remark}`),
    ]),
    ...[...failures].map(([intent, reason]) => `  Not possible: ${intent}, since ${reason}`),
    ...(finding.unknownManagers ?? []).map(suggestRole),
  ];
}

export function describeLeftOutField(
  { plan, finding }: LeftOutField,
  getFileName: (file: string) => string,
): readonly string[] {
  return [composeHeading(plan, finding, getFileName), `  help: ${finding.advice}`];
}

function composeHeading(plan: Plan, finding: DisputedField["finding"], getFileName: (file: string) => string): string {
  const place = `${getFileName(finding.file)}:${findLineNumber(plan, finding)}`;
  return `${place}: ${formatObjectKey(finding.object)}: ${composeShortHeadline(finding)}`;
}

export function findLineNumber({ texts }: Plan, { file, range }: PlanFinding): number {
  return texts.positionAt(file, range.start).line + 1;
}

function suggestRole(manager: string): string {
  const entry = printFlowStyleEntry("roles", new Map([[manager, "controller"]]));
  return `  If you know what "${manager}" is, add ${entry} (or deployer, or hand) to .field-ownership.yaml`;
}

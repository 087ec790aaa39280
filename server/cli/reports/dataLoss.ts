/** What every format says about a loss of data: that it fails the run, how to accept it, and what has accepted it. */

import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { printFlowStyleYaml } from "../../../shared/manifest/printYaml.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import {
  type DataLoss,
  describeAcceptedLosses,
  describeDataLoss,
  getRunVerdict,
  losesData,
} from "../../applyPlan/plan/public.ts";
import type { AcceptingEntry, PlanFinding } from "../../applyPlan/types/public.ts";
import type { PlanRun } from "../model.ts";

const maxNamedLosses = 5;

/** The line that names what is lost, such as "Data loss: PVC shop/uploads.". Empty if nothing is, or all is accepted. */
export function describeLossOfRun(
  run: PlanRun,
  loss: DataLoss | undefined = getRunVerdict(run).loss,
): readonly string[] {
  const acceptance = run.lossPassedBy === undefined ? "" : ` (accepted by --fail-on ${run.lossPassedBy})`;
  if (loss === undefined) return [];
  return [`${describeDataLoss({ ...loss, subject: formatList(loss.names, maxNamedLosses) })}${acceptance}.`];
}

/** The last lines of a report, such as "Accepted loss: PVC shop/scratch (.field-ownership.yaml:7).". */
export function describeAcceptedLossesOfRun({ plans, getFileName }: PlanRun): readonly string[] {
  return describeAcceptedLosses(plans, getFileName).map(({ text }) => `${text}.`);
}

/** A sentence, and the lines of YAML that follow it. */
export interface AcceptanceAdvice {
  readonly sentence: string;
  readonly lines: readonly string[];
}

/** Says how to accept the losses of these findings, once for each file that gets entries. Empty if none fails the run. */
export function adviseOnAcceptingLosses(
  findings: readonly PlanFinding[],
  { failsOnLoss, getFileName }: Pick<PlanRun, "failsOnLoss" | "getFileName">,
): readonly AcceptanceAdvice[] {
  const losses = failsOnLoss ? findings.filter(losesData) : [];
  const entries = losses.flatMap(({ acceptingEntries = [] }) => acceptingEntries);
  // Outside a repository, there is no place for an entry.
  if (losses.length > 0 && entries.length === 0)
    return [{ sentence: "If the loss is meant, pass --fail-on error", lines: [] }];
  return [...groupBy(entries, ({ file }) => file)].map(([file, group]) => {
    const lines = [...new Set(group.map(printAcceptingEntry))];
    const [condition, line] = lines.length === 1 ? ["the loss", "this line"] : ["a loss", "only that object's line"];
    const step = group[0].isNewFile
      ? `create ${getFileName(file)} with "paths:", and add ${line} below that`
      : `add ${line} to "paths:" in ${getFileName(file)}`;
    return { sentence: `If ${condition} is meant, ${step}:`, lines };
  });
}

/** The same as one text, for a format without line breaks. Each entry is in backticks. */
export function describeAcceptingLosses(findings: readonly PlanFinding[], run: PlanRun): readonly string[] {
  return adviseOnAcceptingLosses(findings, run).map(({ sentence, lines }) =>
    [sentence, ...lines.map((line) => `\`${line}\``)].join(" "),
  );
}

/** An entry has one line, so that it fits any indentation and any format. */
export function printAcceptingEntry({ rule }: AcceptingEntry): string {
  return `- ${printFlowStyleYaml(fromPlainJson(rule))}`;
}
